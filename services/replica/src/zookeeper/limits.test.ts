import { ErrorCode, type OperationResult } from '@grove/wire';
import type { ZooKeeperRequest } from '@grove/zookeeper-wire';
import { STAT, answer, engine, connectWithSession, logged, serve, serveEachTest, server } from './connection.testkit';

serveEachTest();

/** Returns the client's reply for the given engine response, or null if the connection closes. */
async function replyTo(request: ZooKeeperRequest, code: number, result?: OperationResult) {
  const { client, stream } = await connectWithSession();
  const reply = client.request(request);
  await engine.until(() => stream.frames.length > 0);
  answer(stream, 1, 60, code, result);
  return reply;
}

test.each<ZooKeeperRequest>([
  { type: 'getData', path: '/a', watch: true },
  { type: 'exists', path: '/a', watch: true },
  { type: 'delete', path: '/a', version: -1 },
])('a throttled $type closes the connection', async (request) => {
  expect(await replyTo(request, ErrorCode.THROTTLEDOP)).toBeNull();
});

test('a list result that is too large (LISTTOOLONG) closes the connection', async () => {
  expect(await replyTo({ type: 'getEphemerals', path: '/' }, ErrorCode.LISTTOOLONG)).toBeNull();
});

test('the largest data that ZooKeeper accepts is written and read', async () => {
  const data = new Uint8Array(1_048_553);
  expect(await replyTo({ type: 'setData', path: '/a', data, version: -1 }, 0, { type: 'setData', stat: STAT })).toMatchObject({ error: 0 });
  expect((await replyTo({ type: 'getData', path: '/a', watch: false }, 0, { type: 'getData', data, stat: STAT }))?.error).toBe(0);
});

test('oversized requests close their connections, and the first is logged with the remedy', async () => {
  for (let attempt = 0; attempt < 2; attempt++) {
    const { client } = await connectWithSession();
    expect(await client.request({ type: 'setData', path: '/a', data: new Uint8Array(2_000_000), version: -1 })).toBeNull();
  }
  const fields = { remedy: expect.stringContaining('--data-max-bytes') as unknown, bytes: 2_000_022, address: '127.0.0.1' };
  expect(logged).toEqual([['warn', expect.stringContaining('too large'), expect.objectContaining(fields)]]);
});

describe('a multiRead of two 600 kB znodes', () => {
  const part = { type: 'getData', path: '/a', watch: false } as const;
  const request: ZooKeeperRequest = { type: 'multiRead', parts: [part, part] };
  const read = { code: 0, result: { type: 'getData', data: new Uint8Array(600_000), stat: STAT } } as const;

  test('returns the whole response', async () => {
    expect((await replyTo(request, 0, { type: 'multiRead', results: [read, read] }))?.error).toBe(0);
  });

  test('returns CONNECTIONLOSS if a part did not fit', async () => {
    const results = [read, { code: ErrorCode.DATATOOLARGE, result: null }];
    expect((await replyTo(request, 0, { type: 'multiRead', results }))?.error).toBe(ErrorCode.CONNECTIONLOSS);
  });

  test('returns CONNECTIONLOSS if the response exceeds --zookeeper-buffer-max-bytes', async () => {
    await server.close(0);
    await serve('--zookeeper-buffer-max-bytes', '1048575');
    expect((await replyTo(request, 0, { type: 'multiRead', results: [read, read] }))?.error).toBe(ErrorCode.CONNECTIONLOSS);
  });
});
