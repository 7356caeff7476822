import { eventLoopTime } from '@grove/test-kit';
import { ErrorCode } from '@grove/wire';
import { SUPERUSER, TestServer } from '@grove/replica/testing/test-server.testkit';
import { saveSnapshot } from './save-snapshot';

jest.useFakeTimers(eventLoopTime);

const beginning = [{ header: { zxid: 7 } }, { chunk: Buffer.from('one') }];
let server: TestServer;
let endpoint: string;

beforeEach(async () => {
  server = await TestServer.start();
  ({ endpoint } = server);
});
afterEach(() => server.stop());

async function take(options = {}): Promise<string[]> {
  const { chunks } = await saveSnapshot(endpoint, options);
  const taken: string[] = [];
  for await (const chunk of chunks) taken.push(Buffer.from(chunk).toString());
  return taken;
}

test('returns the header and all chunks', async () => {
  await expect(take()).rejects.toMatchObject({ name: 'NOAUTH' });
  const { header } = await saveSnapshot(endpoint, { auth: [{ scheme: 'digest', credential: SUPERUSER }] });
  expect(header).toMatchObject({ cluster: 'grove', digest: server.engine.status().digest });
  server.on.SaveSnapshot = () => [...beginning, { chunk: Buffer.from('two') }, { end: { chunks: 2, bytes: 6 } }];
  expect(await take()).toEqual(['one', 'two']);
});

test('fails if the snapshot is interrupted or unsupported', async () => {
  server.on.SaveSnapshot = () => [...beginning, ErrorCode.CONNECTIONLOSS];
  await expect(take()).rejects.toMatchObject({ name: 'CONNECTIONLOSS', message: 'CONNECTIONLOSS: scripted' });
  server.on.SaveSnapshot = () => [ErrorCode.UNIMPLEMENTED];
  await expect(take()).rejects.toMatchObject({ name: 'UNIMPLEMENTED' });
});

test('times out on a stalled replica and supports cancellation', async () => {
  server.on.SaveSnapshot = () => [...beginning, 'stall'];
  await expect(take({ silenceMsMax: 100 })).rejects.toThrow(`${endpoint} sent nothing for 0.1 s`);
  const reason = new Error('enough');
  await expect(take({ signal: AbortSignal.abort(reason) })).rejects.toBe(reason);
  const controller = new AbortController();
  setTimeout(() => controller.abort(reason), 100);
  await expect(take({ signal: controller.signal })).rejects.toBe(reason);
});
