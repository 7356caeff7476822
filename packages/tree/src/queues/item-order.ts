import { ITEM_NAME, decodeAttempts, decodeUtf8, itemPriority } from '@grove/wire';
import { compareCreation } from '../memory/sibling-order';
import { utf8Bytes } from '../memory/utf8';
import { Field, NumberField } from '../memory/znode-columns';
import type { ZnodeStore } from '../state/znode-store';
import { RowHeap, type HeapPositions } from './row-heap';

/** A backoff that begins further in the future was recorded by a leader whose clock was ahead, and is ignored. */
const CLOCK_SKEW_MS_MAX = 60_000;
/** How long a worker has after its processing deadline to report the outcome itself. */
const DEADLINE_GRACE_MS = 1_000;
/** Limits the work of a call that finds many items due at once. Until later calls have sorted the rest, their priority is ignored. */
const PROMOTIONS_MAX = 1_000;
/** Exceeds any time in milliseconds, so that one key can hold a priority and a time. */
const PRIORITY_FACTOR = 2 ** 42;

/** An item, which is in `delayed` or else in `entries`. */
export interface ItemRef {
  readonly name: string;
  readonly isDelayed: boolean;
}

export type QueueCounts = Readonly<Record<'ready' | 'delayed' | 'active' | 'oldestAgeMs', number>>;

/**
 * Orders the items of one queue, so that choosing the next one takes logarithmic time. Each item is in exactly one heap. The order is not
 * replicated: it only suggests a conditional write, which a worker makes with its own permissions.
 */
export class ItemOrder {
  private readonly untried = new RowHeap(this.positions);
  /** The items of `delayed` whose time has not come, and those of `entries`. */
  private readonly pending = new RowHeap(this.positions);
  private readonly backoffs = new RowHeap(this.positions);
  private readonly due = new RowHeap(this.positions);
  private readonly retries = new RowHeap(this.positions);
  /** By the time from which the claim is overdue. */
  private readonly active = new RowHeap(this.positions);
  /** The items that a call on this replica is working on. */
  private readonly reserved = new RowHeap(this.positions);
  /** The attempt records without an item, for example because kazoo has consumed it. */
  private readonly orphans = new RowHeap(this.positions);
  private readonly heaps = [this.untried, this.pending, this.backoffs, this.due, this.retries, this.active, this.reserved, this.orphans];
  /** The row of the oldest item in `entries`, or 0. */
  private oldest = 0;
  /** The zxids of the latest first attempt and of the latest retry, on any replica. */
  private firstAttemptZxid = 0;
  private retryZxid = 0;
  private latestBackoffStartMs = 0;

  constructor(
    private readonly store: ZnodeStore,
    private readonly positions: HeapPositions,
    private readonly path: string,
  ) {}

  get isEmpty(): boolean {
    return this.heaps.every(({ size }) => size === 0);
  }

  /** Lists an item as one without a claim and an attempt record, unless it is already listed. */
  add(row: number, item: ItemRef, nowMs: number): void {
    if (!item.isDelayed && (this.oldest === 0 || compareCreation(this.store.columns, row, this.oldest) < 0)) this.oldest = row;
    if (this.has(row)) return;
    if (item.isDelayed) this.place(item, nowMs);
    else this.untried.add(row, itemPriority(item.name));
  }

  /** Must be called as soon as a znode is deleted, while its links are intact. */
  remove(row: number): void {
    this.unlist(row);
    if (row !== this.oldest) return;
    do this.oldest = this.store.columns.get(this.oldest, Field.previousSibling);
    while (this.oldest !== 0 && !this.has(this.oldest));
  }

  /** Moves an item to the heap that its znodes call for. It is not chosen before `notBeforeMs`. */
  place(item: ItemRef, nowMs: number, notBeforeMs = 0): void {
    const { name, isDelayed } = item;
    const row = this.rowOf(item);
    const [claim, recordRow] = isDelayed ? [0, 0] : [this.rowIn('taken', name), this.rowIn('attempts', name)];
    this.orphans.remove(recordRow);
    if (row === 0 && recordRow !== 0) this.orphans.add(recordRow, 0);
    if (row === 0 || this.reserved.has(row)) return;
    this.unlist(row);
    // An older record belongs to an earlier item with the same name.
    const hasRecord = recordRow !== 0 && this.numberOf(recordRow, 'czxid') > this.numberOf(row, 'czxid');
    const { count, delayMs, processingMs } = decodeAttempts(hasRecord ? this.store.dataOf(recordRow) : undefined);
    const [recordZxid, recordMs] = hasRecord ? [this.numberOf(recordRow, 'mzxid'), this.numberOf(recordRow, 'mtimeMs')] : [0, 0];
    if (claim !== 0) {
      const zxid = this.numberOf(claim, 'czxid');
      if (count > 1) this.retryZxid = Math.max(this.retryZxid, zxid);
      else this.firstAttemptZxid = Math.max(this.firstAttemptZxid, zxid);
      const hasDeadline = processingMs > 0 && recordZxid === zxid;
      return this.active.add(row, hasDeadline ? Math.max(notBeforeMs, recordMs + processingMs + DEADLINE_GRACE_MS) : Infinity);
    }
    const hasBackoff = delayMs > 0 && recordMs <= nowMs + CLOCK_SKEW_MS_MAX;
    if (hasBackoff) this.latestBackoffStartMs = Math.max(this.latestBackoffStartMs, recordMs);
    const readyMs = isDelayed
      ? this.numberOf(row, 'ctimeMs') + Number(ITEM_NAME.exec(name)?.[2] ?? 0)
      : hasBackoff
        ? recordMs + delayMs
        : 0;
    if (Math.max(readyMs, notBeforeMs) > nowMs) (isDelayed ? this.pending : this.backoffs).add(row, Math.max(readyMs, notBeforeMs));
    else if (isDelayed) this.due.add(row, itemPriority(name) * PRIORITY_FACTOR + readyMs);
    else if (hasRecord) this.retries.add(row, recordZxid);
    else this.untried.add(row, itemPriority(name));
  }

