import { Client, credentials, Metadata, type ClientDuplexStream, type ClientReadableStream, type ServiceError } from '@grpc/grpc-js';
import {
  decodeStatusDetails,
  decodeUnaryResponse,
  encodeResponse,
  encodeUnaryRequest,
  ErrorCode,
  GrpcStatus,
  REQUEST_ID_FORGOTTEN,
  RESPONSE_WITHHELD,
  rpcNameOf,
  unaryKinds,
  encodeMessage,
  decodeMessage,
} from '@grove/wire';
import { fixedLimits } from '@grove/engine';
import { createMetrics, type Metrics } from '../telemetry';
import { connect as connectHttp2, constants } from 'node:http2';
import { connect } from 'node:net';
import { readConfiguration, type Configuration } from '../configuration/configuration';
import { SystemClock } from '../process/clock';
import { FakeEngine } from '../testing/fake-engine.testkit';
import { ClientServer } from './client-server';
import { version } from '../version';

const identity = (bytes: Buffer): Buffer => bytes;
const path = (method: string): string => `/grove.v1.CoordinationService/${method}`;

describe('client server', () => {
  let engine: FakeEngine;
  let metrics: Metrics;
  let server: ClientServer;
  let client: Client;
  let port: number;

  beforeEach(async () => {
    engine = new FakeEngine();
    metrics = createMetrics(() => null);
    server = new ClientServer(engine, configuration(), new SystemClock(), metrics);
    port = await server.port.listen('127.0.0.1', 0);
    client = new Client(`127.0.0.1:${port}`, credentials.createInsecure());
  });

  afterEach(async () => {
    client.close();
    metrics.stop();
    await server.close(0);
  });

  function configuration(): Configuration {
    const result = readConfiguration(
      [
        '--replica',
        '1',
        '--members',
        '1=127.0.0.1:7421',
        '--data-dir',
        'unused',
        '--frame-max-bytes',
        '2000000',
        '--client-streams-max',
        '3',
        '--sessions-max',
        '1234',
      ],
      { GROVE_TEST_TUNING: JSON.stringify({ client: { connectionStreamsMax: 5 } }) },
      '',
      '0',
    );
    if (result.type !== 'configuration') throw new Error('configuration');
    return result.configuration;
  }

  function call(method: string, request: Uint8Array): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      client.makeUnaryRequest(method, identity, identity, Buffer.from(request), (error, response) =>
        error === null ? resolve(response ?? Buffer.alloc(0)) : reject(error),
      );
    });
  }

  async function failure(method: string, request: Uint8Array) {
    const error = await call(method, request).then(
      () => null,
      (reason: unknown) => reason as ServiceError,
    );
    if (error === null) throw new Error('the call succeeded');
    const bytes = error.metadata.get('grpc-status-details-bin')[0];
    const trailers = ['grove-error', 'grove-cause', 'grove-retry-after-ms'].map((name) => error.metadata.get(name)[0]);
    return { code: error.code, message: error.details, trailers, details: Buffer.isBuffer(bytes) ? decodeStatusDetails(bytes) : null };
  }

  function openStream(): ClientDuplexStream<Buffer, Buffer> {
    const stream = client.makeBidiStreamRequest(path('Session'), identity, identity, new Metadata(), {});
    stream.on('error', () => undefined);
    return stream;
  }

  const getData = encodeUnaryRequest(
    { type: 'getData', path: '/a', watch: false },
    {
      sessionId: 5,
      sessionSecret: Buffer.from('secret'),
      linearizable: true,
      minZxid: 8,
      requestId: Buffer.alloc(16, 3),
      credentials: [{ scheme: 'digest', credential: Buffer.from('alice:pw') }],
    },
  );

  describe('unary calls', () => {
    test('pass the operation and options to the engine and return its result with the zxid', async () => {
      engine.answer = () => encodeResponse({ zxid: 77, code: 0, message: '', retryAfterMs: 0, result: { type: 'sync' } });
      const response = await call(path('Sync'), encodeUnaryRequest({ type: 'sync', path: '/a' }, null));
      expect([...response]).toEqual([15 << 3, 77]);
      engine.answer = () => encodeResponse({ zxid: 78, code: ErrorCode.NONODE, message: '', retryAfterMs: 0 });
      await failure(path('GetData'), getData);
      expect(engine.calls[1]).toMatchObject({ sessionId: 5, linearizable: true, minZxid: 8 });
      expect(Buffer.from(engine.calls[1]?.sessionSecret ?? []).toString()).toBe('secret');
      expect(Buffer.from(engine.calls[1]?.requestId ?? [])).toEqual(Buffer.alloc(16, 3));
      const [credential] = engine.calls[1]?.credentials ?? [];
      expect([credential?.scheme, Buffer.from(credential?.credential ?? []).toString()]).toEqual(['digest', 'alice:pw']);
    });

    test("every entry point passes the client's address to the engine", async () => {
      const caller = { identities: ['ip:127.0.0.1'], address: expect.stringMatching(/^127\.0\.0\.1:\d+$/) as string };
      engine.answer = () => encodeResponse({ zxid: 77, code: 0, result: { type: 'sync' } });
      await call(path('Sync'), encodeUnaryRequest({ type: 'sync', path: '/a' }, null));
      expect(engine.calls[0]?.caller).toMatchObject(caller);
      engine.session = { ok: true, value: { sessionId: 6, sessionSecret: new Uint8Array(16), timeoutMs: 0, zxid: 6 } };
      await call(path('OpenSession'), encodeMessage('OpenSessionRequest', { timeoutMs: 0 }));
      expect(engine.openers).toMatchObject([caller]);
      const session = openStream();
      session.write(Buffer.from('a'));
      const watch = client.makeServerStreamRequest(
        path('Watch'),
        identity,
        identity,
        Buffer.from(
          encodeMessage('WatchRequest', {
            path: '/a',
            recursive: false,
            startCursor: new Uint8Array(0),
            types: [],
            withData: true,
            call: {
              sessionId: 5,
              sessionSecret: Buffer.from('secret'),
              credentials: [{ scheme: 'digest', credential: Buffer.from('alice:pw') }],
            },
          }),
        ),
      );
      watch.on('error', () => undefined);
      await engine.until(() => engine.streams.length === 1 && engine.watches.length === 1);
      expect(engine.streams[0]?.caller).toEqual(caller);
      expect(engine.watches[0]?.call).toMatchObject({ caller, withData: true, withPreviousData: false, sessionId: 5 });
      expect(engine.watches[0]?.call.credentials).toHaveLength(1);
      session.cancel();
      watch.cancel();
    });

    test.each([
      [ErrorCode.NONODE, GrpcStatus.NOT_FOUND, 'NONODE'],
      [ErrorCode.BADVERSION, GrpcStatus.ABORTED, 'BADVERSION'],
      [ErrorCode.NODEEXISTS, GrpcStatus.ALREADY_EXISTS, 'NODEEXISTS'],
      [ErrorCode.NOTEMPTY, GrpcStatus.FAILED_PRECONDITION, 'NOTEMPTY'],
      [ErrorCode.BADARGUMENTS, GrpcStatus.INVALID_ARGUMENT, 'BADARGUMENTS'],
      [ErrorCode.OPERATIONTIMEOUT, GrpcStatus.DEADLINE_EXCEEDED, 'OPERATIONTIMEOUT'],
      // OUTCOMEUNKNOWN must never map to UNAVAILABLE, because gRPC middleware automatically retries UNAVAILABLE.
      [ErrorCode.OUTCOMEUNKNOWN, GrpcStatus.UNKNOWN, 'OUTCOMEUNKNOWN'],
    ])('code %i becomes status %i with an ErrorInfo that names %s, path and zxid', async (code, status, reason) => {
      engine.answer = () => encodeResponse({ zxid: 9, code, message: 'because', retryAfterMs: 0 });
      const failed = await failure(path('GetData'), getData);
      expect(failed).toMatchObject({ code: status, message: `${reason}: /a: because`, details: { reason, path: '/a', zxid: 9 } });
    });

    test.each([
      [REQUEST_ID_FORGOTTEN, false],
      [RESPONSE_WITHHELD, false],
      ['the write may still be applied', undefined],
    ])('OUTCOMEUNKNOWN with the message "%s" has retryable = %s', async (message, retryable) => {
      engine.answer = () => encodeResponse({ zxid: 9, code: ErrorCode.OUTCOMEUNKNOWN, message });
      const failed = await failure(path('Multi'), multiOf(1));
      expect([failed.message, failed.details?.retryable]).toEqual([`OUTCOMEUNKNOWN: ${message}`, retryable]);
    });

    test.each([
      [{ code: ErrorCode.NONODE }, ['NONODE', undefined, undefined]],
      [{ code: ErrorCode.CONNECTIONLOSS, retryAfterMs: 1_000 }, ['CONNECTIONLOSS', undefined, '100']],
      [{ code: ErrorCode.OPERATIONTIMEOUT }, ['OPERATIONTIMEOUT', undefined, '100']],
      [{ code: ErrorCode.THROTTLEDOP }, ['THROTTLEDOP', undefined, '1000']],
      [{ code: ErrorCode.THROTTLEDOP, retryAfterMs: 1_250 }, ['THROTTLEDOP', undefined, '1250']],
      [{ code: ErrorCode.OUTCOMEUNKNOWN }, ['OUTCOMEUNKNOWN', undefined, '100']],
      [{ code: ErrorCode.OUTCOMEUNKNOWN, message: REQUEST_ID_FORGOTTEN }, ['OUTCOMEUNKNOWN', 'REQUEST_ID_FORGOTTEN', undefined]],
    ])('the error %j has the trailers %j', async (answer, trailers) => {
      engine.answer = () => encodeResponse({ zxid: 9, ...answer });
      expect((await failure(path('GetData'), getData)).trailers).toEqual(trailers);
    });

    test("an error of the gRPC layer has Grove's trailers too, so that callers do not retry it", async () => {
      expect((await failure(path('NoSuchMethod'), getData)).trailers).toEqual(['UNIMPLEMENTED', undefined, undefined]);
    });

    const multiOf = (count: number) =>
      encodeUnaryRequest(
        { type: 'multi', parts: Array.from({ length: count }, (_, part) => ({ type: 'check', path: `/part-${part}`, version: null })) },
        null,
      );
    const failedMulti = (count: number, failing: number) =>
      encodeResponse({
        zxid: 9,
        code: ErrorCode.NONODE,
        result: {
          type: 'multi',
          results: Array.from({ length: count }, (_, part) => ({
            code: part < failing ? 0 : part === failing ? ErrorCode.NONODE : ErrorCode.RUNTIMEINCONSISTENCY,
            result: null,
          })),
        },
      });

    test.each([0, 1, 2])('a failed multi reports the failing operation %i, its path and all results', async (failing) => {
      engine.answer = () => failedMulti(3, failing);
      const { details, message } = await failure(path('Multi'), multiOf(3));
      expect(details).toMatchObject({ reason: 'NONODE', part: failing, path: `/part-${failing}`, zxid: 9 });
      expect(message).toContain(`/part-${failing}`);
      const response = decodeUnaryResponse('multi', details?.multiResponse ?? new Uint8Array(0));
      expect(response?.zxid).toBe(9);
      expect(response?.result).toMatchObject({
        results: [0, 1, 2].map((part) => ({ code: part < failing ? 0 : part === failing ? -101 : -2 })),
      });
    });

    test('a large failed multi omits its results but reports the failing operation', async () => {
      engine.answer = () => failedMulti(10_000, 4_711);
      const { details } = await failure(path('Multi'), multiOf(10_000));
      expect(details).toMatchObject({ part: 4_711, path: '/part-4711', multiResponse: null });
    });

    test('a throttled call includes a retry delay', async () => {
      engine.answer = () => encodeResponse({ zxid: 9, code: ErrorCode.THROTTLEDOP, message: '', retryAfterMs: 1_250 });
      expect(await failure(path('GetData'), getData)).toMatchObject({
        code: GrpcStatus.RESOURCE_EXHAUSTED,
        details: { reason: 'THROTTLEDOP', retryAfterMs: 1_250 },
      });
    });

    test.each([...unaryKinds.map(rpcNameOf), 'OpenSession', 'KeepAlive', 'CloseSession', 'GetServerInfo', 'Watch'])(
      'a malformed request to %s fails with INVALID_ARGUMENT, and the server stays up',
      async (method) => {
        expect(await failure(path(method), Buffer.from([0xff, 0xff, 0xff]))).toMatchObject({
          code: GrpcStatus.INVALID_ARGUMENT,
          details: { reason: 'MARSHALLINGERROR' },
        });
        expect(decodeMessage('GetServerInfoResponse', await call(path('GetServerInfo'), Buffer.alloc(0)))).not.toBeNull();
        expect(engine.calls).toHaveLength(0);
      },
    );

    test('a message above the limit gets a typed error', async () => {
      const request = encodeUnaryRequest({ type: 'setData', path: '/a', data: Buffer.alloc(3_000_000), version: -1 }, null);
      expect(await failure(path('SetData'), request)).toMatchObject({
        code: GrpcStatus.INVALID_ARGUMENT,
        details: { reason: 'DATATOOLARGE' },
      });
    });

    test('a very long path does not break the headers of the error', async () => {
      engine.answer = () => encodeResponse({ zxid: 9, code: ErrorCode.NONODE, message: '', retryAfterMs: 0 });
      const failed = await failure(
        path('GetData'),
        encodeUnaryRequest({ type: 'getData', path: `/${'ü'.repeat(900_000)}`, watch: false }, null),
      );
      expect(failed.details).toMatchObject({ reason: 'NONODE', path: `/${'ü'.repeat(255)}…` });
      // The path is truncated at a character boundary.
      expect(failed.message).toBe(`NONODE: /${'ü'.repeat(255)}…`);
    });

    test('session RPCs return results and error codes', async () => {
      engine.session = { ok: true, value: { sessionId: 7, sessionSecret: Buffer.alloc(16, 1), timeoutMs: 0, zxid: 30 } };
      expect(
        decodeMessage('OpenSessionResponse', await call(path('OpenSession'), encodeMessage('OpenSessionRequest', { timeoutMs: 6_000 }))),
      ).toMatchObject({
        sessionId: 7,
        timeoutMs: 6_000,
        zxid: 30,
      });
      expect(
        decodeMessage(
          'KeepAliveResponse',
          await call(path('KeepAlive'), encodeMessage('KeepAliveRequest', { sessionId: 7, sessionSecret: Buffer.alloc(16) })),
        ),
      ).toEqual({ confirmedMsAgo: 12, timeoutMs: 9_000, zxid: 30 });
      expect(
        await failure(path('KeepAlive'), encodeMessage('KeepAliveRequest', { sessionId: 8, sessionSecret: Buffer.alloc(16) })),
      ).toMatchObject({
        code: GrpcStatus.FAILED_PRECONDITION,
        details: { reason: 'SESSIONEXPIRED' },
      });
    });

    test('server info and status are reported', async () => {
      expect(decodeMessage('GetServerInfoResponse', await call(path('GetServerInfo'), Buffer.alloc(0)))).toMatchObject({
        replica: 1,
        maxFrameBytes: 2_000_000,
        featureLevel: 1,
        version,
        maxSessions: 1_234,
        maxWatchesPerSession: 10_000_000,
        maxPendingBytes: 128 * 1024 * 1024,
        reapIntervalMs: 60_000,
        ...fixedLimits,
      });
      const status = decodeMessage('StatusResponse', await call('/grove.v1.MaintenanceService/Status', Buffer.alloc(0)));
      expect(status).toMatchObject({ role: 'leader', term: 3, appliedIndex: 39, digest: '00ff00ff00ff00ff', pid: process.pid });
    });
  });

  describe('session streams', () => {
    test('frames pass unchanged and in order in both directions', async () => {
      const stream = openStream();
      const received: Buffer[] = [];
      stream.on('data', (frame: Buffer) => received.push(frame));
      stream.write(Buffer.from('first'));
      stream.write(Buffer.from([0xff, 0x00]));
      await engine.until(() => engine.streams[0]?.frames.length === 2);
      expect(engine.streams[0]?.frames.map((frame) => frame.toString('latin1'))).toEqual(['first', '\u00ff\u0000']);
      engine.streams[0]?.sink.send(Buffer.from('one'));
      engine.streams[0]?.sink.send(new Uint8Array(0));
      engine.streams[0]?.sink.send(Buffer.from('two'));
      engine.streams[0]?.sink.end();
      await new Promise((resolve) => stream.once('end', resolve));
      expect(received.map((frame) => frame.toString())).toEqual(['one', '', 'two']);
    });

    test('a disconnect is reported to the engine once', async () => {
      const stream = openStream();
      stream.write(Buffer.from('hello'));
      await engine.until(() => engine.streams[0]?.frames.length === 1);
      stream.cancel();
      await engine.until(() => engine.streams[0]?.isDisconnected === true);
      expect(await metrics.sessionStreams.get()).toMatchObject({ values: [{ value: 0 }] });
    });

    test('a client still receives responses after half-closing', async () => {
      const stream = openStream();
      stream.write(Buffer.from('request'));
      stream.end();
      const received: string[] = [];
      stream.on('data', (frame: Buffer) => received.push(frame.toString()));
      await engine.until(() => engine.streams[0]?.frames.length === 1);
      await new Promise((resolve) => setTimeout(resolve, 300));
      engine.streams[0]?.sink.send(Buffer.from('answer'));
      await new Promise((resolve) => stream.once('end', resolve));
      expect(received).toEqual(['answer']);
      expect(engine.streams[0]?.isDisconnected).toBe(true);
    });

    test('unread data counts as backlog, and an ended stream that is not read is reset', async () => {
      // A grpc-js client reads ahead without limit, so use a plain HTTP/2 client that never reads.
      const session = connectHttp2(`http://127.0.0.1:${port}`);
      const stream = session.request({ ':method': 'POST', ':path': path('Session'), 'content-type': 'application/grpc', te: 'trailers' });
      stream.on('error', () => undefined);
      stream.write(Buffer.from([0, 0, 0, 0, 1, 65]));
      await engine.until(() => engine.streams[0]?.frames.length === 1);
      const sink = engine.streams[0]?.sink;
      const frame = Buffer.alloc(100_000);
      for (let i = 0; i < 20; i += 1) sink?.send(frame);
      await new Promise((resolve) => setTimeout(resolve, 100));
      // The HTTP/2 flow control windows let some of the data through, and the remaining data stays in the server's backlog.
      expect(sink?.backlogBytes()).toBeGreaterThan(1_800_000);
      sink?.end();
      await new Promise((resolve) => stream.once('close', resolve));
      expect(stream.rstCode).toBe(constants.NGHTTP2_INTERNAL_ERROR);
      expect(await metrics.sessionStreams.get()).toMatchObject({ values: [{ value: 0 }] });
      session.destroy();
    }, 15_000);

    test('the server advertises its limit on concurrent calls per connection', async () => {
      const session = connectHttp2(`http://127.0.0.1:${port}`);
      session.on('error', () => undefined);
      // Wait for a ping round trip, which guarantees that the server's SETTINGS frame has arrived.
      await new Promise<void>((resolve) => session.once('connect', () => session.ping(() => resolve())));
      expect(session.remoteSettings.maxConcurrentStreams).toBe(5);
      session.destroy();
    });

    test('streams above the limit get a typed error until another stream closes', async () => {
      const streams = [openStream(), openStream(), openStream()];
      for (const stream of streams) stream.write(Buffer.from('x'));
      await engine.until(() => engine.streams.length === 3);
      const refused = client.makeBidiStreamRequest(path('Session'), identity, identity, new Metadata(), {});
      const error = await new Promise<ServiceError>((resolve) => refused.once('error', resolve));
      expect(error.code).toBe(GrpcStatus.RESOURCE_EXHAUSTED);
      streams[0]?.cancel();
      await engine.until(() => engine.streams[0]?.isDisconnected === true);
      openStream().write(Buffer.from('x'));
      await engine.until(() => engine.streams.length === 4);
    });

    test('invalid HTTP/2 input does not affect other clients', async () => {
      const socket = connect(port, '127.0.0.1');
      socket.on('error', () => undefined);
      socket.resume();
      socket.write('GET / HTTP/1.1\r\n\r\n\u0000\u0001\u0002'.repeat(100));
      await new Promise((resolve) => socket.once('close', resolve));
      expect(decodeMessage('GetServerInfoResponse', await call(path('GetServerInfo'), Buffer.alloc(0)))).not.toBeNull();
    });
  });

  describe('watch streams', () => {
    const request = encodeMessage('WatchRequest', {
      path: '/a',
      recursive: true,
      startCursor: Buffer.from('c'),
      types: ['deleted'],
      call: { minZxid: 4 },
    });

    function watch() {
      const stream = client.makeServerStreamRequest(path('Watch'), identity, identity, Buffer.from(request), new Metadata(), {});
      stream.on('error', () => undefined);
      return stream;
    }

    test('the request is decoded and responses are forwarded', async () => {
      const stream = watch();
      const received: string[] = [];
      stream.on('data', (response: Buffer) => received.push(response.toString()));
      await engine.until(() => engine.watches.length === 1);
      expect(engine.watches[0]?.call).toMatchObject({ path: '/a', recursive: true, types: [2], minZxid: 4 });
      engine.watches[0]?.sink.send(Buffer.from('r1'));
      engine.watches[0]?.sink.send(Buffer.from('r2'));
      engine.watches[0]?.sink.end(ErrorCode.COMPACTED, 'history begins at 90');
      const error = await new Promise<ServiceError>((resolve) => stream.once('error', resolve));
      expect(received).toEqual(['r1', 'r2']);
      expect(error.code).toBe(GrpcStatus.OUT_OF_RANGE);
      expect(error.details).toBe('COMPACTED: /a: history begins at 90');
      expect(engine.watches[0]?.cancelled).toBe(false);
    });

    test('a shutdown ends the stream with UNAVAILABLE', async () => {
      const stream = watch();
      await engine.until(() => engine.watches.length === 1);
      engine.watches[0]?.sink.end(0, '');
      const error = await new Promise<ServiceError>((resolve) => stream.once('error', resolve));
      expect(error.code).toBe(GrpcStatus.UNAVAILABLE);
    });

    test('cancelling the call releases the watch', async () => {
      const stream = watch();
      await engine.until(() => engine.watches.length === 1);
      stream.cancel();
      await engine.until(() => engine.watches[0]?.cancelled === true);
    });
  });

  describe('standard services', () => {
    test('health reflects the serving status', async () => {
      // Encode the messages by hand. In HealthCheckRequest, field 1 is the service name. In HealthCheckResponse, field 1 is the status: 1
      // is SERVING and 2 is NOT_SERVING.
      const request = Buffer.concat([Buffer.from([10, 28]), Buffer.from('grove.v1.CoordinationService')]);
      expect([...(await call('/grpc.health.v1.Health/Check', request))]).toEqual([8, 2]);
      server.setServing(true);
      expect([...(await call('/grpc.health.v1.Health/Check', request))]).toEqual([8, 1]);
      expect([...(await call('/grpc.health.v1.Health/Check', Buffer.alloc(0)))]).toEqual([8, 1]);
      const list = (await call('/grpc.health.v1.Health/List', Buffer.alloc(0))).toString('latin1');
      expect(list).toContain('grove.v1.MaintenanceService\x12\x02\x08\x01');
      await expect(call('/grpc.health.v1.Health/Check', Buffer.from([10, 1, 120]))).rejects.toMatchObject({ code: GrpcStatus.NOT_FOUND });
      await expect(call('/grpc.health.v1.Health/Check', Buffer.from([10, 9]))).rejects.toMatchObject({ code: GrpcStatus.INVALID_ARGUMENT });
    });

    test('a health watch receives the current status and every change, or SERVICE_UNKNOWN', async () => {
      const watch = (name: string): ClientReadableStream<Buffer> => {
        const request = Buffer.concat([Buffer.from([10, name.length]), Buffer.from(name)]);
        const stream = client.makeServerStreamRequest('/grpc.health.v1.Health/Watch', identity, identity, request, new Metadata(), {});
        stream.on('error', () => undefined);
        return stream;
      };
      const next = (stream: ClientReadableStream<Buffer>): Promise<number[]> =>
        new Promise((resolve) => stream.once('data', (response: Buffer) => resolve([...response])));
      const known = watch('grove.v1.CoordinationService');
      expect(await next(known)).toEqual([8, 2]);
      const change = next(known);
      server.setServing(true);
      expect(await change).toEqual([8, 1]);
      const unknown = watch('x');
      expect(await next(unknown)).toEqual([8, 3]);
      known.cancel();
      unknown.cancel();
    });
  });
});
