import { ErrorCode, encodeOperation, type Stat } from '@grove/wire';
import { GroveClient } from './client';
import { nodeClock } from './node-clock';
import { SessionCore, TransactionListener, defaultSessionOptions } from './session';
import { FakeTransport } from './testing/fake-replica';

const stat: Stat = {
  czxid: 1,
  mzxid: 1,
  pzxid: 1,
  ctimeMs: 0,
  mtimeMs: 0,
  version: 0,
  cversion: 0,
  aversion: 0,
  kind: 'persistent',
  ownerSessionId: 0,
  ttlMs: 0,
  dataLength: 1,
  numChildren: 0,
};
const DATA_CHANGED = 3;
const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** Runs `work` with a client on a fake transport, so that the test controls which frames the client receives. */
async function withFrames(work: (client: GroveClient, transport: FakeTransport, core: SessionCore) => Promise<void>): Promise<void> {
  const transport = new FakeTransport();
  const core = new SessionCore(
    { ...defaultSessionOptions, endpoints: ['a:1'] },
    { clock: nodeClock, transport, random: { next: () => 0.5 } },
  );
  core.start();
  transport.last.started({ timeoutMs: 60_000 }).flush();
  try {
    await work(new GroveClient(core, { endpoints: [] }), transport, core);
  } finally {
    core.abandon();
  }
}

/** Wraps a promise in `levels` nested async functions. Each level delays the code that awaits the result. */
async function wrapped<T>(value: Promise<T>, levels: number): Promise<T> {
  return levels === 0 ? value : await wrapped(value, levels - 1);
}

async function watching(client: GroveClient, transport: FakeTransport, onEvent: (zxid: number) => void): Promise<void> {
  const adding = client.addWatch('/a', ({ zxid }) => onEvent(zxid));
  await turn();
  transport.last.answer(transport.last.requests[0], 10, { type: 'addWatch' }).flush();
  await adding;
}

test.each(['COMPACTED', 'SESSIONEXPIRED'] as const)('a watch without onLost that ends with %s emits a warning', async (name) => {
  const warn = jest.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
  await withFrames(async (client, transport) => {
    await watching(client, transport, () => undefined);
    const { last: first } = transport;
    first.break();
    while (transport.last === first) await turn();
    const { last } = transport;
    last.started({ timeoutMs: 60_000 }).flush();
    await turn();
    (name === 'COMPACTED' ? last.answer(last.requests[0], 30, undefined, ErrorCode[name]) : last.ended(ErrorCode[name])).flush();
    await turn();
  });
  expect(warn.mock.calls).toEqual([[expect.stringContaining(`${name}: /a`)]]);
  warn.mockRestore();
});

