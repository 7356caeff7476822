import { ErrorCode, OperationField, encodeResponse } from '@grove/wire';
import { OpCode, Xid } from '@grove/zookeeper-wire';
import { TestConnection } from '@grove/zookeeper-wire/testing/test-connection';
import type { FakeEngine, FakeStream } from '../testing/fake-engine.testkit';
import {
  serveEachTest,
  SECRET,
  STARTED,
  OPEN,
  STAT,
  engine,
  server,
  port,
  serve,
  type Client,
  dial,
  describeRequests,
  sendFromEngine,
  streamOf,
  connectWithSession,
  answer,
} from './connection.testkit';

serveEachTest();

describe('requests', () => {
  test('requests that arrive in one chunk reach the engine as one frame, in order', async () => {
    const { client, stream } = await connectWithSession();
    void client.requests([
      { type: 'create', path: '/a', data: null, acl: OPEN, flags: 0 },
      { type: 'getData', path: '/a', watch: true },
      { type: 'ping' },
      { type: 'setData', path: '/a', data: SECRET, version: -1 },
      { type: 'ping' },
    ]);
    await engine.until(() => stream.frames.length > 0);
    expect(stream.frames).toHaveLength(1);
    expect(describeRequests(stream)).toEqual(['create 1', 'getData 2', 'setData 3', 'ping 2']);
  });

  test('requests split across chunks are reassembled', async () => {
    const { client, stream } = await connectWithSession();
    const bytes: number[] = [];
    const conversation = new TestConnection((piece) => bytes.push(...piece));
    void conversation.requests([{ type: 'delete', path: '/a', version: 1 }, { type: 'getAcl', path: '/a' }, { type: 'whoAmI' }]);
    for (const byte of bytes) {
      client.socket.write(Uint8Array.of(byte));
      await new Promise((resolve) => setImmediate(resolve));
    }
    await engine.until(() => describeRequests(stream).length === 3);
    expect(describeRequests(stream)).toEqual(['delete 1', 'getAcl 2', 'whoAmI 3']);
  });

  test('each reply carries the xid of its request, and every ping is answered', async () => {
    const { client, stream } = await connectWithSession();
    const replies = client.requests([
      { type: 'delete', path: '/a', version: -1 },
      { type: 'ping' },
      { type: 'ping' },
      { type: 'delete', path: '/b', version: -1 },
    ]);
    await engine.until(() => stream.frames.length > 0);
    sendFromEngine(stream, (builder) => {
      builder.answer(1, encodeResponse({ zxid: 60, code: ErrorCode.NONODE }));
      builder.pong(2, 60, 10);
      builder.answer(2, encodeResponse({ zxid: 61, code: 0 }));
    });
    expect((await Promise.all(replies)).map((reply) => [reply?.xid, reply?.zxid, reply?.error])).toEqual([
      [1, 60, -101],
      [Xid.ping, 60, 0],
      [Xid.ping, 60, 0],
      [2, 61, 0],
    ]);
  });

  test('replies generated without the engine are still sent in request order', async () => {
    const { client, stream } = await connectWithSession();
    const replies = client.requests([
      { type: 'delete', path: '/a', version: -1 },
      { type: 'reconfig', joining: null, leaving: '1', members: null, configId: -1n },
      { type: 'delete', path: '/b', version: -1 },
      { type: 'removeWatches', path: '/b', watcherType: 77 },
    ]);
    await engine.until(() => stream.frames.length > 0);
    expect(client.received).toHaveLength(1);
    answer(stream, 1, 60);
    answer(stream, 3, 61);
    expect((await Promise.all(replies)).map((reply) => [reply?.xid, reply?.zxid, reply?.error])).toEqual([
      [1, 60, 0],
      [2, 60, ErrorCode.RECONFIGDISABLED],
      [3, 61, 0],
      [4, 61, ErrorCode.MARSHALLINGERROR],
    ]);
  });

  test('a reconfig runs in request order, blocks later requests and returns the new configuration', async () => {
    await server.close(0);
    await serve('--zookeeper-reconfig');
    const { client, stream } = await connectWithSession();
    const changes: ((result: FakeEngine['membership']) => void)[] = [];
    engine.changeMembers = (call, change, done) => {
      engine.membershipCalls.push({ call, change });
      changes.push(done);
    };
    const replies = client.requests([
      { type: 'delete', path: '/a', version: -1 },
      { type: 'reconfig', joining: `server.4=h4:7420:1;${7410 + port - 7411}`, leaving: '2', members: null, configId: 60n },
      { type: 'delete', path: '/b', version: -1 },
    ]);
    await engine.until(() => stream.frames.length > 0);
    expect(describeRequests(stream)).toEqual(['delete 1']);
    expect(changes).toHaveLength(0);
    answer(stream, 1, 60);
    expect(engine.membershipCalls).toMatchObject([
      {
        call: { sessionId: STARTED.sessionId, sessionSecret: Uint8Array.from(STARTED.sessionSecret) },
        change: { version: 60, joining: [{ replica: 4, peerAddress: 'h4:7420', clientAddress: 'h4:7410' }], leaving: [2], members: null },
      },
    ]);
    engine.state = {
      ...engine.state,
      // Simulate a further membership change in the engine after the reconfig.
      config: { members: [{ id: 5, incarnation: 'v', voter: true, peerAddress: 'h5:7420', clientAddress: 'h5:7411' }] },
    };
    const self = { replica: engine.status().replica, voter: true, incarnation: 'v', peerAddress: 'h1:7420', clientAddress: 'h1:7411' };
    changes[0]?.({ ok: true, value: { members: [self], version: 61, featureLevel: 2 } });
    await engine.until(() => stream.frames.length > 2);
    expect(describeRequests(stream)).toEqual(['delete 1', 'getData 2', 'delete 3']);
    const stat = { ...STAT, mzxid: 61 };
    const data = 'server.1=h1:7420:participant;h1:7411\nserver.4=[::1]:7421:observer;h4:7411';
    sendFromEngine(stream, (builder) => builder.event(3, '/zookeeper/config', 61));
    answer(stream, 2, 61, 0, { type: 'getData', data: Buffer.from(data), stat });
    answer(stream, 3, 62);
    const [, changed, behind] = await Promise.all(replies);
    expect(changed).toMatchObject({ error: 0, result: { stat: { mzxid: 61 } } });
    const configText = changed?.result?.type === 'reconfig' ? Buffer.from(changed.result.data ?? []).toString() : '';
    expect(configText).toBe(`server.1=h1:7420:7421:participant;h1:${port}\nserver.4=[::1]:7421:7422:observer;h4:${port}\nversion=3d`);
    expect(behind).toMatchObject({ error: 0, zxid: 62 });
    expect(client.received.slice(1).map(({ kind }) => kind)).toEqual(['reply', 'event', 'reply', 'reply']);
  });

  test('a reconfig that removes the connected replica returns the remaining members', async () => {
    await server.close(0);
    await serve('--zookeeper-reconfig');
    const { client, stream } = await connectWithSession();
    const left = { replica: engine.status().replica + 1, voter: true, incarnation: 'v', peerAddress: 'h9:7420', clientAddress: 'h9:7411' };
    engine.membership = { ok: true, value: { members: [left], version: 61, featureLevel: 2 } };
    const reconfigRequest = { type: 'reconfig', joining: null, leaving: '1', members: null, configId: -1n } as const;
    const reply = await client.request(reconfigRequest);
    expect(reply).toMatchObject({ error: 0, zxid: 61, result: { stat: { mzxid: 61 } } });
    const configText = reply?.result?.type === 'reconfig' ? Buffer.from(reply.result.data ?? []).toString() : '';
    expect(configText).toBe(`server.${left.replica}=h9:7420:7421:participant;h9:${port}\nversion=3d`);
    expect(describeRequests(stream)).toEqual([]);
  });

  test('a reconfig fails if it is invalid or the cluster rejects it', async () => {
    await server.close(0);
    await serve('--zookeeper-reconfig');
    const { client, stream } = await connectWithSession();
    engine.membership = { ok: false, code: ErrorCode.NOAUTH, message: '' };
    expect(
      await client.request({ type: 'reconfig', joining: 'server.4=h4:7420:1:observer;2181', leaving: null, members: null, configId: -1n }),
    ).toMatchObject({
      error: ErrorCode.NOAUTH,
    });
    const reconfig = (of: object) =>
      client.request({ type: 'reconfig', joining: null, leaving: null, members: null, configId: -1n, ...of });
    expect(await reconfig({ leaving: '2' })).toMatchObject({ error: ErrorCode.NOAUTH });
    engine.membership = { ok: false, code: ErrorCode.OUTCOMEUNKNOWN, message: '' };
    expect(await reconfig({ leaving: '2' })).toMatchObject({ error: ErrorCode.CONNECTIONLOSS });
    for (const number of ['4294967296', '99999999999999999999']) {
      const server = `server.${number}=h4:7420:1;2181`;
      expect(await reconfig({ joining: server })).toMatchObject({ error: ErrorCode.BADARGUMENTS });
      expect(await reconfig({ members: server })).toMatchObject({ error: ErrorCode.BADARGUMENTS });
      expect(await reconfig({ leaving: number })).toMatchObject({ error: ErrorCode.BADARGUMENTS });
    }
    expect(engine.membershipCalls).toHaveLength(3);
    expect(describeRequests(stream)).toEqual([]);
  });

  test('replies keep their order relative to watch events', async () => {
    const { client, stream } = await connectWithSession();
    void client.request({ type: 'delete', path: '/a', version: -1 });
    await engine.until(() => stream.frames.length > 0);
    sendFromEngine(stream, (builder) => {
      builder.event(2, '/a', 60);
      builder.answer(1, encodeResponse({ zxid: 60, code: 0 }));
      builder.event(1, '/b', 61);
    });
    await client.until((packet) => packet.kind === 'event' && packet.path === '/b');
    expect(
      client.received.slice(1).map((packet) => (packet.kind === 'event' ? [packet.type, packet.path, packet.zxid] : packet.kind)),
    ).toEqual([[2, '/a', 60], 'reply', [1, '/b', 61]]);
  });

  test('requests above the outstanding request limit are not read until earlier ones are answered', async () => {
    await server.close(0);
    await serve('--outstanding-max-requests', '4');
    const { client, stream } = await connectWithSession();
    const replies = client.requests(Array.from({ length: 11 }, (_, at) => ({ type: 'delete', path: `/${at}`, version: -1 }) as const));
    const replyCount = (): number => client.received.length - 1;
    for (let id = 1; id <= 11; id += 1) {
      await engine.until(() => describeRequests(stream).length >= id);
      // At no point may the engine have more than four outstanding requests.
      expect(describeRequests(stream).length - (id - 1)).toBeLessThanOrEqual(4);
      answer(stream, id, 60 + id);
    }
    expect((await Promise.all(replies)).map((reply) => reply?.zxid)).toEqual(Array.from({ length: 11 }, (_, at) => 61 + at));
    expect(replyCount()).toBe(11);
  });

  test.each([
    ['with a truncated header', [0, 0, 0, 7, 0, 0, 0, 1, 0, 0, 0]],
    ['with a truncated auth packet', [0, 0, 0, 8, 0, 0, 0, 1, 0, 0, 0, OpCode.auth]],
    ['with an excessive length', [0x7f, 0xff, 0xff, 0xff]],
  ])('invalid input (%s) closes the connection after earlier requests are executed', async (_name, bytes) => {
    const { client, stream } = await connectWithSession();
    const before: Uint8Array[] = [];
    void new TestConnection((piece) => before.push(piece)).requests([{ type: 'delete', path: '/a', version: -1 }, { type: 'ping' }]);
    client.socket.write(Buffer.concat([...before, Uint8Array.from(bytes)]));
    expect(await client.until(() => false)).toEqual({ kind: 'closed' });
    expect(describeRequests(stream)).toEqual(['delete 1', 'ping 1']);
    expect(stream.isDisconnected).toBe(true);
  });

  test('a request with a truncated body gets an error, and the connection stays open', async () => {
    const { client, stream } = await connectWithSession();
    client.socket.write(Uint8Array.of(0, 0, 0, 12, 0, 0, 0, 9, 0, 0, 0, 4, 0, 0, 0, 99));
    const packet = await client.until(({ kind }) => kind === 'reply');
    expect(packet).toMatchObject({ reply: { xid: 9, error: ErrorCode.MARSHALLINGERROR } });
    void client.request({ type: 'whoAmI' });
    await engine.until(() => describeRequests(stream).length > 0);
  });

  test('a request of an unknown type closes the connection', async () => {
    const { client } = await connectWithSession();
    const reply = await client.request({ type: 'deleteContainer', path: '/a' });
    expect(reply?.error).toBe(ErrorCode.UNIMPLEMENTED);
    await client.until(({ kind }) => kind === 'closed');
  });

  test('an unknown request type is not confused with a known type that has the same low 16 bits', async () => {
    const { client } = await connectWithSession();
    const chunks: Buffer[] = [];
    client.socket.removeAllListeners('data').on('data', (piece: Buffer) => chunks.push(piece));
    client.socket.write(Uint8Array.of(0, 0, 0, 8, 0, 0, 0, 1, 0, 1, 0, OpCode.sasl));
    await client.until(({ kind }) => kind === 'closed');
    // The reply is only a header: xid, zxid, error.
    expect([...Buffer.concat(chunks)]).toEqual([0, 0, 0, 16, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 50, 255, 255, 255, 250]);
  });

  test('closeSession is answered before the connection closes', async () => {
    const { client, stream } = await connectWithSession();
    const reply = client.request({ type: 'closeSession' });
    await engine.until(() => stream.frames.length > 0);
    sendFromEngine(stream, (builder) => {
      builder.answer(1, encodeResponse({ zxid: 70, code: 0, result: { type: 'close' } }));
      builder.ended(0, '');
    });
    stream.sink.end();
    expect(await reply).toMatchObject({ error: 0, zxid: 70 });
    expect(await client.until(() => false)).toEqual({ kind: 'closed' });
  });

  test('an out-of-order response from the engine causes an internal error', async () => {
    const { client, stream } = await connectWithSession();
    void client.request({ type: 'whoAmI' });
    await engine.until(() => stream.frames.length > 0);
    expect(() => answer(stream, 2, 60)).toThrow('out of order');
  });
});

