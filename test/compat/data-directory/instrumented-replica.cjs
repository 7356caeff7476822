'use strict';
/**
 * Preloaded into the replicas that open a recorded data directory. It appends `instrument` to the server bundle, whose classes are not
 * exported.
 */
const Module = require('node:module');
const { basename } = require('node:path');

/* global Tree -- a class of the bundle */
function instrument() {
  const { existsSync, writeSync } = require('node:fs');

  // Log the state checksum before and after each entry. `/status` cannot show the checksum of a recorded state, because a new leader
  // appends entries at once, and they advance the cluster's clock. Its no-op is the only entry that is certain to be applied before the
  // replica is ready.
  for (const name of ['apply', 'applyNoop']) {
    const original = Tree.prototype[name];
    Tree.prototype[name] = function (...args) {
      const before = this.digest();
      original.apply(this, args);
      writeSync(2, `digests ${before} ${this.digest()}\n`);
    };
  }

  // While a file exists, die between the commit of the raise and its effect.
  const { applyLevel } = Tree.prototype;
  Tree.prototype.applyLevel = function (zxid, level, ...rest) {
    if (level >= 7 && existsSync(process.env.GROVE_TEST_CRASH_FILE)) process.kill(process.pid, 'SIGKILL');
    applyLevel.call(this, zxid, level, ...rest);
  };
}

const compile = Module.prototype._compile;
Module.prototype._compile = function (content, filename, ...rest) {
  const source = basename(filename) === 'server-program.bundle.js' ? `${content}\n;(${instrument})();` : content;
  return compile.call(this, source, filename, ...rest);
};