describe('zxid order under await', () => {
  test('a cache invalidated by a watch never keeps a stale value', async () => {
    await withFrames(async (client, transport) => {
      let cache: string | null = null;
      await watching(client, transport, () => (cache = null));
      const reading = (async () => {
        cache = Buffer.from((await client.getData('/a')).data).toString();
      })();
      await turn();
      const { last } = transport;
      last
        .answer(last.requests[1], 20, { type: 'getData', data: Buffer.from('old'), stat })
        .event(DATA_CHANGED, '/a', 21)
        .flush();
      await reading;
      await turn();
      expect(cache).toBeNull();
    });
  });

  test.each([0, 1, 7])('orders responses and events across frames through %i levels of async wrappers', async (levels) => {
    await withFrames(async (client, transport, core) => {
      const seen: number[] = [];
      await watching(client, transport, (zxid) => {
        // Promise continuations started by one event must also run before the next event is delivered.
        void wrapped(Promise.resolve(zxid), levels).then((each) => seen.push(each));
      });
      const done = [
        wrapped(client.getData('/a'), levels).then(({ zxid }) => seen.push(zxid)),
        wrapped(client.setData('/a', Buffer.from('x')), levels).then(({ zxid }) => seen.push(zxid)),
        wrapped(client.getChildrenPages('/a').next(), levels).then(({ value }) => seen.push(value?.zxid ?? 0)),
        wrapped(client.sync('/a'), levels).then(({ zxid }) => seen.push(zxid)),
      ];
      core.submit('sync', false, encodeOperation({ type: 'sync', path: '/' }), 0, 0, ({ zxid }) => seen.push(zxid));
      await turn();
      const { last } = transport;
      const [, first, second, third, fourth, fifth] = last.requests;
      last
        .event(DATA_CHANGED, '/a', 20)
        .event(DATA_CHANGED, '/a', 21)
        .answer(first, 22, { type: 'getData', data: Buffer.from('x'), stat })
        .answer(second, 23, { type: 'setData', stat })
        .event(DATA_CHANGED, '/a', 24)
        .flush();
      last
        .answer(third, 25, { type: 'getChildren', children: [], stat })
        .answer(fourth, 26, { type: 'sync' })
        .answer(fifth, 27, { type: 'sync' })
        .event(DATA_CHANGED, '/a', 28)
        .flush();
      await Promise.all(done);
      await turn();
      expect(seen).toEqual([20, 21, 22, 23, 24, 25, 26, 27, 28]);
    });
  });

  test.each([
    [true, [20, 21, 'continuation', 22, 'continuation']],
    [false, [20, 21, 22, 'continuation', 'continuation']],
  ])('waits for the continuations of an internal listener only if it is observed (%p)', async (isObserved, expected) => {
    await withFrames(async (client, { last }, core) => {
      const seen: unknown[] = [];
      const onEvent = new TransactionListener(
        ([event]) => {
          seen.push(event?.zxid);
          queueMicrotask(() => seen.push('continuation'));
        },
        () => isObserved,
      );
      core.watches.addPersistent('/a', false, { onEvent, onLost: () => undefined });
      void client.sync('/a').then(({ zxid }) => seen.push(zxid));
      await turn();
      last.answer(last.requests[0], 20, { type: 'sync' }).event(DATA_CHANGED, '/a', 21).event(DATA_CHANGED, '/a', 22).flush();
      await turn();
      expect(seen).toEqual(expected);
    });
  });

  test('an event that an internal listener shares with the application has accessors', async () => {
    await withFrames(async (_client, { last }, core) => {
      const seen: unknown[] = [];
      const ignore = (): void => undefined;
      core.watches.addPersistent('/a/b', true, { onEvent: new TransactionListener(ignore, () => false), onLost: ignore });
      for (const path of ['/a', '/', '/a/b/cd', '/a/b/c', '/x'])
        core.watches.addPersistent(path, true, { onEvent: ({ text }) => seen.push(`${path} ${text}`), onLost: ignore });
      last.event(DATA_CHANGED, '/a/b/cd', 21, { data: Buffer.from('v') }).flush();
      await turn();
      expect(seen).toEqual(['/a/b/cd v', '/a v', '/ v']);
    });
  });

  test('completes a transaction that spans frames and connections only after its last event', async () => {
    await withFrames(async (_client, transport, core) => {
      const seen: string[] = [];
      const onEvent = new TransactionListener(
        (events) => seen.push(events.map(({ path }) => path).join()),
        () => false,
      );
      core.watches.addPersistent('/', true, { onEvent, onLost: () => undefined });
      const cursor = Uint8Array.of(1);
      const { last: first } = transport;
      first.event(DATA_CHANGED, '/a', 20).event(DATA_CHANGED, '/b', 20).event(DATA_CHANGED, '/c', 21, { cursor }).flush();
      expect([seen, first.pings.length]).toEqual([['/a,/b'], 1]);
      first.pong(21, 0).flush();
      first.event(DATA_CHANGED, '/d', 22, { cursor }).pong(21, 0).flush().break();
      while (transport.last === first) await turn();
      const { last } = transport;
      last.started({ timeoutMs: 60_000, zxid: 22 }).flush();
      await turn();
      last.event(DATA_CHANGED, '/e', 22).flush();
      expect([seen, core.isCaughtUp]).toEqual([['/a,/b', '/c'], false]);
      last.event(DATA_CHANGED, '/f', 22).answer(last.requests[0], 22, { type: 'setWatches' }).flush();
      expect([seen, core.isCaughtUp]).toEqual([['/a,/b', '/c', '/d,/e,/f'], true]);
    });
  });

  test('delivers a frame before handling the connection loss that follows it', async () => {
    await withFrames(async (client, transport) => {
      const reads = [client.getData('/a'), client.getData('/a')];
      await turn();
      const { last } = transport;
      for (const [index, request] of last.requests.entries()) {
        last.answer(request, 20 + index, { type: 'getData', data: Buffer.from('x'), stat });
      }
      last.flush();
      last.break();
      expect((await Promise.all(reads)).map(({ zxid }) => zxid)).toEqual([20, 21]);
    });
  });
});
