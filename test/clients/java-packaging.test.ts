/** Uses the Java client's jar in the ways in which applications are built and deployed. */
import { execFile, execFileSync } from 'node:child_process';
import { cpSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { TestAuthority, writeTempFiles } from '@grove/replica/testing/certificates.testkit';
import { GroveCluster } from '../cluster/grove-cluster';
import { repositoryRoot } from '../cluster/repository';
import { QUICK_JVM } from './jvm';
import { installJavaLibrary, javaLibrary, type InstalledLibrary } from './java-library';

jest.setTimeout(300_000);

const OUTPUT = 'held: true\nNONODE\n';

('classPath' in javaLibrary() ? describe : describe.skip)("the Java client's jar (needs a JDK and Maven)", () => {
  const { cert, key, ca } = new TestAuthority('CN=root').issue('CN=grove');
  const files = writeTempFiles({ cert, key, ca });
  let plain: GroveCluster;
  let secure: GroveCluster;
  let project: string;
  let library: InstalledLibrary;
  /** The client and its dependencies, as Maven resolves them. */
  let jars: string;

  const run = async (file: string, ...args: readonly string[]): Promise<string> =>
    (await promisify(execFile)(file, args, { cwd: project, env: { ...process.env, JAVA_TOOL_OPTIONS: QUICK_JVM.join(' ') } })).stdout;

  beforeAll(async () => {
    const flags = { 'client-tls-cert': files.file('cert'), 'client-tls-key': files.file('key') };
    [plain, secure] = await Promise.all([
      GroveCluster.start({ name: 'java-packaging', replicas: 1 }),
      GroveCluster.start({ name: 'java-packaging-tls', replicas: 1, flags }),
    ]);
    project = join(plain.directory, 'application');
    cpSync(join(repositoryRoot, 'test', 'clients', 'java', 'packaging'), project, { recursive: true });
    library = installJavaLibrary(join(plain.directory, 'repository'));
    const properties = [`-Dmaven.repo.local=${library.repository}`, `-Dgrove.version=${library.version}`, '-Dmaven.test.skip'];
    await run('mvn', '--batch-mode', '--quiet', ...properties, 'compile', 'assembly:single', 'dependency:copy-dependencies', 'package');
    const dependencies = readdirSync(join(project, 'target', 'dependency')).filter((name) => /^(grove|slf4j-api)-/.test(name));
    jars = dependencies.map((name) => join('target', 'dependency', name)).join(':');
  });
  afterAll(async () => {
    await Promise.all([plain.close(), secure.close()]);
    files.remove();
  });

  test('depends only on SLF4J, and has no class or service outside its own package', async () => {
    const dependencies = readFileSync(library.pom, 'utf8').match(/<dependency>[^]*?<\/dependency>/g) ?? [];
    expect(dependencies.filter((xml) => !xml.includes('<scope>test'))).toEqual([expect.stringContaining('>slf4j-api<')]);
    const entries = (await run('jar', '--list', '--file', library.jar)).trim().split('\n');
    expect(entries.filter((name) => !/\/$|^(META-INF\/(services\/|maven\/))?grovekeeper[/.]/.test(name)).sort()).toEqual([
      'META-INF/LICENSE',
      'META-INF/MANIFEST.MF',
      'META-INF/THIRD-PARTY-NOTICES',
      'module-info.class',
    ]);
  });

  test('has no bundled type in its API', async () => {
    const names = (await run('jar', '--list', '--file', library.jar)).match(/^grovekeeper\/[^/]+(?=\.class$)/gm) ?? [];
    const declarations = (await run('javap', '-protected', '-cp', library.jar, ...names)).match(/^public [^]*?^}/gm) ?? [];
    expect(declarations).toContainEqual(expect.stringContaining('class grovekeeper.GroveClient '));
    expect(declarations.filter((text) => text.includes('.shaded.'))).toEqual([]);
  });

  test.each([
    ['assembly', 'application-1-jar-with-dependencies.jar'],
    ['shade', 'application-1.jar'],
  ])("works in one jar, built with the %s plugin's defaults", async (_, jar) => {
    expect(await run('java', '-cp', `target/${jar}`, 'example.Main', plain.endpoint(1))).toBe(OUTPUT);
  });

  test('works beside jetcd', async () => {
    expect(await run('java', '-cp', 'target/classes:target/dependency/*', 'example.WithEtcd', plain.endpoint(1))).toBe(
      `UNIMPLEMENTED\n${OUTPUT}`,
    );
  });

  test('works on the module path, with TLS', async () => {
    await run('javac', '-p', jars, '-d', 'target/module', 'module/module-info.java', 'src/main/java/example/Main.java');
    expect(await run('java', '-p', `target/module:${jars}`, '-m', 'example/example.Main', secure.endpoint(1), files.file('ca'))).toBe(
      OUTPUT,
    );
  });

  test('causes no JVM warning about sun.misc.Unsafe or native access', async () => {
    const args = [...QUICK_JVM, '-cp', `target/classes:${jars}`, 'example.Main', secure.endpoint(1), files.file('ca')];
    expect((await promisify(execFile)('java', args, { cwd: project })).stderr).not.toContain('WARNING');
  });

  test('names a missing dependency', async () => {
    await expect(run('java', '-cp', `target/classes:${library.jar}`, 'example.Main', plain.endpoint(1))).rejects.toThrow(
      'add org.slf4j:slf4j-api',
    );
  });

  test('names an empty or missing trust store', async () => {
    const store = ['-keystore', 'empty.p12', '-storepass', 'secret', '-alias', 'ca'];
    execFileSync('keytool', ['-importcert', '-noprompt', '-file', files.file('ca'), ...store], { cwd: project, stdio: 'pipe' });
    const connect = (...options: readonly string[]): Promise<string> =>
      run('java', ...options, '-cp', `target/classes:${jars}`, 'example.Main', secure.endpoint(1), 'jvm');
    // Without its password, the store appears to be empty.
    await expect(connect('-Djavax.net.ssl.trustStore=empty.p12')).rejects.toThrow('trust store empty.p12 has no certificates');
    await expect(connect('-Djavax.net.ssl.trustStore=missing.p12')).rejects.toThrow('trust store missing.p12 is missing');
  });
});
