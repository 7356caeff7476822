import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { buildSync } from 'esbuild';
import { repositoryRoot } from '../../cluster/repository';
import { deadLinks, filesBelow } from '../../docs/links';
import { runTutorial } from '../../docs/run-tutorial';
import { withScript } from '../../repository/build-script';
import { inaccessibleEntries } from '../../smoke/inaccessible-entries';
import { testShippedFeatures } from '../../smoke/shipped-features';

/** A user's project outside the repository, into which the output of `npm pack` is installed. */
const project = mkdtempSync(join(tmpdir(), 'grove-package-'));
const minutes = 60_000;

function run(command: string, args: readonly string[], cwd = project): string {
  const env = { ...process.env, NODE_OPTIONS: '', JEST_WORKER_ID: undefined };
  const { status, stdout, stderr } = spawnSync(command, args, { cwd, encoding: 'utf8', env, timeout: 2 * minutes });
  if (status !== 0) throw new Error(`${[command, ...args].join(' ')} exited with ${status}: ${stdout}${stderr}`);
  return stdout;
}

/** Runs a script of .config/scripts with a umask that hides new files from other users. */
function runScript(name: string, ...args: readonly string[]): void {
  run('sh', ['-c', 'umask 027 && exec "$@"', 'sh', process.execPath, join('.config', 'scripts', name), ...args], repositoryRoot);
}

beforeAll(() => {
  runScript('package.mjs');
  for (const directory of ['.', './dist/client'])
    run('npm', ['pack', directory, '--ignore-scripts', '--pack-destination', project], repositoryRoot);
  writeFileSync(join(project, 'package.json'), '{ "private": true }');
  cpSync(join(repositoryRoot, 'test', 'integration', 'packaging', 'programs'), project, { recursive: true });
  const packed = readdirSync(project).filter((name) => name.endsWith('.tgz'));
  expect(packed).toHaveLength(2);
  run('npm', ['install', '--ignore-scripts', '--prefer-offline', '--no-audit', '--no-fund', ...packed.map((name) => `./${name}`)]);
}, 3 * minutes);
afterAll(() => rmSync(project, { recursive: true, force: true }));

const installed = join(project, 'node_modules', 'grovekeeper');
const shippedFiles = (directory: string): string[] => filesBelow(directory).map((file) => relative(directory, file));

test("the package's manual has no dead link, and comes with the systemd unit and the examples", () => {
  const examples = ['go/main.go', 'java/pom.xml', 'python/failover.py', 'ruby/worker.rb', 'rust/Cargo.toml'];
  const systemd = ['deploy/systemd/grove.service', 'deploy/systemd/grove.env'];
  const expected = ['README.md', 'docs/README.md', ...systemd, ...examples.map((file) => `docs/examples/${file}`)];
  expect(shippedFiles(installed)).toEqual(expect.arrayContaining(expected));
  expect(deadLinks(installed)).toEqual([]);
});

const program = `
import { connect, startReplica, type LocalCluster } from 'grovekeeper';
import * as light from 'grovekeeper-client';

async function main(): Promise<void> {
  const grove: LocalCluster = await startReplica();
  const client = await connect({ endpoints: grove.endpoints });
  await using other: light.GroveClient = await light.connect({ endpoints: grove.endpoints });
  const seen = new Promise<string>((resolve) => void client.addWatch('/app', (event) => resolve(event.path)));
  await client.create('/app', 'written');
  const { text }: light.DataResult = await other.getData('/app', { consistency: 'linearizable' });
  console.log(text, await seen, light.ErrorCode.NONODE);
  await client.close();
  await other.close();
  await grove.stop();
}
void main();
`;

