import { execFile } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { WriteLoad, missingWrites } from '../../cluster/acknowledged-writes';
import { FaultProxy } from '../../cluster/fault-proxy';
import { GroveCluster } from '../../cluster/grove-cluster';
import { REPLICA_PROGRAM } from '../../cluster/replica-program';
import { newDataDirectory, repositoryRoot } from '../../cluster/repository';
import { S3Server, hasSeaweed } from '../../cluster/s3-server';
import { UnaryClient } from '../../cluster/unary-client';
import { until } from '../../cluster/until';
import { metricOf, untilBackedUp } from './backup-age';

const URL = 's3://backups/prod/grove';
const WAIT_MS = 30_000;

const GROVE = join(repositoryRoot, 'services', 'cli', 'bin', 'grove.cjs');

jest.setTimeout(120_000);

interface CommandResult {
  readonly code: unknown;
  readonly out: string;
  readonly err: string;
}

/** Runs a program with the test's S3 credentials, and with none of the user's. */
function run(...args: readonly string[]): Promise<CommandResult> {
  const env = { ...process.env, ...S3Server.environment };
  return new Promise((done) => {
    execFile(process.execPath, args, { env }, (error, out, err) => done({ code: error === null ? 0 : error.code, out, err }));
  });
}

(hasSeaweed ? describe : describe.skip)('continuous backup to S3 (needs weed from SeaweedFS)', () => {
  let directory: string;
  let s3: S3Server;
  let proxy: FaultProxy;
  let cluster: GroveCluster;
  let load: WriteLoad;
  let timeline: string;

  const backup = (...args: readonly string[]): Promise<CommandResult> =>
    run(GROVE, 'backup', ...args, '--s3-endpoint', `http://${s3.address}`);
  const recover = (url: string): Promise<CommandResult> => run(REPLICA_PROGRAM, 'recover', '--from', url, ...cluster.settings(1));
  const untilMoreWrites = async (): Promise<void> => {
    const { size } = load.acknowledged;
    await until('more writes are acknowledged', WAIT_MS, () => load.acknowledged.size > size + 200);
  };

  beforeAll(async () => {
    directory = newDataDirectory('s3');
    s3 = await S3Server.start(directory, 'backups');
    proxy = await FaultProxy.start(s3.address);
    proxy.refuse(true);
    const flags = { 'backup-url': URL, 'backup-s3-endpoint': `http://${proxy.endpoint}` };
    cluster = await GroveCluster.start({ name: 'continuous-s3', flags, env: S3Server.environment });
    const client = new UnaryClient(cluster.endpoint(1));
    await client.create('/load');
    client.close();
    load = new WriteLoad({ endpoints: cluster.endpoints(), closed: cluster.closed, root: '/load', workers: 4, dataBytes: 100 });
  });

  afterAll(async () => {
    await s3.stop();
    await cluster.close();
    await proxy.close();
    rmSync(directory, { recursive: true, force: true });
  });

  test('the cluster starts although the storage is unreachable, and reports that it has no backup', async () => {
    const leader = await cluster.leader();
    await until('a failure is counted', WAIT_MS, async () => (await metricOf(cluster, leader, 'grove_backup_failures_total')) !== 0);
    expect(await metricOf(cluster, leader, 'grove_backup_age_seconds')).toBe(Infinity);
    expect(await metricOf(cluster, await cluster.follower(), 'grove_backup_age_seconds')).toBeNull();
    expect(cluster.readLog(leader)).toContain(`cannot list ${URL}/`);
    proxy.refuse(false);
    await untilBackedUp(cluster);
  });

  test('writes continue while the storage hangs, and a new leader continues the backup without a gap', async () => {
    s3.setPaused(true);
    await untilMoreWrites();
    const leader = await cluster.leader();
    await until('the age grows', WAIT_MS, async () => ((await metricOf(cluster, leader, 'grove_backup_age_seconds')) ?? 0) > 3);
    await untilMoreWrites();
    await cluster.kill(leader);
    s3.setPaused(false);
    await untilBackedUp(cluster);
    cluster.startReplica(leader);
    await cluster.waitReady();
    const listed = await backup('list', URL, '--json');
    expect(listed).toMatchObject({ code: 0, err: '' });
    const { timelines } = JSON.parse(listed.out) as { timelines: { url: string }[] };
    expect(timelines).toMatchObject([{ cluster: 'grove', periods: [expect.anything()], faults: [] }]);
    timeline = timelines[0]?.url ?? '';
  });

  // repeated-recovery.test.ts limits the loss in seconds.
  test('after all data directories are destroyed under load, recovery restores the writes that were reported as backed up', async () => {
    await untilMoreWrites();
    const backedUp = new Map(load.acknowledged);
    // On a busy machine, the first report can be a delayed one, of an upload that began before these writes. The second cannot.
    await untilBackedUp(cluster);
    await untilBackedUp(cluster);
    await cluster.killAll();
    await load.stop();
    for (const id of cluster.ids) rmSync(cluster.dataDirectory(id), { recursive: true });

    expect(await recover(URL)).toMatchObject({ code: 0, err: expect.not.stringMatching(/warning/i) as string });
    cluster.startAll();
    await cluster.waitReady();
    expect(await missingWrites(cluster.endpoint(2), backedUp)).toEqual([]);
  });

  test('the recovered cluster writes its own timeline, and recovery does not guess between them', async () => {
    await untilBackedUp(cluster);
    await cluster.killAll();
    expect(await backup('verify', URL)).toMatchObject({ code: 0, out: expect.stringContaining('objects are intact') as string });
    expect(await backup('drill', URL)).toMatchObject({ code: 0, out: expect.not.stringContaining(timeline) as string });
    const refused = await recover(URL);
    expect(refused.code).toBe(1);
    expect(refused.err).toContain(`Use one of these URLs:\n  ${timeline}  zxid `);
    expect(cluster.ids.map((id) => cluster.readLog(id)).join()).not.toContain(S3Server.environment.AWS_SECRET_ACCESS_KEY);
  });

  test('a corrupted and a missing object are named, together with the latest recoverable moment', async () => {
    const logs = await s3.list(`${timeline}/logs`);
    const [corrupted = '', , deleted = ''] = logs;
    const bytes = await s3.read(corrupted);
    await s3.write(corrupted, bytes.fill(0, bytes.length >> 1, (bytes.length >> 1) + 8));
    await s3.delete(deleted);

    const verified = await backup('verify', timeline);
    expect(verified.code).toBe(1);
    expect(verified.out).toMatch(new RegExp(`${corrupted} is (truncated or )?corrupted`));
    expect(verified.out).toMatch(new RegExp(`${timeline}/logs/\\d{16}-\\d{16}-\\* is missing`));

    const refused = await recover(timeline);
    expect(refused.code).toBe(1);
    expect(refused.err).toContain(corrupted);
    const zxid = /pass --at (\d+)/.exec(refused.err)?.[1] ?? '';
    expect(Number(zxid)).toBe(Number(/logs\/\d+-(\d+)/.exec(corrupted)?.[1]) - 1);
    expect(await backup('export', timeline, join(directory, 'file'), '--at', zxid)).toMatchObject({ code: 0 });
  });
});