describe('credentials', () => {
  const auth = (scheme: string): { type: 'auth'; scheme: string; proof: Uint8Array } => ({
    type: 'auth',
    scheme,
    proof: Uint8Array.from(Buffer.from('bob:secret')),
  });

  test('digest credentials are added to the session, and the reply has no zxid', async () => {
    const { client, stream } = await connectWithSession();
    const reply = client.request(auth('digest'));
    await engine.until(() => stream.frames.length > 0);
    expect(describeRequests(stream)).toEqual(['addAuth 1']);
    answer(stream, 1, 60);
    expect(await reply).toMatchObject({ xid: Xid.auth, zxid: 0, error: 0 });
  });

  test('an auth request with the ip scheme is accepted without involving the engine', async () => {
    const { client } = await connectWithSession();
    expect(await client.request(auth('ip'))).toMatchObject({ xid: Xid.auth, zxid: 0, error: 0 });
  });

  test.each(['x509', 'sasl', 'world', 'auth', 'kerberos', ''])(
    'an auth request with the scheme "%s" is rejected, and the connection closes',
    async (scheme) => {
      const { client, stream } = await connectWithSession();
      expect(await client.request(auth(scheme))).toMatchObject({ xid: Xid.auth, zxid: 0, error: ErrorCode.AUTHFAILED });
      await client.until(({ kind }) => kind === 'closed');
      expect(stream.isDisconnected).toBe(true);
    },
  );

  test('an unsupported SASL mechanism is rejected, and the connection closes', async () => {
    const { client } = await connectWithSession();
    expect(await client.request({ type: 'sasl', token: new Uint8Array(3) })).toMatchObject({ error: ErrorCode.AUTHFAILED });
    await client.until(({ kind }) => kind === 'closed');
  });
});

