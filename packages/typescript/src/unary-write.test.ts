import { eventLoopTime } from '@grove/test-kit';
import { ErrorCode, REQUEST_ID_FORGOTTEN } from '@grove/wire';
import { TestServer, stoppedEndpoint, type Reply } from '@grove/replica/testing/test-server.testkit';
import { writeOnce } from './unary-write';

jest.useFakeTimers(eventLoopTime);

const creation = { type: 'create', path: '/a', data: '', kind: 'persistent', sequential: false } as const;
const servers: TestServer[] = [];

afterEach(() => Promise.all(servers.splice(0).map((server) => server.stop())));

/** Starts a server whose first Create calls fail with `failures`. */
async function serve(...failures: Reply<'Create'>[number][]): Promise<string> {
  const server = await TestServer.start();
  servers.push(server);
  server.on.Create = () => (failures.length > 0 ? failures.splice(0, 1) : undefined);
  return server.endpoint;
}

const attempts = () => servers.flatMap((server) => server.requests('Create'));

test('S45 retries a write with an unknown outcome on the next replica with the same request ID', async () => {
  const first = await serve(ErrorCode.OUTCOMEUNKNOWN, { error: ErrorCode.THROTTLEDOP, retryAfterMs: 30 });
  const second = await serve(ErrorCode.CONNECTIONLOSS);
  const zxidBeforeFirstAttempt = servers[0]?.engine.appliedZxid;
  await expect(writeOnce([first, second], creation)).resolves.toMatchObject({ result: { path: '/a' } });
  const requestId = attempts()[0]?.call?.requestId;
  expect(requestId).toHaveLength(16);
  expect(attempts()).toMatchObject(Array(4).fill({ call: { requestId, zxidBeforeFirstAttempt } }));
});

test.each([
  ['S45 does not retry an error of the write itself', { error: ErrorCode.NONODE }],
  ['does not retry an error that is marked as not retryable', { error: ErrorCode.OUTCOMEUNKNOWN, message: REQUEST_ID_FORGOTTEN }],
])('%s', async (_, failure) => {
  await expect(writeOnce([await serve(failure)], creation)).rejects.toMatchObject({ code: failure.error, path: '/a' });
  expect(attempts()).toHaveLength(1);
});

test('a rejected credential leaves the outcome unknown only if an earlier attempt reached a replica', async () => {
  const rejecting = await serve(ErrorCode.AUTHFAILED, ErrorCode.AUTHFAILED);
  const unknown = await serve(ErrorCode.OUTCOMEUNKNOWN);
  await expect(writeOnce([unknown, rejecting], creation)).rejects.toMatchObject({ name: 'OUTCOMEUNKNOWN', cause: { name: 'AUTHFAILED' } });
  await expect(writeOnce([await stoppedEndpoint(), rejecting], creation)).rejects.toMatchObject({ name: 'AUTHFAILED' });
});

/** The retry delay exceeds the timeout, so the client makes no further attempt. */
const throttled = { error: ErrorCode.THROTTLEDOP, retryAfterMs: 10_000 };

test.each([
  [[ErrorCode.OUTCOMEUNKNOWN, throttled], 'OUTCOMEUNKNOWN'],
  [[ErrorCode.CONNECTIONLOSS, throttled], 'OUTCOMEUNKNOWN'],
  [[throttled], 'THROTTLEDOP'],
])('S45 gives up early after %j, and reports %s', async (failures, name) => {
  const startMs = Date.now();
  await expect(writeOnce([await serve(...failures)], creation, { timeoutMs: 5_000 })).rejects.toMatchObject({ name });
  expect(Date.now() - startMs).toBeLessThan(5_000);
});

test.each([ErrorCode.OUTCOMEUNKNOWN, ErrorCode.CONNECTIONLOSS])(
  'S45 reports OUTCOMEUNKNOWN if error %d lasts until the timeout',
  async (code) => {
    const endpoint = await serve(...Array<number>(20).fill(code));
    await expect(writeOnce([endpoint], creation, { timeoutMs: 500 })).rejects.toMatchObject({ name: 'OUTCOMEUNKNOWN' });
  },
);

test.each([
  [{ type: 'create', path: '/a', data: '' }, 'kind must be one of'],
  [{ type: 'create', path: '/a', data: '', kind: 'persistent', acl: 'world:anyone' }, 'acl must be an array'],
  [{ type: 'delete', path: '/a' }, 'version must be a version, or null'],
  [{ type: 'setData', data: '', version: null }, 'path must be a string'],
  [{ type: 'setQuota', path: '/a', quota: { countHard: 1 } }, 'quota must be an object with'],
  [{ type: 'multi' }, 'parts must be an array'],
  [{ type: 'remove', path: '/a' }, 'type must be one of create, delete'],
])('names the field that %j lacks', async (operation, message) => {
  await expect(writeOnce([await serve()], operation as never)).rejects.toThrow(`the operation's ${message}`);
});
