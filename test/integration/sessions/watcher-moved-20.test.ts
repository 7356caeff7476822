import { connect, watchStream, type GroveClient, type WatchEvent } from '@grove/typescript';
import { FaultProxy } from '../../cluster/fault-proxy';
import type { GroveCluster } from '../../cluster/grove-cluster';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

const ROUNDS = 20;
const CHANGES = 100_000;
const CHANGES_EACH_ROUND = CHANGES / ROUNDS;
const WRITERS = 2;
/** Number of in-flight changes per writer. */
const IN_FLIGHT = 400;
const PARENTS = 20;
const SESSION_TIMEOUT_MS = 20_000;

/** A change, as reported by a watch event or by the response to the write. */
type Change = Pick<WatchEvent, 'type' | 'path' | 'zxid'>;

describe(`a recursive watcher that is disconnected, loses its replica and fails over, ${ROUNDS} times`, () => {
  test(`S37 S39 receives each of ${CHANGES} changes once and in order, on both the session stream and a Watch stream`, async () => {
    await withCluster({ name: 'watcher-moved-20' }, async (cluster) => {
      const relays = await Promise.all(cluster.endpoints().map((endpoint) => FaultProxy.start(endpoint)));
      const writers = await Promise.all(
        Array.from({ length: WRITERS }, () => connect({ endpoints: cluster.endpoints(), sessionTimeoutMs: SESSION_TIMEOUT_MS })),
      );
      const [first] = writers;
      if (first === undefined) throw new Error('no session');
      await first.create('/tree', Buffer.alloc(0));
      for (let n = 0; n < PARENTS; n++) await first.create(`/tree/f${n}`, Buffer.alloc(0));

      const endpoints = relays.map((relay) => relay.endpoint);
      const watcher = await connect({ endpoints, sessionTimeoutMs: SESSION_TIMEOUT_MS });
      await watcher.sync();
      const observed: Change[] = [];
      const lost: string[] = [];
      watcher.onState((state) => {
        if (state === 'EXPIRED') lost.push('the watcher’s session expired');
      });
      await watcher.addWatch('/tree', (event) => observed.push(event), { recursive: true, onLost: (error) => lost.push(error.message) });
      const stream = watchStream('/tree', { endpoints, recursive: true, minZxid: watcher.lastZxid });
      await stream.live();
      const streamed: Change[] = [];
      const reading = (async () => {
        for await (const event of stream) streamed.push(event);
      })();
      // This promise is awaited below. The empty handler prevents an unhandled rejection in the meantime.
      reading.catch(() => undefined);

      const performed: Change[] = [];
      let running = -1;
      for (let round = 0; round < ROUNDS; round++) {
        // Inject the round's faults while its changes are in progress.
        const changes = Promise.all(writers.map((writer, n) => change(writer, n, CHANGES_EACH_ROUND / WRITERS, performed)));
        changes.catch(() => undefined);
        if (running >= 0) await cluster.waitReady([running]);
        running = await injectFaults(cluster, relays, watcher, endpoints, round);
        await changes;
      }
      await cluster.waitReady();

      expect(performed).toHaveLength(CHANGES);
      await until('the session receives all events', 30_000, () => observed.length >= CHANGES);
      await until('the Watch stream delivers all events', 30_000, () => streamed.length >= CHANGES);
      await stream.return();
      await reading;
      expect(lost).toEqual([]);
      performed.sort((one, other) => one.zxid - other.zxid);
      expectSame(observed, performed);
      expectSame(streamed, performed);
      await Promise.all([...writers, watcher].map((client) => client.close()));
      await Promise.all(relays.map((relay) => relay.close()));
      await cluster.waitSameDigest();
    });
  }, 180_000);
});

/**
 * Forces the watching client to fail over: drops its connection, kills the replica that it reconnects to, and in odd rounds also blocks
 * the next replica. Returns the ID of the killed replica, which is restarting.
 */
async function injectFaults(
  cluster: GroveCluster,
  relays: readonly FaultProxy[],
  watcher: GroveClient,
  endpoints: readonly string[],
  round: number,
): Promise<number> {
  const connectedReplica = (): Promise<number> =>
    until('the watcher is connected', 15_000, () => (watcher.endpoint === null ? null : endpoints.indexOf(watcher.endpoint) + 1));
  relays[(await connectedReplica()) - 1]?.disconnect();
  const victim = await connectedReplica();
  await cluster.kill(victim);
  cluster.startReplica(victim);
  const next = await until('the watcher has moved', 15_000, () => {
    const at = watcher.endpoint === null ? 0 : endpoints.indexOf(watcher.endpoint) + 1;
    return at !== 0 && at !== victim ? at : null;
  });
  if (round % 2 === 0) return victim;
  const relay = relays[next - 1];
  relay?.refuse(true);
  await until('the watcher has moved on', 15_000, () => watcher.endpoint !== null && watcher.endpoint !== endpoints[next - 1]);
  relay?.refuse(false);
  return victim;
}

/** Creates, updates and deletes znodes, and records each change from its response. */
async function change(client: GroveClient, writer: number, count: number, performed: Change[]): Promise<void> {
  let begun = 0;
  const lane = async (): Promise<void> => {
    while (begun < count) {
      const n = begun++;
      // Some iterations create, update and delete one znode in sequence, which counts as three changes. The other iterations update a
      // parent znode.
      if (n + 3 <= count && n % 4 === 0) {
        begun += 2;
        const path = `/tree/f${n % PARENTS}/w${writer}-${performed.length}-${n}`;
        performed.push({ type: 'created', path, zxid: (await client.create(path, Buffer.from('x'))).zxid });
        performed.push({ type: 'dataChanged', path, zxid: (await client.setData(path, Buffer.from('y'))).zxid });
        performed.push({ type: 'deleted', path, zxid: (await client.delete(path)).zxid });
      } else {
        const path = `/tree/f${n % PARENTS}`;
        performed.push({ type: 'dataChanged', path, zxid: (await client.setData(path, Buffer.from('z'))).zxid });
      }
    }
  };
  await Promise.all(Array.from({ length: IN_FLIGHT }, lane));
}

/** Like `toEqual` on the two lists, but faster, and reports the first difference. */
function expectSame(observed: readonly Change[], performed: readonly Change[]): void {
  const at = performed.findIndex(
    ({ type, path, zxid }, n) => observed[n]?.type !== type || observed[n].path !== path || observed[n].zxid !== zxid,
  );
  if (at >= 0)
    expect({ at, events: observed.slice(Math.max(0, at - 2), at + 3).map(show) }).toEqual({
      at,
      events: performed.slice(Math.max(0, at - 2), at + 3).map(show),
    });
  expect(observed).toHaveLength(performed.length);
}

function show({ type, path, zxid }: Change): string {
  return `${type} ${path} ${zxid}`;
}
