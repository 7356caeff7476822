import { GroveCluster } from '../../cluster/grove-cluster';
import { grove } from '../../cluster/grove-command';
import { freePorts } from '../../cluster/ports';
import { superuser } from '../../cluster/superuser';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

const WAIT_MS = 40_000;

function logged(cluster: GroveCluster, id: number, pattern: RegExp): Promise<RegExpExecArray> {
  return until(`replica ${id} logs ${pattern}`, WAIT_MS, () => pattern.exec(cluster.readLog(id)));
}

test('after all members get new addresses, the log names --previous-members, which moves the cluster without losing a write', async () => {
  await withCluster({ name: 'new-addresses' }, async (old) => {
    expect((await grove(old.endpoints(), 'create', '/everywhere', 'one')).code).toBe(0);
    await old.kill(1);
    expect((await grove(old.endpoints([2, 3]), 'create', '/on-two', 'two')).code).toBe(0);
    const moved = await GroveCluster.make({ name: 'new-addresses', directory: old.directory });
    await old.killAll();
    try {
      moved.startReplica(1);
      const [, previous = ''] = await logged(moved, 1, /--previous-members (\S+)\. .*--members is ignored/);
      await moved.kill(1);
      for (const id of moved.ids) moved.startReplica(id, undefined, { 'previous-members': previous });
      await until('all replicas have stored the new addresses', WAIT_MS, async () => {
        const statuses = await Promise.all(moved.ids.map((id) => moved.status(id)));
        return statuses.every(({ members }) =>
          members.every(({ id, voter, clientAddress }) => voter && clientAddress === moved.endpoint(id)),
        );
      });
      await moved.killAll();
      moved.startAll();
      await moved.waitReady();
      expect((await grove(moved.endpoints([1]), 'get', '/on-two')).out).toContain('two');
      expect((await grove(moved.endpoints([1]), 'set', '/everywhere', 'three')).code).toBe(0);
      await moved.waitSameDigest();
    } finally {
      await moved.close();
    }
  });
}, 180_000);

test('a move without one voter is reported as unfinished, and finishes after a new replica is given --previous-members', async () => {
  await withCluster({ name: 'lost-move', replicas: 4, initialMemberCount: 3 }, async (old) => {
    expect((await grove(old.endpoints([1, 2, 3]), 'create', '/kept', 'one')).code).toBe(0);
    const moved = await GroveCluster.make({
      name: 'lost-move',
      replicas: 4,
      initialMemberCount: 3,
      directory: old.directory,
    });
    await old.killAll();
    const listOf = (cluster: GroveCluster, ids: readonly number[]): string =>
      ids.map((id) => `${id}=${cluster.peerAddress(id)}/${cluster.endpoint(id)}`).join(',');
    const run = (...args: string[]): ReturnType<typeof grove> => grove(moved.endpoints([2, 3]), ...superuser.args, ...args);
    try {
      for (const id of [2, 3]) moved.startReplica(id, undefined, { ...superuser.flags, 'previous-members': listOf(old, [1, 2, 3]) });
      await until('the lost voter is removed', WAIT_MS, async () => (await run('member', 'remove', '1')).code === 0);
      expect(await run('check')).toMatchObject({ code: 1, out: expect.stringContaining('PROBLEM move-unfinished') as string });
      await until('replica 2 relays to the new address', WAIT_MS, async () =>
        (await grove(moved.endpoints([2]), ...superuser.args, 'check')).out.includes('2 of 2 replicas are up'),
      );
      await until('a member is added', WAIT_MS, async () => (await run('member', 'add', listOf(moved, [4]))).code === 0);
      const members = listOf(moved, [2, 3, 4]);
      moved.startReplica(4, undefined, { members });
      const [, previous = ''] = await logged(moved, 4, /needs it too: --previous-members (\S+)\. /);
      await moved.kill(4);
      const logStart = moved.readLog(4).length;
      moved.startReplica(4, undefined, { ...superuser.flags, members, 'previous-members': previous });
      await until('the move has finished', WAIT_MS, async () => {
        const { out } = await run('check');
        return out.includes('3 of 3 replicas are up') && !out.includes('move-unfinished');
      });
      expect(moved.readLog(4).slice(logStart)).not.toContain('needs it too');
    } finally {
      await moved.close();
    }
  });
}, 180_000);

test("a replica that lists another replica's client, metrics or ZooKeeper port says so", async () => {
  await withCluster({ name: 'wrong-ports', replicas: 2, initialMemberCount: 1, zooKeeper: true }, async (cluster) => {
    const [unused] = await freePorts(1);
    const http = new URL(cluster.httpUrl(1, '/')).host;
    const members = `1=${cluster.endpoint(1)},2=127.0.0.1:${unused},3=${http},4=${cluster.zooKeeperEndpoints()[0]},5=${cluster.peerAddress(1)}`;
    cluster.startReplica(2, undefined, { members });
    await logged(cluster, 2, /"peer":1,.*--peer-port.*the address is a client port/);
    await logged(cluster, 2, /port in --members is not its --peer-port/);
    await logged(cluster, 2, /"peer":3,.*--peer-port.*--http-port/);
    await logged(cluster, 2, /"peer":4,.*--peer-port.*ZooKeeper's/);
    await logged(cluster, 2, /"peer":5,.*--replica 1.*another replica runs at its address/);
    await logged(cluster, 2, /"peer":5,.*does not connect back.*same --members/);
  });
}, 90_000);
