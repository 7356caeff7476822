import { HEADS, LOGS, SNAPSHOTS, leadingNumber } from '../format/object-names';
import type { SnapshotObject } from '../format/object-names';
import type { Timeline } from '../format/timeline';
import { collect } from '../storage/object-storage';

const SNAPSHOT_INTERVAL_MS_MAX = 6 * 3_600_000;
/** If the newest snapshot is corrupted, the one before it and the log still reach the newest moment. */
const SNAPSHOTS_KEPT_MIN = 2;
const CONCURRENT_DELETES = 8;

export function snapshotIntervalMs(retentionMs: number): number {
  return Math.min(SNAPSHOT_INTERVAL_MS_MAX, retentionMs / 4);
}

/**
 * Returns the oldest snapshot to keep. A snapshot's age is the sum of the times between the later snapshots, each limited to twice the
 * snapshot interval. The current time is not used, and a jump of the clock counts as one such step.
 */
export function oldestKept(snapshots: readonly SnapshotObject[], retentionMs: number): SnapshotObject | null {
  let ageMs = 0;
  let oldest: SnapshotObject | null = null;
  let kept = 0;
  for (const snapshot of [...snapshots].reverse()) {
    if (snapshot.index === oldest?.index) continue;
    if (kept >= SNAPSHOTS_KEPT_MIN && ageMs >= retentionMs) break;
    ageMs += Math.min(Math.max(0, (oldest ?? snapshot).timeMs - snapshot.timeMs), 2 * snapshotIntervalMs(retentionMs));
    oldest = snapshot;
    kept += 1;
  }
  return oldest;
}

/** Deletes expired objects. Snapshots go first, so that an interruption leaves no snapshot without its log. */
export async function prune(timeline: Timeline, retentionMs: number): Promise<void> {
  const oldest = oldestKept(await timeline.snapshots(), retentionMs);
  if (oldest === null) return;
  await deleteBelow(timeline, SNAPSHOTS, oldest.index);
  await deleteBelow(timeline, LOGS, oldest.index + 1);
  const terms = (await collect(timeline.names(HEADS))).filter((name) => /^\d+\.json$/.test(name)).map(leadingNumber);
  await deleteBelow(timeline, HEADS, terms.at(-1) ?? 0);
}

async function deleteBelow(timeline: Timeline, directory: string, limit: number): Promise<void> {
  const keys: string[] = [];
  const deleteAll = (): Promise<unknown> => Promise.all(keys.splice(0).map((key) => timeline.delete(key)));
  for await (const name of timeline.names(directory)) {
    if (leadingNumber(name) >= limit) break;
    if (leadingNumber(name) < limit) keys.push(directory + name);
    if (keys.length === CONCURRENT_DELETES) await deleteAll();
  }
  await deleteAll();
}
