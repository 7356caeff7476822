import { constants } from 'node:os';

/**
 * Makes this process exit at SIGINT or SIGTERM. The returned signal is aborted first, to stop jest, which stops the replicas of its tests.
 * @returns {AbortSignal}
 */
export function exitOnSignals() {
  const interruption = new AbortController();
  for (const name of ['SIGINT', 'SIGTERM']) {
    process.once(name, () => {
      console.error('Interrupted.');
      interruption.abort();
      process.exit(128 + constants.signals[name]);
    });
  }
  // npm forwards a signal only to the shell that runs the script, and that shell exits without forwarding it.
  const parent = process.ppid;
  if (process.env.npm_lifecycle_event !== undefined)
    setInterval(() => process.ppid === parent || process.kill(process.pid, 'SIGTERM'), 500).unref();
  return interruption.signal;
}
