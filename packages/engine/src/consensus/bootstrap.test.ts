import type { ClusterConfig } from '@grove/raft';
import { encodeConfig } from '@grove/storage';
import { FEATURE_LEVEL_NEWEST } from '@grove/tree';
import { defaultEngineOptions } from '../defaults';
import type { EngineOptions } from '../options';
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
    { ...defaultEngineOptions, form: true, replica, initialMembers: named.map((id) => member(id)) },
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
      lineageId: '',
      earlierLineageIds: [],
      closed: null,
    });
  };
  const connectPeer = (id: number): void => {
    bootstrap.onProbe(id, {
      joinsOnly: false,
      settings: null,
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

const SECURE = { form: false, startsClosed: true, superuserX509: 'CN=admin' };
const lineages = ({ replicas }: TestCluster): unknown[] => replicas.map(({ engine }) => engine?.lineage ?? null).filter(Boolean);
/** Returns each replica's feature level, and whether it has an access policy. */
const firstStates = ({ replicas }: TestCluster): unknown[] =>
  replicas.map(({ engine }) => [engine?.status().featureLevel, (engine?.policyZxid ?? 0) > 0]);

test.each([1, 3])('%i empty replicas wait for one initialization, and wait again after all data is lost', (count) => {
  const cluster = new TestCluster(count, { form: false });
  cluster.start();
  cluster.clock.run(60_000);
  expect(lineages(cluster)).toEqual([]);
  expect(cluster.replica(1).logLines.join()).toMatch(/`grove init`.*grove-replica recover/);
  expect(cluster.replica(count).engine?.initialize()).toBeNull();
  cluster.untilReady();
  expect(new TestClient(cluster).open(1).do(create('/a')).code).toBe(0);
  expect(cluster.replica(1).engine?.initialize()).toMatch(/already belongs/);
  cluster.assertHealthy();

  for (const replica of cluster.replicas) replica.crash();
  for (const replica of [...cluster.replicas]) cluster.replaced(replica).start();
  cluster.clock.run(60_000);
  expect(lineages(cluster)).toEqual([]);
});

test('replicas that lost their data refuse an initialization while a peer has data', () => {
  const cluster = new TestCluster(3, { form: false });
  cluster.start();
  cluster.clock.run(1_000);
  cluster.replica(1).engine?.initialize();
  cluster.untilReady();
  for (const id of [1, 2]) {
    cluster.replica(id).crash();
    cluster.replaced(cluster.replica(id)).start();
  }
  cluster.clock.run(1_000);
  expect(cluster.replica(1).engine?.initialize()).toMatch(/has found one/);
});

test.each([
  [{ joinsOnly: true }, /--join/],
  [{ joinsOnly: true, isPod: true }, /StatefulSet/],
  [{ startsClosed: true }, /needs a superuser/],
])('replicas with %j refuse an initialization', (options, reason) => {
  const cluster = new TestCluster(3, { form: false, ...options });
  cluster.start();
  cluster.clock.run(1_000);
  expect(cluster.replica(1).engine?.initialize()).toMatch(reason);
  cluster.clock.run(10_000);
  expect(lineages(cluster)).toEqual([]);
});

test.each([false, true])('no cluster is bootstrapped while one member has --join, if --form is %s for the others', (form) => {
  const cluster = new TestCluster(3, { form });
  cluster.replica(3).overrides = { joinsOnly: true };
  cluster.start();
  cluster.clock.run(1_000);
  expect(cluster.replica(1).engine?.initialize()).toMatch(/^replica 3 has --join/);
  cluster.clock.run(5_000);
  expect(lineages(cluster)).toEqual([]);
});

const listing = (...ids: number[]): Partial<EngineOptions> => ({ initialMembers: ids.map((id) => member(id)) });

describe.each<[string, Partial<EngineOptions>, RegExp]>([
  ['lists only itself', listing(1), /different --members: (1=r1:7420 and 1=r1:7420,2=r2:7420,3=r3:7420|.* and 1=r1:7420\.)/],
  ['omits a member', listing(1, 2), /different --members/],
  ['has another address', { initialMembers: [member(1), member(2), member(3, 'other')] }, /3=other:7420/],
  ['lacks client TLS', { startsClosed: false }, /replica 1 lacks client TLS/],
  ['has no superuser', { superuserX509: '' }, /different --superuser-x509/],
  ['has a password too', { superuserDigest: 'super:D/InIHSb7yEEbrWz8b9l71RjZJU=' }, /different --superuser-digest/],
])('if replica 1 %s', (_, overrides, difference) => {
  test('it names the difference, no replica bootstraps, and a restart with the right settings helps', () => {
    const cluster = new TestCluster(3, SECURE);
    cluster.replica(1).overrides = overrides;
    cluster.start();
    cluster.clock.run(200);
    expect(cluster.replica(1).engine?.initialize()).toMatch(difference);
    for (const id of [2, 3]) cluster.replica(id).engine?.initialize();
    cluster.clock.run(5_000);
    expect(lineages(cluster)).toEqual([]);

    cluster.replica(1).crash();
    cluster.replica(1).overrides = {};
    cluster.replica(1).start();
    cluster.clock.run(200);
    cluster.replica(1).engine?.initialize();
    cluster.untilReady();
    expect(firstStates(cluster)).toEqual(Array(3).fill([FEATURE_LEVEL_NEWEST, true]));
  });
});

test('a replica with --form does not bootstrap an open cluster with replicas that would start closed', () => {
  const cluster = new TestCluster(3, SECURE);
  cluster.replica(1).overrides = { form: true, startsClosed: false };
  cluster.start();
  cluster.clock.run(5_000);
  expect(lineages(cluster)).toEqual([]);
  expect(cluster.replica(1).logLines.join()).toContain('replica 1 lacks client TLS or has --form');
});

test('the first pod waits for a pod that differs in its security settings, but not in the pods that it contacts', () => {
  const cluster = new TestCluster(4, { ...SECURE, ...listing(1, 2, 3), isPod: true, joinsOnly: true });
  const last = cluster.replica(4);
  last.overrides = { ...listing(1, 2, 3, 4), startsClosed: false };
  cluster.replica(1).start();
  cluster.clock.run(200);
  expect(cluster.replica(1).engine?.initialize(last.overrides.initialMembers)).toBeNull();
  for (const id of [2, 3, 4]) cluster.replica(id).start();
  cluster.clock.run(5_000);
  expect(lineages(cluster)).toEqual([]);
  last.crash();
  last.overrides = listing(1, 2, 3, 4);
  last.start();
  cluster.untilReady();
  expect(firstStates(cluster)).toEqual(Array(4).fill([FEATURE_LEVEL_NEWEST, true]));
});

test.each(['has --join', 'has stopped'])('an unlisted replica prevents no bootstrap if it %s', (state) => {
  const cluster = new TestCluster(2, { form: false });
  cluster.replica(1).overrides = listing(1);
  cluster.replica(2).overrides = { joinsOnly: state === 'has --join' };
  cluster.start();
  cluster.clock.run(200);
  if (state === 'has stopped') cluster.replica(2).crash();
  cluster.clock.run(3_000);
  expect(cluster.replica(1).engine?.initialize(undefined, [1, 2])).toMatch(/^replica 2 is running, but --members of replica 1 omits it/);
  expect(cluster.replica(1).engine?.initialize(undefined, [1])).toBeNull();
  cluster.clock.until(() => cluster.replica(1).engine?.isReady === true);
});

test.each([true, false])('no crash or change of settings after an initialization changes its level, or closed: %s', (startsClosed) => {
  let kept = 0;
  for (let crashAtMs = 0; crashAtMs < 400; crashAtMs += crashAtMs < 2 ? 0.25 : crashAtMs < 16 ? 1 : 24) {
    const cluster = new TestCluster(3, { ...SECURE, startsClosed });
    cluster.start();
    cluster.clock.run(200);
    expect(cluster.replica(1).engine?.initialize()).toBeNull();
    cluster.clock.run(crashAtMs);
    for (const replica of cluster.replicas) {
      replica.crash();
      replica.overrides = { startsClosed: !startsClosed };
    }
    cluster.start();
    cluster.clock.run(200);
    // If the crash came before the decision was durable, there is no cluster, and the next initialization decides anew.
    const isKept = lineages(cluster).length > 0;
    if (isKept) kept += 1;
    else expect(cluster.replica(2).engine?.initialize()).toBeNull();
    cluster.untilReady();
    const states = Array(3).fill([FEATURE_LEVEL_NEWEST, isKept === startsClosed]);
    expect({ crashAtMs, states: firstStates(cluster) }).toEqual({ crashAtMs, states });
    cluster.assertHealthy();
  }
  expect(kept).toBeGreaterThan(30);
});

test('an existing open cluster stays open when its replicas get TLS', () => {
  const cluster = TestCluster.started(3);
  for (const replica of cluster.replicas) {
    replica.crash();
    replica.overrides = SECURE;
  }
  cluster.start();
  cluster.untilReady();
  expect(new TestClient(cluster).open(1).do(create('/a')).code).toBe(0);
});

test('a peer with other initial members is logged once, and the wait for the missing ones ever more rarely', () => {
  const cluster = new TestCluster(3);
  const first = cluster.replica(1);
  cluster.replica(2).overrides = { initialMembers: [member(1), member(2, 'elsewhere'), member(3)] };
  first.start();
  cluster.replica(2).start();
  cluster.clock.run(100_000);
  const linesWith = (text: string): string[] => first.logLines.filter((line) => line.includes(text));
  expect(linesWith('different --members')).toEqual([expect.stringContaining('2=r2:7420,3=r3:7420 and 1=r1:7420,2=elsewhere:7420')]);
  expect(linesWith('peers not seen yet: 3')).toHaveLength(4);
});

test.each([
  [[1, 2], ['"withData":"3","empty":"1, 2"']],
  [[1], []],
])('if replicas %j of three have lost their data and there is no leader, the log names the cause only if it is final', (lost, expected) => {
  const cluster = TestCluster.started(3);
  for (const replica of cluster.replicas) replica.crash();
  for (const id of lost) cluster.replaced(cluster.replica(id)).start();
  cluster.replica(3).start();
  cluster.clock.run(6_000);
  const lines = cluster.replica(1).logLines.filter((line) => line.includes('grove-replica recover'));
  expect(lines).toEqual(expected.map((text): unknown => expect.stringContaining(text)));
});
