/** The checks for Java code. */
import { spawnSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join, relative } from 'node:path';
import { repositoryRoot } from '../setup.mjs';

/** Spotless has no configuration in the other modules of packages/java. */
const formatted = ['packages/java/client', 'packages/java/examples/scheduler', 'test/clients/conformance/java'];
const linted = ['packages/java/junit', ...formatted];

/**
 * Runs Maven in packages/java. The driver and the example are built there too, because they depend on the unpublished client.
 * @param {string[]} args
 * @returns {import('./main.mjs').Step}
 */
function maven(...args) {
  // These options halve the CPU time of a short-lived JVM.
  const options = 'JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC';
  const command = ['env', options, 'mvn', '--batch-mode', '--no-transfer-progress', '-Pdriver,example', ...args];
  return { command, directory: join(repositoryRoot, 'packages', 'java') };
}

/** @param {'check' | 'apply'} goal */
function spotless(goal) {
  const modules = formatted.map((path) => relative('packages/java', path)).join();
  return maven('--projects', modules, `com.diffplug.spotless:spotless-maven-plugin:${goal}`);
}

/** @returns {string | null} */
export function missingTool() {
  return ['javac', 'mvn'].every((command) => spawnSync(command, ['-version']).status === 0) ? null : 'a JDK and Maven';
}

/** @returns {import('./main.mjs').Step[]} */
export function checks() {
  // Maven reports warnings only for the files that it recompiles.
  for (const project of linted) rmSync(join(repositoryRoot, project, 'target', 'lint'), { recursive: true, force: true });
  return [spotless('check'), maven('-Plint', 'test-compile')];
}

/** @returns {import('./main.mjs').Step[]} */
export function fixes() {
  return [spotless('apply')];
}
