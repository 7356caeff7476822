/** Identifies the tools whose versions can change the bytes of a release, because they compile or compress the artifacts. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import * as go from '../languages/go.mjs';
import * as java from '../languages/java.mjs';
import * as python from '../languages/python.mjs';
import { repositoryRoot, SetupError } from '../setup.mjs';

/**
 * Returns the version of each tool. Throws if one is missing.
 * @returns {Record<string, string>}
 */
export function toolVersions() {
  const missing = go.missingTool() ?? python.missingTool() ?? java.missingTool();
  if (missing !== null) throw new SetupError(`A release requires ${missing}. Install it, or add it to PATH.`);
  return {
    node: process.versions.node,
    npm: versionOf('npm', '--version'),
    go: versionOf('go', '-C', join(repositoryRoot, 'packages', 'go', 'tools'), 'version'),
    python: versionOf('python3', '--version'),
    javac: versionOf('javac', '--version'),
    maven: versionOf('mvn', '--version'),
    tar: versionOf('tar', '--version'),
  };
}

/**
 * @param {string} command
 * @param {...string} args
 * @returns {string}
 */
function versionOf(command, ...args) {
  const { stdout } = spawnSync(command, args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] });
  // The first release of a JDK has a version without a dot.
  const version = (/\d+(\.\d+)+/.exec(stdout ?? '') ?? /\d+/.exec(stdout ?? ''))?.[0];
  if (version === undefined) throw new SetupError(`A release requires ${command}. Install it, or add it to PATH.`);
  return version;
}
