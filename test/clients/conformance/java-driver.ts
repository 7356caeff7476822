import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { cpSync, existsSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join, relative } from 'node:path';
import { repositoryRoot } from '../../cluster/repository';
import { runBuildCommand } from '../build-cache';

const DRIVER = 'test/clients/conformance/java';
const INPUTS = [
  // Maven reads the POM of every module, also of those that it does not build.
  ...readdirSync(join(repositoryRoot, 'packages', 'java'))
    .map((name) => `packages/java/${name}/pom.xml`)
    .filter((file) => existsSync(join(repositoryRoot, file))),
  ...['pom.xml', 'LICENSE', 'client/src/main'].map((path) => `packages/java/${path}`),
  ...['coordination', 'recipe'].map((name) => `proto/grove/v1/${name}.proto`),
  ...['pom.xml', 'src'].map((path) => `${DRIVER}/${path}`),
];

/** These options shorten the start of a JVM, and keep it from competing with the replicas for the cores. */
export const QUICK_JVM = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-Xshare:auto', '-XX:-UsePerfData'];

function filesOf(input: string): string[] {
  if (!input.endsWith('/src') && !input.endsWith('/main')) return [input];
  const entries = readdirSync(join(repositoryRoot, input), { recursive: true, withFileTypes: true });
  return entries.filter((entry) => entry.isFile()).map(({ parentPath, name }) => relative(repositoryRoot, join(parentPath, name)));
}

/**
 * Builds the Java client and its driver below `output`, once per version of their sources. Returns the class path.
 *
 * @throws Error if they do not compile.
 */
export function buildJavaDriver(output: string): { readonly classPath: string } | { readonly missing: string } {
  if (['javac', 'mvn'].some((command) => spawnSync('sh', ['-c', `command -v ${command}`]).status !== 0))
    return { missing: 'a JDK and Maven are not installed' };
  const files = INPUTS.flatMap(filesOf).sort();
  const hash = createHash('sha256');
  for (const file of files) hash.update(readFileSync(join(repositoryRoot, file)));
  const target = join(output, `java-${hash.digest('hex').slice(0, 12)}`);
  if (!existsSync(target)) {
    // Several test files may build at the same time, so each uses its own copy of the sources.
    const work = mkdtempSync(join(output, 'java-build-'));
    try {
      for (const file of files) cpSync(join(repositoryRoot, file), join(work, file));
      const args = ['--batch-mode', '--quiet', '--file', 'packages/java', '-Pdriver', '-Dmaven.test.skip', 'package'];
      args.push('--projects', `../../${DRIVER}`, '--also-make');
      const failure = runBuildCommand('mvn', args, work, { MAVEN_OPTS: `${process.env['MAVEN_OPTS'] ?? ''} ${QUICK_JVM.join(' ')}` });
      if (failure?.includes('COMPILATION ERROR') === true) throw new Error(failure);
      if (failure !== null) return { missing: failure };
      cpSync(join(work, 'packages/java/client/dependency-reduced-pom.xml'), join(work, DRIVER, 'target', 'grove-client.pom'));
      if (!existsSync(target)) renameSync(join(work, DRIVER, 'target'), target);
    } finally {
      rmSync(work, { recursive: true, force: true });
    }
  }
  return { classPath: `${join(target, 'classes')}:${join(target, 'dependency', '*')}` };
}
