/** Lets Node.js run the TypeScript sources outside Jest: `node --require ./.config/register.cjs FILE.ts`. Compiled modules are cached. */
const { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } = require('node:fs');
const { join } = require('node:path');
const { threadId } = require('node:worker_threads');
const compiler = require('./compile.cjs');

const cache = join(__dirname, '..', '.grove', 'compiled');

require.extensions['.ts'] = (module, file) => {
  const source = readFileSync(file, 'utf8');
  const compiled = join(cache, compiler.getCacheKey(source, file));
  if (!existsSync(compiled)) {
    const temporary = `${compiled}.${process.pid}.${threadId}`;
    mkdirSync(cache, { recursive: true });
    writeFileSync(temporary, compiler.process(source, file).code);
    renameSync(temporary, compiled);
  }
  module._compile(readFileSync(compiled, 'utf8'), file, 'commonjs');
};
