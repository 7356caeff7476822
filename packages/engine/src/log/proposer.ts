import { encodeBlockBody, readGroupHeader } from '@grove/wire';
import type { ReplicaId } from '@grove/raft';
import type { LogClock } from './log-clock';

/** The proposer's view of consensus. */
export interface ProposalTarget {
  /** Returns true if this replica is the leader and accepts proposals. */
  canPropose(): boolean;
  /** Returns true while the leader's disk is stalled. The groups then wait for the disk or for a successor. */
  isDiskOverdue(): boolean;
  /** Returns the number of blocks that are not yet on this replica's disk. */
  undurableBlocks(): number;
  /** Returns the bytes of the log that are not yet applied here, whether committed or not. */
  unappliedBytes(): number;
  /** Returns true if the end of the log is not committed yet. */
  hasUncommitted(): boolean;
  /** `origins` are the replicas that forwarded the entries. */
  propose(count: number, body: Uint8Array, origins: readonly ReplicaId[]): void;
  /** Returns the groups to log in place of `groups`, in a block of `count` entries with the log time `timeMs`. */
  screen(groups: readonly Uint8Array[], count: number, timeMs: number): readonly Uint8Array[];
  /** Returns the number of the last applied entry that the given replica forwarded in this epoch. */
  appliedNumber(origin: ReplicaId, epoch: number): number;
}

interface WaitingGroup {
  readonly bytes: Uint8Array;
  readonly count: number;
  readonly origin: ReplicaId;
}

interface Expected {
  epoch: number;
  number: number;
}

export type GroupVerdict = { readonly taken: true } | { readonly taken: false; readonly expected: number | null };

const ACCEPTED: GroupVerdict = { taken: true };

/**
 * Maximum entries per block, although a block always holds at least one complete group of entries. A much larger block could stall the
 * event loop for a large part of an election timeout.
 */
const BLOCK_ENTRIES_MAX = 4_096;

/**
 * Runs on the leader and builds log blocks from the groups of entries that replicas forward. All groups that arrive while one block is
 * being committed form the next block. A full block is proposed without waiting for that commit. Each block costs every replica an fsync
 * and at least three messages, so batching raises throughput. A write that arrives on its own is not delayed. See DESIGN.md.
 */
export class Proposer {
  private waiting: WaitingGroup[] = [];
  private waitingBytes = 0;
  private readonly expected = new Map<ReplicaId, Expected>();
  private lastBlockEntries = 0;

  /**
   * `waitingBytesMax` limits both the groups that wait to be proposed and the unapplied log. If the waiting groups reach the limit, new
   * groups are rejected and their senders resend them. If the unapplied log reaches the limit, no more blocks are built.
   */
  constructor(
    private readonly target: ProposalTarget,
    private readonly clock: Pick<LogClock, 'canStamp' | 'next'>,
    private readonly blockBytesMax: number,
    private readonly waitingBytesMax: number,
    private readonly onProposed: (entries: number, bytes: number) => void,
  ) {}

  /** Drops the waiting groups when leadership begins or ends. Each replica resends its dropped groups to the current leader. */
  reset(): void {
    this.waiting = [];
    this.waitingBytes = 0;
    this.expected.clear();
  }

  get bytesWaiting(): number {
    return this.waitingBytes;
  }

  /**
   * True if exactly one entry is waiting and the last block also had only one entry. In that case, waiting for the end of the tick is
   * unlikely to improve batching.
   */
  get hasSingleWrite(): boolean {
    return this.lastBlockEntries === 1 && this.waiting.length === 1 && this.waiting[0]?.count === 1;
  }

  /** Adds a group to the next block. Duplicates that this leader has already seen are dropped. */
  add(group: Uint8Array): GroupVerdict {
    if (!this.target.canPropose() || this.waitingBytes >= this.waitingBytesMax) return { taken: false, expected: null };
    const header = readGroupHeader(group);
    if (header === null || header.count === 0) return ACCEPTED;
    const next = header.firstNumber + header.count;
    const expected = this.expected.get(header.originReplica);
    if (expected === undefined) {
      this.expected.set(header.originReplica, { epoch: header.originEpoch, number: next });
    } else if (header.originEpoch < expected.epoch || (header.originEpoch === expected.epoch && next <= expected.number)) {
      return ACCEPTED;
    } else if (header.originEpoch === expected.epoch && header.firstNumber > expected.number && !this.followsApplied(header)) {
      return { taken: false, expected: expected.number };
    } else {
      expected.epoch = header.originEpoch;
      expected.number = next;
    }
    this.waiting.push({ bytes: group, count: header.count, origin: header.originReplica });
    this.waitingBytes += group.length;
    return ACCEPTED;
  }

  /**
   * Returns true if there is no gap between the sender's last applied entry and this group. The applied state must be checked because
   * entries that an earlier leader committed are not resent, so this leader may never receive them.
   */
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
   * Resets duplicate detection for a replica after a gap in its entry numbers appears in the log. Such a gap occurs if earlier groups were
   * lost with a previous leader. The replica resends those groups, and they must not be dropped as duplicates.
   */
  forget(origin: ReplicaId): void {
    this.expected.delete(origin);
  }

  /** Drops a member's waiting groups after the member is removed or its data directory is replaced. */
  drop(origin: ReplicaId): void {
    this.forget(origin);
    this.waiting = this.waiting.filter((group) => {
      const stays = group.origin !== origin;
      if (!stays) this.waitingBytes -= group.bytes.length;
      return stays;
    });
  }

  /**
   * Builds the next block once the previous block is committed. This does not wait for the previous block to reach this replica's own disk,
   * because the disk may be hung. If enough entries are waiting to fill a block, that block is built without waiting for the commit, as
   * soon as the local disk has caught up.
   */
  pump(): void {
    while (
      this.waiting.length > 0 &&
      this.target.canPropose() &&
      !this.target.isDiskOverdue() &&
      (!this.target.hasUncommitted() || (this.waitingBytes >= this.blockBytesMax && this.target.undurableBlocks() === 0)) &&
      this.target.unappliedBytes() < this.waitingBytesMax &&
      this.clock.canStamp()
    ) {
      let bytes = 0;
      let count = 0;
      let groups = 0;
      const origins: ReplicaId[] = [];
      for (const group of this.waiting) {
        if (groups > 0 && (bytes + group.bytes.length > this.blockBytesMax || count + group.count > BLOCK_ENTRIES_MAX)) break;
        bytes += group.bytes.length;
        count += group.count;
        groups += 1;
        if (!origins.includes(group.origin)) origins.push(group.origin);
      }
      const taken = this.waiting.splice(0, groups).map((group) => group.bytes);
      this.waitingBytes -= bytes;
      const { timeMs, clockOffsetMs } = this.clock.next();
      const body = encodeBlockBody(timeMs, this.target.screen(taken, count, timeMs), clockOffsetMs);
      this.lastBlockEntries = count;
      this.target.propose(count, body, origins);
      this.onProposed(count, body.length);
    }
  }
}
