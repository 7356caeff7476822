#!/usr/bin/env node
'use strict';
const { existsSync } = require('node:fs');
const { join } = require('node:path');

/** Possible locations of the CLI program: the compiled code in a checkout, or the bundle in the published package. */
const programs = [join(__dirname, '..', 'dist', 'main.js'), join(__dirname, '..', '..', '..', 'dist', 'grove', 'cli', 'dist', 'main.js')];
const program = programs.find((file) => existsSync(file));
if (program !== undefined) {
  require(program).main();
} else {
  console.error('grove: not built yet. Run `npm start` once, or `node .config/scripts/setup.mjs` in the repository.');
  process.exitCode = 1;
}
