import { createHash } from 'node:crypto';
import { importedSecretHash } from '@grove/tree';
import { ErrorCode, IMPORT_SOURCE_ZXID_MAX, decodeUnaryAnswer, encodeOperation, type ImportBatch, type ImportChange } from '@grove/wire';
import { POLICY_PATH } from '@grove/access-policy';
import type { SessionResult } from '../api';
import type { EngineOptions } from '../options';
import { importedZnode, requestImport } from '../testing/import-batches';
import { ROOT } from '../testing/member-commands';
import { TestClient, create } from '../testing/test-client';
import { TestCluster, type TestReplica } from '../testing/test-cluster';

const EPOCH = 2 ** 32;
const SOURCE_ZXID = 14 * EPOCH + 4_169;
const SESSION_ID = 0x0100_0000_0000_0001n;
const TIMEOUT_MS = 6_000;
const NO_BYTES = new Uint8Array(0);
const LOCK: readonly ImportChange[] = [
  { session: { id: SESSION_ID, timeoutMs: TIMEOUT_MS } },
  importedZnode('/lock', SOURCE_ZXID, { kind: 'ephemeral', owner: SESSION_ID }),
];

/** A three-replica cluster and one run of an import into it. */
class Importing {
  readonly cluster: TestCluster;
  private sequence = 0;

  constructor(overrides: Partial<EngineOptions> = {}) {
    this.cluster = TestCluster.started(3, { superuserX509: ROOT, ...overrides });
  }

  get leader(): TestReplica {
    this.cluster.clock.until(() => this.cluster.leader !== undefined);
    return this.cluster.leader ?? this.cluster.replica(1);
  }

  get follower(): TestReplica {
    return this.cluster.replica((this.leader.id % 3) + 1);
  }

  next(changes: readonly ImportChange[], fields: Partial<ImportBatch> = {}): ImportBatch {
    this.sequence += 1;
    return { runId: 7, sequence: this.sequence, sourceZxid: SOURCE_ZXID, changes, finish: false, ...fields };
  }

  responseTo(request: ReturnType<typeof requestImport>): SessionResult<{ zxid: number }> {
    this.cluster.clock.until(() => request.result !== null, 20_000);
    return request.result ?? { ok: false, code: 0, message: '' };
  }

  attempt(batch: ImportBatch, via = this.follower): SessionResult<{ zxid: number }> {
    return this.responseTo(requestImport(via, batch));
  }

  /** Sends the next batch and returns its zxid. */
  send(changes: readonly ImportChange[], fields: Partial<ImportBatch> = {}, via = this.leader): number {
    const result = this.attempt(this.next(changes, fields), via);
    if (!result.ok) throw new Error(result.message);
    return result.value.zxid;
  }

  exists(path: string): boolean {
    let code: number | undefined;
    const operation = encodeOperation({ type: 'exists', path, watch: false });
    this.leader.engine?.call({ operation, sessionId: 0, sessionSecret: NO_BYTES, linearizable: false, minZxid: 0 }, (response) => {
      code = decodeUnaryAnswer('exists', response)?.code;
    });
    this.cluster.clock.until(() => code !== undefined);
    return code === ErrorCode.OK;
  }

  isolate({ id }: TestReplica): void {
    for (const other of this.cluster.replicas) if (other.id !== id) this.cluster.partition(id, other.id);
  }

  expectConverged(): void {
    this.cluster.untilReady();
    this.cluster.untilConverged();
    this.cluster.assertHealthy();
  }
}

