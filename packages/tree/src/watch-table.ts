import { parentOf } from '@grove/wire';
import { textBytes } from './memory/text-bytes';
import { EventType, RequestedValues, type ChangeRecord, type EventTypeNumber, type WatchKind, type WatchOptions } from './types';

type Emit<W> = (watcher: W, type: EventTypeNumber, path: string, requestedValues: number) => void;

const never = (): boolean => false;

/** Bit flags for the kinds of watch that one watcher has on one path. */
const KindBit = { data: 1, exists: 2, child: 4, persistent: 8, persistentRecursive: 16 } as const;
/** Masks of the watch kinds that report changes to the znode itself (OF_ZNODE) and to its children (OF_CHILDREN). */
const OF_ZNODE = KindBit.data | KindBit.exists | KindBit.persistent | KindBit.persistentRecursive;
const OF_CHILDREN = KindBit.child | KindBit.persistent;
const ONE_SHOT = KindBit.data | KindBit.exists | KindBit.child;
/** The one-shot watches on a znode that each kind of change triggers. */
const FIRED_BY = { created: KindBit.exists, dataChanged: KindBit.data | KindBit.exists, deleted: ONE_SHOT };
const KIND_MASK = 31;
/**
 * The options of the two persistent watch kinds are stored in the same word as the kind bits. Each kind has a 4-bit event type mask (0
 * means all types) and the `RequestedValues` bits.
 */
const OPTION_MASK = 63;
const REQUESTED_VALUES_SHIFT = 4;
const Shift = { persistent: 5, persistentRecursive: 11 } as const;
const PERSISTENT_OPTIONS = OPTION_MASK << Shift.persistent;
const RECURSIVE_OPTIONS = OPTION_MASK << Shift.persistentRecursive;
const ALL_TYPES = 15;

/**
 * Heap bytes used per watched path (excluding its characters) and per watcher on a path. The engine's watch-budget.test.ts checks these
 * estimates against actual heap usage.
 */
const PATH_BYTES = 260;
const WATCHER_ON_PATH_BYTES = 90;

/** The watchers of one path. The path string is stored once here and shared by all of its watchers. */
class PathWatchers<W> extends Map<W, number> {
  constructor(readonly path: string) {
    super();
  }
}

interface Watcher {
  readonly paths: Set<string>;
  watches: number;
}

/**
 * The watches of the clients connected to this replica, with ZooKeeper's semantics. Watches are not replicated.
 *
 * All watches of a (path, watcher) pair are stored as bits in one word, so a watcher gets one event even if a change triggers several of
 * its watches. A reverse index from watcher to paths makes the cost of a client's disconnect proportional to the number of that client's
 * watches.
 */
export class WatchTable<W> {
  /** Heap memory used by all watches. */
  bytes = 0;
  private readonly byPath = new Map<string, PathWatchers<W>>();
  private readonly byWatcher = new Map<W, Watcher>();
  private watches = 0;
  private watchesInZooKeeper = 0;
  /** Number of recursive watches. If it is 0, the ancestors of a changed path need not be checked. */
  private recursiveWatches = 0;
  /** Recipients of the current event, each with the combined `RequestedValues` bits of its triggered watches. */
  private readonly recipients = new Map<W, number>();
  /** Recipients of the event that reports the current change to the child watchers of the parent. */
  private readonly childRecipients = new Map<W, number>();
  /** Iterator over the watchers that have not yet been notified of the current change, or null if delivery is complete. */
  private delivery: MapIterator<[W, number]> | null = null;
  private childDelivery: MapIterator<[W, number]> | null = null;
  private type: EventTypeNumber = EventType.created;
  private path = '';
  private parent = '';

  /**
   * `onValuesRequested` is called when a watch that requests values is added, and `onWatchAdded` when any watch is added. If `isVisible`
   * returns false for a watcher and a change, the change neither triggers nor removes that watcher's watches.
   */
  constructor(
    private readonly onValuesRequested: () => void = () => undefined,
    private readonly onWatchAdded: () => void = () => undefined,
    private readonly isVisible: (watcher: W, path: string, type: EventTypeNumber) => boolean = () => true,
  ) {}

