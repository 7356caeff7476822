import { readdirSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { EngineOptions } from '@grove/engine';
import { memberContextOf } from '@grove/engine/testing/engine-context';
import { importedZnode, requestImport } from '@grove/engine/testing/import-batches';
import { ROOT, superuser } from '@grove/engine/testing/member-commands';
import { create } from '@grove/engine/testing/test-client';
import { TestCluster } from '@grove/engine/testing/test-cluster';
import { summaryOf } from '@grove/tree';
import { decodeUtf8, encodeUtf8, ErrorCode, Right, type ImportBatch } from '@grove/wire';
import type { ChangeSource } from '../history-source';
import { Moments } from '../query/moments';
import { openChangeSource } from './change-source';
import { changesOf, createAll, numbered, pathsOf, writer } from './recorded-changes.testkit';
import { RecordedCluster } from './recorded-cluster.testkit';

let recorded: RecordedCluster;
afterEach(() => recorded.close());

async function start(size = 1, options: Partial<EngineOptions> = {}): Promise<void> {
  recorded = await RecordedCluster.start(size, { superuserX509: ROOT, ...options });
}

async function source(id = 1): Promise<ChangeSource> {
  return (await recorded.source(id)).changes;
}

function files(prefix: string, id = 1): string[] {
  const directory = recorded.directory(id);
  return readdirSync(directory)
    .filter((name) => name.startsWith(prefix))
    .map((name) => join(directory, name));
}

function follower(): number {
  return recorded.cluster.replicas.find((replica) => replica !== recorded.cluster.leader)?.id ?? 0;
}

async function resume(id = 1): Promise<void> {
  await recorded.start(id);
  recorded.cluster.untilReady();
  recorded.cluster.untilConverged();
}

async function znodesInBase(changes: ChangeSource, zxid: number): Promise<number | undefined> {
  let znodes: number | undefined;
  for await (const chunk of changes.baseAt(zxid).chunks()) znodes ??= summaryOf(chunk)?.znodes;
  return znodes;
}

function flipByte(path: string, offset: number): void {
  const bytes = readFileSync(path);
  bytes.writeUInt8(bytes.readUInt8(offset) ^ 1, offset);
  writeFileSync(path, bytes);
}

describe('recording', () => {
  it('covers the first write of a new cluster on every replica, with its time and its block', async () => {
    await start(3);
    const session = writer(recorded);
    const zxid = session.write(create('/first'));
    recorded.cluster.clock.run(5_000);
    const later = session.write(create('/later'));
    const { result } = session.client.do({ type: 'exists', path: '/first', watch: false });
    const timeMs = result?.type === 'exists' ? (result.stat?.ctimeMs ?? 0) : 0;
    recorded.cluster.untilConverged();
    for (const id of [1, 2, 3]) {
      const { changes, blocks } = await recorded.source(id);
      const [first, ...others] = await changesOf(changes);
      const beginMs = changes.ranges[0]?.first.timeMs ?? 0;
      expect([first?.path, first?.zxid, first?.batch.timeOf(zxid), others.length]).toEqual(['/first', zxid, timeMs, 1]);
      expect(timeMs - beginMs).toBeLessThan(1_000);
      expect(await changes.timeAt(zxid)).toBe(timeMs);
      expect(await Promise.all([beginMs - 1, timeMs + 4_000, Infinity].map((at) => changes.zxidAt(at)))).toEqual([null, zxid, later]);
      expect(Buffer.from((await blocks.block(await changes.blockOf(zxid))).bytes).includes('/first')).toBe(true);
    }
    for (const path of files('')) expect(statSync(path).mode & 0o777).toBe(0o600);
  });

  it('keeps the records and ACLs that the in-memory history drops within one entry', async () => {
    await start(1, { historyMaxBytes: 1_000 });
    const session = writer(recorded);
    const paths = numbered('/tree/child-', 4_200);
    session.write(create('/tree'));
    session.write({
      type: 'multi',
      parts: paths.map((path) => ({ type: 'create', path, data: encodeUtf8(''), kind: 'persistent', sequential: false })),
    });
    session.write({ type: 'delete', path: '/tree', version: null, subtree: true });
    // Each ACL is released soon after the next replaces it, so the tree reuses its ID.
    const addresses = numbered('10.0.0.', 80);
    session.write(create('/guarded'));
    for (const id of addresses) {
      const acl = [
        { rights: Right.all, identity: { scheme: 'world', id: 'anyone' } },
        { rights: Right.read, identity: { scheme: 'ip', id } },
      ];
      session.write({ type: 'setAcl', path: '/guarded', acl, aversion: null });
    }
    const changes = await changesOf(await source());
    expect(changes.slice(1, 4_201).map(({ path, batch, index }) => `${path} ${batch.parts[index]}`)).toEqual(
      paths.map((path, n) => `${path} ${n}`),
    );
    expect(changes.length).toBe(2 * 4_201 + 81);
    const acls = changes.slice(-80).map(({ batch, index }) => Buffer.from(batch.aclOf(batch.acls[index] ?? 0)).toString());
    expect(acls.map((acl) => acl.split('ip:')[1])).toEqual(addresses);
  });

  it('keeps the records of a block that is too large to copy at once, and those of the next write', async () => {
    await start();
    const session = writer(recorded);
    const paths = numbered('/n', 33_000);
    session.write({
      type: 'multi',
      parts: paths.map((path) => ({ type: 'create', path, data: encodeUtf8(''), kind: 'persistent', sequential: false })),
    });
    session.write(create('/next'));
    expect(await pathsOf(await source())).toEqual([...paths, '/next']);
  });

  it('records the identities that a session had at each write, and the data that the tree wrote itself', async () => {
    await start();
    const session = writer(recorded);
    const before = session.write(create('/a', '', 'ephemeral'));
    session.write({ type: 'addAuth', credential: { scheme: 'digest', credential: encodeUtf8('alice:secret') } });
    session.write(create('/b'));
    for (const countHard of [7, 8])
      session.write({ type: 'setQuota', path: '/b', quota: { countHard, countSoft: -1, bytesHard: -1, bytesSoft: -1 } });
    const closed = session.write({ type: 'close' });
    const changes = await changesOf(await source());
    const identitiesAt = (zxid: number): unknown =>
      changes.find((change) => change.zxid === zxid)?.batch.identitiesOf(session.client.sessionId, zxid);
    expect([identitiesAt(before), identitiesAt(closed)]).toEqual([[], [expect.stringMatching(/^digest:alice:/)]]);
    const literals = changes.filter(({ path }) => path.endsWith('_limits')).map(({ batch, index }) => batch.literalData(index));
    expect(
      literals.map((data) =>
        decodeUtf8(data ?? encodeUtf8(''))
          ?.split(';')
          .at(-1),
      ),
    ).toEqual(['countHardLimit=7', 'countHardLimit=8']);
    expect(changes[0]?.batch.literalData(0)).toBeNull();
  });

  it('begins when data from before the history is raised', async () => {
    recorded = new RecordedCluster(new TestCluster(1, { superuserX509: ROOT }));
    const replica = recorded.cluster.replica(1);
    replica.overrides = { featureLevel: 3, featureLevelMin: 0 };
    await resume();
    createAll(recorded, ['/before']);
    replica.overrides = {};
    await recorded.stop(1);
    await resume();
    createAll(recorded, ['/after']);
    expect([await pathsOf(await source()), recorded.store(1).inactiveReason, recorded.segments(1).isEnabled]).toEqual([
      ['/after'],
      '',
      true,
    ]);
  });

  it('begins a new range after an import, above the skipped zxids', async () => {
    await start();
    const sourceZxid = 3 * 2 ** 32;
    const send = (fields: Partial<ImportBatch>): void => {
      const request = requestImport(recorded.cluster.replica(1), {
        runId: 1,
        sequence: 1,
        sourceZxid,
        changes: [],
        finish: false,
        ...fields,
      });
      recorded.cluster.clock.until(() => request.result?.ok === true);
    };
    send({ changes: [importedZnode('/imported', 5)] });
    expect(recorded.store(1).inactiveReason).toContain('migration');
    send({ sequence: 2, finish: true });
    createAll(recorded, ['/imported/child']);
    const changes = await source();
    const [before = 0, after = 0] = await Promise.all(changes.ranges.map(({ first }) => znodesInBase(changes, first.zxid)));
    expect([changes.ranges.length, after - before, await pathsOf(changes)]).toEqual([2, 1, ['/imported/child']]);
    expect(changes.ranges[1]?.first.zxid).toBeGreaterThan(sourceZxid);
  });

  it('deletes everything in a purge, and covers the next write', async () => {
    await start();
    const session = writer(recorded);
    session.write(create('/secret', '', 'ephemeral'));
    session.write({ type: 'close' });
    await source();
    let purgedZxid = 0;
    recorded.cluster.replica(1).engine?.purgeHistory(superuser, (result) => (purgedZxid = result.ok ? result.value.zxid : -1));
    while (purgedZxid === 0) await recorded.settle(50);
    createAll(recorded, ['/next']);
    expect([await pathsOf(await source()), recorded.store(1).ranges.length, recorded.store(1).purgedZxid]).toEqual([
      ['/next'],
      1,
      purgedZxid,
    ]);
    expect(files('').filter((path) => readFileSync(path).includes('secret'))).toEqual([]);
  });
});

test('P11 deletes the history if a snapshot replaces a disputed state, and then records again', async () => {
  await start(3, { snapshotEveryEntries: 30, logKeepEntries: 0 });
  const { cluster } = recorded;
  const id = follower();
  createAll(recorded, ['/before']);
  cluster.untilConverged();
  await source(id);
  for (const other of cluster.replicas) cluster.partition(id, other.id);
  const { digestGuard, tree } = memberContextOf(cluster.replica(id).engine);
  digestGuard.noteMismatch(cluster.leader?.id ?? 0, { zxid: tree.appliedZxid, digest: 'other' });
  createAll(recorded, numbered('/missed', 40));
  await recorded.settle(6_000, 500);
  expect(digestGuard.isDisputed).toBe(true);
  cluster.heal();
  cluster.untilConverged();
  await recorded.settle();
  createAll(recorded, ['/after']);
  cluster.untilConverged();
  const changes = await source(id);
  const paths = await pathsOf(changes);
  expect([changes.ranges.length, paths.includes('/before'), paths.at(-1)]).toEqual([1, false, '/after']);
  expect(cluster.replica(id).logLines.join()).toContain('deleting the history, because the state differed');
});

describe('after a restart', () => {
  it('neither repeats nor loses changes, across snapshots', async () => {
    await start(1, { snapshotEveryEntries: 20, logKeepEntries: 0 });
    const paths = numbered('/n', 140);
    for (let done = 0; done < paths.length; done += 35) {
      createAll(recorded, paths.slice(done, done + 30));
      await recorded.settle();
      createAll(recorded, paths.slice(done + 30, done + 35));
      await recorded.stop(1, done % 2 === 0 ? 'kill' : 'crash');
      await resume();
    }
    const changes = await source();
    expect([changes.ranges.length, await pathsOf(changes)]).toEqual([1, paths]);
    expect(recorded.cluster.replica(1).logLines.join()).not.toContain('not being recorded');
  });

  it.each([1, 80, 200])('refills a tail that lost its last %i bytes from the log', async (lostBytes) => {
    await start();
    const paths = numbered('/n', 10);
    for (const path of paths) {
      createAll(recorded, [path]);
      await source();
    }
    await recorded.stop(1);
    const [file = ''] = files('changes');
    truncateSync(file, statSync(file).size - lostBytes);
    await resume();
    const changes = await source();
    expect([changes.ranges.length, await pathsOf(changes)]).toEqual([1, paths]);
  });

  it('reports a gap after a snapshot was installed, and copies a large base', async () => {
    await start(3, { snapshotEveryEntries: 30, logKeepEntries: 0 });
    const id = follower();
    createAll(recorded, ['/before']);
    recorded.cluster.untilConverged();
    await source(id);
    await recorded.stop(id);
    const missed = createAll(recorded, numbered('/missed', 2), 530_000);
    createAll(recorded, numbered('/more', 40));
    await recorded.settle();
    await resume(id);
    await recorded.settle();
    createAll(recorded, ['/after']);
    recorded.cluster.untilConverged();
    const changes = await source(id);
    const [older, newer] = changes.ranges;
    expect([await pathsOf(changes, older), (await pathsOf(changes, newer)).at(-1)]).toEqual([['/before'], '/after']);
    expect(await znodesInBase(changes, newer?.first.zxid ?? 0)).toBeGreaterThan(25);
    const moments = await Moments.of(changes, { nowZxid: newer?.last.zxid ?? 0 });
    expect(await moments.zxidOf({ timeMs: (newer?.first.timeMs ?? 0) - 1 })).toBeNull();
    await expect(changes.blockOf(missed)).rejects.toMatchObject({ code: ErrorCode.COMPACTED });
    await expect(changesOf(changes, older && newer && { first: older.first, last: newer.last })).rejects.toMatchObject({
      code: ErrorCode.COMPACTED,
    });
  });

  it('deletes the history of another data directory', async () => {
    await start();
    createAll(recorded, numbered('/old', 5));
    await source();
    await recorded.stop(1);
    recorded.cluster.replaced(recorded.cluster.replica(1));
    await resume();
    createAll(recorded, ['/new']);
    const changes = await source();
    expect([changes.ranges.length, await pathsOf(changes)]).toEqual([1, ['/new']]);
  });

  it('deletes the history if it has been disabled', async () => {
    await start();
    createAll(recorded, ['/a']);
    await recorded.stop(1);
    recorded.limits = { ...recorded.limits, retentionMs: 0 };
    await resume();
    createAll(recorded, ['/b']);
    await recorded.settle();
    expect([...files('base'), ...files('changes'), recorded.segments(1).isEnabled]).toEqual([false]);
    expect(recorded.store(1).inactiveReason).toContain('--history-retention-ms');
  });
});

describe('faults', () => {
  it('deletes the history of a replica that has diverged', async () => {
    await start(3);
    const replica = recorded.cluster.replica(follower());
    (memberContextOf(replica.engine).tree as unknown as { state: { featureLevel: number } }).state.featureLevel += 1;
    // Replicas compare their states every 1,024 entries.
    const { client } = writer(recorded);
    for (const path of numbered('/n', 1_100)) client.add(create(path));
    client.flush();
    while (replica.fatal.length === 0) await recorded.settle(50);
    expect([replica.fatal[0], files('base', replica.id), files('changes', replica.id)]).toEqual([
      expect.stringContaining('diverged'),
      [],
      [],
    ]);
  });

  it('names a file that is corrupted or was deleted during a query', async () => {
    await start();
    const zxid = createAll(recorded, ['/a']);
    await source();
    await recorded.stop(1);
    const [base = '', file = ''] = [...files('base'), ...files('changes')];
    flipByte(base, 100);
    flipByte(file, 100);
    const changes = await openChangeSource(recorded.directory(1));
    await expect(znodesInBase(changes, zxid)).rejects.toThrow(/base-\d+ is corrupted/);
    await expect(changesOf(changes)).rejects.toThrow(/changes-\d+ is corrupted/);
    rmSync(file);
    await expect(changesOf(changes)).rejects.toThrow(/changes-\d+ was deleted/);
  });

  it('keeps accepting writes while the directory is unusable, and then begins a new range', async () => {
    await start();
    createAll(recorded, ['/a']);
    await source();
    rmSync(recorded.directory(1), { recursive: true });
    writeFileSync(recorded.directory(1), 'not a directory');
    await recorded.settle(8_000, 500);
    createAll(recorded, ['/b']);
    expect([recorded.store(1).inactiveReason, recorded.store(1).reclaimableBytes]).toEqual([expect.stringContaining('ENOTDIR'), 0]);
    rmSync(recorded.directory(1));
    while (recorded.store(1).inactiveReason !== '') await recorded.settle(500, 500);
    createAll(recorded, ['/c']);
    expect(await pathsOf(await source())).toEqual(['/c']);
    recorded.cluster.assertHealthy();
  });

  it('takes snapshots while the disk of the history hangs', async () => {
    await start(1, { snapshotEveryEntries: 20, logKeepEntries: 0 });
    // File operations make no progress while the virtual clock runs.
    createAll(recorded, numbered('/n', 30));
    const { snapshots } = recorded.cluster.replica(1).engine as unknown as { snapshots: { newest: unknown } };
    recorded.cluster.clock.run(500);
    expect(snapshots.newest).toBeNull();
    recorded.cluster.clock.run(600);
    expect(snapshots.newest).not.toBeNull();
  });
});
