/**
 * Edits package-lock.json so that npm runs no install script of a dependency. None is needed, and that of `rocksdb` compiles for minutes on
 * Node 22 and newer. It removes `hasInstallScript`, and sets `gypfile: false` for packages with a binding.gyp. `ignore-scripts` in .npmrc
 * is no alternative, because it also stops `npm pack` from building the package.
 *
 * npm restores these fields when a dependency changes. `npm run fix` corrects them, and `npm run verify` checks them.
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
