import { clearFault, setFault, shimEnvironment, shimFiles } from '../../cluster/power-loss';

/**
 * Returns the environment variables that preload `library`, which makes a server's disk hang on demand. Returns no variables if `library`
 * is undefined.
 */
export function shimOf(library: string | undefined, dataFolder: string): Readonly<Record<string, string>> {
  if (library === undefined) return {};
  // Omit the variable that makes the library record every fsync, because the recording would add overhead.
  const { LD_PRELOAD = '', GROVE_SHIM_FAULT = '' } = shimEnvironment(library, shimFiles(dataFolder));
  return { LD_PRELOAD, GROVE_SHIM_FAULT };
}

export function hangDisk(dataFolder: string, hangs: boolean): void {
  if (hangs) setFault(shimFiles(dataFolder), 'hang');
  else clearFault(shimFiles(dataFolder));
}