  /** Returns when the passing of time alone can next make `reserve` succeed. */
  get wakeMs(): number {
    return Math.min(this.pending.keyAt(0), this.backoffs.keyAt(0), this.active.keyAt(0));
  }

  /**
   * Chooses an item whose claim is overdue, or else the next one to take. No other call on this replica gets it until `unreserve`.
   *
   * `skip` passes over that many items of the same priority, for a caller that keeps losing them to a faster replica.
   */
  reserve(nowMs: number, skip: number, retriesOnly: boolean): ItemRef | undefined {
    this.promote(nowMs);
    const row = this.active.keyAt(0) <= nowMs ? this.active.rowAt(0) : this.choose(retriesOnly ? 0 : this.nextNew(skip));
    return row === 0 ? undefined : this.reserveRow(row);
  }

  /** Reserves an item that was just moved to `entries`, so that it does not go behind the items that were added while it was due. */
  reserveMoved(name: string): ItemRef | undefined {
    const row = this.rowIn('entries', name);
    return this.untried.has(row) ? this.reserveRow(row) : undefined;
  }

  unreserve(item: ItemRef, nowMs: number, notBeforeMs: number): void {
    this.reserved.remove(this.rowOf(item));
    this.place(item, nowMs, notBeforeMs);
  }

  /** Returns the name of an attempt record without an item, once. */
  takeOrphan(): string | undefined {
    const row = this.orphans.rowAt(0);
    this.orphans.remove(row);
    return row === 0 ? undefined : this.itemAt(row).name;
  }

  counts(nowMs: number): QueueCounts {
    this.promote(nowMs);
    const { untried, pending, backoffs, due, retries, active, reserved, oldest } = this;
    const unsorted = pending.countUpTo(nowMs) + backoffs.countUpTo(nowMs);
    const dueMs = due.size === 0 ? nowMs : due.keyAt(0) % PRIORITY_FACTOR;
    return {
      ready: untried.size + due.size + retries.size + reserved.size + unsorted,
      delayed: pending.size + backoffs.size - unsorted,
      active: active.size,
      oldestAgeMs: Math.max(0, nowMs - Math.min(dueMs, oldest === 0 ? nowMs : this.numberOf(oldest, 'ctimeMs'))),
    };
  }

  /** Returns the names of the next items that will be retried. */
  failed(count: number): string[] {
    const items = [this.retries, this.backoffs].flatMap((heap) => heap.first(count).map((at) => this.itemAt(heap.rowAt(at))));
    return items.slice(0, count).map(({ name }) => name);
  }

  /**
   * Backoff alone would not keep failing items from starving the others, because an attempt can take longer than the backoff. A first
   * attempt therefore goes before each retry, as long as there is a `next` new item.
   */
  private choose(next: number): number {
    const retry = this.retries.rowAt(0);
    if (retry === 0) return next;
    const ownZxid = this.numberOf(this.rowIn('attempts', this.itemAt(retry).name), 'czxid');
    if (next !== 0 && this.firstAttemptZxid <= Math.max(this.retryZxid, ownZxid)) return next;
    this.retryZxid = Math.max(this.retryZxid, this.firstAttemptZxid);
    return retry;
  }

  private nextNew(skip: number): number {
    const { untried, due } = this;
    const priority = untried.keyAt(0);
    const row = untried.rowAt(untried.first(skip + 1).findLast((at) => untried.keyAt(at) === priority) ?? 0);
    return row === 0 || due.keyAt(0) < priority * PRIORITY_FACTOR + this.numberOf(row, 'ctimeMs') ? due.rowAt(0) : row;
  }

  private promote(nowMs: number): void {
    const { backoffs } = this;
    if (this.latestBackoffStartMs > nowMs + CLOCK_SKEW_MS_MAX) {
      this.latestBackoffStartMs = 0;
      for (const row of Int32Array.from({ length: backoffs.size }, (_, at) => backoffs.rowAt(at))) this.place(this.itemAt(row), nowMs);
    }
    for (const heap of [this.pending, backoffs])
      for (let left = PROMOTIONS_MAX; left > 0 && heap.keyAt(0) <= nowMs; left -= 1) this.place(this.itemAt(heap.rowAt(0)), nowMs);
  }

  private reserveRow(row: number): ItemRef {
    this.unlist(row);
    this.reserved.add(row, 0);
    return this.itemAt(row);
  }

  private has(row: number): boolean {
    return this.heaps.some((heap) => heap.has(row));
  }

  private unlist(row: number): void {
    for (const heap of this.heaps) heap.remove(row);
  }

  private itemAt(row: number): ItemRef {
    const [directory, name = ''] = (decodeUtf8(this.store.pathOf(row)) ?? '').split('/').slice(-2);
    return { name, isDelayed: directory === 'delayed' };
  }

  private rowOf({ name, isDelayed }: ItemRef): number {
    return this.rowIn(isDelayed ? 'delayed' : 'entries', name);
  }

  private rowIn(directory: string, name: string): number {
    return this.store.rowOf(utf8Bytes(`${this.path}/${directory}/${name}`));
  }

  private numberOf(row: number, field: keyof typeof NumberField): number {
    return this.store.columns.getNumber(row, NumberField[field]);
  }
}
