import type { ClusterConfig } from '@grove/raft';
import { encodeConfig } from '@grove/storage';
import { BOOTSTRAP_LINEAGE } from '@grove/wire';
import { defaultEngineOptions } from '../defaults';
import { TestClient, create } from '../testing/test-client';
import { TestCluster } from '../testing/test-cluster';
import { Bootstrap } from './bootstrap';

const member = (id: number, host = `r${id}`) => ({
  id,
  incarnation: `volume-${id}`,
  voter: true,
  peerAddress: `${host}:7420`,
  clientAddress: `${host}:7410`,
});

function formation(replica: number, named: readonly number[]) {
  const formed: ClusterConfig[] = [];
  const peers: ReadonlyMap<number, string>[] = [];
  const bootstrap = new Bootstrap(
    { ...defaultEngineOptions, replica, initialMembers: named.map((id) => member(id)) },
    `new-${replica}`,
    true,
    { nowMs: () => 0, wallMs: () => 0, setTimer: () => null, clearTimer: () => undefined, defer: () => undefined },
    {
      setPeers: (to) => peers.push(new Map(to.map(({ id, address }) => [id, address]))),
      send: () => undefined,
      redial: () => undefined,
      identify: () => undefined,
      leave: () => undefined,
    },
    { log: () => undefined, fatal: () => undefined, observe: {} as never },
    (config) => formed.push(config),
  );
  bootstrap.begin();
  const receiveConfig = (from: number, members: ClusterConfig['members'], version: number): void => {
    const initialConfig = encodeConfig({ members });
    bootstrap.onProbeReply({
      type: 'probeReply',
      replica: from,
      incarnation: '',
      formed: true,
      initialConfig,
      version,
      challenge: 0,
      featureLevel: 0,
      lineage: BOOTSTRAP_LINEAGE,
    });
  };
  const connectPeer = (id: number): void => {
    bootstrap.onProbe(id, {
      type: 'probe',
      incarnation: `new-${id}`,
      proof: 0,
      featureLevel: 2,
      replica: id,
      peerAddress: `r${id}:7420`,
      clientAddress: '',
    });
  };
  return { receiveConfig, connectPeer, formed, peers };
}

test('empty replicas bootstrap a cluster once all have seen each other, unless an existing cluster has replied', () => {
  const first = formation(1, [1, 2, 3]);
  for (const id of [2, 3]) first.connectPeer(id);
  expect(first.formed).toHaveLength(1);
  const joining = formation(1, [1, 2, 3]);
  joining.receiveConfig(
    4,
    [1, 2, 3, 4, 5, 6, 7].map((id) => member(id)),
    900,
  );
  for (const id of [2, 3]) joining.connectPeer(id);
  expect(joining.formed).toEqual([]);
});

test('ignores member addresses from an older membership version', () => {
  const { receiveConfig, peers } = formation(4, [1, 2, 3, 4]);
  const old = [member(1), member(2), member(3)];
  const now = [member(1), member(2, 'moved'), member(3)];
  receiveConfig(3, old, 5);
  receiveConfig(1, now, 10);
  expect(peers.at(-1)?.get(2)).toBe('moved:7420');
  const { length } = peers;
  for (let round = 0; round < 5; round += 1) {
    receiveConfig(3, old, 5);
    receiveConfig(1, now, 10);
    receiveConfig(2, now, 10);
  }
  expect(peers).toHaveLength(length);
  receiveConfig(1, [member(1), member(2, 'again'), member(3)], 12);
  expect(peers.at(-1)?.get(2)).toBe('again:7420');
});

test('a sole initial member bootstraps automatically after listening for an existing cluster', () => {
  const cluster = new TestCluster(1, { mayFormAlone: false });
  cluster.start();
  cluster.clock.run(2_900);
  expect(cluster.replica(1).engine?.status().config.members).toEqual([]);
  cluster.untilReady();
  expect(new TestClient(cluster).open(1).do(create('/a')).code).toBe(0);
  // A replica that already has data starts without waiting.
  cluster.replica(1).crash();
  cluster.replica(1).start();
  cluster.clock.run(1_000);
  expect(cluster.replica(1).engine?.status().ready).toBe(true);
  cluster.assertHealthy();
});

test('--form is ignored with a warning if data exists or other members are listed', () => {
  const cluster = new TestCluster(3);
  cluster.start();
  cluster.untilReady();
  cluster.replica(2).crash();
  cluster.replica(2).start();
  cluster.untilReady();
  const ignored = cluster.replica(2).logLines.filter((line) => line.includes('--form is ignored'));
  expect(ignored.map((line) => line.includes('already belongs to a cluster'))).toEqual([false, true]);
  cluster.assertHealthy();
});

test('a peer with other initial members is logged once, and the wait for the missing ones ever more rarely', () => {
  const cluster = new TestCluster(3);
  const first = cluster.replica(1);
  cluster.replica(2).overrides = { initialMembers: [member(1), member(2, 'elsewhere'), member(3)] };
  first.start();
  cluster.replica(2).start();
  cluster.clock.run(100_000);
  const linesWith = (text: string): string[] => first.logLines.filter((line) => line.includes(text));
  expect(linesWith('a different --members')).toEqual([expect.stringContaining('at elsewhere:7420, but this replica lists it at r2:7420')]);
  expect(linesWith('peers not seen yet: 3')).toHaveLength(4);
});

test('if all members of a new cluster have --join, they say so, and the cluster forms after a restart without it', () => {
  const testCluster = new TestCluster(3, { joinsOnly: true });
  testCluster.start();
  testCluster.clock.run(6_000);
  for (const replica of testCluster.replicas) {
    expect(replica.logLines.join('\n')).toContain('no replica in --members has data, and --join');
    replica.crash();
    replica.overrides = { joinsOnly: false };
    replica.start();
  }
  testCluster.untilReady();
});

test.each([
  [[1, 2], ['"withData":"3","empty":"1, 2"']],
  [[1], []],
])('if replicas %j of three have lost their data and there is no leader, the log names the cause only if it is final', (lost, expected) => {
  const cluster = new TestCluster(3);
  cluster.start();
  cluster.untilReady();
  for (const replica of cluster.replicas) replica.crash();
  for (const id of lost) cluster.replaced(cluster.replica(id)).start();
  cluster.replica(3).start();
  cluster.clock.run(6_000);
  const lines = cluster.replica(1).logLines.filter((line) => line.includes('grove-replica recover'));
  expect(lines).toEqual(expected.map((text): unknown => expect.stringContaining(text)));
});