test(
  'a strict TypeScript program can start a replica, write and watch, as an ES module and as CommonJS',
  () => {
    const sources = ['program.mts', 'program.cts'];
    for (const source of sources) writeFileSync(join(project, source), program);
    const compiler = join(repositoryRoot, 'node_modules', 'typescript', 'bin', 'tsc');
    const types = ['--ignoreConfig', '--types', 'node', '--typeRoots', join(repositoryRoot, 'node_modules', '@types')];
    run(process.execPath, [compiler, '--strict', '--module', 'node16', '--target', 'es2022', ...types, ...sources]);
    for (const compiled of ['program.mjs', 'program.cjs']) expect(run(process.execPath, [compiled])).toBe('written /app -101\n');
  },
  2 * minutes,
);

test(
  'the client works in an ES module bundle, and its errors are instances of the classes of both packages',
  () => {
    const outfile = join(project, 'bundle.mjs');
    buildSync({ entryPoints: [join(project, 'bundled.mjs')], bundle: true, platform: 'node', format: 'esm', outfile });
    expect(run(process.execPath, ['two-copies.mjs'])).toBe('ok\n');
  },
  minutes,
);

test.each([
  ["Jest's fake timers neither stop the client nor expire its session", 'jest-timers.cjs', 4],
  ['a Jest test that stubs fs can import the client', 'jest-mocks.cjs', 3],
])(
  '%s',
  (_, file, count) => {
    const jestProgram = join(repositoryRoot, 'node_modules', 'jest', 'bin', 'jest.js');
    const config = { transform: {}, testMatch: [`**/${file}`] };
    expect(run(process.execPath, [jestProgram, '--config', JSON.stringify(config), '--json'])).toContain(`"numPassedTests":${count}`);
  },
  minutes,
);

test.each(['before', 'after'])(
  'fake timers in the main context, as Vitest installs them %s the import, do not stop the client',
  (order) => {
    expect(run(process.execPath, ['main-context-timers.cjs', require.resolve('@sinonjs/fake-timers'), order])).toBe('ok\n');
  },
  minutes,
);

(process.platform === 'linux' ? test : test.skip)(
  'the tutorial works as printed, and prints the output that it shows (needs Linux)',
  () => runTutorial(project),
  5 * minutes,
);

(process.platform === 'linux' ? describe : describe.skip)('the shipped files (needs Linux)', () => {
  // Not inside the project, whose node_modules would make up for a dependency that the archive lacks.
  let work: string;
  const archive = (...path: readonly string[]): string => join(work, 'with space', ...path);

  beforeAll(() => {
    work = mkdtempSync(join(tmpdir(), 'grove-archive-'));
    const code = `process.umask(0o027); console.log((await script.buildArchive(process.arch, process.cwd(), process.cwd(), new Date())).file)`;
    const built = withScript('archives/build.mjs', code, work);
    if (built.status !== 0) throw new Error(built.stderr);
    mkdirSync(archive());
    run('tar', ['-xpzf', join(work, built.stdout.trim()), '--strip-components=1', '-C', archive()]);
  }, 3 * minutes);
  afterAll(() => rmSync(work, { recursive: true, force: true }));

  test("every user can use the archive and the image's files, although they were built with umask 027", () => {
    runScript('install-package.mjs', join(work, 'image'));
    expect(inaccessibleEntries(join(work, 'image'))).toEqual([]);
    expect(inaccessibleEntries(archive()).filter((entry) => entry !== '.')).toEqual([]);
  });

  test('the archive has the files of the package, and neither has the build output of an example', () => {
    const inArchive = shippedFiles(archive('lib', 'grovekeeper'));
    expect(inArchive.toSorted()).toEqual(shippedFiles(installed).toSorted());
    expect(inArchive.filter((file) => file.includes('/target/'))).toEqual([]);
  });

  describe('the installed package', () => {
    testShippedFeatures(() => ({ bin: join(project, 'node_modules', '.bin'), node: archive('libexec', 'node') }));
  });

  describe('the archive', () => {
    testShippedFeatures(() => ({ bin: archive('bin'), node: archive('libexec', 'node') }));
  });
});
