import type { ClusterConfig, ReplicaId } from './types';

/** How long a member's old address stays in use after its new address is committed. */
export const MOVED_GRACE_MS = 1_000;

/**
 * Tracks when members changed address. During the grace period, messages may still use the old address, so contact with a member does not
 * prove that its new address works.
 */
export class MovedMembers {
  private readonly addresses = new Map<ReplicaId, string>();
  /** Time at which each address change was committed, or Infinity if it is not committed yet. */
  private readonly movedMs = new Map<ReplicaId, number>();

  /** Records the address changes in the configuration that has just taken effect. */
  update({ members }: ClusterConfig, isCommitted: boolean, nowMs: number): void {
    for (const { id, peerAddress } of members) {
      const before = this.addresses.get(id) ?? peerAddress;
      if (before !== peerAddress) this.movedMs.set(id, Infinity);
      this.addresses.set(id, peerAddress);
      if (isCommitted && this.movedMs.get(id) === Infinity) this.movedMs.set(id, nowMs);
    }
  }

  /**
   * Returns true if recent contact with the member must have used its current address. `contactWindowMs` is how long a message counts as recent
   * contact.
   */
  isSettled(id: ReplicaId, contactWindowMs: number, nowMs: number): boolean {
    const movedMs = this.movedMs.get(id);
    // The margin beyond the grace period allows for other replicas that learn of the commit slightly later than this replica.
    return movedMs === undefined || nowMs - movedMs >= MOVED_GRACE_MS + 2 * contactWindowMs;
  }
}
