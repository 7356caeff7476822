import { spawn, spawnSync } from 'node:child_process';
import { constants } from 'node:os';

/** Environment variable that marks the re-executed process: 1 if it runs in private namespaces, otherwise 0. */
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
 * Re-executes this script in its own process group, and in private namespaces if they are available. Ctrl-C therefore reaches only the
 * script, and not its replicas. Returns the exit code, or null in the re-executed process.
 */
export async function runIsolated(): Promise<number | null> {
  if (process.env[ISOLATED] !== undefined) {
    // The parent was killed, or its terminal was closed.
    process.once('disconnect', () => process.exit(1));
    return null;
  }
  const probe = 'ip link set lo up && ip link add probe type bridge && command -v nsenter';
  const flags = UNSHARE_FLAGS.find((each) => spawnSync('unshare', [...each, 'sh', '-c', probe], { stdio: 'ignore' }).status === 0);
  const [program, args] = flags === undefined ? [process.execPath, []] : ['unshare', [...flags, process.execPath]];
  const child = spawn(program, [...args, ...process.execArgv, ...process.argv.slice(1)], {
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    env: { ...process.env, [ISOLATED]: flags === undefined ? '0' : '1' },
    detached: true,
  });
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => child.kill(signal));
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('exit', (code, signal) => resolve(code ?? 128 + (signal === null ? 0 : constants.signals[signal])));
  });
}
