import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { create } from '@grove/engine/testing/test-client';
import { createAll, pathsOf, writer } from './recorded-changes.testkit';
import { RecordedCluster } from './recorded-cluster.testkit';

const MIB = 1024 * 1024;
const RETENTION_MS = 60_000;
const DAY_MS = 86_400_000;

let recorded: RecordedCluster;
afterEach(() => recorded.close());

function files(): string[] {
  return readdirSync(recorded.directory(1)).map((name) => join(recorded.directory(1), name));
}

function firstZxid(): number {
  return recorded.store(1).ranges[0]?.first.zxid ?? Infinity;
}

function pass(durationMs: number): Promise<void> {
  return recorded.settle(durationMs, 1_000);
}

describe('retention by age', () => {
  it('keeps a state for the retention period and then deletes it, also on an idle cluster', async () => {
    recorded = await RecordedCluster.start(1, {}, 1, { retentionMs: RETENTION_MS });
    const session = writer(recorded);
    const zxid = session.write(create('/a', 'secret'));
    await pass(20_000);
    session.write({ type: 'delete', path: '/a', version: null });
    const holdsData = (): boolean => files().some((path) => readFileSync(path).includes('secret'));
    await pass(RETENTION_MS - 1_000);
    expect([firstZxid() <= zxid, holdsData()]).toEqual([true, true]);
    await pass(RETENTION_MS / 4 + 2_000);
    expect([firstZxid() > zxid, holdsData(), recorded.store(1).ranges.length]).toEqual([true, false, 1]);
    expect(recorded.segments(1).droppedBefore).toBe(firstZxid() + 1);
  });

  it.each([30 * DAY_MS, -30 * DAY_MS])('counts running time across a restart, although the clock jumps by %i ms', async (jumpMs) => {
    recorded = await RecordedCluster.start(1, {}, 1, { retentionMs: RETENTION_MS });
    const zxid = createAll(recorded, ['/a', '/b']) - 1;
    await pass(40_000);
    recorded.cluster.replica(1).wallOffsetMs = jumpMs;
    await recorded.restart(1);
    await pass(15_000);
    expect(firstZxid()).toBeLessThanOrEqual(zxid);
    await pass(25_000);
    expect(firstZxid()).toBeGreaterThan(zxid);
  });
});

describe('retention by size', () => {
  it('deletes the oldest changes without a gap', async () => {
    recorded = await RecordedCluster.start(1, { historyMaxBytes: 1_000 }, 1, { maxBytes: MIB });
    const session = writer(recorded);
    const path = `/${'p'.repeat(16_000)}`;
    const created = session.write(create(path));
    const part = { type: 'setData', path, data: new Uint8Array(1), version: null } as const;
    for (let round = 0; round < 6; round += 1) {
      session.write({ type: 'multi', parts: Array.from({ length: 12 }, () => part) });
      await recorded.source(1);
      await recorded.settle(600, 300);
      const bytes = files().reduce((sum, file) => sum + (file.endsWith('state') ? 0 : statSync(file).size), 0);
      expect([bytes <= MIB, recorded.store(1).bytes, recorded.store(1).ranges.length]).toEqual([true, bytes, 1]);
    }
    expect(firstZxid()).toBeGreaterThan(created);
    expect((await pathsOf((await recorded.source(1)).changes)).length).toBeGreaterThan(30);
  });

  it('counts the retained log segments, and starts again if one base and its changes exceed the limit', async () => {
    recorded = await RecordedCluster.start(1, {}, 1, { maxBytes: MIB });
    const zxid = createAll(recorded, ['/a']);
    await recorded.settle();
    recorded.segments(1).size = MIB;
    await recorded.settle(500);
    expect([firstZxid(), recorded.segments(1).size, recorded.segments(1).isEnabled]).toEqual([zxid, 0, true]);
  });

  it('records nothing if a snapshot does not fit, and says so', async () => {
    recorded = await RecordedCluster.start(1, { snapshotEveryBytes: MIB }, 1, { maxBytes: MIB });
    createAll(recorded, ['/a', '/b', '/c'], 400_000);
    await recorded.settle();
    recorded.segments(1).size = 1.2 * MIB;
    await recorded.settle(1_000);
    expect([recorded.store(1).bytes, recorded.store(1).inactiveReason]).toEqual([0, expect.stringContaining('--history-disk-max-bytes')]);
  });
});

describe('disk pressure', () => {
  const diskReserveBytes = 100 * MIB;

  it.each([
    ['approaches the reserve', 150 * MIB],
    ['is below the reserve only because of the history', 50 * MIB],
  ])('deletes the history and keeps accepting writes if free space %s', async (_name, freeBytes) => {
    recorded = await RecordedCluster.start(1, { diskReserveBytes });
    const replica = recorded.cluster.replica(1);
    const segments = recorded.segments(1);
    createAll(recorded, ['/a']);
    await recorded.settle();
    segments.size = 55 * MIB;
    // A disk on which deleting the history frees space.
    Object.defineProperty(replica, 'freeBytes', { configurable: true, get: () => freeBytes + 55 * MIB - segments.size });
    // Both free-space monitors measure before any file is deleted.
    recorded.cluster.clock.run(2_500);
    await recorded.settle(3_000, 250);
    createAll(recorded, ['/b']);
    expect([recorded.store(1).bytes, recorded.store(1).inactiveReason]).toEqual([0, expect.stringContaining('free disk space is low')]);
    expect(replica.logLines.join()).not.toContain('below the reserved minimum');

    Object.defineProperty(replica, 'freeBytes', { value: 1_000 * MIB });
    await recorded.settle(1_000);
    createAll(recorded, ['/c']);
    expect(await pathsOf((await recorded.source(1)).changes)).toEqual(['/c']);
  });
});
