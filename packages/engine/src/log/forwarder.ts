import type { Disposition, Outcome } from '@grove/tree';
import { EntryGroupBuilder, EntryKind, withNoops, withOriginEpoch, type EntryFields } from '@grove/wire';
import type { Caller } from '../api';
import type { Context } from '../context';

/** The submitter of an entry, which is notified of its outcome. */
export interface EntryOwner {
  /** The caller that uses this owner's connection, or undefined if the owner serves several connections. */
  readonly caller?: Caller | undefined;
  /** Called before the entry is applied on this replica. Returns false to postpone it to the next tick. */
  beforeApplied?(requestId: number): boolean;
  /**
   * Called after a stall. Returns true to replace the entry with a no-op, because its caller has given up. If `wasSent`, either the entry or
   * the no-op takes effect. `onApplied` follows in both cases, with an empty response for the no-op.
   */
  abandons?(requestId: number, wasSent: boolean): boolean;
  /** Called after the entry is applied on this replica. The `outcome` object is reused, so copy any data that is needed after this call. */
  onApplied(requestId: number, zxid: number, outcome: Outcome): void;
  /** Called if the outcome is unknown because an installed snapshot skipped the entry. */
  onOutcomeUnknown(requestId: number): void;
}

interface SentGroup {
  readonly firstNumber: number;
  readonly count: number;
  bytes: Uint8Array;
  /** When this group of entries was assembled (`arrivedMs`), and when it was last sent to the leader (`sentMs`; 0 if never). */
  readonly arrivedMs: number;
  sentMs: number;
  /** The size of this group and of the unapplied groups that were ahead of it. */
  readonly queuedBytes: number;
  /** What `WriteBudget` has charged for the entries. */
  readonly chargeBytes: number;
  /** The party that may withdraw this group of entries. A withdrawn group is replaced by a no-op with the same entry number. */
  readonly by: Withdrawer | null;
}

/** Determines when an entry is withdrawn. 'leader': when this replica loses leadership. 'owner': when the entry's submitter requests it. */
type Withdrawer = 'leader' | 'owner';

/**
 * Maximum bytes sent to the leader but not yet applied; further entries wait on this replica. This bounds how much a slow leader must
 * buffer per replica, and how much is resent after a leader change.
 */
const WINDOW_BYTES_MAX = 16 * 1024 * 1024;

/** A group of entries is sent once it reaches this many bytes. */
const GROUP_BYTES_MAX = 256 * 1024;

/** If less than this was queued with a write, its delay says nothing about the bandwidth to the leader. */
const QUEUED_BYTES_MIN = 4 * 1024;

/** Placeholder that is used until this process has chosen its epoch. Real epochs are positive. */
const NO_EPOCH = 0;

const NO_BYTES = new Uint8Array(0);
/** The owner of an entry for whose outcome nobody waits. */
export const NO_OWNER: EntryOwner = { onApplied: () => undefined, onOutcomeUnknown: () => undefined };
export const NOOP_ENTRY = { kind: EntryKind.noop, sessionId: 0, generation: 0, sequence: 0, acknowledgedSequence: 0, refusalCode: 0 };

/**
 * Unapplied groups of entries are resent after this long without progress, because they can be lost silently, for example in a leader
 * change.
 */
const RESEND_AFTER_MS = 500;

/** Writes that have waited this long are stalled, for example by a partition. An election takes less (P10). */
const STALLED_MS = 1_000;

/** At most this much is resent on a mere suspicion of loss. More data may still be on its way, and copies would fill a slow link. */
const PROBE_BYTES_MAX = 8 * 1024;

/**
 * If a larger group must serve as the probe, `RESEND_AFTER_MS` is extended by the time that a link of 4 MiB/s needs for it. Each such probe
 * without progress doubles the extension, up to `EXTENSION_FACTOR_MAX` times.
 */
const SLOW_LINK_BYTES_PER_MS = 4 * 1024;
const EXTENSION_FACTOR_MAX = 64;

/**
 * Forwards the writes of this replica's clients to the leader, in groups of entries.
 *
 * Each replica assigns consecutive numbers to the entries that it forwards. The entries are applied only in that order and only once, so
 * unapplied groups can safely be resent to any leader. A leader change therefore neither loses nor duplicates a write.
 */
