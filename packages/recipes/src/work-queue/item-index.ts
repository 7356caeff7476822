import type { DiagnosisApi } from '@grove/engine';
import type { Stat } from '@grove/wire';
import { Heap } from '../heap';
import type { Index } from '../live-index';
import { ITEM_NAME, decodeAttempts, type Attempts, type Layout } from './layout';

/** A backoff that begins further in the future was recorded by a leader whose clock was ahead, and is ignored. */
const CLOCK_SKEW_MS_MAX = 60_000;

/** What is known about one name, in `delayed` or else in `entries`, `taken` and `attempts`. */
export interface Item {
  readonly name: string;
  readonly isDelayed: boolean;
  readonly priority: number;
  readonly sequence: number;
  /** 0 if the item's znode does not exist. */
  czxid: number;
  /** The cluster time from which the first attempt may start. */
  readyMs: number;
  /** The cluster time until which this replica passes over the item, because a worker could not read it. */
  skippedUntilMs: number;
  isTaken: boolean;
  /** True while a call on this replica tries to claim the item. */
  isReserved: boolean;
  record: (Attempts & Pick<Stat, 'czxid' | 'mzxid' | 'version'> & { readonly readyMs: number }) | null;
  position: number;
}

/** Returns the item's attempt record, unless that belongs to an earlier item with the same name. */
export function recordOf({ record, czxid }: Item): Item['record'] {
  return record !== null && record.czxid > czxid ? record : null;
}

const readyMsOf = (item: Item): number => Math.max(item.skippedUntilMs, recordOf(item)?.readyMs ?? (item.isDelayed ? item.readyMs : 0));
const bySequence = (one: Item, other: Item): number => (one.sequence - other.sequence) | 0;
const byPriority = (one: Item, other: Item): number => one.priority - other.priority;
const byReadiness = (one: Item, other: Item): number => readyMsOf(one) - readyMsOf(other) || bySequence(one, other);

/** Orders the items of a queue, so that choosing the next one takes logarithmic time. */
export class ItemIndex implements Index {
  readonly directories: readonly string[];
  /** The items that have an attempt record but no znode, for example because kazoo has consumed them. */
  readonly orphans = new Set<Item>();
  private readonly items = new Map<string, Item>();
  private readonly untried = new Heap<Item>((one, other) => byPriority(one, other) || bySequence(one, other));
  /** The delayed items and the retries whose time has not come. */
  private readonly pending = new Heap<Item>(byReadiness);
  private readonly due = new Heap<Item>((one, other) => byPriority(one, other) || byReadiness(one, other));
  private readonly retries = new Heap<Item>((one, other) => (one.record?.mzxid ?? 0) - (other.record?.mzxid ?? 0));
  /** The zxid of the latest retry, on any replica. */
  private retryZxid = 0;

  constructor(
    private readonly tree: DiagnosisApi,
    private readonly layout: Layout,
  ) {
    this.directories = [layout.taken, layout.attempts, layout.entries, layout.delayed];
  }

  apply(directory: string, name: string, stat: Stat | null): void {
    const [isItem, priority, delayMs = 0, sequence] = ITEM_NAME.exec(name) ?? [];
    if (isItem === undefined) return;
    const isDelayed = directory === this.layout.delayed;
    const item = this.items.get(keyOf({ name, isDelayed })) ?? newItem(name, isDelayed, Number(priority), Number(sequence));
    this.unlist(item);
    if (directory === this.layout.taken) item.isTaken = stat !== null;
    else if (directory === this.layout.attempts) {
      item.record = stat && this.readRecord(name, stat);
      if (item.record !== null && item.record.count > 1) this.retryZxid = Math.max(this.retryZxid, item.record.mzxid);
    } else {
      item.czxid = stat?.czxid ?? 0;
      item.readyMs = (stat?.ctimeMs ?? 0) + Number(delayMs);
    }
    this.list(item);
  }

  wakeInMs(): number {
    const { first } = this.pending;
    return first === undefined ? Infinity : readyMsOf(first) - this.tree.clusterTimeMs();
  }

