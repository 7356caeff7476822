import { Divergence } from '@grove/engine/internal/integrity/divergence';
import { MemoryScrubber } from '@grove/engine/internal/integrity/memory-scrubber';
import { SnapshotConfirmation } from '@grove/engine/internal/integrity/snapshot-confirmation';
import { RejectionBackoff, SnapshotTransfers } from '@grove/engine/internal/snapshots/snapshot-transfers';
import { DigestSources } from '@grove/engine/internal/integrity/digest-sources';
import { CONFIRMED } from '@grove/storage';
import { SnapshotWriter } from '@grove/tree/internal/snapshot/snapshot-writer';
import type { Context } from '@grove/engine/internal/context';

/** This file removes the defences against a corrupted state (P11) one at a time, to verify that the simulation notices. */

const noop = (): void => {};

export function skipBackgroundVerification(): void {
  MemoryScrubber.prototype.poll = noop;
}

export function skipSnapshotVerification(): void {
  const { next } = SnapshotWriter.prototype;
  const checks = ['row', 'acl', 'session', 'requestId', 'throwIfCorrupted', 'throwUnlessComplete'];
  const verifier = { defect: null, ...Object.fromEntries(checks.map((check) => [check, noop])) };
  SnapshotWriter.prototype.next = function (maxBytes): Uint8Array | null {
    return next.call(Object.assign(this, { verifier }), maxBytes);
  };
}

/** Deliberate bug: a rejected snapshot is sent again at once, unchanged. */
export function resendRejectedSnapshots(): void {
  RejectionBackoff.prototype.isPaused = () => false;
  Object.assign(SnapshotTransfers.prototype, { suspect: noop });
}

/** Deliberate bug: a snapshot is sent, and the log is compacted to it, before a majority has confirmed it. */
export function skipSnapshotConfirmation(): void {
  SnapshotConfirmation.prototype.onWritten = (complete) => complete(CONFIRMED);
}

/** Deliberate bug: a snapshot that cannot wait for a majority is stored without an audit. */
export function skipSnapshotAudit(): void {
  Object.assign(SnapshotConfirmation.prototype, { passesAudit: () => true });
}

/** Deliberate bug: the recipient of an unconfirmed snapshot counts as an independent source. */
export function countCopiesAsSources(): void {
  DigestSources.prototype.setSource = noop;
}

export function keepNoOutvotedData(): void {
  const { onOutvoted } = Divergence.prototype;
  Divergence.prototype.onOutvoted = function (...details): void {
    const { context } = this as unknown as { context: Context };
    Object.assign(context, { ports: { ...context.ports, setAside: undefined } });
    onOutvoted.apply(this, details);
  };
}
