/** Runs the Java client in a Spring Boot application and on virtual threads. */
import { execFile } from 'node:child_process';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { connect } from '@grove/typescript';
import { GroveCluster } from '../cluster/grove-cluster';
import { repositoryRoot } from '../cluster/repository';
import { ServerProcess } from '../cluster/server-process';
import { FatalProbeError, until } from '../cluster/until';
import { QUICK_JVM, runMaven } from './jvm';
import { installJavaLibrary, javaLibrary } from './java-library';

jest.setTimeout(300_000);

const PROGRAMS = join(repositoryRoot, 'test', 'clients', 'java');
const WAIT_MS = 120_000;

const read = (...path: readonly string[]): string => readFileSync(join(...path), 'utf8');
const library = javaLibrary();
const classPath = 'classPath' in library ? library.classPath : '';
let cluster: GroveCluster;

beforeAll(async () => {
  cluster = await GroveCluster.start({ name: 'java-hosts', replicas: 1 });
});
afterAll(() => cluster.close());

/** Builds the application in `directory`, with the POM of the guide's Spring example. Returns the path of its executable jar. */
function buildSpringApplication(directory: string): string {
  const { repository, version } = installJavaLibrary(join(directory, 'repository'));
  const applicationPom = read(PROGRAMS, 'guide', 'pom.xml');
  const [, bootVersion = ''] = /spring-boot-dependencies<\/artifactId>\s*(<version>.*<\/version>)/.exec(applicationPom) ?? [];
  const dependency = `<dependency><groupId>grovekeeper</groupId><artifactId>grove-client</artifactId><version>${version}</version></dependency>`;
  const plugin = `<plugin><groupId>org.springframework.boot</groupId><artifactId>spring-boot-maven-plugin</artifactId>${bootVersion}
    <executions><execution><goals><goal>repackage</goal></goals></execution></executions></plugin>`;
  const project = join(directory, 'application');
  cpSync(join(PROGRAMS, 'spring-boot'), join(project, 'src', 'main', 'java', 'example'), { recursive: true });
  const pom = applicationPom.replace("<!-- the guide's dependencies -->", dependency).replace('<!-- further plugins -->', plugin);
  writeFileSync(join(project, 'pom.xml'), pom);
  const failure = runMaven([`-Dmaven.repo.local=${repository}`, '-Dmaven.test.skip', 'package'], project);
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

('classPath' in library ? test : test.skip)(
  'virtual threads wait for locks and watches without occupying their carrier thread, and can be interrupted (needs a JDK and Maven)',
  async () => {
    const oneCarrier = ['parallelism', 'maxPoolSize'].map((name) => `-Djdk.virtualThreadScheduler.${name}=1`);
    const args = [...QUICK_JVM, ...oneCarrier, '-cp', classPath, join(PROGRAMS, 'VirtualThreads.java'), ...cluster.endpoints()];
    const { stdout } = await promisify(execFile)('java', args, { timeout: WAIT_MS });
    expect(stdout.trimEnd().split('\n')).toEqual([
      'fewer platform threads than waiters: true',
      'counter: 50',
      'waiter: InterruptedException',
      'lock nodes: 1',
    ]);
  },
);