  get size(): number {
    return this.watches;
  }

  /**
   * The number of watches as ZooKeeper would count them. ZooKeeper keeps separate lists of data watches and child watches. A watcher counts
   * once per path in each list, and a persistent watch is in both lists.
   */
  get sizeInZooKeeper(): number {
    return this.watchesInZooKeeper;
  }

  /** Number of watchers with at least one watch. */
  get watchers(): number {
    return this.byWatcher.size;
  }

  /** Returns how much `bytes` would grow if the watcher added a watch on this path. */
  bytesToAdd(path: string, watcher: W): number {
    const watchers = this.byPath.get(path);
    if (watchers === undefined) return PATH_BYTES + textBytes(path) + WATCHER_ON_PATH_BYTES;
    return watchers.has(watcher) ? 0 : WATCHER_ON_PATH_BYTES;
  }

  /** Adds a watch. Adding a persistent watch again merges the old and new options. */
  add(kind: WatchKind, path: string, watcher: W, options?: WatchOptions): void {
    if (requestedValuesOf(options) !== 0) this.onValuesRequested();
    this.onWatchAdded();
    let watchers = this.byPath.get(path);
    if (watchers === undefined) {
      watchers = new PathWatchers(path);
      this.bytes += PATH_BYTES + textBytes(path);
      this.byPath.set(path, watchers);
    }
    const bits = watchers.get(watcher) ?? 0;
    if (bits === 0) {
      let known = this.byWatcher.get(watcher);
      if (known === undefined) {
        known = { paths: new Set(), watches: 0 };
        this.byWatcher.set(watcher, known);
      }
      known.paths.add(watchers.path);
      this.bytes += WATCHER_ON_PATH_BYTES;
    }
    const optionBits = kind === 'persistent' || kind === 'persistentRecursive' ? withOptions(bits, kind, options) : bits;
    this.setBits(path, watchers, watcher, bits, optionBits | KindBit[kind]);
  }

  /** Removes the watcher's watches of the given kinds (all kinds by default) from the path. Returns false if there was no such watch. */
  remove(path: string, watcher: W, kinds?: readonly WatchKind[]): boolean {
    const watchers = this.byPath.get(path);
    const bits = watchers?.get(watcher) ?? 0;
    const removedKinds = kinds?.reduce((mask, kind) => mask | KindBit[kind], 0) ?? KIND_MASK;
    if (watchers === undefined || (bits & removedKinds) === 0) {
      return false;
    }
    let left = bits & ~removedKinds;
    if ((left & KindBit.persistent) === 0) left &= ~PERSISTENT_OPTIONS;
    if ((left & KindBit.persistentRecursive) === 0) left &= ~RECURSIVE_OPTIONS;
    this.setBits(path, watchers, watcher, bits, left);
    return true;
  }

  removeWatcher(watcher: W): void {
    this.recipients.delete(watcher);
    this.childRecipients.delete(watcher);
    for (const path of this.byWatcher.get(watcher)?.paths ?? []) this.remove(path, watcher);
  }

  has(kind: WatchKind, path: string, watcher: W): boolean {
    return ((this.byPath.get(path)?.get(watcher) ?? 0) & KindBit[kind]) !== 0;
  }

  /**
   * Visits each (path, watcher) pair until `visit` returns false. `ofZnode` is false if the watcher watches only the znode's children, not
   * the znode itself.
   */
  forEach(visit: (path: string, watcher: W, ofZnode: boolean) => boolean): void {
    for (const [path, watchers] of this.byPath) {
      for (const [watcher, bits] of watchers) if (!visit(path, watcher, (bits & OF_ZNODE) !== 0)) return;
    }
  }

  /** Returns every watcher that has a watch. */
  allWatchers(): Iterable<W> {
    return this.byWatcher.keys();
  }

