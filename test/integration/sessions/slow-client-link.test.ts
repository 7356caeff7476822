import { connect as connectTcp } from 'node:net';
import { connect, watchStream, writeOnce, type GroveClient, type SessionState } from '@grove/typescript';
import { TestConnection } from '@grove/zookeeper-wire/testing/test-connection';
import { FaultProxy } from '../../cluster/fault-proxy';
import type { GroveCluster } from '../../cluster/grove-cluster';
import { pause, until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

const ZOOKEEPER_TIMEOUT_MS = 6_000;
const LINK_KBIT_PER_S = 1_000;
/** Needs 8 s on the link, which is longer than a lock is valid with the default session timeout. */
const LARGE = Buffer.alloc(1_000_000, 1);

/** Runs `work` through a slow link of its own. */
async function overSlowLink<T>(target: string, work: (proxy: FaultProxy) => Promise<T>): Promise<T> {
  const proxy = await FaultProxy.start(target);
  proxy.toClient.limit(LINK_KBIT_PER_S);
  proxy.toServer.limit(LINK_KBIT_PER_S);
  return work(proxy).finally(() => proxy.close());
}

/** Returns the state changes of a session during `work`. */
function statesDuring(cluster: GroveCluster, work: (client: GroveClient) => Promise<unknown>): Promise<SessionState[]> {
  return overSlowLink(cluster.endpoint(1), async ({ endpoint }) => {
    await using client = await connect({ endpoints: [endpoint] });
    const states: SessionState[] = [];
    client.onState((state) => states.push(state));
    await work(client);
    return [...states];
  });
}

/** Pipelines more reads than the replica buffers, keeps pinging, and returns the error codes of the replies. */
function readAsZooKeeperClient(cluster: GroveCluster): Promise<(number | undefined)[]> {
  return overSlowLink(cluster.zooKeeperEndpoints()[0] ?? '', async (proxy) => {
    const socket = connectTcp(proxy.port, '127.0.0.1');
    const client = new TestConnection((bytes) => socket.write(bytes));
    socket.on('data', (piece: Buffer) => client.take(piece));
    socket.on('error', () => undefined).on('close', () => client.closed());
    await client.connect({ timeoutMs: ZOOKEEPER_TIMEOUT_MS });
    const replies = client.requests(Array.from({ length: 20 }, () => ({ type: 'getData', path: '/large', watch: false }) as const));
    for (let second = 0; second < 8; second += 1) {
      await pause(1_000);
      void client.request({ type: 'ping' });
    }
    proxy.toClient.limit(Infinity);
    return (await Promise.all(replies)).map((reply) => reply?.error);
  });
}

test('P14 clients keep their sessions while large events, responses and writes cross a slow link', async () => {
  await withCluster({ name: 'slow-client-link', replicas: 1, zooKeeper: true, stableLeader: true }, async (cluster) => {
    await using writer = await connect({ endpoints: cluster.endpoints() });
    for (const path of ['/large', '/session-event', '/stream-event']) await writer.create(path, LARGE);
    const [read, write, event, streamed, unary, zooKeeper] = await Promise.all([
      statesDuring(cluster, (client) => client.getData('/large')),
      statesDuring(cluster, (client) => client.create('/written', LARGE)),
      statesDuring(cluster, async (client) => {
        let hasEvent = false;
        await client.addWatch('/session-event', () => (hasEvent = true), { withData: true });
        await writer.setData('/session-event', LARGE);
        await until('the event arrives', 30_000, () => hasEvent);
      }),
      overSlowLink(cluster.endpoint(1), async ({ endpoint }) => {
        await using stream = watchStream('/stream-event', { endpoints: [endpoint], withData: true, giveUpAfterMs: 5_000 });
        await stream.live();
        await writer.setData('/stream-event', LARGE);
        return (await stream.next()).value?.data?.length;
      }),
      overSlowLink(cluster.endpoint(1), ({ endpoint }) => writeOnce([endpoint], { type: 'put', path: '/unary', data: LARGE })),
      readAsZooKeeperClient(cluster),
    ]);
    expect({ read, write, event, streamed }).toEqual({ read: [], write: [], event: [], streamed: LARGE.length });
    expect(unary.zxid).toBeGreaterThan(0);
    expect(zooKeeper).toEqual(Array.from({ length: 20 }, () => 0));
  });
});

test('P13 a unary write leaves a frozen replica early, and a watch stream skips a second one', async () => {
  await withCluster({ name: 'frozen-unary', replicas: 1, stableLeader: true }, async (cluster) => {
    await overSlowLink(cluster.endpoint(1), async (proxy) => {
      const second = await FaultProxy.start(cluster.endpoint(1), { toClient: proxy.toClient });
      const port = cluster.endpoint(1).split(':')[1] ?? '';
      const endpoints = [proxy.endpoint, second.endpoint, cluster.endpoint(1), `localhost:${port}`];
      await using stream = watchStream('/a', { endpoints });
      await stream.live();
      const failures: string[] = [];
      stream.onContact = (failure) => failure !== null && failures.push(failure.message);
      proxy.toClient.limit(0);
      const write = { type: 'put', path: '/a', data: 'x' } as const;
      const result = writeOnce([proxy.endpoint, cluster.endpoint(1)], write, { attemptTimeoutMs: 20_000, timeoutMs: 10_000 });
      await expect(result).resolves.toMatchObject({ result: { type: 'put' } });
      await stream.next().finally(() => second.close());
      // Only the first replica has failed the stream. An attempt on the second would be another failure.
      expect(failures).toEqual([expect.stringContaining(proxy.endpoint)]);
    });
  });
});
