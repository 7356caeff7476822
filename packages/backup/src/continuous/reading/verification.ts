import { whyOutdated } from '../../index';
import { covers } from '../format/log-path';
import type { LogObject, SnapshotObject } from '../format/object-names';
import type { Timeline } from '../format/timeline';
import { MissingObjectError, ObjectError, WrongIdentityError } from '../storage/object-storage';
import { periodsOf, type Catalog, type Period } from './catalog';
import { UnrecoverableError, newLoader, readState, wrongIdentity, type ReadOptions } from './past-state';
import { readLogs } from './read-ahead';

export interface Verification {
  readonly objects: number;
  /** The periods that the intact objects cover. */
  readonly periods: readonly Period[];
  /** Describes every missing or damaged object. */
  readonly faults: readonly string[];
  /** Why the latest state is not what clients saw, or null. Its objects may still be intact. */
  readonly whyOutdated: string | null;
  /** The number of znodes in the latest state. Absent if that state cannot be read. */
  readonly znodes?: number;
}

/** Reads and verifies every object of a timeline, and then replays its latest moment as a recovery would. */
export async function verifyTimeline(catalog: Catalog, options: ReadOptions): Promise<Verification> {
  const { timeline, snapshots, head } = catalog;
  const objects = snapshots.length + catalog.logs.length;
  const faults = [...catalog.headFaults, ...catalog.missing.map(({ message }) => message)];
  const unusable = new Set<string>();
  let done = 0;
  let undecrypted = 0;
  const progress = (): void => options.onProgress(`verifying ${timeline.name}: ${done} of ${objects} objects`);
  const reject = async (object: SnapshotObject | LogObject, error: unknown): Promise<void> => {
    if (!(error instanceof ObjectError)) throw error;
    unusable.add(object.key);
    if (error instanceof WrongIdentityError) undecrypted += 1;
    if (!(error instanceof MissingObjectError && (await hasExpired(timeline, object)))) faults.push(error.message);
  };
  for (const snapshot of snapshots) {
    await timeline.loadSnapshot(snapshot, newLoader(options), progress).catch((error: unknown) => reject(snapshot, error));
    done += 1;
  }
  if (undecrypted > 0 && undecrypted === snapshots.length)
    return { objects, faults: [wrongIdentity(timeline.url)], periods: [], whyOutdated: null };
  // An object that was merged since the listing is verified through the object that has replaced it.
  const logs = [...catalog.logs];
  const isMerged = async (log: LogObject): Promise<boolean> => {
    const isCover = (other: LogObject): boolean => other.key !== log.key && !unusable.has(other.key) && covers(other, log);
    if (logs.some(isCover)) return true;
    const cover = (await timeline.logsAfter(log.index - 1)).find(isCover);
    if (cover !== undefined) logs.push(cover);
    return cover !== undefined;
  };
  for (let next = 0; next < logs.length;) {
    for await (const [log, blocks] of readLogs(timeline, logs.slice(next))) {
      if (blocks instanceof MissingObjectError && (await isMerged(log))) unusable.add(log.key);
      else if (blocks instanceof ObjectError) await reject(log, blocks);
      next += 1;
      done = Math.min(objects, done + 1);
      progress();
    }
  }
  logs.sort((one, other) => one.firstIndex - other.firstIndex);
  let latest: Pick<Verification, 'whyOutdated' | 'znodes'> = { whyOutdated: null };
  try {
    if (faults.length === 0) {
      const { tree } = await readState(catalog, { type: 'latest' }, { ...options, acceptsOutdated: true });
      latest = { whyOutdated: whyOutdated(tree), znodes: tree.znodeCount };
    }
  } catch (error) {
    if (!(error instanceof UnrecoverableError)) throw error;
    faults.push(error.message);
  }
  const isUsable = ({ key }: { readonly key: string }): boolean => !unusable.has(key);
  const { periods } = periodsOf(timeline, snapshots.filter(isUsable), logs.filter(isUsable), head);
  return { objects, faults, periods, ...latest };
}

/** Returns true if retention has deleted an object since it was listed. */
async function hasExpired(timeline: Timeline, object: SnapshotObject | LogObject): Promise<boolean> {
  const [oldest] = await timeline.snapshots();
  return oldest !== undefined && ('firstIndex' in object ? object.index <= oldest.index : object.key < oldest.key);
}
