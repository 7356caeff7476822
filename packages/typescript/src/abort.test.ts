import { getEventListeners } from 'node:events';
import { ErrorCode, type Stat } from '@grove/wire';
import { GroveClient } from './index';
import { scriptedSession } from './testing/fake-replica';

const stat = { czxid: 1, mzxid: 1, pzxid: 1, ctimeMs: 0, mtimeMs: 0, version: 0, cversion: 0, aversion: 0 };
const anyStat: Stat = { ...stat, kind: 'persistent', ownerSessionId: 0, ttlMs: 0, dataLength: 0, numChildren: 0 };
const dataResult = { type: 'getData', data: new Uint8Array(0), stat: anyStat } as const;
const reason = new Error('stop');

function setUp() {
  const { clock, transport, core } = scriptedSession({ endpoints: ['a:1', 'b:2'] });
  core.start();
  transport.last.started({ timeoutMs: 10_000 }).flush();
  const controller = new AbortController();
  /** Sends the queued requests, and describes all requests of the current connection. */
  const sent = (): string[] => {
    clock.runDeferred();
    return transport.last.requests.map(({ operation, sequence }) => `${operation.type} ${sequence}`);
  };
  const client = new GroveClient(core, { endpoints: [] });
  return { clock, transport, client, sent, signal: controller.signal, abort: () => controller.abort(reason) };
}

describe('an aborted call', () => {
  test('is never sent if it was still queued, and leaves no gap in the sequence numbers', async () => {
    const { client, sent, signal, abort } = setUp();
    void client.create('/a', '');
    const calls = [client.delete('/a', { signal }), client.getData('/a', { signal }), client.multi([], { signal })];
    void client.setData('/a', '');
    abort();
    for (const call of [...calls, client.sync('/', { signal })]) await expect(call).rejects.toBe(reason);
    expect(sent()).toEqual(['create 1', 'setData 2']);
  });

  test('P8: reports that a sent write may take effect, and resends that write but no aborted read', async () => {
    const { client, clock, transport, sent, signal, abort } = setUp();
    const [write, read] = [client.create('/a', '', { signal }), client.getData('/a', { signal })];
    void client.setData('/a', '');
    sent();
    abort();
    await expect(write).rejects.toMatchObject({ code: ErrorCode.OUTCOMEUNKNOWN, cause: reason });
    await expect(write).rejects.toThrow('may still take effect');
    await expect(read).rejects.toBe(reason);
    transport.last.break();
    clock.advance(1);
    transport.last.started().flush();
    expect(sent()).toEqual(['create 1', 'setData 2']);
  });

  test.each([
    ['removes its watch', false, ['getData 0', 'removeWatches 0']],
    ['keeps a watch that another call has requested', true, ['getData 0', 'getData 0']],
  ])('%s', async (_, isShared, expected) => {
    const { client, transport, sent, signal, abort } = setUp();
    const [aborted, other] = [jest.fn(), jest.fn()];
    const read = client.getData('/a', { signal, watch: aborted });
    if (isShared) void client.getData('/a', { watch: other });
    sent();
    abort();
    await expect(read).rejects.toBe(reason);
    for (const request of transport.last.requests) transport.last.answer(request, 10, dataResult);
    transport.last.event(3, '/a', 11).flush();
    expect(sent()).toEqual(expected);
    expect([aborted.mock.calls.length, other.mock.calls.length]).toEqual([0, Number(isShared)]);
  });

  test('removes its persistent watch', async () => {
    const { client, transport, sent, signal, abort } = setUp();
    const added = client.addWatch('/a', jest.fn(), { signal });
    sent();
    abort();
    await expect(added).rejects.toBe(reason);
    transport.last.answer(transport.last.requests[0], 10, { type: 'addWatch' }).flush();
    expect(sent()).toEqual(['addWatch 0', 'removeWatches 0']);
  });
});

test('calls share one listener on their signal, and remove it when they complete', async () => {
  const { client, transport, sent, signal } = setUp();
  const reads = Array.from({ length: 100 }, () => client.getData('/a', { signal }));
  expect(getEventListeners(signal, 'abort')).toHaveLength(1);
  sent();
  for (const request of transport.last.requests) transport.last.answer(request, 10, dataResult);
  transport.last.flush();
  await Promise.all(reads);
  expect(getEventListeners(signal, 'abort')).toHaveLength(0);
});

describe('detecting a frozen replica', () => {
  /** Responds to pings for `ms` milliseconds, and returns their number. */
  function serve({ clock, transport }: ReturnType<typeof setUp>, ms: number): number {
    const before = transport.last.pings.length;
    for (let at = 0, seen = before; at < ms; at += 10) {
      clock.advance(10);
      if (transport.last.pings.length > seen) transport.last.pong(10, 0).flush();
      seen = transport.last.pings.length;
    }
    return transport.last.pings.length - before;
  }

  function watching(): ReturnType<typeof setUp> {
    const all = setUp();
    void all.client.getData('/a', { watch: jest.fn() });
    all.sent();
    all.transport.last.answer(all.transport.last.requests[0], 10, dataResult).flush();
    return all;
  }

  test.each([0, 300, 680, 1_000, 1_360, 2_000])('a watcher moves within 2.7 s if the replica freezes after %i ms', (ms) => {
    const all = watching();
    serve(all, ms);
    all.clock.advance(1_990 - 670);
    expect(all.transport.connections).toHaveLength(1);
    all.clock.advance(2_700 - 1_320);
    expect(all.transport.connections).toHaveLength(2);
  });

  test('only a session with watches pings more often', () => {
    expect([serve(setUp(), 10_000), serve(watching(), 10_000)]).toEqual([5, 14]);
  });

  test('a watcher whose event loop was blocked reads its socket before it fails over', () => {
    const all = watching();
    all.clock.advance(700);
    all.clock.stop(4_000);
    all.clock.advance(400);
    expect(all.transport.connections).toHaveLength(1);
  });
});
