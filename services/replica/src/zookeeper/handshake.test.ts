import { ErrorCode, SessionResponseBuilder } from '@grove/wire';
import {
  serveEachTest,
  SECRET,
  STARTED,
  engine,
  server,
  serve,
  dial,
  describeRequests,
  sendFromEngine,
  streamOf,
  connectWithSession,
  answer,
  refused,
} from './connection.testkit';

serveEachTest();

describe('a connect request', () => {
  test('opens a session with the requested timeout and returns its secret as the password', async () => {
    const client = await dial();
    const connected = client.connect({ timeoutMs: 12_345 });
    const stream = await streamOf(0);
    expect(describeRequests(stream)).toEqual(['open 12345 false']);
    const address = expect.stringMatching(/^127\.0\.0\.1:\d+$/) as string;
    expect(stream.caller).toEqual({ identities: ['ip:127.0.0.1'], address, protocol: 'zookeeper' });
    sendFromEngine(stream, (builder) => builder.started(STARTED));
    const response = await connected;
    expect({ ...response, password: [...response.password] }).toEqual({
      protocolVersion: 0,
      timeoutMs: 9_000,
      sessionId: 2n ** 40n,
      password: [...SECRET],
      readOnly: false,
    });
  });

  test('a client older than ZooKeeper 3.4 gets a connect response in the old format', async () => {
    const client = await dial();
    const connected = client.connect({ readOnly: null });
    sendFromEngine(await streamOf(0), (builder) => builder.started(STARTED));
    expect((await connected).readOnly).toBeNull();
  });

  test('attaches to an existing session and echoes the password', async () => {
    const client = await dial();
    const connected = client.connect({ sessionId: 77n, password: SECRET, lastZxidSeen: 49, readOnly: true });
    const stream = await streamOf(0);
    expect(describeRequests(stream)).toEqual([`attach 77 ${'07'.repeat(16)} 49 true`]);
    sendFromEngine(stream, (builder) => builder.started({ ...STARTED, sessionId: 77, sessionSecret: new Uint8Array(0) }));
    const response = await connected;
    expect([response.sessionId, [...response.password]]).toEqual([77n, [...SECRET]]);
  });

  test.each(['SESSIONEXPIRED', 'AUTHFAILED'] as const)(
    'a resume that fails with %s gets a timeout of 0, and the connection closes',
    async (name) => {
      const client = await dial();
      const connected = client.connect({ sessionId: 77n, password: SECRET });
      const { sink } = await streamOf(0);
      const builder = new SessionResponseBuilder();
      builder.ended(ErrorCode[name], 'gone');
      sink.send(builder.take());
      sink.end();
      const response = await connected;
      expect([response.timeoutMs, response.sessionId, [...response.password]]).toEqual([0, 0n, new Array(16).fill(0)]);
      expect(refused).toEqual(['session']);
      await client.until(({ kind }) => kind === 'closed');
    },
  );

  test.each([
    ['a 64-bit ZooKeeper session ID', { sessionId: 0x1000_0000_0000_0001n, password: SECRET }],
    ['a negative id', { sessionId: -1n, password: SECRET }],
    ['a password of another length', { sessionId: 5n, password: SECRET.subarray(1) }],
  ])('a connect request with %s gets a session-expired response without involving the engine', async (_name, request) => {
    const client = await dial();
    expect((await client.connect(request)).timeoutMs).toBe(0);
    await client.until(({ kind }) => kind === 'closed');
    expect(engine.streams).toHaveLength(0);
  });

  test("a connect request with a zxid newer than the replica's closes the connection and leaves no session", async () => {
    const client = await dial();
    void client.connect({ lastZxidSeen: 51 }).catch(() => undefined);
    const stream = await streamOf(0);
    sendFromEngine(stream, (builder) => builder.started(STARTED));
    expect(await client.until(() => false)).toEqual({ kind: 'closed' });
    expect(describeRequests(stream)).toEqual(['open 10000 false', 'close 1']);
    expect(refused).toEqual(['session']);
    expect(stream.isDisconnected).toBe(true);
  });

  test('the connect request must arrive within the minimum session timeout', async () => {
    await server.close(0);
    await serve('--session-timeout-min-ms', '100');
    const client = await dial();
    client.socket.write(Uint8Array.of(0, 0, 0, 45));
    expect(await client.until(() => false)).toEqual({ kind: 'closed' });
  });

  test.each([
    ['a negative length', [0xff, 0xff, 0xff, 0xff]],
    ['an excessive length', [0x7f, 0xff, 0xff, 0xff]],
    ['an empty packet', [0, 0, 0, 0]],
    ['an ordinary request', [0, 0, 0, 8, 0, 0, 0, 1, 0, 0, 0, 11]],
    ['HTTP', [...Buffer.from('GET / HTTP/1.1\r\n\r\n')]],
  ])('a connect request that is %s closes only its own connection', async (_name, bytes) => {
    const { client: other, stream } = await connectWithSession();
    const client = await dial();
    client.socket.write(Uint8Array.from(bytes));
    expect(await client.until(() => false)).toEqual({ kind: 'closed' });
    expect(refused).toEqual(['protocol']);
    const reply = other.request({ type: 'delete', path: '/a', version: -1 });
    await engine.until(() => stream.frames.length > 0);
    answer(stream, 1, 60);
    expect(await reply).toMatchObject({ zxid: 60, error: 0 });
  });
});

test('a connect request without a leader is refused as unavailable', async () => {
  Object.defineProperty(engine, 'isReady', { value: false });
  const client = await dial();
  void client.connect().catch(() => undefined);
  expect(await client.until(() => false)).toEqual({ kind: 'closed' });
  expect(refused).toEqual(['unavailable']);
});
