import { Metadata, Server, ServerCredentials, status, type ServerUnaryCall, type StatusObject, type sendUnaryData } from '@grpc/grpc-js';
import { eventLoopTime } from '@grove/test-kit';
import { ErrorCode, ErrorTrailer, encodeAnswer, answerToUnaryResponse, encodeStatusDetails, splitUnary } from '@grove/wire';
import { asBuffer, identity, methods } from './grpc-channel';
import { FakeServer } from './testing/fake-server';
import { writeOnce } from './unary-write';

jest.useFakeTimers(eventLoopTime);

type Handler = (done: sendUnaryData<Buffer>) => void;

const SYNCED_ZXID = 41;
const servers: Server[] = [];

afterEach(() => {
  for (const server of servers.splice(0)) server.forceShutdown();
});

/**
 * Starts a server that passes each Delete call to the next handler in the list. Once the list is exhausted, it keeps using the last
 * handler.
 */
async function serve(handlers: Handler[], requestIds: string[]): Promise<string> {
  const server = new Server();
  servers.push(server);
  const codec = { requestSerialize: identity, requestDeserialize: identity, responseSerialize: identity, responseDeserialize: identity };
  server.addService(
    { remove: { path: '/grove.v1.CoordinationService/Delete', requestStream: false, responseStream: false, ...codec } },
    {
      remove: (call: ServerUnaryCall<Buffer, Buffer>, done: sendUnaryData<Buffer>) => {
        requestIds.push(Buffer.from(splitUnary('delete', call.request)?.requestId ?? []).toString('hex'));
        expect(splitUnary('delete', call.request)?.zxidBeforeFirstAttempt).toBe(SYNCED_ZXID);
        const handler = handlers.length > 1 ? handlers.shift() : handlers[0];
        handler?.(done);
      },
    },
  );
  const info = asBuffer(new FakeServer().info());
  server.addService(
    {
      info: { path: methods.serverInfo, requestStream: false, responseStream: false, ...codec },
      sync: { path: '/grove.v1.CoordinationService/Sync', requestStream: false, responseStream: false, ...codec },
    },
    {
      info: (_call: unknown, done: sendUnaryData<Buffer>) => done(null, info),
      sync: (_call: unknown, done: sendUnaryData<Buffer>) => done(null, Buffer.of(15 << 3, SYNCED_ZXID)),
    },
  );
  const port = await new Promise<number>((resolve, reject) => {
    server.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (error, bound) =>
      error === null ? resolve(bound) : reject(error),
    );
  });
  return `127.0.0.1:${port}`;
}

function failing(grpcCode: StatusObject['code'], reason: string, retryAfterMs = 0, message = 'so', { retryable = true } = {}): Handler {
  return (done) => {
    const metadata = new Metadata();
    const details = encodeStatusDetails({ grpcCode, message, reason, path: '/a', zxid: 0, retryAfterMs });
    metadata.set('grpc-status-details-bin', Buffer.from(details));
    metadata.set(ErrorTrailer.name, reason);
    if (retryable) metadata.set(ErrorTrailer.retryAfterMs, String(retryAfterMs));
    done({ code: grpcCode, details: 'so', metadata });
  };
}

const succeed: Handler = (done) => {
  const response = answerToUnaryResponse('delete', encodeAnswer({ zxid: 7, code: 0, result: { type: 'delete', deleted: 1 } }));
  done(null, asBuffer(response?.response ?? new Uint8Array(0)));
};

const removal = { type: 'delete', path: '/a', version: null } as const;

test('S45 retries a write with an unknown outcome on the next replica with the same request ID', async () => {
  const ids: string[] = [];
  const first = await serve([failing(status.UNKNOWN, 'OUTCOMEUNKNOWN'), failing(status.RESOURCE_EXHAUSTED, 'THROTTLEDOP', 30)], ids);
  const second = await serve([failing(status.UNAVAILABLE, 'CONNECTIONLOSS'), succeed], ids);
  await expect(writeOnce([first, second], removal)).resolves.toMatchObject({ zxid: 7 });
  expect(ids).toHaveLength(4);
  expect(new Set(ids).size).toBe(1);
  expect(ids[0]).toHaveLength(32);
});

