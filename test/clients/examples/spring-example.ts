import { spawnSync } from 'node:child_process';
import { cpSync, readdirSync, renameSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryRoot } from '../../cluster/repository';
import { cachedBuild, runBuildCommand } from '../build-cache';
import { QUICK_JVM } from '../conformance/java-driver';

export const SPRING_EXAMPLE = 'packages/java/examples/spring-boot';
const INPUT = /^proto\/|\/(pom\.xml$|LICENSE$|src\/main\/)/;

export const hasJava = ['javac', 'mvn'].every((command) => spawnSync('sh', ['-c', `command -v ${command}`]).status === 0);

/** Packages the Spring Boot example, once per version of its sources, and returns the path of its jar. */
export function buildSpringExample(): string {
  const source = (file: string): string => join(repositoryRoot, file);
  const files = ['packages/java', 'proto']
    .flatMap((root) => readdirSync(source(root), { recursive: true, encoding: 'utf8' }).map((file) => join(root, file)))
    .filter((file) => INPUT.test(file) && !file.includes('/target/') && statSync(source(file)).isFile());
  const built = cachedBuild('spring-example', files.sort().map(source), (directory) => {
    const work = join(directory, 'sources');
    for (const file of files) cpSync(source(file), join(work, file));
    const options = ['--batch-mode', '--quiet', '-Pexample', '-Dmaven.test.skip', '--projects', 'examples/spring-boot', '--also-make'];
    const env = { MAVEN_OPTS: `${process.env['MAVEN_OPTS'] ?? ''} ${QUICK_JVM.join(' ')}` };
    const failure = runBuildCommand('mvn', [...options, 'package'], join(work, 'packages', 'java'), env);
    if (failure === null) renameSync(join(work, SPRING_EXAMPLE, 'target', 'reports.jar'), join(directory, 'reports.jar'));
    rmSync(work, { recursive: true });
    return failure;
  });
  if ('missing' in built) throw new Error(built.missing);
  return join(built.directory, 'reports.jar');
}
