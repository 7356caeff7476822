/** Runs the Java client in a Spring Boot application and on virtual threads. */
import { execFile, spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { connect } from '@grove/client';
import { GroveCluster } from '../cluster/grove-cluster';
import { repositoryRoot } from '../cluster/repository';
import { ServerProcess } from '../cluster/server-process';
import { FatalProbeError, until } from '../cluster/until';
import { runBuildCommand } from './build-cache';
import { QUICK_JVM } from './conformance/java-driver';
import { javaLibrary } from './java-library';

jest.setTimeout(300_000);

const PROGRAMS = join(repositoryRoot, 'test', 'clients', 'java');
const SYSTEM_JDKS = '/usr/lib/jvm';
const WAIT_MS = 120_000;

const read = (...path: readonly string[]): string => readFileSync(join(...path), 'utf8');
const library = javaLibrary();
const classPath = 'classPath' in library ? library.classPath : '';
const newJava = javaWithVirtualThreads();
let cluster: GroveCluster;

beforeAll(async () => {
  cluster = await GroveCluster.start({ name: 'java-hosts', replicas: 1 });
});
afterAll(() => cluster.close());

/** Returns the `java` command of a JDK 21 or later. `java21` is preferred, because `synchronized` no longer pins a thread in JDK 24. */
function javaWithVirtualThreads(): string | undefined {
  const installed = existsSync(SYSTEM_JDKS) ? readdirSync(SYSTEM_JDKS).map((name) => join(SYSTEM_JDKS, name, 'bin', 'java')) : [];
  return ['java21', 'java', ...installed].find((java) => {
    const { status, stdout } = spawnSync(java, ['--list-modules'], { encoding: 'utf8' });
    return status === 0 && Number(/^jdk\.compiler@(\d+)/m.exec(stdout)?.[1]) >= 21;
  });
}

/** Builds the application in `directory`, with the POM of the guide's Spring example. Returns the path of its executable jar. */
function buildSpringApplication(directory: string): string {
  const clientPom = read(repositoryRoot, 'packages', 'java', 'client', 'pom.xml');
  const applicationPom = read(PROGRAMS, 'guide', 'pom.xml');
  const [version] = /<version>.*<\/version>/.exec(clientPom) ?? [''];
  const [, bootVersion = ''] = /spring-boot-dependencies<\/artifactId>\s*(<version>.*<\/version>)/.exec(applicationPom) ?? [];
  const dependency = `<dependency><groupId>grovekeeper</groupId><artifactId>grove-client</artifactId>${version}</dependency>`;
  const plugin = `<plugin><groupId>org.springframework.boot</groupId><artifactId>spring-boot-maven-plugin</artifactId>${bootVersion}
    <executions><execution><goals><goal>repackage</goal></goals></execution></executions></plugin>`;
  const files = {
    'pom.xml': `<project>
      <modelVersion>4.0.0</modelVersion><groupId>example</groupId><artifactId>build</artifactId><version>1</version>
      <packaging>pom</packaging><modules><module>client</module><module>application</module></modules>
    </project>`,
    // This module has the client's run-time dependencies, and packs the classes that are already compiled.
    'client/pom.xml': clientPom
      .replace(/<build>[^]*<\/(build|profiles)>/, '')
      .replaceAll(/<dependency>[^]*?<\/dependency>/g, (xml) => (xml.includes('<scope>test') ? '' : xml)),
    'application/pom.xml': applicationPom
      .replace("<!-- the guide's dependencies -->", dependency)
      .replace("<!-- the guide's plugin -->", plugin),
  };
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, file)), { recursive: true });
    writeFileSync(join(directory, file), text);
  }
  cpSync(join(PROGRAMS, 'spring-boot'), join(directory, 'application', 'src', 'main', 'java', 'example'), { recursive: true });

  const jars = dirname(classPath.split(':').find((entry) => entry.endsWith('*')) ?? '');
  const clientJar = join(jars, readdirSync(jars).find((name) => name.startsWith('grove-client-')) ?? '');
  const classes = join(directory, 'client', 'target', 'classes');
  mkdirSync(classes, { recursive: true });
  const failure =
    runBuildCommand('jar', ['--extract', '--file', clientJar], classes) ??
    runBuildCommand('mvn', ['--batch-mode', '--quiet', '-Dmaven.test.skip', 'package'], directory, { MAVEN_OPTS: QUICK_JVM.join(' ') });
  if (failure !== null) throw new Error(failure);
  return join(directory, 'application', 'target', 'grove-guide-example-1.jar');
}

('classPath' in library ? test : test.skip)(
  "a Spring Boot application runs the client from its executable jar, and closes the client's beans at shutdown (needs a JDK and Maven)",
  async () => {
    const jar = buildSpringApplication(join(cluster.directory, 'spring-boot'));
    const logFile = join(cluster.directory, 'spring-boot.log');
    const settings = [
      '--spring.main.web-application-type=none',
      '--spring.main.keep-alive=true',
      `--grove.endpoints=${cluster.endpoint(1)}`,
    ];
    const args = [...QUICK_JVM, '-jar', jar, ...settings];
    const client = await connect({ endpoints: cluster.endpoints() });
    const application = new ServerProcess({ name: 'the application', file: 'java', args, logFile });
    const znodes = async (): Promise<number> =>
      (await client.getSubtree('/spring')).nodes.filter(({ path }) => /running|leader\//.test(path)).length;
    try {
      await until('the application runs and leads', WAIT_MS, () => {
        if (application.exitStatus !== null) throw new FatalProbeError(`the application has exited:\n${read(logFile)}`);
        return ['running', 'leading'].every((line) => read(logFile).split('\n').includes(line));
      });
      expect(await znodes()).toBe(2);
      expect(await application.stop('SIGTERM', WAIT_MS)).toEqual({ code: 143, signal: null });
      expect(await znodes()).toBe(0);
      // Spring closes the election before the client on which it depends.
      expect(read(logFile)).toContain('interrupted, with a valid leadership: true');
      expect(read(logFile)).not.toMatch(/WARN|ERROR|SLF4J/);
    } finally {
      await Promise.all([application.stop('SIGKILL', WAIT_MS), client.close()]);
    }
  },
);

('classPath' in library && newJava !== undefined ? test : test.skip)(
  'virtual threads wait for locks and watches without occupying their carrier thread, and can be interrupted (needs JDK 21 and Maven)',
  async () => {
    const oneCarrier = ['parallelism', 'maxPoolSize'].map((name) => `-Djdk.virtualThreadScheduler.${name}=1`);
    const args = [...QUICK_JVM, ...oneCarrier, '-cp', classPath, join(PROGRAMS, 'VirtualThreads.java'), ...cluster.endpoints()];
    const { stdout } = await promisify(execFile)(newJava ?? '', args, { timeout: WAIT_MS });
    expect(stdout.trimEnd().split('\n')).toEqual([
      'fewer platform threads than waiters: true',
      'counter: 50',
      'waiter: InterruptedException',
      'lock nodes: 1',
    ]);
  },
);
