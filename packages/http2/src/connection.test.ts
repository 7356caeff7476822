import { connect as connectHttp2, createServer as createHttp2Server, type Http2Server, type ServerHttp2Stream } from 'node:http2';
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { startCpuTimer } from '@grove/test-kit';
import type { ByteCall, CallEvents } from './call';
import { Connection, type ConnectionOptions } from './connection';
import { flag, FRAME_HEAD_BYTES, frameType, numberFrame, PREFACE, setting, smallFrame } from './frame';
import { encodeHeaders } from './header-codec';
import type { Headers } from './header-fields';
import { errorCode } from './protocol-error';
import { ReassemblyBudget } from './reassembly-budget';

const options: ConnectionOptions = {
  receiveWindowBytes: 1024 * 1024,
  messageBytesMax: 16 * 1024 * 1024,
  preallocatedBytesMax: 16 * 1024 * 1024,
  callsMax: 4,
  keepaliveMs: 60_000,
  keepaliveTimeoutMs: 60_000,
};
const responseHeaders = [
  { name: ':status', value: '200' },
  { name: 'content-type', value: 'application/grpc' },
];
const request = encodeHeaders([
  { name: ':method', value: 'POST' },
  { name: ':scheme', value: 'http' },
  { name: ':path', value: '/x.Y/Z' },
]);
const emptySettings = smallFrame(frameType.settings, 0, 0, Buffer.alloc(0));

/** Records the events of a call. */
class CallRecorder implements CallEvents {
  readonly headers: Headers[] = [];
  readonly messages: Buffer[] = [];
  readonly words: string[] = [];
  onMessage = (message: Buffer): void => void this.messages.push(message);
  onHeaders(headers: Headers): void {
    this.headers.push(headers);
    this.words.push('headers');
  }
  onEnd(): void {
    this.words.push('end');
  }
  onLost(): void {
    this.words.push('lost');
  }
}

async function until(condition: () => boolean): Promise<void> {
  const deadline = performance.now() + 10_000;
  while (!condition()) {
    if (performance.now() > deadline) throw new Error('timed out waiting for the condition');
    await new Promise((resolve) => setTimeout(resolve, 2));
  }
}

const toClose: (() => void)[] = [];
afterEach(() => {
  for (const close of toClose.splice(0)) close();
});

/** An echo server that records its calls. */
class Echo {
  readonly calls: CallRecorder[] = [];
  readonly paths: string[] = [];
  readonly closed: string[] = [];
  readonly open: ByteCall[] = [];
  connections: Connection[] = [];
  readonly sockets: Socket[] = [];
  port = 0;
  private readonly server: Server;

  constructor(overrides: Partial<ConnectionOptions> = {}) {
    this.server = createServer((socket) => {
      this.sockets.push(socket);
      const connection: Connection = new Connection(
        socket,
        'server',
        { ...options, ...overrides },
        {
          onCall: (call, headers) => {
            const recorder = new CallRecorder();
            this.calls.push(recorder);
            this.open.push(call);
            this.paths.push(headers.get(':path') ?? '');
            call.sendHeaders(responseHeaders);
            recorder.onMessage = (message) => {
              recorder.messages.push(message);
              call.sendMessage(message);
            };
            const end = recorder.onEnd.bind(recorder);
            recorder.onEnd = () => {
              end();
              call.end([{ name: 'grpc-status', value: '0' }]);
            };
            return recorder;
          },
          onClosed: (reason) => this.closed.push(reason),
        },
      );
      this.connections.push(connection);
    });
    toClose.push(() => {
      for (const connection of this.connections) connection.destroy();
      this.server.close();
    });
  }

  async listen(): Promise<number> {
    await new Promise<void>((resolve) => this.server.listen(0, '127.0.0.1', resolve));
    this.port = (this.server.address() as AddressInfo).port;
    return this.port;
  }
}

function dial(port: number, overrides: Partial<ConnectionOptions> = {}): { connection: Connection; closed: string[] } {
  const closed: string[] = [];
  const connection = new Connection(
    connect(port, '127.0.0.1'),
    'client',
    { ...options, callsMax: 0, ...overrides },
    { onCall: () => new CallRecorder(), onClosed: (reason) => closed.push(reason) },
  );
  toClose.push(() => connection.destroy());
  return { connection, closed };
}

/** A server-side socket whose peer reads nothing until it is unblocked. */
class BlockedSocket extends Duplex {
  written = 0;
  private isBlocked = true;
  private waiting = (): void => undefined;

  override _read(): void {
    // There is nothing to read here, because the tests supply input by calling `push`.
  }

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    this.written += chunk.length;
    if (this.isBlocked) this.waiting = done;
    else done();
  }

  unblock(): void {
    this.isBlocked = false;
    this.waiting();
  }
}

/** Opens a plain socket for sending handcrafted frames. */
async function raw(port: number): Promise<{ socket: Socket; received: () => Buffer; isClosed: () => boolean }> {
  const socket = connect(port, '127.0.0.1');
  let received: Buffer = Buffer.alloc(0);
  let isClosed = false;
  socket.on('data', (chunk: Buffer) => {
    received = Buffer.concat([received, chunk]);
  });
  socket.on('error', () => undefined);
  socket.on('close', () => {
    isClosed = true;
  });
  toClose.push(() => socket.destroy());
  await new Promise<void>((resolve) => socket.once('connect', resolve));
  return { socket, received: () => received, isClosed: () => isClosed };
}

