import { execFile } from 'node:child_process';
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect, historyInfo, type GroveClient } from '@grove/typescript';
import { chrootRules } from '@grove/cli/internal/commands/chroot-rules';
import { GroveCluster } from '../../cluster/grove-cluster';
import { grove, groveProcess, type CommandResult } from '../../cluster/grove-command';
import { repositoryRoot } from '../../cluster/repository';
import { superuser } from '../../cluster/superuser';
import { until } from '../../cluster/until';

const GROVE = join(repositoryRoot, 'services', 'cli', 'bin', 'grove.cjs');
const WAIT_MS = 30_000;
const CHROOT = '/tenant/app';

let cluster: GroveCluster;
/** Has no chroot. */
let client: GroveClient;
let seededZxid = 0;

jest.setTimeout(60_000);

beforeAll(async () => {
  cluster = await GroveCluster.start({ name: 'cli-chroot', replicas: 1, zooKeeper: true, flags: superuser.flags });
  client = await connect({ endpoints: cluster.endpoints(), auth: superuser.auth });
  await until('the replica records history', WAIT_MS, async () => (await historyInfo(cluster.endpoint(1))).ranges.length > 0);
  for (const root of ['', `${CHROOT}le`, CHROOT]) {
    const data = root === CHROOT ? 'inside' : 'outside';
    // Under a chroot, /zookeeper is an ordinary znode.
    for (const path of ['/a/b', `/a/${data}`, '/gone/x', ...(root === '' ? [] : ['/zookeeper/quota'])])
      await client.put(root + path, data, { parents: true });
    await client.create(`${root}/held/_c_1-lock-`, data, { ephemeral: true, sequential: true, parents: true });
  }
  await client.setQuota(`${CHROOT}le`, { countHard: 1_000 });
  seededZxid = client.lastZxid;
  mkdirSync(join(cluster.directory, 'files', 'zookeeper'), { recursive: true });
  writeFileSync(join(cluster.directory, 'files', 'zookeeper', 'file'), 'imported');
  writeFileSync(join(cluster.directory, 'multi.json'), '[{"op":"create","path":"/m"},{"op":"get","path":"/a/b"}]');
});
afterAll(async () => {
  await client.close();
  await cluster.close();
});

function under(chroot: string, line: string): Promise<CommandResult> {
  const words = line.split(' ').map((word) => word.replace('DIR', cluster.directory).replace('SEEDED', String(seededZxid)));
  const run = /^(?:log|diff) /.test(line) ? groveProcess : grove;
  return run([cluster.endpoint(1) + chroot], ...superuser.args, ...words);
}

function withEnvironment(environment: Readonly<Record<string, string>>, args: readonly string[], input = ''): Promise<string> {
  return new Promise((resolve) => {
    const env = { ...process.env, GROVE_ENDPOINTS: cluster.endpoint(1), ...environment };
    execFile(process.execPath, [GROVE, ...args], { env }, (_error, out, err) => resolve(out + err)).stdin?.end(input);
  });
}

const dataOf = async (path: string): Promise<string> => Buffer.from((await client.getData(path)).data).toString();

