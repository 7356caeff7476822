import type { ClusterConfig, ReplicaId } from './types';

/** How long a member's old address stays in use after its new address is committed. */
export const MOVED_GRACE_MS = 1_000;

/**
 * Tracks when each member's address last changed. For `MOVED_GRACE_MS` after a change is committed, messages may still use the old address,
 * so contact with the member does not show that its new address works.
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
   * Returns true if the member's address has been unchanged for so long that any recent contact must have used that address. Contact counts
   * as recent for `contactWindowMs`.
   */
  isSettled(id: ReplicaId, contactWindowMs: number, nowMs: number): boolean {
    const movedMs = this.movedMs.get(id);
    // Wait longer than the grace period, because other replicas may learn slightly later than this replica that the address change was
    // committed.
    return movedMs === undefined || nowMs - movedMs >= MOVED_GRACE_MS + 2 * contactWindowMs;
  }
}