describe('skipping zxids', () => {
  test("continues in ZooKeeper's next epoch, and skips again only if ZooKeeper overtakes the cluster", () => {
    const run = new Importing();
    expect(run.send([importedZnode('/a', 5)], {}, run.follower)).toBe(15 * EPOCH + 1);
    expect(run.send([], { sourceZxid: SOURCE_ZXID + 100 })).toBe(15 * EPOCH + 2);
    expect(run.send([], { sourceZxid: 15 * EPOCH + 3, finish: true })).toBe(16 * EPOCH + 1);
    const client = new TestClient(run.cluster).open(1);
    expect(client.do(create('/a/b'))).toMatchObject({ code: ErrorCode.OK, zxid: 16 * EPOCH + 3 });
    run.expectConverged();
  });

  test("skips epoch 0 even if ZooKeeper's zxid is below the cluster's", () => {
    expect(new Importing().send([], { sourceZxid: 0 })).toBe(EPOCH + 1);
  });

  test('a skip that is lost with its leader is truncated, and the next leader skips again', () => {
    const run = new Importing();
    const { leader, follower, cluster } = run;
    cluster.untilConverged();
    cluster.hold('append', leader.id);
    const request = requestImport(follower, run.next([importedZnode('/a', 5)]));
    cluster.clock.until(() => leader.engine?.dataDirProgress?.lastIndex === 15 * EPOCH);
    cluster.clock.run(5);
    leader.crash();
    cluster.release();
    expect(run.responseTo(request)).toEqual({ ok: true, value: { zxid: 15 * EPOCH + 1 } });
    leader.start();
    run.expectConverged();
    expect(run.exists('/a')).toBe(true);
  });

  test.each([
    ['the log', {}, false],
    ['a snapshot', { snapshotEveryEntries: 4, logKeepEntries: 0 }, true],
  ])(
    'a replica that missed the import catches up from %s, and reports the finish then and after a restart',
    (_, overrides, isInstalled) => {
      const run = new Importing(overrides);
      const { follower, cluster } = run;
      follower.crash();
      for (let at = 0; at < 10; at += 1) run.send([importedZnode(`/n${at}`, at + 1)]);
      run.send([], { finish: true });
      for (let at = 0; at < 5; at += 1) new TestClient(cluster).open(run.leader.id).do(create(`/after${at}`));
      cluster.clock.run(100);
      for (let start = 1; start <= 2; start += 1) {
        const finished = jest.fn();
        follower.start();
        follower.engine?.onImportPhaseChanged(() => {
          if (follower.engine?.importPhase === 'finished') finished();
        });
        run.expectConverged();
        cluster.clock.run(100);
        expect(finished).toHaveBeenCalled();
        expect(follower.engine?.status().importPhase).toBe('finished');
        follower.crash();
      }
      expect(follower.logLines.some((line) => line.includes('installed a snapshot'))).toBe(isInstalled);
    },
  );

  test('a skip counts as one entry for snapshots, log retention and lag', () => {
    const run = new Importing({ snapshotEveryEntries: 20, logKeepEntries: 40 });
    const { leader, follower, cluster } = run;
    const snapshots = jest.spyOn(leader.snapshots, 'batch');
    cluster.untilConverged();
    run.isolate(follower);
    run.send([]);
    cluster.clock.run(20);
    expect(snapshots).not.toHaveBeenCalled();
    expect(leader.engine?.diagnosis.caughtUpMembers()).toContain(follower.id);
    for (let at = 0; at < 25; at += 1) run.send([]);
    cluster.clock.run(100);
    expect(snapshots).toHaveBeenCalled();
    cluster.heal();
    run.expectConverged();
    expect(follower.logLines.filter((line) => line.includes('installed a snapshot'))).toEqual([]);
  });
});

describe('refusals', () => {
  const limits = { maxDataBytes: 10, maxPathBytes: 10 };
  test.each<[string, ImportChange[], Partial<ImportBatch>, number, RegExp]>([
    ['large data', [importedZnode('/big', 1, { data: new Uint8Array(11) })], {}, ErrorCode.DATATOOLARGE, /\/big has 11 .*--data-max-bytes/],
    ['a long path', [importedZnode('/ééééé', 1)], {}, ErrorCode.BADARGUMENTS, /\/ééééé has 11 bytes.*--path-max-bytes/],
    ['a zxid near 2^53', [], { sourceZxid: IMPORT_SOURCE_ZXID_MAX + 1 }, ErrorCode.BADARGUMENTS, /0x10000000000000 .* too few zxids/],
  ])('%s is refused without logging anything', (_, changes, fields, code, message) => {
    const run = new Importing(limits);
    const before = run.leader.engine?.status().commitIndex;
    expect(run.attempt(run.next(changes, fields))).toMatchObject({ code, message: expect.stringMatching(message) as string });
    expect(run.leader.engine?.status().commitIndex).toBe(before);
  });

  test("the tree's reason reaches the caller", () => {
    const run = new Importing();
    expect(run.attempt(run.next([importedZnode('/a/b', 1)]))).toMatchObject({
      code: ErrorCode.BADARGUMENTS,
      message: 'cannot import znode "/a/b": its parent has not been imported',
    });
  });

  test('a cluster that is in use keeps its zxids', () => {
    const run = new Importing();
    new TestClient(run.cluster).open(1).do(create('/own'));
    expect(run.attempt(run.next([]))).toMatchObject({ message: expect.stringContaining('this cluster is not empty') as string });
    expect(run.leader.engine?.status().commitIndex).toBeLessThan(100);
  });

  test('requires a superuser', () => {
    const run = new Importing();
    expect(run.responseTo(requestImport(run.leader, run.next([]), 'x509:CN=other'))).toMatchObject({ code: ErrorCode.NOAUTH });
    expect(run.leader.engine?.importPhase).toBe('none');
  });

  test('under disk pressure, a batch may only delete', () => {
    const run = new Importing();
    run.send([importedZnode('/a', 1)]);
    for (const replica of run.cluster.replicas) replica.freeBytes = 500 * 1024 * 1024;
    run.cluster.clock.until(() => run.cluster.replicas.every(({ engine }) => engine?.status().refusedForDisk === true));
    const batch = run.next([importedZnode('/b', 2)]);
    expect(run.attempt(batch)).toMatchObject({ code: ErrorCode.THROTTLEDOP, message: expect.stringContaining('disk') as string });
    expect(run.attempt({ ...batch, changes: [{ deletedPath: '/a' }] }).ok).toBe(true);
  });
});

