import { Tree } from '@grove/tree';
import { EntryKind } from '@grove/wire';
import { decodeControlMessage } from '../consensus/peer-codec';
import type { EngineOptions } from '../options';
import { importedZnode, requestImport } from '../testing/import-batches';
import { ROOT } from '../testing/member-commands';
import { TestCluster } from '../testing/test-cluster';

const BATCH_BYTES = 32 * 1024;

afterEach(() => jest.restoreAllMocks());

function startImport(replicas: number, overrides: Partial<EngineOptions> = {}) {
  const cluster = TestCluster.started(replicas, { superuserX509: ROOT, ...overrides });
  const leader = cluster.leader ?? cluster.replica(1);
  let sequence = 0;
  const send = (finish = false): void => {
    sequence += 1;
    const changes = [importedZnode(`/n${sequence}`, sequence, { data: new Uint8Array(BATCH_BYTES) })];
    const request = requestImport(leader, { runId: 7, sequence, sourceZxid: 1_000, changes, finish });
    cluster.clock.until(() => request.result !== null);
    expect(request.result?.ok).toBe(true);
  };
  return { cluster, leader, send };
}

/** Makes each import entry take this long, and calls `callback` after it. */
function slowDownImports({ clock }: TestCluster, durationMs: number, callback = (): void => undefined): void {
  const { apply } = Tree.prototype;
  jest.spyOn(Tree.prototype, 'apply').mockImplementation(function (this: Tree, ...args) {
    apply.apply(this, args);
    if (args[3].kind !== EntryKind.import) return;
    clock.nowMs += durationMs;
    callback();
  });
}

test('the snapshots of an import add up to at most twice its size, and one follows its end', () => {
  const batches = 48;
  const { cluster, leader, send } = startImport(1, { snapshotEveryBytes: 2 * BATCH_BYTES });
  slowDownImports(cluster, 500);
  for (let batch = 0; batch < batches; batch++) {
    send();
    cluster.clock.run(1_000);
  }
  const duringImport = leader.snapshotBytes;
  expect(duringImport).toBeGreaterThan((batches / 2) * BATCH_BYTES);
  expect(duringImport).toBeLessThan(2 * batches * BATCH_BYTES);
  send(true);
  cluster.clock.run(1_000);
  expect(leader.snapshotBytes - duringImport).toBeGreaterThan(batches * BATCH_BYTES);
});

test('a batch that waits for the leader no longer needs its decoded changes', () => {
  const { cluster, leader } = startImport(3);
  const { proxy: changes, revoke } = Proxy.revocable([importedZnode('/a', 1)], {});
  const request = requestImport(leader, { runId: 7, sequence: 1, sourceZxid: 1_000, changes, finish: false });
  revoke();
  cluster.clock.until(() => request.result !== null);
  expect(request.result?.ok).toBe(true);
});

test('every replica repeats its heartbeat or reply after a slow batch, without waiting for the next tick', () => {
  const { cluster, send } = startImport(3);
  send();
  cluster.clock.run(200);
  let isSameTick = false;
  slowDownImports(cluster, 110, () => {
    isSameTick = true;
    cluster.clock.after(-Infinity, () => (isSameTick = false));
  });
  const senders = new Set<number>();
  const deliver = cluster.send.bind(cluster);
  jest.spyOn(cluster, 'send').mockImplementation((from, to, channel, bytes, sender) => {
    const decoded = isSameTick && channel === 'control' ? decodeControlMessage(bytes) : null;
    if (decoded?.kind === 'raft' && 'round' in decoded.message && decoded.message.round !== 0) senders.add(from);
    deliver(from, to, channel, bytes, sender);
  });
  send();
  cluster.untilConverged();
  expect([...senders].sort()).toEqual([1, 2, 3]);
});
