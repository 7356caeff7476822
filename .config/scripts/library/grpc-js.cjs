// @ts-check
/**
 * Stands for @grpc/grpc-js in the npm packages' entry points. grpc-js is not bundled, so esbuild cannot substitute its timers
 * (real-timers.mjs). Under Jest and Vitest, this module loads a second instance of it, in which real timers shadow the globals.
 *
 * docs/guides/testing.md promises that the client works under fake timers. Without the second instance, a call that uses grpc-js, such as
 * `status`, never settles after `jest.useFakeTimers()`.
 */
const { createRequire } = require('node:module');
const { dirname } = require('node:path');
const { runInThisContext } = require('node:vm');
const installed = require('@grpc/grpc-js');
// @ts-expect-error -- This file runs only in a bundle, where it can require an ES module.
const { 'process.nextTick': nextTick, ...timers } = require('./real-timers.mjs');

/** Both instances use these modules, so that each accepts the other's credentials. Credentials look up the resolver of their target. */
const SHARED = /[\\/](channel-credentials|call-credentials|metadata|resolver)\.js$/;

/**
 * Tests often mock `fs`, or replace `readFileSync` on the real module. This function is affected by neither.
 * @param {string} file
 */
function readSource(file) {
  const { openSync, fstatSync, readSync, closeSync } = runInThisContext('process').getBuiltinModule('node:fs');
  const descriptor = openSync(file);
  try {
    const source = Buffer.alloc(fstatSync(descriptor).size);
    if (readSync(descriptor, source) !== source.length) throw new Error(`could not read ${file}`);
    return source.toString();
  } finally {
    closeSync(descriptor);
  }
}

/** @param {string} entry */
function loadWithRealTimers(entry) {
  const globals = { ...timers, process: Object.create(process, { nextTick: { value: nextTick } }) };
  const modules = new Map();
  /** @type {(file: string) => Record<string, unknown>} */
  const load = (file) => {
    if (modules.has(file)) return modules.get(file).exports;
    const loaded = { exports: {} };
    modules.set(file, loaded);
    const plainRequire = createRequire(file);
    /** @type {(name: string) => unknown} */
    const ownRequire = (name) => {
      const path = name.startsWith('./') ? plainRequire.resolve(name) : null;
      return path === null || SHARED.test(path) ? plainRequire(name) : load(path);
    };
    const scope = { ...globals, module: loaded, exports: loaded.exports, require: ownRequire, __dirname: dirname(file) };
    new Function(...Object.keys(scope), readSource(file))(...Object.values(scope));
    return loaded.exports;
  };
  return load(entry);
}

/** The second instance only adds support for fake timers, so a bundle without files or a test that mocks more falls back to the first. */
function loadForTests() {
  try {
    const loaded = loadWithRealTimers(createRequire(__filename).resolve('@grpc/grpc-js'));
    return loaded.Client === undefined ? installed : loaded;
  } catch {
    return installed;
  }
}

module.exports = process.env.JEST_WORKER_ID === undefined && process.env.VITEST === undefined ? installed : loadForTests();
