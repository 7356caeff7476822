/**
 * Prepares a clone for `npm start` and `npm test`: installs packages, checks the native binding and builds. Every step is idempotent. This
 * file has no dependencies, because it runs before they are installed.
 *
 * To run it directly: `node .config/scripts/setup.mjs`.
 */
import { spawn } from 'node:child_process';
import { existsSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ensureGenerated } from '../../packages/wire/generator/ensure-generated.cjs';
import { changedSinceBuild } from './build-state.cjs';

export const repositoryRoot = dirname(dirname(dirname(fileURLToPath(import.meta.url))));

const installedLock = join('node_modules', '.package-lock.json');

/** Thrown if a setup step fails. The message is shown to the user. */
export class SetupError extends Error {}

/**
 * Runs a script's main function, and prints a `SetupError` without its stack.
 * @param {() => unknown} main
 */
export async function runMain(main) {
  try {
    await main();
  } catch (error) {
    if (!(error instanceof SetupError)) throw error;
    report(error.message);
    process.exitCode = 1;
  }
}

/** Throws a clear error if Node.js is too old. */
export function ensureNodeVersion() {
  const required = readJson('package.json').engines.node.replace('>=', '');
  if (process.versions.node.localeCompare(required, 'en', { numeric: true }) < 0) {
    throw new SetupError(`Grove needs Node.js ${required} or newer, but the current version is ${process.versions.node}.`);
  }
}

/** Runs `npm ci` if the installed packages differ from package-lock.json, then generates the sources that are not committed. */
export async function ensureInstalled() {
  const reason = whyInstallIsNeeded();
  if (reason !== null) await install(reason);
  try {
    ensureGenerated();
  } catch (error) {
    throw new SetupError(`Could not generate code from proto/: ${error.message}`, { cause: error });
  }
}

async function install(reason) {
  report(`installing packages (${reason})`);
  // npm writes this record last, so an interrupted installation is repeated.
  rmSync(join(repositoryRoot, installedLock), { force: true });
  // Skip install scripts, because no package needs one; `ensureNative` checks the native binding separately. Development packages are
  // required even with NODE_ENV=production.
  await run('npm', ['ci', '--ignore-scripts', '--include=dev', '--no-audit', '--no-fund', '--loglevel=error']);
}

/** Checks that the RocksDB binding loads, and builds it from source if the bundled binary fails to load. */
async function ensureNative() {
  await run(process.execPath, [join(repositoryRoot, 'services', 'replica', 'check-native.cjs')]);
}

/** Bundles the programs, if a source has changed. Types are checked by `npm run verify`. */
async function ensureBuilt() {
  if (changedSinceBuild() === undefined) return;
  report('building');
  await run(process.execPath, [join(repositoryRoot, '.config', 'scripts', 'bundle.mjs')]);
}

export async function ensureAll() {
  ensureNodeVersion();
  await ensureInstalled();
  await ensureNative();
  await ensureBuilt();
}

/**
 * Returns the reason why packages must be installed, or null if they are up to date. It compares versions against npm's record of the
 * installed packages, because file modification times are unreliable after a git checkout.
 */
function whyInstallIsNeeded() {
  const expected = readJson('package-lock.json').packages;
  if (!existsSync(join(repositoryRoot, installedLock))) return 'first time';
  const installed = readJson(installedLock).packages;
  for (const [path, entry] of Object.entries(expected)) {
    if (!path.includes('node_modules/')) continue;
    const have = installed[path];
    if (have === undefined) {
      // Optional binaries for other platforms are not installed.
      if (entry.optional !== true && entry.devOptional !== true) return `${path} is missing`;
    } else if (have.version !== entry.version) {
      return `${path} is at version ${have.version} instead of ${entry.version}`;
    }
  }
  return null;
}

function readJson(path) {
  return JSON.parse(readFileSync(join(repositoryRoot, path), 'utf8'));
}

/** @param {string} message */
export function report(message) {
  process.stderr.write(`grove: ${message}\n`);
}

/** Runs a command and sends its output to stderr. A signal kills the command first, because npm would keep changing node_modules. */
function run(command, args) {
  return new Promise((resolve, reject) => {
    const child = spawn(command, args, {
      cwd: repositoryRoot,
      stdio: ['ignore', 2, 2],
      shell: process.platform === 'win32' && command === 'npm',
    });
    const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'];
    const interrupt = (signal) => {
      child.kill('SIGKILL');
      for (const name of signals) process.off(name, interrupt);
      process.kill(process.pid, signal);
    };
    for (const name of signals) process.on(name, interrupt);
    child.once('error', (error) => reject(new SetupError(`${command} could not be started: ${error.message}`)));
    child.once('exit', (code, signal) => {
      for (const name of signals) process.off(name, interrupt);
      if (code === 0) resolve();
      else reject(new SetupError(`\`${[command, ...args].join(' ')}\` failed with ${signal ?? `exit code ${code}`}.`));
    });
  });
}

if (process.argv[1] !== undefined && realpathSync(process.argv[1]) === fileURLToPath(import.meta.url)) await runMain(ensureAll);
