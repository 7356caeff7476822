import type { ReplicaId } from '@grove/raft';
import { encodeBlockBody, readGroupHeader } from '@grove/wire';
import type { Context } from '../context';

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

  constructor(private readonly context: Context) {}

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

  /**
   * Adds a group to the next block. Duplicates that this leader has already seen are dropped. If the waiting groups have reached
   * `maxWaitingBytes`, the group is rejected, and its sender resends it.
   */
  add(group: Uint8Array): GroupVerdict {
    if (!this.context.raft.canPropose || this.waitingBytes >= this.context.options.maxWaitingBytes) return { taken: false, expected: null };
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
  private followsApplied(header: { originReplica: ReplicaId; originEpoch: number; firstNumber: number }): boolean {
    return header.firstNumber <= this.context.tree.lastOriginNumber(header.originReplica, header.originEpoch) + 1;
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
   * soon as the local disk has caught up. No block is built while that disk is stalled, or while the unapplied log is at `maxWaitingBytes`.
   */
  pump(): void {
    const { apply, logClock, options, raft } = this.context;
    while (
      this.waiting.length > 0 &&
      raft.canPropose &&
      !raft.isDiskOverdue &&
      (raft.commitIndex >= raft.lastIndex || (this.waitingBytes >= options.blockBytesMax && raft.undurableBlocks === 0)) &&
      apply.heldBytes < options.maxWaitingBytes &&
      logClock.canStamp()
    ) {
      let bytes = 0;
      let count = 0;
      let groups = 0;
      const origins: ReplicaId[] = [];
      for (const group of this.waiting) {
        if (groups > 0 && (bytes + group.bytes.length > options.blockBytesMax || count + group.count > BLOCK_ENTRIES_MAX)) break;
        bytes += group.bytes.length;
        count += group.count;
        groups += 1;
        if (!origins.includes(group.origin)) origins.push(group.origin);
      }
      const taken = this.waiting.splice(0, groups).map((group) => group.bytes);
      this.waitingBytes -= bytes;
      this.propose(taken, count, origins);
    }
  }

  /** `origins` are the replicas that forwarded the `count` entries. */
  private propose(groups: readonly Uint8Array[], count: number, origins: readonly ReplicaId[]): void {
    const { busy, consensus, host, logClock } = this.context;
    const { timeMs, clockOffsetMs } = logClock.next();
    const body = encodeBlockBody(timeMs, groups, clockOffsetMs);
    this.lastBlockEntries = count;
    busy.onStep(body.length);
    consensus.step({ type: 'propose', count, body, waiting: origins });
    host.observe.proposed(count, body.length);
  }
}
