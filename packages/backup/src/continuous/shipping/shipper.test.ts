import { setImmediate } from 'node:timers/promises';
import { timelineName } from '../format/object-names';
import { Timeline } from '../format/timeline';
import { memoryStorage } from '../storage/memory-storage.testkit';
import { Shipper } from './shipper';
import type { ShippingSource } from './shipping-source';

const CLUSTER_ID = '00000000-0000-0000-0000-000000000000';
const GAP = 'the continuous backup has a gap, because the log was compacted before it could be stored';

interface ReplicaState {
  term: number;
  leaderTerm: number;
  appliedIndex: number;
  /** The log has the blocks after this index. */
  logStart: number;
}

/** A backup that the leader of term 1 has stored up to zxid 10. */
class Backup {
  nowMs = 0;
  /** The warnings and failures of all shippers. */
  readonly problems: unknown[] = [];
  private readonly storage = memoryStorage();
  private readonly timeline = new Timeline(this.storage, timelineName(CLUSTER_ID, ''), null);

  static async start(): Promise<Backup> {
    const backup = new Backup();
    const state = { term: 1, leaderTerm: 1, appliedIndex: 1, logStart: 0 };
    const leader = backup.shipperOf(state);
    await leader.ship();
    while ((await backup.timeline.snapshots()).length === 0) await setImmediate();
    state.appliedIndex = 10;
    await leader.ship();
    return backup;
  }

  shipperOf(state: ReplicaState, onPause = (): void => undefined): Shipper {
    const ids = { clusterId: CLUSTER_ID, lineageId: '', sequenceFloor: 0, purgeWaitsFor: 0 };
    const header = { cluster: '', clusterUuid: CLUSTER_ID, clusterId: '', earlierClusterIds: [], members: [], digest: '', featureLevel: 5 };
    const end = () => ({ index: state.appliedIndex, chain: 0 });
    const source: ShippingSource = {
      status: () => Promise.resolve({ ...ids, ...state, lastTimeMs: this.nowMs, clusterTimeMs: this.nowMs }),
      catchUp: () => Promise.resolve(true),
      confirmStored: () => Promise.resolve(),
      readLog: ({ index }) =>
        Promise.resolve(
          index < state.logStart ? { type: 'compacted' } : { type: 'blocks', blocks: [new Uint8Array(1)], end: end(), timeMs: this.nowMs },
        ),
      openSnapshot: () =>
        Promise.resolve({
          position: end(),
          chunks: 0,
          header: { ...header, zxid: state.appliedIndex, timeMs: this.nowMs, znodes: 0, sessions: 0 },
        }),
      readChunk: () => Promise.resolve(new Uint8Array(0)),
      closeSnapshot: () => Promise.resolve(),
    };
    return new Shipper(this.storage, null, {
      source,
      events: {
        onComplete: () => undefined,
        onFailure: (error) => this.problems.push(error),
        log: (level, message) => level === 'warn' && this.problems.push(message),
      },
      retentionMs: 7 * 86_400_000,
      recipients: [],
      version: '',
      nowMs: () => this.nowMs,
      pause: (ms) => {
        this.nowMs += ms;
        onPause();
        return Promise.resolve();
      },
    });
  }

  async storedRanges(): Promise<number[][]> {
    return (await this.timeline.logsAfter(0)).map(({ firstIndex, index }) => [firstIndex, index]);
  }
}

describe('if a replica that has caught up from a snapshot becomes the leader', () => {
  const newLeader = { term: 2, leaderTerm: 2, appliedIndex: 30, logStart: 20 };

  test('a follower stores the log that the leader lacks, and the backup has no gap', async () => {
    const backup = await Backup.start();
    const leader = backup.shipperOf(newLeader);
    await leader.ship();
    const state = { term: 1, leaderTerm: 0, appliedIndex: 20, logStart: 0 };
    const follower: Shipper = backup.shipperOf(state, () => {
      state.term = 2;
      if (backup.nowMs >= 3_000) follower.stop();
    });
    await follower.run(2_000);
    backup.nowMs = 5_000;
    await leader.ship();
    expect(backup.problems).toEqual([]);
    expect(await backup.storedRanges()).toEqual([
      [2, 10],
      [11, 20],
      [21, 30],
    ]);
  });

  test('the leader reports a gap after it has waited 4 s for a follower', async () => {
    const backup = await Backup.start();
    const leader = backup.shipperOf(newLeader);
    for (backup.nowMs = 0; backup.nowMs < 4_000; backup.nowMs += 1_000) await leader.ship();
    expect(backup.problems).toEqual([]);
    await leader.ship();
    expect(backup.problems).toEqual([GAP]);
  });
});
