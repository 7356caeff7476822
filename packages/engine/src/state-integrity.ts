import type { ReplicaId } from '@grove/raft';
import type { TreeApi } from '@grove/tree';
import type { DigestReport } from './consensus/peer-codec';
import type { EnginePorts } from './ports';
import { DigestGuard } from './state/digest-guard';
import { DigestSampler } from './state/digest-sampler';
import { Divergence } from './state/divergence';
import type { DivergenceDeps } from './state/divergence';
import { HistoryGuard } from './state/history-guard';
import { MemoryScrubber } from './state/memory-scrubber';
import { SnapshotConfirmation } from './state/snapshot-confirmation';
import type { SnapshotSchedule } from './state/snapshot-schedule';
import type { Snapshots } from './state/snapshots';
import { StateAudit } from './state/state-audit';
import type { StateAuditDeps } from './state/state-audit';
import { TieBreaker } from './state/tie-breaker';

export interface StateIntegrityDeps extends Omit<DivergenceDeps, 'hasOtherVoters'>, Pick<StateAuditDeps, 'log' | 'treeOptions'> {
  tree(): TreeApi;
  voters(): readonly ReplicaId[];
  members(): readonly ReplicaId[];
  schedule(): SnapshotSchedule;
  requestRound(done: () => void): void;
}

/** Wires together the components that keep a wrong state from being served, stored or copied (P11). */
export class StateIntegrity {
  readonly guard: DigestGuard;
  readonly sampler: DigestSampler;
  readonly confirmation: SnapshotConfirmation;
  readonly divergence: Divergence;
  private readonly historyGuard: HistoryGuard;
  private readonly scrubber: MemoryScrubber;
  private readonly tieBreaker: TieBreaker;

  constructor(
    ports: EnginePorts,
    private readonly snapshots: Snapshots,
    private readonly deps: StateIntegrityDeps,
  ) {
    const { clock, host } = ports;
    const nowMs = (): number => clock.nowMs();
    const hasOtherVoters = (): boolean => deps.voters().some((voter) => voter !== deps.replica);
    const divergence = new Divergence({ ...deps, hasOtherVoters }, snapshots, ports);
    this.divergence = divergence;
    this.guard = new DigestGuard(deps.replica, {
      ...deps,
      differs: (peer, zxid, localDigest, peerDigest) => {
        host.log('error', 'state digest mismatch: replicas applied the same log but have different states', {
          peer,
          zxid,
          mine: localDigest,
          theirs: peerDigest,
        });
        host.observe.digestDiffered();
      },
      outvoted: (zxid, localDigest, peerDigest, lastMatchingZxid) => divergence.onOutvoted(zxid, localDigest, peerDigest, lastMatchingZxid),
    });
    this.sampler = new DigestSampler(this.guard, { ...deps, nowMs });
    const audit = new StateAudit({ ...deps, snapshots, host, onWrong: (...found) => divergence.onAuditFailed(...found) });
    this.tieBreaker = new TieBreaker({ guard: this.guard, audit, host, nowMs, onUnverifiable: (zxid) => divergence.onUnverifiable(zxid) });
    this.historyGuard = new HistoryGuard(this.guard, audit, host);
    this.confirmation = new SnapshotConfirmation({
      audit,
      historyGuard: this.historyGuard,
      tieBreaker: this.tieBreaker,
      guard: this.guard,
      sampler: this.sampler,
      snapshots,
      isUrgent: () => deps.schedule().isUrgent,
      requestRound: (done) => deps.requestRound(done),
      retakeAfter: (zxid) => {
        snapshots.cancel();
        deps.schedule().request(zxid + 1, () => undefined);
      },
      onConfirmed: () => deps.schedule().serveRequests(),
      onUnconfirmed: (zxid, source) => {
        this.guard.onUnconfirmedSnapshot(zxid);
        host.log('warn', 'storing a snapshot that no majority has confirmed, because it cannot wait any longer', { zxid, source });
      },
      nowMs,
    });
    snapshots.approval = this.confirmation;
    snapshots.onCorrupted = (cause): void => divergence.onCorrupted(cause);
    this.scrubber = new MemoryScrubber(() => deps.tree(), snapshots.onCorrupted);
  }

  /** Must be called at startup and after a snapshot is installed. */
  onStateLoaded(): void {
    this.guard.onStateLoaded(this.snapshots.provenanceOf(this.deps.tree().appliedZxid).source);
  }

  /** Handles the digests in a heartbeat or in its reply. */
  onReport(peer: ReplicaId, report: DigestReport): void {
    if (report.samples !== undefined) this.historyGuard.samples.set(peer, report.samples);
    this.sampler.onReport(peer, report);
    this.confirmation.check();
  }

  /** Verifies a part of the state in memory, if a pass is due. Returns true while that pass is incomplete. */
  scrub(nowMs: number): boolean {
    if (this.divergence.isDiverged) return false;
    this.scrubber.poll(nowMs);
    return this.scrubber.isWithinPass;
  }

  poll(): void {
    if (this.divergence.isDiverged) return;
    this.sampler.poll();
    this.historyGuard.check();
    this.confirmation.poll();
    this.tieBreaker.poll();
  }
}
