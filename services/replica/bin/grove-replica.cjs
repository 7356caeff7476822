#!/usr/bin/env node
'use strict';
// This launcher exists before the build, so that npm can link it.
const { existsSync } = require('node:fs');
const { join } = require('node:path');

/** Entry point in a built checkout. The installed package uses the bundled copy instead. */
const built = join(__dirname, '..', 'dist', 'replica.js');
require(existsSync(built) ? built : join(__dirname, '..', '..', '..', 'dist', 'grove', 'replica', 'dist', 'replica.js'));
