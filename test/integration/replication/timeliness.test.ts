/** Slow disks and links, as the clients that start at the impaired replica see them. Replicas and clients have their default settings. */
import { connect as connectTcp } from 'node:net';
import { connect } from '@grove/typescript';
import { TestConnection } from '@grove/zookeeper-wire/testing/test-connection';
import { linksBetween } from '../../chaos/network';
import { PEER_ROUTE, ProxiedNetwork } from '../../chaos/proxied-network';
import { FaultProxy } from '../../cluster/fault-proxy';
import { GroveCluster } from '../../cluster/grove-cluster';
import { groveProcess } from '../../cluster/grove-command';
import { LockHolder } from '../../cluster/lock-holder';
import { buildShim, clearFault, delaySyncs, shimEnvironment, shimFiles } from '../../cluster/power-loss';
import { StallProbe } from '../../cluster/stall-probe';
import { OVERLAP_MS, stallsOf, TIMELINESS_MS, timelinessViolations } from '../../cluster/stalls';
import { pause, until } from '../../cluster/until';

const SESSION_TIMEOUT_MS = 10_000;
const WAIT_MS = 30_000;
const MEGABIT = 1_000;
/** A client that is sent to another replica waits at least this long. */
const EVICTION_MS = 1_200;
const shim = buildShim();
const withShim = shim === null ? test.skip : test.concurrent;

interface Scene {
  readonly cluster: GroveCluster;
  readonly network: ProxiedNetwork;
  readonly leader: number;
  readonly followers: readonly [number, number];
  /** Delays each sync of the replicas by `ms`. Returns a function that ends the fault. */
  readonly slowDisks: (ids: readonly number[], ms: number) => () => void;
  /** Closes the resource at the end of the test. */
  readonly owned: <T extends { close(): unknown }>(resource: T) => T;
}

/** With `proxied`, the peer connections go through `network`, which runs in this process and so adds its delays to theirs. */
async function withScene(peers: 'direct' | 'proxied', body: (scene: Scene) => Promise<void>): Promise<void> {
  const network = new ProxiedNetwork();
  const cluster = await GroveCluster.make({
    name: 'timeliness',
    zooKeeper: true,
    nodeArgs: peers === 'proxied' ? ['--require', PEER_ROUTE] : [],
    envOf: (dataDir, id) => ({ ...network.environment(id), ...(shim !== null && shimEnvironment(shim, shimFiles(dataDir))) }),
  });
  const resources: { close(): unknown }[] = [];
  const slowDisks: Scene['slowDisks'] = (ids, ms) => {
    const disks = ids.map((id) => shimFiles(cluster.dataDirectory(id)));
    for (const disk of disks) delaySyncs(disk, ms);
    return () => disks.forEach(clearFault);
  };
  let keepData = true;
  try {
    await network.start(cluster);
    cluster.startAll();
    await cluster.waitReady();
    const leader = await cluster.leader();
    const [first = 0, second = 0] = cluster.ids.filter((id) => id !== leader);
    const owned: Scene['owned'] = (resource) => {
      resources.push(resource);
      return resource;
    };
    await body({ cluster, network, leader, followers: [first, second], slowDisks, owned });
    keepData = false;
  } finally {
    await Promise.allSettled(resources.map(async (resource) => await resource.close()));
    await cluster.close({ keepData });
    await network.close();
  }
}

async function startProbe({ cluster, owned }: Scene, impaired: number, bytesPerSecond = 0): Promise<StallProbe> {
  const healthyEndpoints = cluster.endpoints(cluster.ids.filter((id) => id !== impaired));
  const endpoints = [cluster.endpoint(impaired), ...healthyEndpoints];
  return owned(await StallProbe.start({ root: '/probe', endpoints, healthyEndpoints, bytesPerSecond }));
}

/** Checks P13 and P14 for the first `ms` of a fault, and that the impaired replica is unready until the fault is healed. */
async function expectClientsToMove({ cluster }: Scene, probe: StallProbe, impaired: number, ms: number, heal: () => void): Promise<void> {
  await pause(ms);
  const result = probe.result();
  const { status } = await fetch(cluster.httpUrl(impaired, '/readyz'));
  heal();
  expect({ violations: timelinessViolations(result), status }).toEqual({ violations: [], status: 503 });
  await cluster.waitReady([impaired]);
}

