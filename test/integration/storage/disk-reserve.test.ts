import { status as grpcStatus } from '@grpc/grpc-js';
import { missingWrites, WriteLoad } from '../../cluster/acknowledged-writes';
import { GroveCluster } from '../../cluster/grove-cluster';
import { SmallVolumes } from '../../cluster/small-volumes';
import { UnaryClient } from '../../cluster/unary-client';
import { until } from '../../cluster/until';

const MIB = 1024 * 1024;
/**
 * The size of the test file system. It has room for the write-ahead logs that RocksDB preallocates for two replicas, plus the free space
 * that a replica keeps in reserve.
 */
const VOLUME_BYTES = 320 * MIB;
const RESERVE_BYTES = 32 * MIB;
/** How long to wait for a replica to notice a change in free disk space, which it checks every 2 s. */
const NOTICED_MS = 10_000;

const method = SmallVolumes.detectMethod();
const onThisMachine = method === null ? describe.skip : describe;

onThisMachine('full disks (needs a mount namespace: root or user namespaces, with `unshare` and `nsenter`)', () => {
  let cluster: GroveCluster;
  let volumes: SmallVolumes;
  let pids: number[];
  let load: WriteLoad;

  beforeAll(async () => {
    if (method === null) throw new Error('skipped: cannot create a mount namespace');
    let launcher: readonly string[] = [];
    cluster = await GroveCluster.make({
      name: 'disk-reserve',
      flags: { 'disk-reserve-bytes': RESERVE_BYTES },
      hostOf: () => ({ address: '127.0.0.1', launcher }),
    });
    const directories = cluster.ids.map((id) => cluster.dataDirectory(id));
    volumes = await SmallVolumes.make(method, directories, VOLUME_BYTES);
    ({ launcher } = volumes);
    cluster.startAll();
    await cluster.waitReady();
    pids = cluster.pids;
    const client = new UnaryClient(cluster.endpoint(1));
    await client.create('/load');
    await client.create('/to-be-deleted');
    client.close();
    load = new WriteLoad({ endpoints: cluster.endpoints(), closed: cluster.closed, root: '/load', workers: 2, dataBytes: 1000 });
    await waitForMoreWrites(100);
  }, 60_000);

  afterAll(async () => {
    await cluster.close();
    await volumes.close();
  });

  const dataDir = (id: number): string => cluster.dataDirectory(id);

  function fill(ids: readonly number[]): void {
    for (const id of ids) volumes.fill(dataDir(id), RESERVE_BYTES - MIB);
  }

  async function diskLow(id: number): Promise<boolean> {
    const metrics = await (await fetch(cluster.httpUrl(id, '/metrics'))).text();
    return /^grove_disk_low 1$/m.test(metrics);
  }

  async function readiness(id: number): Promise<string> {
    const response = await fetch(cluster.httpUrl(id, '/readyz'));
    return `${response.status} ${(await response.text()).trimEnd()}`;
  }

  /** Waits until `more` additional writes are acknowledged. */
  async function waitForMoreWrites(more: number): Promise<void> {
    const before = load.acknowledged.size;
    await until(`${more} more writes are acknowledged`, 20_000, () => load.acknowledged.size >= before + more);
  }

  test('S08 if the leader’s free space falls below the reserve, it reports that and transfers leadership, and its clients keep writing', async () => {
    const full = await cluster.leader();
    fill([full]);
    await until('the metric reports low disk space', NOTICED_MS, () => diskLow(full));
    await until('another replica is the leader', NOTICED_MS, async () => (await cluster.leader()) !== full);
    expect(await readiness(full)).toBe('200 ok, but the disk of this replica is nearly full');
    const client = new UnaryClient(cluster.endpoint(full));
    await client.create('/taken');
    client.close();
    // The other replicas keep committing writes, and the replica whose disk is nearly full keeps up with them.
    await waitForMoreWrites(100);
    const { commitIndex } = await cluster.status(await cluster.leader());
    await until('the old leader catches up', NOTICED_MS, async () => (await cluster.status(full)).appliedIndex >= commitIndex);
    expect(volumes.freeBytes(dataDir(full))).toBeGreaterThan(0);
    expect(cluster.pids).toEqual(pids);
  }, 60_000);

  test('S08 if all disks are below the reserve, replicas reject writes, serve reads, accept deletes and keep running', async () => {
    fill(cluster.ids);
    for (const id of cluster.ids)
      await until(`replica ${id} rejects writes`, NOTICED_MS, async () => (await cluster.status(id)).refusedForDisk);
    const leader = await cluster.leader();
    for (const id of cluster.ids) {
      const client = new UnaryClient(cluster.endpoint(id));
      await expect(client.setData('/load', Buffer.from('no'))).rejects.toMatchObject({
        status: grpcStatus.RESOURCE_EXHAUSTED,
        reason: 'THROTTLEDOP',
      });
      await expect(client.getData('/load', { consistency: 'CONSISTENCY_LINEARIZABLE' })).resolves.toBeDefined();
      if (id === leader) await client.delete('/to-be-deleted');
      client.close();
      expect(volumes.freeBytes(dataDir(id))).toBeGreaterThan(0);
    }
    expect(cluster.pids).toEqual(pids);
  }, 60_000);

  test('S08 writes resume automatically once space is freed, and no replica is missing an acknowledged write', async () => {
    for (const id of cluster.ids) volumes.empty(dataDir(id));
    for (const id of cluster.ids) {
      await until(
        `replica ${id} accepts writes`,
        NOTICED_MS,
        async () => !(await diskLow(id)) && !(await cluster.status(id)).refusedForDisk,
      );
    }
    await waitForMoreWrites(100);
    await load.stop();
    for (const id of cluster.ids) {
      expect(await readiness(id)).toBe('200 ok');
      expect(await missingWrites(cluster.endpoint(id), load.acknowledged)).toEqual([]);
    }
    // Every failure must be an explicit rejection or the result of a leader change.
    expect([...load.failures.keys()].filter((failure) => !/ (THROTTLEDOP|OUTCOMEUNKNOWN|CONNECTIONLOSS)$/.test(failure))).toEqual([]);
    await cluster.waitSameDigest();
    expect(cluster.pids).toEqual(pids);
  }, 60_000);
});
