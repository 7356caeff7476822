/**
 * Tests packages/java and the Java guide, except its Curator section. To save time, one Maven build installs the client and the extension,
 * which runs their own tests, and then tests an application that is made of the guide's code blocks, and one that uses the starter.
 */
import { execFile, spawn, spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { basename, delimiter, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { connectRecipes } from '@grove/typescript/recipes';
import { registerProcess, unregisterProcess } from '../cluster/reaper';
import { repositoryRoot } from '../cluster/repository';
import { FatalProbeError, pause, until } from '../cluster/until';
import { LATEST_COMMIT, recordedFile } from '../compat/release';
import { guideBlock } from './guide-blocks';

jest.setTimeout(400_000);

const PACKAGE = join(repositoryRoot, 'packages', 'java');
const APPLICATION = join(repositoryRoot, 'test', 'clients', 'java', 'guide');
const SPRING_APPLICATION = join(repositoryRoot, 'test', 'clients', 'java', 'spring-config');
const { version } = JSON.parse(readFileSync(join(repositoryRoot, 'package.json'), 'utf8')) as { version: string };
const hasJava = ['javac', 'mvn'].every((command) => spawnSync(command, ['-version']).status === 0);

const quickstart = (language: string): string => guideBlock('java.md', 'Quickstart', language);
const spring = (language: string): string => guideBlock('java.md', 'Spring Cloud ZooKeeper', language);
const junit = (language: string): string => guideBlock('java.md', 'Test with JUnit', language);

test("the client and the JUnit extension have Grove's version, in their POMs and in the guide", () => {
  const poms = ['client', 'junit'].map((module) => readFileSync(join(PACKAGE, module, 'pom.xml'), 'utf8'));
  const versions = [...poms, quickstart('xml'), junit('xml')].map((xml) => /<version>(.*)</.exec(xml)?.[1]);
  expect(versions).toEqual([version, version, version, version]);
});

/** Writes a Maven build of packages/java and the applications. */
function writeBuild(directory: string): void {
  cpSync(join(repositoryRoot, 'proto'), join(directory, 'proto'), { recursive: true });
  const sources = { recursive: true, filter: (path: string) => basename(path) !== 'target' };
  cpSync(PACKAGE, join(directory, 'packages', 'java'), sources);
  cpSync(SPRING_APPLICATION, join(directory, 'spring'), sources);
  cpSync(APPLICATION, join(directory, 'application'), { recursive: true });
  const pom = readFileSync(join(APPLICATION, 'pom.xml'), 'utf8');
  const files = {
    'pom.xml': `<project>
      <modelVersion>4.0.0</modelVersion><groupId>example</groupId><artifactId>build</artifactId><version>1</version>
      <packaging>pom</packaging><properties><maven.install.skip>true</maven.install.skip></properties>
      <modules><module>packages/java</module><module>application</module><module>spring</module><module>spring/boot-3</module></modules>
    </project>`,
    '.mvn/maven.config': `-Dgrove.version=${version}\n`,
    // Spring resolves the machine's name at startup, which must not wait for DNS.
    hosts: `127.0.0.1 localhost ${hostname()}\n`,
    'application/pom.xml': pom.replace("<!-- the guide's dependencies -->", quickstart('xml') + spring('xml') + junit('xml')),
    // Port 2181 may belong to another server, so the application must fail if it ignores the test's connect string.
    'application/src/main/resources/application.yaml': spring('yaml').replace(/127\.0\.0\.1:2181\S*/, '127.0.0.1:0'),
    'application/src/main/java/example/Reports.java': spring('java'),
    'application/src/main/java/Quickstart.java': quickstart('java'),
    'application/src/main/java/Notice.java': guideBlock('java.md', 'Read and write', 'java'),
    'application/src/main/java/Worker.java': guideBlock('java.md', 'Elections, discovery and watches', 'java'),
    'application/src/main/java/Mailer.java': guideBlock('java.md', 'Queues', 'java'),
    'application/src/test/java/ReportTest.java': junit('java'),
    'application/src/test/java/ExtensionTest.java': readFileSync(recordedFile(LATEST_COMMIT, 'java/ExtensionTest.java'), 'utf8'),
    'application/src/test/java/ClientProgram.java': readFileSync(recordedFile(LATEST_COMMIT, 'java/ClientProgram.java'), 'utf8'),
    'application/src/test/java/ClientProgramTest.java': `class ClientProgramTest {
      @org.junit.jupiter.api.extension.RegisterExtension
      static final grovekeeper.junit.GroveExtension grove = new grovekeeper.junit.GroveExtension();

      @org.junit.jupiter.api.Test
      void runs() throws Exception {
        ClientProgram.main(grove.endpoints().toArray(String[]::new));
      }
    }`,
  };
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, file)), { recursive: true });
    writeFileSync(join(directory, file), text);
  }
}

