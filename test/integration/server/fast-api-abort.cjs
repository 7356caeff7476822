/**
 * Preloaded with the flags in fast-api-calls.test.ts. After the program has begun, it makes a garbage collection within a fast API call
 * invalidate the calling code, and then prints `survived`. V8 aborts instead if it makes such calls.
 */
'use strict';

const { writeSync } = require('node:fs');

const ROUNDS = 6;
const prepare = new Function('f', '%PrepareFunctionForOptimization(f)');
const optimize = new Function('f', '%OptimizeFunctionOnNextCall(f)');
const source = Buffer.alloc(1024);

function copy(target, object) {
  const count = source.copy(target);
  return object === null ? count : count + object.value;
}

/** The optimized code refers to the shape of an object that is garbage afterwards. Collecting that shape invalidates the code. */
function optimizeCopy() {
  const object = Object.assign(Object.create({}), { value: 1 });
  prepare(copy);
  for (let n = 0; n < 100; n++) copy(new Uint8Array(18), n % 2 === 0 ? object : null);
  optimize(copy);
  copy(new Uint8Array(18), object);
}

function provoke() {
  for (let round = 0; round < ROUNDS; round++) {
    // V8 keeps an array of up to 64 bytes on its heap. The first copy moves it out, which is an allocation.
    const targets = Array.from({ length: 20_000 }, () => new Uint8Array(18));
    optimizeCopy();
    // This makes a major collection due.
    globalThis.large = Buffer.allocUnsafeSlow(300e6);
    for (let at = 0; at < targets.length; at++) copy(targets[at], null);
  }
  writeSync(1, 'survived\n');
}

process.once('exit', provoke);
setTimeout(provoke, 500).unref();