/**
 * This value contains every character allowed in a header value, plus enough common letters to make the Huffman encoding shorter than the
 * plain text.
 */
const printable = `${String.fromCharCode(...Array.from({ length: 95 }, (_, i) => 32 + i))}${'aeiost0'.repeat(40)}`.trim();
const sizes = [0, 1, 100, 4_096, 4_097, 16_384, 65_530, 70_000, 3_000_000];

describe('Connection', () => {
  test('echoes messages of every size in order, and runs each written callback once and in order', async () => {
    const echo = new Echo();
    const { connection } = dial(await echo.listen());
    const recorder = new CallRecorder();
    const call = connection.call('/x.Y/Z', 'somebody', 'http', recorder);
    const sent = sizes.map((size, i) => Buffer.alloc(size, i + 1));
    const written: number[] = [];
    sent.forEach((message, i) => call.sendMessage(message, () => written.push(i)));
    await until(() => recorder.messages.length === sizes.length && written.length === sizes.length);
    expect(echo.paths).toEqual(['/x.Y/Z']);
    expect(recorder.messages.map((message, i) => message.equals(sent[i] ?? Buffer.alloc(0)))).toEqual(sizes.map(() => true));
    expect(written).toEqual(sizes.map((_, i) => i));
    call.end();
    await until(() => recorder.words.includes('end'));
    expect(recorder.headers.map((headers) => headers.get('grpc-status'))).toEqual([undefined, '0']);
    connection.destroy();
    // Closing the connection does not report a finished call as lost.
    expect(recorder.words).toEqual(['headers', 'headers', 'end']);
  });

  test('calls on one connection are independent, and ending one does not affect the others', async () => {
    const echo = new Echo();
    const { connection } = dial(await echo.listen());
    const recorder = [new CallRecorder(), new CallRecorder(), new CallRecorder()];
    const calls = recorder.map((each, i) => connection.call(`/x.Y/${i}`, '', 'http', each));
    calls.forEach((call, i) => call.sendMessage(Buffer.of(i)));
    await until(() => recorder.every(({ messages }) => messages.length === 1));
    calls[0]?.cancel();
    await until(() => echo.calls[0]?.words.includes('lost') === true);
    echo.open[1]?.cancel();
    await until(() => recorder[1]?.words.includes('lost') === true);
    calls[2]?.sendMessage(Buffer.of(9));
    await until(() => recorder[2]?.messages.length === 2);
    expect(recorder.map(({ words }) => words.join(' '))).toEqual(['headers', 'headers lost', 'headers']);
  });

  test('refuses calls above the concurrency limit until one finishes', async () => {
    const echo = new Echo({ callsMax: 1 });
    const { connection } = dial(await echo.listen());
    const first = new CallRecorder();
    const second = new CallRecorder();
    const call = connection.call('/x.Y/Z', '', 'http', first);
    connection.call('/x.Y/Z', '', 'http', second);
    await until(() => second.words.includes('lost'));
    call.cancel();
    const third = new CallRecorder();
    connection.call('/x.Y/Z', '', 'http', third).sendMessage(Buffer.of(1));
    await until(() => third.messages.length === 1);
  });

  test('reports a closed connection on both sides, notifying the calls before the connection handler', async () => {
    const echo = new Echo();
    const { connection, closed } = dial(await echo.listen());
    const recorder = new CallRecorder();
    connection.call('/x.Y/Z', '', 'http', recorder);
    await until(() => recorder.words.includes('headers'));
    connection.destroy();
    expect([recorder.words, closed]).toEqual([['headers', 'lost'], ['connection closed locally']]);
    await until(() => echo.closed.length === 1);
    expect(echo.calls[0]?.words).toEqual(['lost']);
  });

  test('closes the connection only if a ping goes unanswered', async () => {
    const silent = createServer((socket) => socket.on('error', () => undefined));
    toClose.push(() => silent.close());
    await new Promise<void>((resolve) => silent.listen(0, '127.0.0.1', resolve));
    const lost = dial((silent.address() as AddressInfo).port, { keepaliveMs: 20, keepaliveTimeoutMs: 30 });
    const echo = new Echo();
    const kept = dial(await echo.listen(), { keepaliveMs: 20, keepaliveTimeoutMs: 5_000 });
    await until(() => lost.closed.length === 1);
    expect(lost.closed).toEqual(['keepalive ping timed out']);
    expect(kept.closed).toEqual([]);
  });
});

