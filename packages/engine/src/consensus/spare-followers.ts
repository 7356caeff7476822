import type { Message, Raft, ReplicaId } from '@grove/raft';
import type { Clock, TimerHandle } from '../ports';
import { UNHURRIED_MS } from './commit-notices';

type Append = Extract<Message, { type: 'append' }>;

/** This often a block goes to all at once, which shows who is quickest now. */
const RACE_EVERY_MS = 1_000;
/** A follower that has asked for a read index has clients that wait, for so long. */
const ASKED_MS = 1_000;
const LONE_BYTES_MAX = 4_096;

/**
 * Single writes in quick succession go at once only to a quorum: the followers whose clients wait, then the quickest. The others get all blocks of
 * `UNHURRIED_MS` in one message, and sync once for them. To consensus this is a slow network, no more. If a member of the quorum fails, one write
 * waits that long; the next one is then no longer in quick succession, and goes to all.
 */
export class SpareFollowers {
  private readonly held = new Map<ReplicaId, Append>();
  private timer: TimerHandle | null = null;
  private readonly askedAtMs = new Map<ReplicaId, number>();
  /** The last block that went to all, and who acknowledged it, in this order. */
  private race = { index: 0, atMs: -Infinity, order: [] as ReplicaId[] };
  /** The newest block, and who gets it at once; null: all. */
  private newest = { index: 0, atMs: -Infinity, quorum: null as ReplicaId[] | null };

  constructor(
    private readonly raft: Pick<Raft, 'term' | 'commitIndex' | 'lastIndex' | 'isQuorumWith'>,
    private readonly clock: Pick<Clock, 'nowMs' | 'setTimer' | 'clearTimer'>,
    /** No client of this follower waits for commits. */
    private readonly isUnhurried: (follower: ReplicaId, nowMs: number) => boolean,
    private readonly send: (to: ReplicaId, append: Append) => void,
  ) {}

  /** Sends an append, now or soon, and never before an earlier one. */
  take(to: ReplicaId, append: Append): void {
    const mayWait = this.isLone(append) && this.isSpare(to);
    const before = this.held.get(to);
    if (mayWait && before?.term === append.term && before.blocks.at(-1)?.lastIndex === append.prev.index) {
      this.held.set(to, { ...before, blocks: before.blocks.concat(append.blocks) });
      return;
    }
    this.release(to);
    if (!mayWait) return this.send(to, append);
    this.held.set(to, append);
    this.timer ??= this.clock.setTimer(UNHURRIED_MS, () => {
      this.timer = null;
      for (const follower of this.held.keys()) this.release(follower);
    });
  }

  hear(from: ReplicaId, message: Message): void {
    if (message.type === 'readIndex') {
      this.askedAtMs.set(from, this.clock.nowMs());
      this.release(from);
    } else if (message.type === 'appendReply' && message.accepted && message.index === this.race.index) this.race.order.push(from);
  }

  stop(): void {
    if (this.timer !== null) this.clock.clearTimer(this.timer);
  }

  private isLone({ prev, commitIndex, blocks }: Append): boolean {
    const block = blocks[0];
    return (
      prev.index === commitIndex &&
      block?.type === 'entries' &&
      block.firstIndex === this.raft.lastIndex &&
      block.bytes.length <= LONE_BYTES_MAX
    );
  }

  private isSpare(follower: ReplicaId): boolean {
    const index = this.raft.lastIndex;
    if (index !== this.newest.index) {
      const atMs = this.clock.nowMs();
      const isInRow = index === this.newest.index + 1 && atMs - this.newest.atMs < UNHURRIED_MS && atMs - this.race.atMs < RACE_EVERY_MS;
      this.newest = { index, atMs, quorum: isInRow ? this.quorum(atMs) : null };
      if (this.newest.quorum === null) this.race = { index, atMs, order: [] };
    }
    return this.newest.quorum?.includes(follower) === false && this.mayWait(follower, this.newest.atMs);
  }

  private quorum(nowMs: number): ReplicaId[] | null {
    const { raft, race } = this;
    const chosen = race.order.filter((follower) => !this.mayWait(follower, nowMs));
    for (const follower of race.order) {
      if (raft.isQuorumWith(chosen)) return chosen;
      chosen.push(follower);
    }
    return raft.isQuorumWith(chosen) ? chosen : null;
  }

  private mayWait(follower: ReplicaId, nowMs: number): boolean {
    return this.isUnhurried(follower, nowMs) && nowMs - (this.askedAtMs.get(follower) ?? -Infinity) >= ASKED_MS;
  }

  private release(to: ReplicaId): void {
    const append = this.held.get(to);
    if (append === undefined) return;
    this.held.delete(to);
    this.send(to, append.term === this.raft.term ? { ...append, commitIndex: this.raft.commitIndex } : append);
  }
}