export class Forwarder {
  private readonly builder = new EntryGroupBuilder();
  /** Owners and request IDs of unapplied entries, in ring buffers indexed by entry number. The size of the buffers is a power of two. */
  private owners: (EntryOwner | null)[] = new Array<EntryOwner | null>(1024).fill(null);
  private requestIds = new Float64Array(1024);
  private nextNumber = 1;
  /** The number of the oldest unapplied entry. */
  private firstPending = 1;
  /**
   * Groups of entries, ordered by entry number. The groups before `sentHead` are already applied, and are removed lazily because the array
   * can be long.
   */
  private sent: (SentGroup | undefined)[] = [];
  private sentHead = 0;
  private sentBytes = 0;
  private lastGroupEntries = 0;
  /** The groups in `sent` from `sentHead` up to `inFlightEnd` were sent to the current leader. `inFlightBytes` is their total size. */
  private inFlightEnd = 0;
  private inFlightBytes = 0;
  /** The entry number from which the leader last requested a resend, or 0 after a full resend or a probe. */
  private resentFrom = 0;
  private lastProgressMs = 0;
  private lastDelayMs = 0;
  private extensionFactor = 1;
  /** Number of unapplied entries that their owners can withdraw or have already withdrawn. Each such entry is in a group of its own. */
  withdrawablePending = 0;
  /** What `WriteBudget` has charged for the unapplied entries, and for those of them that are not in a group yet. */
  chargedBytes = 0;
  private gatheredChargeBytes = 0;
  private currentEpoch = NO_EPOCH;

  constructor(private readonly context: Context) {}

  /**
   * The epoch of the forwarded entries, which distinguishes this process from earlier processes with the same replica ID. 0 until the epoch
   * is chosen.
   */
  get epoch(): number {
    return this.currentEpoch;
  }

  get hasBegun(): boolean {
    return this.currentEpoch !== NO_EPOCH;
  }

  /**
   * Starts forwarding, including the entries queued so far. `epoch` must exceed every epoch that the state has recorded for this replica
   * ID.
   */
  begin(epoch: number): void {
    this.currentEpoch = epoch;
    for (let at = this.sentHead; at < this.sent.length; at += 1) {
      const group = this.sent[at];
      if (group === undefined) continue;
      this.sentBytes -= group.bytes.length;
      group.bytes = withOriginEpoch(group.bytes, epoch);
      this.sentBytes += group.bytes.length;
    }
    this.dropAbandonedIfStalled(this.context.nowMs());
    this.context.requestFlush();
  }

  /**
   * Abandons all pending entries and waits for a new epoch. Called when a process with a different data directory has written under this
   * replica's ID, after which the pending entries can no longer take effect.
   */
  end(): void {
    this.cut();
    this.skipTo(this.nextNumber - 1);
    this.currentEpoch = NO_EPOCH;
    this.nextNumber = 1;
    this.firstPending = 1;
  }

  /** Number of unapplied entries. */
  get pendingCount(): number {
    return this.nextNumber - this.firstPending;
  }

  /** How long the last applied write took, if it had to queue and further writes are waiting, and otherwise 0. */
  get queueDelayMs(): number {
    return this.isSending ? this.lastDelayMs : 0;
  }

  /** Returns how long ago the oldest unapplied write was sent to the leader, or 0 if there is none. */
  oldestSentMsAgo(nowMs: number): number {
    return this.inFlightEnd > this.sentHead ? nowMs - (this.sent[this.sentHead]?.sentMs ?? nowMs) : 0;
  }

  /** Returns how long the oldest unapplied write has waited, including earlier attempts. */
  waitedMs(nowMs: number): number {
    return nowMs - (this.sent[this.sentHead]?.arrivedMs ?? nowMs);
  }

  /** True if entries are queued for the end of this tick. */
  get isGathering(): boolean {
    return this.builder.byteLength > 0;
  }

  /** Total size of the unapplied entries. */
  get pendingBytes(): number {
    return this.sentBytes + this.builder.byteLength;
  }

