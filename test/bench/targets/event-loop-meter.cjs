/**
 * This module is preloaded into a replica (Linux only). It appends the CPU time of each long event loop iteration, in milliseconds, to
 * BENCH_TICKS_FILE. Time spent waiting for a CPU is excluded. A 1 ms timer takes the readings, so each reading may include up to 1 ms of
 * earlier iterations.
 */
const { appendFileSync, closeSync, openSync, readSync } = require('node:fs');
const { isMainThread } = require('node:worker_threads');

const NOTED_MS_MIN = 2;

/** @type {(file: string) => () => void} */
function watchTicks(file) {
  const statistics = openSync('/proc/thread-self/schedstat', 'r');
  const text = Buffer.alloc(64);
  let beforeMs = Infinity;
  const timer = setInterval(() => {
    // Makes the kernel update this thread's CPU statistics.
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

const file = process.env['BENCH_TICKS_FILE'];
// The meter is switched on and off by a signal, because its timer would slow down other measurements if it ran all the time.
if (file !== undefined && isMainThread) {
  let stop = null;
  process.on('SIGUSR2', () => {
    stop?.();
    stop = stop === null && process.platform === 'linux' ? watchTicks(file) : null;
  });
}
