/**
 * Stands for @grpc/grpc-js in the npm packages' entry points. grpc-js is not bundled, so esbuild cannot substitute its timers
 * (real-timers.mjs). Under Jest and Vitest, this module loads a second instance of it, in which real timers shadow the globals.
 */
const { readFileSync } = require('node:fs');
const { createRequire } = require('node:module');
const { dirname } = require('node:path');
const installed = require('@grpc/grpc-js');
const { 'process.nextTick': nextTick, ...timers } = require('./real-timers.mjs');

/** Both instances use these modules, so that each accepts the other's credentials. Credentials look up the resolver of their target. */
const SHARED = /[\\/](channel-credentials|call-credentials|metadata|resolver)\.js$/;

function loadWithRealTimers(entry) {
  const globals = { ...timers, process: Object.create(process, { nextTick: { value: nextTick } }) };
  const modules = new Map();
  const load = (file) => {
    if (modules.has(file)) return modules.get(file).exports;
    const loaded = { exports: {} };
    modules.set(file, loaded);
    const plainRequire = createRequire(file);
    const ownRequire = (name) => {
      const path = name.startsWith('./') ? plainRequire.resolve(name) : null;
      return path === null || SHARED.test(path) ? plainRequire(name) : load(path);
    };
    const scope = { ...globals, module: loaded, exports: loaded.exports, require: ownRequire, __dirname: dirname(file) };
    new Function(...Object.keys(scope), readFileSync(file, 'utf8'))(...Object.values(scope));
    return loaded.exports;
  };
  return load(entry);
}

/** Returns the entry point of grpc-js, or null in an application's bundle that has no files to load it from. */
function findEntry() {
  try {
    return createRequire(__filename).resolve('@grpc/grpc-js');
  } catch {
    return null;
  }
}

const entry = process.env.JEST_WORKER_ID === undefined && process.env.VITEST === undefined ? null : findEntry();
module.exports = entry === null ? installed : loadWithRealTimers(entry);
