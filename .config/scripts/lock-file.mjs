/**
 * Edits package-lock.json so that npm does not run the install scripts of dependencies. No install script is needed, and the one in
 * `rocksdb` compiles for minutes on Node 22 and newer. The edit removes `hasInstallScript`, and sets `gypfile: false` for packages with a
 * binding.gyp. Setting `ignore-scripts` in .npmrc would not work, because it also stops `npm pack` from building the package.
 *
 * npm reverts these edits when a dependency changes. `npm run fix` applies them again, and `npm run verify` checks them.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from './setup.mjs';

const file = join(repositoryRoot, 'package-lock.json');
const before = readFileSync(file, 'utf8');
const lock = JSON.parse(before);
for (const [path, entry] of Object.entries(lock.packages)) {
  delete entry.hasInstallScript;
  if (path.includes('node_modules/') && existsSync(join(repositoryRoot, path, 'binding.gyp'))) entry.gypfile = false;
}
const after = `${JSON.stringify(lock, null, 2)}\n`;
if (after !== before) {
  if (process.argv.includes('--check')) {
    console.error('package-lock.json would let npm run install scripts of dependencies: run `npm run fix`.');
    process.exitCode = 1;
  } else {
    writeFileSync(file, after);
  }
}
