// @ts-check
/** The checks for Java code. */
import { spawnSync } from 'node:child_process';
import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../setup.mjs';

const driver = 'test/clients/conformance/java';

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

/**
 * The parent POM's patterns cover all sources below packages/java.
 * @param {'check' | 'apply'} goal
 */
function spotless(goal) {
  return maven('--projects', `.,../../${driver}`, `com.diffplug.spotless:spotless-maven-plugin:${goal}`);
}

/** @returns {string | null} */
export function missingTool() {
  return ['javac', 'mvn'].every((command) => spawnSync(command, ['-version']).status === 0) ? null : 'a JDK and Maven';
}

/** @returns {import('./main.mjs').Step[]} */
export function checks() {
  // Maven reports warnings only for the files that it recompiles.
  const modules = ['packages/java', 'packages/java/examples'].flatMap((parent) =>
    readdirSync(join(repositoryRoot, parent), { withFileTypes: true })
      .filter((entry) => entry.isDirectory())
      .map(({ name }) => join(parent, name)),
  );
  for (const module of [...modules, driver]) rmSync(join(repositoryRoot, module, 'target', 'lint'), { recursive: true, force: true });
  return [spotless('check'), maven('-Plint', 'test-compile')];
}

/** @returns {import('./main.mjs').Step[]} */
export function fixes() {
  return [spotless('apply')];
}