  /** Returns the watchers of the path and the recursive watchers of its ancestors. The same watcher may be returned more than once. */
  *watchersOf(path: string): Iterable<W> {
    yield* this.byPath.get(path)?.keys() ?? [];
    for (let at = path; this.recursiveWatches > 0 && at !== '/';) {
      at = parentOf(at);
      for (const [watcher, bits] of this.byPath.get(at) ?? []) if ((bits & KindBit.persistentRecursive) !== 0) yield watcher;
    }
  }

  /** Returns the number of watches that a watcher has. */
  countOf(watcher: W): number {
    return this.byWatcher.get(watcher)?.watches ?? 0;
  }

  /**
   * Emits the events for one change and removes the one-shot watches that fired. A watcher with both data and child watches gets a single
   * NodeDeleted. `requestedValues` combines the `RequestedValues` bits of all watches that fired.
   *
   * `shouldYield` is called after each watcher. If it returns true, delivery pauses and this method returns false. The caller must then
   * finish with `resumeDelivery` before passing another change.
   */
  onChange(change: ChangeRecord, emit: Emit<W>, shouldYield: () => boolean = never): boolean {
    const { path, kind } = change;
    if (this.watches === 0 || kind === 'aclChanged' || kind === 'sequenceAdvanced') return true;
    this.fire(path, FIRED_BY[kind], EventType[kind]);
    if (kind !== 'dataChanged') this.fireChildren(path);
    if (this.recipients.size > 0) this.delivery = this.recipients.entries();
    if (this.childRecipients.size > 0) this.childDelivery = this.childRecipients.entries();
    return this.resumeDelivery(emit, shouldYield);
  }

  /**
   * Resumes delivery, skipping watchers that were removed in the meantime. A watcher's events for one change are never split by a pause.
   */
  resumeDelivery(emit: Emit<W>, shouldYield: () => boolean = never): boolean {
    if (this.delivery !== null) {
      for (const [watcher, requestedValues] of this.delivery) {
        emit(watcher, this.type, this.path, requestedValues);
        const childRequestedValues = this.childRecipients.get(watcher);
        if (childRequestedValues !== undefined) {
          this.childRecipients.delete(watcher);
          emit(watcher, EventType.childrenChanged, this.parent, childRequestedValues);
        }
        if (shouldYield()) {
          return false;
        }
      }
      this.recipients.clear();
      this.delivery = null;
    }
    if (this.childDelivery !== null) {
      for (const [watcher, requestedValues] of this.childDelivery) {
        emit(watcher, EventType.childrenChanged, this.parent, requestedValues);
        if (shouldYield()) {
          return false;
        }
      }
      this.childRecipients.clear();
      this.childDelivery = null;
    }
    return true;
  }

  /** Discards the undelivered events of the current change. */
  cancelDelivery(): void {
    this.recipients.clear();
    this.childRecipients.clear();
    this.delivery = null;
    this.childDelivery = null;
  }

  /** Collects the recipients of the znode's own event: the watchers of the path and the recursive watchers of its ancestors. */
  private fire(path: string, oneShot: number, type: EventTypeNumber): void {
    this.type = type;
    this.path = path;
    this.fireAt(path, oneShot, KindBit.persistent | KindBit.persistentRecursive, type, this.recipients);
    for (let at = path; this.recursiveWatches > 0 && at !== '/';) {
      at = parentOf(at);
      this.fireAt(at, 0, KindBit.persistentRecursive, type, this.recipients);
    }
  }

  private fireChildren(path: string): void {
    this.parent = parentOf(path);
    this.fireAt(this.parent, KindBit.child, KindBit.persistent, EventType.childrenChanged, this.childRecipients);
  }

