/*
 * Preloaded with `node --require` into the unbundled replica. On SIGUSR2, appends a line to GROVE_TEST_GROWTH_FILE with the total that
 * writes were charged, the size of the state as the tree counts it, and the memory that the process really holds.
 */
'use strict';

const { appendFileSync } = require('node:fs');
const { isMainThread } = require('node:worker_threads');

if (isMainThread) {
  const { WriteBudget } = require('@grove/engine/internal/admission/write-budget');
  const { charge, onMeasured } = WriteBudget.prototype;
  let chargedBytes = 0;
  let context;
  WriteBudget.prototype.charge = function (...args) {
    const refusal = charge.apply(this, args);
    if (refusal === null) chargedBytes += this.lastChargeBytes;
    return refusal;
  };
  WriteBudget.prototype.onMeasured = function (...args) {
    ({ context } = this);
    onMeasured.apply(this, args);
  };
  process.on('SIGUSR2', () => {
    globalThis.gc();
    globalThis.gc();
    const { heapUsed, arrayBuffers } = process.memoryUsage();
    const { liveBytes, historyBytes, valueBytes } = context.tree.memory();
    const sample = { chargedBytes, stateBytes: liveBytes - historyBytes - valueBytes, processBytes: heapUsed + arrayBuffers };
    appendFileSync(process.env.GROVE_TEST_GROWTH_FILE, `${JSON.stringify(sample)}\n`);
  });
}
