import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { eventLoopTime } from '@grove/test-kit';
import { encodeMessage, type RequestOf } from '@grove/wire';
import { TestServer } from '@grove/replica/testing/test-server.testkit';
import { ErrorCode, GroveError, MultiError, connect, serverInfo, status, watchStream } from './index';

jest.useFakeTimers(eventLoopTime);

const text = (value: string): Uint8Array => Buffer.from(value);
let server: TestServer;
let endpoint: string;

beforeEach(async () => {
  server = await TestServer.start();
  ({ endpoint } = server);
});

afterEach(() => server.stop());

describe('the client over gRPC', () => {
  test('returns the result of each operation', async () => {
    await using client = await connect({ endpoints: [endpoint] });
    expect(client.state).toBe('CONNECTED');
    expect((await client.create('/a', text('one'))).path).toBe('/a');
    expect((await client.create('/a/n-', text(''), { sequential: true })).path).toBe('/a/n-0000000000');
    expect(Buffer.from((await client.getData('/a')).data).toString()).toBe('one');
    await client.setData('/a', text('two'), { version: 0 });
    expect((await client.exists('/a'))?.version).toBe(1);
    expect(await client.exists('/none')).toBeNull();
    expect((await client.getChildren('/a')).children).toEqual(['n-0000000000']);
    expect((await client.multi([{ type: 'check', path: '/a', version: 1 }])).results).toEqual([{ code: 0, result: null }]);
    await client.sync();
    await client.delete('/a/n-0000000000');
    expect(server.znodes.has('/a/n-0000000000')).toBe(false);
  });

  test('rejects with the error code, name and path, and per-part results for a multi', async () => {
    await using client = await connect({ endpoints: [endpoint] });
    await client.create('/a', text('one'));
    const failure: unknown = await client.setData('/a', text('x'), { version: 9 }).catch((error: unknown) => error);
    expect(failure).toBeInstanceOf(GroveError);
    expect(failure).toMatchObject({ code: ErrorCode.BADVERSION, name: 'BADVERSION', path: '/a' });
    const outcome: unknown = await client
      .multi([
        { type: 'delete', path: '/a', version: null },
        { type: 'check', path: '/none', version: null },
        { type: 'delete', path: '/', version: null },
      ])
      .catch((error: unknown) => error);
    expect(outcome).toBeInstanceOf(MultiError);
    expect((outcome as MultiError).results.map(({ code }) => code)).toEqual([0, ErrorCode.NONODE, ErrorCode.RUNTIMEINCONSISTENCY]);
    expect(server.znodes.has('/a')).toBe(true);
  });

  test('does not repeat writes that were applied before the connection was lost', async () => {
    await using client = await connect({ endpoints: [endpoint] });
    await client.create('/n', text(''));
    server.breakAfterWrites = 6;
    const writes = Array.from({ length: 20 }, () => client.setData('/n', text('x')));
    await Promise.all(writes);
    expect(server.breaks).toBe(1);
    expect((await client.exists('/n'))?.version).toBe(20);
  });

  test('names the failing endpoint if no session can be opened', async () => {
    await server.stop();
    const failure: unknown = await connect({ endpoints: [endpoint], connectTimeoutMs: 300 }).catch((error: unknown) => error);
    expect(failure).toMatchObject({ code: ErrorCode.CONNECTIONLOSS });
    expect((failure as Error).message).toBe(
      `CONNECTIONLOSS: could not open a session within 300 ms (last error: ${endpoint}: connect ECONNREFUSED ${endpoint})`,
    );
  });

  test('returns the status and limits of a replica', async () => {
    expect(await status(endpoint)).toMatchObject({ role: 'leader', digest: server.engine.status().digest });
    expect(await serverInfo(endpoint)).toMatchObject({ maxMultiParts: 100_000 });
  });
});

const watchRequests = (): RequestOf<'Watch'>[] => server.requests('Watch');

