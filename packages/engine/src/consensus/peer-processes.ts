import type { ReplicaId } from '@grove/raft';
import type { PeerIdentity, PeerStatus, PeerTransport } from '../ports';

/**
 * Decides which process is accepted for each peer ID: the one listening at the member's registered address.
 *
 * A process started from a copied data directory is indistinguishable from a restart of the original. If both were accepted, they could
 * vote twice in a term and acknowledge entries for each other. Only one of the two can listen at the registered address. While the address
 * is unreachable, the accepted process does not change.
 */
export class PeerProcesses {
  private readonly accepted = new Map<ReplicaId, string>();
  private lookupCount = 0;
  /**
   * For each peer, the sequence number of the newest completed lookup. A lookup finds out which process listens at the peer's address.
   * Results of older lookups that arrive later are ignored.
   */
  private readonly completedLookups = new Map<ReplicaId, number>();

  constructor(
    private readonly transport: Pick<PeerTransport, 'identify' | 'leave'>,
    /** Returns true if the peer's data directory is known to have been rolled back. */
    private readonly isRolledBack: (peer: ReplicaId, identity: PeerIdentity) => boolean,
  ) {}

  /** Returns true if `process` is the accepted process for the peer. */
  isAccepted(peer: ReplicaId, process: string): boolean {
    return (this.accepted.get(peer) ?? '') === process;
  }

  /**
   * Determines the status of a process that connects as `peer`, by looking up which process listens at the peer's address. The lookup
   * starts after the connection arrives, because an earlier lookup could have found the previous process at that address.
   */
  verify(peer: ReplicaId, dialer: PeerIdentity, done: (status: PeerStatus) => void): void {
    if (this.accepted.get(peer) === dialer.process) {
      done('counts');
      return;
    }
    this.lookupCount += 1;
    const lookup = this.lookupCount;
    this.transport.identify(peer, (atAddress) => {
      let isRolledBack = false;
      if (atAddress !== null && lookup > (this.completedLookups.get(peer) ?? 0)) {
        this.completedLookups.set(peer, lookup);
        isRolledBack = this.accepted.get(peer) !== atAddress.process && this.isRolledBack(peer, atAddress);
        if (!isRolledBack) this.accept(peer, atAddress.process);
      }
      done(isRolledBack && atAddress?.process === dialer.process ? 'forgotten' : this.statusOf(peer, dialer, atAddress));
    });
  }

  private accept(peer: ReplicaId, process: string): void {
    if (this.accepted.get(peer) === process) return;
    this.accepted.set(peer, process);
    this.transport.leave(peer, process);
  }

  private statusOf(peer: ReplicaId, dialer: PeerIdentity, atAddress: PeerIdentity | null): PeerStatus {
    const accepted = this.accepted.get(peer);
    if (accepted === dialer.process) return 'counts';
    if (atAddress === null) return 'unreached';
    // This lookup found the connecting process at the peer's address, but a newer lookup has found a different process there, so the
    // connecting process is not accepted.
    if (atAddress.process === dialer.process) return 'unreached';
    return atAddress.incarnation !== '' && atAddress.incarnation === dialer.incarnation ? 'copy' : 'other';
  }
}
