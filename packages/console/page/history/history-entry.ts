import { DeletionBurst } from '@grove/diagnosis';
import type { Json } from '@grove/wire';
import { countText } from '../count-text';
import { formatCount } from '../human';
import { burstChangeOf } from '../json-mapping';
import { commonRootOf } from '../tree-relations';
import { TouchedRoots, type TouchedRoot } from './touched-roots';

/** An entry keeps this many of its changes for display, and counts the others. */
export const CHANGES_KEPT = 200;
/** The summary of an entry names at most this many roots. */
const ROOTS_NAMED = 3;

/** A change, and whether it was read with its data. */
export interface ListedChange extends Json.Change {
  readonly hasData: boolean;
}

/** A path in a summary, with the words before and after it. */
export type Phrase = readonly [before: string, path: string, after: string];

const verbs: Readonly<Record<Json.ChangeType, string>> = {
  CHANGE_TYPE_UNSPECIFIED: 'Changed',
  CHANGE_TYPE_CREATED: 'Created',
  CHANGE_TYPE_DELETED: 'Deleted',
  CHANGE_TYPE_DATA_CHANGED: 'Set data of',
  CHANGE_TYPE_ACL_CHANGED: 'Set ACL of',
  CHANGE_TYPE_SEQUENCE_ADVANCED: 'Advanced sequence counter of',
};

export function verbOf(type: Json.ChangeType): string {
  return verbs[type];
}

/**
 * One item of the History tab: the changes of one write, newest first. A recursive deletion is one entry even if it took several writes, as
 * it does for a large subtree or with ZooKeeper's clients, so that restoring the state before the entry undoes all of it.
 */
export class HistoryEntry {
  readonly kept: ListedChange[];
  /** Null unless the newest change deleted a znode that once had children. */
  readonly burst: DeletionBurst | null;
  oldest: ListedChange;
  count = 1;
  writes = 1;
  /** The root of the smallest subtree that contains all changes. */
  root: string;
  /** The type that all changes share, or null if they differ. */
  type: Json.ChangeType | null;
  /** True if `root` itself is one of the changed znodes. */
  private includesRoot = true;
  private readonly touched = new TouchedRoots();

  constructor(readonly newest: ListedChange) {
    this.kept = [newest];
    const hadChildren = (newest.before?.stat?.cversion ?? 0) !== 0;
    this.burst = newest.type === 'CHANGE_TYPE_DELETED' && hadChildren ? new DeletionBurst(burstChangeOf(newest)) : null;
    this.oldest = newest;
    this.root = newest.path;
    this.type = newest.type;
    this.touched.add(newest);
  }

  /** Adds an older change. */
  add(change: ListedChange): void {
    if (change.zxid !== this.oldest.zxid) this.writes += 1;
    const root = commonRootOf(this.root, change.path);
    this.includesRoot = change.path === root || (this.includesRoot && root === this.root);
    this.root = root;
    if (change.type !== this.type) this.type = null;
    if (this.kept.length < CHANGES_KEPT) this.kept.push(change);
    this.touched.add(change);
    this.oldest = change;
    this.count += 1;
  }

  /** The topmost paths that the entry changed. */
  get roots(): readonly TouchedRoot[] {
    return this.touched.list();
  }

  /** The phrases that describe the entry, to be joined with commas. */
  get summary(): readonly Phrase[] {
    const { type, count, root, roots } = this;
    const isStructural = type === 'CHANGE_TYPE_CREATED' || type === 'CHANGE_TYPE_DELETED';
    if (isStructural && this.includesRoot && count > 1) return [[verbOf(type), root, `and ${countText(count - 1, 'descendant')}`]];
    if (roots.length > ROOTS_NAMED)
      return [[isStructural ? `${verbOf(type)} ${countText(count, 'znode')} below` : `${formatCount(count)} changes in`, root, '']];
    // Deletions come first, so that a move reads from its source to its destination.
    const rankOf = (each: TouchedRoot): number => Number(each.type !== 'CHANGE_TYPE_DELETED');
    return [...roots]
      .sort((one, other) => rankOf(one) - rankOf(other))
      .map((each, at) => [verbOf(each.type).replace(/^./, (first) => (at === 0 ? first : first.toLowerCase())), each.path, '']);
  }
}

/** Adds the next older change to the entry that it belongs to. Returns false if there is none. */
export function addToEntries(entries: readonly HistoryEntry[], change: ListedChange): boolean {
  const burstChange = burstChangeOf(change);
  // Every burst must see the change, which may end it.
  const continued = entries.filter(({ burst }) => burst?.add(burstChange) === true);
  const entry = entries.find(({ oldest }) => oldest.zxid === change.zxid) ?? continued[0];
  entry?.add(change);
  return entry !== undefined;
}