/** Each line can depend on the earlier ones. The expected text is searched in the standard output and standard error. */
const lines: readonly (readonly [name: string, args: string, expected: string | RegExp, code?: number])[] = [
  ['ls', '/', /^a\ngone\nheld\nzookeeper\n$/],
  ['ls', '-R /a', '/a/inside\n'],
  ['tree', '--data --json', '"/zookeeper/quota"'],
  ['tree', '/ --at SEEDED', 'inside'],
  ['get', '/a/b', 'inside'],
  ['get', '/a/b --at SEEDED', 'inside'],
  ['get', '/missing', 'NONODE: /missing', 1],
  ['get', '/missing --at SEEDED', 'NONODE: /missing', 1],
  ['get', '/../apple/a/b', 'BADARGUMENTS', 1],
  ['stat', '/a/inside --json', '"/a/inside"'],
  ['exists', '/a/inside', 'true'],
  ['count', '/', /^9\n$/],
  ['ephemerals', '/', /^\d+ +\/held\/\S+\n$/],
  ['sync', '/a --json', '"/a"'],
  ['holders', '/held', /inside +127\.0\.0\.1:\d+/],
  ['holders', '/held --json', /"znode": ?"\/held\//],
  ['sessions', '--json', /"ephemerals": ?1,\s*"paths": ?\[\s*"\/held\/[^"]+"\s*\]/],
  ['sessions', '/held', / \/held\/\S+\n/],
  ['put', '/p/q one --json', '"/p/q"'],
  ['set', '/p/q two --json', '"/p/q"'],
  ['create', '-s /p/s-', /^\/p\/s-\d{10}\n$/],
  ['create', '-s /', /^\/\d{10}\n$/],
  ['create', '/p', 'NODEEXISTS: /p', 1],
  ['multi', 'DIR/multi.json', '/m\n"inside"\n'],
  ['multi', 'DIR/multi.json', 'NODEEXISTS: /m:', 1],
  ['acl set', '/p world:anyone:cdrwa -R --json', /"changed": ?3/],
  ['acl set', '/p/q world:anyone:rwa --json', '"/p/q"'],
  ['acl get', '/p/q', 'world:anyone:rwa'],
  ['quota set', '/ --count 500', ''],
  ['quota remove', '/', ''],
  ['quota set', '/zookeeper --count 50', ''],
  ['quota list', '/', /HARD\n\/zookeeper .* 50 .*\n$/],
  ['cp', '-r /zookeeper /copy --json', /"znodes": ?2/],
  ['quota remove', '/zookeeper', ''],
  ['mv', '-p /copy /zookeeper/moved/here', ''],
  ['get', '/zookeeper/moved/here/quota', 'inside'],
  ['rm', '/', 'the root cannot be deleted', 2],
  ['rm', '-r /zookeeper --json', /"deleted": ?5/],
  ['rm', '/gone/x', ''],
  ['rm', '-r /gone', ''],
  ['log', '-r / --since SEEDED -n 0', 'deleted  /gone/x'],
  ['diff', '/ --from SEEDED --json', '"/gone/x"'],
  ['restore', '/gone --at SEEDED --json', '"/gone/x"'],
  ['restore', '/zookeeper --at SEEDED --json', '"/zookeeper/quota"'],
  ['restore', '/ --at SEEDED --to /past --json', '"/past/zookeeper/quota"'],
  ['import', 'DIR/files /', '/ is not empty', 1],
  ['import', 'DIR/files / --force', 'imported 1 file'],
  ['get', '/zookeeper/file', 'imported'],
  ['export', '/a DIR/exported', 'exported 2 files'],
  ['queue put', '/jobs inside --json', '"/jobs"'],
  ['queue show', '/jobs --json', /"path": "\/jobs",\s*"ready": 1/],
  ['queue show', '/missing', 'NONODE: /missing', 1],
  ['holders', '/jobs', /^\/jobs is a queue/],
  ['queue dead list', '/jobs', 'no dead letters'],
  ['queue dead retry', '/jobs --all', 'retried 0'],
  ['queue dead delete', '/jobs entry-100-0000000009@9', '/jobs has no dead letter', 1],
  ['complete', 'get /a/', /^\/a\/b\n\/a\/inside\n$/],
];

test('every command that honours a chroot is tested', () => {
  const zkCli = ['delete', 'deleteall', 'getAcl', 'setAcl', 'getAllChildrenNumber', 'getEphemerals'];
  const names = new Set([...lines.map(([name]) => name), ...zkCli, 'watch', 'lock', 'elect', 'register', 'shell', 'cd', 'pwd']);
  expect([...chrootRules].filter(([name, rule]) => rule === 'relative' && !names.has(name))).toEqual([]);
});

test.each(lines.map(([name, args, expected, code = 0]) => [`${name} ${args}`, expected, code] as const))(
  'grove %s uses only paths in the chroot',
  async (line, expected, code) => {
    const { zxid: since } = await client.sync();
    const result = await under(CHROOT, line);
    const output = result.out + result.err;
    expect(output).toMatch(expected);
    // A suggested command repeats the endpoints, which name the chroot.
    expect(output.replace(/--endpoints \S+/, '')).not.toMatch(/tenant|outside/);
    expect(result.code).toBe(code);
    // The cluster stores a quota under /zookeeper/quota.
    for await (const { path } of client.history.changes('/', { recursive: true, since }))
      expect(`${path}/`).toMatch(/^(?:\/zookeeper\/quota)?\/tenant\/app\//);
  },
);

test('grove watch reports only changes in the chroot', async () => {
  let result: CommandResult | undefined;
  void under(CHROOT, 'watch -r / --count 2 --json').then((ended) => (result = ended));
  const { out } = await until('the watch has ended', WAIT_MS, async () => {
    for (const path of ['/a/outside', `${CHROOT}le/a/outside`, `${CHROOT}/a/inside`]) await client.setData(path, 'changed');
    return result;
  });
  expect(out.match(/"path":"[^"]*"/g)).toEqual(['"path":"/a/inside"', '"path":"/a/inside"']);
});

test.each(['lock', 'elect'])('the job of grove %s inherits the chroot, which is created if it is missing', async (name) => {
  const job = ['sh', '-c', 'echo "$GROVE_CHROOT $GROVE_LOCK_PATH"; "$0" "$1" exists "$GROVE_LOCK_ZNODE"', process.execPath, GROVE];
  expect(await withEnvironment({}, ['--chroot', `/new/${name}`, name, '/job', '--', ...job])).toBe(`/new/${name} /job\ntrue\n`);
});

test('the commands of grove register and grove watch inherit the chroot', async () => {
  const job = [process.execPath, GROVE, 'watch', '-r', '-n', '1', '/web', '--', 'sh', '-c', 'echo "$GROVE_CHROOT $GROVE_WATCH_PATH"; cat'];
  const output = await withEnvironment({}, ['--chroot', '/new/register', 'register', '/web', 'x', '--', ...job]);
  expect(output).toMatch(/^\/new\/register \/web\n\{"path":"\/web",.*"children":\[\{"path":"\/web\/[^/]*","name":/m);
});

test('--chroot / overrides GROVE_CHROOT, also for the job', async () => {
  const args = ['--chroot', '/', 'lock', '/job', '--', process.execPath, GROVE, 'get', '/a/b'];
  expect(await withEnvironment({ GROVE_CHROOT: CHROOT }, args)).toBe('outside');
});

test('the shell cannot leave the chroot', async () => {
  const script = 'cd a\ncreate -e e\nephemerals\ncd ../../..\npwd\nget a/b\n';
  expect(await withEnvironment({ GROVE_CHROOT: CHROOT }, ['shell'], script)).toMatch(/^\/a\/e\n\d+ +\/a\/e\n\/\ninside$/);
});

test('the undo command of a large delete keeps the chroot', async () => {
  await Promise.all(Array.from({ length: 100 }, (_, index) => client.put(`${CHROOT}/large/${index}`, '', { parents: true })));
  const output = await withEnvironment({ GROVE_CHROOT: CHROOT }, ['rm', '-r', '/large']);
  expect(output).toMatch(/grove restore \/large --at \d+ .*--chroot \/tenant\/app\n/);
});

test('an error names a missing chroot, and its remedy works', async () => {
  const err = expect.stringMatching(/NONODE: the chroot \/new\/empty does not exist; .*`grove create -p \/`/) as string;
  expect(await under('/new/empty', 'create /a')).toEqual({ code: 1, out: '', err });
  expect(await under('/new/empty', 'create -p /')).toMatchObject({ code: 0 });
  expect(await under('/new/empty', 'create /a')).toMatchObject({ code: 0 });
});

test.each([
  ['', '/a'],
  [' --to /b', '/b'],
])('grove restore%s recreates a deleted chroot', async (option, path) => {
  const { zxid } = await client.put('/deleted/app/a', 'restored', { parents: true });
  await client.delete('/deleted', { subtree: true });
  expect(await under('/deleted/app', `restore /a --at ${zxid}${option}`)).toMatchObject({ code: 0 });
  expect(await dataOf(`/deleted/app${path}`)).toBe('restored');
});

test('an import creates a missing chroot', async () => {
  expect(await under('/new/files', 'import DIR/files /')).toMatchObject({ code: 0 });
  expect(await dataOf('/new/files/zookeeper/file')).toBe('imported');
});

test('the chroot applies to the Grove side of a copy from or to ZooKeeper', async () => {
  const url = `zookeeper://${cluster.zooKeeperEndpoints().join(',')}`;
  expect(await under('/copied/app', `import --from ${url}${CHROOT}le / --once`)).toMatchObject({ code: 0 });
  expect(await dataOf('/copied/app/zookeeper/quota')).toBe('outside');
  expect(await under('/copied/app', `export --to ${url}/returned / --once`)).toMatchObject({ code: 0 });
  expect(await dataOf('/returned/zookeeper/quota')).toBe('outside');
});

test.each(['status', 'check', 'member list', 'leader', 'history status'])('grove %s ignores a chroot', async (line) => {
  expect(await under('/missing', line)).toMatchObject({ code: (await under('', line)).code, out: expect.stringMatching(/./) as string });
});

test('an export under a chroot fails if the access policy can hide znodes', async () => {
  expect(await under('', 'access init --open')).toMatchObject({ code: 0 });
  const open = await grove(cluster.endpoints(), '--chroot', CHROOT, 'export', '/a', join(cluster.directory, 'unrestricted'));
  expect(open).toMatchObject({ code: 0, err: expect.not.stringContaining('incomplete') as string });
  expect((await grove(cluster.endpoints(), '--hints', 'tree', '/')).err).not.toContain('incomplete');
  expect(await under('', `access deny ${CHROOT}/a/hidden world:anyone read`)).toMatchObject({ code: 0 });
  expect((await grove(cluster.endpoints(), '--hints', 'tree', '/')).err).toContain('incomplete');
  const directory = join(cluster.directory, 'restricted');
  const exporting = ['--chroot', CHROOT, 'export', '/a', directory];
  expect(await grove(cluster.endpoints(), ...exporting)).toMatchObject({
    code: 1,
    err: expect.stringContaining('--skip-hidden') as string,
  });
  expect(await grove(cluster.endpoints(), ...exporting, '--skip-hidden')).toMatchObject({ code: 0, err: '' });
  expect(readdirSync(directory).sort()).toEqual(['.📄export.json', 'b', 'inside']);
});
