import { clearFault, setFault, shimEnvironment, shimFiles } from '../../cluster/power-loss';

/** Returns the environment that lets a server's disk hang on demand, or an empty one if there is no library. */
export function shimOf(library: string | undefined, dataFolder: string): Readonly<Record<string, string>> {
  if (library === undefined) return {};
  // Leave out sync recording, which would add overhead.
  const { LD_PRELOAD = '', GROVE_SHIM_FAULT = '' } = shimEnvironment(library, shimFiles(dataFolder));
  return { LD_PRELOAD, GROVE_SHIM_FAULT };
}

export function hangDisk(dataFolder: string, hangs: boolean): void {
  if (hangs) setFault(shimFiles(dataFolder), 'hang');
  else clearFault(shimFiles(dataFolder));
}
