import { ErrorCode, SessionRequestBuilder, encodeOperation, encodeUtf8, type ImportChange } from '@grove/wire';
import type { SessionStream } from '../api';
import { requestImport } from '../testing/import-batches';
import { ROOT } from '../testing/member-commands';
import { TestClient } from '../testing/test-client';
import { TestCluster } from '../testing/test-cluster';

const SOURCE_ZXID = 3 * 2 ** 32 + 9;
const SESSION_ID = -0x0100_0000_0000_0001n;
const SESSION: ImportChange = { session: { id: SESSION_ID, timeoutMs: 60_000 } };

let cluster: TestCluster;
let leader: number;
let follower: number;

beforeEach(() => {
  cluster = TestCluster.started(3, { superuserX509: ROOT });
  leader = cluster.leader?.id ?? 0;
  follower = (leader % 3) + 1;
});

function importBatch(sequence: number, changes: readonly ImportChange[], finish: boolean): void {
  const request = requestImport(cluster.replica(leader), { runId: 1, sequence, sourceZxid: SOURCE_ZXID, changes, finish });
  cluster.clock.until(() => request.result !== null);
  expect(request.result?.ok).toBe(true);
}

function cutOffFollower(): void {
  for (const { id } of cluster.replicas) if (id !== follower) cluster.partition(follower, id);
}

/** Attaches to an imported session through the follower, as the ZooKeeper port does. */
function attach(zookeeperId: bigint, allowReadOnly = false): { client: TestClient; stream: SessionStream | undefined } {
  const client = new TestClient(cluster);
  const sink = { send: (frame: Uint8Array) => client.see(frame), backlogBytes: () => 0, end: () => undefined };
  const stream = cluster.replica(follower).engine?.openStream(sink, { identities: ['ip:127.0.0.1'] }, { zookeeperId });
  const builder = new SessionRequestBuilder();
  builder.attach(0, new Uint8Array(16), 0, allowReadOnly);
  stream?.receive(builder.take());
  return { client, stream };
}

test.each([
  ['the whole import', 0],
  ['the last batch', 1],
])('a replica that has missed %s catches up before it resumes a session or reports it as expired', (_, batchesSeen) => {
  if (batchesSeen === 0) cutOffFollower();
  importBatch(1, [], false);
  cluster.clock.run(100);
  cutOffFollower();
  importBatch(2, [SESSION], true);
  const live = attach(SESSION_ID, true).client;
  const unknown = attach(SESSION_ID + 1n, true).client;
  cluster.clock.run(3_000);
  expect([live.received, unknown.received]).toEqual([[], []]);
  cluster.heal();
  cluster.clock.until(() => live.received.length > 0 && unknown.ended !== null);
  expect([live.timeoutMs, live.ended, unknown.ended?.code]).toEqual([60_000, null, ErrorCode.SESSIONEXPIRED]);
});

test('until the import has finished, a session is neither resumed nor reported as expired', () => {
  importBatch(1, [SESSION], false);
  const clients = [attach(SESSION_ID).client, attach(SESSION_ID + 1n).client];
  cluster.clock.until(() => clients.every(({ ended }) => ended !== null));
  expect(clients.map(({ ended }) => ended?.code)).toEqual([ErrorCode.CONNECTIONLOSS, ErrorCode.CONNECTIONLOSS]);
});

test.each([
  [false, true],
  [true, false],
])('if an earlier connection has authenticated (%s), the session is served in read-only mode: %s', (hasAuthenticated, isServed) => {
  importBatch(1, [SESSION], true);
  const first = attach(SESSION_ID);
  cluster.clock.until(() => first.client.received.includes('started'));
  if (hasAuthenticated) {
    const builder = new SessionRequestBuilder();
    builder.request(1, 0, 0, 0, encodeOperation({ type: 'addAuth', credential: { scheme: 'digest', credential: encodeUtf8('ann:x') } }));
    first.stream?.receive(builder.take());
    expect(first.client.responseTo(1).code).toBe(0);
  }
  first.stream?.disconnected();
  cutOffFollower();
  cluster.clock.run(1_000);
  const second = attach(SESSION_ID, true).client;
  cluster.clock.run(3_000);
  expect([second.readOnly, second.ended]).toEqual([isServed, null]);
});
