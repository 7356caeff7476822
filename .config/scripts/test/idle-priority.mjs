/** Runs programs under Linux's SCHED_IDLE policy. Any other process preempts them at once, so they do not delay timing tests. */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';

/** The prefix of a command that runs at idle priority. Its child processes inherit the priority. */
export const IDLE_PRIORITY = ['chrt', '--idle', '0'];

/** Whether the priority can also be restored, which usually requires root. Otherwise a program could starve on a busy machine. */
export const canRunInBackground = spawnSync(IDLE_PRIORITY[0], [...IDLE_PRIORITY.slice(1), 'chrt', '--other', '0', 'true']).status === 0;

/**
 * Gives all descendants of a process the normal priority. A parent is changed before its children are listed, so a new child is either
 * listed or inherits the change.
 * @param {number | string} pid
 */
export function restorePriority(pid) {
  for (const child of childrenOf(pid)) {
    spawnSync('chrt', ['--all-tasks', '--other', '--pid', '0', child]);
    restorePriority(child);
  }
}

/**
 * @param {number | string} pid
 * @returns {string[]}
 */
function childrenOf(pid) {
  try {
    return readdirSync(`/proc/${pid}/task`).flatMap(
      (thread) => readFileSync(`/proc/${pid}/task/${thread}/children`, 'utf8').match(/\d+/g) ?? [],
    );
  } catch {
    // The process has exited.
    return [];
  }
}