describe('without a leader', () => {
  async function joinedReadOnly(sessionId: number): Promise<{ client: Client; stream: FakeStream }> {
    const client = await dial();
    const connected = client.connect({ readOnly: true });
    const stream = await streamOf(engine.streams.length);
    sendFromEngine(stream, (builder) => builder.started({ ...STARTED, sessionId, readOnly: true }));
    expect((await connected).readOnly).toBe(true);
    stream.frames.length = 0;
    return { client, stream };
  }

  test('closeSession without a session closes the connection after earlier replies', async () => {
    const { client, stream } = await joinedReadOnly(0);
    const replies = client.requests([{ type: 'whoAmI' }, { type: 'closeSession' }]);
    await engine.until(() => stream.frames.length > 0);
    expect(describeRequests(stream)).toEqual(['whoAmI 1']);
    answer(stream, 1, 60, 0, { type: 'whoAmI', identities: [] });
    expect((await Promise.all(replies)).map((reply) => reply?.error)).toEqual([0, 0]);
    await client.until(({ kind }) => kind === 'closed');
  });

  test('closeSession for an existing session is rejected by the engine, and the connection stays open', async () => {
    const { client, stream } = await joinedReadOnly(77);
    const reply = client.request({ type: 'closeSession' });
    await engine.until(() => stream.frames.length > 0);
    expect(describeRequests(stream)).toEqual(['close 1']);
    answer(stream, 1, 60, ErrorCode.NOTREADONLY);
    expect(await reply).toMatchObject({ error: ErrorCode.NOTREADONLY });
    void client.request({ type: 'whoAmI' });
    await engine.until(() => describeRequests(stream).length === 2);
  });
});

