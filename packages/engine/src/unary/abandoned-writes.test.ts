import { ErrorCode, decodeUnaryAnswer, encodeOperation } from '@grove/wire';
import type { Presence } from '../api';
import { TestClient, create } from '../testing/test-client';
import { TestCluster, type TestReplica } from '../testing/test-cluster';

const NO_BYTES = new Uint8Array(0);
const FREEZE_MS = 3_000;

interface Write {
  readonly presence: Presence;
  code?: number | undefined;
}

let cluster: TestCluster;
let leader: TestReplica;
let follower: TestReplica;

beforeEach(() => {
  cluster = TestCluster.started(3);
  cluster.clock.run(1_000);
  leader = cluster.leader ?? cluster.replica(1);
  follower = cluster.replica((leader.id % 3) + 1);
});

afterEach(() => cluster.assertHealthy());

/** Creates a znode in a unary call. */
function write(via: TestReplica, path: string, requestId = NO_BYTES, presence = { sinceMs: cluster.clock.nowMs, hasLeft: false }): Write {
  const sent: Write = { presence };
  const call = { sessionId: 0, sessionSecret: NO_BYTES, linearizable: false, minZxid: 0, requestId, caller: { identities: [], presence } };
  via.engine?.call({ ...call, operation: encodeOperation(create(path)) }, (response) => {
    sent.code = decodeUnaryAnswer('create', response)?.code;
  });
  return sent;
}

function freeze(replica: TestReplica): void {
  replica.pause();
  cluster.clock.run(FREEZE_MS);
  replica.resume();
}

/** Returns the znodes that exist once the replica has forwarded everything. */
function created(via: TestReplica): readonly string[] {
  cluster.clock.run(2_000);
  const client = new TestClient(cluster).open(via.id);
  const { result } = client.do({ type: 'getChildren', path: '/', watch: false }, { linearizable: true });
  return result?.type === 'getChildren' ? result.children.filter((name) => name !== 'zookeeper').sort() : ['failed'];
}

test.each([
  ['a frozen follower', (): void => freeze(follower)],
  ['a follower whose client worker was frozen', (): void => follower.engine?.onFrontEndStalled()],
])('P8 %s drops the writes whose hang-up it reads after the request, and forwards the others', (_name, stall) => {
  stall();
  const writes = [
    write(follower, '/first'),
    write(follower, '/left'),
    write(follower, '/id', new Uint8Array(16)),
    write(follower, '/last'),
  ];
  cluster.clock.run(20);
  for (const { presence } of writes.slice(1, 3)) presence.hasLeft = true;
  expect(created(follower)).toEqual(['first', 'last']);
  expect(writes.map(({ code }) => code)).toEqual([ErrorCode.OK, ErrorCode.CONNECTIONLOSS, ErrorCode.CONNECTIONLOSS, ErrorCode.OK]);
});

test('P8 a write that was read just before the freeze is dropped', () => {
  const { presence } = write(follower, '/left');
  freeze(follower);
  presence.hasLeft = true;
  expect(created(follower)).toEqual([]);
});

test('P8 a write that reaches the engine long after the thaw is dropped', () => {
  freeze(follower);
  const presence = { sinceMs: cluster.clock.nowMs, hasLeft: true };
  cluster.clock.run(2_000);
  expect(write(follower, '/left', NO_BYTES, presence).code).toBe(ErrorCode.CONNECTIONLOSS);
  expect(created(follower)).toEqual([]);
});

test('P8 a leader that froze before it replicated a write does not pass it to its successor', () => {
  cluster.cutChannel(leader.id, follower.id, 'append');
  cluster.cutChannel(leader.id, 6 - leader.id - follower.id, 'append');
  const [{ presence }] = [write(leader, '/left'), write(leader, '/waits')];
  cluster.clock.run(5);
  freeze(leader);
  cluster.heal();
  presence.hasLeft = true;
  expect(created(leader)).toEqual(['waits']);
});

test('P8 a follower does not resend an abandoned write after a partition', () => {
  for (const { id } of cluster.replicas) cluster.partition(follower.id, id);
  const [{ presence }] = [write(follower, '/left'), write(follower, '/waits')];
  cluster.clock.run(500);
  presence.hasLeft = true;
  cluster.clock.run(FREEZE_MS);
  cluster.heal();
  expect(created(follower)).toEqual(['waits']);
});

test("P8 a session's writes are dropped if its stream has closed, and take effect if it resends them", () => {
  const client = new TestClient(cluster).open(follower.id, 20_000);
  client.do(create('/before'));
  freeze(follower);
  for (const path of ['/a', '/b']) client.add(create(path));
  client.flush();
  cluster.clock.run(20);
  client.disconnect();
  expect(created(follower)).toEqual(['before']);
  expect(client.attach(leader.id).do(create('/a'), { sequence: 2 }).code).toBe(ErrorCode.OK);
});

test('P13 a follower that runs only briefly between pauses still forwards writes', () => {
  freeze(follower);
  const sent = write(follower, '/starved');
  for (let round = 0; round < 2; round += 1) {
    cluster.clock.run(10);
    follower.pause();
    cluster.clock.run(800);
    follower.resume();
  }
  expect(sent.code).toBe(ErrorCode.OK);
});

test('without a recent stall, a write is forwarded at once, also if its caller has half-closed', () => {
  freeze(follower);
  cluster.clock.run(2_000);
  const sent = write(follower, '/half-closed', NO_BYTES, { sinceMs: cluster.clock.nowMs, hasLeft: true });
  cluster.clock.run(10);
  expect(sent.code).toBe(ErrorCode.OK);
});
