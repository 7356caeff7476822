import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { GroveCluster } from '../cluster/grove-cluster';
import { repositoryRoot } from '../cluster/repository';
import { repositoryFiles } from '../repository/repository-files';
import { createRepository, git } from '../repository/scratch-repository';

interface Sbom {
  readonly components: readonly { readonly name: string; readonly hashes?: readonly { readonly content: string }[] }[];
  readonly dependencies: readonly { readonly ref: string; readonly dependsOn: readonly string[] }[];
}

const minutes = 60_000;
jest.setTimeout(15 * minutes);

const read = (...path: readonly string[]): string => readFileSync(join(...path), 'utf8');
const run = (cwd: string, [program = '', ...args]: readonly string[], env: NodeJS.ProcessEnv = {}): string =>
  execFileSync(program, args, { cwd, env: { ...process.env, ...env }, encoding: 'utf8', stdio: 'pipe', timeout: 15 * minutes });
const { version } = JSON.parse(read(repositoryRoot, 'package.json')) as { readonly version: string };
const license = read(repositoryRoot, 'LICENSE');
const goModule = 'grovekeeper.example/grove';
const wheel = `grovekeeper-${version}-py3-none-any.whl`;
const javaClient = `grove-client-${version}`;
const toolChecks = 'git version && go version && helm version && python3 -m ensurepip --version && javac -version && mvn -version';
const hasTools = spawnSync('sh', ['-c', toolChecks]).status === 0;

