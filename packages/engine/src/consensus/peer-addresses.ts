import { MOVED_GRACE_MS, type ClusterConfig, type ReplicaId } from '@grove/raft';

export interface PeerAddress {
  readonly id: ReplicaId;
  readonly address: string;
}

/** How long a removed member stays connected after its removal is committed, so that it learns of the removal. */
export const REMOVED_GRACE_MS = 1_000;

/**
 * After this long, a member's new address is used even if the address change is uncommitted, because the member's acknowledgement may be
 * needed to commit the change.
 */
const UNCOMMITTED_MS = 5_000;

/**
 * Computes the peers to connect to: the members of the latest and the committed configuration, plus the leader. A replica that is catching
 * up replays old configurations that may not include the current leader, and it must still be able to reply to that leader.
 */
export class PeerAddresses {
  private readonly known = new Map<ReplicaId, string>();
  private members: ReadonlySet<ReplicaId> = new Set();
  /** Removed members, and the time at which to disconnect from each of them. */
  private readonly left = new Map<ReplicaId, number>();
  /** For each member whose address has changed: the old address, and the time until which the old address is still used. */
  private readonly moved = new Map<ReplicaId, { readonly address: string; untilMs: number; isCommitted: boolean }>();
  /** The address in use for each member. */
  private readonly used = new Map<ReplicaId, string>();
  /** Member addresses from a newer membership version than this replica has. */
  private announced: { readonly version: number; readonly addresses: ReadonlyMap<ReplicaId, string> } | null = null;

  constructor(
    private readonly replica: ReplicaId,
    initialMembers: readonly { readonly id: ReplicaId; readonly peerAddress: string }[],
  ) {
    for (const { id, peerAddress } of initialMembers) this.known.set(id, peerAddress);
  }

  of(config: ClusterConfig, committed: ClusterConfig, leader: ReplicaId | null, nowMs: number): readonly PeerAddress[] {
    if (leader === null && this.announced !== null) return this.announcedPeers(config);
    this.follow(new Set([...config.members, ...committed.members].map(({ id }) => id)), nowMs);
    const peers: PeerAddress[] = [];
    for (const { id, peerAddress } of config.members) {
      this.known.set(id, peerAddress);
      if (id === this.replica || (id === leader && this.announced !== null)) continue;
      const isCommitted = committed.members.some((member) => member.id === id && member.peerAddress === peerAddress);
      const address = this.addressOf(id, peerAddress, isCommitted, nowMs);
      this.used.set(id, address);
      peers.push({ id, address });
    }
    for (const id of [...this.members, ...this.left.keys(), ...(leader === null ? [] : [leader])]) {
      const address = (id === leader ? this.announced?.addresses.get(id) : undefined) ?? this.known.get(id);
      if (id !== this.replica && address !== undefined && !peers.some((peer) => peer.id === id)) peers.push({ id, address });
    }
    return peers;
  }

  /**
   * Returns the peers to connect to while the leader is unknown. Any member of the announced membership may be the leader, and a leader is
   * accepted only at its current address, so announced addresses override those in the local configuration.
   */
  private announcedPeers({ members }: ClusterConfig): readonly PeerAddress[] {
    const addresses = new Map([...members.map(({ id, peerAddress }) => [id, peerAddress] as const), ...(this.announced?.addresses ?? [])]);
    addresses.delete(this.replica);
    return [...addresses].map(([id, address]) => ({ id, address }));
  }

  /**
   * Records a membership announcement. A leader sends one to a replica that does not respond, because that replica's log may lack the
   * leader's current address. The announcement affects only where messages are sent; Raft decides which leader to follow.
   */
  onAnnounced(version: number, { members }: ClusterConfig): void {
    if (version <= (this.announced?.version ?? 0)) return;
    this.announced = { version, addresses: new Map(members.map(({ id, peerAddress }) => [id, peerAddress])) };
  }

  /** Drops the announced membership once the local state has reached its version. */
  onVersionReached(version: number): void {
    if (this.announced !== null && version >= this.announced.version) this.announced = null;
  }

  /**
   * Returns the address to use for a member. The old address is kept briefly after an address change is committed, because the member may
   * still be at the old address, waiting for the response to that change. At startup, the latest address in the log is used.
   */
  private addressOf(id: ReplicaId, address: string, isCommitted: boolean, nowMs: number): string {
    const used = this.used.get(id) ?? address;
    if (used === address) {
      this.moved.delete(id);
      return address;
    }
    const moved = this.moved.get(id) ?? { address: used, untilMs: nowMs + UNCOMMITTED_MS, isCommitted: false };
    if (isCommitted && !moved.isCommitted) {
      moved.isCommitted = true;
      moved.untilMs = Math.min(moved.untilMs, nowMs + MOVED_GRACE_MS);
    }
    if (moved.untilMs > nowMs) {
      this.moved.set(id, moved);
      return used;
    }
    this.moved.delete(id);
    return address;
  }

  /** Returns the address in use for a member. */
  currentAddressOf(id: ReplicaId): string | undefined {
    return this.used.get(id);
  }

  /** Keeps a removed member connected until `untilMs`. */
  keepConnected(id: ReplicaId, untilMs: number): void {
    if (!this.members.has(id)) this.left.set(id, untilMs);
  }

  /** Returns true if a grace period has ended, so the peer list must be recomputed. */
  hasExpiredGrace(nowMs: number): boolean {
    for (const untilMs of this.left.values()) if (untilMs <= nowMs) return true;
    for (const { untilMs } of this.moved.values()) if (untilMs <= nowMs) return true;
    return false;
  }

  private follow(members: ReadonlySet<ReplicaId>, nowMs: number): void {
    for (const [id, untilMs] of this.left) if (untilMs <= nowMs) this.left.delete(id);
    for (const id of this.members) this.left.set(id, this.left.get(id) ?? nowMs + REMOVED_GRACE_MS);
    for (const id of members) this.left.delete(id);
    this.members = members;
    for (const map of [this.used, this.moved]) for (const id of map.keys()) if (!members.has(id)) map.delete(id);
  }
}