  /** Queues an entry to be sent at the end of this tick. The operation's bytes are copied. */
  add(owner: EntryOwner, requestId: number, entry: EntryFields, buffer: Uint8Array, start: number, end: number, chargeBytes = 0): void {
    if (!this.builder.accepts(entry)) this.cut();
    this.chargedBytes += chargeBytes;
    this.gatheredChargeBytes += chargeBytes;
    this.register(owner, requestId);
    this.builder.add(entry, buffer, start, end);
    if (this.builder.byteLength >= GROUP_BYTES_MAX) this.cut();
    this.context.requestFlush();
  }

  /**
   * Queues a withdrawable entry in its own group and returns the entry's number. There are two ways to withdraw: `withdraw` cancels all
   * entries that are valid only while this replica is the leader, and `withdrawEntry` cancels a single entry at its owner's request. A
   * cancelled entry is replaced by a no-op with the same number. If the original entry was already sent, either it or the no-op takes
   * effect, whichever is logged first.
   */
  addWithdrawable(owner: EntryOwner, requestId: number, entry: EntryFields, payload: Uint8Array, by: Withdrawer = 'leader'): number {
    this.cut();
    this.register(owner, requestId);
    this.builder.add(entry, payload, 0, payload.length);
    this.cut(by);
    if (by === 'owner') this.withdrawablePending += 1;
    this.context.requestFlush();
    return this.nextNumber - 1;
  }

  /** Withdraws the entries that this replica created as leader, so that they are not sent to the next leader. */
  withdraw(): void {
    for (let at = this.sentHead; at < this.sent.length; at += 1) {
      const group = this.sent[at];
      if (group?.by === 'leader') this.replaceWithNoops(at, group, new Set([group.firstNumber]));
    }
  }

  /** Withdraws an entry for its owner. The owner gets no further callback. */
  withdrawEntry(number: number): void {
    const at = this.indexOf(number);
    const group = this.sent[at];
    if (group?.firstNumber !== number || group.by !== 'owner') return;
    this.replaceWithNoops(at, group, new Set([number]));
    this.owners[number & (this.owners.length - 1)] = null;
  }

