import { alignedDelayMs } from '@grove/telemetry';

/** Ticks fall on multiples of this interval on the process's clock, like the samples of the event loop lag. */
const TICK_MS = 250;

const tasks = new Set<{ readonly ticks: number; readonly run: () => void }>();
let timer: NodeJS.Timeout | undefined;
let ticks = 0;

/** Runs a task periodically, until the returned function is called. Tasks share a timer, because a wake-up costs more than their work. */
export function runEvery(intervalMs: 250 | 1_000, run: () => void): () => void {
  const task = { ticks: intervalMs / TICK_MS, run };
  if (tasks.size === 0) schedule();
  tasks.add(task);
  return () => {
    tasks.delete(task);
    if (tasks.size === 0) clearTimeout(timer);
  };
}

function schedule(): void {
  timer = setTimeout(tick, alignedDelayMs(TICK_MS)).unref();
}

function tick(): void {
  schedule();
  ticks += 1;
  for (const task of tasks) if (ticks % task.ticks === 0) task.run();
}