/** An idle ZooKeeper client. Like the real ones, it pings after a third of its timeout, and gives up after two thirds without a response. */
async function idleZooKeeperClient(endpoint: string): Promise<{ isConnected(): boolean; close(): void }> {
  const [host = '', port = ''] = endpoint.split(':');
  const socket = connectTcp(Number(port), host).on('error', () => undefined);
  const client = new TestConnection((bytes) => socket.write(bytes));
  const silence = setTimeout(() => socket.destroy(), (SESSION_TIMEOUT_MS * 2) / 3);
  socket.on('data', (piece: Buffer) => {
    silence.refresh();
    client.take(piece);
  });
  await client.connect({ timeoutMs: SESSION_TIMEOUT_MS });
  const pings = setInterval(() => void client.request({ type: 'ping' }).catch(() => undefined), SESSION_TIMEOUT_MS / 3);
  socket.on('close', () => {
    clearTimeout(silence);
    clearInterval(pings);
  });
  return { isConnected: () => !socket.destroyed, close: () => socket.destroy() };
}

test.concurrent('P14: sessions survive if all replicas freeze for longer than the session timeout', () =>
  withScene('direct', async ({ cluster, leader, followers, owned }) => {
    const proxies = await Promise.all(cluster.endpoints().map(async (endpoint) => owned(await FaultProxy.start(endpoint))));
    const holders = await Promise.all(proxies.map(async ({ endpoint }, n) => owned(await LockHolder.start(`/lock-${n}`, [endpoint]))));
    // Keep the clients away until after the freeze, as their reconnect backoff can. Otherwise queued pings would renew the sessions at once.
    for (const proxy of proxies) proxy.refuse(true);
    await pause(500);
    for (const id of cluster.ids) cluster.pause(id);
    await pause(1.5 * SESSION_TIMEOUT_MS);
    // The leader wakes up first, so that it is still the leader when its overdue timers run.
    for (const id of [leader, ...followers]) cluster.resume(id);
    await pause(1_000);
    for (const proxy of proxies) proxy.refuse(false);
    await until('no session is suspended', WAIT_MS, () => holders.every(({ client }) => client.state !== 'SUSPENDED'));
    // The holders could not renew their locks during the freeze, so they have given them up.
    await Promise.all(holders.map((holder) => holder.release()));
    // An expiry that was proposed on waking up would commit before these writes.
    for (const { client } of holders) await client.create('/alive-', '', { ephemeral: true, sequential: true });
    expect(holders.map(({ client }) => client.state)).toEqual(['CONNECTED', 'CONNECTED', 'CONNECTED']);
  }));

test.concurrent('a session expires on time if its client dies together with its follower', () =>
  withScene('direct', async ({ cluster, leader, followers: [follower], owned }) => {
    const observer = owned(await connect({ endpoints: [cluster.endpoint(leader)] }));
    const proxy = owned(await FaultProxy.start(cluster.endpoint(follower)));
    const client = await connect({ endpoints: [proxy.endpoint] });
    owned({ close: () => client.close(0) });
    await client.create('/ephemeral', '', { ephemeral: true });
    const startMs = performance.now();
    await cluster.kill(follower);
    proxy.refuse(true);
    await until('the session expires', WAIT_MS, async () => (await observer.exists('/ephemeral')) === null);
    expect(performance.now() - startMs).toBeGreaterThan(0.9 * SESSION_TIMEOUT_MS);
    expect(performance.now() - startMs).toBeLessThan(SESSION_TIMEOUT_MS + TIMELINESS_MS);
  }));

