// @ts-check
/** Builds the jar, sources jar and POM of each Java module, and their parent POM. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { run } from '../archives/run.mjs';
import { rootPackage } from '../install-package.mjs';
import { report, repositoryRoot, SetupError } from '../setup.mjs';
import { requirementLicense } from './requirement-licenses.mjs';

/** @typedef {import('./sbom.mjs').Dependency} Dependency */

const { version } = rootPackage;
const root = join(repositoryRoot, 'packages', 'java');
const dependencyList = 'target/dependencies.txt';
/** The client's jar omits these, because they are empty or have only annotations. */
const omitted = /annotations$|\/(jspecify|jsr305|listenablefuture|grpc-context)$/;

/** @type {(...path: string[]) => string} */
const read = (...path) => readFileSync(join(root, ...path), 'utf8');
/** @type {(xml: string, name: string) => string} */
const element = (xml, name) => new RegExp(`<${name}>([^]*?)</${name}>`).exec(xml)?.[1] ?? '';

/** @type {(output: string, modified: Date) => Promise<import('./sbom.mjs').Artifact[]>} */
export async function packJavaClient(output, modified) {
  report('packing the Java libraries');
  const options = ['--batch-mode', '--quiet', '--file', 'packages/java', '-Dmaven.test.skip'];
  const timestamp = `-Dproject.build.outputTimestamp=${modified.getTime() / 1000}`;
  const list = ['org.apache.maven.plugins:maven-dependency-plugin:3.11.0:list', '-DincludeScope=runtime', `-DoutputFile=${dependencyList}`];
  const goals = [...list, 'package', 'source:jar-no-fork'];
  // Maven reports errors on standard output.
  await run('mvn', [...options, timestamp, ...goals], { env: { TZ: 'UTC', LC_ALL: 'C.UTF-8' }, showOutput: true });

  /** @type {(source: string, file: string, dependencies?: Dependency[]) => import('./sbom.mjs').Artifact} */
  const ship = (source, file, dependencies = []) => {
    // A copy would keep the mode of the client's jar, which only its owner can read.
    writeFileSync(join(output, file), readFileSync(join(root, source)));
    return { file, dependencies };
  };
  const modules = Array.from(element(read('pom.xml'), 'modules').matchAll(/<module>(.+)<\/module>/g), ([, name = '']) => name);
  return [
    ship('pom.xml', `grove-java-${version}.pom`),
    ...modules.flatMap((module) => {
      const name = `grove-${module}-${version}`;
      const pom = join(module, module === 'client' ? 'dependency-reduced-pom.xml' : 'pom.xml');
      const dependencies = module === 'client' ? clientLibraries() : declaredDependencies(module);
      return [
        ship(join(module, 'target', `${name}.jar`), `${name}.jar`, dependencies),
        ship(join(module, 'target', `${name}-sources.jar`), `${name}-sources.jar`),
        ship(pom, `${name}.pom`),
      ];
    }),
  ];
}

/**
 * Returns the libraries that Maven has resolved for a module's run time.
 * @type {(module: string) => { name: string, version: string }[]}
 */
function resolved(module) {
  const lines = read(module, dependencyList).matchAll(/^ +([^:\s]+):([^:]+):jar:([^:]+):/gm);
  return Array.from(lines, ([, group, artifact, version = '']) => ({ name: `${group}/${artifact}`, version }));
}

/**
 * Returns SLF4J and the bundled libraries. Throws if the jar's notices lack one.
 * @returns {Dependency[]}
 */
function clientLibraries() {
  const file = 'client/src/main/resources/META-INF/THIRD-PARTY-NOTICES';
  // grpc-netty-shaded vendors Netty.
  return [...resolved('client').filter(({ name }) => !omitted.test(name)), { name: 'io.netty/netty-codec-http2' }].map((library) => {
    const [group = ''] = library.name.split('/');
    if (group !== 'org.slf4j' && !read(file).includes(`(${group})`)) {
      throw new SetupError(`packages/java/${file} does not mention ${library.name}. Add its notice, and its classes to the jar's filter.`);
    }
    return { ...library, ecosystem: 'maven', license: requirementLicense(group) };
  });
}

/**
 * Returns the libraries that the POM requires at run time. The application's build selects their own dependencies.
 * @type {(module: string) => Dependency[]}
 */
function declaredDependencies(module) {
  const declared = (read(module, 'pom.xml').match(/<dependency>[^]*?<\/dependency>/g) ?? [])
    .filter((xml) => element(xml, 'optional') !== 'true')
    .map((xml) => `${element(xml, 'groupId')}/${element(xml, 'artifactId')}`);
  return resolved(module)
    .filter(({ name }) => declared.includes(name))
    .map((library) => ({ ...library, ecosystem: 'maven', license: requirementLicense(library.name.split('/')[0] ?? '') }));
}