(hasJava ? describe : describe.skip)("packages/java and the guide's examples (needs a JDK and Maven)", () => {
  const environment = {
    ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('GROVE_'))),
    PATH: [join(repositoryRoot, 'node_modules', '.bin'), process.env['PATH']].join(delimiter),
  };
  let directory: string;
  let output = '';
  let exitCode: number | null | undefined;
  let stopMaven: () => void;

  /** The errors come first, because a summary shows only the start of a message. */
  const failureReport = (): string => [...(output.match(/^\[ERROR\] .+/gm) ?? []), output].join('\n');

  /** Like `until`, but fails with Maven's output if Maven exits first. */
  const whileBuilding = <T>(description: string, probe: () => T): Promise<NonNullable<T>> =>
    until(description, 300_000, () => {
      if (exitCode !== undefined) throw new FatalProbeError(`Maven exited before ${description}:\n${failureReport()}`);
      return probe();
    });

  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), 'grove-java-'));
    writeBuild(directory);
    const JAVA_TOOL_OPTIONS = '-XX:TieredStopAtLevel=1 -XX:+UseSerialGC';
    const command = quickstart('sh').trim().replace('packages/java', 'pom.xml');
    const maven = spawn('sh', ['-c', `exec ${command} --batch-mode --no-transfer-progress -DargLine=-Djdk.net.hosts.file="$PWD/hosts"`], {
      cwd: directory,
      env: { ...environment, JAVA_TOOL_OPTIONS },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    const { pid = 0 } = maven;
    if (pid !== 0) registerProcess(pid);
    for (const stream of [maven.stdout, maven.stderr]) stream.setEncoding('utf8').on('data', (text: string) => (output += text));
    maven.once('close', (code) => {
      unregisterProcess(pid);
      exitCode = code;
    });
    stopMaven = () => maven.kill();
  });

  afterAll(() => {
    stopMaven();
    rmSync(directory, { recursive: true, force: true });
  });

  test("the guide's Spring application reads its configuration, is discovered, and waits for a lock", async () => {
    const endpoints = await whileBuilding('the replica started', () => /^gRPC endpoints: (\S+)\n/m.exec(output)?.[1]);
    const grove = await connectRecipes({ endpoints: endpoints.split(',') });
    const { client } = grove;
    try {
      await promisify(execFile)('sh', ['-ec', spring('sh')], { env: { ...environment, GROVE_ENDPOINTS: endpoints } });
      const reports = await grove.discover('/services/reports');
      await client.create('/running', '', { ephemeral: true });
      const instance = await whileBuilding('the application registered', () => reports.instances[0]);
      const { name, address, port } = instance.json<{ name: string; address: string; port: number }>();
      expect({ name, address }).toEqual({ name: 'reports', address: '127.0.0.1' });

      const lock = await grove.lock('/locks/report');
      const report = fetch(`http://${address}:${port}/report`).then((response) => response.text());
      report.catch(() => undefined);
      await until('the application waits for the lock', 30_000, async () => (await client.exists('/locks/report'))?.numChildren === 2);
      expect(await Promise.race([report, pause(500)])).toBeUndefined();
      await lock.release();
      expect(await report).toBe('Sales, instances: 1');
      expect((await client.exists('/locks/report'))?.numChildren ?? 0).toBe(0);
    } finally {
      await grove.close();
    }
  });

  test("the artifacts install and pass their own tests, the guide's programs, the Spring application's tests, and programs written for the latest release", async () => {
    await until('Maven exits', 300_000, () => exitCode !== undefined);
    if (exitCode !== 0) throw new Error(`Maven failed:\n${failureReport()}`);
    const ofExtension = ['GroveCommandTest', 'GroveExtensionTest', 'GroveReplicaTest'];
    const ofClient = ['FailureTest', 'GroveBuilderTest', 'GroveClientTest', 'LifecycleTest', 'SecurityTest', 'WorkQueueTest'];
    const ofStarter = ['ClientTest', 'ConfigTest', 'LeadershipTest', 'LockRegistryTest', 'PerClassExtensionTest'];
    const ofSpringApplication = ['ShopTest', 'SliceTest', 'AotIT', 'Boot3Test'];
    for (const name of [
      ...ofExtension,
      ...ofClient,
      ...ofStarter,
      ...ofSpringApplication,
      'GuideProgramsTest',
      'ReportTest',
      'ExtensionTest',
      'ClientProgramTest',
    ]) {
      expect(output).toMatch(new RegExp(`Failures: 0, Errors: 0, Skipped: 0, .* in (\\S*\\.)?${name}$`, 'm'));
    }
    expect(output).toMatch(/Installing .*grove-spring-boot-starter-[\d.]+\.jar/);
    expect(output).toMatch(/Installing .*grove-junit-[\d.]+\.jar/);
    expect(output).toMatch(/Installing .*grove-client-[\d.]+\.jar/);
  });
});
