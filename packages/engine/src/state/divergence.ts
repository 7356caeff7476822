import type { Input, ReplicaId } from '@grove/raft';
import type { Clock, Host } from '../ports';
import type { Snapshots } from './snapshots';

/** Maximum time that a diverged leader waits for a leadership transfer. */
const HANDOVER_MS_MAX = 1_000;
const POLL_INTERVAL_MS = 20;

export interface DivergenceDeps {
  readonly replica: ReplicaId;
  leader(): ReplicaId | null;
  /** Returns true if another replica could become leader. */
  hasOtherVoters(): boolean;
  step(input: Input): void;
  endClients(message: string): void;
}

/**
 * Handles a diverged state (P11). The replica stops serving, transfers leadership, deletes the snapshots that may be affected, and exits,
 * because nothing in its memory can be trusted.
 *
 * After the restart, the replica rebuilds its state from the last snapshot before the divergence and the log after that snapshot, so it can
 * vote immediately. If the log does not reach back to such a snapshot, the replica gets its state from the leader and does not vote until
 * then.
 */
export class Divergence {
  private startedAtMs: number | null = null;

  constructor(
    private readonly host: DivergenceDeps,
    private readonly snapshots: Pick<Snapshots, 'discardAfter' | 'stop'>,
    private readonly clock: Clock,
    private readonly process: Host,
  ) {}

  get isDiverged(): boolean {
    return this.startedAtMs !== null;
  }

  begin(zxid: number, mine: string, theirs: string, lastMatchingZxid: number): void {
    if (this.startedAtMs !== null) return;
    this.startedAtMs = this.clock.nowMs();
    this.process.log(
      'error',
      'state has diverged from the majority of replicas; this replica will stop serving clients and rebuild its state',
      {
        zxid,
        mine,
        theirs,
        soundZxid: lastMatchingZxid,
      },
    );
    this.host.endClients('this replica is rebuilding its state: connect to another replica');
    if (this.host.leader() === this.host.replica && this.host.hasOtherVoters()) this.host.step({ type: 'transferLeadership', to: null });
    this.whenHandedOver(this.startedAtMs + HANDOVER_MS_MAX, () => {
      this.snapshots.stop();
      this.snapshots.discardAfter(lastMatchingZxid, (error) => {
        this.process.fatal(
          `state diverged from the majority at zxid ${zxid} (digest ${mine}, expected ${theirs}); restart this replica to rebuild its state from a snapshot at or before zxid ${lastMatchingZxid}`,
          error,
        );
      });
    });
  }

  private whenHandedOver(deadlineMs: number, then: () => void): void {
    if (this.host.leader() !== this.host.replica || this.clock.nowMs() >= deadlineMs) {
      then();
      return;
    }
    this.clock.setTimer(POLL_INTERVAL_MS, () => {
      this.whenHandedOver(deadlineMs, then);
    });
  }
}
