import { EventType, Wanted, type ChangeRecord, type EventTypeNumber, type WatchKind, type WatchOptions, type WatchTableApi } from './types';

type Emit<W> = (watcher: W, type: EventTypeNumber, path: string, wanted: number) => void;

const never = (): boolean => false;

/** Bit flags for the kinds of watch that one watcher has on one path. */
const Bit = { data: 1, exists: 2, child: 4, persistent: 8, persistentRecursive: 16 } as const;
/** The kinds that report on the znode itself, and those that report on its children. */
const OF_ZNODE = Bit.data | Bit.exists | Bit.persistent | Bit.persistentRecursive;
const OF_CHILDREN = Bit.child | Bit.persistent;
const ONE_SHOT = Bit.data | Bit.exists | Bit.child;
const KIND_MASK = 31;
/**
 * The options of the two persistent kinds share the word with the kind bits. Each has a 4-bit event type mask (0 means all types) and the
 * `RequestedValues` bits.
 */
const OPTION_MASK = 63;
const WANTED_SHIFT = 4;
const Shift = { persistent: 5, persistentRecursive: 11 } as const;
const PERSISTENT_OPTIONS = OPTION_MASK << Shift.persistent;
const RECURSIVE_OPTIONS = OPTION_MASK << Shift.persistentRecursive;
const ALL_TYPES = 15;

/**
 * Heap bytes per watched path (excluding its characters) and per watcher on a path. The engine's watch-budget.test.ts checks these against
 * the actual heap.
 */
const PATH_BYTES = 260;
const WATCHER_ON_PATH_BYTES = 90;
const NON_ASCII = /[\u0080-\uffff]/;

/** Returns the heap bytes of the characters of a flat string. */
export function textBytes(text: string): number {
  return NON_ASCII.test(text) ? 2 * text.length : text.length;
}

/** The watchers of one path. All of them share this copy of the path. */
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
 * The watches of the clients connected to this replica, with ZooKeeper's semantics. Not replicated.
 *
 * Each (path, watcher) pair has one word of bits, so a watcher gets one event even if a change triggers several of its watches. A reverse
 * index from watcher to paths makes the cost of a disconnect proportional to that client's own watches.
 */
export class WatchTable<W> implements WatchTableApi<W> {
  bytes = 0;
  private readonly byPath = new Map<string, PathWatchers<W>>();
  private readonly byWatcher = new Map<W, Watcher>();
  private watches = 0;
  private watchesInZooKeeper = 0;
  /** Ancestors are checked only while this is nonzero. */
  private recursiveWatches = 0;
  /** Recipients of the current event, each with the combined `RequestedValues` bits of its triggered watches. */
  private readonly told = new Map<W, number>();
  /** Recipients of the corresponding child event on the parent. */
  private readonly toldOfChildren = new Map<W, number>();
  /** Delivery position for the current change, or null if delivery is complete. */
  private telling: MapIterator<[W, number]> | null = null;
  private tellingOfChildren: MapIterator<[W, number]> | null = null;
  private type: EventTypeNumber = EventType.created;
  private path = '';
  private parent = '';

  /**
   * `onValuesRequested` is called when a watch that requests values is added, and `onWatchAdded` when any watch is added. If `isVisible`
   * returns false, the change neither triggers nor removes that watcher's watches.
   */
  constructor(
    private readonly valuesWanted: () => void = () => undefined,
    private readonly came: () => void = () => undefined,
    private readonly sees: (watcher: W, path: string, type: EventTypeNumber) => boolean = () => true,
  ) {}

  get size(): number {
    return this.watches;
  }

  /**
   * ZooKeeper keeps separate lists of data watches and child watches. A watcher counts once per path in each list, and a persistent watch
   * is in both.
   */
  get sizeInZooKeeper(): number {
    return this.watchesInZooKeeper;
  }

  get watchers(): number {
    return this.byWatcher.size;
  }

  bytesToAdd(path: string, watcher: W): number {
    const watchers = this.byPath.get(path);
    if (watchers === undefined) return PATH_BYTES + textBytes(path) + WATCHER_ON_PATH_BYTES;
    return watchers.has(watcher) ? 0 : WATCHER_ON_PATH_BYTES;
  }

