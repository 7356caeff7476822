import { readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';

const CLOCK_TICK_MS = 10;
/** Positions in /proc/PID/stat, counted from the field after the command name. */
const PARENT_FIELD = 1;
/** The user and system time of the process, and of the children that it has waited for. */
const TIME_FIELDS = [11, 12, 13, 14];

/** The resource usage of a process and its descendants at one moment. */
export interface TreeUsage {
  /** The precise CPU time of each live thread. Zero if the kernel keeps no scheduler statistics. */
  readonly threadCpuMs: ReadonlyMap<string, number>;
  /** The CPU time in whole clock ticks. It includes threads and processes that have exited. */
  readonly coarseCpuMs: number;
  /** The largest possible rounding error of `coarseCpuMs`. */
  readonly roundingMs: number;
  readonly residentBytes: number;
}

/** Reads a process tree's usage from /proc, without involving the processes. Linux only. */
export function treeUsage(root: number): TreeUsage {
  const stats = new Map(numberedEntries('/proc').map((pid) => [pid, statFields(pid)]));
  if (!stats.has(String(root))) throw new Error(`process ${root} is not in /proc: it has exited, or this system is not Linux`);
  const pids = [String(root)];
  for (const parent of pids) for (const [pid, fields] of stats) if (fields[PARENT_FIELD] === parent) pids.push(pid);

  const usage = { threadCpuMs: new Map<string, number>(), coarseCpuMs: 0, roundingMs: 0, residentBytes: 0 };
  for (const pid of pids) {
    for (const thread of numberedEntries(`/proc/${pid}/task`)) {
      usage.threadCpuMs.set(thread, Number(read(`/proc/${pid}/task/${thread}/schedstat`).split(' ')[0]) / 1e6);
    }
    for (const field of TIME_FIELDS) {
      usage.coarseCpuMs += Number(stats.get(pid)?.[field] ?? 0) * CLOCK_TICK_MS;
      usage.roundingMs += CLOCK_TICK_MS;
    }
    usage.residentBytes += Number(/^VmRSS:\s*(\d+) kB/m.exec(read(`/proc/${pid}/status`))?.[1] ?? 0) * 1_024;
  }
  return usage;
}

/** Returns the CPU time between two readings. It falls back to clock ticks if the live threads do not account for all of the time. */
export function cpuMsBetween(before: TreeUsage, after: TreeUsage): number {
  let preciseMs = 0;
  for (const [thread, cpuMs] of after.threadCpuMs) preciseMs += Math.max(0, cpuMs - (before.threadCpuMs.get(thread) ?? 0));
  const coarseMs = after.coarseCpuMs - before.coarseCpuMs;
  return preciseMs === 0 || coarseMs - preciseMs > after.roundingMs ? coarseMs : preciseMs;
}

type ClockGetTime = (clock: number, time: BigInt64Array) => number;
let clockGetTime: ClockGetTime | undefined;

/** Returns the precise CPU time of one process, including the threads that have exited, which /proc counts only in ticks. Linux only. */
export function processCpuMs(pid: number): number {
  const koffi = (): { load(library: null): { func(declaration: string): ClockGetTime } } => createRequire(__filename)('koffi') as never;
  clockGetTime ??= koffi().load(null).func('int clock_gettime(int, void *)');
  const time = new BigInt64Array(2);
  // This is the clock that clock_getcpuclockid returns.
  if (clockGetTime((~pid << 3) | 2, time) !== 0)
    throw new Error(`process ${pid} has no CPU clock: it has exited, or this system is not Linux`);
  return Number(time[0]) * 1e3 + Number(time[1]) / 1e6;
}

/** Returns the precise CPU time of a process's main thread. Linux only. */
export function mainThreadCpuMs(pid: number): number {
  return Number(read(`/proc/${pid}/schedstat`).split(' ')[0]) / 1e6;
}

/** Returns the CPU time of this process's children that have exited, in whole clock ticks. Linux only. */
export function exitedChildrenCpuMs(): number {
  const fields = statFields('self');
  return TIME_FIELDS.slice(2).reduce((sum, field) => sum + Number(fields[field]) * CLOCK_TICK_MS, 0);
}

function statFields(pid: string): string[] {
  const stat = read(`/proc/${pid}/stat`);
  return stat.slice(stat.lastIndexOf(')') + 2).split(' ');
}

/** Returns no entries if the process has just exited. */
function numberedEntries(directory: string): string[] {
  try {
    return readdirSync(directory).filter((name) => /^\d+$/.test(name));
  } catch {
    return [];
  }
}

/** Returns an empty string if the process or thread has just exited. */
function read(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}
