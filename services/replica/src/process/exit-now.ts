import { spawn } from 'node:child_process';
import { closeSync, fstatSync, readdirSync } from 'node:fs';

/**
 * Time allowed for the process to exit before it is killed. An exiting process waits for RocksDB's threads, which sleep for one second
 * after a failed flush.
 */
const hangMs = 1_500;
/** The standard streams, and a supervisor's IPC channel and lifeline. They can be sockets, but must stay open until the end. */
const inheritedDescriptors = 5;

/**
 * Exits immediately, without sending queued data or closing the stores.
 * Node.js joins its worker threads on exit, so `process.exit` never returns while a thread hangs in fsync. A small watchdog process
 * therefore kills this process after 1.5 s, in which case the exit status is SIGKILL instead of `code`.
 */
export function exitNow(code: number): never {
  const script = `setTimeout(() => { if (process.ppid === ${process.pid}) process.kill(${process.pid}, 'SIGKILL') }, ${hangMs})`;
  try {
    const watcher = spawn(process.execPath, ['-e', script], { stdio: 'ignore', detached: true, env: {} });
    // If the watchdog process could not be started, kill this process with SIGKILL now, because a normal exit could hang forever.
    watcher.once('error', () => undefined);
    if (watcher.pid === undefined) process.kill(process.pid, 'SIGKILL');
    watcher.unref();
  } catch {
    process.kill(process.pid, 'SIGKILL');
  }
  closeSockets();
  process.exit(code);
}

/** Lets clients, peers and workers see a crash at once. While the exit hangs, an open socket would look like a frozen replica. */
function closeSockets(): void {
  for (const fd of ignoreError(() => readdirSync('/dev/fd').map(Number)) ?? []) {
    if (fd >= inheritedDescriptors) ignoreError(() => fstatSync(fd).isSocket() && closeSync(fd));
  }
}

/** The exit must go on, and closes whatever is left. For example, the descriptor that listed the directory is already closed. */
function ignoreError<T>(action: () => T): T | undefined {
  try {
    return action();
  } catch {
    return undefined;
  }
}
