import { spawn, spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildSync } from 'esbuild';
import { freePorts } from '../../cluster/ports';
import { repositoryRoot } from '../../cluster/repository';
import { until } from '../../cluster/until';

/** A user's project outside the repository, into which the output of `npm pack` is installed. */
const project = mkdtempSync(join(tmpdir(), 'grove-package-'));
const minutes = 60_000;

function run(command: string, args: readonly string[], cwd = project): string {
  const env = { ...process.env, NODE_OPTIONS: '', JEST_WORKER_ID: undefined };
  const { status, stdout, stderr } = spawnSync(command, args, { cwd, encoding: 'utf8', env, timeout: 2 * minutes });
  if (status !== 0) throw new Error(`${[command, ...args].join(' ')} exited with ${status}: ${stdout}${stderr}`);
  return stdout;
}

beforeAll(() => {
  run(process.execPath, [join('.config', 'scripts', 'package.mjs')], repositoryRoot);
  for (const directory of ['.', './dist/client'])
    run('npm', ['pack', directory, '--ignore-scripts', '--pack-destination', project], repositoryRoot);
  writeFileSync(join(project, 'package.json'), '{ "private": true }');
  cpSync(join(repositoryRoot, 'test', 'integration', 'packaging', 'programs'), project, { recursive: true });
  const packed = readdirSync(project).filter((name) => name.endsWith('.tgz'));
  expect(packed).toHaveLength(2);
  run('npm', ['install', '--ignore-scripts', '--prefer-offline', '--no-audit', '--no-fund', ...packed.map((name) => `./${name}`)]);
}, 3 * minutes);
afterAll(() => rmSync(project, { recursive: true, force: true }));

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

test.each(['mts', 'cts'])(
  'a strict TypeScript program (.%s) can start a replica, write and watch',
  (kind) => {
    writeFileSync(join(project, `program.${kind}`), program);
    const compiler = join(repositoryRoot, 'node_modules', 'typescript', 'bin', 'tsc');
    const types = ['--ignoreConfig', '--types', 'node', '--typeRoots', join(repositoryRoot, 'node_modules', '@types')];
    run(process.execPath, [compiler, '--strict', '--module', 'node16', '--target', 'es2022', ...types, `program.${kind}`]);
    expect(run(process.execPath, [`program.${kind.replace('ts', 'js')}`])).toBe('written /app -101\n');
  },
  minutes,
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

test(
  "Jest's fake timers neither stop the client nor expire its session",
  () => {
    const jestProgram = join(repositoryRoot, 'node_modules', 'jest', 'bin', 'jest.js');
    const config = { transform: {}, testMatch: ['**/jest-timers.cjs'] };
    expect(run(process.execPath, [jestProgram, '--config', JSON.stringify(config), '--json'])).toContain('"numPassedTests":4');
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

test(
  'the installed replica loads Kerberos when a keytab is set, or names the missing library',
  async () => {
    // A keytab whose only record is a deleted entry of one byte.
    writeFileSync(join(project, 'keytab'), Uint8Array.of(5, 2, 255, 255, 255, 255, 0));
    writeFileSync(join(project, 'krb5.conf'), '[libdefaults]\ndns_lookup_kdc = false\ndns_lookup_realm = false\n');
    const [peerPort = 0] = await freePorts(1);
    const ports = ['client', 'http', 'zookeeper'].flatMap((name) => [`--${name}-port`, '0']);
    const member = ['--replica', '1', '--members', `1=127.0.0.1:${peerPort}`, '--peer-port', String(peerPort), '--data-dir', 'kerberos'];
    const args = [...member, ...ports, '--zookeeper', '--kerberos-keytab', 'keytab'];
    const options = { cwd: project, env: { ...process.env, KRB5_CONFIG: 'krb5.conf' }, encoding: 'utf8', timeout: minutes } as const;
    const { status, stdout } = spawnSync(join(project, 'node_modules', '.bin', 'grove-replica'), args, options);
    expect(stdout).toMatch(/has no keys|install libgssapi-krb5-2/);
    expect(status).toBe(1);
  },
  minutes,
);

test(
  'the installed commands can start a cluster, write and read',
  async () => {
    const bin = (name: string): string => join(project, 'node_modules', '.bin', name);
    expect(run(bin('grove-replica'), ['--version'])).toMatch(/^\d+\.\d+\.\d+/);
    const [port = 0] = await freePorts(40);
    const directory = join(project, 'data');
    mkdirSync(directory);
    const ports = ['--base-port', String(port - 11), '--console-port', String(port + 39)];
    const args = ['start', '--replicas', '1', '--no-zookeeper', ...ports, '--data', directory];
    const cluster = spawn(bin('grove'), args, { cwd: project, stdio: ['ignore', 'pipe', 'inherit'] });
    let output = '';
    cluster.stdout.on('data', (piece: Buffer) => (output += piece.toString()));
    try {
      await until('the ready line is printed', 30_000, () => output.includes('Grove is ready'));
      const endpoint = ['--endpoints', `127.0.0.1:${port}`];
      run(bin('grove'), [...endpoint, 'create', '/a', 'hello']);
      expect(run(bin('grove'), [...endpoint, 'get', '/a'])).toContain('hello');
      const url = `http://127.0.0.1:${port}/grove.v1.CoordinationService/GetData`;
      const read = await fetch(url, { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{"path": "/a"}' });
      expect(await read.json()).toMatchObject({ data: Buffer.from('hello').toString('base64') });
      const page = await fetch(`http://127.0.0.1:${port + 39}/main.js`);
      expect([page.status, page.headers.get('content-type')]).toEqual([200, 'text/javascript; charset=utf-8']);
    } finally {
      cluster.kill('SIGINT');
      await until('the cluster exits', 20_000, () => cluster.exitCode !== null);
    }
    expect(cluster.exitCode).toBe(0);
    expect(existsSync(join(directory, 'replica-1'))).toBe(true);
  },
  minutes,
);
