import type { Timeline } from '../format/timeline';
import { MissingObjectError, ObjectError, WrongIdentityError } from '../storage/object-storage';
import { periodsOf } from './catalog';
import type { Catalog, Period } from './catalog';
import { UnrecoverableError, newLoader, readState, wrongIdentity } from './past-state';
import type { ReadOptions } from './past-state';
import { readLogs } from './read-ahead';

export interface Verification {
  readonly objects: number;
  /** The periods that the intact objects cover. */
  readonly periods: readonly Period[];
  /** Describes every missing or damaged object. */
  readonly faults: readonly string[];
}

/** Reads and verifies every object of a timeline, and then replays its latest moment as a recovery would. */
export async function verifyTimeline(catalog: Catalog, options: ReadOptions): Promise<Verification> {
  const { timeline, snapshots, logs, head } = catalog;
  const objects = snapshots.length + logs.length;
  const faults = [...catalog.headFaults, ...catalog.missing.map(({ message }) => message)];
  const unusable = new Set<string>();
  let done = 0;
  let undecrypted = 0;
  const progress = (): void => options.onProgress(`verifying ${timeline.name}: ${done} of ${objects} objects`);
  const reject = async ({ key, index }: { readonly key: string; readonly index: number }, error: unknown): Promise<void> => {
    if (!(error instanceof ObjectError)) throw error;
    unusable.add(key);
    if (error instanceof WrongIdentityError) undecrypted += 1;
    if (!(error instanceof MissingObjectError && (await hasExpired(timeline, index)))) faults.push(error.message);
  };
  for (const snapshot of snapshots) {
    await timeline.loadSnapshot(snapshot, newLoader(options), progress).catch((error: unknown) => reject(snapshot, error));
    done += 1;
  }
  if (undecrypted > 0 && undecrypted === snapshots.length) return { objects, faults: [wrongIdentity(timeline.url)], periods: [] };
  for await (const [log, blocks] of readLogs(timeline, logs)) {
    if (blocks instanceof ObjectError) await reject(log, blocks);
    done += 1;
    progress();
  }
  if (faults.length === 0) {
    await readState(catalog, { type: 'latest' }, options).catch((error: unknown) => {
      if (!(error instanceof UnrecoverableError)) throw error;
      faults.push(error.message);
    });
  }
  const isUsable = ({ key }: { readonly key: string }): boolean => !unusable.has(key);
  return { objects, faults, periods: periodsOf(timeline, snapshots.filter(isUsable), logs.filter(isUsable), head).periods };
}

/** Returns true if retention has deleted the objects up to a zxid since they were listed. */
async function hasExpired(timeline: Timeline, index: number): Promise<boolean> {
  return index <= ((await timeline.snapshots())[0]?.index ?? -1);
}
