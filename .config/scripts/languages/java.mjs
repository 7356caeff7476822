/** The checks for Java code. */
import { spawnSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join, relative } from 'node:path';
import { repositoryRoot } from '../setup.mjs';

/** Spotless has no configuration in the other modules of packages/java. */
const formatted = ['packages/java/client', 'test/clients/conformance/java'];
const projects = ['packages/java', 'packages/java/examples/scheduler'];
const linted = ['packages/java/junit', 'packages/java/examples/scheduler', ...formatted];

/**
 * @param {string} project
 * @param {string[]} args
 * @returns {import('./main.mjs').Step}
 */
function maven(project, ...args) {
  // These options halve the CPU time of a short-lived JVM.
  const options = 'JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC';
  return { command: ['env', options, 'mvn', '--batch-mode', '--no-transfer-progress', ...args], directory: join(repositoryRoot, project) };
}

/** @param {'check' | 'apply'} goal */
function spotless(goal) {
  const modules = formatted.map((path) => relative('packages/java', path)).join();
  return maven('packages/java', '-Pdriver', '--projects', modules, `com.diffplug.spotless:spotless-maven-plugin:${goal}`);
}

/** @returns {string | null} */
export function missingTool() {
  return ['javac', 'mvn'].every((command) => spawnSync(command, ['-version']).status === 0) ? null : 'a JDK and Maven';
}

/** @returns {import('./main.mjs').Step[]} */
export function checks() {
  // Maven reports warnings only for the files that it recompiles.
  for (const project of linted) rmSync(join(repositoryRoot, project, 'target', 'lint'), { recursive: true, force: true });
  return [spotless('check'), ...projects.map((project) => maven(project, '-Plint,driver', 'test-compile'))];
}

/** @returns {import('./main.mjs').Step[]} */
export function fixes() {
  return [spotless('apply')];
}