  /**
   * Returns the index of the first group in `sent` that contains entry `number` or a later entry. Uses binary search because thousands of
   * entries may be withdrawn at once.
   */
  private indexOf(number: number): number {
    let low = this.sentHead;
    let high = this.sent.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const group = this.sent[middle];
      if (group !== undefined && group.firstNumber + group.count <= number) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** Replaces the unapplied entries whose callers have given up with no-ops. */
  dropAbandoned(): void {
    // A session's writes have consecutive sequence numbers, so none may follow those that are dropped.
    if (this.isGathering) this.closeGroup(null);
    for (let at = this.sentHead; at < this.sent.length; at += 1) {
      const group = this.sent[at];
      if (group === undefined) continue;
      const numbers = new Set<number>();
      for (let number = Math.max(group.firstNumber, this.firstPending); number < group.firstNumber + group.count; number += 1) {
        const slot = number & (this.owners.length - 1);
        if (this.owners[slot]?.abandons?.(this.requestIds[slot] ?? 0, group.sentMs !== 0) === true) numbers.add(number);
      }
      if (numbers.size > 0) this.replaceWithNoops(at, group, numbers);
    }
  }

  private dropAbandonedIfStalled(nowMs: number): void {
    if (this.waitedMs(nowMs) >= STALLED_MS) this.dropAbandoned();
  }

  private replaceWithNoops(at: number, group: SentGroup, numbers: ReadonlySet<number>): void {
    const bytes = withNoops(group.bytes, numbers);
    const more = bytes.length - group.bytes.length;
    this.sentBytes += more;
    if (at < this.inFlightEnd) this.inFlightBytes += more;
    group.bytes = bytes;
  }

  private register(owner: EntryOwner, requestId: number): void {
    if (this.nextNumber - this.firstPending === this.owners.length) this.grow();
    const slot = this.nextNumber & (this.owners.length - 1);
    this.owners[slot] = owner;
    this.requestIds[slot] = requestId;
    this.nextNumber += 1;
  }

  /** Sends this tick's entries and any groups that were waiting for window space. */
  flush(nowMs: number): void {
    this.cut();
    this.sendWithinWindow();
    if (!this.isSending) this.lastProgressMs = nowMs;
  }

  /** True if the only pending entry is unsent and the last group had one entry too, so that waiting is unlikely to improve batching. */
  get hasSingleWrite(): boolean {
    return this.lastGroupEntries === 1 && this.builder.count === 1 && !this.isSending;
  }

  private cut(by: Withdrawer | null = null): void {
    if (this.builder.count === 0) return;
    this.closeGroup(by);
    this.sendWithinWindow();
  }

  private closeGroup(by: Withdrawer | null): void {
    const count = this.builder.count;
    this.lastGroupEntries = count;
    const firstNumber = this.nextNumber - count;
    const bytes = this.builder.take(this.context.replica, this.currentEpoch, firstNumber);
    if (!this.isSending) this.lastDelayMs = 0;
    this.sentBytes += bytes.length;
    this.sent.push({
      firstNumber,
      count,
      bytes,
      arrivedMs: this.context.nowMs(),
      sentMs: 0,
      queuedBytes: this.sentBytes,
      chargeBytes: this.gatheredChargeBytes,
      by,
    });
    this.gatheredChargeBytes = 0;
  }

  private get isSending(): boolean {
    return this.sentHead < this.sent.length;
  }

  /**
   * Sends groups while the in-flight window has space. A group counts as sent even if there is no leader, because the group is resent after
   * a leader is elected.
   */
  private sendWithinWindow(): void {
    if (this.currentEpoch === NO_EPOCH) return;
    while (this.inFlightEnd < this.sent.length && (this.inFlightEnd === this.sentHead || this.inFlightBytes < WINDOW_BYTES_MAX)) {
      const group = this.sent[this.inFlightEnd];
      if (group === undefined || this.context.stalls.holds(group.arrivedMs)) return;
      this.inFlightEnd += 1;
      this.inFlightBytes += group.bytes.length;
      group.sentMs = this.context.nowMs();
      this.context.writes.send(group.bytes);
    }
  }

  /** Resends unapplied groups, up to the window size. Called after a leader change or after a gap in the entry numbers is detected. */
  resend(nowMs: number): void {
    this.dropAbandonedIfStalled(nowMs);
    this.resentFrom = 0;
    this.extensionFactor = 1;
    this.lastProgressMs = nowMs;
    this.inFlightEnd = this.sentHead;
    this.inFlightBytes = 0;
    this.sendWithinWindow();
  }

  /** Resends from the entry number that the leader expects next. */
  resendFrom(number: number, nowMs: number): void {
    // Ignore repeated requests for the same entry number. The leader reports a gap once for every group that follows the gap, and resending
    // for each report would multiply the traffic in every round trip.
    if (number === this.resentFrom) return;
    this.dropAbandonedIfStalled(nowMs);
    this.resentFrom = number;
    this.lastProgressMs = nowMs;
    this.inFlightEnd = this.indexOf(number);
    this.inFlightBytes = 0;
    for (let at = this.sentHead; at < this.inFlightEnd; at += 1) this.inFlightBytes += this.sent[at]?.bytes.length ?? 0;
    this.sendWithinWindow();
  }

  /** Recovers from lost messages if there has been no progress for too long. Called periodically. */
  checkStalled(nowMs: number, isLeaderRemote: boolean): void {
    const overdueMs = nowMs - this.lastProgressMs - RESEND_AFTER_MS;
    if (!this.isSending || overdueMs < 0) return;
    const last = this.sent[this.inFlightEnd - 1]?.bytes;
    if (!isLeaderRemote || last === undefined || this.inFlightBytes <= PROBE_BYTES_MAX) this.resend(nowMs);
    else this.probe(last, nowMs, overdueMs);
  }

  /** Sends the last group in flight again, or a no-op after it. The leader reports a gap if an earlier group was lost. */
  private probe(last: Uint8Array, nowMs: number, overdueMs: number): void {
    const isLarge = last.length > PROBE_BYTES_MAX;
    const sendsNoop = isLarge && this.pendingBytes < WINDOW_BYTES_MAX;
    if (isLarge && !sendsNoop) {
      if (overdueMs < (this.extensionFactor * last.length) / SLOW_LINK_BYTES_PER_MS) return;
      this.extensionFactor = Math.min(EXTENSION_FACTOR_MAX, 2 * this.extensionFactor);
    }
    this.resentFrom = 0;
    this.lastProgressMs = nowMs;
    if (sendsNoop) this.add(NO_OWNER, 0, NOOP_ENTRY, NO_BYTES, 0, 0);
    else this.context.writes.send(last);
  }

  /** Called before an entry from this replica is applied. Returns false if the entry's owner needs the entry to be postponed. */
  beforeOwnEntry(number: number): boolean {
    if (number !== this.firstPending || number >= this.nextNumber) return true;
    const slot = number & (this.owners.length - 1);
    return this.owners[slot]?.beforeApplied?.(this.requestIds[slot] ?? 0) ?? true;
  }

  /** Called after an entry from this replica is applied. Returns true if the remaining entries must be resent. */
  onOwnEntry(number: number, disposition: Disposition, zxid: number, outcome: Outcome, nowMs: number): boolean {
    if (disposition === 'gap') return true;
    if (disposition !== 'applied') return false;
    if (number !== this.firstPending) {
      throw new Error(`forwarded entry ${number} was applied out of order: expected entry ${this.firstPending}`);
    }
    const slot = number & (this.owners.length - 1);
    const owner = this.owners[slot];
    const requestId = this.requestIds[slot] ?? 0;
    const group = this.sent[this.sentHead];
    const delayMs = nowMs - (group?.arrivedMs ?? nowMs);
    this.lastDelayMs = (group?.queuedBytes ?? 0) >= QUEUED_BYTES_MIN ? delayMs : 0;
    if (group !== undefined && delayMs >= this.context.slow.slowMs) {
      const { bytes, arrivedMs, sentMs } = group;
      this.context.slow.write({ group: bytes, number, zxid, caller: owner?.caller, arrivedMs, sentMs, appliedMs: nowMs });
    }
    this.owners[slot] = null;
    this.firstPending = number + 1;
    this.extensionFactor = 1;
    this.lastProgressMs = nowMs;
    this.dropAppliedGroups();
    owner?.onApplied(requestId, zxid, outcome);
    return false;
  }

  /** Marks the entries up to `lastApplied` as applied with unknown outcomes, after a snapshot is installed. */
  skipTo(lastApplied: number): void {
    while (this.firstPending <= lastApplied && this.firstPending < this.nextNumber) {
      const slot = this.firstPending & (this.owners.length - 1);
      const owner = this.owners[slot];
      const requestId = this.requestIds[slot] ?? 0;
      this.owners[slot] = null;
      this.firstPending += 1;
      owner?.onOutcomeUnknown(requestId);
    }
    this.dropAppliedGroups();
  }

  private dropAppliedGroups(): void {
    const head = this.sentHead;
    for (; this.sentHead < this.sent.length; this.sentHead += 1) {
      const group = this.sent[this.sentHead];
      if (group === undefined || group.firstNumber + group.count > this.firstPending) break;
      this.sentBytes -= group.bytes.length;
      this.chargedBytes -= group.chargeBytes;
      if (group.by === 'owner') this.withdrawablePending -= 1;
      if (this.sentHead < this.inFlightEnd) this.inFlightBytes -= group.bytes.length;
      this.sent[this.sentHead] = undefined;
    }
    if (this.sentHead === head) return;
    this.inFlightEnd = Math.max(this.inFlightEnd, this.sentHead);
    if (this.inFlightEnd < this.sent.length) this.context.requestFlush();
    // Trim the array only when half of its groups are applied, which amortizes the cost of copying.
    if (this.sentHead * 2 < this.sent.length) return;
    this.sent = this.sent.slice(this.sentHead);
    this.inFlightEnd -= this.sentHead;
    this.sentHead = 0;
  }

  private grow(): void {
    const length = this.owners.length * 2;
    const owners = new Array<EntryOwner | null>(length).fill(null);
    const requestIds = new Float64Array(length);
    for (let number = this.firstPending; number < this.nextNumber; number += 1) {
      const from = number & (this.owners.length - 1);
      const to = number & (length - 1);
      owners[to] = this.owners[from] ?? null;
      requestIds[to] = this.requestIds[from] ?? 0;
    }
    this.owners = owners;
    this.requestIds = requestIds;
  }
}