  add(kind: WatchKind, path: string, watcher: W, options?: WatchOptions): void {
    if (options?.withData === true || options?.withPreviousData === true) this.valuesWanted();
    this.came();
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
    this.setBits(path, watchers, watcher, bits, optionBits | Bit[kind]);
  }

  remove(path: string, watcher: W, kinds?: readonly WatchKind[]): boolean {
    const watchers = this.byPath.get(path);
    const bits = watchers?.get(watcher) ?? 0;
    let gone = KIND_MASK;
    if (kinds !== undefined) {
      gone = 0;
      for (const kind of kinds) gone |= Bit[kind];
    }
    if (watchers === undefined || (bits & gone) === 0) {
      return false;
    }
    let left = bits & ~gone;
    if ((left & Bit.persistent) === 0) left &= ~PERSISTENT_OPTIONS;
    if ((left & Bit.persistentRecursive) === 0) left &= ~RECURSIVE_OPTIONS;
    this.setBits(path, watchers, watcher, bits, left);
    return true;
  }

  removeWatcher(watcher: W): void {
    this.told.delete(watcher);
    this.toldOfChildren.delete(watcher);
    const known = this.byWatcher.get(watcher);
    if (known !== undefined) {
      for (const path of known.paths) {
        this.remove(path, watcher);
      }
    }
  }

  has(kind: WatchKind, path: string, watcher: W): boolean {
    return ((this.byPath.get(path)?.get(watcher) ?? 0) & Bit[kind]) !== 0;
  }

  forEach(visit: (path: string, watcher: W, ofZnode: boolean) => boolean): void {
    for (const [path, watchers] of this.byPath) {
      for (const [watcher, bits] of watchers) if (!visit(path, watcher, (bits & OF_ZNODE) !== 0)) return;
    }
  }

  /** Returns every watcher that has a watch. */
  allWatchers(): Iterable<W> {
    return this.byWatcher.keys();
  }

  /** Returns the watchers of the path and the recursive watchers of its ancestors. A watcher may repeat. */
  *watchersOf(path: string): Iterable<W> {
    yield* this.byPath.get(path)?.keys() ?? [];
    for (let at = path; this.recursiveWatches > 0 && at !== '/';) {
      at = at.slice(0, Math.max(1, at.lastIndexOf('/')));
      for (const [watcher, bits] of this.byPath.get(at) ?? []) if ((bits & Bit.persistentRecursive) !== 0) yield watcher;
    }
  }

  countOf(watcher: W): number {
    return this.byWatcher.get(watcher)?.watches ?? 0;
  }

  onChange(change: ChangeRecord, emit: Emit<W>, isSpent: () => boolean = never): boolean {
    if (this.watches === 0) {
      return true;
    }
    const { path } = change;
    switch (change.kind) {
      case 'created':
        this.fire(path, Bit.exists, EventType.created);
        this.fireChildren(path);
        break;
      case 'dataChanged':
        this.fire(path, Bit.data | Bit.exists, EventType.dataChanged);
        break;
      case 'deleted':
        this.fire(path, ONE_SHOT, EventType.deleted);
        this.fireChildren(path);
        break;
      case 'aclChanged':
        return true;
    }
    if (this.told.size > 0) {
      this.telling = this.told.entries();
    }
    if (this.toldOfChildren.size > 0) {
      this.tellingOfChildren = this.toldOfChildren.entries();
    }
    return this.goOn(emit, isSpent);
  }

  /**
   * Resumes delivery, skipping watchers that were removed in the meantime. A watcher's events for one change are never split by a pause.
   */
  goOn(emit: Emit<W>, isSpent: () => boolean = never): boolean {
    if (this.telling !== null) {
      for (const [watcher, wanted] of this.telling) {
        emit(watcher, this.type, this.path, wanted);
        const wantedOfChildren = this.toldOfChildren.get(watcher);
        if (wantedOfChildren !== undefined) {
          this.toldOfChildren.delete(watcher);
          emit(watcher, EventType.childrenChanged, this.parent, wantedOfChildren);
        }
        if (isSpent()) {
          return false;
        }
      }
      this.told.clear();
      this.telling = null;
    }
    if (this.tellingOfChildren !== null) {
      for (const [watcher, wanted] of this.tellingOfChildren) {
        emit(watcher, EventType.childrenChanged, this.parent, wanted);
        if (isSpent()) {
          return false;
        }
      }
      this.toldOfChildren.clear();
      this.tellingOfChildren = null;
    }
    return true;
  }

