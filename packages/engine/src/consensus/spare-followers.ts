import type { Message, ReplicaId } from '@grove/raft';
import type { Context } from '../context';
import type { TimerHandle } from '../ports';
import { NOTICE_DELAY_MS_MAX } from './commit-notices';

type Append = Extract<Message, { type: 'append' }>;

/** How often a block of entries is sent to all followers at once, to measure which followers are fastest. */
const RACE_EVERY_MS = 1_000;
/** For this long after a follower requests a read index, its clients are assumed to be waiting. */
const READ_INDEX_WINDOW_MS = 1_000;
const SINGLE_WRITE_BYTES_MAX = 4_096;

/**
 * Reduces the cost of back-to-back single writes. Each block of entries is sent immediately to only as many followers as a quorum needs.
 * Followers with waiting clients are chosen first, then the fastest followers. The other followers receive several blocks in one delayed
 * message and need only one fsync for those blocks. To Raft, the delay looks like a slow network.
 *
 * If one of the chosen followers fails, one write is delayed. The next write is then no longer back-to-back and goes to all followers.
 */
export class SpareFollowers {
  private readonly held = new Map<ReplicaId, Append>();
  private timer: TimerHandle | null = null;
  private readonly readIndexAtMs = new Map<ReplicaId, number>();
  /** The last block sent to all followers, and the order of their acknowledgements. */
  private race = { index: 0, atMs: -Infinity, order: [] as ReplicaId[] };
  /** The newest block, and the followers that receive it immediately. `quorum` is null if all followers do. */
  private newest = { index: 0, atMs: -Infinity, quorum: null as ReplicaId[] | null };

  constructor(private readonly context: Context) {}

  /** Sends an append immediately or after a short delay, preserving order. */
  take(to: ReplicaId, append: Append): void {
    const mayWait = this.isSingleWrite(append) && this.isSpare(to);
    const before = this.held.get(to);
    if (mayWait && before?.term === append.term && before.blocks.at(-1)?.lastIndex === append.prev.index) {
      this.held.set(to, { ...before, blocks: before.blocks.concat(append.blocks) });
      return;
    }
    this.release(to);
    if (!mayWait) return this.context.consensus.sendAppend(to, append);
    this.held.set(to, append);
    this.timer ??= this.context.clock.setTimer(NOTICE_DELAY_MS_MAX, () => {
      this.timer = null;
      for (const follower of this.held.keys()) this.release(follower);
    });
  }

  onMessage(from: ReplicaId, message: Message): void {
    if (message.type === 'readIndex') {
      this.readIndexAtMs.set(from, this.context.nowMs());
      this.release(from);
    } else if (message.type === 'appendReply' && message.accepted && message.index === this.race.index) this.race.order.push(from);
  }

  stop(): void {
    if (this.timer !== null) this.context.clock.clearTimer(this.timer);
  }

  private isSingleWrite({ prev, commitIndex, blocks }: Append): boolean {
    const block = blocks[0];
    return (
      prev.index === commitIndex &&
      block?.type === 'entries' &&
      block.firstIndex === this.context.raft.lastIndex &&
      block.bytes.length <= SINGLE_WRITE_BYTES_MAX
    );
  }

  private isSpare(follower: ReplicaId): boolean {
    const index = this.context.raft.lastIndex;
    if (index !== this.newest.index) {
      const atMs = this.context.nowMs();
      const isBackToBack =
        index === this.newest.index + 1 && atMs - this.newest.atMs < NOTICE_DELAY_MS_MAX && atMs - this.race.atMs < RACE_EVERY_MS;
      this.newest = { index, atMs, quorum: isBackToBack ? this.quorum(atMs) : null };
      if (this.newest.quorum === null) this.race = { index, atMs, order: [] };
    }
    return this.newest.quorum?.includes(follower) === false && this.mayWait(follower, this.newest.atMs);
  }

  private quorum(nowMs: number): ReplicaId[] | null {
    const { race } = this;
    const { raft } = this.context;
    const chosen = race.order.filter((follower) => !this.mayWait(follower, nowMs));
    for (const follower of race.order) {
      if (raft.isQuorumWith(chosen)) return chosen;
      chosen.push(follower);
    }
    return raft.isQuorumWith(chosen) ? chosen : null;
  }

  private mayWait(follower: ReplicaId, nowMs: number): boolean {
    return this.context.notices.mayWait(follower, nowMs) && nowMs - (this.readIndexAtMs.get(follower) ?? -Infinity) >= READ_INDEX_WINDOW_MS;
  }

  private release(to: ReplicaId): void {
    const append = this.held.get(to);
    if (append === undefined) return;
    this.held.delete(to);
    this.context.consensus.sendAppend(
      to,
      append.term === this.context.raft.term ? { ...append, commitIndex: this.context.raft.commitIndex } : append,
    );
  }
}
