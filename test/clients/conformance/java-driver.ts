import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join, relative } from 'node:path';
import { repositoryRoot } from '../../cluster/repository';
import { runMaven } from '../jvm';

const DRIVER = 'test/clients/conformance/java';
export const SPRING_EXAMPLE = 'packages/java/examples/spring-boot';
const INPUT = /^proto\/|\/(pom\.xml$|LICENSE$|src\/main\/)/;

function inputsIn(directory: string): string[] {
  return readdirSync(join(repositoryRoot, directory), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => relative(repositoryRoot, join(parentPath, name)))
    .filter((file) => INPUT.test(file) && !file.includes('/target/'));
}

/**
 * Builds the Java client, its driver and the Spring Boot example below `output`, once per version of their sources. Compiling the client
 * takes most of the time, so they share one build.
 *
 * @throws Error if they do not compile.
 */
export function buildJavaDriver(
  output: string,
): { readonly classPath: string; readonly springExample: string } | { readonly missing: string } {
  if (['javac', 'mvn'].some((command) => spawnSync('sh', ['-c', `command -v ${command}`]).status !== 0))
    return { missing: 'a JDK and Maven are not installed' };
  const files = ['packages/java', 'proto', DRIVER].flatMap(inputsIn).sort();
  const hash = createHash('sha256');
  for (const file of files) hash.update(readFileSync(join(repositoryRoot, file)));
  const target = join(output, `java-${hash.digest('hex').slice(0, 12)}`);
  if (!existsSync(target)) {
    // Several test files may build at the same time, so each uses its own copy of the sources.
    const work = mkdtempSync(join(output, 'java-build-'));
    try {
      for (const file of files) cpSync(join(repositoryRoot, file), join(work, file));
      const projects = ['--projects', `../../${DRIVER},examples/spring-boot`, '--also-make'];
      const failure = runMaven(['--file', 'packages/java', '-Pdriver,example', '-Dmaven.test.skip', ...projects, 'package'], work);
      if (failure?.includes('COMPILATION ERROR') === true) throw new Error(failure);
      if (failure !== null) return { missing: failure };
      cpSync(join(work, 'packages/java/client/dependency-reduced-pom.xml'), join(work, DRIVER, 'target', 'grove-client.pom'));
      renameSync(join(work, SPRING_EXAMPLE, 'target', 'reports.jar'), join(work, DRIVER, 'target', 'reports.jar'));
      if (!existsSync(target)) renameSync(join(work, DRIVER, 'target'), target);
    } finally {
      rmSync(work, { recursive: true, force: true });
    }
  }
  return { classPath: `${join(target, 'classes')}:${join(target, 'dependency', '*')}`, springExample: join(target, 'reports.jar') };
}
