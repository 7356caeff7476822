import { eventLoopTime } from '@grove/test-kit';
import { saveSnapshot } from './save-snapshot';
import { FakeServer, type FakeSnapshot } from './testing/fake-server';

jest.useFakeTimers(eventLoopTime);

const snapshot: FakeSnapshot = {
  header: {
    zxid: 7,
    timeMs: 1_700_000_000_000,
    digest: '00000000000000ab',
    znodes: 5,
    sessions: 0,
    cluster: 'grove',
    clusterId: '',
    earlierClusterIds: [],
    featureLevel: 2,
    members: [],
    bytes: 6,
    version: '0.1.0',
  },
  chunks: [Buffer.from('one'), Buffer.from('two')],
};

let server: FakeServer;
let endpoint: string;

beforeEach(async () => {
  server = new FakeServer();
  endpoint = await server.listen();
});
afterEach(() => server.stop());

async function take(options = {}): Promise<string[]> {
  const { chunks } = await saveSnapshot(endpoint, options);
  const taken: string[] = [];
  for await (const chunk of chunks) taken.push(Buffer.from(chunk).toString());
  return taken;
}

test('returns the header and all chunks', async () => {
  server.snapshot = snapshot;
  expect((await saveSnapshot(endpoint)).header).toEqual(snapshot.header);
  expect(await take({ auth: [{ scheme: 'digest', credential: 'super:secret' }] })).toEqual(['one', 'two']);
  expect(server.snapshotUsers).toEqual(['', 'super:secret']);
});

test('fails if the snapshot is interrupted or unsupported', async () => {
  server.snapshot = { ...snapshot, breaksAfter: 1 };
  await expect(take()).rejects.toMatchObject({ name: 'CONNECTIONLOSS', message: 'CONNECTIONLOSS: broken on purpose' });
  server.snapshot = null;
  await expect(take()).rejects.toMatchObject({ name: 'UNIMPLEMENTED' });
});

test('times out on a stalled replica and supports cancellation', async () => {
  server.snapshot = { ...snapshot, stopsAfter: 1 };
  await expect(take({ silenceMsMax: 100 })).rejects.toThrow(`${endpoint} sent nothing for 0.1 s`);
  const reason = new Error('enough');
  await expect(take({ signal: AbortSignal.abort(reason) })).rejects.toBe(reason);
  const controller = new AbortController();
  setTimeout(() => controller.abort(reason), 100);
  await expect(take({ signal: controller.signal })).rejects.toBe(reason);
});
