#!/usr/bin/env node
'use strict';
// This launcher is not a build output, so npm can link it as a command before the project is built.
const { existsSync } = require('node:fs');
const { join } = require('node:path');

/** Entry point in a built checkout. The installed package uses the bundled copy instead. */
const built = join(__dirname, '..', 'dist', 'replica.js');
require(existsSync(built) ? built : join(__dirname, '..', '..', '..', 'dist', 'grove', 'replica', 'dist', 'replica.js'));
