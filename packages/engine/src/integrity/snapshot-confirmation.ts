import { CONFIRMED, type Provenance } from '@grove/storage';
import type { Context } from '../context';
import type { StateDigest } from '../snapshots/state-digest';
import type { SnapshotApproval } from '../snapshots/snapshots';
import type { AuditResult } from './state-audit';

/**
 * Once a majority has confirmed a later state, the comparison at the snapshot's own zxid gets this much more time. The peers may no longer
 * have a digest at that zxid.
 */
const EXACT_WAIT_MS = 1_000;
/** A snapshot that is urgently needed waits this long for its confirmation, and between attempts to audit it. */
const URGENT_WAIT_MS = 2_000;
/** Heartbeat rounds for a confirmation: to report the zxid to the leader, to collect the digests, and to announce the result. */
const ROUNDS = 3;

interface Pending extends StateDigest {
  readonly changeCount: number | undefined;
  /** The earliest time for an audit, and the result of the last one. */
  auditMs: number;
  audited: AuditResult | 'running' | null;
  /** The last zxid that a majority had confirmed when the snapshot began. */
  readonly soundZxid: number;
  isConfirmed: boolean;
  /** When a majority first confirmed a later state. */
  laterMatchMs: number;
  /** Completes the snapshot. Null until it is written. */
  complete: ((provenance: Provenance) => void) | null;
}

/**
 * Delays the completion of a snapshot until a majority has confirmed its digest (P11). An incomplete snapshot is not sent, backed up or
 * loaded at startup, and the log is not compacted to it. A diverged state therefore ends with the process that computed it.
 */
export class SnapshotConfirmation implements SnapshotApproval {
  private pending: Pending | null = null;
  /** When the oldest snapshot that is still unconfirmed was written. */
  private waitingSinceMs = Infinity;
  private isRetake = false;

  constructor(private readonly context: Context) {}

  /** How long this replica has been waiting for a majority to confirm a snapshot. An audit ends the wait, however long it takes. */
  get waitingMs(): number {
    return this.pending?.audited === 'running' ? 0 : Math.max(0, this.context.nowMs() - this.waitingSinceMs);
  }

  onBegun({ zxid, digest }: StateDigest): void {
    const { digestGuard, digestSampler } = this.context;
    const soundZxid = digestGuard.matched?.zxid ?? -1;
    const pending: Pending = {
      zxid,
      digest,
      changeCount: digestGuard.changeCountAt(zxid),
      auditMs: this.context.nowMs() + URGENT_WAIT_MS,
      audited: null,
      soundZxid,
      isConfirmed: false,
      laterMatchMs: Infinity,
      complete: null,
    };
    this.pending = pending;
    digestSampler.wantedZxid = zxid;
    digestSampler.poll();
    this.check();
    this.expedite(pending, ROUNDS);
  }

  /** A read index request makes the leader send a round of heartbeats at once. */
  private expedite(pending: Pending, rounds: number): void {
    if (rounds > 0 && pending === this.pending && !pending.isConfirmed)
      this.context.barrier.linearizable({ onBarrier: () => this.expedite(pending, rounds - 1) });
  }

  onWritten(complete: (provenance: Provenance) => void): void {
    if (this.pending === null) return;
    this.pending.complete = complete;
    this.waitingSinceMs = Math.min(this.waitingSinceMs, this.context.nowMs());
    this.check();
  }

  onEnded(): void {
    this.pending = null;
    this.context.digestSampler.wantedZxid = 0;
  }

  /** Completes the pending snapshot if it is confirmed or can wait no longer. Must be called after every report from a peer. */
  check(): void {
    const { pending, context } = this;
    // A completed snapshot would become the base of the history's audit, and hide the fault.
    if (pending === null || context.historyGuard.check()) return;
    pending.isConfirmed ||= this.isConfirmed(pending);
    if (!pending.isConfirmed && this.isOvertaken(pending)) {
      // The peers have moved past this zxid, so take a later snapshot instead.
      this.isRetake = true;
      this.onEnded();
      context.snapshots.cancel();
      context.snapshotSchedule.request(pending.zxid + 1, () => undefined);
      return;
    }
    if (pending.isConfirmed) context.digestSampler.wantedZxid = 0;
    if (pending.complete === null) return;
    if (!pending.isConfirmed && (pending.laterMatchMs < Infinity || !context.snapshotSchedule.isUrgent || !this.passesAudit(pending)))
      return;
    this.onEnded();
    this.isRetake = false;
    if (pending.isConfirmed) this.waitingSinceMs = Infinity;
    else {
      const { zxid } = pending;
      context.digestGuard.onUnconfirmedSnapshot(zxid);
      context.host.log('warn', 'storing a snapshot that no majority has confirmed, because it cannot wait any longer', {
        zxid,
        source: context.digestGuard.source,
      });
    }
    pending.complete(pending.isConfirmed ? CONFIRMED : { status: 'unconfirmed', source: context.digestGuard.source });
  }

  /** Must be called several times per second. The state derives from the newest stored snapshot, so confirming the state confirms both. */
  poll(): void {
    const { digestGuard, snapshots } = this.context;
    this.check();
    const index = snapshots.newest?.meta.index ?? null;
    if (index !== null && snapshots.provenanceOf(index).status === 'unconfirmed') {
      if (index <= (digestGuard.matched?.zxid ?? -1)) snapshots.confirm(index, () => this.context.snapshotSchedule.serveRequests());
      else this.waitingSinceMs = Math.min(this.waitingSinceMs, this.context.nowMs());
    } else if ((this.pending?.complete ?? null) === null) {
      this.waitingSinceMs = Infinity;
    }
  }

  /**
   * Returns true if a snapshot may be stored without a confirmation, and otherwise starts its audit when that is due. If the previous
   * snapshot is unreadable, the state in memory may be the only copy, so it is stored unless a peer still disputes it.
   */
  private passesAudit(pending: Pending): boolean {
    const { context } = this;
    if (pending.audited === 'correct') return true;
    if (pending.audited === 'unreadable') return !context.tieBreaker.isDeciding;
    if (context.audit.isRunning || context.nowMs() < pending.auditMs) return false;
    pending.audited = 'running';
    context.audit.begin({
      zxid: pending.zxid,
      digest: pending.digest,
      changeCount: pending.changeCount,
      isNeeded: () => pending === this.pending,
      done: (result) => {
        pending.audited = result;
        if (result === 'correct') this.waitingSinceMs = context.nowMs();
        pending.auditMs = context.nowMs() + URGENT_WAIT_MS;
      },
    });
    return false;
  }

  /**
   * A match at a later zxid misses a wrong item that has been overwritten since. It therefore counts only if no peer has disagreed, and
   * only as a last resort: for a replica that lags too far for an exact comparison twice in a row.
   */
  private isConfirmed(pending: Pending): boolean {
    const { digestGuard, digestSampler } = this.context;
    const { zxid, digest } = pending;
    if ([digestGuard.matched, digestSampler.agreed].some((agreed) => agreed?.zxid === zxid && agreed.digest === digest)) return true;
    return this.isRetake && !digestGuard.hasDifferedAfter(pending.soundZxid) && this.isOvertaken(pending);
  }

  private isOvertaken(pending: Pending): boolean {
    if ((this.context.digestGuard.matched?.zxid ?? 0) <= pending.zxid) return false;
    pending.laterMatchMs = Math.min(pending.laterMatchMs, this.context.nowMs());
    return this.context.nowMs() - pending.laterMatchMs >= EXACT_WAIT_MS;
  }
}
