import { HEADS, LOGS, SNAPSHOTS, leadingNumber, type SnapshotObject } from '../format/object-names';
import type { Timeline } from '../format/timeline';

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
  for (const snapshot of snapshots.toReversed()) {
    if (kept >= SNAPSHOTS_KEPT_MIN && ageMs >= retentionMs) break;
    ageMs += Math.min(Math.max(0, (oldest ?? snapshot).timeMs - snapshot.timeMs), 2 * snapshotIntervalMs(retentionMs));
    oldest = snapshot;
    kept += 1;
  }
  return oldest;
}

/** Deletes expired and redundant objects. Snapshots go first, so that an interruption leaves no snapshot without its log. */
export async function prune(timeline: Timeline, retentionMs: number): Promise<void> {
  const snapshots = await timeline.snapshots();
  const oldest = oldestKept(snapshots, retentionMs);
  if (oldest === null) return;
  // Oldest first, so that an interruption leaves a suffix.
  for (const { key } of snapshots.slice(0, snapshots.indexOf(oldest))) await timeline.delete(key);
  // This also deletes the temporary files of interrupted uploads.
  await deleteBelow(timeline, SNAPSHOTS, oldest.index);
  await deleteBelow(timeline, LOGS, oldest.index + 1);
  const terms = (await Array.fromAsync(timeline.names(HEADS))).filter((name) => /^\d+\.json$/.test(name)).map(leadingNumber);
  await deleteBelow(timeline, HEADS, terms.at(-1) ?? 0);
  await deleteCovered(timeline, (snapshots.at(-2) ?? oldest).index);
}

/** Deletes the log objects that end after a zxid and lie within a longer one. */
export async function deleteCovered(timeline: Timeline, index: number): Promise<void> {
  const logs = (await timeline.logsAfter(index)).sort((one, other) => one.firstIndex - other.firstIndex || other.index - one.index);
  const covered: string[] = [];
  let cover = logs[0];
  for (const log of logs) {
    if (cover === undefined || log.index > cover.index) cover = log;
    else if (log.firstIndex > cover.firstIndex || log.index < cover.index) covered.push(log.key);
  }
  while (covered.length > 0) await deleteAll(timeline, covered.splice(0, CONCURRENT_DELETES));
}

async function deleteBelow(timeline: Timeline, directory: string, limit: number): Promise<void> {
  const keys: string[] = [];
  for await (const name of timeline.names(directory)) {
    if (leadingNumber(name) >= limit) break;
    if (leadingNumber(name) < limit) keys.push(directory + name);
    if (keys.length === CONCURRENT_DELETES) await deleteAll(timeline, keys.splice(0));
  }
  await deleteAll(timeline, keys);
}

async function deleteAll(timeline: Timeline, keys: readonly string[]): Promise<void> {
  await Promise.all(keys.map((key) => timeline.delete(key)));
}