describe('a watch stream', () => {
  const event = (path: string, zxid: number) => ({ type: 'created', path, zxid, cursor: Uint8Array.of(zxid) }) as const;

  test('resumes after the last consumed event', async () => {
    const replies = [[event('/w/1', 20), event('/w/2', 21)], [event('/w/2', 21)]];
    server.on.Watch = () => [
      { zxid: 19, cursor: Uint8Array.of(19) },
      { events: replies.shift(), zxid: 21, cursor: Uint8Array.of(21) },
      'stall',
    ];
    const stream = watchStream('/w', { endpoints: [endpoint], recursive: true, types: ['created'] });
    expect((await stream.next()).value).toMatchObject({ path: '/w/1', zxid: 20 });
    server.stalled[0]?.end(ErrorCode.CONNECTIONLOSS, '');
    while (watchRequests().length < 2) await new Promise((resolve) => setTimeout(resolve, 5));
    // The second event was received but not consumed, so it is delivered again.
    expect(watchRequests()).toMatchObject([{ path: '/w', recursive: true, types: ['created'] }, { startCursor: Buffer.of(20) }]);
    expect((await stream.next()).value).toMatchObject({ path: '/w/2', zxid: 21 });
    await stream.return();
    expect(await stream.next()).toEqual({ value: undefined, done: true });
  });

  test('fails with COMPACTED if the history is no longer available', async () => {
    server.on.Watch = () => [{ zxid: 10, cursor: Uint8Array.of(10) }, ErrorCode.COMPACTED];
    const stream = watchStream('/w', { endpoints: [endpoint], startCursor: Uint8Array.of(5) });
    await expect(stream.next()).rejects.toMatchObject({ code: ErrorCode.COMPACTED, name: 'COMPACTED' });
  });
});

describe('an idle watch stream', () => {
  beforeEach(() => {
    server.on.Watch = () => [{ zxid: 10, cursor: Uint8Array.of(1) }, 'stall'];
  });

  test.each([
    [undefined, 500],
    [300, 100],
    [Infinity, 715_827_882],
  ])('with silenceMsMax %p requests a bookmark every %p ms', async (silenceMsMax, bookmarkIntervalMs) => {
    const stream = watchStream('/w', { endpoints: [endpoint], ...(silenceMsMax !== undefined && { silenceMsMax }) });
    await stream.live();
    await stream.return();
    expect(watchRequests()).toMatchObject([{ bookmarkIntervalMs }]);
  });

  test('stays connected while the replica sends messages and fails over when they stop', async () => {
    const stream = watchStream('/w', { endpoints: [endpoint], silenceMsMax: 600 });
    await stream.live();
    for (let round = 0; round < 8; round++) {
      await new Promise((resolve) => setTimeout(resolve, 150));
      server.stalled[0]?.send(encodeMessage('WatchResponse', { zxid: 30 + round, cursor: Uint8Array.of(30 + round) }));
    }
    expect(watchRequests()).toHaveLength(1);
    while (watchRequests().length < 2) await new Promise((resolve) => setTimeout(resolve, 20));
    expect(watchRequests()[1]).toMatchObject({ startCursor: Buffer.of(37), call: { minZxid: 37 } });
    await stream.return();
  });

  test('P13 leaves a silent replica after 1.5 s, and a frozen next endpoint after 1 s', async () => {
    await using frozen = createServer((socket) => socket.resume().on('error', () => undefined)).listen(0, '127.0.0.1');
    await once(frozen, 'listening');
    const endpoints = [endpoint, `127.0.0.1:${(frozen.address() as AddressInfo).port}`];
    await using stream = watchStream('/w', { endpoints });
    await stream.live();
    const msUntilLoss = (): Promise<number> => {
      const startMs = performance.now();
      return new Promise((resolve) => (stream.onContact = () => resolve(performance.now() - startMs)));
    };
    // The timer checks every 150 ms.
    expect(Math.abs((await msUntilLoss()) - 1_500)).toBeLessThanOrEqual(150);
    expect(Math.abs((await msUntilLoss()) - 1_000)).toBeLessThanOrEqual(150);
  });

  test('P13 keeps the same limit after repeated timeouts', async () => {
    const stream = watchStream('/w', { endpoints: [endpoint], silenceMsMax: 100 });
    // If each timeout doubled the limit, these calls would take longer than the test may.
    while (watchRequests().length < 14) await new Promise((resolve) => setTimeout(resolve, 10));
    await stream.return();
    expect(watchRequests()[13]).toMatchObject({ bookmarkIntervalMs: 33, startCursor: Buffer.of(1) });
  }, 12_000);
});
