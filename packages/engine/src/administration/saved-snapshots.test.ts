import { SnapshotLoader, type Tree } from '@grove/tree';
import { ErrorCode, decodeMessage, type SavedSnapshotHeader } from '@grove/wire';
import type { MembershipCall } from '../api';
import { defaultEngineOptions } from '../defaults';
import type { EngineOptions } from '../options';
import { treeOptions } from '../snapshots/tree-options';
import { TestClient, create } from '../testing/test-client';
import { TestCluster, type TestReplica } from '../testing/test-cluster';

const MIB = 1024 * 1024;
const CHUNK_ROWS = 0x63;
const META_ROWS = 0x6d;
const call: MembershipCall = { sessionId: 0, sessionSecret: new Uint8Array(0), linearizable: false, minZxid: 0 };
const superuser: MembershipCall = { ...call, caller: { identities: ['x509:CN=root'] } };

/** A SaveSnapshot client that reads from its stream only when the test allows it. */
class Saver {
  header: SavedSnapshotHeader | null = null;
  readonly chunks: Uint8Array[] = [];
  end: { readonly chunks: number; readonly bytes: number } | null = null;
  outcome: { readonly code: number; readonly message: string; readonly retryAfterMs: number } | null = null;
  untaken = 0;
  private readonly stream: { cancel(): void };

  constructor(
    replica: TestReplica,
    identity = superuser,
    readonly takes = true,
  ) {
    const engine = replica.running;
    this.stream = engine.saveSnapshot(identity, {
      send: (bytes) => {
        expect(this.outcome).toBeNull();
        const part = decodeMessage('SaveSnapshotResponse', bytes);
        if (part === null) throw new Error('malformed part');
        if ('header' in part) this.header = part.header;
        else if ('chunk' in part) this.chunks.push(part.chunk);
        else this.end = part.end;
        if (!this.takes) this.untaken += bytes.length;
      },
      backlogBytes: () => this.untaken,
      end: (code, message, retryAfterMs = 0) => {
        expect(this.outcome).toBeNull();
        this.outcome = { code, message, retryAfterMs };
      },
    });
  }

  leave(): void {
    this.stream.cancel();
  }

  /** Loads the saved snapshot and verifies its checksum. */
  load(): Tree {
    expect(this.outcome).toEqual({ code: ErrorCode.OK, message: '', retryAfterMs: 0 });
    const bytes = this.chunks.reduce((sum, chunk) => sum + chunk.length, 0);
    expect(this.end).toMatchObject({ chunks: this.chunks.length, bytes });
    const loader = new SnapshotLoader(treeOptions({ ...defaultEngineOptions, replica: 1, initialMembers: [] }));
    for (const chunk of this.chunks) loader.add(chunk);
    return loader.finish(this.header?.zxid ?? 0, this.header?.digest ?? '');
  }
}

function cluster(overrides: Partial<EngineOptions> = {}, size = 3): TestCluster {
  const testCluster = TestCluster.started(size, { superuserX509: 'CN=root', ...overrides });
  // Wait until the feature level is raised and the cluster is idle.
  testCluster.clock.run(1_000);
  return testCluster;
}

const rowsOf = ({ snapshots }: TestReplica, prefix: number): number => snapshots.dump().filter(({ key }) => key[0] === prefix).length;

/** Writes this many MiB of znodes and returns the last zxid. */
function fill(testCluster: TestCluster, mebibytes: number, at = '/large'): number {
  const client = new TestClient(testCluster).open(testCluster.leader?.id ?? 0, 40_000);
  let zxid = 0;
  for (let n = 0; n < mebibytes; n += 1) zxid = client.do(create(`${at}-${n}`, 'x'.repeat(MIB - 1000))).zxid;
  client.disconnect();
  return zxid;
}

test('P1 a snapshot from any replica contains every write acknowledged before the call', () => {
  const testCluster = cluster();
  const client = new TestClient(testCluster).open(testCluster.leader?.id ?? 0);
  for (const replica of testCluster.replicas) {
    const path = `/before-${replica.id}`;
    const { zxid } = client.do(create(path, 'value'));
    const saver = new Saver(replica);
    for (let n = 0; n < 50; n += 1) client.add(create(`/after-${replica.id}-${n}`));
    client.flush();
    testCluster.clock.until(() => saver.outcome !== null);
    const tree = saver.load();
    expect(tree.lookup(path)).not.toBeNull();
    expect(saver.header).toMatchObject({
      cluster: 'grove',
      clusterId: '',
      znodes: tree.znodeCount,
      sessions: 1,
      featureLevel: tree.featureLevel,
    });
    expect(saver.header?.zxid).toBeGreaterThanOrEqual(zxid);
    expect(saver.header?.members.map((member) => member.replica)).toEqual([1, 2, 3]);
    expect(saver.header?.timeMs).toBe(tree.lastTimeMs);
  }
  testCluster.assertHealthy();
});

test('reuses an up-to-date snapshot for the next caller', () => {
  const testCluster = cluster({}, 1);
  const replica = testCluster.replica(1);
  const savers = [new Saver(replica), new Saver(replica)];
  testCluster.clock.until(() => savers.every(({ outcome }) => outcome !== null));
  savers.push(new Saver(replica));
  testCluster.clock.until(() => savers.every(({ outcome }) => outcome !== null));
  expect(new Set(savers.map((saver) => saver.load().appliedZxid)).size).toBe(1);
  expect(rowsOf(replica, META_ROWS)).toBe(1);
});