test('requests pipelined after the connect request are answered in order, locally or by the engine', async () => {
  const client = await dial();
  const bytes: Uint8Array[] = [];
  const behind = new TestConnection((piece) => bytes.push(piece));
  void behind.connect().catch(() => undefined);
  void behind.requests([
    { type: 'auth', scheme: 'ip', proof: new Uint8Array(0) },
    { type: 'reconfig', joining: null, leaving: '1', members: null, configId: -1n },
    { type: 'delete', path: '/a', version: -1 },
    { type: 'auth', scheme: 'nonsense', proof: new Uint8Array(0) },
  ]);
  // Send all requests in one chunk. Collect the raw replies so that they can be passed to the test connection that encoded the requests.
  const chunks: Buffer[] = [];
  client.socket.removeAllListeners('data').on('data', (piece: Buffer) => chunks.push(piece));
  client.socket.write(Buffer.concat(bytes));
  const stream = await streamOf(0);
  await engine.until(() => describeRequests(stream).length === 2);
  sendFromEngine(stream, (builder) => builder.started(STARTED));
  answer(stream, 3, 60);
  await client.until(({ kind }) => kind === 'closed');
  behind.take(Buffer.concat(chunks));
  expect(behind.received.flatMap((one) => (one.kind === 'reply' ? [[one.reply.xid, one.reply.error]] : []))).toEqual([
    [Xid.auth, 0],
    [1, ErrorCode.RECONFIGDISABLED],
    [2, 0],
    [Xid.auth, ErrorCode.AUTHFAILED],
  ]);
});