test('credentials are not logged, and the audit log has the first and the last batch', () => {
  const credential = Buffer.from('root:opensesame');
  const cluster = new TestCluster(1, { superuserDigest: `root:${createHash('sha1').update(credential).digest('base64')}` });
  const replica = cluster.replica(1);
  const record = jest.fn();
  replica.access = { audit: { recordedZxid: 0, record } };
  cluster.start();
  cluster.untilReady();
  const writes = jest.spyOn(replica.log, 'batch');
  const call = { sessionId: 0, sessionSecret: NO_BYTES, linearizable: false, minZxid: 0, credentials: [{ scheme: 'digest', credential }] };
  for (let sequence = 1; sequence <= 4; sequence += 1) {
    const done = jest.fn();
    const changes = [importedZnode(`/imported${sequence}`, sequence)];
    replica.engine?.importState(call, { runId: 1, sequence, sourceZxid: 9, changes, finish: sequence === 4 }, done);
    cluster.clock.until(() => done.mock.calls.length > 0);
  }
  // Let the journal flush its records to the store.
  cluster.clock.run(300);
  const values = writes.mock.calls.flatMap(([batch]) => batch.flatMap((change) => ('value' in change ? [change.value] : [])));
  const logged = Buffer.concat(values).toString('latin1');
  expect(logged).toContain('/imported4');
  expect(logged).not.toContain('opensesame');
  expect(record.mock.calls).toMatchObject([[{ operation: 'importState' }], [{ operation: 'importState' }]]);
});

describe('imported sessions', () => {
  test.each(['the same leader', 'a leader elected during the import', 'a leader elected after the finish'])(
    'do not expire while importing, and then get their full timeout under %s',
    (when) => {
      const run = new Importing();
      const { cluster } = run;
      run.send(LOCK);
      if (when.includes('during')) run.leader.crash();
      cluster.clock.run(3 * TIMEOUT_MS + 500);
      expect(cluster.replicas.map(({ sessionsExpired }) => sessionsExpired)).toEqual([0, 0, 0]);
      run.send([], { finish: true });
      if (when.includes('after')) run.leader.crash();
      cluster.clock.run(TIMEOUT_MS - 100);
      expect(run.exists('/lock')).toBe(true);
      cluster.clock.run(1_000);
      expect(run.exists('/lock')).toBe(false);
    },
  );

  test('cannot be used with any secret, and can be terminated only after the finish', () => {
    const run = new Importing();
    const { cluster, leader } = run;
    const sessionId = 1;
    const terminate = (): unknown => {
      const done = jest.fn<undefined, [unknown]>();
      leader.engine?.terminateSession(sessionId, true, done);
      cluster.clock.until(() => done.mock.calls.length > 0);
      return done.mock.calls[0]?.[0];
    };
    run.send(LOCK);
    expect(terminate()).toMatchObject({ code: ErrorCode.NOTREADONLY, message: expect.stringContaining('migration') as string });
    run.send([], { finish: true });
    for (const sessionSecret of [NO_BYTES, new Uint8Array(16), importedSecretHash(SESSION_ID)]) {
      const client = Object.assign(new TestClient(cluster), { sessionId, secret: sessionSecret }).attach(leader.id);
      const done = jest.fn();
      leader.engine?.keepAlive({ sessionId, sessionSecret }, done);
      leader.engine?.closeSession({ sessionId, sessionSecret }, done);
      cluster.clock.run(50);
      expect(client.ended?.code).toBe(ErrorCode.SESSIONEXPIRED);
      expect(done.mock.calls).toMatchObject([[{ code: ErrorCode.SESSIONEXPIRED }], [{ code: ErrorCode.SESSIONEXPIRED }]]);
    }
    expect(run.exists('/lock')).toBe(true);
    expect(terminate()).toMatchObject({ ok: true });
    expect(run.exists('/lock')).toBe(false);
  });
});

