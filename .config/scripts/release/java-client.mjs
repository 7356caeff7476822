/** Builds the Java client's jar, sources jar and POM. */
import { copyFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { run } from '../archives/run.mjs';
import { rootPackage } from '../install-package.mjs';
import { report, repositoryRoot } from '../setup.mjs';
import { requirementLicense } from './requirement-licenses.mjs';

const project = join(repositoryRoot, 'packages', 'java', 'client');
/** The versions of these plugins are pinned, because Maven's default versions write the current time into a jar. */
const packagingGoals = ['maven-jar-plugin:3.4.2:jar', 'maven-source-plugin:3.3.1:jar-no-fork'];

/** @type {(output: string, modified: Date) => Promise<import('./sbom.mjs').Artifact[]>} */
export async function packJavaClient(output, modified) {
  report('packing the Java client');
  const options = ['--batch-mode', '--quiet', '--file', 'packages/java', '--projects', 'client', '--also-make'];
  const timestamp = `-Dproject.build.outputTimestamp=${modified.getTime() / 1000}`;
  const goals = ['compile', ...packagingGoals.map((goal) => `org.apache.maven.plugins:${goal}`)];
  // Maven reports errors on standard output.
  await run('mvn', [...options, timestamp, ...goals], { env: { TZ: 'UTC', LC_ALL: 'C.UTF-8' }, showOutput: true });

  const [jar, sources, pom] = ['.jar', '-sources.jar', '.pom'].map((suffix) => `grove-client-${rootPackage.version}${suffix}`);
  for (const file of [jar, sources]) copyFileSync(join(project, 'target', file), join(output, file));
  copyFileSync(join(project, 'pom.xml'), join(output, pom));
  return [
    { file: jar, dependencies: declaredDependencies(readFileSync(join(output, pom), 'utf8')) },
    { file: sources, dependencies: [] },
    { file: pom, dependencies: [] },
  ];
}

/**
 * Returns the libraries that the POM requires at run time. The application's build selects their own dependencies.
 * @type {(pom: string) => import('./sbom.mjs').Dependency[]}
 */
function declaredDependencies(pom) {
  /** @type {(xml: string, name: string) => string | undefined} */
  const element = (xml, name) => new RegExp(`<${name}>([^]*?)</${name}>`).exec(xml)?.[1];
  return [...element(pom, 'dependencies').matchAll(/<dependency>[^]*?<\/dependency>/g)]
    .filter(([xml]) => !['test', 'provided'].includes(element(xml, 'scope')))
    .map(([xml]) => {
      const name = `${element(xml, 'groupId')}/${element(xml, 'artifactId')}`;
      const version = element(xml, 'version').replace(/\$\{(.+)\}/, (_, property) => element(pom, property));
      return { ecosystem: 'maven', name, version, license: requirementLicense(name) };
    });
}
