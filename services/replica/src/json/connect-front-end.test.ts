import { Client, credentials } from '@grpc/grpc-js';
import { ByteReader, ByteWriter, ErrorCode, GrpcStatus, REQUEST_ID_FORGOTTEN } from '@grove/wire';
import { connect as connectHttp2, type ClientHttp2Session } from 'node:http2';
import { connect, type Socket } from 'node:net';
import { gzipSync } from 'node:zlib';
import { callFailure } from '../grpc/call-failure';
import { singleRequest, type Call } from '../grpc/grpc-call';
import { GrpcServer } from '../grpc/grpc-server';
import { decodeFailure, encodeFailure } from '../workers/relay-codec';
import { ConnectFrontEnd } from './connect-front-end';

const MESSAGE_BYTES_MAX = 100_000;
const service = '/grove.v1.CoordinationService';
const json = { 'content-type': 'application/json' };
const options = { receiveWindowBytes: 65_535, preallocatedBytesMax: 1_000, callsMax: 100, keepaliveMs: 60_000, keepaliveTimeoutMs: 60_000 };
const unexpected = (reason: string): void => {
  throw new Error(reason);
};
const allowedOrigin = 'https://console.example.com';

interface HttpResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
  readonly body: Buffer;
}

/** Encodes a GetDataResponse with the given data. */
function dataResponse(data: Uint8Array): Uint8Array {
  const writer = new ByteWriter();
  writer.bytesField(1, data);
  return writer.take();
}

/** Encodes a WatchResponse with the given zxid. */
function watchResponse(zxid: number): Uint8Array {
  const writer = new ByteWriter();
  writer.integerField(2, zxid);
  return writer.take();
}

function pathOf(request: Uint8Array): string {
  const reader = new ByteReader(request);
  return reader.next() && reader.key === ((1 << 3) | 2) ? reader.string() : '';
}

function framed(message: Uint8Array, flags = 0): Buffer {
  const prefix = Buffer.alloc(5);
  prefix[0] = flags;
  prefix.writeUInt32BE(message.length, 1);
  return Buffer.concat([prefix, message]);
}

/** Splits a stream into messages and their flags. */
function unframed(body: Buffer): [flags: number, message: Buffer][] {
  const messages: [number, Buffer][] = [];
  for (let at = 0; at < body.length;) {
    const end = at + 5 + body.readUInt32BE(at + 1);
    messages.push([body[at] ?? 0, body.subarray(at + 5, end)]);
    at = end;
  }
  return messages;
}

async function until(condition: () => boolean): Promise<void> {
  while (!condition()) await new Promise((resolve) => setTimeout(resolve, 2));
}

