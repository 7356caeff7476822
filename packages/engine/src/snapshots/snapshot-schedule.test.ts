import { SkippedRanges } from '@grove/raft';
import type { SnapshotInfo } from '@grove/storage';
import { defaultEngineOptions } from '../defaults';
import type { Clock } from '../ports';
import { fakeContext } from '../testing/fake-context';
import { TestClient, create } from '../testing/test-client';
import { TestCluster } from '../testing/test-cluster';
import { SnapshotSchedule } from './snapshot-schedule';
import type { Snapshots } from './snapshots';

const MIB = 1024 * 1024;

/** A snapshot schedule with a fake clock, log position and disk, which records the snapshots taken. */
class Scheduled {
  nowMs = 0;
  index = 0;
  appliedBytes = 0;
  diskPressure: { freeBytes: number } | null = null;
  /** Size of the next snapshot. */
  bytes = MIB;
  readonly takenAt: number[] = [];
  readonly levels: number[] = [];
  kept = 3;
  readonly schedule: SnapshotSchedule;

  constructor(featureLevel = 1) {
    let newest: SnapshotInfo | null = null;
    const snapshots: Partial<Snapshots> = {
      isTaking: false,
      isStopped: false,
      take: (_tree, position, config, done) => {
        this.takenAt.push(this.nowMs);
        newest = { meta: { ...position, config }, digest: '', chunks: 1, bytes: this.bytes };
        done(null, null);
      },
      keep: (count) => {
        this.kept = count;
      },
    };
    Object.defineProperty(snapshots, 'newest', { get: () => newest });
    const clock: Partial<Clock> = { nowMs: () => this.nowMs };
    const context = fakeContext({
      snapshots,
      clock,
      startup: { recovered: { position: { index: 0 } } },
      tree: { featureLevel, imports: { phase: 'none' } },
      logStore: { noteLevel: (level: number) => this.levels.push(level) },
      raft: { distances: new SkippedRanges() },
      snapshotPace: {
        fits: true,
        everyEntries: defaultEngineOptions.snapshotEveryEntries,
        everyBytes: defaultEngineOptions.snapshotEveryBytes,
      },
    });
    const apply = () => ({
      position: { index: this.index, term: 1, chain: 1 },
      appliedIndex: this.index,
      appliedBytes: this.appliedBytes,
      isAtBlockEnd: true,
    });
    const disk = () => ({ isReached: this.diskPressure !== null, ...this.diskPressure });
    this.schedule = new SnapshotSchedule(Object.defineProperties(context, { apply: { get: apply }, disk: { get: disk } }));
    this.schedule.start();
  }

  /** Simulates `seconds` seconds. In each second, `entries` entries are applied, which takes `ms` milliseconds. */
  run(seconds: number, entries: number, ms: number): this {
    for (let second = 0; second < seconds; second += 1) {
      this.nowMs += 1_000;
      this.index += entries;
      this.schedule.onApplied(ms);
      this.schedule.checkSpace();
    }
    return this;
  }
}

test('takes a snapshot once replay would take a second, within a CPU budget of a tenth of a core', () => {
  // The schedule assumes that log replay at startup is less than half as fast as applying entries in normal operation.
  expect(new Scheduled().run(20, 1_000, 40).takenAt).toEqual([10_000, 20_000]);
  // Snapshots are taken at most once every 5 s.
  expect(new Scheduled().run(16, 1_000, 900).takenAt).toEqual([5_000, 10_000, 15_000]);
  // A 160 MiB snapshot costs about 2 s of CPU time.
  const large = new Scheduled();
  large.bytes = 160 * MIB;
  expect(large.run(50, 1_000, 500).takenAt).toEqual([5_000, 26_000, 47_000]);
});

test('always takes a snapshot at the entry and byte thresholds', () => {
  expect(new Scheduled().run(8, 50_000, 0).takenAt).toEqual([4_000, 8_000]);
  const long = new Scheduled().run(1, 1, 0);
  long.appliedBytes = defaultEngineOptions.snapshotEveryBytes;
  expect(long.run(2, 1, 0).takenAt).toEqual([2_000]);
});

test('under disk pressure, keeps only one snapshot, and takes a new one if that frees log space and fits on the disk', () => {
  const short = new Scheduled().run(10, 1, 40);
  expect(short.takenAt).toEqual([10_000]);
  short.diskPressure = { freeBytes: 100 * MIB };
  expect(short.run(2, 1, 0).takenAt).toHaveLength(1);
  expect(short.kept).toBe(1);
  short.appliedBytes = 3 * MIB;
  short.diskPressure = { freeBytes: MIB };
  expect(short.run(2, 1, 0).takenAt).toHaveLength(1);
  short.diskPressure = { freeBytes: 100 * MIB };
  expect(short.run(5, 1, 0).takenAt).toEqual([10_000, 15_000]);
  // Under disk pressure, another snapshot follows after 30 s, because the last one may still contain deleted data.
  expect(short.run(40, 1, 0).takenAt).toEqual([10_000, 15_000, 45_000]);
  expect(short.run(40, 0, 0).takenAt).toEqual([10_000, 15_000, 45_000, 75_000]);
  expect(short.run(40, 0, 0).takenAt).toHaveLength(4);
  short.diskPressure = null;
  short.run(1, 1, 0);
  expect(short.kept).toBe(3);
});

test('deletions shrink the log and the snapshots under disk pressure', () => {
  const cluster = TestCluster.started(1, { diskReserveBytes: 100 * MIB, logKeepEntries: 1 });
  const replica = cluster.replica(1);
  const client = new TestClient(cluster).open(1, 40_000);
  const bytes = (): number => [...replica.log.dump(), ...replica.snapshots.dump()].reduce((sum, { value }) => sum + value.length, 0);
  for (let n = 0; n < 8; n += 1) expect(client.do(create(`/large-${n}`, 'x'.repeat(MIB / 2))).code).toBe(0);
  expect(bytes()).toBeGreaterThan(4 * MIB);
  replica.freeBytes = 50 * MIB;
  cluster.clock.run(2_500);
  for (let n = 0; n < 8; n += 1) expect(client.do({ type: 'delete', path: `/large-${n}`, version: -1 }).code).toBe(0);
  cluster.clock.run(40_000);
  expect(bytes()).toBeLessThan(MIB);
  cluster.assertHealthy();
});

test("records a loaded state's feature level only if this version supports it", () => {
  const { featureLevel } = defaultEngineOptions;
  expect([new Scheduled(featureLevel).levels, new Scheduled(featureLevel + 1).levels]).toEqual([[featureLevel], []]);
});
