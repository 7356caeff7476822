import { execFile } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { connectRecipes } from '@grove/typescript/recipes';
import { WriteLoad, missingWrites } from '../../cluster/acknowledged-writes';
import { GroveCluster } from '../../cluster/grove-cluster';
import { REPLICA_PROGRAM } from '../../cluster/replica-program';
import { newDataDirectory, repositoryRoot } from '../../cluster/repository';
import { S3Server, hasSeaweed } from '../../cluster/s3-server';
import { UnaryClient } from '../../cluster/unary-client';
import { until } from '../../cluster/until';
import { metricOf, untilBackedUp } from './backup-age';

const URL = 's3://backups/grove';
const GROVE = join(repositoryRoot, 'services', 'cli', 'bin', 'grove.cjs');
const RECOVERIES = 3;
const LEADER_CHANGES = 2;
const LOST_MS_MAX = 10_000;
const WAIT_MS = 60_000;

/** Runs a program with the test's S3 credentials, and with none of the user's. Rejects unless it exits with 0. */
async function run(...args: readonly string[]): Promise<string> {
  return (await promisify(execFile)(process.execPath, args, { env: { ...process.env, ...S3Server.environment } })).stdout;
}

(hasSeaweed ? describe : describe.skip)('repeated recovery from S3 (needs weed from SeaweedFS)', () => {
  let directory: string;
  let s3: S3Server;
  let cluster: GroveCluster;
  const names: string[] = [];
  const tokens: number[] = [];

  beforeAll(async () => {
    directory = newDataDirectory('s3');
    s3 = await S3Server.start(directory, 'backups');
    const flags = { 'backup-url': URL, 'backup-s3-endpoint': `http://${s3.address}` };
    cluster = await GroveCluster.start({ name: 'repeated-recovery', flags, env: S3Server.environment });
  }, 120_000);

  afterAll(async () => {
    await s3.stop();
    await cluster.close();
    rmSync(directory, { recursive: true, force: true });
  });

  /** Takes a lock, and creates sequential znodes under one parent per round. The newest parent does not exist before the call. */
  async function issue(parents: number): Promise<void> {
    const recipes = await connectRecipes({ endpoints: cluster.endpoints() });
    const client = new UnaryClient(cluster.endpoint(await cluster.leader()));
    for (let n = 0; n < 5 * parents; n += 1) {
      tokens.push(await recipes.lock('/lock', ({ token }) => Promise.resolve(token)));
      names.push((await client.create(`/queue-${n % parents}/item-`, undefined, { sequential: true, parents: true })).path);
    }
    client.close();
    await recipes.close();
  }

  /** Destroys the cluster under load, recovers it, and returns for how long before the end writes were lost. */
  async function destroyAndRecover(round: number): Promise<number> {
    const root = `/load-${round}`;
    const client = new UnaryClient(cluster.endpoint(1));
    await client.create(root);
    client.close();
    const load = new WriteLoad({ endpoints: cluster.endpoints(), closed: cluster.closed, root, workers: 4, dataBytes: 100 });
    const samples = [{ atMs: performance.now(), count: 0 }];
    const sampler = setInterval(() => samples.push({ atMs: performance.now(), count: load.acknowledged.size }), 20);
    await untilBackedUp(cluster);
    for (let change = 0; change < LEADER_CHANGES; change += 1) {
      const { size } = load.acknowledged;
      await until('more writes are acknowledged', WAIT_MS, () => load.acknowledged.size > size + 500);
      await issue(round);
      const leader = await cluster.leader();
      await cluster.kill(leader);
      await cluster.leader();
      cluster.startReplica(leader);
      await cluster.waitReady();
    }
    // The last names are issued between two uploads, so that most of them are lost.
    const ageOf = async (): Promise<number> => (await metricOf(cluster, await cluster.leader(), 'grove_backup_age_seconds')) ?? 0;
    await until('the next upload is near', WAIT_MS, async () => (await ageOf()) > 1);
    await issue(round + 1);
    await cluster.killAll();
    await load.stop();
    clearInterval(sampler);
    for (const id of cluster.ids) rmSync(cluster.dataDirectory(id), { recursive: true });

    const listed = await run(GROVE, 'backup', 'list', URL, '--json', '--s3-endpoint', `http://${s3.address}`);
    const { timelines } = JSON.parse(listed) as { timelines: { url: string; periods: unknown[] }[] };
    expect(timelines.map(({ periods }) => periods.length)).toEqual(Array.from({ length: round }, () => 1));
    await run(REPLICA_PROGRAM, 'recover', '--from', timelines.at(-1)?.url ?? '', ...cluster.settings(1));
    cluster.startAll();
    await cluster.waitReady();
    await until('all replicas vote', WAIT_MS, async () => (await cluster.status(1)).members.every(({ voter }) => voter));

    const missing = new Set(await missingWrites(cluster.endpoint(2), load.acknowledged));
    const firstLost = [...load.acknowledged.keys()].findIndex((path) => missing.has(path));
    const keptUntilMs = samples.filter(({ count }) => count <= firstLost).at(-1)?.atMs ?? 0;
    const lostMs = firstLost < 0 ? 0 : load.lastAcknowledgedAtMs - keptUntilMs;
    process.stderr.write(
      `recovery ${round} lost ${missing.size} of ${load.acknowledged.size} writes, from the last ${Math.round(lostMs)} ms\n`,
    );
    return lostMs;
  }

  test('three recoveries in a row each lose at most 10 s, and repeat no sequential name or fencing token', async () => {
    for (let round = 1; round <= RECOVERIES; round += 1) expect(await destroyAndRecover(round)).toBeLessThanOrEqual(LOST_MS_MAX);
    await issue(RECOVERIES + 1);
    process.stderr.write(`issued ${names.length} names and ${tokens.length} fencing tokens\n`);
    expect([...new Set(names)]).toEqual(names);
    expect([...new Set(tokens)].sort((one, other) => one - other)).toEqual(tokens);
  }, 600_000);
});
