import { SeededRandom } from '@grove/test-kit';
import {
  ErrorCode,
  decodeUnaryAnswer,
  decodeUtf8,
  decodeWatchResponse,
  encodeOperation,
  encodeUtf8,
  type GetSubtreeRequest,
  type GetSubtreeResponse,
  type MultiPart,
  type UnaryResponse,
  type WatchEvent,
} from '@grove/wire';
import { TestClient, create } from '../testing/test-client';
import { TestCluster } from '../testing/test-cluster';

const NO_BYTES = new Uint8Array(0);

function started(): { cluster: TestCluster; writer: TestClient } {
  const cluster = TestCluster.started(3);
  return { cluster, writer: new TestClient(cluster).open(cluster.leader?.id ?? 0, 40_000) };
}

/** Starts a unary getSubtree of /r and returns the array that receives its response. */
function request(cluster: TestCluster, replica: number, more: Partial<GetSubtreeRequest>): (UnaryResponse<'getSubtree'> | null)[] {
  const responses: (UnaryResponse<'getSubtree'> | null)[] = [];
  const operation = encodeOperation({ type: 'getSubtree', path: '/r', ...more });
  const call = { operation, sessionId: 0, sessionSecret: NO_BYTES, linearizable: false, minZxid: 0 };
  cluster.replica(replica).engine?.call(call, (bytes) => responses.push(decodeUnaryAnswer('getSubtree', bytes)));
  return responses;
}

function page(cluster: TestCluster, replica: number, more: Partial<GetSubtreeRequest>): GetSubtreeResponse {
  const responses = request(cluster, replica, more);
  cluster.clock.until(() => responses.length > 0);
  const result = responses[0]?.result ?? null;
  if (result === null) throw new Error(`getSubtree failed: ${responses[0]?.message ?? ''}`);
  return result;
}

test.each([...Array(12).keys()])(
  'P7 pages read during writes, followed by the watch from their cursor, equal the tree: seed %i',
  (seed) => {
    const random = new SeededRandom(seed);
    const { cluster, writer } = started();
    let written = 0;
    const randomPath = (): string => `/r${Array.from({ length: 1 + random.below(3) }, () => `/n${random.below(3)}`).join('')}`;
    const part = (type: 'create' | 'setData' | 'delete', path: string): MultiPart => {
      const data = encodeUtf8(String((written += 1)));
      if (type === 'create') return { type, path, data, kind: 'persistent', sequential: false, parents: true };
      return type === 'delete' ? { type, path, version: null, subtree: true } : { type, path, data, version: null };
    };
    // A multi changes one path several times under one zxid.
    const write = (): void => {
      const path = random.chance(0.02) ? '/r' : randomPath();
      const parts = Array.from({ length: 1 + random.below(3) }, () => part(random.pick(['create', 'setData', 'delete'] as const), path));
      writer.do(random.chance(0.3) ? { type: 'put', path, data: encodeUtf8(`put ${written}`), parents: true } : { type: 'multi', parts });
    };
    for (let count = 0; count < 30; count += 1) writer.do({ type: 'multi', parts: [part('create', randomPath())] });

    const cache = new Map<string, string | null>();
    const mzxidInPages = new Map<string, number>();
    const cursors: Uint8Array[] = [];
    for (let pageToken: Uint8Array | undefined = NO_BYTES; pageToken !== undefined;) {
      const result = page(cluster, 1 + random.below(3), { pageSize: 1 + random.below(3), pageToken });
      for (const { path, data, stat } of result.nodes) {
        cache.set(path, decodeUtf8(data));
        mzxidInPages.set(path, stat?.mzxid ?? 0);
      }
      cursors.push(result.cursor);
      pageToken = result.nextPageToken;
      for (let count = random.below(6); count > 0; count -= 1) write();
    }
    const [startCursor = NO_BYTES] = cursors;
    expect(cursors).toEqual(cursors.map(() => startCursor));

    const apply = ({ type, path, zxid, data, dataAbsent }: WatchEvent): void => {
      if (zxid <= (mzxidInPages.get(path) ?? -1)) return;
      if (type === 'deleted') cache.delete(path);
      else cache.set(path, dataAbsent === true ? null : decodeUtf8(data ?? NO_BYTES));
    };
    cluster
      .replica(1 + random.below(3))
      .engine?.openWatch(
        { path: '/r', recursive: true, startCursor, types: [], minZxid: 0, withData: true },
        { send: (bytes) => decodeWatchResponse(bytes)?.events.forEach(apply), backlogBytes: () => 0, end: () => undefined },
      );
    cluster.clock.run(200);
    expect(cache).toEqual(new Map(page(cluster, 1, {}).nodes.map(({ path, data }) => [path, decodeUtf8(data)])));
  },
);

test('the cursor restores a persistent watch of a session without a gap', () => {
  const { cluster, writer } = started();
  writer.do(create('/r'));
  cluster.untilConverged();
  const { cursor } = page(cluster, 1, {});
  writer.do(create('/r/missed'));
  const watcher = new TestClient(cluster).open(2);
  const none = { dataPaths: [], existsPaths: [], childPaths: [], persistentPaths: [] };
  expect(watcher.do({ type: 'setWatches', relativeZxid: 0, cursor, ...none, persistentRecursivePaths: ['/r'] }).code).toBe(ErrorCode.OK);
  expect(watcher.events).toMatchObject([{ type: 'created', path: '/r/missed' }]);
});

test('a replica that is behind the previous page catches up before it serves the next page', () => {
  const { cluster, writer } = started();
  const leader = cluster.leader?.id ?? 0;
  const behind = (leader % 3) + 1;
  const reader = new TestClient(cluster).open(behind, 40_000);
  cluster.partition(leader, behind);
  for (const path of ['/r', '/r/a']) writer.do(create(path));
  const pageToken = page(cluster, leader, { pageSize: 1 }).nextPageToken ?? NO_BYTES;
  const responses = request(cluster, behind, { pageToken });
  const id = reader.add({ type: 'getSubtree', path: '/r', pageToken });
  reader.flush();
  expect(responses).toEqual([]);
  cluster.heal();
  expect(reader.responseTo(id).result).toMatchObject({ nodes: [{ path: '/r/a' }] });
  cluster.clock.until(() => responses.length > 0);
  expect(responses).toMatchObject([{ result: { nodes: [{ path: '/r/a' }] } }]);
});