test('replies to requests that precede a malformed packet are delivered in order, even to a slow reader', async () => {
  const { client, stream } = await connectWithSession();
  client.socket.pause();
  const data = new Uint8Array(1_000_000).fill(5);
  stream.receive = (frame) => {
    stream.frames.push(Buffer.from(frame));
    for (let id = 1; id <= 8; id += 1) answer(stream, id, 60 + id, 0, { type: 'getData', data, stat: STAT });
  };
  // Send valid requests whose replies exceed the socket buffers. In the same chunk, follow them with a packet that has a truncated header.
  client.socket.cork();
  const replies = client.requests(Array.from({ length: 8 }, () => ({ type: 'getData', path: '/a', watch: false }) as const));
  client.socket.write(Buffer.concat([Uint8Array.of(0, 0, 0, 7, 0, 0, 0, 1, 0, 0, 0), new Uint8Array(200_000)]));
  client.socket.uncork();
  await engine.until(() => stream.isDisconnected);
  await new Promise((resolve) => setTimeout(resolve, 50));
  client.socket.resume();
  expect((await Promise.all(replies)).map((reply) => [reply?.xid, reply?.zxid, reply?.error])).toEqual(
    Array.from({ length: 8 }, (_, at) => [at + 1, 61 + at, 0]),
  );
  await client.until(({ kind }) => kind === 'closed');
});

