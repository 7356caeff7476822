import type { Input, ReplicaId } from '@grove/raft';
import type { Clock, Host } from '../ports';
import type { Snapshots } from './snapshots';

/** Maximum time that a diverged leader waits for a leadership transfer. */
const HANDOVER_MS_MAX = 1_000;
const LOOK_EVERY_MS = 20;

export interface RebuildSteps {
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
 * The restart rebuilds the state from the last snapshot before the divergence and the log after it, so the replica can vote immediately. If
 * the log does not reach back to such a snapshot, the replica gets its state from the leader and does not vote until then.
 */
export class Divergence {
  private startedAtMs: number | null = null;

  constructor(
    private readonly host: RebuildSteps,
    private readonly snapshots: Pick<Snapshots, 'discardAfter' | 'stop'>,
    private readonly clock: Clock,
    private readonly process: Host,
  ) {}

  get isDiverged(): boolean {
    return this.startedAtMs !== null;
  }

  begin(zxid: number, mine: string, theirs: string, soundZxid: number): void {
    if (this.startedAtMs !== null) return;
    this.startedAtMs = this.clock.nowMs();
    this.process.log('error', 'this replica’s state is not what a majority has at the same zxid: it serves nobody and is rebuilt', {
      zxid,
      mine,
      theirs,
      soundZxid,
    });
    this.host.endClients('this replica rebuilds its state: attach elsewhere');
    if (this.host.leader() === this.host.replica && this.host.hasOtherVoters()) this.host.step({ type: 'transferLeadership', to: null });
    this.whenHandedOver(this.startedAtMs + HANDOVER_MS_MAX, () => {
      this.snapshots.stop();
      this.snapshots.discardAfter(soundZxid, (error) => {
        this.process.fatal(
          `the state differed from a majority’s at zxid ${zxid} (${mine}, not ${theirs}): starting anew from a snapshot not newer than ${soundZxid}`,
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
    this.clock.setTimer(LOOK_EVERY_MS, () => {
      this.whenHandedOver(deadlineMs, then);
    });
  }
}
