import { ReadOvertakenError, connect, type GroveClient } from '@grove/typescript';
import { ClientNetwork } from '../../clients/conformance/client-network';
import { GroveCluster } from '../../cluster/grove-cluster';
import { until } from '../../cluster/until';

jest.setTimeout(60_000);

let cluster: GroveCluster;
let admin: GroveClient;
let network: ClientNetwork;
let client: GroveClient;
let markers = 0;

beforeAll(async () => {
  cluster = await GroveCluster.start({ name: 'overtaken-reads' });
  admin = await connect({ endpoints: cluster.endpoints() });
}, 60_000);

beforeEach(async () => {
  network = await ClientNetwork.start(cluster.endpoints());
  client = await connect({ endpoints: network.endpoints });
});

afterEach(async () => {
  await client.close();
  network.close();
});

afterAll(async () => {
  await admin.close();
  await cluster.close();
});

/** Sends `calls` and then a write, and loses their responses. After the write, `react` runs, and the client moves to another replica. */
async function overtake<T>(calls: () => Promise<T>, react: () => Promise<unknown>): Promise<T> {
  const marker = `/marker-${markers++}`;
  await client.sync();
  void network.loseResponseTo(marker);
  const results = Promise.all([client.exists(marker).catch(() => null), calls(), client.create(marker, '')]);
  await until('the write is applied', 10_000, async () => (await admin.exists(marker)) !== null);
  await react();
  network.cut();
  return (await results)[1];
}

/** Removes zxids, cursors and the order of lists. */
function normalized(value: unknown): unknown {
  if (Array.isArray(value)) return value.map((each) => JSON.stringify(normalized(each))).sort();
  if (value instanceof Uint8Array) return [...value];
  if (typeof value !== 'object' || value === null) return value;
  const entries = Object.entries(value).filter(([key]) => key !== 'zxid' && key !== 'cursor');
  return Object.fromEntries(entries.map(([key, field]) => [key, normalized(field)]));
}

test('P2: every kind of resent read returns what it would have returned before a later write', async () => {
  await admin.create('/kinds/a/deep', 'deep', { parents: true });
  await admin.create('/kinds/gone', 'gone');
  await admin.create('/kinds/null', null);
  await client.create('/kinds/own', '', { ephemeral: true });
  const reads = (): Promise<unknown[]> =>
    Promise.all([
      ...['/kinds', '/kinds/a', '/kinds/gone', '/kinds/null', '/kinds/new'].flatMap((path) =>
        [
          client.exists(path),
          client.getData(path),
          client.getChildren(path),
          client.getAcl(path),
          client.getAllChildrenNumber(path),
          client.getSubtree(path),
          client.getSubtree(path, { maxDepth: 1, withData: false }),
        ].map((read) => read.catch((error: unknown) => (error as Error).message.split(':')[0])),
      ),
      client.getEphemerals('/kinds/o'),
      client.multiRead([
        { type: 'getData', path: '/kinds/gone' },
        { type: 'getData', path: '/kinds/new' },
        { type: 'getData', path: '/kinds/a/deep' },
        { type: 'getChildren', path: '/kinds' },
      ]),
    ]);
  await client.sync();
  const before = await reads();
  const after = await overtake(reads, () =>
    Promise.all([
      admin.setData('/kinds/a', 'changed'),
      admin.setData('/kinds/null', 'changed'),
      admin.delete('/kinds/gone'),
      admin.delete('/kinds/own'),
      admin.create('/kinds/new', ''),
    ]),
  );
  expect(after.map(normalized)).toEqual(before.map(normalized));
});

test('P2: an unreadable znode outside the prefix does not fail a resent getEphemerals', async () => {
  await admin.create('/unreadable', '', { acl: [{ rights: 4, identity: { scheme: 'world', id: 'anyone' } }] });
  await client.create('/members/own', '', { ephemeral: true, parents: true });
  const { paths } = await overtake(
    () => client.getEphemerals('/members'),
    () => admin.delete('/members/own'),
  );
  expect(paths).toEqual(['/members/own']);
});

test('P4, P6: events and resent reads arrive in zxid order, and the watches that they set miss nothing', async () => {
  await admin.create('/watched', 'old');
  const seen: string[] = [];
  await client.sync();
  await client.addWatch('/watched', ({ text }) => seen.push(`restored ${text}`), { withData: true });
  await overtake(
    () =>
      Promise.all([
        client.addWatch('/watched', ({ type }) => seen.push(`added ${type}`)),
        client.getData('/watched', { watch: ({ type }) => seen.push(`once ${type}`) }).then(({ text }) => seen.push(`read ${text}`)),
      ]),
    () => admin.setData('/watched', 'new'),
  );
  await client.setData('/watched', 'last');
  await client.sync();
  expect(seen).toEqual(['read old', 'once dataChanged', 'restored new', 'added dataChanged', 'restored last', 'added dataChanged']);
});

test('P2: each read of a long pipeline returns the value between its neighbouring writes', async () => {
  await client.create('/pipeline', '0');
  const steps = Array.from({ length: 200 }, (_, step) => step);
  const values = await overtake(
    () => Promise.all(steps.map((step) => Promise.all([client.getData('/pipeline'), client.setData('/pipeline', String(step + 1))]))),
    () => Promise.resolve(),
  );
  expect(values.map(([{ text }]) => Number(text))).toEqual(steps);
});

test('independent tasks that read a hot counter and write elsewhere see no error across failovers', async () => {
  await admin.create('/counter', '0');
  await client.sync();
  await client.addWatch('/counter', () => undefined, { withData: true });
  const stop = new AbortController();
  const repeat = async (step: (count: number) => Promise<unknown>): Promise<void> => {
    for (let count = 1; !stop.signal.aborted; count += 1) await step(count);
  };
  const tasks = Promise.all([
    repeat((count) => admin.setData('/counter', String(count))),
    repeat(() => client.getData('/counter')),
    repeat(() => client.put('/elsewhere', '')),
  ]);
  try {
    for (let failover = 0; failover < 3; failover += 1) {
      const path = `/heartbeat-${failover}`;
      void network.loseResponseTo(path);
      const calls = Promise.all([client.exists(path), client.getData('/counter'), client.put(path, '')]);
      await until('the write is applied', 10_000, async () => (await admin.exists(path)) !== null);
      await admin.setData('/counter', 'changed');
      network.cut();
      const [, { stat }, written] = await calls;
      expect(stat.mzxid).toBeLessThan(written.stat.mzxid);
    }
  } finally {
    stop.abort();
    await tasks;
  }
});

// This test comes last, because each replica has no history for a moment after a purge.
test('a resent read fails if the history has been purged', async () => {
  await admin.create('/purged', 'old');
  const read = overtake(
    () => client.getData('/purged').catch((error: unknown) => error),
    async () => {
      // A purge can take so long that the client would leave its silent connection, and resend the read too early.
      network.partition();
      await admin.setData('/purged', 'new');
      await admin.history.purge();
      network.heal();
    },
  );
  expect(await read).toBeInstanceOf(ReadOvertakenError);
});