test('the reaper logs nothing while importing, and resumes after the finish', () => {
  const run = new Importing({ reapIntervalMs: 500 });
  const zxid = run.send([importedZnode('/ttl', 1, { kind: 'ttl', ttlMs: 10 })]);
  run.cluster.clock.run(2_000);
  expect(run.leader.engine?.status().commitIndex).toBe(zxid);
  run.send([], { finish: true });
  run.cluster.clock.run(1_000);
  expect(run.exists('/ttl')).toBe(false);
});

test('a Watch stream that is open at the start or the end of an import ends with COMPACTED', () => {
  const run = new Importing();
  for (const finish of [false, true]) {
    const end = jest.fn<undefined, [number, string]>();
    const call = { path: '/', recursive: true, startCursor: NO_BYTES, types: [], minZxid: 0 };
    run.follower.engine?.openWatch(call, { send: () => undefined, backlogBytes: () => 0, end });
    run.cluster.clock.run(50);
    expect(end).not.toHaveBeenCalled();
    run.send([importedZnode(`/finish-${String(finish)}`, 1)], { finish }, run.follower);
    expect(end.mock.calls[0]?.[0]).toBe(ErrorCode.COMPACTED);
  }
});

test('a Watch stream that waits for a lagging replica to apply the import starts normally', () => {
  const run = new Importing();
  const { follower, cluster } = run;
  run.isolate(follower);
  const minZxid = run.send([], { finish: true });
  const [send, end] = [jest.fn(), jest.fn()];
  follower.engine?.openWatch(
    { path: '/', recursive: true, startCursor: NO_BYTES, types: [], minZxid },
    { send, backlogBytes: () => 0, end },
  );
  cluster.heal();
  cluster.clock.until(() => send.mock.calls.length + end.mock.calls.length > 0);
  expect(end).not.toHaveBeenCalled();
});

test('P9 nothing that promises the latest state is served while ZooKeeper is authoritative', () => {
  const run = new Importing();
  const { cluster, follower } = run;
  const read = { type: 'getData', path: '/a', watch: false } as const;
  const sync = { type: 'sync', path: '/' } as const;
  const expectOutcome = (code: number, message: string): void => {
    const outcomes: { code?: number | undefined; message?: string | undefined }[] = [];
    for (const operation of [read, sync]) {
      const call = { operation: encodeOperation(operation), sessionId: 0, sessionSecret: NO_BYTES, linearizable: true, minZxid: 0 };
      follower.engine?.call(call, (response) => outcomes.push(decodeUnaryAnswer(operation.type, response) ?? {}));
    }
    const watch = follower.engine?.openWatch(
      { path: '/a', recursive: false, startCursor: NO_BYTES, types: [], minZxid: 0, linearizable: true },
      {
        send: () => outcomes.push({ code: ErrorCode.OK, message: '' }),
        backlogBytes: () => 0,
        end: (endCode, endMessage) => outcomes.push({ code: endCode, message: endMessage }),
      },
    );
    cluster.release();
    cluster.clock.until(() => outcomes.length === 3);
    watch?.cancel();
    const client = new TestClient(cluster).open(follower.id);
    outcomes.push(client.do(read, { linearizable: true }), client.do(sync));
    expect(outcomes).toMatchObject(Array.from({ length: 5 }, () => ({ code, message: expect.stringContaining(message) as string })));
    expect(client.do(read).code).toBe(ErrorCode.OK);
    expect(client.do({ ...read, path: POLICY_PATH }, { linearizable: true }).code).toBe(ErrorCode.NONODE);
  };
  run.send([importedZnode('/a', 5)]);
  expectOutcome(ErrorCode.NOTREADONLY, 'ZooKeeper is authoritative until the migration has finished');
  run.send([], { finish: true, lastSourceZxid: SOURCE_ZXID });
  expectOutcome(ErrorCode.OK, '');
  const back = { runId: 8, sourceZxid: 0 };
  run.send([], { ...back, sequence: 1, exportStep: 'claim' });
  run.send([], { ...back, sequence: 2, exportStep: 'freeze' });
  expectOutcome(ErrorCode.OK, '');
  // The reads arrive before the follower has received the handover.
  cluster.hold('append', 0, follower.id);
  run.send([], { ...back, sequence: 3, exportStep: 'handOver', lastSourceZxid: 16 * EPOCH });
  expect(follower.engine?.importPhase).toBe('exporting');
  expectOutcome(ErrorCode.NOTREADONLY, 'ZooKeeper is authoritative since grove migrate back');
});
