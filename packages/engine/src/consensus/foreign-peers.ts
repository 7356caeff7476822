import type { ClusterIdentity, Lineage } from '@grove/wire';
import type { PeerIdentity, PeerStatus } from '../ports';
import { statusByClusterIdentity, statusByLineage } from './lineage';

/** What this replica currently knows about its cluster. */
interface OwnCluster {
  readonly lineage: Lineage | null;
  readonly clusterId: string;
  readonly clusterIdentity: ClusterIdentity | undefined;
}

/** Tracks the replicas that belong to another cluster but have connected with the ID of a member of this one. Their messages are dropped. */
export class ForeignPeers {
  /** The incarnations (data directory IDs) of those replicas. */
  private readonly incarnations = new Set<string>();
  /** The processes that connected before this replica belonged to a cluster, by incarnation. */
  private readonly earlyDialers = new Map<string, PeerIdentity>();

  constructor(private readonly own: OwnCluster) {}

  has(incarnation: string): boolean {
    return this.incarnations.has(incarnation);
  }

  /** Records a process that belongs to another cluster, and returns its status. Returns null for other processes. */
  rejectIfForeign(dialer: PeerIdentity): PeerStatus | null {
    const { own } = this;
    const status = statusByLineage(own.lineage, own.clusterId, dialer) ?? statusByClusterIdentity(own.clusterIdentity, dialer);
    if (status !== null) this.incarnations.add(dialer.incarnation);
    else if (dialer.clusterIdentity !== undefined) this.incarnations.delete(dialer.incarnation);
    return status;
  }

  addEarlyDialer(dialer: PeerIdentity): void {
    this.earlyDialers.set(dialer.incarnation, dialer);
  }

  /** Checks all early dialers again, after this replica has joined a cluster. Returns true if any of them is foreign. */
  rejectEarlyDialers(): boolean {
    const statuses = [...this.earlyDialers.values()].map((dialer) => this.rejectIfForeign(dialer));
    this.earlyDialers.clear();
    return statuses.some((status) => status !== null);
  }
}
