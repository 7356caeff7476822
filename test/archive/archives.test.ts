import { execFileSync, spawn, spawnSync, type ChildProcess, type SpawnSyncReturns } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { freePorts } from '../cluster/ports';
import { registerProcess, unregisterProcess } from '../cluster/reaper';
import { repositoryRoot } from '../cluster/repository';
import { FatalProbeError, until } from '../cluster/until';
import { repositoryFiles } from '../repository/repository-files';
import { createRepository } from '../repository/scratch-repository';
import { inaccessibleEntries } from '../smoke/inaccessible-entries';
import { testShippedFeatures } from '../smoke/shipped-features';
import { BareRoot, canRun, type Architecture } from './bare-root';

const minutes = 60_000;
const architectures: readonly Architecture[] = ['arm64', 'x64'];
const { version } = JSON.parse(readFileSync(join(repositoryRoot, 'package.json'), 'utf8')) as { readonly version: string };
/** Outside the repository, so that the build cannot use the repository's node_modules. */
const work = mkdtempSync(join(tmpdir(), 'grove-archives-'));
const origin = join(work, 'origin');
const clone = join(work, 'fresh clone');
const output = join(clone, 'dist', 'archives');
const fileName = (architecture: Architecture): string => `grove-${version}-linux-${architecture}.tar.gz`;
const running = new Set<ChildProcess>();

/** Starts a process, and returns it with a function that returns its output so far. */
function start(program: string, args: readonly string[]): { child: ChildProcess; printed: () => string } {
  const child = spawn(program, args, { cwd: clone });
  const pid = child.pid ?? NaN;
  running.add(child);
  registerProcess(pid);
  child.once('exit', () => {
    running.delete(child);
    unregisterProcess(pid);
  });
  let text = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (piece: Buffer) => (text += piece.toString()));
  return { child, printed: () => text };
}

/** Runs a command with a umask that hides new files from other users. */
function withStrictUmask(cwd: string, ...command: readonly string[]): void {
  execFileSync('sh', ['-c', 'umask 027 && exec "$@"', 'sh', ...command], { cwd, stdio: 'pipe' });
}

beforeAll(() => {
  createRepository(origin, repositoryFiles());
  withStrictUmask(work, 'git', 'clone', origin, clone);
  withStrictUmask(clone, 'npm', 'run', 'archives');
}, 10 * minutes);
afterEach(() => running.forEach((child) => child.kill('SIGKILL')));
afterAll(() => rmSync(work, { recursive: true, force: true }), minutes);

test('a fresh clone builds both archives and their checksums', () => {
  const checked = execFileSync('sha256sum', ['--check', 'SHA256SUMS'], { cwd: output, encoding: 'utf8' });
  expect(checked).toBe(architectures.map((architecture) => `${fileName(architecture)}: OK\n`).join(''));
});

test(
  "every user can use the image's files and the npm package, although the clone has umask 027",
  () => {
    withStrictUmask(clone, process.execPath, '.config/scripts/install-package.mjs', join(work, 'image'));
    expect(inaccessibleEntries(join(work, 'image'))).toEqual([]);
    withStrictUmask(clone, 'npm', 'pack', '--ignore-scripts', '--pack-destination', work);
    const install = `umask 022 && npm install --global --prefix global --prefer-offline --no-audit ./grovekeeper-${version}.tgz`;
    execFileSync('sh', ['-c', install], { cwd: work, stdio: 'pipe' });
    // npm makes every file readable, but only the commands executable.
    expect(inaccessibleEntries(join(work, 'global')).filter((entry) => !entry.endsWith('/recover.sh'))).toEqual([]);
  },
  5 * minutes,
);

describe('an install from a git URL', () => {
  const project = join(work, 'project');

  beforeAll(() => {
    mkdirSync(project);
    writeFileSync(join(project, 'package.json'), '{ "private": true }');
    const url = `git+${pathToFileURL(origin).href}`;
    execFileSync('npm', ['install', '--prefer-offline', '--no-audit', url], { cwd: project, stdio: 'pipe' });
  }, 10 * minutes);

  testShippedFeatures(() => ({ bin: join(project, 'node_modules', '.bin'), node: process.execPath }));
});

