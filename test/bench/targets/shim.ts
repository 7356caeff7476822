import { clearFault, delaySyncs, shimEnvironment, shimFiles } from '../../cluster/power-loss';

/**
 * Returns the environment variables that preload `library`, which delays a server's disk syncs on demand. Returns no variables if `library`
 * is undefined.
 */
export function shimOf(library: string | undefined, dataDir: string): Readonly<Record<string, string>> {
  if (library === undefined) return {};
  // Omit the variable that makes the library record every fsync, because the recording would add overhead.
  const { LD_PRELOAD = '', GROVE_SHIM_FAULT = '' } = shimEnvironment(library, shimFiles(dataDir));
  return { LD_PRELOAD, GROVE_SHIM_FAULT };
}

export function setSyncDelay(dataDir: string, ms: number): void {
  if (ms > 0) delaySyncs(shimFiles(dataDir), ms);
  else clearFault(shimFiles(dataDir));
}
