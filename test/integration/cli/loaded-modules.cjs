/** Preloaded into `grove`. At exit, writes the source files, libraries and Node.js modules that it has loaded to LOADED_MODULES. */
const fs = require('node:fs');

const { readFileSync } = fs;
/** @type {string[]} */
const chunks = [];
Object.assign(fs, {
  /** @type {(...args: Parameters<typeof readFileSync>) => string | Buffer} */
  readFileSync: (file, options) => {
    if (String(file).endsWith('.bundle.js')) chunks.push(String(file));
    return readFileSync(file, options);
  },
});

process.on('exit', () => {
  const sources = chunks.flatMap((chunk) => readFileSync(chunk, 'utf8').match(/(?<=\/\/! )\S+$/gm) ?? []);
  const builtIn = /** @type {string[]} */ (Reflect.get(process, 'moduleLoadList')).map((name) => name.replace('NativeModule ', 'node:'));
  fs.writeFileSync(String(process.env.LOADED_MODULES), [...sources, ...Object.keys(require.cache), ...builtIn].join('\n'));
});
