import { clearFault, setFault, shimEnvironment, shimFiles } from '../../cluster/power-loss';

/**
 * Returns the environment variables that preload `library`, which makes a server's disk hang on demand. Returns no variables if `library`
 * is undefined.
 */
export function shimOf(library: string | undefined, dataDir: string): Readonly<Record<string, string>> {
  if (library === undefined) return {};
  // Omit the variable that makes the library record every fsync, because the recording would add overhead.
  const { LD_PRELOAD = '', GROVE_SHIM_FAULT = '' } = shimEnvironment(library, shimFiles(dataDir));
  return { LD_PRELOAD, GROVE_SHIM_FAULT };
}

export function hangDisk(dataDir: string, hangs: boolean): void {
  if (hangs) setFault(shimFiles(dataDir), 'hang');
  else clearFault(shimFiles(dataDir));
}