test('the engine is not re-entered while it delivers a frame', async () => {
  await server.close(0);
  await serve('--outstanding-max-requests', '4');
  const { client, stream } = await connectWithSession();
  let isSending = false;
  let id = 0;
  stream.receive = (frame) => {
    if (isSending) throw new Error('a frame within a frame');
    // An empty frame only renews the session.
    if (frame.length === 0) return;
    stream.frames.push(Buffer.from(frame));
    isSending = true;
    for (let left = 4; left > 0 && id < 12; left -= 1) answer(stream, (id += 1), 60);
    isSending = false;
  };
  const replies = client.requests(Array.from({ length: 12 }, () => ({ type: 'delete', path: '/a', version: -1 }) as const));
  expect((await Promise.all(replies)).map((reply) => reply?.xid)).toEqual(Array.from({ length: 12 }, (_, at) => at + 1));
});

test('reading stops if a client floods locally answered requests without reading the replies', async () => {
  const { client } = await connectWithSession();
  client.socket.pause();
  const packets: Uint8Array[] = [];
  void new TestConnection((bytes) => packets.push(bytes)).request({ type: 'auth', scheme: 'ip', proof: new Uint8Array(0) });
  const flood = Buffer.concat(new Array<Uint8Array>(1_000_000).fill(packets[0] ?? new Uint8Array(0)));
  client.socket.write(flood);
  // Wait until the client can write no more, which happens when the socket buffers on both sides are full.
  for (
    let last = -1;
    last !== client.socket.bytesWritten - client.socket.writableLength;
    await new Promise((resolve) => setTimeout(resolve, 200))
  ) {
    last = client.socket.bytesWritten - client.socket.writableLength;
  }
  expect(client.socket.writableLength).toBeGreaterThan(0);
});

test('the connection closes if the session does not start in time', async () => {
  jest.useFakeTimers({ doNotFake: ['setImmediate', 'nextTick', 'performance', 'queueMicrotask'] });
  try {
    const client = await dial();
    void client.connect().catch(() => undefined);
    const stream = await streamOf(0);
    jest.advanceTimersByTime(4_900);
    expect(stream.isDisconnected).toBe(false);
    jest.advanceTimersByTime(200);
    expect(stream.isDisconnected).toBe(true);
  } finally {
    jest.useRealTimers();
  }
});

test('partial packets stay within the shared memory limit', async () => {
  await server.close(0);
  await serve('--clients-backlog-max-bytes', String(1024 * 1024));
  const clients = [];
  for (let n = 0; n < 8; n += 1) {
    const { client } = await connectWithSession();
    client.socket.write(Buffer.concat([Buffer.from([0, 4, 0, 0]), Buffer.alloc(200_000)]));
    clients.push(client);
  }
  await Promise.race(clients.map((client) => client.until(({ kind }) => kind === 'closed')));
  const { client, stream } = await connectWithSession();
  void client.request({ type: 'whoAmI' });
  await engine.until(() => stream.frames.length > 0);
});

test('responses produced during request processing count as backlog immediately', async () => {
  const { client, stream } = await connectWithSession();
  client.socket.pause();
  const unread: number[] = [];
  const data = new Uint8Array(1_000_000);
  stream.receive = (frame) => {
    stream.frames.push(Buffer.from(frame));
    for (let id = 1; id <= 8; id += 1) {
      answer(stream, id, 60, 0, { type: 'getData', data: id % 2 === 0 ? data : data.subarray(0, 100), stat: STAT });
      unread.push(stream.sink.backlogBytes());
    }
  };
  void client.requests(Array.from({ length: 8 }, () => ({ type: 'getData', path: '/a', watch: false }) as const));
  while (unread.length < 8) await new Promise((resolve) => setImmediate(resolve));
  // The backlog grows with every large response, because the client does not read and no write completes in this event loop iteration.
  expect(unread.map((bytes) => Math.floor(bytes / data.length))).toEqual([0, 1, 1, 2, 2, 3, 3, 4]);
  expect(unread.every((bytes, at) => bytes > (unread[at - 1] ?? 0))).toBe(true);
});

describe('closing', () => {
  test('a client disconnect is reported to the engine', async () => {
    const { client, stream } = await connectWithSession();
    client.socket.destroy();
    await engine.until(() => stream.isDisconnected);
  });

  test('if the engine ends the stream, the connection closes after earlier replies are sent', async () => {
    const { client, stream } = await connectWithSession();
    sendFromEngine(stream, (builder) => {
      builder.event(3, '/a', 60);
      builder.ended(ErrorCode.SESSIONMOVED, 'moved');
    });
    stream.sink.end();
    await client.until(() => false);
    expect(client.received.map(({ kind }) => kind)).toEqual(['connected', 'event', 'closed']);
  });
});

