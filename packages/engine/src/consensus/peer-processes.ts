import type { ReplicaId } from '@grove/raft';
import type { PeerIdentity, PeerStanding, PeerTransport } from '../ports';

export interface PeerLookup {
  readonly transport: Pick<PeerTransport, 'identify' | 'leave'>;
  /** Returns true if the peer's data directory is known to have been rolled back. */
  hasForgotten(peer: ReplicaId, identity: PeerIdentity): boolean;
}

/**
 * Decides which process is accepted for each peer ID: the one listening at the member's registered address.
 *
 * A process started from a copied data directory is indistinguishable from a restart of the original. If both were accepted, they could
 * vote twice in a term and acknowledge entries for each other. Only one can own the address. While the address is unreachable, the accepted
 * process does not change.
 */
export class PeerProcesses {
  private readonly counted = new Map<ReplicaId, string>();
  private asked = 0;
  /** The newest completed lookup per peer. Results of older lookups that arrive later are ignored. */
  private readonly answered = new Map<ReplicaId, number>();

  constructor(private readonly host: PeerLookup) {}

  /**
   * Returns true if `process` is the accepted process for the peer. Older versions send no process ID and are accepted until a process with
   * an ID is.
   */
  counts(peer: ReplicaId, process: string): boolean {
    return (this.counted.get(peer) ?? '') === process;
  }

  /**
   * Determines the status of a process that connects as `peer`. The address is looked up after the connection arrives, because an earlier
   * lookup could have found the process's predecessor.
   */
  judge(peer: ReplicaId, dialler: PeerIdentity, judged: (standing: PeerStanding) => void): void {
    if (this.counted.get(peer) === dialler.process) {
      judged('counts');
      return;
    }
    this.asked += 1;
    const question = this.asked;
    this.host.transport.identify(peer, (there) => {
      let hasForgotten = false;
      if (there !== null && question > (this.answered.get(peer) ?? 0)) {
        this.answered.set(peer, question);
        hasForgotten = this.counted.get(peer) !== there.process && this.host.hasForgotten(peer, there);
        if (!hasForgotten) this.found(peer, there.process);
      }
      judged(hasForgotten && there?.process === dialler.process ? 'forgotten' : this.standingOf(peer, dialler, there));
    });
  }

  private found(peer: ReplicaId, process: string): void {
    if (this.counted.get(peer) === process) return;
    this.counted.set(peer, process);
    this.host.transport.leave(peer, process);
  }

  private standingOf(peer: ReplicaId, dialler: PeerIdentity, there: PeerIdentity | null): PeerStanding {
    const counted = this.counted.get(peer);
    if (counted === dialler.process) return 'counts';
    if (there === null) {
      // Older versions send no process ID and are accepted without a lookup.
      return dialler.process === '' && counted === undefined ? 'counts' : 'unreached';
    }
    // This lookup found the process, but a newer lookup has found a different one.
    if (there.process === dialler.process) return 'unreached';
    return there.incarnation !== '' && there.incarnation === dialler.incarnation ? 'copy' : 'other';
  }
}
