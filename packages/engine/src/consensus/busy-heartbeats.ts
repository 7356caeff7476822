import type { Message, ReplicaId } from '@grove/raft';
import type { Context } from '../context';
import { encodeRaftMessage } from './peer-codec';

type Beat = Extract<Message, { type: 'heartbeat' | 'heartbeatReply' }>;

/** Copying, checksumming or applying more than this many bytes is a large step. Blocks of small writes stay below it by default. */
const LARGE_STEP_BYTES = 2 * 1024 * 1024;
/** `poll` is active for this long after a large step, which covers the responses, events and snapshots that follow from that step. */
const ACTIVE_MS = 2_000;

/**
 * Keeps heartbeats and their replies flowing while one event loop iteration handles large values. No timer fires and no heartbeat is read
 * during an iteration, and each value is copied several times, so a busy replica would look dead to its peers. Between the large steps,
 * this class repeats the last heartbeat or reply if a heartbeat interval has passed. To Raft, that is a duplicate from the network, so
 * safety is unaffected. A hung process repeats nothing, so it is detected as quickly as ever.
 */
export class BusyHeartbeats {
  private readonly last = new Map<ReplicaId, { readonly beat: Beat; sentMs: number }>();
  private activeUntilMs: number | null = null;

  constructor(private readonly context: Context) {}

  onSent(to: ReplicaId, beat: Beat): void {
    // Round 0 marks a commit notice, which gets no reply, or the reply of a replica that does not vote.
    if (beat.round !== 0) this.last.set(to, { beat, sentMs: this.context.nowMs() });
  }

  /** Called before or after a step that handles this many bytes. */
  onStep(bytes: number): void {
    if (bytes > LARGE_STEP_BYTES) this.onLargeStep();
  }

  /** Called before or after a step that takes long regardless of its size in bytes. */
  onLargeStep(): void {
    this.activeUntilMs = this.context.nowMs() + ACTIVE_MS;
    this.poll();
  }

  /** Called between steps of unknown size. */
  poll(): void {
    if (this.activeUntilMs === null) return;
    const { clock, digestSampler, options, raft, transport } = this.context;
    const nowMs = this.context.nowMs();
    if (nowMs > this.activeUntilMs) this.activeUntilMs = null;
    for (const [to, last] of this.last) {
      const { beat } = last;
      const isCurrent = beat.term === raft.term && (beat.type === 'heartbeat' ? raft.role === 'leader' : raft.leader === to);
      if (!isCurrent) this.last.delete(to);
      else if (nowMs - last.sentMs > options.heartbeatIntervalMs) {
        last.sentMs = nowMs;
        if (!this.context.consensus.stopped)
          transport.send(to, 'control', encodeRaftMessage(beat, digestSampler.samples(), Math.floor(clock.wallMs())).bytes);
      }
    }
  }
}
