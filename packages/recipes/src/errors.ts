import { ErrorCode, GroveError } from '@grove/client';

/**
 * The reason that a hold ended.
 *
 * - `in doubt`: the session was not confirmed for two thirds of its timeout.
 * - `session over`: the session expired or was closed.
 * - `deleted`: another client deleted the lock node.
 * - `access revoked`: the session can no longer read the lock node.
 * - `released`: the holder released it.
 */
export type LossReason = 'in doubt' | 'session over' | 'deleted' | 'access revoked' | 'released';

const explanations: Readonly<Record<LossReason, string>> = {
  'in doubt': 'the cluster has not confirmed the session for two thirds of its timeout, and somebody else may hold it soon',
  'session over': 'the session is over, and somebody else may hold it',
  deleted: 'somebody deleted its znode, and somebody else may hold it',
  'access revoked': 'the session may no longer read its znode, so a deletion would go unnoticed',
  released: 'it was released',
};

/**
 * Reports that a lock, permit, leadership or queue item is no longer held. It is the `reason` of {@link Hold.signal}, and a recipe rejects
 * with it if the hold was lost before the work finished.
 */
export class HoldLostError extends Error {
  override readonly name = 'HoldLostError';

  constructor(
    readonly path: string,
    readonly lost: LossReason,
  ) {
    super(`${path} is not held any more: ${explanations[lost]}`);
  }
}

/** Reports that a recipe's `timeoutMs` elapsed. */
export class WaitTimeoutError extends Error {
  override readonly name = 'WaitTimeoutError';

  constructor(
    readonly path: string,
    readonly timeoutMs: number,
  ) {
    super(`${path}: waited for ${timeoutMs} ms in vain`);
  }
}

export function hasCode(error: unknown, ...codes: readonly number[]): boolean {
  return error instanceof GroveError && codes.includes(error.code);
}

/**
 * Returns true if the error means that the session has ended, so the operation can be retried in a new one. Ephemeral znodes end with the
 * session, even those whose create had an unknown outcome.
 */
export function endsSession(error: unknown): boolean {
  return hasCode(error, ErrorCode.SESSIONEXPIRED, ErrorCode.SESSIONMOVED, ErrorCode.OUTCOMEUNKNOWN, ErrorCode.CONNECTIONLOSS);
}
