/** The parts of `npm run release` that need no build. test/archive/release.test.ts builds whole releases. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { repositoryRoot } from '../cluster/repository';
import { withScript } from './build-script';
import { repositoryFiles } from './repository-files';
import { createRepository, git } from './scratch-repository';

const read = (...path: readonly string[]): string => readFileSync(join(...path), 'utf8');
const has = (tool: string): boolean => spawnSync(tool, ['--version']).status === 0;
const { version } = JSON.parse(read(repositoryRoot, 'package.json')) as { readonly version: string };
let work: string;

beforeEach(() => {
  work = mkdtempSync(join(tmpdir(), 'grove-release-'));
});
afterEach(() => rmSync(work, { recursive: true, force: true }));

(has('git') ? describe : describe.skip)('a release is refused (needs git)', () => {
  const versioned = [
    'package-lock.json',
    'services/replica/src/version.ts',
    'packages/python/src/grovekeeper/_version.py',
    'packages/java/pom.xml',
    'packages/java/client/pom.xml',
    'packages/java/junit/pom.xml',
    'packages/java/spring-boot-starter/pom.xml',
    'packages/java/examples/scheduler/pom.xml',
    'packages/java/examples/spring-boot/pom.xml',
    'test/clients/conformance/java/pom.xml',
    'deploy/helm/grove/Chart.yaml',
    'deploy/kubernetes/kustomization.yaml',
    'deploy/compose/compose.yaml',
  ];
  beforeEach(() => createRepository(work, ['.config/scripts', 'packages/wire/generator', 'package.json', ...versioned]));

  function refusal(...args: readonly string[]): string {
    const { status, stderr } = spawnSync(process.execPath, ['.config/scripts/release/main.mjs', ...args], { cwd: work, encoding: 'utf8' });
    expect({ status, files: readdirSync(join(work, 'dist')) }).toEqual({ status: 1, files: [] });
    return stderr;
  }

  test('if files or the tag have another version', () => {
    for (const file of versioned) writeFileSync(join(work, file), read(work, file).replaceAll(version, '99.0.0'));
    const message = refusal('--tag', 'v99.0.0');
    for (const cause of [...versioned, 'appVersion', `"v99.0.0" instead of "v${version}"`]) expect(message).toContain(cause);
  });

  test('if the tag points to another commit', () => {
    git(work, 'tag', `v${version}`);
    git(work, 'commit', '--allow-empty', '--message', 'Later');
    expect(refusal('--tag', `v${version}`)).toContain('does not point to the current commit');
  });

  test('if a change is not committed', () => {
    writeFileSync(join(work, 'package.json'), '\n', { flag: 'a' });
    expect(refusal()).toContain('Commit or revert these changes:\n M package.json');
  });
});

describe('the output directory', () => {
  function build(ending: string): object {
    mkdirSync(join(work, 'release'));
    writeFileSync(join(work, 'release', 'old'), '');
    const steps = `async (output) => { fs.writeFileSync(output + '/new', 'abc'); ${ending} }`;
    const { status } = withScript(
      'archives/output-directory.mjs',
      `process.exitCode = await script.buildDirectory('release', ${steps})`,
      work,
    );
    return { status, files: readdirSync(work, { recursive: true }).sort() };
  }

  test('is replaced, and gets checksums', () => {
    expect(build('')).toEqual({ status: 0, files: ['release', 'release/SHA256SUMS', 'release/new'] });
    expect(read(work, 'release', 'SHA256SUMS')).toBe('ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad  new\n');
  });

  test.each([
    ['a failure', `throw new Error('disk full')`, 1],
    ['Ctrl-C', `process.kill(process.pid, 'SIGINT')`, 130],
  ])('is unchanged after %s', (_, ending, status) => {
    expect(build(ending)).toEqual({ status, files: ['release', 'release/old'] });
  });
});

(has('tar') ? test : test.skip)('the chart has the license, and the same bytes with any directory, umask and time zone (needs tar)', () => {
  const pack = (setup: string): Buffer => {
    const directory = mkdtempSync(join(work, 'chart-'));
    const code = `${setup}; await script.packChart(process.cwd(), process.cwd(), new Date(1e12))`;
    expect(withScript('release/artifacts.mjs', code, directory)).toMatchObject({ status: 0 });
    return readFileSync(join(directory, `grove-${version}.tgz`));
  };
  const chart = pack('process.umask(0o022)');
  expect(pack(`process.umask(0o077); process.env.TZ = 'Asia/Tokyo'`).equals(chart)).toBe(true);
  expect(execFileSync('tar', ['-tvzf', '-'], { input: chart, encoding: 'utf8' })).toMatch(/^-rw-r--r--.* 2001.* grove\/LICENSE$/m);
});

test('the SBOM lists each library once, by its package URL', () => {
  const scoped = { name: '@scope/name', version: '1.0.0', license: 'MIT' };
  const artifacts = [
    { file: 'a.tgz', sha256: '00', dependencies: [scoped, scoped, { ecosystem: 'generic', name: 'libc++', license: 'MIT' }] },
  ];
  const code = `console.log(JSON.stringify(script.createSbom(${JSON.stringify(artifacts)}, { id: 'abc', time: new Date(0) }, {})))`;
  expect(JSON.parse(withScript('release/sbom.mjs', code, work).stdout)).toMatchObject({
    metadata: { timestamp: '1970-01-01T00:00:00.000Z' },
    components: [
      { name: 'a.tgz', hashes: [{ alg: 'SHA-256', content: '00' }] },
      { purl: 'pkg:npm/%40scope/name@1.0.0', licenses: [{ expression: 'MIT' }] },
      { purl: 'pkg:generic/libc%2B%2B' },
    ],
    dependencies: [
      { ref: 'grove', dependsOn: ['a.tgz'] },
      { ref: 'a.tgz', dependsOn: ['pkg:generic/libc%2B%2B', 'pkg:npm/%40scope/name@1.0.0'] },
    ],
  });
});

test('the SBOM gives Node.js the CPE that vulnerability scanners look up', () => {
  const code = `import { nodeDependency } from ${JSON.stringify(pathToFileURL(join(repositoryRoot, '.config/scripts/archives/node-runtime.mjs')))};
    const artifacts = [{ file: 'a.tar.gz', sha256: '00', dependencies: [nodeDependency] }];
    console.log(JSON.stringify(script.createSbom(artifacts, { id: 'abc', time: new Date(0) }, {}).components[1]))`;
  const shipped = /BASE_IMAGE=node:([\d.]+)/.exec(read(repositoryRoot, 'deploy', 'Dockerfile'))?.[1];
  expect(JSON.parse(withScript('release/sbom.mjs', code, work).stdout)).toMatchObject({
    purl: `pkg:generic/node@${shipped}`,
    cpe: `cpe:2.3:a:nodejs:node.js:${shipped}:*:*:*:*:*:*:*`,
  });
});

test('a Go or Python requirement with an unknown license is an error', () => {
  const { stderr } = withScript('release/requirement-licenses.mjs', `script.requirementLicense('added')`, work);
  expect(stderr).toContain('The license of added is unknown');
});

test('the package includes the deployment and protocol files that the manual links to', () => {
  const { files } = JSON.parse(read(repositoryRoot, 'package.json')) as { readonly files: readonly string[] };
  const linked = repositoryFiles()
    .filter((file) => /^(README|docs\/.*)\.md$/.test(file))
    .flatMap((page) => read(repositoryRoot, page).match(/(?<=\]\((\.\.\/)*)(deploy|proto|\.github)\/(?!DESIGN)[^)#]+/g) ?? []);
  expect(linked).toContain('deploy/prometheus/rules.yaml');
  expect(linked.filter((path) => !files.some((directory) => `${path}/`.startsWith(`${directory}/`)))).toEqual([]);
});

test('every stage of the image uses the Node.js version of the archives', () => {
  const dockerfile = read(repositoryRoot, 'deploy', 'Dockerfile');
  const nodeVersion = withScript('archives/node-runtime.mjs', 'process.stdout.write(script.nodeVersion)', work).stdout;
  expect(dockerfile).toContain(`ARG BASE_IMAGE=node:${nodeVersion}-`);
  expect([...new Set(dockerfile.match(/^FROM \S+/gm))]).toEqual(['FROM ${BASE_IMAGE}']);
});
