import type { Context } from '../context';
import type { BufferedConnection } from './session-connection';

/** The most output that is held for all sessions together. A session that adds more is sent all of its output. */
const HELD_BYTES_MAX = 32 * 1024 * 1024;

/**
 * Holds the output of sessions if a pause has cost this replica its contact with the leader, until it has caught up. Any frame restarts a
 * client's wait, so a replica that only pauses again would keep its clients for too long (P13).
 */
export class ResumeGate {
  /** Null while the gate is open. */
  private held: { readonly connections: Set<BufferedConnection>; bytes: number } | null = null;

  constructor(private readonly context: Context) {}

  /** Returns true if the connection must keep `bytes` more of its output. It is flushed again when the gate opens. */
  holds(connection: BufferedConnection, bytes: number, nowMs = this.context.nowMs()): boolean {
    const { context } = this;
    if (this.held === null) {
      context.runningClock.observe(nowMs);
      if (context.runningClock.recentPauses.totalMs <= context.lag.moveMs || context.freshness.isFresh(nowMs)) return false;
      this.held = { connections: new Set(), bytes: 0 };
      context.barrier.linearizable({ onBarrier: () => this.open() });
    }
    this.held.connections.add(connection);
    this.held.bytes += bytes;
    return this.held.bytes <= HELD_BYTES_MAX;
  }

  private open(): void {
    for (const connection of this.held?.connections ?? []) this.context.frames.markDirty(connection);
    this.held = null;
  }
}
