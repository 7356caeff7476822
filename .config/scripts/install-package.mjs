/**
 * Installs the built package into a directory, with the dependency versions in package-lock.json. The container image and the archives use
 * this instead of `npm install`, which ignores the lockfile of a package that it installs.
 *
 * Run `node .config/scripts/install-package.mjs PREFIX` after `npm run prepare`, with a new directory as PREFIX. The layout is that of
 * `npm install --global --prefix PREFIX`.
 */
import { cpSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { basename, join, posix } from 'node:path';
import { normalizeModes } from './file-modes.mjs';
import { repositoryRoot } from './setup.mjs';

const readJson = (/** @type {string} */ name) => JSON.parse(readFileSync(join(repositoryRoot, name), 'utf8'));

/** @type {{ name: string, version: string, files: string[], bin: Record<string, string> }} */
export const rootPackage = readJson('package.json');
/** @type {Record<string, { version: string, integrity: string, dependencies?: object, optionalDependencies?: object }>} */
const locked = readJson('package-lock.json').packages;

/**
 * Copies the files that `npm pack` would pack, and the runtime dependencies that `npm ci` installed.
 * @param {string} directory
 */
export function copyPackage(directory) {
  const included = rootPackage.files.filter((path) => !path.startsWith('!'));
  // Every exclusion has the form `!**/NAME`.
  const excluded = ['.cache', '.gitignore', ...rootPackage.files.filter((path) => path.startsWith('!')).map((path) => basename(path))];
  const filter = (/** @type {string} */ source) => !excluded.includes(basename(source));
  for (const path of ['package.json', 'README.md', 'LICENSE', ...included]) {
    cpSync(join(repositoryRoot, path), join(directory, path), { recursive: true, filter });
  }
  for (const path of runtimeDependencies()) {
    const from = join(repositoryRoot, path);
    cpSync(from, join(directory, path), { recursive: true, filter: (source) => source !== join(from, 'node_modules') });
  }
}

/**
 * Returns the directories of the root package's direct and transitive dependencies, relative to the repository root. Of the
 * optional dependencies, it includes only the root package's own; the others are specific to a platform.
 * @returns {string[]}
 */
export function runtimeDependencies() {
  /** @type {(name: string, from: string) => string} */
  const resolve = (name, from) => {
    const path = posix.join(from, 'node_modules', name);
    if (path in locked) return path;
    if (from === '' || from === '.') throw new Error(`${name} is missing from package-lock.json. Run \`npm install\`.`);
    return resolve(name, posix.dirname(from));
  };
  const found = new Set(['', ...Object.keys(locked[''].optionalDependencies ?? {}).map((name) => resolve(name, ''))]);
  for (const path of found) for (const name of Object.keys(locked[path].dependencies ?? {})) found.add(resolve(name, path));
  found.delete('');
  return [...found].sort();
}

/**
 * Describes the package that contains koffi's native module, which Kerberos and malloc tuning need, for one platform.
 * @param {string} platform
 * @param {string} architecture
 * @returns {{ name: string, path: string, version: string, integrity: string }}
 */
export function koffiBinary(platform, architecture) {
  const name = `@koromix/koffi-${platform}-${architecture}`;
  const path = `node_modules/${name}`;
  return { name, path, version: locked[path].version, integrity: locked[path].integrity };
}

/** @param {string} prefix */
function installGlobally(prefix) {
  // This fails for an existing directory, whose other files must keep their modes.
  mkdirSync(prefix);
  const directory = join('lib', 'node_modules', rootPackage.name);
  copyPackage(join(prefix, directory));
  const koffi = koffiBinary(process.platform, process.arch).path;
  cpSync(join(repositoryRoot, koffi), join(prefix, directory, koffi), { recursive: true });
  mkdirSync(join(prefix, 'bin'));
  for (const [command, script] of Object.entries(rootPackage.bin)) {
    symlinkSync(join('..', directory, script), join(prefix, 'bin', command));
  }
  normalizeModes(prefix);
}

if (import.meta.main) {
  if (process.argv.length === 3) {
    installGlobally(process.argv[2]);
  } else {
    console.error('Usage: node .config/scripts/install-package.mjs PREFIX');
    process.exitCode = 2;
  }
}
