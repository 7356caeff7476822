/**
 * Returns a function that reports the CPU time, in milliseconds, that this process has used since this call. Unlike elapsed time, CPU time
 * excludes waiting for a core, so a complexity check can put a limit on it.
 */
export function startCpuTimer(): () => number {
  const start = process.cpuUsage();
  return () => {
    const { user, system } = process.cpuUsage(start);
    return (user + system) / 1_000;
  };
}
