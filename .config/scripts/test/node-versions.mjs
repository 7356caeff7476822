/** Installs the versions of Node.js that tests run on, from npm into node_modules/.cache. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { nodeVersion as shippedNode } from '../archives/node-runtime.mjs';
import { report, repositoryRoot, SetupError } from '../setup.mjs';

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
 * Throws if `choice` is not a value of the `--node` option.
 * @param {string | undefined} choice
 */
export function checkNodeOption(choice = 'current') {
  if (!/^(current|shipped|\d+\.\d+\.\d+)$/.test(choice)) throw new Error('--node must be current, shipped or a version X.Y.Z');
}

/**
 * @param {string} choice A value of the `--node` option.
 * @param {{ mayFallBack: boolean }} options Whether to use the running version, and say so, if the chosen one cannot be installed.
 * @returns {NodeRuntime}
 */
export function chooseNode(choice, { mayFallBack }) {
  const version = { current: currentNode.version, shipped: shippedNode }[choice] ?? choice;
  const node = installNode(version);
  if (node !== null) return node;
  if (!mayFallBack) throw new SetupError(`Node.js ${version} could not be installed from npm; use \`--node current\``);
  report(`Node.js ${version} could not be installed from npm, so the tests run on ${currentNode.version}`);
  return currentNode;
}
