import { FEATURE_LEVEL_MIN, FEATURE_LEVEL_NEWEST } from '@grove/tree';
import { ErrorCode } from '@grove/wire';
import { awaitSuccess, requestChange } from '../testing/member-commands';
import { TestClient, create } from '../testing/test-client';
import { TestCluster, type TestReplica } from '../testing/test-cluster';

/** Emulates a release that serves at every level up to `featureLevel`. */
const release = (featureLevel: number) => ({ featureLevel, featureLevelMin: 0 });

/** Starts a cluster of the previous release, whose level was never raised above `level`. */
function oldCluster(level: number, size = 3, seed = 1): TestCluster {
  const cluster = new TestCluster(size, { superuserX509: 'CN=root' }, seed);
  for (const replica of cluster.replicas) replica.overrides = release(level);
  cluster.start();
  cluster.untilReady();
  expect(new TestClient(cluster).open(1).do(create('/old')).code).toBe(0);
  cluster.untilConverged();
  for (const replica of cluster.replicas) restart(replica, release(FEATURE_LEVEL_MIN));
  cluster.untilReady();
  cluster.untilConverged();
  return cluster;
}

function restart(replica: TestReplica, overrides = {}): void {
  replica.kill();
  replica.overrides = overrides;
  replica.start();
}

function expectRaised(cluster: TestCluster): void {
  cluster.untilReady();
  const client = new TestClient(cluster).open(1);
  expect([client.do(create('/old')).code, client.do(create('/new')).code]).toEqual([ErrorCode.NODEEXISTS, ErrorCode.OK]);
  cluster.untilConverged();
  const statuses = cluster.replicas.map(({ engine }) => engine?.status());
  for (const status of statuses)
    expect(status).toMatchObject({ featureLevel: FEATURE_LEVEL_MIN, clusterId: statuses[0]?.clusterId ?? '?' });
  cluster.assertHealthy();
}

const progress = ({ engine }: TestReplica) => ({ term: engine?.dataDirProgress?.term, lastIndex: engine?.dataDirProgress?.lastIndex });

test.each([1, 2, 3, 4, 5, 6, 7].flatMap((level) => [1, 3].map((size) => [level, size])))(
  'data of level %i is raised after all of its %i replicas are restarted',
  (level, size) => {
    const cluster = oldCluster(level, size);
    for (const replica of cluster.replicas) restart(replica);
    expectRaised(cluster);
  },
);

test('a power loss at any moment of the raise loses nothing, and no replica is ready below the minimum level', () => {
  const raisedAtCrash = new Set<number>();
  for (let crashAtMs = 0; crashAtMs < 1_200; crashAtMs += raisedAtCrash.size === 1 ? 7 : 50) {
    const cluster = oldCluster(3);
    for (const replica of cluster.replicas) restart(replica);
    for (let ms = 0; ms < crashAtMs; ms += 1) {
      cluster.clock.run(1);
      for (const { engine } of cluster.replicas) if (engine?.isReady === true) expect(engine.status().featureLevel).toBe(FEATURE_LEVEL_MIN);
    }
    const raised = cluster.replicas.filter(({ engine }) => engine?.status().featureLevel === FEATURE_LEVEL_MIN).length;
    raisedAtCrash.add(raised);
    for (const replica of cluster.replicas) replica.crash();
    cluster.start();
    expectRaised(cluster);
    if (raised === 3) break;
  }
  expect([...raisedAtCrash]).toEqual(expect.arrayContaining([0, 3]));
});

test('a majority is raised without a lost replica, which catches up if it returns', () => {
  const cluster = oldCluster(4);
  for (const replica of cluster.replicas) replica.kill();
  restart(cluster.replica(1));
  cluster.clock.run(5_000);
  expect(cluster.replica(1).engine?.status()).toMatchObject({ ready: false, featureLevel: 4 });
  restart(cluster.replica(2));
  cluster.clock.run(3_000);
  expect(cluster.replica(1).engine?.status()).toMatchObject({ ready: true, featureLevel: FEATURE_LEVEL_MIN });
  restart(cluster.replica(3));
  expectRaised(cluster);
});

