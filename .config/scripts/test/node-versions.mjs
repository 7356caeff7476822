/** Installs the versions of Node.js that tests run on, from npm into node_modules/.cache. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { report, repositoryRoot } from '../setup.mjs';

export { nodeVersion as shippedNode } from '../archives/node-runtime.mjs';
export const newestNode = '26.10.0';

/** @typedef {{ version: string, program: string }} NodeRuntime */

/** @type {NodeRuntime} */
export const currentNode = { version: process.versions.node, program: process.execPath };

/**
 * Returns null if the version cannot be installed, or does not run on this platform.
 * @param {string} version
 * @returns {NodeRuntime | null}
 */
export function installNode(version) {
  if (version === currentNode.version) return currentNode;
  const name = `node-${process.platform === 'win32' ? 'win' : process.platform}-${process.arch}`;
  const directory = join(repositoryRoot, 'node_modules', '.cache', 'grove', `node-${version}`);
  const program = join(directory, 'node_modules', name, 'bin', process.platform === 'win32' ? 'node.exe' : 'node');
  if (!existsSync(program)) {
    report(`installing Node.js ${version} from npm`);
    mkdirSync(directory, { recursive: true });
    writeFileSync(join(directory, 'package.json'), '{ "private": true }\n');
    const args = ['install', '--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error', `${name}@${version}`];
    spawnSync('npm', args, { cwd: directory, stdio: ['ignore', 2, 2], shell: process.platform === 'win32' });
  }
  return spawnSync(program, ['--version']).status === 0 ? { version, program } : null;
}

/**
 * Like `installNode`, but falls back to the running version, and says so.
 * @param {string} version
 * @returns {NodeRuntime}
 */
export function nodeOrCurrent(version) {
  const node = installNode(version);
  if (node === null) report(`Node.js ${version} could not be installed from npm, so the tests run on ${currentNode.version}`);
  return node ?? currentNode;
}