test('without a leader, the connection closes immediately unless the client accepts read-only mode', async () => {
  engine.state = { ...engine.state, ready: false };
  const client = await dial();
  void client.connect().catch(() => undefined);
  await client.until(({ kind }) => kind === 'closed');
  expect(engine.streams).toHaveLength(0);
  const reader = await dial();
  const connected = reader.connect({ readOnly: true });
  sendFromEngine(await streamOf(0), (builder) => builder.started({ ...STARTED, readOnly: true }));
  expect(await connected).toMatchObject({ readOnly: true });
});

test('the connection closes if the leader is lost while a session starts', async () => {
  const client = await dial();
  void client.connect().catch(() => undefined);
  const stream = await streamOf(0);
  engine.state = { ...engine.state, ready: false };
  await client.until(({ kind }) => kind === 'closed');
  expect(stream.isDisconnected).toBe(true);
});

describe('without capacity for writes', () => {
  const create = { type: 'create', path: '/a', data: null, acl: OPEN, flags: 0 } as const;
  const remove = { type: 'delete', path: '/b', version: -1 } as const;

  test('a write and later requests wait until there is capacity', async () => {
    const { client, stream } = await connectWithSession();
    engine.throttledOperations.add(OperationField.create);
    const replies = client.requests([remove, create, remove]);
    await engine.until(() => stream.frames.length > 0);
    answer(stream, 1, 60);
    await new Promise((resolve) => setTimeout(resolve, 250));
    expect(describeRequests(stream)).toEqual(['delete 1']);
    engine.throttledOperations.clear();
    await engine.until(() => stream.frames.length > 1);
    expect(describeRequests(stream)).toEqual(['delete 1', 'create 2', 'delete 3']);
    answer(stream, 2, 61, 0, { type: 'create', path: '/a', stat: STAT });
    answer(stream, 3, 62);
    expect((await Promise.all(replies)).map((reply) => reply?.error)).toEqual([0, 0, 0]);
  });

  test('the connection closes after a third of the timeout, and later requests are not executed', async () => {
    await server.close(0);
    await serve('--session-timeout-min-ms', '600');
    const { client, stream } = await connectWithSession({ timeoutMs: 600 });
    engine.throttledOperations.add(OperationField.create);
    const replies = client.requests([create, remove]);
    await client.until(({ kind }) => kind === 'closed');
    expect(describeRequests(stream)).toEqual([]);
    expect(stream.isDisconnected).toBe(true);
    expect(await Promise.all(replies)).toEqual([null, null]);
  });
});

test('with --zookeeper-buffer-max-bytes, oversized data is rejected and an oversized response becomes an error', async () => {
  await server.close(0);
  await serve('--zookeeper-buffer-max-bytes', '1048575');
  const { client, stream } = await connectWithSession();
  // This is the largest znode data that a Java client can read. The client accepts responses of up to 1,048,575 bytes, and a response is 88
  // bytes larger than its data.
  const largest = new Uint8Array(1_048_487);
  const refused = { type: 'setData', path: '/a', data: new Uint8Array(1_048_488), version: -1 } as const;
  expect(await client.request(refused)).toMatchObject({ error: ErrorCode.MARSHALLINGERROR });
  const written = client.request({ ...refused, data: largest });
  await engine.until(() => stream.frames.length > 0);
  answer(stream, 2, 60, 0, { type: 'setData', stat: STAT });
  expect(await written).toMatchObject({ error: 0 });
  const readData = async (id: number, data: Uint8Array) => {
    const reply = client.request({ type: 'getData', path: '/a', watch: false });
    await engine.until(() => stream.frames.length > id - 2);
    answer(stream, id, 60, 0, { type: 'getData', data, stat: STAT });
    return reply;
  };
  expect(await readData(3, largest)).toMatchObject({ error: 0, result: { data: { length: largest.length } } });
  expect(await readData(4, refused.data)).toMatchObject({ error: ErrorCode.MARSHALLINGERROR, result: null });
  expect(stream.options?.listBytesMax).toBe(1_048_575);
});

