import { clientDrainedBytes } from '../api';
import { TestClient, create } from '../testing/test-client';
import { TestCluster } from '../testing/test-cluster';

const VALUE_BYTES = 100_000;
const WRITES = 240;

test('P7: a session that has missed more values than its backlog may hold gets them all, at the pace at which it reads', () => {
  const cluster = TestCluster.started(1, { valueHistoryMaxBytes: 64 * 2 ** 20 });
  const writer = new TestClient(cluster).open(1, 40_000);
  const relativeZxid = writer.do(create('/w')).zxid;
  const watch = { type: 'addWatch', path: '/w', mode: 'persistent', withData: true } as const;
  writer.do({ ...watch, path: '/other' });
  const write = (value: number): unknown =>
    writer.do({ type: 'setData', path: '/w', data: new Uint8Array(VALUE_BYTES).fill(value), version: null });
  for (let value = 0; value < WRITES; value += 1) write(value);

  const client = new TestClient(cluster);
  let [backlogBytes, backlogBytesMax] = [0, 0];
  const stream = cluster.replica(1).engine?.openStream({
    send: (frame) => {
      backlogBytes += frame.length;
      backlogBytesMax = Math.max(backlogBytesMax, backlogBytes);
      client.see(frame);
    },
    backlogBytes: () => backlogBytes,
    end: () => undefined,
  });
  if (stream === undefined) throw new Error('the replica is down');
  client.openOver(stream, 40_000);
  const none = { dataPaths: [], existsPaths: [], childPaths: [], persistentPaths: [], persistentRecursivePaths: [] };
  client.add({ type: 'setWatches', relativeZxid, ...none, persistentWatches: [{ watch }] });
  client.flush();
  cluster.clock.run(1_000);
  // Other sessions keep writing while the replay waits for its client.
  write(WRITES);
  for (let step = 0; step < 100 && client.answers.length === 0; step += 1) {
    backlogBytes = 0;
    stream.drained?.();
    cluster.clock.run(10);
  }
  expect(client.answers.map(({ code }) => code)).toEqual([0]);
  expect(client.details.map(({ data }) => data?.[0])).toEqual(Array.from({ length: WRITES + 1 }, (_, value) => value));
  expect(backlogBytesMax).toBeLessThan(2 * clientDrainedBytes + 2 * 2 ** 20);
});