withShim('P14: idle ZooKeeper clients stay connected, and no client moves, if all disks stall for 6 s (needs a C compiler)', () =>
  withScene('direct', async (scene) => {
    const { cluster, owned } = scene;
    const clients = await Promise.all(cluster.zooKeeperEndpoints().map(async (endpoint) => owned(await idleZooKeeperClient(endpoint))));
    const probe = await startProbe(scene, scene.followers[0]);
    await pause(6_000).finally(scene.slowDisks(cluster.ids, Infinity));
    await pause(1_500);
    const result = probe.result();
    expect(clients.map((client) => client.isConnected())).toEqual([true, true, true]);
    expect(result).toMatchObject({ disconnected: 0, sessionsLost: 0, locksLost: [] });
    expect(stallsOf(result).writeMs).toBeGreaterThan(5_000);
    expect(result.writes.filter(({ zxid, doneMs }) => zxid > 0 && doneMs > result.endMs - 1_500)).not.toEqual([]);
  }),
);

withShim.each([
  ['follower', 'takes 3 s per sync', 3_000],
  ['leader', 'hangs', Infinity],
] as const)('P13: clients stay at a %s whose disk %s, and do not wait for it (needs a C compiler)', (role, _, syncMs) =>
  withScene('direct', async (scene) => {
    const impaired = role === 'leader' ? scene.leader : scene.followers[0];
    const probe = await startProbe(scene, impaired);
    const heal = scene.slowDisks([impaired], syncMs);
    await pause(TIMELINESS_MS + 1_000);
    const result = probe.result();
    const { status } = await fetch(scene.cluster.httpUrl(impaired, '/readyz'));
    heal();
    const violations = timelinessViolations(result, EVICTION_MS);
    expect({ violations, disconnected: result.disconnected, status }).toEqual({ violations: [], disconnected: 0, status: 200 });
  }),
);

withShim('P13, P14: clients leave a follower whose disk hangs before `grove leader transfer` (needs a C compiler)', () =>
  withScene('direct', async (scene) => {
    const [impaired, successor] = scene.followers;
    const probe = await startProbe(scene, impaired);
    const heal = scene.slowDisks([impaired], Infinity);
    const transfer = await groveProcess(scene.cluster.endpoints([scene.leader, successor]), 'leader', 'transfer', String(successor));
    expect(transfer).toMatchObject({ code: 0 });
    await expectClientsToMove(scene, probe, impaired, TIMELINESS_MS + 1_000, heal);
  }),
);

// The first pause causes an election, whose term the replica cannot store. Later pauses interrupt its grace period.
withShim('P13, P14: clients leave a leader whose disk hangs and that keeps freezing (needs a C compiler)', () =>
  withScene('direct', async (scene) => {
    const { cluster, leader } = scene;
    const probe = await startProbe(scene, leader);
    const heal = scene.slowDisks([leader], Infinity);
    for (let pauses = 0; pauses < 5; pauses++) {
      cluster.pause(leader);
      await pause(1_200);
      cluster.resume(leader);
      await pause(120);
    }
    const result = probe.result();
    heal();
    const violations = timelinessViolations(result, TIMELINESS_MS, OVERLAP_MS);
    expect({ violations, disconnected: result.disconnected }).toEqual({ violations: [], disconnected: 3 });
  }),
);

// The proxied tests run last and alone. If another test held up this process, all of their peer links would stall and cause an election.

test('a 1 MB write crosses 1 Mbit/s peer links once, without an election', () =>
  withScene('proxied', async ({ cluster, network, leader, followers, owned }) => {
    const client = owned(await connect({ endpoints: cluster.endpoints([leader, ...followers]), shuffleEndpoints: false }));
    const { term } = await cluster.status(leader);
    for (const link of [...linksBetween([leader], followers), ...linksBetween([followers[0]], [followers[1]])])
      network.slowLink(link, MEGABIT);
    // The transfer takes 8 s, so a second one would not fit.
    await client.create('/large', Buffer.alloc(1_000_000, 'x'), { signal: AbortSignal.timeout(13_000) });
    expect((await cluster.statuses()).map((status) => status.term)).toEqual([term, term, term]);
  }));

test('P13, P14: clients leave a follower that receives 1 Mbit/s while 200 KB/s are written', () =>
  withScene('proxied', async (scene) => {
    const [follower] = scene.followers;
    const probe = await startProbe(scene, follower, 200_000);
    // The follower falls behind by 3 s in 8 s.
    await expectClientsToMove(scene, probe, follower, 9_000, scene.network.slowLink([scene.leader, follower], MEGABIT));
  }));