test('hard quotas reject writes, unless they are set to only warn', async () => {
  const tryDelete = async (): Promise<[boolean | undefined, number | undefined]> => {
    const { client, stream } = await connectWithSession();
    const reply = client.request({ type: 'delete', path: '/a', version: -1 });
    await engine.until(() => stream.frames.length > 0);
    answer(stream, 1, 60, ErrorCode.QUOTAEXCEEDED);
    return [stream.options?.quotaWarnsOnly, (await reply)?.error];
  };
  expect(await tryDelete()).toEqual([false, ErrorCode.QUOTAEXCEEDED]);
  await server.close(0);
  await serve('--zookeeper-quota-warn-only');
  // If quotas are not enforced, the client receives QUOTAEXCEEDED as the generic error code -1.
  expect(await tryDelete()).toEqual([true, -1]);
});

test("P12 holds all output while the leader's last confirmation is older than a third of the session timeout", async () => {
  const { client, stream } = await connectWithSession();
  const requested: number[] = [];
  let confirm = (): void => undefined;
  stream.awaitsConfirmation = (ageMs, onConfirmed) => {
    confirm = onConfirmed;
    return requested.push(ageMs) === 1;
  };
  const sentBefore = client.socket.bytesRead;
  sendFromEngine(stream, (builder) => builder.event(1, '/a', 50));
  // A round trip on another connection gives the packet time to arrive.
  await connectWithSession();
  expect([requested, client.socket.bytesRead]).toEqual([[STARTED.timeoutMs / 3], sentBefore]);
  const received = new Promise((resolve) => client.socket.once('data', resolve));
  confirm();
  await received;
  expect(client.socket.bytesRead).toBeGreaterThan(sentBefore);
});

test('P12 a held reply to a ping is not urgent until other output joins it, which does not release it', async () => {
  const { client, stream } = await connectWithSession();
  const urgencies: unknown[] = [];
  stream.awaitsConfirmation = (_ageMs, _onConfirmed, isUrgent) => urgencies.push(isUrgent) === 1;
  const sentBefore = client.socket.bytesRead;
  for (let count = 0; count < 2; count++) sendFromEngine(stream, (builder) => builder.pong(1, 40, 0));
  for (let count = 0; count < 2; count++) sendFromEngine(stream, (builder) => builder.event(1, '/a', 50 + count));
  await connectWithSession();
  expect([urgencies, client.socket.bytesRead]).toEqual([[false, true], sentBefore]);
});

test.each([
  ['discards held output when the replica ends the stream', ErrorCode.CONNECTIONLOSS, 0],
  ['discards held output when the credentials of an idle client expire', ErrorCode.AUTHFAILED, 0],
  ['sends held output when the client has closed its session', 0, 34],
])('P12 %s', async (_, code, bytes) => {
  const { client, stream } = await connectWithSession();
  let isHeld = true;
  stream.awaitsConfirmation = () => isHeld;
  const sentBefore = client.socket.bytesRead;
  const closed = new Promise((resolve) => client.socket.once('close', resolve));
  sendFromEngine(stream, (builder) => builder.event(1, '/a', 50));
  isHeld = false;
  sendFromEngine(stream, (builder) => builder.ended(code, ''));
  stream.sink.end();
  await closed;
  expect(client.socket.bytesRead - sentBefore).toBe(bytes);
});

test.each([
  ['an idle client, because kazoo cannot handle an unsolicited reply', false, 0],
  ['a client that waits for a reply', true, 20],
])('a refused session ends with AUTHFAILED only as a reply: %s', async (_, isWaiting, bytes) => {
  const { client, stream } = await connectWithSession();
  const sentBefore = client.socket.bytesRead;
  const closed = new Promise((resolve) => client.socket.once('close', resolve));
  if (isWaiting) {
    void client.request({ type: 'whoAmI' }).catch(() => undefined);
    await engine.until(() => describeRequests(stream).some((request) => request.startsWith('whoAmI')));
  }
  sendFromEngine(stream, (builder) => builder.ended(ErrorCode.AUTHFAILED, ''));
  stream.sink.end();
  await closed;
  expect(client.socket.bytesRead - sentBefore).toBe(bytes);
});
