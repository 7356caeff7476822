import { createRequire } from 'node:module';
import { IdempotentWrites } from '@grove/engine/dist/clients/idempotent-writes';
import type { PendingCalls } from '@grove/engine/dist/clients/pending-calls';

/** This file patches in deliberate bugs that show only if faults overlap, repeat or outlast a retention period. */

const load = createRequire(__filename);

/** Deliberate bug: a forwarded write is applied however long it was delayed, even if its request ID has been forgotten meanwhile. */
export function applyLateWrites(): void {
  IdempotentWrites.prototype.submit = function (write, _sinceZxid, applied, fail): void {
    (this as unknown as { readonly pending: PendingCalls }).pending.submit(write, applied, fail);
  };
}

/** Deliberate bug: the leader logs late writes, although below feature level 5 the tree does not refuse them. */
export function logLateWrites(): void {
  const lateWrites = load('@grove/engine/dist/log/late-writes') as { withoutLateWrites(groups: unknown): unknown };
  lateWrites.withoutLateWrites = (groups) => groups;
}
