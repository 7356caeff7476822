import { readFileSync, readdirSync } from 'node:fs';

/** The processes of a running command. */
export interface JobProcesses {
  /**
   * Returns the IDs to pass to `kill` to signal the command's running processes. A negative ID denotes a process group. The list is empty
   * after all processes have exited.
   */
  targets(): number[];
}

interface ProcessStatus {
  readonly pid: number;
  readonly parent: number;
  readonly group: number;
  readonly session: number;
  /** The foreground process group of the process's controlling terminal. */
  readonly foregroundGroup: number;
  /** Start time of the process, in clock ticks since boot. */
  readonly startTime: number;
  /** Combines the PID with the start time to identify the process uniquely, because PIDs are reused. */
  readonly identity: string;
}

/**
 * Tracks the processes of a command that runs in its own POSIX session. All process groups in that session are included, because timeout(1)
 * and shells with job control create additional groups. Zombies are excluded, because a container's init process may never reap them.
 * Without /proc, only the command's own process group is tracked.
 */
export function ownSession(session: number): JobProcesses {
  if (currentSession() === undefined) return { targets: () => (groupExists(session) ? [-session] : []) };
  return { targets: () => [...new Set(membersOf(session).map(({ group }) => -group))] };
}

function groupExists(group: number): boolean {
  try {
    process.kill(-group, 0);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}

/**
 * Tracks the processes of a command that shares the terminal's POSIX session with other programs. A process belongs to the command in any
 * of these cases:
 * - It is a descendant of the command.
 * - It has inherited the variables in `environment`.
 * - It is a new orphan in this process group, and its environment was cleared (by `env -i` or by setting a process title).
 * Without /proc, only the command itself is tracked.
 */
export function sharedSession(pid: number, isRunning: () => boolean, environment: Readonly<Record<string, string>>): JobProcesses {
  const session = currentSession();
  const marks = Object.entries(environment).map(([name, value]) => `\0${name}=${value}\0`);
  const isMarked = (member: ProcessStatus): boolean => {
    const inherited = `\0${readProcessFile(member.pid, 'environ')}`;
    return marks.length > 0 && marks.every((mark) => inherited.includes(mark));
  };
  const own = statusOf(process.pid);
  const isUnmarkedOrphan = (member: ProcessStatus, members: readonly ProcessStatus[]): boolean =>
    member.group === own?.group &&
    member.startTime > own.startTime &&
    !members.some(({ pid: other }) => other === member.parent) &&
    hasClearedEnvironment(member.pid);
  let known = new Set<string>();
  return {
    targets: () => {
      const members = session === undefined ? [] : membersOf(session);
      const found = new Set(
        members
          .filter((member) => known.has(member.identity) || isMarked(member) || isUnmarkedOrphan(member, members))
          .map((member) => member.pid),
      );
      if (isRunning()) found.add(pid);
      // This loop finds all descendants, because iterating a Set also visits the entries that are added during the iteration.
      for (const parent of found) for (const member of members) if (member.parent === parent) found.add(member.pid);
      known = new Set(members.filter((member) => found.has(member.pid)).map(({ identity }) => identity));
      return [...found];
    },
  };
}

/**
 * Returns true if the process `pid` appears to have cleared its environment, that is, if it has fewer than half of the current process's
 * environment variables. This excludes unrelated processes in the same script or pipeline, because they share most of these variables.
 */
function hasClearedEnvironment(pid: number): boolean {
  const entries = new Set(readProcessFile(pid, 'environ').split('\0'));
  const own = Object.entries(process.env);
  return 2 * own.filter(([name, value]) => entries.has(`${name}=${value}`)).length < own.length;
}

/** Returns the POSIX session ID of this process, or undefined if the system has no /proc. */
export function currentSession(): number | undefined {
  return statusOf(process.pid)?.session;
}

/** Returns true if this process is known to run in the background, where it does not receive keyboard signals such as Ctrl-C. */
export function isInBackground(): boolean {
  const own = statusOf(process.pid);
  return own !== null && own.group !== own.foregroundGroup;
}

/** Returns the processes of a POSIX session that have no children, not even ones that have exited and are yet to be reaped. */
export function leavesOf(session: number): number[] {
  const members = membersOf(session);
  const parents = new Set([...members, ...zombies()].map(({ parent }) => parent));
  return members.map(({ pid }) => pid).filter((pid) => !parents.has(pid));
}

/** Returns the processes that have exited, and that their parents have not reaped yet. */
export function zombies(): { readonly pid: number; readonly parent: number }[] {
  return readdirSync('/proc').flatMap((name) => {
    const [, parent] = (/^\d+$/.test(name) && /\) Z (\d+) [^)]*$/.exec(readProcessFile(Number(name), 'stat'))) || [];
    return parent === undefined ? [] : [{ pid: Number(name), parent: Number(parent) }];
  });
}

function membersOf(session: number): ProcessStatus[] {
  return readdirSync('/proc').flatMap((name) => {
    const status = /^\d+$/.test(name) ? statusOf(Number(name)) : null;
    return status?.session === session ? [status] : [];
  });
}

/**
 * Reads the status of a process from /proc. Returns null if the process has exited or the system has no /proc. See proc_pid_stat(5) for the
 * fields.
 */
function statusOf(pid: number): ProcessStatus | null {
  const stat = readProcessFile(pid, 'stat');
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const field = (number: number): number => Number(fields[number - 3]);
  // Treat a zombie as exited only if it has no other threads. If the main thread of a process has exited, /proc shows the process as a
  // zombie even while its other threads still run.
  if (stat === '' || (fields[0] === 'Z' && field(20) <= 1)) return null;
  return {
    pid,
    parent: field(4),
    group: field(5),
    session: field(6),
    foregroundGroup: field(8),
    startTime: field(22),
    identity: `${pid}@${field(22)}`,
  };
}

function readProcessFile(pid: number, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'utf8');
  } catch {
    return '';
  }
}
