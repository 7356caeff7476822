import { encodeBlockBody, readGroupHeader } from '@grove/wire';
import type { ReplicaId } from '@grove/raft';
import type { LogClock } from './log-clock';

/** What the proposer needs of consensus. */
export interface ProposalTarget {
  /** This replica leads and takes proposals. */
  canPropose(): boolean;
  /** Writes that are not on this disk yet. */
  undurableBlocks(): number;
  /** Bytes of the log that are not applied here: what waits for the majority's disks, or for this replica's own turn. */
  unappliedBytes(): number;
  /** The end of the log is not known to be on the disks of a majority. */
  hasUncommitted(): boolean;
  propose(count: number, body: Uint8Array): void;
  /** Returns the number of the last applied entry of an origin in this epoch. */
  appliedNumber(origin: ReplicaId, epoch: number): number;
}

interface WaitingGroup {
  readonly bytes: Uint8Array;
  readonly count: number;
}

interface Expected {
  epoch: number;
  number: number;
}

export type GroupVerdict = { readonly taken: true } | { readonly taken: false; readonly expected: number | null };

const TAKEN: GroupVerdict = { taken: true };

/**
 * Entries of a block, one group at least. A block is applied in one go: ten thousand small ones, as when that many sessions start at
 * once, would hold up the loop for a good part of an election timeout.
 */
const BLOCK_ENTRIES_MAX = 4_096;

/**
 * The leader's gathering of groups into blocks: all that came while the last block was on its way to the disks of a majority becomes the
 * next one; a block that is full does not wait for that. Each block costs a fsync and three messages or more on every replica,
 * so fuller ones are what makes many writes cheap; a write that comes alone waits for nobody (DESIGN.md).
 */
export class Proposer {
  private waiting: WaitingGroup[] = [];
  private waitingBytes = 0;
  private readonly expected = new Map<ReplicaId, Expected>();
  private lastBlockEntries = 0;

  /**
   * `waitingBytesMax`: above so many bytes of waiting groups a leader takes no more (their origins send again), and with so many
   * in the log that are not applied it makes no more blocks.
   */
  constructor(
    private readonly target: ProposalTarget,
    private readonly clock: Pick<LogClock, 'canStamp' | 'next'>,
    private readonly blockBytesMax: number,
    private readonly waitingBytesMax: number,
    private readonly onProposed: (entries: number, bytes: number) => void,
  ) {}

  /** A new term of leadership, or its end: what waited is dropped, its origins send it to the leader that is. */
  reset(): void {
    this.waiting = [];
    this.waitingBytes = 0;
    this.expected.clear();
  }

  /** Bytes that wait for a block. */
  get bytesWaiting(): number {
    return this.waitingBytes;
  }

  /** One entry waits, and the last block had no more: the rest of the turn is unlikely to bring company. */
  get isLone(): boolean {
    return this.lastBlockEntries === 1 && this.waiting.length === 1 && this.waiting[0]?.count === 1;
  }

  /** Takes a group into the next block. Repeats are dropped here already where this leader saw the first copy. */
  add(group: Uint8Array): GroupVerdict {
    if (!this.target.canPropose() || this.waitingBytes >= this.waitingBytesMax) return { taken: false, expected: null };
    const header = readGroupHeader(group);
    if (header === null || header.count === 0) return TAKEN;
    const next = header.firstNumber + header.count;
    const expected = this.expected.get(header.originReplica);
    if (expected === undefined) {
      this.expected.set(header.originReplica, { epoch: header.originEpoch, number: next });
    } else if (header.originEpoch < expected.epoch || (header.originEpoch === expected.epoch && next <= expected.number)) {
      return TAKEN;
    } else if (header.originEpoch === expected.epoch && header.firstNumber > expected.number && !this.followsApplied(header)) {
      return { taken: false, expected: expected.number };
    } else {
      expected.epoch = header.originEpoch;
      expected.number = next;
    }
    this.waiting.push({ bytes: group, count: header.count });
    this.waitingBytes += group.length;
    return TAKEN;
  }

  /** An origin does not resend entries that an earlier leader committed, so a gap that only these entries leave is not a loss. */
  private followsApplied({
    originReplica,
    originEpoch,
    firstNumber,
  }: {
    originReplica: ReplicaId;
    originEpoch: number;
    firstNumber: number;
  }): boolean {
    return firstNumber <= this.target.appliedNumber(originReplica, originEpoch) + 1;
  }

  /**
   * An origin saw a gap in the log: this leader took a group whose predecessors went to an earlier leader and were
   * lost. What is sent again must not be dropped as a repeat.
   */
  forget(origin: ReplicaId): void {
    this.expected.delete(origin);
  }

  /** Another volume has the number from now on, or none: what waits of the one before comes too late. */
  drop(origin: ReplicaId): void {
    this.forget(origin);
    this.waiting = this.waiting.filter(({ bytes }) => {
      const stays = readGroupHeader(bytes)?.originReplica !== origin;
      if (!stays) this.waitingBytes -= bytes.length;
      return stays;
    });
  }

  /** Makes the next block when a majority has the last one, which need not include this replica: its disk may hang. A full one waits for this disk at most. */
  pump(): void {
    while (
      this.waiting.length > 0 &&
      this.target.canPropose() &&
      (!this.target.hasUncommitted() || (this.waitingBytes >= this.blockBytesMax && this.target.undurableBlocks() === 0)) &&
      this.target.unappliedBytes() < this.waitingBytesMax &&
      this.clock.canStamp()
    ) {
      let bytes = 0;
      let count = 0;
      let groups = 0;
      for (const group of this.waiting) {
        if (groups > 0 && (bytes + group.bytes.length > this.blockBytesMax || count + group.count > BLOCK_ENTRIES_MAX)) break;
        bytes += group.bytes.length;
        count += group.count;
        groups += 1;
      }
      const taken = this.waiting.splice(0, groups).map((group) => group.bytes);
      this.waitingBytes -= bytes;
      const { timeMs, clockOffsetMs } = this.clock.next();
      const body = encodeBlockBody(timeMs, taken, clockOffsetMs);
      this.lastBlockEntries = count;
      this.target.propose(count, body);
      this.onProposed(count, body.length);
    }
  }
}
