import { IdempotentWrites } from '@grove/engine/internal/unary/idempotent-writes';
import type { PendingCalls } from '@grove/engine/internal/unary/pending-calls';
import { SessionLeadership } from '@grove/engine/internal/sessions/session-leadership';
import { SilenceLedger } from '@grove/engine/internal/sessions/silence-ledger';
import { SilenceReporter } from '@grove/engine/internal/sessions/silence-reporter';
import { LeaderPreference } from '@grove/engine/internal/consensus/leader-preference';
import { RequestIds } from '@grove/tree/internal/state/request-ids';
import { raftModuleExporting } from './planted-membership-faults';

/** This file patches in deliberate bugs that show only if faults overlap, repeat or outlast a retention period. */

/** Deliberate bug: a forwarded write is applied however long it was delayed, even if its request ID has been forgotten meanwhile. */
export function applyLateWrites(): void {
  IdempotentWrites.prototype.submit = function (write, _arrival, applied, fail): void {
    (this as unknown as { readonly pending: PendingCalls }).pending.submit(write, applied, fail);
  };
}

/** Deliberate bug: after a pause, a replica takes every new write for a retry whose request ID it has forgotten. */
export function refuseWritesAfterPause(): void {
  RequestIds.prototype.remember = () => () => true;
}

/** Deliberate bug: the leader confirms sessions without evidence of a quorum, and every pause postpones its step-down. */
export function confirmWithoutQuorum(): void {
  (SessionLeadership.prototype as unknown as { afterQuorumRound(callback: () => void): void }).afterQuorumRound = (callback) => callback();
  const lease = raftModuleExporting('lease', 'postponeQuorumCheck');
  lease.postponeQuorumCheck = (core: { readonly nowMs: number }, leading: { quorumCheckFromMs: number }, delayMs: number): void => {
    leading.quorumCheckFromMs = Math.max(leading.quorumCheckFromMs, core.nowMs + delayMs);
  };
}

/** Deliberate bug: the leader confirms a session that the log still lists as silent, so the next leader expires it early. */
export function confirmSilentSessions(): void {
  SilenceReporter.prototype.onActive = () => true;
}

/** Deliberate bug: every new leader grants every session a full timeout. */
export function restartTimeouts(): void {
  SilenceLedger.prototype.onEntry = () => {};
}

/** Deliberate bug: the backoff of transfers to a preferred voter ends with the term. */
export function forgetBackoff(): void {
  const { endLeading } = LeaderPreference.prototype;
  LeaderPreference.prototype.endLeading = function (): void {
    endLeading.call(this);
    (this as unknown as { readonly backoffs: Map<number, unknown> }).backoffs.clear();
  };
}
