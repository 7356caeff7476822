import { spawn, type ChildProcess } from 'node:child_process';
import { Socket } from 'node:net';

/**
 * The script of the reaper, a separate process that reads pids from stdin and kills them when stdin closes. This cleans up leftover servers
 * even if the test run is killed with SIGKILL.
 */
const SCRIPT = `
  const pids = new Set();
  let rest = '';
  process.on('SIGINT', () => {});
  process.on('SIGTERM', () => {});
  process.stdin.on('data', (piece) => {
    const lines = (rest + piece).split('\\n');
    rest = lines.pop();
    for (const line of lines) pids[line[0] === '+' ? 'add' : 'delete'](Number(line.slice(1)));
  });
  process.stdin.on('end', () => {
    for (const pid of pids) try { process.kill(pid, 'SIGKILL'); } catch {}
  });
`;

let reaper: ChildProcess | null = null;

/** Registers a process to be killed when the test run ends. */
export function registerProcess(pid: number): void {
  sendToReaper(`+${pid}`);
}

/** Unregisters a process that has exited. Otherwise the reaper could kill an unrelated process that reuses the pid. */
export function unregisterProcess(pid: number): void {
  sendToReaper(`-${pid}`);
}

function sendToReaper(line: string): void {
  if (reaper === null) {
    reaper = spawn(process.execPath, ['-e', SCRIPT], { stdio: ['pipe', 'ignore', 'ignore'], detached: true });
    reaper.unref();
    // The pipe must not keep the test process alive.
    if (reaper.stdin instanceof Socket) reaper.stdin.unref();
  }
  reaper.stdin?.write(`${line}\n`);
}
