import { spawn, spawnSync } from 'node:child_process';
import { constants } from 'node:os';

/** Environment variable that marks the process running inside the private namespaces. */
const ISOLATED = 'GROVE_CHAOS_ISOLATED';
/**
 * The `unshare` flags to try, in order. Private network and mount namespaces are used so that all bridges, links and mounts disappear when
 * the last process exits, even if it is killed.
 */
const UNSHARE_FLAGS = [
  ['--net', '--mount'],
  ['--user', '--map-root-user', '--net', '--mount'],
] as const;

/** Returns the reason why namespaces are unavailable, or null if this process runs inside them. */
export function isolationMissing(): string | null {
  return process.env[ISOLATED] === '1'
    ? null
    : 'private network and mount namespaces are unavailable (requires root or user namespaces, plus `unshare`, `nsenter` and `ip`)';
}

/**
 * Re-executes this script in private namespaces and returns its exit code. Returns null if the script is already running in private
 * namespaces, or if namespaces are unavailable.
 */
export async function runIsolated(): Promise<number | null> {
  if (process.env[ISOLATED] !== undefined) return null;
  const probe = 'ip link set lo up && ip link add probe type bridge && command -v nsenter';
  const flags = UNSHARE_FLAGS.find((each) => spawnSync('unshare', [...each, 'sh', '-c', probe], { stdio: 'ignore' }).status === 0);
  if (flags === undefined) return null;
  const child = spawn('unshare', [...flags, process.execPath, ...process.argv.slice(1)], {
    stdio: 'inherit',
    env: { ...process.env, [ISOLATED]: '1' },
  });
  // The terminal delivers Ctrl-C to the child directly. Forward signals that were sent only to this process.
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => child.kill(signal));
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('exit', (code, signal) => resolve(code ?? 128 + (signal === null ? 0 : constants.signals[signal])));
  });
}
