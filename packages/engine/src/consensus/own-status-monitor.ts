import type { ReplicaId } from '@grove/raft';
import type { EngineOptions } from '../options';
import type { Clock, Host, PeerStatus } from '../ports';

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

  constructor(
    private readonly options: Pick<EngineOptions, 'replica' | 'isPod'>,
    private readonly clock: Pick<Clock, 'nowMs'>,
    private readonly host: Pick<Host, 'log' | 'fatal' | 'markSuperseded'>,
  ) {}

  /** `address` is this replica's address in the membership, or null. `isJoining` is true while it waits to bootstrap or join a cluster. */
  onPeerReport(peer: ReplicaId, status: PeerStatus, address: string | null, isJoining: boolean): void {
    const nowMs = this.clock.nowMs();
    const known = this.reports.get(peer);
    const report = known?.peerStatus === status ? known : { peerStatus: status, sinceMs: nowMs, isLogged: false };
    this.reports.set(peer, report);
    if (status === 'counts') {
      this.acceptedBy.add(peer);
      return;
    }
    if (status === 'forgotten') {
      this.host.fatal(
        `this data directory is older than the state that replica ${this.options.replica} acknowledged to replica ${peer}, for example because old files were restored; restart with an empty data directory to resynchronize from the other replicas`,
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
        `this data directory is a copy: replica ${this.options.replica} is already running ${address === null ? 'at its address' : `at ${address}`}, according to replica ${peer}; exiting`,
        null,
      );
    } else if (report.isLogged || nowMs - report.sinceMs < WARN_AFTER_MS) {
      return;
    } else if (status === 'unreached' && this.options.isPod !== true && isJoining) {
      report.isLogged = true;
      this.host.log('warn', UNREACHED_JOINING, { peer });
    } else if (address !== null) {
      report.isLogged = true;
      this.host.log(
        'warn',
        (status === 'unreached' && this.options.isPod === true ? UNREACHED_POD : warnings[status]) ??
          'a peer is ignoring this process because it has already accepted another process that uses a copy of this data directory',
        {
          peer,
          address,
        },
      );
    }
  }
}