describe('JSON over HTTP', () => {
  let server: GrpcServer;
  let calls: ConnectFrontEnd;
  let port: number;
  let session: ClientHttp2Session;
  const sockets: Socket[] = [];
  const gone: string[] = [];
  const held: Call[] = [];
  const received: number[] = [];

  beforeAll(async () => {
    server = new GrpcServer({ ...options, messageBytesMax: MESSAGE_BYTES_MAX }, null, 'none', 100);
    calls = new ConnectFrontEnd(new Set([allowedOrigin]), unexpected);
    server.serveNonGrpc(calls.take);
    server.add(
      `${service}/GetData`,
      singleRequest((request, call) => {
        const path = pathOf(request);
        if (path === '/held') {
          held.push(call);
        } else if (path === '/busy') {
          call.fail(
            decodeFailure(encodeFailure(callFailure({ code: ErrorCode.THROTTLEDOP, message: '', path, zxid: 0, retryAfterMs: 1_500 }))),
          );
        } else if (path === '/forgotten') {
          call.fail(callFailure({ code: ErrorCode.OUTCOMEUNKNOWN, message: REQUEST_ID_FORGOTTEN }));
        } else if (path === '/none') {
          call.fail(callFailure({ code: -101, message: '', path, zxid: 7, retryAfterMs: 0 }));
        } else {
          call.write(dataResponse(Buffer.from(path)));
          call.end();
        }
        return { onClose: () => gone.push(path) };
      }),
    );
    server.add(
      `${service}/Watch`,
      singleRequest((request, call) => {
        call.write(watchResponse(1));
        call.write(watchResponse(2));
        if (pathOf(request) === '/fails') call.fail({ code: GrpcStatus.UNAVAILABLE, details: 'going down' });
        else held.push(call);
        return { onClose: () => gone.push('Watch') };
      }),
    );
    server.add(`${service}/Session`, (call) => ({
      onMessage: (message) => {
        received.push(message[0] ?? 0);
        call.write(message);
      },
      onEnd: () => call.end(),
      onClose: () => gone.push('Session'),
    }));
    server.add(
      '/grpc.health.v1.Health/Check',
      singleRequest((_request, call) => {
        call.end();
        return null;
      }),
    );
    port = await server.listen('127.0.0.1', 0);
    session = connectHttp2(`http://127.0.0.1:${port}`, { maxSendHeaderBlockLength: 1_000_000 });
    session.on('error', () => undefined);
    // Warm up the conversion worker.
    await byHttp1(`${service}/GetData`, Buffer.from('{}'), json, 'POST');
  }, 30_000);

  beforeEach(() => {
    gone.length = 0;
    held.length = 0;
  });
  afterEach(() => {
    for (const call of held) call.abort();
    for (const socket of sockets.splice(0)) socket.destroy();
  });
  afterAll(async () => {
    session.destroy();
    calls.close();
    await server.close(0);
  });

  async function byHttp1(path: string, body: Uint8Array | null, headers: Record<string, string>, method: string): Promise<HttpResponse> {
    const response = await fetch(`http://127.0.0.1:${port}${path}`, { method, headers, body });
    return { status: response.status, headers: Object.fromEntries(response.headers), body: Buffer.from(await response.arrayBuffer()) };
  }

  async function byHttp2(path: string, body: Uint8Array | null, headers: Record<string, string>, method: string): Promise<HttpResponse> {
    const stream = session.request({ ':method': method, ':path': path, ...headers });
    const parts: Buffer[] = [];
    let fields: HttpResponse['headers'] = {};
    stream.on('response', (all) => (fields = all as HttpResponse['headers']));
    stream.on('data', (part: Buffer) => parts.push(part));
    stream.on('error', () => undefined);
    stream.end(body ?? undefined);
    await new Promise((resolve) => stream.once('close', resolve));
    return { status: Number(fields[':status']), headers: fields, body: Buffer.concat(parts) };
  }

  /** Opens a raw TCP connection. */
  function raw(): { socket: Socket; text: () => string; isClosed: () => boolean } {
    const socket = connect(port, '127.0.0.1');
    let text = '';
    let isClosed = false;
    socket.on('data', (bytes) => (text += bytes.toString()));
    socket.on('error', () => undefined);
    socket.on('close', () => (isClosed = true));
    sockets.push(socket);
    return { socket, text: () => text, isClosed: () => isClosed };
  }

  const post = (path: string, body: string, more = ''): string =>
    `POST ${service}/${path} HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\n${more}Content-Length: ${body.length}\r\n\r\n${body}`;

  describe.each([
    ['HTTP/1.1', byHttp1],
    ['HTTP/2', byHttp2],
  ])('over %s', (_version, send) => {
    const callMethod = (method: string, body: string | Uint8Array, headers: Record<string, string> = json): Promise<HttpResponse> =>
      send(`${service}/${method}`, Buffer.from(body), headers, 'POST');

    test('a response includes fields with default values', async () => {
      const { status, headers, body } = await callMethod('GetData', '{"path": "/ü"}');
      expect([status, headers['content-type']]).toEqual([200, 'application/json']);
      expect(JSON.parse(body.toString())).toEqual({ data: Buffer.from('/ü').toString('base64'), noData: false, zxid: '0' });
    });

    test('binary and compressed requests are accepted', async () => {
      const writer = new ByteWriter();
      writer.stringField(1, '/a');
      const type = { 'content-type': 'application/proto' };
      expect((await callMethod('GetData', writer.take(), type)).body).toEqual(Buffer.from(dataResponse(Buffer.from('/a'))));
      const { body } = await callMethod('GetData', gzipSync('{"path": "/b"}'), { ...json, 'content-encoding': 'gzip' });
      expect(JSON.parse(body.toString())).toMatchObject({ data: Buffer.from('/b').toString('base64') });
    });

    test('an error has an HTTP status, a gRPC code, a message and details', async () => {
      const { status, headers, body } = await callMethod('GetData', '{"path": "/none"}');
      expect([status, headers['content-type']]).toEqual([404, 'application/json']);
      expect(JSON.parse(body.toString())).toEqual({
        code: 'not_found',
        message: 'NONODE: /none',
        details: [
          {
            type: 'google.rpc.ErrorInfo',
            value: expect.stringMatching(/^[A-Za-z0-9+/]+$/) as string,
            debug: { reason: 'NONODE', domain: 'grove', metadata: { path: '/none', zxid: '7' } },
          },
        ],
      });
    });

    test.each([
      ['an unknown field', '{"pathh": "/a"}', json, 400, 'invalid_argument', '"pathh" is unknown; valid fields: path, watch, call'],
      [
        'an unknown name',
        '{"call": {"consistency": "LOCAL"}}',
        json,
        400,
        'invalid_argument',
        'CONSISTENCY_LOCAL, CONSISTENCY_LINEARIZABLE',
      ],
      ['a field of another type', '{"path": 5}', json, 400, 'invalid_argument', 'path'],
      ['truncated JSON', '{"path": ', json, 400, 'invalid_argument', 'not valid JSON'],
      ['invalid UTF-8', Buffer.of(0xff, 0xfe), json, 400, 'invalid_argument', 'UTF-8'],
      [
        'an oversized request',
        JSON.stringify({ path: 'x'.repeat(MESSAGE_BYTES_MAX) }),
        json,
        429,
        'resource_exhausted',
        'the limit is 100000',
      ],
      [
        'a decompression bomb',
        gzipSync(Buffer.alloc(MESSAGE_BYTES_MAX + 1)),
        { ...json, 'content-encoding': 'gzip' },
        429,
        'resource_exhausted',
        '100001',
      ],
      ['uncompressed data declared as gzip', '{}', { ...json, 'content-encoding': 'gzip' }, 400, 'invalid_argument', 'gzip'],
      ['an unknown compression', '{}', { ...json, 'content-encoding': 'br' }, 501, 'unimplemented', 'gzip, deflate'],
      ['a non-numeric timeout', '{}', { ...json, 'connect-timeout-ms': 'soon' }, 400, 'invalid_argument', 'soon'],
      ['an expired timeout', '{"path": "/held"}', { ...json, 'connect-timeout-ms': '20' }, 504, 'deadline_exceeded', 'deadline'],
      ['a form', 'path=/a', { 'content-type': 'application/x-www-form-urlencoded' }, 415, 'invalid_argument', 'application/json'],
      ['plain text', '{"path": "/a"}', { 'content-type': 'text/plain' }, 415, 'invalid_argument', 'application/json'],
      ['no type', '', {}, 415, 'invalid_argument', 'application/json'],
      ['a disallowed origin', '{"path": "/a"}', { ...json, origin: 'https://evil.example' }, 403, 'permission_denied', '--browser-origins'],
      ['the null origin', '{"path": "/a"}', { ...json, origin: 'null' }, 403, 'permission_denied', 'null'],
    ])('rejects %s with a message', async (_description, body, headers, status, code, words) => {
      const response = await callMethod('GetData', body, headers);
      expect(response.status).toBe(status);
      expect(JSON.parse(response.body.toString())).toMatchObject({ code, message: expect.stringContaining(words) as string });
      expect(gone.filter((path) => path !== '/held')).toEqual([]);
    });

    test('a throttled call has a Retry-After header, also if a worker has relayed it', async () => {
      expect(await callMethod('GetData', '{"path": "/busy"}')).toMatchObject({ status: 429, headers: { 'retry-after': '2' } });
      expect((await callMethod('GetData', '{"path": "/none"}')).headers['retry-after']).toBeUndefined();
    });

    test('an error that must not be retried says so in its metadata', async () => {
      const { body } = await callMethod('GetData', '{"path": "/forgotten"}');
      expect(JSON.parse(body.toString())).toMatchObject({ details: [{ debug: { metadata: { retryable: 'false' } } }] });
    });

    test('rejects an unknown method, and a unary content type for a streaming method', async () => {
      expect((await callMethod('Nothing', '{}')).status).toBe(501);
      const { body } = await callMethod('Watch', '', { 'content-type': 'application/proto' });
      // The error message shows a Content-Type header that can be copied, followed by the other supported content types.
      expect(body.toString()).toMatch(/use \\"Content-Type: application\/json\\" \(.*application\/connect\+proto are/);
    });

    test('non-Grove methods are not available as JSON', async () => {
      const { status, body } = await send('/grpc.health.v1.Health/Check', Buffer.from('{}'), json, 'POST');
      expect([status, JSON.parse(body.toString())]).toMatchObject([501, { code: 'unimplemented' }]);
    });

    test('GET returns usage instructions', async () => {
      const { status, headers, body } = await send(`${service}/GetData`, null, {}, 'GET');
      expect([status, headers['allow'], headers['x-content-type-options']]).toEqual([405, 'POST', 'nosniff']);
      expect(body.toString()).toMatch(
        /\/v1\/nodes\/PATH.* use POST, for example: curl .*http:\/\/127\.0\.0\.1:\d+\/grove\.v1\.CoordinationService\/GetChildren\n$/,
      );
    });

    test('an allowed origin passes the preflight and can call', async () => {
      const preflight = {
        origin: allowedOrigin,
        'access-control-request-method': 'POST',
        'access-control-request-headers': 'content-type',
      };
      const allowed = await send(`${service}/GetData`, null, preflight, 'OPTIONS');
      expect(allowed.status).toBe(204);
      expect(allowed.headers).toMatchObject({ 'access-control-allow-origin': allowedOrigin, 'access-control-allow-methods': 'POST' });
      expect(allowed.headers['access-control-allow-headers']).toContain('content-type');
      const { status, headers } = await callMethod('GetData', '{"path": "/a"}', { ...json, origin: allowedOrigin });
      expect([status, headers['access-control-allow-origin']]).toEqual([200, allowedOrigin]);
      for (const each of [allowed.headers, headers]) expect(each['access-control-allow-credentials']).toBe('true');
      const foreign = await send(`${service}/GetData`, null, { ...preflight, origin: 'https://evil.example' }, 'OPTIONS');
      expect([foreign.status, foreign.headers['access-control-allow-origin']]).toEqual([403, undefined]);
    });

    test('a plain JSON stream has one object per line, with an error as the last line', async () => {
      const { status, headers, body } = await callMethod('Watch', '{"path": "/fails"}');
      expect([status, headers['content-type']]).toEqual([200, 'application/x-ndjson']);
      const lines = body.toString().trimEnd().split('\n');
      expect(lines.map((line) => JSON.parse(line) as unknown)).toEqual([
        { events: [], zxid: '1', cursor: '', clearPrefixes: [], consistent: false },
        { events: [], zxid: '2', cursor: '', clearPrefixes: [], consistent: false },
        {
          error: { code: 'unavailable', message: 'going down' },
          metadata: { 'grove-error': ['CONNECTIONLOSS'], 'grove-retry-after-ms': ['100'] },
        },
      ]);
      expect(gone).toEqual(['Watch']);
    });

    test('a Connect stream has length prefixes and its status in the last message', async () => {
      const type = { 'content-type': 'application/connect+json' };
      const { body } = await callMethod('Watch', framed(Buffer.from('{"path": "/fails"}')), type);
      expect(unframed(body).map(([flags, message]) => [flags, JSON.parse(message.toString()) as unknown])).toEqual([
        [0, { events: [], zxid: '1', cursor: '', clearPrefixes: [], consistent: false }],
        [0, { events: [], zxid: '2', cursor: '', clearPrefixes: [], consistent: false }],
        [
          2,
          {
            error: { code: 'unavailable', message: 'going down' },
            metadata: { 'grove-error': ['CONNECTIONLOSS'], 'grove-retry-after-ms': ['100'] },
          },
        ],
      ]);
      expect(unframed((await callMethod('Watch', 'no prefix', type)).body)[0]?.[1].toString()).toContain('five-byte length prefix');
    });

    test('gRPC-Web sends its trailers in the last message', async () => {
      const { body } = await callMethod('GetData', framed(Buffer.from('\n\u0005/none')), { 'content-type': 'application/grpc-web+proto' });
      const [end] = unframed(body);
      expect(end?.[0]).toBe(0x80);
      expect(end?.[1].toString()).toMatch(
        /^grpc-status: 5\r\ngrpc-message: NONODE: \/none\r\ngrove-error: NONODE\r\ngrpc-status-details-bin: \S+\r\n$/,
      );
    });
  });

  test('a bidirectional stream requires HTTP/2 and ends at the first invalid message', async () => {
    const type = { 'content-type': 'application/connect+proto', 'connect-content-encoding': 'gzip' };
    const both = Buffer.concat([framed(gzipSync(Buffer.of(1)), 1), framed(Buffer.of(2))]);
    expect(unframed((await byHttp2(`${service}/Session`, both, type, 'POST')).body)).toEqual([
      [0, Buffer.of(1)],
      [0, Buffer.of(2)],
      [2, Buffer.from('{}')],
    ]);
    const three = Buffer.concat(['{}', 'broken', '{}'].map((text) => framed(Buffer.from(text))));
    const inJson = { 'content-type': 'application/connect+json' };
    const cut = unframed((await byHttp2(`${service}/Session`, three, inJson, 'POST')).body);
    expect(cut.map(([flags]) => flags)).toEqual([0, 2]);
    expect(received).toEqual([1, 2, 0]);
    expect(cut[1]?.[1].toString()).toContain('not valid JSON');
    const { status, body } = await byHttp1(`${service}/Session`, both, type, 'POST');
    expect([status, body.toString()]).toEqual([505, expect.stringContaining('requires HTTP/2')]);
  });

  test('a disallowed Origin is detected after any number of headers', async () => {
    const one = raw();
    one.socket.write(post('GetData', '{"path":"/a"}', `${'a:\r\n'.repeat(1_010)}Origin: https://evil.example\r\n`));
    await until(() => one.text().includes('}\n'));
    expect(one.text()).toMatch(/^HTTP\/1.1 403 /);
    expect(gone).toEqual([]);
  });

  test('only requests that exceed the queue limit are rejected', async () => {
    const narrow = new GrpcServer({ ...options, messageBytesMax: MESSAGE_BYTES_MAX }, null, 'none', 100);
    const few = new ConnectFrontEnd(new Set(), unexpected, 100);
    narrow.serveNonGrpc(few.take);
    narrow.add(
      `${service}/GetData`,
      singleRequest((request, call) => {
        call.write(dataResponse(request));
        call.end();
        return null;
      }),
    );
    const url = `http://127.0.0.1:${await narrow.listen('127.0.0.1', 0)}${service}/GetData`;
    const statuses: number[] = [];
    for (const letters of [50, 100, 50, 50]) {
      const response = await fetch(url, { method: 'POST', headers: json, body: JSON.stringify({ path: 'x'.repeat(letters) }) });
      statuses.push(response.status);
      await response.arrayBuffer();
    }
    expect(statuses).toEqual([200, 429, 200, 200]);
    await narrow.close(0);
    few.close();
  });

  test('gRPC works on the same port, but not over HTTP/1.1', async () => {
    const client = new Client(`127.0.0.1:${port}`, credentials.createInsecure());
    const same = (bytes: Buffer): Buffer => bytes;
    const result = await new Promise((resolve, reject) =>
      client.makeUnaryRequest(`${service}/GetData`, same, same, Buffer.from('\n\u0002/a'), (error, response) =>
        error === null ? resolve(response) : reject(error),
      ),
    );
    client.close();
    expect(result).toEqual(Buffer.from(dataResponse(Buffer.from('/a'))));
    expect((await byHttp1(`${service}/GetData`, Buffer.alloc(5), { 'content-type': 'application/grpc' }, 'POST')).status).toBe(415);
  });

  test('requests may arrive byte by byte or pipelined, and are answered in order', async () => {
    const one = raw();
    for (const letter of post('GetData', '{"path":"/a"}')) {
      one.socket.write(letter);
      await new Promise((resolve) => setImmediate(resolve));
    }
    await until(() => one.text().includes('}\n'));
    const many = raw();
    many.socket.write(post('GetData', '{"path":"/held"}') + post('GetData', '{"path":"/b"}') + post('GetData', '{"path":"/c"}'));
    await until(() => held.length === 1);
    expect(gone).toEqual(['/a']);
    held[0]?.end();
    await until(() => gone.length === 4);
    expect(gone).toEqual(['/a', '/held', '/b', '/c']);
  });

  test.each([
    ['GetData', 'resetAndDestroy'],
    ['Watch', 'destroy'],
  ] as const)('%s ends if the client disconnects with %s', async (method, disconnect) => {
    const one = raw();
    one.socket.write(post(method, '{"path":"/held"}'));
    await until(() => held.length === 1);
    one.socket[disconnect]();
    await until(() => gone.length === 1);
    held[0]?.end();
  });

  test('stream lines are sent immediately', async () => {
    const one = raw();
    one.socket.write(post('Watch', '{"path":"/a"}'));
    await until(() => one.text().includes('"zxid":"2"'));
    held[0]?.write(watchResponse(3));
    await until(() => one.text().includes('"zxid":"3"'));
    expect(gone).toEqual([]);
  });

  test('unread output is buffered and counted until the client reads it', async () => {
    const one = raw();
    one.socket.pause();
    const binary = post('Watch', framed(Buffer.alloc(0)).toString('latin1')).replace('application/json', 'application/connect+proto');
    one.socket.write(binary, 'latin1');
    await until(() => held.length === 1);
    let written = 0;
    held[0]?.write(Buffer.of(1), () => (written += 1));
    await until(() => written === 1);
    for (let i = 0; i < 30; i += 1) held[0]?.write(Buffer.alloc(1_000_000), () => (written += 1));
    await new Promise((resolve) => setTimeout(resolve, 50));
    expect(written).toBe(1);
    one.socket.resume();
    await until(() => written === 31);
  });
});
