// @ts-check
/** Locates the development tools. They are run directly with node, so that they do not depend on a shell, npx or PATH. */
import { join } from 'node:path';
import { repositoryRoot } from './setup.mjs';

/**
 * Snapshot of the released protocol. Existing clients and stored logs depend on this protocol. Only `npm run fix -- --accept-proto` changes
 * the snapshot.
 */
export const protoBaseline = '.config/proto-baseline.binpb';

/** The exit code of a check that was skipped because a tool is not installed. */
export const toolMissingExitCode = 77;

/**
 * Returns the command line that runs a script with the current Node binary. A large young generation speeds up parsers.
 * @param {string[]} args
 */
export function node(...args) {
  return [process.execPath, '--max-semi-space-size=64', ...args];
}

/**
 * The path of a tool's script inside an installed package.
 * @type {(packageName: string, script: string) => string}
 */
export function tool(packageName, script) {
  return join(repositoryRoot, 'node_modules', packageName, script);
}

/**
 * Returns the Node arguments that run buf. buf's wrapper script finds the binary for this platform, so no install script is needed.
 * @param {string[]} args
 */
export function bufArguments(...args) {
  return [tool('@bufbuild/buf', 'bin/buf'), ...args];
}
