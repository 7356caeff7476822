import { missingWrites, WriteLoad } from '../../cluster/acknowledged-writes';
import { GroveCluster, type ReplicaStatus } from '../../cluster/grove-cluster';
import { SmallVolumes } from '../../cluster/small-volumes';
import { CallError, UnaryClient } from '../../cluster/unary-client';
import { FatalProbeError, until } from '../../cluster/until';

const MIB = 1024 * 1024;
const FILLED_MS = 40_000;
const BACK_MS = 30_000;
const LOGGED_MS = 10_000;

type RejectionCause = 'refusedForMemory' | 'refusedForDisk';

async function isRefused(cluster: GroveCluster, cause: RejectionCause): Promise<readonly boolean[]> {
  return (await Promise.all(cluster.ids.map((id) => cluster.status(id)))).map((status: ReplicaStatus) => status[cause]);
}

const MESSAGES = { refusedForMemory: 'the data has reached the memory limit', refusedForDisk: 'the disk is nearly full' } as const;

async function isRejected(write: Promise<unknown>, cause: RejectionCause): Promise<boolean> {
  try {
    await write;
    return false;
  } catch (error) {
    if (error instanceof CallError && error.reason === 'THROTTLEDOP' && error.message.includes(MESSAGES[cause])) return true;
    throw error;
  }
}

/**
 * Waits until a replica reports disk pressure and rejects the next write. Compaction can end the pressure between the two, until the load
 * has used up the freed space. The replica may therefore accept the write, but only if it logs that the pressure has cleared.
 */
async function expectRejectionForDisk(cluster: GroveCluster, id: number, client: UnaryClient): Promise<void> {
  const timesCleared = (): number => cluster.readLog(id).split('resource pressure cleared').length - 1;
  await until(`replica ${id} rejects even an empty znode`, FILLED_MS, async () => {
    const before = timesCleared();
    if (!(await cluster.status(id)).refusedForDisk) return false;
    if (await isRejected(client.create('/more-', undefined, { sequential: true }), 'refusedForDisk')) return true;
    await until('the end of the pressure is logged', LOGGED_MS, () => timesCleared() > before).catch(() => {
      throw new FatalProbeError(`replica ${id} accepted a write while it reported disk pressure`);
    });
    return false;
  });
}

/**
 * Writes until all replicas reject writes for lack of space, then deletes data and writes again. Verifies that no replica restarts and no
 * acknowledged write is lost.
 */
async function expectFillAndRecovery(cluster: GroveCluster, cause: RejectionCause, dataBytes: number): Promise<void> {
  await cluster.waitReady();
  const { pids } = cluster;
  const clients = cluster.endpoints().map((endpoint) => new UnaryClient(endpoint));
  const [client] = clients;
  if (client === undefined) throw new Error('no replicas');
  await client.create('/load');
  const load = new WriteLoad({ endpoints: cluster.endpoints(), closed: cluster.closed, root: '/load', workers: 12, dataBytes });
  await until('every replica rejects writes', FILLED_MS, async () => (await isRefused(cluster, cause)).every((refused) => refused));
  if (cause === 'refusedForDisk') for (const [at, each] of clients.entries()) await expectRejectionForDisk(cluster, at + 1, each);
  await load.stop();
  // Only a deletion ends memory pressure.
  if (cause === 'refusedForMemory') for (const each of clients) expect(await isRejected(each.create('/more'), cause)).toBe(true);
  for (const id of cluster.ids) expect(await missingWrites(cluster.endpoint(id), load.acknowledged)).toEqual([]);

  const paths = [...load.acknowledged.keys()];
  await Promise.all(
    clients.map(async (each) => {
      for (let path = paths.pop(); path !== undefined; path = paths.pop()) await each.delete(path);
    }),
  );
  await until('every replica accepts writes again', BACK_MS, async () => (await isRefused(cluster, cause)).every((refused) => !refused));
  for (const [at, each] of clients.entries()) await each.create(`/again-${at}`, Buffer.alloc(dataBytes));
  for (const each of clients) each.close();
  await cluster.waitSameDigest();
  expect(cluster.pids).toEqual(pids);
  expect([...load.failures.keys()].filter((failure) => !/ (THROTTLEDOP|OUTCOMEUNKNOWN|CONNECTIONLOSS)$/.test(failure))).toEqual([]);
}

test('S08 at the memory limit, all replicas keep running but reject writes that add data, and writes resume after znodes are deleted', async () => {
  const cluster = await GroveCluster.make({ name: 'full-memory', flags: { 'memory-max-bytes': 12 * MIB, 'value-history-max-bytes': 0 } });
  try {
    cluster.startAll();
    await expectFillAndRecovery(cluster, 'refusedForMemory', 20_000);
  } finally {
    await cluster.close();
  }
}, 110_000);

const method = SmallVolumes.detectMethod();

(method === null ? test.skip : test)(
  'S08 the data fills the volumes: growth is refused everywhere, no process ends, and deletions bring the space back (needs a mount namespace)',
  async () => {
    if (method === null) throw new Error('skipped: cannot create a mount namespace');
    let launcher: readonly string[] = [];
    const cluster = await GroveCluster.make({
      name: 'full-disk',
      flags: { 'disk-reserve-bytes': 32 * MIB },
      hostOf: () => ({ address: '127.0.0.1', launcher }),
    });
    const volumes = await SmallVolumes.make(
      method,
      cluster.ids.map((id) => cluster.dataDirectory(id)),
      160 * MIB,
    );
    ({ launcher } = volumes);
    try {
      cluster.startAll();
      await expectFillAndRecovery(cluster, 'refusedForDisk', 100_000);
    } finally {
      await cluster.close();
      await volumes.close();
    }
  },
  110_000,
);
