import { execFileSync } from 'node:child_process';
import { lstatSync, mkdirSync, readFileSync, readdirSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { SavedState, openBackup, writeBackup } from '@grove/backup';
import { ErrorCode, GroveError, type GroveClient } from '@grove/typescript';
import { Feature } from '@grove/tree';
import { SUPERUSER, TestServer, stoppedEndpoint, type Reply } from '@grove/replica/testing/test-server.testkit';
import type { SavedSnapshotHeader } from '@grove/wire';
import { TreeDriver } from '@grove/tree/testing/tree-driver';
import { compareRestored } from './commands/backup/compare-restored';
import { Progress } from './output/progress';
import { newCliFixture, ok, type CliFixture, type RunOptions, type RunResult } from './run-grove.testkit';

const bob = [{ rights: 31, identity: { scheme: 'digest', id: `bob:${'a'.repeat(27)}=` } }];
const text = (data: string): Uint8Array => Buffer.from(data);

let fixture: CliFixture;
let file: string;
const backup = (args: readonly string[], options?: RunOptions): Promise<RunResult> => fixture.run(['backup', ...args], options);

beforeEach(async () => {
  fixture = await newCliFixture();
  file = join(fixture.directory, 'saved');
  fixture.server.on.SaveSnapshot = () => sampleReply();
});
afterEach(() => fixture.stop());

/** A sample tree that covers the features of a backup. */
function sample(): TreeDriver {
  const driver = new TreeDriver();
  driver.raiseFeatureLevel(Feature.absentData);
  const session = driver.open();
  driver.create('/app', { data: text('top') });
  driver.create('/app/config', { data: text('{"port":80}'), acl: bob });
  driver.create('/app/none', { noData: true });
  driver.create('/app/box', { kind: 'container' });
  driver.create('/app/short', { kind: 'ttl', ttlMs: 60_000 });
  driver.create('/app/alive', { kind: 'ephemeral' }, { sessionId: session, sequence: 1 });
  driver.create('/queue');
  for (let n = 0; n < 5; n++) driver.create('/queue/job-', { sequential: true });
  for (let n = 0; n < 3; n++) driver.write({ type: 'delete', path: `/queue/job-000000000${n}`, version: null });
  return driver;
}

function snapshotOf({ tree, timeMs }: TreeDriver): { readonly header: SavedSnapshotHeader; readonly chunks: Uint8Array[] } {
  const cursor = tree.beginSnapshot();
  const chunks: Uint8Array[] = [];
  for (let chunk = cursor.next(200); chunk !== null; chunk = cursor.next(200)) chunks.push(chunk);
  const header = {
    zxid: cursor.zxid,
    timeMs,
    digest: cursor.digest,
    znodes: tree.znodeCount,
    sessions: tree.sessionCount,
    cluster: 'grove',
    clusterId: '',
    earlierClusterIds: [],
    featureLevel: tree.featureLevel,
    members: [{ replica: 1, voter: true, peerAddress: 'h1:7420', clientAddress: 'h1:7410', incarnation: 'v' }],
    bytes: chunks.reduce((sum, chunk) => sum + chunk.length, 0),
    version: '0.1.0',
  };
  return { header, chunks };
}

function sampleReply(cluster = 'grove'): Reply<'SaveSnapshot'> {
  const { header, chunks } = snapshotOf(sample());
  return [
    { header: { ...header, cluster } },
    ...chunks.map((chunk) => ({ chunk })),
    { end: { chunks: chunks.length, bytes: header.bytes } },
  ];
}

const midway = (ending: number | 'stall') => (): Reply<'SaveSnapshot'> => [...sampleReply().slice(0, 3), ending];

describe('grove backup save', () => {
  test("writes a verifiable file that only its owner can read, using the caller's credentials", async () => {
    const ran = await fixture.run(['--auth', `digest:${SUPERUSER}`, 'backup', 'save', file]);
    expect(ran).toEqual(
      ok(expect.stringMatching(/saved: 13 znodes and 1 sessions of cluster grove at zxid 17, \d+ bytes, in [\d.]+ s from 127/) as string),
    );
    expect(fixture.server.requests('SaveSnapshot')).toMatchObject([{ call: { credentials: [{ credential: text(SUPERUSER) }] } }]);
    expect(statSync(file).mode & 0o777).toBe(0o600);
    expect((await backup(['verify', file])).out).toContain('saved is intact');
    expect(readFileSync(file, 'latin1').slice(0, 12)).toBe('Grove backup');
  });

  test('refuses to overwrite without --force', async () => {
    writeFileSync(file, 'mine');
    expect(await backup(['save', file])).toEqual({
      code: 1,
      out: '',
      err: `grove: ${file} already exists (use --force to overwrite it)\n`,
    });
    expect(readFileSync(file, 'utf8')).toBe('mine');
    expect((await backup(['save', '--force', file])).code).toBe(0);
  });

  test('prefers a follower to the leader, and fails over if a replica fails midway', async () => {
    await using follower = await TestServer.start();
    follower.on.Status = () => [{ ...follower.engine.status(), role: 'follower' }];
    follower.on.SaveSnapshot = midway(ErrorCode.CONNECTIONLOSS);
    const ran = await backup(['save', file], { endpoints: `${await stoppedEndpoint()},${fixture.endpoint},${follower.endpoint}` });
    expect(ran).toMatchObject({ code: 0, out: expect.stringContaining(`from ${fixture.endpoint}`) as string });
    expect(ran.err).toBe(`earlier attempts failed: ${follower.endpoint}: CONNECTIONLOSS: scripted\n`);
    expect(readdirSync(fixture.directory)).toEqual(['saved']);
  });

  test.each([
    ['that does not support snapshots', () => [ErrorCode.UNIMPLEMENTED], 'UNIMPLEMENTED'],
    ['that fails midway', midway(ErrorCode.CONNECTIONLOSS), 'CONNECTIONLOSS'],
  ])('leaves no file behind if the only replica is one %s', async (_description, script, name) => {
    fixture.server.on.SaveSnapshot = script;
    const ran = await backup(['save', file]);
    expect(ran).toMatchObject({
      code: 1,
      out: '',
      err: expect.stringContaining('no replica delivered a snapshot, so nothing was written') as string,
    });
    expect(ran.err).toContain(name);
    expect(readdirSync(fixture.directory)).toEqual([]);
  });

  test('leaves no file behind after Ctrl-C', async () => {
    fixture.server.on.SaveSnapshot = midway('stall');
    const { promise: interrupted, resolve: interrupt } = Promise.withResolvers<void>();
    const saving = backup(['save', file], { interrupted });
    while (readdirSync(fixture.directory).length === 0) await new Promise((resolve) => setTimeout(resolve, 5));
    interrupt();
    expect(await saving).toMatchObject({ code: 130, out: '' });
    expect(readdirSync(fixture.directory)).toEqual([]);
  });

  test('with "-" as the file, writes the backup to standard output and the summary to standard error', async () => {
    const ran = await backup(['save', '-', '--json']);
    expect(ran.out).toMatch(/^Grove backup/);
    expect(JSON.parse(ran.err)).toMatchObject({ file: '-', znodes: 13 });
    expect(await backup(['save', '-'], { person: 'plain' })).toMatchObject({ code: 2, out: '' });
  });

  test('does not append a second backup to a stream after a replica fails midway', async () => {
    fixture.server.on.SaveSnapshot = midway(ErrorCode.CONNECTIONLOSS);
    const ran = await backup(['save', '-'], { endpoints: `${fixture.endpoint},${fixture.endpoint}` });
    expect(ran).toMatchObject({ code: 1, err: expect.stringContaining('is incomplete: CONNECTIONLOSS') as string });
    expect(ran.out.match(/^Grove backup/gm)).toHaveLength(1);
  });

  test('writes into a FIFO without replacing it, and stops waiting for a reader at Ctrl-C', async () => {
    const fifo = join(fixture.directory, 'fifo');
    execFileSync('mkfifo', [fifo]);
    expect((await backup(['save', fifo], { interrupted: Promise.resolve() })).code).toBe(130);
    const [ran, bytes] = await Promise.all([backup(['save', '--force', fifo]), readFile(fifo)]);
    expect([ran.code, statSync(fifo).isFIFO()]).toEqual([0, true]);
    writeFileSync(file, bytes);
    expect((await backup(['verify', file])).code).toBe(0);
  });

  test.each([true, false])('keeps a symbolic link and writes its target (target exists: %s)', async (exists) => {
    const link = join(fixture.directory, 'link');
    symlinkSync('saved', link);
    if (exists) writeFileSync(file, 'old');
    expect((await backup(['save', link])).code).toBe(1);
    expect((await backup(['save', '--force', link])).code).toBe(0);
    expect(lstatSync(link).isSymbolicLink()).toBe(true);
    expect((await backup(['verify', file])).code).toBe(0);
  });

  test('--dir with --keep retains the newest backups', async () => {
    const directory = join(fixture.directory, 'daily');
    for (let day = 0; day < 4; day++) {
      fixture.server.on.SaveSnapshot = () => sampleReply(day === 0 ? 'other' : 'grove');
      jest.spyOn(Date, 'now').mockReturnValue(Date.now() + day * 86_400_000);
      const ran = await backup(['save', '--dir', directory, '--keep', '2', '--output', 'json']);
      jest.restoreAllMocks();
      expect(JSON.parse(ran.out)).toMatchObject({
        cluster: day === 0 ? 'other' : 'grove',
        znodes: 13,
        deleted: day < 3 ? [] : [expect.stringMatching(/^grove-/)],
      });
    }
    expect(readdirSync(directory).map((name) => name.split('-')[0])).toEqual(['grove', 'grove', 'other']);
  });
});

describe('grove backup inspect', () => {
  beforeEach(async () => {
    await backup(['save', file]);
  });

  test('summarizes a backup', async () => {
    const { out } = await backup(['inspect', file]);
    expect(out).toMatch(/^cluster +grove\n/);
    expect(out).toMatch(/\nznodes +13: 10 persistent, 1 container, 1 ttl, 1 ephemeral\n/);
    expect(out).toMatch(/\nZNODES +BYTES +LARGEST SUBTREES\n6 +14 +\/app\n3 +0 +\/queue\n$/);
    expect(JSON.parse((await backup(['inspect', file, '--output', 'json'])).out)).toMatchObject({
      kinds: { ttl: 1 },
      largest: [{ path: '/app' }, {}],
    });
  });

  test('shows a znode with its children, only its data, or the paths of its descendants', async () => {
    const { out } = await backup(['inspect', file, '/app']);
    expect(out).toMatch(/\nacl +world:anyone:cdrwa\ndata +"top"\n\nZNODES +BYTES +KIND +PATH\n1 +0 +ephemeral +\/app\/alive\n/);
    expect(await backup(['inspect', file, '/app/config', '--data'])).toEqual(ok('{"port":80}'));
    expect((await backup(['inspect', file, '/app/none'])).out).toContain('(null)');
    expect(await backup(['inspect', '-R', file, '/queue'])).toEqual(ok('/queue\n/queue/job-0000000003\n/queue/job-0000000004\n'));
  });

  test.each([
    [['inspect', '/nowhere'], 1, 'ENOENT'],
    [['inspect', 'FILE', '/nowhere/x'], 1, '/nowhere/x is not in FILE; list its parent with grove backup inspect FILE /nowhere'],
    [['inspect', 'FILE', 'app'], 2, 'invalid path "app"'],
    [['verify', __filename], 1, 'is not a Grove backup'],
    [['save', __dirname], 2, 'is a directory; to save into it, use grove backup save --dir'],
    [['inspect', 'FILE', '--at', '1'], 2, 'require a continuous backup'],
    [['save'], 2, 'or a directory with --dir'],
    [['save', 'FILE', '--keep', '3'], 2, '--keep requires --dir'],
    [['restore', 'FILE'], 2, 'grove-replica recover --from FILE'],
    [['restore', 'FILE', '/zookeeper/quota'], 2, 'is reserved by Grove'],
    [['restore', 'FILE', '/app', '--force', '--missing-only'], 2, 'cannot be used together'],
    [['restore', 'FILE', '/nowhere'], 1, '/nowhere is not in FILE'],
    [['restore', 'FILE', '/app/alive'], 1, 'is ephemeral'],
  ])('%j prints a one-line error and exits with %d', async (args, code, line) => {
    const ran = await backup(args.map((arg) => (arg === 'FILE' ? file : arg)));
    expect(ran).toMatchObject({ code, out: '' });
    expect(ran.err.split('\n')[0]).toContain(line.replaceAll('FILE', file));
  });
});

const TIMELINE = '00000000-0000-0000-0000-000000000000';

test.each([
  [['inspect'], [`${TIMELINE}.one`, `${TIMELINE}.two`], /URLs:\n {2}\S+\.one {2}no snapshot\n {2}\S+\.two {2}no snapshot\n$/],
  [['inspect', '--json'], [`${TIMELINE}.one`, `${TIMELINE}.two`], /URLs:\n.*\.one .*\n.*\.two /],
  [['list'], ['full', 'heads'], /is a renamed timeline; a copy must keep the name/],
  [['drill'], ['full', 'heads'], /is a renamed timeline; a copy must keep the name/],
  [['list'], ['copy'], /contains no continuous backup.*a copy must keep the name/],
  [['verify'], ['a.backup', 'b.backup'], /name one file, such as \S+\/b\.backup\n$/],
])('grove backup %j on a directory with %j names the remedy', async (args, names, message) => {
  for (const name of names) mkdirSync(join(file, name), { recursive: true });
  const { code, err } = await backup([...args, file]);
  expect(err).toMatch(message);
  expect(code).toBe(1);
});

describe('grove backup drill', () => {
  const [oneId, otherId] = ['00000000-0000-4000-8000-000000000001', '00000000-0000-4000-8000-000000000002'];
  async function save(name: string, savedMs: number, clusterUuid: string): Promise<void> {
    const { header, chunks } = snapshotOf(sample());
    await writeBackup(join(fixture.directory, name), { ...header, clusterUuid, savedMs }, chunks);
  }

  test('fails if the newest file is corrupted, although an older one is intact', async () => {
    await save('z.backup', 1_000, oneId);
    writeFileSync(join(fixture.directory, 'a.backup'), 'Grove backup');
    expect(await backup(['drill', fixture.directory])).toMatchObject({
      code: 1,
      err: expect.stringContaining('a.backup is truncated') as string,
    });
  });

  test('chooses the newest backup of one cluster, and never chooses between clusters', async () => {
    await Promise.all([save('a.backup', 2_000, oneId), save('b.backup', 1_000, oneId), save('c.backup', 3_000, otherId)]);
    expect(await backup(['drill', fixture.directory])).toMatchObject({
      code: 1,
      err: expect.stringContaining('several clusters') as string,
    });
    // The error for --identity names the chosen file, without the cost of a scratch replica.
    const chosen = await backup(['drill', fixture.directory, '--cluster-id', oneId, '--identity', 'key']);
    expect(chosen.err).toContain('a.backup is a backup file');
  });

  test('fails for a directory without backups', async () => {
    expect(await backup(['drill', fixture.directory])).toMatchObject({ code: 1, err: expect.stringContaining('has neither') as string });
  });

  test('notices a znode that the restored cluster lacks', async () => {
    await backup(['save', file]);
    const state = await SavedState.load(await openBackup(file));
    const client = { getData: () => Promise.reject(new GroveError(ErrorCode.NONODE, '/')), closing: new AbortController().signal };
    const progress = new Progress({ progress: () => undefined }, 'compared');
    await expect(compareRestored(client as unknown as GroveClient, state, progress)).rejects.toThrow('missing in the scratch replica');
  });
});

describe('grove backup restore', () => {
  const saved = (path: string): Record<string, unknown> => {
    const { data = [], stat, noData } = fixture.server.znodes.get(path) ?? {};
    const acl = fixture.server.engine.diagnosis.read({ type: 'getAcl', path })?.acl;
    return { ...stat, data: Buffer.from(data).toString(), acl, noData };
  };

  beforeEach(async () => {
    await backup(['save', file]);
  });

  test('--dry-run prints the plan and changes nothing', async () => {
    const ran = await backup(['restore', file, '/app', '--dry-run']);
    expect(ran).toMatchObject({ code: 0, out: 'nothing was changed (--dry-run)\n' });
    expect(ran.err).toMatch(/^plan for \/app, as of 2023-.*: create 5 znodes with 14 bytes of data; skip 1 ephemeral znodes/);
    expect(fixture.server.znodes.size).toBe(1);
  });

  test('restores data, null data, ACLs and kinds, at the original path or another', async () => {
    expect(await backup(['restore', file, '/app'])).toMatchObject({ code: 0, out: 'restored /app\n' });
    expect(saved('/app')).toMatchObject({ data: 'top', kind: 'persistent' });
    expect(saved('/app/config')).toMatchObject({ data: '{"port":80}', acl: bob });
    expect(saved('/app/none')).toMatchObject({ noData: true });
    expect(saved('/app/box')).toMatchObject({ kind: 'container' });
    expect(saved('/app/short')).toMatchObject({ kind: 'ttl', ttlMs: 60_000 });
    expect(fixture.server.znodes.has('/app/alive')).toBe(false);
    const info = { replica: 1, ranges: [], bytes: 0, maxBytes: 1, retentionMs: 1, inactiveReason: '', purgedZxid: 0 };
    fixture.server.on.GetHistoryInfo = () => [info];
    expect((await backup(['restore', file, '/app', '/copy', '--output', 'json'])).out).toContain('"created": 5');
    expect(saved('/copy/config')).toMatchObject({ data: '{"port":80}' });
    expect(await backup(['restore', file, '/app', '/none/copy'])).toMatchObject({
      code: 1,
      err: expect.stringContaining('/none does not exist') as string,
    });
  });

  test('restores missing ancestors', async () => {
    expect(await backup(['restore', file, '/app/config'])).toMatchObject({ code: 0, out: 'restored /app/config\n' });
    expect([...fixture.server.znodes.keys()]).toEqual(['/', '/app', '/app/config']);
    expect(saved('/app')).toMatchObject({ data: 'top' });
  });

  test('rejects an existing target by default, adds missing znodes with --missing-only, and overwrites with --force', async () => {
    await fixture.run(['create', '/app', 'mine']);
    await fixture.run(['create', '/app/config', 'mine']);
    await fixture.run(['create', '/app/new', 'mine']);
    expect(await backup(['restore', file, '/app'])).toMatchObject({
      code: 1,
      out: '',
      err: expect.stringContaining('/app already exists') as string,
    });

    const completed = await backup(['restore', file, '/app', '--missing-only']);
    expect(completed.err).toContain('create 3 znodes with 0 bytes of data; keep 2 existing znodes');
    expect(saved('/app/config')).toMatchObject({ data: 'mine' });

    // The saved ACL of /app/config admits only bob.
    const forced = await backup(['restore', file, '/app', '--force', '--auth', `digest:${SUPERUSER}`]);
    expect(forced.code).toBe(0);
    expect(forced.err).toMatch(/Z: overwrite 2 znodes that differ; keep 3 existing/);
    expect(saved('/app/config')).toMatchObject({ data: '{"port":80}', acl: bob });
    expect(saved('/app/new')).toMatchObject({ data: 'mine' });
  });

  test('--force changes neither the data nor the ACL of a znode if the saved ACL excludes an anonymous caller', async () => {
    await fixture.run(['create', '/app']);
    await fixture.run(['create', '/app/config', 'mine']);
    const before = saved('/app/config');
    const forced = await backup(['restore', file, '/app', '--force']);
    expect(forced).toMatchObject({ code: 1, err: expect.stringContaining('authenticate, and try again') as string });
    expect(saved('/app/config')).toEqual(before);
  });

  test('never restores the data of a persistent znode into an ephemeral znode at the same path', async () => {
    const client = await fixture.connect();
    await client.create('/app', 'mine');
    await client.create('/app/config', 'alive', { ephemeral: true });
    const forced = await backup(['restore', file, '/app', '--force']);
    expect(forced).toMatchObject({ code: 1, err: expect.stringContaining('/app/config: it is ephemeral') as string });
    expect([saved('/app')['data'], saved('/app/config')['data']]).toEqual(['mine', 'alive']);
    expect((await backup(['restore', file, '/app', '--missing-only'])).code).toBe(1);
    await client.close();
  });

  test('--missing-only fails if an ephemeral znode exists at its path', async () => {
    const client = await fixture.connect();
    await client.create('/app', 'alive', { ephemeral: true });
    const completed = await backup(['restore', file, '/app', '--missing-only']);
    expect(completed).toMatchObject({ code: 1, err: expect.stringContaining('/app: it is ephemeral') as string });
    expect(fixture.server.znodes.has('/app/config')).toBe(false);
    await client.close();
  });

  test('continues after losing the connection midway', async () => {
    fixture.server.breakAfterWrites = 1;
    expect((await backup(['restore', file, '/queue'])).code).toBe(0);
    expect(fixture.server.breaks).toBe(1);
    expect(fixture.server.znodes.has('/queue/job-0000000004')).toBe(true);
  });
});
