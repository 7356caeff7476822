'use strict';
// Preloaded into a replica. At exit, writes the paths of all loaded modules to the file in LOADED_FILES.
const { writeFileSync } = require('node:fs');

process.on('exit', () => writeFileSync(process.env.LOADED_FILES, Object.keys(require.cache).join('\n')));