describe('interoperability with node:http2', () => {
  test('as a client, handles small windows, fragmented messages and trailers', async () => {
    const server: Http2Server = createHttp2Server({ settings: { initialWindowSize: 1_000 } });
    server.on('stream', (stream: ServerHttp2Stream, headers) => {
      stream.respond({ ':status': 200, 'x-long': printable, path: headers[':path'] }, { waitForTrailers: true });
      stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0', 'grpc-message': 'well' }));
      stream.pipe(stream);
    });
    toClose.push(() => server.close());
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const { connection } = dial((server.address() as AddressInfo).port);
    const recorder = new CallRecorder();
    const call = connection.call('/x.Y/Z', 'somebody', 'http', recorder);
    const sent = sizes.map((size, i) => Buffer.alloc(size, i + 1));
    for (const message of sent) call.sendMessage(message);
    call.end();
    await until(() => recorder.words.includes('end'));
    expect(recorder.messages.map((message, i) => message.equals(sent[i] ?? Buffer.alloc(0)))).toEqual(sizes.map(() => true));
    expect(recorder.headers[0]?.get('path')).toBe('/x.Y/Z');
    expect(recorder.headers[0]?.get('x-long')).toBe(printable);
    expect(recorder.headers[1]?.get('grpc-message')).toBe('well');
  });

  test('delivers headers that span several frames', async () => {
    const echo = new Echo();
    const session = connectHttp2(`http://127.0.0.1:${await echo.listen()}`);
    toClose.push(() => session.destroy());
    const stream = session.request({ ':method': 'POST', ':path': '/x' });
    stream.resume();
    await until(() => echo.open.length === 1);
    const value = 'x'.repeat(40_000);
    echo.open[0]?.end([{ name: 'grpc-message', value }]);
    const trailers = await new Promise<Record<string, unknown>>((resolve, reject) => {
      session.on('error', reject);
      stream.on('trailers', resolve);
    });
    expect(trailers['grpc-message']).toBe(value);
  });

  test('as a server, works with a client whose header table size is 0', async () => {
    const echo = new Echo();
    const session = connectHttp2(`http://127.0.0.1:${await echo.listen()}`, { settings: { headerTableSize: 0 } });
    toClose.push(() => session.destroy());
    const status = await new Promise((resolve, reject) => {
      session.on('error', reject);
      session.request({ ':method': 'POST', ':path': '/x' }).on('response', (headers) => resolve(headers[':status']));
    });
    expect(status).toBe(200);
  });

  test('as a server, decodes indexed Huffman-coded headers and respects the client’s flow control', async () => {
    const echo = new Echo();
    const session = connectHttp2(`http://127.0.0.1:${await echo.listen()}`, { settings: { initialWindowSize: 1_000 } });
    toClose.push(() => session.destroy());
    for (let round = 0; round < 3; round += 1) {
      const stream = session.request({
        ':method': 'POST',
        ':path': `/x.Y/${round}`,
        'content-type': 'application/grpc',
        'x-some': `value ${round}`,
      });
      const message = Buffer.alloc(1_000_000, round + 1);
      const prefix = Buffer.alloc(5);
      prefix.writeUInt32BE(message.length, 1);
      stream.end(Buffer.concat([prefix, message]));
      const parts: Buffer[] = [];
      let status = '';
      stream.on('data', (part: Buffer) => parts.push(part));
      stream.on('trailers', (trailers: Record<string, unknown>) => {
        status = String(trailers['grpc-status']);
      });
      await new Promise((resolve) => stream.on('end', resolve));
      expect(Buffer.concat(parts).equals(Buffer.concat([prefix, message]))).toBe(true);
      expect(status).toBe('0');
    }
    expect(echo.paths).toEqual(['/x.Y/0', '/x.Y/1', '/x.Y/2']);
  });
});

