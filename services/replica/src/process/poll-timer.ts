import { performance } from 'node:perf_hooks';
import { alignedDelayMs } from '../telemetry';

/** Ticks fall on multiples of this interval on the process's clock, like the samples of the event loop lag. */
const TICK_MS = 250;
/** The process is idle this many ticks after the engine was last active, or the event loop last waited for less than `IDLE_MS_MIN` of a tick. */
const ACTIVE_TICKS = 8;
const IDLE_MS_MIN = 0.9 * TICK_MS;

const tasks = new Set<{ readonly intervalMs: number; readonly idleIntervalMs: number; readonly run: () => void }>();
let timer: NodeJS.Timeout | undefined;
let ticks = 0;
let activeUntilTick = Infinity;
let loopIdleMs = 0;

/**
 * Runs a task periodically, until the returned function is called. Tasks share a timer, because a wake-up costs more than their work. A task
 * that only looks for the effects of work gives a longer `idleIntervalMs`.
 */
export function runEvery(intervalMs: 250 | 1_000, run: () => void, idleIntervalMs: 250 | 1_000 | 5_000 = intervalMs): () => void {
  const task = { intervalMs, idleIntervalMs, run };
  if (tasks.size === 0) schedule();
  tasks.add(task);
  return () => {
    tasks.delete(task);
    if (tasks.size === 0) clearTimeout(timer);
  };
}

/** Must be called while the engine is active. A process that never calls it is never idle. */
export function markActive(): void {
  activeUntilTick = ticks + ACTIVE_TICKS;
}

function schedule(): void {
  timer = setTimeout(tick, alignedDelayMs(TICK_MS)).unref();
}

function tick(): void {
  schedule();
  ticks += 1;
  const { idleTime } = performance.nodeTiming;
  if (idleTime - loopIdleMs < IDLE_MS_MIN) activeUntilTick = Math.max(activeUntilTick, ticks + ACTIVE_TICKS);
  loopIdleMs = idleTime;
  for (const task of tasks) if ((ticks * TICK_MS) % (ticks > activeUntilTick ? task.idleIntervalMs : task.intervalMs) === 0) task.run();
}
