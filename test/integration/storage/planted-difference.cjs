'use strict';
/**
 * Preloaded into a replica with `node --require` to simulate memory corruption. When the file named by GROVE_TEST_PLANT appears, changes
 * one word of the replicated state and removes the file.
 */
const { existsSync, rmSync } = require('node:fs');
const { Engine } = require('@grove/engine');

const file = process.env.GROVE_TEST_PLANT;
const { start } = Engine.prototype;

Engine.prototype.start = function (...args) {
  const timer = setInterval(() => {
    if (!existsSync(file)) return;
    clearInterval(timer);
    this.context.tree.state.featureLevel += 1;
    rmSync(file);
  }, 20);
  timer.unref();
  return start.apply(this, args);
};
