import type { ReplicaId } from '@grove/raft';
import type { Host, PeerStatus } from '../ports';

export interface OwnStatusDeps extends Pick<Host, 'log' | 'fatal' | 'markSuperseded'> {
  readonly replica: ReplicaId;
  /** True in a StatefulSet, where a replica's address is its pod's name and never needs to be changed. */
  readonly isPod?: boolean;
  /** Returns this replica's address in the membership, or null if it is not a member. */
  address(): string | null;
  /** Returns true while this replica waits to bootstrap or join a cluster. */
  isJoining?(): boolean;
  nowMs(): number;
}

/** Grace period for DNS updates and for a peer's listener to start. */
const WARN_AFTER_MS = 3_000;

const UNREACHED_POD =
  "a peer is ignoring this replica because it cannot reach this pod yet, usually because DNS still returns the pod's previous IP address; if this lasts longer than the DNS cache, check the headless Service and the network policies";

const UNREACHED_JOINING =
  "a peer accepts this replica's connections but does not connect back; that peer's log says why. If it says nothing, the peer does not list this replica: give all initial members the same --members or, if the cluster exists, run grove member add";

const warnings: { readonly [Status in PeerStatus]?: string } = {
  other:
    'another process with a different data directory is running at the registered address of this replica; stop one of the two processes. If the stopped process should rejoin the cluster, empty its data directory first',
  unreached:
    'a peer is ignoring this replica because it cannot reach this replica at its registered address; run the replica at that address, or update the address with grove member move. If most members have new addresses, see --previous-members',
  superseded:
    'a peer was started from recovered data, although this cluster still has a quorum; stop that peer and restart it with an empty data directory',
  foreign:
    'a peer belongs to a different cluster with the same name, so the two replicas ignore each other; check the peer addresses of both clusters, and the data directories of both replicas',
};

/**
 * Acts on the status that peers report for this process. A process cannot detect on its own that its data directory is a copy or was rolled
 * back.
 */
export class OwnStatusMonitor {
  /**
   * The latest status that each peer has reported for this process. A report is kept while its peer is down, because a peer that accepted
   * this process may accept it again after coming back.
   */
  private readonly reports = new Map<ReplicaId, { readonly peerStatus: PeerStatus; readonly sinceMs: number; isLogged: boolean }>();

  /** Peers that have accepted this process since it started. */
  private readonly acceptedBy = new Set<ReplicaId>();

  constructor(private readonly host: OwnStatusDeps) {}

  onPeerReport(peer: ReplicaId, status: PeerStatus): void {
    const nowMs = this.host.nowMs();
    const known = this.reports.get(peer);
    const report = known?.peerStatus === status ? known : { peerStatus: status, sinceMs: nowMs, isLogged: false };
    this.reports.set(peer, report);
    if (status === 'counts') {
      this.acceptedBy.add(peer);
      return;
    }
    const address = this.host.address();
    if (status === 'forgotten') {
      this.host.fatal(
        `this data directory is older than the state that replica ${this.host.replica} acknowledged to replica ${peer}, for example because old files were restored; restart with an empty data directory to resynchronize from the other replicas`,
        null,
      );
    } else if (status === 'superseded' && !this.acceptedBy.has(peer)) {
      this.host.markSuperseded?.();
      this.host.fatal(
        `this data directory predates a recovery of the cluster, and replica ${peer} has the recovered data; move the directory aside and restart with an empty one to resynchronize from the other replicas`,
        null,
      );
    } else if (status === 'copy' && ![...this.reports.values()].some((each) => each.peerStatus === 'counts')) {
      this.host.fatal(
        `this data directory is a copy: replica ${this.host.replica} is already running ${address === null ? 'at its address' : `at ${address}`}, according to replica ${peer}; exiting`,
        null,
      );
    } else if (report.isLogged || nowMs - report.sinceMs < WARN_AFTER_MS) {
      return;
    } else if (status === 'unreached' && this.host.isPod !== true && this.host.isJoining?.() === true) {
      report.isLogged = true;
      this.host.log('warn', UNREACHED_JOINING, { peer });
    } else if (address !== null) {
      report.isLogged = true;
      this.host.log(
        'warn',
        (status === 'unreached' && this.host.isPod === true ? UNREACHED_POD : warnings[status]) ??
          'a peer is ignoring this process because it has already accepted another process that uses a copy of this data directory',
        {
          peer,
          address,
        },
      );
    }
  }
}