describe('a rolling upgrade of a cluster that was never raised', () => {
  function begin() {
    const cluster = oldCluster(7);
    const first = cluster.replica(3);
    const before = progress(first);
    restart(first);
    cluster.clock.run(2_000);
    const client = new TestClient(cluster).open(1);
    expect(client.do(create('/during')).code).toBe(0);
    cluster.clock.run(10_000);
    expect(progress(first)).toEqual(before);
    return { cluster, first, before };
  }

  test('stops at the first replica, which names both remedies, and continues after the raise', () => {
    const { cluster, first } = begin();
    const remedies = expect.stringMatching(/level 7.*grove member raise.*stop all replicas.*backup/) as string;
    expect(first.engine?.status()).toMatchObject({ ready: false, levelProblem: remedies });
    expect(first.logLines.filter((line) => line.includes('waiting without changing the data'))).toEqual([remedies]);
    awaitSuccess(cluster, requestChange(cluster.replica(1), { featureLevel: -1 }));
    cluster.untilReady();
    expect(new TestClient(cluster).open(first.id).do(create('/during')).code).toBe(ErrorCode.NODEEXISTS);
    for (const id of [2, 1]) {
      restart(cluster.replica(id));
      cluster.untilReady();
    }
    expectRaised(cluster);
  });

  test('can be rolled back to the release that wrote the data', () => {
    const { cluster, first } = begin();
    restart(first, release(7));
    cluster.untilReady();
    cluster.untilConverged();
    cluster.assertHealthy();
  });

  test('raises nothing until the last old replica is upgraded, even if it crashes and a majority is upgraded', () => {
    const { cluster, first, before } = begin();
    restart(cluster.replica(2));
    cluster.clock.run(10_000);
    cluster.replica(1).kill();
    cluster.clock.run(10_000);
    expect(progress(first)).toEqual(before);
    expect(first.logLines.at(-1)).toContain('"olderReplicas":"1"');
    restart(cluster.replica(1));
    expectRaised(cluster);
  });

  test('a replica that joins with an empty data directory serves nothing until the raise, and says why', () => {
    const cluster = oldCluster(7);
    const lost = cluster.replicas.find((replica) => replica !== cluster.leader) as TestReplica;
    lost.kill();
    const empty = cluster.replaced(lost);
    restart(empty);
    cluster.clock.run(5_000);
    expect(empty.engine?.status()).toMatchObject({ ready: false, levelProblem: expect.stringContaining('grove member raise') as string });
    expect(empty.logLines.filter((line) => line.includes('grove member raise'))).toHaveLength(1);
    awaitSuccess(cluster, requestChange(cluster.leader as TestReplica, { featureLevel: -1 }));
    cluster.clock.run(1_000);
    expect(empty.engine?.status().levelProblem).toBeUndefined();
    expectRaised(cluster);
  });
});

test.each([1, FEATURE_LEVEL_MIN])('a local cluster at level %i raises itself to the newest level before any replica is ready', (level) => {
  const cluster = oldCluster(level);
  for (const replica of cluster.replicas) replica.kill();
  for (const replica of cluster.replicas) restart(replica, { isLocalCluster: true });
  const ready = () => cluster.replicas.flatMap(({ engine }) => (engine?.isReady === true ? [engine.status().featureLevel] : []));
  for (let ms = 0; ms < 10_000 && ready().length < 3; ms++) {
    cluster.clock.run(1);
    expect(ready().filter((each) => each !== FEATURE_LEVEL_NEWEST)).toEqual([]);
  }
  expect(ready()).toHaveLength(3);
  expect(new TestClient(cluster).open(1).do(create('/old')).code).toBe(ErrorCode.NODEEXISTS);
  cluster.assertHealthy();
});