  /**
   * Chooses the next item, which no other call on this replica gets until `unreserve`. Backoff alone would not keep failing items from
   * starving the others, because an attempt can take longer than the backoff. One new item therefore goes before each retry.
   *
   * `skip` passes over that many items of the same priority, for a caller that keeps losing them to a faster replica.
   */
  reserve(skip: number): Item | undefined {
    const nowMs = this.tree.clusterTimeMs();
    for (let item = this.pending.first; item !== undefined && readyMsOf(item) <= nowMs; item = this.pending.first) {
      this.pending.remove(item);
      (item.isDelayed ? this.due : recordOf(item) === null ? this.untried : this.retries).add(item);
    }
    const [untried, due, retry] = [this.untriedAfter(skip), this.due.first, this.retries.first];
    const next =
      untried === undefined || (due !== undefined && (byPriority(due, untried) || due.readyMs - untried.readyMs) < 0) ? due : untried;
    // A first attempt creates a record, and a completion deletes one.
    const progressZxid = retry === undefined ? 0 : (this.tree.stat(this.layout.attempts)?.pzxid ?? 0);
    const isRetry = retry !== undefined && (next === undefined || progressZxid > Math.max(this.retryZxid, retry.record?.czxid ?? 0));
    if (isRetry) this.retryZxid = Math.max(this.retryZxid, progressZxid);
    const item = isRetry ? retry : next;
    if (item === undefined) return undefined;
    this.unlist(item);
    item.isReserved = true;
    return item;
  }

  /** Reserves an item that was just moved to `entries`, so that it does not go behind the items that were added while it was due. */
  reserveMoved(name: string): Item | undefined {
    this.refresh({ name, isDelayed: false });
    const item = this.items.get(name);
    if (item === undefined || item.isReserved) return undefined;
    this.unlist(item);
    item.isReserved = true;
    return item;
  }

  unreserve(item: Item): void {
    item.isReserved = false;
    this.refresh(item);
  }

  private refresh({ name, isDelayed }: Pick<Item, 'name' | 'isDelayed'>): void {
    const { taken, attempts, entries, delayed } = this.layout;
    for (const each of isDelayed ? [delayed] : [taken, attempts, entries]) this.apply(each, name, this.tree.stat(`${each}/${name}`));
  }

  private untriedAfter(skip: number): Item | undefined {
    const { untried } = this;
    const passed: Item[] = [];
    for (let item = untried.first; item !== undefined && passed.length <= skip; item = untried.first) {
      if (item.priority !== (passed[0] ?? item).priority) break;
      untried.remove(item);
      passed.push(item);
    }
    for (const item of passed) untried.add(item);
    return passed.at(-1);
  }

  private readRecord(name: string, { czxid, mzxid, version, mtimeMs }: Stat): Item['record'] {
    const attempts = decodeAttempts(this.tree.read({ type: 'getData', path: `${this.layout.attempts}/${name}`, watch: false })?.data);
    const hasBackoff = attempts.delayMs > 0 && mtimeMs <= this.tree.clusterTimeMs() + CLOCK_SKEW_MS_MAX;
    return { ...attempts, czxid, mzxid, version, readyMs: hasBackoff ? mtimeMs + attempts.delayMs : 0 };
  }

  private unlist(item: Item): void {
    for (const heap of [this.untried, this.pending, this.due, this.retries]) heap.remove(item);
    this.orphans.delete(item);
  }

  private list(item: Item): void {
    this.items.set(keyOf(item), item);
    if (item.isTaken || item.isReserved) return;
    if (item.czxid !== 0) (item.isDelayed || recordOf(item) !== null || item.skippedUntilMs > 0 ? this.pending : this.untried).add(item);
    else if (item.record !== null) this.orphans.add(item);
    else this.items.delete(keyOf(item));
  }
}

function keyOf({ name, isDelayed }: Pick<Item, 'name' | 'isDelayed'>): string {
  return isDelayed ? `/${name}` : name;
}

function newItem(name: string, isDelayed: boolean, priority: number, sequence: number): Item {
  return {
    name,
    isDelayed,
    priority,
    sequence,
    czxid: 0,
    readyMs: 0,
    skippedUntilMs: 0,
    isTaken: false,
    isReserved: false,
    record: null,
    position: 0,
  };
}
