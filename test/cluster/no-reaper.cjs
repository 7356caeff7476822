/* Preloaded with `node --require`, so that a replica keeps its expired TTL znodes and empty containers until GROVE_TEST_REAPER_FILE exists. */
'use strict';

const Module = require('node:module');
const { basename } = require('node:path');

/* global Reaper -- a class of the server bundle, which does not export it */
function instrument() {
  const { existsSync } = require('node:fs');
  const { poll } = Reaper.prototype;
  Reaper.prototype.poll = function () {
    if (existsSync(process.env.GROVE_TEST_REAPER_FILE ?? '')) poll.call(this);
  };
}

const compile = Module.prototype._compile;
Module.prototype._compile = function (content, filename, ...rest) {
  const source = basename(filename) === 'server-program.bundle.js' ? `${content}\n;(${instrument})();` : content;
  return compile.call(this, source, filename, ...rest);
};