(hasTools && process.platform === 'linux' ? describe : describe.skip)(
  'a release (needs Linux, git, Go, Python, a JDK, Maven and Helm)',
  () => {
    let work: string;
    let clone: string;
    let release: string;
    /** An empty directory for each test. */
    let project: string;

    beforeAll(() => {
      work = mkdtempSync(join(tmpdir(), 'grove-release-'));
      clone = join(work, 'first');
      release = join(clone, 'dist', 'release');
      createRepository(clone, repositoryFiles());
      git(clone, 'tag', '--annotate', '--message', 'Release', `v${version}`);
      run(clone, ['npm', 'run', 'release', '--', '--tag', `v${version}`], { TZ: 'UTC' });
    });
    beforeEach(() => {
      project = mkdtempSync(join(work, 'project-'));
    });
    afterAll(() => rmSync(work, { recursive: true, force: true }));

    test('has the same bytes if built later, with another directory, umask, time zone and locale, next to untracked files', () => {
      const script = `umask 077 && git clone "$0" "second clone" && cd "second clone" &&
      touch docs/draft.txt packages/go/draft.go packages/python/src/draft.py deploy/helm/grove/draft.yaml && npm run release`;
      run(project, ['sh', '-c', script, clone], { TZ: 'Pacific/Chatham', LC_ALL: 'tr_TR.UTF-8', SOURCE_DATE_EPOCH: '1000000000' });
      expect(read(project, 'second clone', 'dist', 'release', 'SHA256SUMS')).toBe(read(release, 'SHA256SUMS'));
    });

    test('stays intact if the next build is interrupted', async () => {
      const child = spawn(process.execPath, ['.config/scripts/release/main.mjs'], { cwd: clone, env: { ...process.env, TMPDIR: project } });
      child.stderr.on('data', (text: Buffer) => text.includes('Python wheel') && child.kill('SIGINT'));
      expect(await once(child, 'exit')).toEqual([130, null]);
      expect([...readdirSync(join(clone, 'dist')), ...readdirSync(project).filter((name) => name !== 'node-compile-cache')]).toEqual([
        'release',
      ]);
      expect(run(release, ['sha256sum', '--check', 'SHA256SUMS'])).toContain(`grove-${version}.cdx.json: OK`);
    });

    test("has an SBOM with each artifact's checksum and libraries", () => {
      const { components, dependencies } = JSON.parse(read(release, `grove-${version}.cdx.json`)) as Sbom;
      for (const component of components) expect(component).toHaveProperty('licenses.0.expression');
      expect(components.find(({ name }) => name === 'node')).toHaveProperty('cpe', expect.stringMatching(/^cpe:2.3:a:nodejs:node.js:\d/));
      const sums = components.flatMap(({ name, hashes = [] }) => hashes.map(({ content }) => `${content}  ${name}`));
      expect(sums.sort()).toEqual(
        read(release, 'SHA256SUMS')
          .match(/^.*(gz|whl|zip|jar|pom)$/gm)
          ?.sort(),
      );
      const libraries = (file: string): unknown =>
        dependencies.find(({ ref }) => ref === file)?.dependsOn.map((url) => url.split(/[:@]/)[1]);
      expect(libraries(`grove-${version}-linux-arm64.tar.gz`)).toEqual(
        expect.arrayContaining([
          'generic/node',
          'generic/RocksDB',
          'npm/preact',
          'npm/%40grpc/grpc-js',
          'npm/%40koromix/koffi-linux-arm64',
        ]),
      );
      expect(libraries(`grovekeeper-client-${version}.tgz`)).not.toContain('generic/RocksDB');
      expect(libraries(wheel)).toEqual(['pypi/grpcio', 'pypi/protobuf']);
      const maven = (...names: readonly string[]): unknown => expect.arrayContaining(names.map((name) => `maven/${name}`));
      expect(libraries(`${javaClient}.jar`)).toEqual(
        maven('io.grpc/grpc-core', 'io.netty/netty-codec-http2', 'com.google.protobuf/protobuf-java', 'org.slf4j/slf4j-api'),
      );
      expect(libraries(`grove-spring-boot-starter-${version}.jar`)).toEqual(
        maven('grovekeeper/grove-client', 'org.springframework.boot/spring-boot-starter'),
      );
      expect(libraries(`go/${goModule}/@v/v${version}.zip`)).toContain('golang/google.golang.org/grpc');
    });

    test('has npm packages that start a replica and write to it', () => {
      const names = ['grovekeeper', 'grovekeeper-client'];
      writeFileSync(join(project, 'package.json'), '{}');
      run(project, [
        'npm',
        'install',
        '--ignore-scripts',
        '--prefer-offline',
        '--no-audit',
        ...names.map((name) => join(release, `${name}-${version}.tgz`)),
      ]);
      const program = `import { startReplica } from 'grovekeeper';
      import { connect } from 'grovekeeper-client';
      const grove = await startReplica();
      const client = await connect({ endpoints: grove.endpoints });
      await client.create('/greeting', 'hello');
      console.log((await client.getData('/greeting')).text);
      await client.close();
      await grove.stop();`;
      writeFileSync(join(project, 'program.mjs'), program);
      expect(run(project, [process.execPath, 'program.mjs'])).toBe('hello\n');
      expect(JSON.parse(read(project, 'node_modules/grovekeeper/package.json'))).not.toHaveProperty('scripts');
      for (const name of names) expect(read(project, 'node_modules', name, 'LICENSE')).toBe(license);
      expect(read(project, 'node_modules/grovekeeper/dist/grove/NOTICES.txt')).toContain('Yann Collet');
      expect(read(project, 'node_modules/grovekeeper/dist/grove/console/NOTICES.txt')).toMatch(/^preact /m);
    });

    test('has a wheel that pip installs', () => {
      run(project, ['python3', '-m', 'venv', '.']);
      run(project, ['bin/python', '-m', 'pip', 'install', join(release, wheel)]);
      const program = `import grovekeeper, importlib.metadata as m
print(grovekeeper.__version__, m.distribution('grovekeeper').read_text('licenses/LICENSE'))`;
      expect(run(project, ['bin/python', '-c', program])).toBe(`${version} ${license}\n`);
    });

    test('has a module that Go downloads and compiles', () => {
      // Go caches a version permanently, so this download must not use the user's cache.
      const env = { GOPROXY: pathToFileURL(join(release, 'go')).href, GOSUMDB: 'off', GOMODCACHE: join(project, 'cache') };
      run(project, ['go', 'mod', 'download', '-modcacherw', `${goModule}@v${version}`], env);
      const directory = join(env.GOMODCACHE, `${goModule}@v${version}`);
      run(directory, ['go', 'build', '.', './grovetest']);
      expect(read(directory, 'LICENSE')).toBe(license);
    });

    test('has a Java client that Maven installs, and with which a program takes a lock', async () => {
      // In an empty repository, a reference to an unpublished artifact cannot be resolved.
      const maven = ['--batch-mode', '--quiet', `-Dmaven.repo.local=${join(project, 'repository')}`];
      const [install = ''] = /^mvn install:install-file [^`]*/m.exec(read(repositoryRoot, 'docs', 'contributing.md')) ?? [];
      run(release, ['sh', '-ec', install.replaceAll('VERSION', version).replaceAll('mvn ', `mvn ${maven.join(' ')} `)]);
      expect(readdirSync(join(project, 'repository', 'grovekeeper')).sort()).toEqual(
        ['client', 'java', 'junit', 'spring-boot-starter'].map((name) => `grove-${name}`),
      );
      const program = `class Main {
      public static void main(String[] args) throws Exception {
        try (var grove = grovekeeper.GroveClient.connect(args); var lock = grove.lock("/lock")) {
          System.out.println(lock.isHeld() + " " + grove.children("/lock").size());
        }
      }
    }`;
      mkdirSync(join(project, 'src/main/java'), { recursive: true });
      writeFileSync(join(project, 'src/main/java/Main.java'), program);
      writeFileSync(join(project, 'pom.xml'), read(repositoryRoot, 'packages/java/examples/scheduler/pom.xml'));
      run(project, ['mvn', ...maven, 'compile', 'dependency:copy-dependencies']);
      const cluster = await GroveCluster.start({ name: 'release-java', replicas: 1 });
      try {
        expect(run(project, ['java', '-cp', 'target/classes:target/dependency/*', 'Main', ...cluster.endpoints()])).toBe('true 1\n');
      } finally {
        await cluster.close();
      }

      const installed = join(project, 'repository', 'grovekeeper', 'grove-client', version, javaClient);
      run(project, ['jar', '--extract', '--file', `${installed}.jar`, 'META-INF/LICENSE', 'META-INF/THIRD-PARTY-NOTICES']);
      expect(read(project, 'META-INF', 'THIRD-PARTY-NOTICES')).toContain('Copyright 2014 The Netty Project');
      expect(read(project, 'META-INF', 'LICENSE')).toBe(license);
      expect(run(project, ['jar', '--list', '--file', `${installed}-sources.jar`]).split('\n')).toEqual(
        expect.arrayContaining(['META-INF/LICENSE', 'grovekeeper/GroveClient.java', 'grove/v1/RecipeServiceGrpc.java']),
      );
    });

    test('has a chart that Helm renders', () => {
      expect(run(project, ['helm', 'template', 'grove', join(release, `grove-${version}.tgz`)])).toContain(`grove:${version}`);
    });

    test.each(['x64', 'arm64'])(
      'has an archive for %s with its licenses, which runs if this machine has that architecture',
      (architecture) => {
        run(project, ['tar', '-xzf', join(release, `grove-${version}-linux-${architecture}.tar.gz`), '--strip-components=1']);
        expect(read(project, 'LICENSE')).toBe(license);
        expect(read(project, 'licenses', 'node.txt')).toContain('OpenSSL');
        expect(read(project, 'licenses', 'dependencies.txt')).toContain('vendor/node-addon-api/LICENSE.md');
        // archives.test.ts runs the other architecture in an emulator.
        if (architecture === process.arch) expect(run(project, ['bin/grove', '--version'])).toContain(version);
      },
    );
  },
);