  /** Collects the watchers that have a watch of any of the given kinds on the path `at`, and removes their triggered one-shot watches. */
  private fireAt(at: string, oneShot: number, persistentKinds: number, type: EventTypeNumber, recipients: Map<W, number>): void {
    const watchers = this.byPath.get(at);
    if (watchers === undefined) {
      return;
    }
    for (const [watcher, bits] of watchers) {
      let fires = (bits & oneShot) !== 0;
      let requestedValues = 0;
      if ((bits & persistentKinds & KindBit.persistent) !== 0 && reports(bits >> Shift.persistent, type)) {
        fires = true;
        requestedValues |= (bits >> (Shift.persistent + REQUESTED_VALUES_SHIFT)) & 3;
      }
      if ((bits & persistentKinds & KindBit.persistentRecursive) !== 0 && reports(bits >> Shift.persistentRecursive, type)) {
        fires = true;
        requestedValues |= (bits >> (Shift.persistentRecursive + REQUESTED_VALUES_SHIFT)) & 3;
      }
      if (!fires || !this.isVisible(watcher, this.path, this.type)) {
        continue;
      }
      if ((bits & oneShot) !== 0) {
        this.setBits(at, watchers, watcher, bits, bits & ~oneShot);
      }
      recipients.set(watcher, (recipients.get(watcher) ?? 0) | requestedValues);
    }
  }

  private setBits(path: string, watchers: Map<W, number>, watcher: W, before: number, after: number): void {
    const more = bitCount(after & KIND_MASK) - bitCount(before & KIND_MASK);
    this.watches += more;
    this.watchesInZooKeeper += listsOf(after) - listsOf(before);
    const known = this.byWatcher.get(watcher);
    if (known !== undefined) {
      known.watches += more;
    }
    this.recursiveWatches += ((after & KindBit.persistentRecursive) - (before & KindBit.persistentRecursive)) / KindBit.persistentRecursive;
    if (after !== 0) {
      watchers.set(watcher, after);
      return;
    }
    watchers.delete(watcher);
    this.bytes -= WATCHER_ON_PATH_BYTES;
    if (watchers.size === 0) {
      this.bytes -= PATH_BYTES + textBytes(path);
      this.byPath.delete(path);
    }
    if (known !== undefined) {
      known.paths.delete(path);
      if (known.paths.size === 0) {
        this.byWatcher.delete(watcher);
      }
    }
  }
}

export function requestedValuesOf({ withData, withPreviousData }: Partial<Omit<WatchOptions, 'types'>> = {}): number {
  return (withData === true ? RequestedValues.data : 0) | (withPreviousData === true ? RequestedValues.previousData : 0);
}

/** Merges a watch's options into `bits`. An empty or missing type mask selects all event types. */
function withOptions(bits: number, kind: 'persistent' | 'persistentRecursive', options: WatchOptions | undefined): number {
  const shift = Shift[kind];
  const before = (bits >> shift) & OPTION_MASK;
  const isNew = (bits & KindBit[kind]) === 0;
  let types = ((options?.types ?? 0) >> 1) & ALL_TYPES;
  if (!isNew && types !== 0) types = (before & ALL_TYPES) === 0 ? 0 : types | (before & ALL_TYPES);
  const after = types | (((before >> REQUESTED_VALUES_SHIFT) | requestedValuesOf(options)) << REQUESTED_VALUES_SHIFT);
  return (bits & ~(OPTION_MASK << shift)) | (after << shift);
}

function reports(options: number, type: EventTypeNumber): boolean {
  const types = options & ALL_TYPES;
  return types === 0 || ((types >> (type - 1)) & 1) !== 0;
}

/** Returns how many of ZooKeeper's two watch lists (data watches and child watches) would contain the watches in `bits`. */
function listsOf(bits: number): number {
  return ((bits & OF_ZNODE) === 0 ? 0 : 1) + ((bits & OF_CHILDREN) === 0 ? 0 : 1);
}

function bitCount(bits: number): number {
  let count = 0;
  for (let remainingBits = bits; remainingBits !== 0; remainingBits &= remainingBits - 1) {
    count += 1;
  }
  return count;
}
