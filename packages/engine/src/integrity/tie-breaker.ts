import type { Context } from '../context';
import type { AuditResult } from './state-audit';

/** A mismatch is left to the majority for this long. An audit that could not finish is repeated after the same time. */
const TIE_MS = 3_000;
/** While a mismatch lasts, an audit that found no fault is repeated this often. */
const REPEAT_MS = 600_000;
/** A replica that cannot audit its state gives its peers this long to find the fault in theirs. */
const PEER_AUDIT_MS = 5_000;

type Tie =
  | { readonly kind: 'none' }
  | { readonly kind: 'auditDue'; readonly atMs: number; readonly hasPassed: boolean }
  /** The replica stops if a peer still disagrees after `atMs`. */
  | { readonly kind: 'unreadable'; readonly atMs: number; readonly soundZxid: number };

/**
 * Ends a digest mismatch that no majority decides (P11). Each replica audits its own state. A replica that cannot do so stops, unless the
 * peer that disagreed has stopped first.
 */
export class TieBreaker {
  private tie: Tie = { kind: 'none' };
  private seenMismatches = 0;

  constructor(private readonly context: Context) {}

  /** True while a mismatch may soon stop this replica. */
  get isDeciding(): boolean {
    const { context, tie } = this;
    if (!context.digestGuard.isDisputed) return false;
    return tie.kind === 'unreadable' ? context.nowMs() < tie.atMs + TIE_MS : tie.kind === 'none' || !tie.hasPassed;
  }

  /** Must be called several times per second. */
  poll(): void {
    const { context, tie } = this;
    const hasNewMismatch = context.digestGuard.mismatches > this.seenMismatches;
    this.seenMismatches = context.digestGuard.mismatches;
    if (!context.digestGuard.isDisputed) this.tie = { kind: 'none' };
    else if (tie.kind === 'none') this.tie = { kind: 'auditDue', atMs: context.nowMs() + TIE_MS, hasPassed: false };
    else if (context.nowMs() < tie.atMs) return;
    else if (tie.kind === 'auditDue') this.audit();
    else if (hasNewMismatch) context.divergence.onUnverifiable(tie.soundZxid);
  }

  private audit(): void {
    const { audit, digestGuard } = this.context;
    const { tie } = this;
    const zxid = digestGuard.newestBlockEnd;
    const digest = digestGuard.digestAt(zxid);
    if (audit.isRunning || digest === undefined) return;
    audit.begin({
      zxid,
      digest,
      changeCount: digestGuard.changeCountAt(zxid),
      isNeeded: () => digestGuard.isDisputed && this.tie === tie,
      done: (result, baseZxid) => this.onAudited(result, zxid, baseZxid),
    });
  }

  private onAudited(result: AuditResult, zxid: number, soundZxid: number): void {
    const { host } = this.context;
    const nowMs = this.context.nowMs();
    const hasPassed = result === 'correct';
    if (result === 'unreadable') this.tie = { kind: 'unreadable', atMs: nowMs + PEER_AUDIT_MS, soundZxid };
    else this.tie = { kind: 'auditDue', atMs: nowMs + (hasPassed ? REPEAT_MS : TIE_MS), hasPassed };
    if (hasPassed)
      host.log('warn', 'no majority has decided a digest mismatch; replaying the log found no fault in the state of this replica', {
        zxid,
      });
  }
}