test(
  'an interrupted build keeps the previous archives and leaves no temporary files',
  async () => {
    const before = readFileSync(join(output, 'SHA256SUMS'), 'utf8');
    const { child, printed } = start(process.execPath, ['.config/scripts/archives/main.mjs']);
    await until('the build is packing', 3 * minutes, () => printed().includes('packing'));
    child.kill('SIGINT');
    expect(await once(child, 'exit')).toEqual([130, null]);
    expect(readdirSync(join(clone, 'dist')).sort()).toEqual(['archives', 'client', 'grove']);
    expect(readFileSync(join(output, 'SHA256SUMS'), 'utf8')).toBe(before);
  },
  4 * minutes,
);

describe.each(architectures)('the %s archive', (architecture) => {
  const archive = join(output, fileName(architecture));

  it(
    "includes the licenses, the systemd unit and koffi's native module, readable by every user",
    () => {
      const paths = ['LICENSE', 'licenses/node.txt', 'licenses/rocksdb.txt', 'licenses/dependencies.txt', 'systemd/grove.service'];
      paths.push(`lib/grovekeeper/node_modules/@koromix/koffi-linux-${architecture}/linux_${architecture}/koffi.node`);
      const entries = execFileSync('tar', ['-tzf', archive], { encoding: 'utf8' }).split('\n');
      expect(entries).toEqual(expect.arrayContaining(paths.map((path) => `grove-${version}-linux-${architecture}/${path}`)));
      const modes = execFileSync('tar', ['-tvzf', archive], { encoding: 'utf8' }).match(/^\S+/gm);
      expect(new Set(modes)).toEqual(new Set(['drwxr-xr-x', '-rw-r--r--', '-rwxr-xr-x']));
    },
    minutes,
  );

  (canRun(architecture) ? it : it.skip)(
    'serves a write without Node.js installed, stops on SIGTERM and keeps its data (needs user namespaces, and qemu-user for arm64)',
    async () => {
      const root = new BareRoot(join(work, architecture), archive, architecture);
      const run = (...command: readonly string[]): SpawnSyncReturns<string> =>
        spawnSync(...root.commandLine(...command), { encoding: 'utf8', timeout: minutes });
      expect(run('sh', '-c', 'command -v node || echo none').stdout).toBe('none\n');
      expect(run('sh', '-c', ': > "/opt/with space/file"').stderr).toContain('Read-only');
      expect(run('/opt/with space/libexec/node', '-p', 'process.arch').stdout).toBe(`${architecture}\n`);

      const [client, peer, http] = await freePorts(3);
      const grove = (...args: readonly string[]): SpawnSyncReturns<string> => run('grove', '--endpoints', `127.0.0.1:${client}`, ...args);
      const settings = `--replica 1 --form --members 1=127.0.0.1:${peer}/127.0.0.1:${client} --data-dir /data`;
      const ports = `--client-port ${client} --peer-port ${peer} --http-port ${http}`;
      const withReplica = async (use: () => void): Promise<void> => {
        const { child, printed } = start(...root.commandLine('grove-replica', ...`${settings} ${ports}`.split(' ')));
        await until('the replica is ready', 2 * minutes, async () => {
          if (!running.has(child)) throw new FatalProbeError(`the replica exited: ${printed()}`);
          return (await fetch(`http://127.0.0.1:${http}/readyz`)).ok;
        });
        use();
        child.kill('SIGTERM');
        expect(await once(child, 'close')).toEqual([0, null]);
        expect(printed()).toContain('SIGTERM received');
      };
      await withReplica(() => expect(grove('create', '/greeting', 'two words')).toMatchObject({ status: 0 }));
      await withReplica(() => expect(grove('get', '/greeting').stdout).toContain('two words'));
    },
    6 * minutes,
  );
});