test('only a superuser can save a snapshot, and the error explains how to authenticate', () => {
  const testCluster = cluster({}, 1);
  const callers = [call, { ...call, caller: { identities: ['ip:10.0.0.1', 'super:'] } }];
  for (const identity of callers) {
    const { outcome } = new Saver(testCluster.replica(1), identity);
    expect(outcome?.code).toBe(ErrorCode.NOAUTH);
    expect(outcome?.message).toMatch(/--superuser-digest/);
  }
  const unknown = new Saver(testCluster.replica(1), { ...superuser, sessionId: 99 });
  testCluster.clock.until(() => unknown.outcome !== null);
  expect(unknown.outcome?.code).toBe(ErrorCode.SESSIONEXPIRED);
});

test('a slow caller uses bounded memory, and its snapshot stays pinned while newer ones are taken', () => {
  const testCluster = cluster({ snapshotsKept: 1, snapshotEveryEntries: 10 }, 1);
  const replica = testCluster.replica(1);
  fill(testCluster, 5);
  const saver = new Saver(replica, superuser, false);
  testCluster.clock.until(() => saver.untaken > MIB);
  const chunksBefore = rowsOf(replica, CHUNK_ROWS);
  fill(testCluster, 12, '/later');
  testCluster.clock.run(2_000);
  expect(saver.untaken).toBeLessThan(4 * MIB);
  expect(rowsOf(replica, META_ROWS)).toBe(2);
  while (saver.outcome === null) {
    saver.untaken = 0;
    testCluster.clock.run(20);
  }
  expect(saver.load().lookup('/later-0')).toBeNull();
  testCluster.clock.run(1_000);
  expect(rowsOf(replica, META_ROWS)).toBe(1);
  expect(rowsOf(replica, CHUNK_ROWS)).toBeGreaterThan(chunksBefore);
  testCluster.assertHealthy();
});

test('times out a stalled caller, releases a cancelled one, and limits concurrent callers', () => {
  const testCluster = cluster({ snapshotsKept: 1 }, 1);
  const replica = testCluster.replica(1);
  fill(testCluster, 3);
  const savers = Array.from({ length: 4 }, () => new Saver(replica, superuser, false));
  const refused = new Saver(replica);
  expect(refused.outcome).toMatchObject({ code: ErrorCode.THROTTLEDOP, retryAfterMs: 1_000 });
  testCluster.clock.until(() => savers.every(({ untaken }) => untaken > MIB));
  savers[0]?.leave();
  const sent = savers[0]?.chunks.length;
  const next = new Saver(replica);
  testCluster.clock.until(() => next.outcome !== null);
  next.load();
  testCluster.clock.run(70_000);
  expect(savers.map(({ outcome }) => outcome?.code)).toEqual([undefined, ...[1, 2, 3].map(() => ErrorCode.OPERATIONTIMEOUT)]);
  expect(savers[0]?.chunks.length).toBe(sent);
  // The streams that timed out no longer pin their snapshot, so it can be deleted once a newer one exists.
  fill(testCluster, 1, '/later');
  const last = new Saver(replica);
  testCluster.clock.until(() => last.outcome !== null);
  testCluster.clock.run(1_000);
  expect(rowsOf(replica, META_ROWS)).toBe(1);
});

test('a replica that shuts down or has no leader sends callers to another replica', () => {
  const testCluster = cluster();
  fill(testCluster, 3);
  const follower = testCluster.replicas.find((replica) => replica !== testCluster.leader) ?? testCluster.replica(1);
  const under = new Saver(follower, superuser, false);
  testCluster.clock.until(() => under.untaken > MIB);
  follower.engine?.stop(() => undefined);
  testCluster.clock.run(100);
  expect(under.outcome).toMatchObject({ code: ErrorCode.CONNECTIONLOSS, retryAfterMs: 1_000 });
  expect(new Saver(follower).outcome).toMatchObject({ code: ErrorCode.CONNECTIONLOSS });
  follower.kill();
  const [one, other] = testCluster.replicas.filter(({ engine }) => engine !== null);
  other?.kill();
  testCluster.clock.run(500);
  const alone = new Saver(one ?? testCluster.replica(1));
  testCluster.clock.until(() => alone.outcome !== null, 5_000);
  expect(alone.outcome).toMatchObject({ code: ErrorCode.CONNECTIONLOSS, retryAfterMs: 1_000 });
});

test('a corrupted snapshot fails the call, and the next call gets a new snapshot', () => {
  const testCluster = cluster({}, 1);
  const replica = testCluster.replica(1);
  const first = new Saver(replica);
  testCluster.clock.until(() => first.outcome !== null);
  const chunk = replica.snapshots.dump().find(({ key }) => key[0] === CHUNK_ROWS);
  replica.snapshots.flipByte(chunk?.key ?? new Uint8Array(0), 40);
  const second = new Saver(replica);
  testCluster.clock.until(() => second.outcome !== null);
  expect(second.outcome).toMatchObject({ code: ErrorCode.CONNECTIONLOSS, message: expect.stringContaining('checksum') as string });
  expect(second.end).toBeNull();
  testCluster.clock.run(100);
  expect(replica.snapshots.dump().find(({ key }) => key[0] === CHUNK_ROWS)).toBeDefined();
  const third = new Saver(replica);
  testCluster.clock.until(() => third.outcome !== null);
  third.load();
  testCluster.assertHealthy();
});
