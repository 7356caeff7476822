import { currentSession, zombies } from './job-processes';

const CHECK_EVERY_MS = 2_000;

let isChecking = false;

/**
 * Warns once if this is a container's first process, and has inherited a process that has exited. Node.js reaps only the processes that it
 * has started, so such zombies accumulate until the container has no process IDs left.
 */
export function reportZombies(note: (line: string) => void): void {
  if (isChecking || process.pid !== 1 || currentSession() === undefined) return;
  isChecking = true;
  let previous: readonly number[] = [];
  const timer = setInterval(() => {
    const current = zombies().flatMap(({ pid, parent }) => (parent === 1 ? [pid] : []));
    // A process that Node.js has started is a zombie only for a moment.
    if (current.some((pid) => previous.includes(pid))) {
      clearInterval(timer);
      note(
        'grove: warning: zombie processes are accumulating, because grove is process 1 and cannot reap orphans. Start it under an init process: `docker run --init`, `tini -- grove …`, or `shareProcessNamespace: true` in a pod',
      );
    }
    previous = current;
  }, CHECK_EVERY_MS).unref();
}