describe('handcrafted frames', () => {
  const message = Buffer.concat([Buffer.of(0, 0, 0, 0, 3), Buffer.from('abc')]);
  const call = (stream: number, flags: number = flag.endHeaders): Buffer => smallFrame(frameType.headers, flags, stream, request);

  test('parses input that arrives one byte at a time', async () => {
    const echo = new Echo();
    const client = await raw(await echo.listen());
    const bytes = Buffer.concat([
      PREFACE,
      emptySettings,
      call(1),
      smallFrame(frameType.data, 0, 1, message.subarray(0, 2)),
      smallFrame(frameType.data, 0, 1, message.subarray(2)),
      smallFrame(frameType.data, flag.padded, 1, Buffer.concat([Buffer.of(2), message, Buffer.alloc(2)])),
      smallFrame(frameType.priority, 0, 1, Buffer.alloc(5)),
      smallFrame(0x77, 0, 1, Buffer.alloc(20)),
      smallFrame(frameType.headers, 0, 3, request.subarray(0, 3)),
      smallFrame(frameType.continuation, flag.endHeaders, 3, request.subarray(3)),
      smallFrame(frameType.data, flag.endStream, 3, Buffer.concat([message, message])),
    ]);
    client.socket.setNoDelay(true);
    for (const byte of bytes) {
      client.socket.write(Buffer.of(byte));
      await new Promise(setImmediate);
    }
    await until(() => echo.calls[1]?.words.includes('end') === true);
    expect(echo.calls.map(({ messages }) => messages.map(String))).toEqual([
      ['abc', 'abc'],
      ['abc', 'abc'],
    ]);
    expect(echo.paths).toEqual(['/x.Y/Z', '/x.Y/Z']);
  });

  const long = Buffer.alloc(20_000);
  test.each<[string, Buffer, string]>([
    ['no preface', Buffer.from('GET / HTTP/1.1\r\nHost: somebody\r\n\r\n'), 'invalid HTTP/2 connection preface'],
    ['a 16 MiB control frame', Buffer.concat([PREFACE, Buffer.of(0xff, 0xff, 0xff, 6, 0, 0, 0, 0, 0)]), 'frame is too large: 16777215'],
    [
      'DATA on an idle stream',
      Buffer.concat([PREFACE, smallFrame(frameType.data, 0, 5, message)]),
      'DATA frame on a stream that was never opened',
    ],
    ['an even stream ID', Buffer.concat([PREFACE, call(2)]), 'may not open stream 2'],
    ['PUSH_PROMISE', Buffer.concat([PREFACE, smallFrame(frameType.pushPromise, 4, 1, Buffer.alloc(4))]), 'unexpected PUSH_PROMISE'],
    [
      'an interrupted header block',
      Buffer.concat([PREFACE, call(1, 0), smallFrame(frameType.ping, 0, 0, Buffer.alloc(8))]),
      'header block interrupted',
    ],
    [
      'CONTINUATION without HEADERS',
      Buffer.concat([PREFACE, smallFrame(frameType.continuation, 4, 1, request)]),
      'unexpected CONTINUATION',
    ],
    [
      'an endless header block',
      Buffer.concat([PREFACE, call(1, 0), ...Array<Buffer>(53).fill(smallFrame(frameType.continuation, 0, 1, long))]),
      'too many header fields',
    ],
    [
      'too many CONTINUATION frames',
      Buffer.concat([PREFACE, call(1, 0), ...Array<Buffer>(65).fill(smallFrame(frameType.continuation, 0, 1, Buffer.alloc(1)))]),
      'too many header fields',
    ],
    [
      'an empty CONTINUATION frame',
      Buffer.concat([PREFACE, call(1, 0), smallFrame(frameType.continuation, 0, 1, Buffer.alloc(0))]),
      'too many header fields',
    ],
    ['a zero WINDOW_UPDATE', Buffer.concat([PREFACE, numberFrame(frameType.windowUpdate, 0, 0)]), 'increment of 0'],
    ['a connection window overflow', Buffer.concat([PREFACE, numberFrame(frameType.windowUpdate, 0, 2 ** 31 - 1)]), 'window overflow'],
    [
      'a truncated SETTINGS frame',
      Buffer.concat([PREFACE, smallFrame(frameType.settings, 0, 0, Buffer.alloc(5))]),
      'invalid SETTINGS frame length',
    ],
    [
      'a maximum frame size of 1',
      Buffer.concat([PREFACE, smallFrame(frameType.settings, 0, 0, Buffer.of(0, 5, 0, 0, 0, 1))]),
      'invalid SETTINGS_MAX_FRAME_SIZE: 1',
    ],
    ['a ping of seven bytes', Buffer.concat([PREFACE, smallFrame(frameType.ping, 0, 0, Buffer.alloc(7))]), 'invalid PING frame length'],
    [
      'more padding than payload',
      Buffer.concat([PREFACE, call(1), smallFrame(frameType.data, flag.padded, 1, Buffer.of(3, 0, 0))]),
      'padding exceeds',
    ],
    ['an oversized frame', Buffer.concat([PREFACE, Buffer.of(1, 0, 1, 0, 0, 0, 0, 0, 0)]), 'frame is too large: 65537'],
    [
      'SETTINGS on a stream',
      Buffer.concat([PREFACE, smallFrame(frameType.settings, 0, 1, Buffer.alloc(0))]),
      'SETTINGS frame with a non-zero stream ID',
    ],
    [
      'PING on a stream',
      Buffer.concat([PREFACE, smallFrame(frameType.ping, 0, 1, Buffer.alloc(8))]),
      'PING frame with a non-zero stream ID',
    ],
    [
      'WINDOW_UPDATE on an idle stream',
      Buffer.concat([PREFACE, numberFrame(frameType.windowUpdate, 7, 1)]),
      'WINDOW_UPDATE frame on a stream that was never opened',
    ],
    [
      'RST_STREAM on an idle stream',
      Buffer.concat([PREFACE, numberFrame(frameType.rstStream, 7, 8)]),
      'RST_STREAM frame on a stream that was never opened',
    ],
    ['reusing a skipped stream ID', Buffer.concat([PREFACE, call(5), call(3)]), 'HEADERS frame on closed stream 3'],
  ])('%s closes the connection with a reason', async (_description, bytes, reason) => {
    const echo = new Echo({ frameBytesMax: 65_536 });
    const client = await raw(await echo.listen());
    client.socket.write(bytes);
    await until(() => client.isClosed());
    expect(echo.closed.length).toBe(1);
    expect(echo.closed[0]).toContain(reason);
    // The last frame is a GOAWAY that carries the error code.
    expect(client.received().subarray(-17, -8)).toEqual(smallFrame(frameType.goaway, 0, 0, Buffer.alloc(8)).subarray(0, 9));
  });

  const fields = (...more: readonly [string, string][]): Buffer =>
    encodeHeaders([[':method', 'POST'], [':scheme', 'http'], [':path', '/x'], ...more].map(([name = '', value = '']) => ({ name, value })));
  const headers = (block: Buffer, flags: number = flag.endHeaders): Buffer => smallFrame(frameType.headers, flags, 3, block);
  const data = (bytes: Buffer, flags = 0): Buffer => smallFrame(frameType.data, flags, 3, bytes);
  test.each<[string, Buffer, number]>([
    ['a malformed message', Buffer.concat([call(3), data(Buffer.from('\u0007 what is this'))]), errorCode.protocolError],
    ['a truncated message', Buffer.concat([call(3), data(message.subarray(0, 6), flag.endStream)]), errorCode.protocolError],
    ['a truncated length prefix', Buffer.concat([call(3), data(message.subarray(0, 3), flag.endStream)]), errorCode.protocolError],
    ['a compressed message without a handler', Buffer.concat([call(3), data(Buffer.of(1, 0, 0, 0, 1, 7))]), errorCode.protocolError],
    ['a message that is too long', Buffer.concat([call(3), data(Buffer.of(0, 255, 0, 0, 0))]), errorCode.enhanceYourCalm],
    ['a zero WINDOW_UPDATE', Buffer.concat([call(3), numberFrame(frameType.windowUpdate, 3, 0)]), errorCode.protocolError],
    ['a stream window overflow', Buffer.concat([call(3), numberFrame(frameType.windowUpdate, 3, 2 ** 31 - 1)]), errorCode.flowControlError],
    ['a priority of four bytes', Buffer.concat([call(3), smallFrame(frameType.priority, 0, 3, Buffer.alloc(4))]), errorCode.frameSizeError],
    ['HEADERS between messages', Buffer.concat([call(3), headers(fields())]), errorCode.protocolError],
    [':path in the trailers', Buffer.concat([call(3), headers(fields(), flag.endHeaders | flag.endStream)]), errorCode.protocolError],
    ['an uppercase header name', headers(fields(['X-Some', '1'])), errorCode.protocolError],
    ['no path', headers(encodeHeaders([{ name: ':method', value: 'POST' }])), errorCode.protocolError],
    ['two paths', headers(fields([':path', '/y'])), errorCode.protocolError],
    ['a pseudo-header after a regular header', headers(fields(['a', 'b'], [':authority', 'c'])), errorCode.protocolError],
    ['an unknown pseudo-header', headers(fields([':way', '/'])), errorCode.protocolError],
    ['a field of HTTP/1.1', headers(fields(['connection', 'close'])), errorCode.protocolError],
  ])('%s resets only its own stream', async (_description, bytes, code) => {
    const echo = new Echo();
    const client = await raw(await echo.listen());
    client.socket.write(Buffer.concat([PREFACE, emptySettings, call(1), bytes, call(5)]));
    await until(() => client.received().includes(numberFrame(frameType.rstStream, 3, code)));
    await until(() => echo.paths.filter((path) => path === '/x.Y/Z').length >= 2);
    const received = client.received().length;
    client.socket.write(smallFrame(frameType.data, 0, 1, message));
    await until(() => client.received().length > received);
    expect([echo.calls[0]?.words, echo.calls[0]?.messages.map(String), echo.closed]).toEqual([[], ['abc'], []]);
  });

  test('decodes oversized headers completely, reports the truncation and keeps the HPACK table in sync', async () => {
    const cut: boolean[] = [];
    const server = createServer((socket) => {
      const connection = new Connection(socket, 'server', options, {
        onCall: (_call, recorder, isCut) => {
          cut.push(isCut);
          words.push(recorder.get('x-kept') ?? '');
          return new CallRecorder();
        },
        onClosed: (reason) => words.push(reason),
      });
      toClose.push(() => connection.destroy());
    });
    const words: string[] = [];
    toClose.push(() => server.close());
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const session = connectHttp2(`http://127.0.0.1:${(server.address() as AddressInfo).port}`, {
      maxSendHeaderBlockLength: 1_000_000,
    });
    toClose.push(() => session.destroy());
    const settings = await new Promise<{ maxHeaderListSize?: number }>((resolve) => session.once('remoteSettings', resolve));
    expect(settings.maxHeaderListSize).toBe(65_536);
    for (const value of ['', 'x'.repeat(70_000), 'y'.repeat(600_000), ''])
      session.request({ ':method': 'POST', ':path': '/x', 'x-long': value, 'x-kept': `kept ${value.length}` }).on('error', () => undefined);
    await until(() => cut.length === 4 || words.length > 4);
    expect([cut, words]).toEqual([
      [false, true, true, false],
      ['kept 0', words[1], words[2], 'kept 0'],
    ]);
  });

  test('closes the connection as soon as a DATA frame header exceeds the flow-control window, with or without padding', async () => {
    const echo = new Echo({ receiveWindowBytes: 100_000 });
    for (const flags of [0, flag.padded]) {
      const client = await raw(echo.port === 0 ? await echo.listen() : echo.port);
      client.socket.write(Buffer.concat([PREFACE, call(1), Buffer.of(0x01, 0x86, 0xa1, 0, flags, 0, 0, 0, 1)]));
      await until(() => client.isClosed());
    }
    expect(echo.closed).toEqual(['flow-control window exceeded', 'flow-control window exceeded']);
  });

  test('sends data unblocked by SETTINGS after the SETTINGS ACK', async () => {
    const echo = new Echo();
    const client = await raw(await echo.listen());
    const window = (bytes: number): Buffer => smallFrame(frameType.settings, 0, 0, Buffer.of(0, setting.initialWindowSize, 0, 0, 0, bytes));
    client.socket.write(Buffer.concat([PREFACE, window(0), call(1), smallFrame(frameType.data, 0, 1, message)]));
    await until(() => echo.calls[0]?.messages.length === 1);
    client.socket.write(window(100));
    const sent = smallFrame(frameType.data, 0, 1, message);
    await until(() => client.received().includes(sent));
    const acknowledged = smallFrame(frameType.settings, flag.ack, 0, Buffer.alloc(0));
    const second = client.received().indexOf(acknowledged, client.received().indexOf(acknowledged) + 1);
    expect(second).toBeGreaterThan(0);
    expect(second).toBeLessThan(client.received().indexOf(sent));
  });

  test('DATA after END_STREAM resets a call whose response is still pending', async () => {
    const echo = new Echo();
    const client = await raw(await echo.listen());
    const noWindow = smallFrame(frameType.settings, 0, 0, Buffer.of(0, setting.initialWindowSize, 0, 0, 0, 0));
    client.socket.write(Buffer.concat([PREFACE, noWindow, call(3), data(message, flag.endStream), data(message), call(5)]));
    await until(() => client.received().includes(numberFrame(frameType.rstStream, 3, errorCode.streamClosed)));
    await until(() => echo.calls.length === 2);
    expect([echo.calls[0]?.messages.length, echo.calls[0]?.words, echo.closed]).toEqual([1, ['end', 'lost'], []]);
  });

  test('never sends a WINDOW_UPDATE with an increment of 0 if the window has the default size', async () => {
    const echo = new Echo({ receiveWindowBytes: 65_535 });
    const client = await raw(await echo.listen());
    await until(() => client.received().length > 0);
    expect(client.received().length).toBe(9 + 4 * 6);
  });

  const ping = smallFrame(frameType.ping, 0, 0, Buffer.alloc(8));
  test.each([
    ['floods calls', (stream: number) => call(stream, flag.endHeaders | flag.endStream)],
    ['sends pings', () => ping],
    ['sends settings', () => emptySettings],
  ])('stops reading from a client that %s until it reads the responses', async (_description, frame) => {
    const client = new BlockedSocket();
    const closed: string[] = [];
    const connection = new Connection(client, 'server', options, {
      onCall: (call) => {
        call.end(responseHeaders);
        return new CallRecorder();
      },
      onClosed: (reason) => closed.push(reason),
    });
    toClose.push(() => connection.destroy());
    client.push(PREFACE);
    let frames = 0;
    for (; !client.isPaused() && frames < 1_000_000; await new Promise(setImmediate)) {
      const some: Buffer[] = [];
      for (let i = 0; i < 5_000; i += 1, frames += 1) some.push(frame(2 * frames + 1));
      client.push(Buffer.concat(some));
    }
    expect(client.isPaused()).toBe(true);
    expect(client.writableLength).toBeGreaterThan(4 * 1024 * 1024);
    expect(client.writableLength).toBeLessThan(5 * 1024 * 1024);
    client.unblock();
    await until(() => !client.isPaused() && client.written > frames * FRAME_HEAD_BYTES);
    expect(closed).toEqual([]);
  });

  test('limits the memory of partial messages across connections and releases it when they end', async () => {
    const budget = new ReassemblyBudget(80_000);
    const echo = new Echo({ unfinished: budget, preallocatedBytesMax: 1_000 });
    const port = await echo.listen();
    const [first, second] = [await raw(port), await raw(port)];
    const begun = Buffer.concat([Buffer.of(0, 0, 1, 0, 0), Buffer.alloc(20_000)]);
    first.socket.write(Buffer.concat([PREFACE, call(1), smallFrame(frameType.data, 0, 1, begun)]));
    await until(() => budget.bytes > 0);
    expect(budget.bytes).toBe(65_536);
    second.socket.write(Buffer.concat([PREFACE, call(1), smallFrame(frameType.data, 0, 1, begun)]));
    await until(() => echo.calls[1]?.words.includes('lost') === true);
    expect(echo.closed).toEqual([]);
    first.socket.write(numberFrame(frameType.rstStream, 1, 8));
    await until(() => budget.bytes === 0);
    // Completing a message also releases the memory that the message reserved from the budget.
    first.socket.write(
      Buffer.concat([call(3), smallFrame(frameType.data, 0, 3, begun), smallFrame(frameType.data, 0, 3, Buffer.alloc(45_536))]),
    );
    await until(() => echo.calls.at(-1)?.messages.length === 1);
    expect(budget.bytes).toBe(0);
  });

  test('large senders take turns if their messages do not fit in the budget together, and none is refused', async () => {
    const budget = new ReassemblyBudget(2_000_000);
    const echo = new Echo({ unfinished: budget, preallocatedBytesMax: 1_000, receiveWindowBytes: 1_000_000, messageBytesMax: 1_000_000 });
    const port = await echo.listen();
    const senders = await Promise.all(Array.from({ length: 10 }, () => raw(port)));
    const message = Buffer.concat([Buffer.of(0, 0, 8, 0, 0), Buffer.alloc(0x80000)]);
    for (const { socket } of senders)
      socket.write(Buffer.concat([PREFACE, call(1), smallFrame(frameType.data, 0, 1, message.subarray(0, 60_000))]));
    await until(() => budget.holders.size === senders.length);
    for (const { socket } of senders)
      for (let at = 60_000; at < message.length; at += 60_000)
        socket.write(smallFrame(frameType.data, 0, 1, message.subarray(at, at + 60_000)));
    await until(() => echo.calls.every(({ messages }) => messages.length === 1));
    expect([echo.closed, budget.bytes]).toEqual([[], 0]);
  });

  test('tolerates frames on a recently reset stream and still decodes their headers', async () => {
    const echo = new Echo();
    const client = await raw(await echo.listen());
    const remembered = Buffer.from(request);
    client.socket.write(Buffer.concat([PREFACE, call(1)]));
    await until(() => echo.open.length === 1);
    echo.open[0]?.cancel();
    client.socket.write(
      Buffer.concat([smallFrame(frameType.data, 0, 1, message), smallFrame(frameType.headers, 5, 1, remembered), call(3)]),
    );
    await until(() => echo.open.length === 2);
    expect(echo.calls[0]?.messages).toEqual([]);
    expect(echo.closed).toEqual([]);
  });

  test('the cost of repeated window size changes does not grow with the number of calls', async () => {
    const echo = new Echo({ callsMax: 5_000 });
    const client = await raw(await echo.listen());
    const calls = Array.from({ length: 5_000 }, (_, i) => call(2 * i + 1));
    const change = Buffer.of(0, setting.initialWindowSize, 0, 0, 0x80, 0);
    const changes = smallFrame(frameType.settings, 0, 0, Buffer.concat(Array<Buffer>(10_000).fill(change)));
    client.socket.write(Buffer.concat([PREFACE, ...calls]));
    await until(() => echo.open.length === 5_000);
    const cpuMs = startCpuTimer();
    client.socket.write(changes);
    const acknowledged = smallFrame(frameType.settings, flag.ack, 0, Buffer.alloc(0));
    await until(() => client.received().includes(acknowledged));
    expect(cpuMs()).toBeLessThan(1_000);
  });

  test('closes a connection that floods stream resets but tolerates a moderate number', async () => {
    const echo = new Echo();
    const client = await raw(await echo.listen());
    const reset = (stream: number): Buffer => Buffer.concat([call(stream), numberFrame(frameType.rstStream, stream, 8)]);
    const resets = (from: number, count: number): Buffer =>
      Buffer.concat(Array.from({ length: count }, (_, i) => reset(2 * (from + i) + 1)));
    client.socket.write(Buffer.concat([PREFACE, resets(0, 5_000)]));
    await until(() => echo.calls.at(4_999)?.words.includes('lost') === true);
    expect(client.isClosed()).toBe(false);
    client.socket.write(resets(5_000, 20_000));
    await until(() => client.isClosed());
    expect(echo.closed).toEqual(['too many stream resets']);
  });

  test('a draining connection sends its entire last response even if more input arrives', async () => {
    const client = new BlockedSocket();
    const closed: string[] = [];
    let serverCall: ByteCall | null = null;
    const connection = new Connection(client, 'server', options, {
      onCall: (call) => {
        serverCall = call;
        return new CallRecorder();
      },
      onClosed: (reason) => closed.push(reason),
    });
    toClose.push(() => connection.destroy());
    client.push(Buffer.concat([PREFACE, call(1, flag.endHeaders | flag.endStream)]));
    await until(() => serverCall !== null);
    connection.drain();
    const last = serverCall as ByteCall | null;
    last?.sendHeaders(responseHeaders);
    last?.sendMessage(Buffer.alloc(60_000));
    last?.end([{ name: 'grpc-status', value: '0' }]);
    client.push(ping);
    await new Promise(setImmediate);
    expect(closed).toEqual([]);
    client.unblock();
    await until(() => client.writableFinished);
    expect(client.written).toBeGreaterThan(60_000);
  });

  test('a protocol error during a drain does not raise the last stream ID to that of a refused call', async () => {
    const echo = new Echo();
    const client = await raw(await echo.listen());
    client.socket.write(Buffer.concat([PREFACE, call(1)]));
    await until(() => echo.open.length === 1);
    echo.connections[0]?.drain();
    await until(() => client.received().includes('farewell'));
    const acknowledgement = smallFrame(frameType.ping, flag.ack, 0, Buffer.from('farewell'));
    client.socket.write(Buffer.concat([acknowledgement, call(3), smallFrame(frameType.pushPromise, 0, 1, Buffer.alloc(4))]));
    await until(() => client.isClosed());
    const payload = client.received().subarray(-8);
    expect([payload.readUInt32BE(0), payload.readUInt32BE(4)]).toEqual([1, errorCode.protocolError]);
  });

  test('a draining server accepts calls until the client acknowledges the GOAWAY, then reports the last accepted stream', async () => {
    const echo = new Echo();
    const client = await raw(await echo.listen());
    const goawayFrame = (last: number): Buffer => {
      const payload = Buffer.alloc(8);
      payload.writeUInt32BE(last, 0);
      return smallFrame(frameType.goaway, 0, 0, payload);
    };
    client.socket.write(Buffer.concat([PREFACE, call(1)]));
    await until(() => echo.open.length === 1);
    let isDrained = false;
    echo.connections[0]?.drain(() => (isDrained = true));
    await until(() => client.received().includes(goawayFrame(2 ** 31 - 1)));
    const pingPayload = client.received().subarray(-8);
    client.socket.write(call(3));
    await until(() => echo.open.length === 2);
    client.socket.write(Buffer.concat([smallFrame(frameType.ping, flag.ack, 0, pingPayload), call(5)]));
    await until(() => client.received().includes(goawayFrame(3)));
    await until(() => client.received().includes(numberFrame(frameType.rstStream, 5, errorCode.refusedStream)));
    expect(echo.open.length).toBe(2);
    const last = smallFrame(frameType.data, flag.endStream, 1, message);
    client.socket.write(last);
    await until(() => echo.calls[0]?.words.includes('end') === true);
    expect(isDrained).toBe(false);
    client.socket.write(smallFrame(frameType.data, flag.endStream, 3, message));
    await until(() => client.isClosed());
    expect([isDrained, echo.calls.map(({ words }) => words)]).toEqual([true, [['end'], ['end']]]);
  });

  test('a call drains its connection no sooner than 500 ms after the connection opened', async () => {
    const echo = new Echo();
    const startMs = performance.now();
    const client = await raw(await echo.listen());
    client.socket.write(Buffer.concat([PREFACE, call(1)]));
    await until(() => echo.open.length === 1);
    echo.open[0]?.drainConnection();
    await until(() => client.received().includes('farewell'));
    expect(performance.now() - startMs).toBeGreaterThan(450);
  });

  test('refuses new calls while too much output is waiting for a client that does not read', async () => {
    const client = new BlockedSocket();
    let taken = 0;
    const large = Buffer.alloc(1024 * 1024);
    const connection = new Connection(
      client,
      'server',
      { ...options, callsMax: 1_000 },
      {
        onCall: (call) => {
          taken += 1;
          call.sendHeaders(responseHeaders);
          call.sendMessage(large);
          call.end(responseHeaders);
          return new CallRecorder();
        },
        onClosed: () => undefined,
      },
    );
    toClose.push(() => connection.destroy());
    const open = smallFrame(frameType.settings, 0, 0, Buffer.of(0, setting.initialWindowSize, 0x7f, 0xff, 0xff, 0xff));
    const calls = Array.from({ length: 500 }, (_, i) => call(2 * i + 1, flag.endHeaders | flag.endStream));
    client.push(Buffer.concat([PREFACE, open, numberFrame(frameType.windowUpdate, 0, 2 ** 31 - 1 - 65_535), ...calls]));
    await until(() => taken > 0);
    await new Promise(setImmediate);
    expect(taken).toBe(64);
  });

  test('P14 reads the heartbeats of a client that is far behind, but only a limited amount', async () => {
    const client = new BlockedSocket();
    const received = new CallRecorder();
    const onCall = (call: ByteCall): CallEvents => {
      call.sendHeaders(responseHeaders);
      call.sendMessage(Buffer.alloc(8 * 1024 * 1024));
      return received;
    };
    const connection = new Connection(client, 'server', options, { onCall, onClosed: () => undefined });
    toClose.push(() => connection.destroy());
    const open = smallFrame(frameType.settings, 0, 0, Buffer.of(0, setting.initialWindowSize, 0x7f, 0xff, 0xff, 0xff));
    client.push(Buffer.concat([PREFACE, open, numberFrame(frameType.windowUpdate, 0, 2 ** 31 - 1 - 65_535), call(1)]));
    const message = Buffer.alloc(1_005);
    message.writeUInt32BE(1_000, 1);
    for (let count = 0; count < 200; count += 1) {
      await new Promise(setImmediate);
      client.push(smallFrame(frameType.data, 0, 1, message));
    }
    expect(received.messages).toHaveLength(65);
  });

  test('shares the connection window round-robin among blocked calls', async () => {
    const echo = new Echo();
    const client = await raw(await echo.listen());
    const wide = smallFrame(frameType.settings, 0, 0, Buffer.of(0, setting.initialWindowSize, 0, 0x7f, 0xff, 0xff));
    client.socket.write(Buffer.concat([PREFACE, wide, call(1), call(3)]));
    await until(() => echo.open.length === 2);
    for (const each of echo.open) each.sendMessage(Buffer.alloc(1_000_000));
    const dataOf = (stream: number): Buffer => Buffer.of(frameType.data, 0, 0, 0, 0, stream);
    for (let round = 0; round < 2; round += 1) client.socket.write(numberFrame(frameType.windowUpdate, 0, 10_000));
    await until(() => client.received().includes(dataOf(1)));
    for (let round = 0; round < 4 && !client.received().includes(dataOf(3)); round += 1) {
      const before = client.received().length;
      client.socket.write(numberFrame(frameType.windowUpdate, 0, 10_000));
      await until(() => client.received().length > before);
    }
    expect(client.received().includes(dataOf(3))).toBe(true);
  });
});
