import type { BufferedConnection } from '../clients/connection-roles';
import type { RunningClock } from '../consensus/running-clock';
import type { ReadBarrier } from '../reads/read-barrier';

/** A pause is long if two of them leave a client too little time to move within 3 s. */
const LONG_PAUSE_MS = 1_200;
/** More output than this is sent at once, so that the gate holds little memory. */
const HELD_BYTES_MAX = 16_384;

export interface ResumeGateHost {
  readonly runningClock: RunningClock;
  readonly barrier: ReadBarrier;
  isFresh(): boolean;
  markDirty(connection: BufferedConnection): void;
}

/**
 * Holds the sessions' output after a long pause of this process, until the replica has caught up. Any frame restarts a client's wait for
 * its replica, so a replica that only pauses again would keep its clients for too long (P13).
 */
export class ResumeGate {
  /** Null while the gate is open. */
  private held: Set<BufferedConnection> | null = null;

  constructor(private readonly host: ResumeGateHost) {}

  /** Returns true if the connection must keep its `bytes` of output. It is flushed again when the gate opens. */
  holds(connection: BufferedConnection, bytes: number): boolean {
    const { host } = this;
    if (this.held === null) {
      host.runningClock.nowMs();
      if (host.runningClock.recentPauses.totalMs < LONG_PAUSE_MS || host.isFresh()) return false;
      this.held = new Set();
      host.barrier.linearizable({ onBarrier: () => this.open() });
    }
    this.held.add(connection);
    return bytes <= HELD_BYTES_MAX;
  }

  private open(): void {
    for (const connection of this.held ?? []) this.host.markDirty(connection);
    this.held = null;
  }
}