test('S45 does not retry an error of the write itself', async () => {
  const ids: string[] = [];
  const endpoint = await serve([failing(status.NOT_FOUND, 'NONODE'), succeed], ids);
  await expect(writeOnce([endpoint], removal)).rejects.toMatchObject({ code: ErrorCode.NONODE, path: '/a' });
  expect(ids).toHaveLength(1);
});

test('does not retry an error that is marked as not retryable', async () => {
  const endpoint = await serve([failing(status.UNKNOWN, 'OUTCOMEUNKNOWN', 0, 'any text', { retryable: false }), succeed], []);
  await expect(writeOnce([endpoint], removal)).rejects.toThrow('any text');
});

test('a rejected credential leaves the outcome unknown only if an earlier attempt reached a replica', async () => {
  const rejecting = await serve([failing(status.UNAUTHENTICATED, 'AUTHFAILED')], []);
  const unknown = await serve([failing(status.UNKNOWN, 'OUTCOMEUNKNOWN')], []);
  await expect(writeOnce([unknown, rejecting], removal)).rejects.toMatchObject({ name: 'OUTCOMEUNKNOWN', cause: { name: 'AUTHFAILED' } });
  servers.pop()?.forceShutdown();
  await expect(writeOnce([unknown, rejecting], removal)).rejects.toMatchObject({ name: 'AUTHFAILED' });
});

test('S45 reports OUTCOMEUNKNOWN on timeout, unless every attempt was rejected', async () => {
  // The retry delay that the server requests exceeds the timeout, so the client makes no further attempt.
  const options = { timeoutMs: 5_000 };
  const startMs = Date.now();
  const unknown = await serve([failing(status.UNKNOWN, 'OUTCOMEUNKNOWN', 10_000)], []);
  await expect(writeOnce([unknown], removal, options)).rejects.toMatchObject({ code: ErrorCode.OUTCOMEUNKNOWN });
  const lost = await serve([failing(status.UNAVAILABLE, 'CONNECTIONLOSS', 10_000)], []);
  await expect(writeOnce([lost], removal, options)).rejects.toMatchObject({ code: ErrorCode.OUTCOMEUNKNOWN });
  // The outcome stays unknown even though the second attempt is rejected, because the first attempt may have been applied.
  const refused = await serve([failing(status.UNKNOWN, 'OUTCOMEUNKNOWN'), failing(status.RESOURCE_EXHAUSTED, 'THROTTLEDOP', 10_000)], []);
  await expect(writeOnce([refused], removal, options)).rejects.toMatchObject({ code: ErrorCode.OUTCOMEUNKNOWN });
  const throttled = await serve([failing(status.RESOURCE_EXHAUSTED, 'THROTTLEDOP', 10_000)], []);
  await expect(writeOnce([throttled], removal, options)).rejects.toMatchObject({ code: ErrorCode.THROTTLEDOP });
  // In virtual time, none of the calls has waited for the timeout.
  expect(Date.now() - startMs).toBeLessThan(options.timeoutMs);
});

test.each([
  [{ type: 'create', path: '/a', data: '' }, 'kind must be one of'],
  [{ type: 'create', path: '/a', data: '', kind: 'persistent', acl: 'world:anyone' }, 'acl must be an array'],
  [{ type: 'delete', path: '/a' }, 'version must be a version, or null'],
  [{ type: 'setData', data: '', version: null }, 'path must be a string'],
  [{ type: 'setQuota', path: '/a', quota: { countHard: 1 } }, 'quota must be an object with'],
  [{ type: 'multi' }, 'parts must be an array'],
  [{ type: 'remove', path: '/a' }, 'type must be one of create, delete'],
])('names the field that %j lacks', async (operation, message) => {
  await expect(writeOnce(['127.0.0.1:1'], operation as never)).rejects.toThrow(`the operation's ${message}`);
});
