/**
 * Preloaded into a replica: appends to the file in BENCH_TURNS_FILE the CPU time, in ms, of each long turn of its event loop. Linux alone.
 * Waiting for a core does not count. A timer of 1 ms ends each reading, so a reading may include up to 1 ms of short turns before.
 */
import { appendFileSync, closeSync, openSync, readSync } from 'node:fs';
import { isMainThread } from 'node:worker_threads';

const NOTED_MS_MIN = 2;

function watchTurns(file: string): () => void {
  const statistics = openSync('/proc/thread-self/schedstat', 'r');
  const text = Buffer.alloc(64);
  let beforeMs = Infinity;
  const timer = setInterval(() => {
    // Makes the kernel bring this thread's count up to date.
    process.cpuUsage();
    const usedMs = Number.parseInt(text.toString('latin1', 0, readSync(statistics, text, 0, text.length, 0)), 10) / 1e6;
    if (usedMs - beforeMs >= NOTED_MS_MIN) appendFileSync(file, `${(usedMs - beforeMs).toFixed(2)}\n`);
    beforeMs = usedMs;
  }, 1).unref();
  return () => {
    clearInterval(timer);
    closeSync(statistics);
  };
}

const file = process.env['BENCH_TURNS_FILE'];
// The signal switches it on and off: the timer would slow down all other measurements.
if (file !== undefined && isMainThread) {
  let stop: (() => void) | null = null;
  process.on('SIGUSR2', () => {
    stop?.();
    stop = stop === null && process.platform === 'linux' ? watchTurns(file) : null;
  });
}