  /** Discards the undelivered events of the current change. */
  forgetTold(): void {
    this.told.clear();
    this.toldOfChildren.clear();
    this.telling = null;
    this.tellingOfChildren = null;
  }

  /** Collects the recipients of the znode's own event: the watchers of the path and the recursive watchers of its ancestors. */
  private fire(path: string, oneShot: number, type: EventTypeNumber): void {
    this.type = type;
    this.path = path;
    this.fireAt(path, oneShot, Bit.persistent | Bit.persistentRecursive, type, this.told);
    if (this.recursiveWatches > 0) {
      for (let end = path.length; end > 1;) {
        end = path.lastIndexOf('/', end - 1);
        const ancestor = end <= 0 ? '/' : path.slice(0, end);
        this.fireAt(ancestor, 0, Bit.persistentRecursive, type, this.told);
        if (end <= 0) {
          break;
        }
      }
    }
  }

  private fireChildren(path: string): void {
    const slash = path.lastIndexOf('/');
    this.parent = slash <= 0 ? '/' : path.slice(0, slash);
    this.fireAt(this.parent, Bit.child, Bit.persistent, EventType.childrenChanged, this.toldOfChildren);
  }

  /** Collects the watchers on `at` that have any of the given kinds, and removes their triggered one-shot watches. */
  private fireAt(at: string, oneShot: number, lasting: number, type: EventTypeNumber, told: Map<W, number>): void {
    const watchers = this.byPath.get(at);
    if (watchers === undefined) {
      return;
    }
    for (const [watcher, bits] of watchers) {
      let fires = (bits & oneShot) !== 0;
      let wanted = 0;
      if ((bits & lasting & Bit.persistent) !== 0 && reports(bits >> Shift.persistent, type)) {
        fires = true;
        wanted |= (bits >> (Shift.persistent + WANTED_SHIFT)) & 3;
      }
      if ((bits & lasting & Bit.persistentRecursive) !== 0 && reports(bits >> Shift.persistentRecursive, type)) {
        fires = true;
        wanted |= (bits >> (Shift.persistentRecursive + WANTED_SHIFT)) & 3;
      }
      if (!fires || !this.sees(watcher, this.path, this.type)) {
        continue;
      }
      if ((bits & oneShot) !== 0) {
        this.setBits(at, watchers, watcher, bits, bits & ~oneShot);
      }
      told.set(watcher, (told.get(watcher) ?? 0) | wanted);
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
    this.recursiveWatches += ((after & Bit.persistentRecursive) - (before & Bit.persistentRecursive)) / Bit.persistentRecursive;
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

/** Merges a watch's options into `bits`. An empty or missing type mask selects all event types. */
function withOptions(bits: number, kind: 'persistent' | 'persistentRecursive', options: WatchOptions | undefined): number {
  const shift = Shift[kind];
  const before = (bits >> shift) & OPTION_MASK;
  const isNew = (bits & Bit[kind]) === 0;
  const wanted = (options?.withData === true ? Wanted.data : 0) | (options?.withPreviousData === true ? Wanted.previousData : 0);
  let types = ((options?.types ?? 0) >> 1) & ALL_TYPES;
  if (!isNew && types !== 0) types = (before & ALL_TYPES) === 0 ? 0 : types | (before & ALL_TYPES);
  const after = types | (((before >> WANTED_SHIFT) | wanted) << WANTED_SHIFT);
  return (bits & ~(OPTION_MASK << shift)) | (after << shift);
}

function reports(options: number, type: EventTypeNumber): boolean {
  const types = options & ALL_TYPES;
  return types === 0 || ((types >> (type - 1)) & 1) !== 0;
}

/** Returns how many of ZooKeeper's two watch lists would contain these watches. */
function listsOf(bits: number): number {
  return ((bits & OF_ZNODE) === 0 ? 0 : 1) + ((bits & OF_CHILDREN) === 0 ? 0 : 1);
}

function bitCount(bits: number): number {
  let count = 0;
  for (let rest = bits; rest !== 0; rest &= rest - 1) {
    count += 1;
  }
  return count;
}
