/*
 * Preloaded into a replica with `node --require`. Appends one JSON line `{ at, ms, waitedMs }` per event loop stall to the file named by
 * GROVE_TEST_STALLS.
 *
 * `at` is the Unix time in milliseconds. `ms` is how late the timer fired. `waitedMs` is the part of `ms` that the main thread spent
 * waiting for a CPU (from schedstat), which is caused by other processes and not by the replica.
 */
'use strict';

const { appendFileSync, readFileSync } = require('node:fs');

const EVERY_MS = 5;
const REPORT_THRESHOLD_MS = 15;
const file = process.env.GROVE_TEST_STALLS;

/** Returns the total time that the main thread was runnable but not running, in nanoseconds. */
function waitedNs() {
  return Number(readFileSync('/proc/thread-self/schedstat', 'latin1').split(' ')[1]);
}

if (file) {
  // Create the file even if no stall occurs, to show that monitoring is active.
  appendFileSync(file, '');
  let last = performance.now();
  let waited = waitedNs();
  setInterval(() => {
    const now = performance.now();
    const nowWaited = waitedNs();
    const ms = now - last - EVERY_MS;
    const waitedMs = (nowWaited - waited) / 1e6;
    if (ms > REPORT_THRESHOLD_MS) appendFileSync(file, `${JSON.stringify({ at: Date.now(), ms, waitedMs })}\n`);
    last = now;
    waited = nowWaited;
  }, EVERY_MS).unref();
}
