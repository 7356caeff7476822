import { format } from 'node:util';
import { ErrorCode, GroveError, brandError, type GroveClient } from '../index';

/**
 * The reason why a lock, permit, leadership or queue item is no longer held.
 *
 * - `in doubt`: the session was not confirmed for two thirds of its timeout, because of the cluster, a stall of this process or an operator.
 * - `session over`: the session expired or was closed.
 * - `deleted`: another client deleted the lock node.
 * - `access revoked`: the session can no longer read the lock node.
 * - `released`: the holder released the lock.
 * - `timed out`: the `processingTimeoutMs` of a queue item has passed.
 */
export type LossReason = 'in doubt' | 'session over' | 'deleted' | 'access revoked' | 'released' | 'timed out';

export const PROCESSING_TIMED_OUT = 'the processing timeout has passed';

const explanations: Readonly<Record<LossReason, string>> = {
  'in doubt':
    'the cluster has not confirmed the session for two thirds of the session timeout, so another client may acquire the lock soon',
  'session over': 'the session has ended, so another client may hold the lock',
  deleted: 'its lock node was deleted, so another client may hold the lock',
  'access revoked': 'the session is no longer allowed to read the lock node, so the client could not detect its deletion',
  released: 'it was released',
  'timed out': PROCESSING_TIMED_OUT,
};

/**
 * Reports that a lock, permit, leadership or queue item is no longer held. This error is the `reason` of {@link Hold.signal}. A recipe also
 * rejects with it if the lock or item was lost before the work finished.
 */
export class HoldLostError extends Error {
  /** The name of the error, which is always `HoldLostError`. */
  override readonly name = 'HoldLostError';

  /** Builds the error for a path and a reason. */
  constructor(
    /** The path of the lock or queue item. */
    readonly path: string,
    /** The reason why the lock or queue item is no longer held. */
    readonly lost: LossReason,
    /** Replaces the default explanation of `lost` in the message. */
    explanation = explanations[lost],
  ) {
    super(`${path} is no longer held: ${explanation}`);
  }
}
brandError(HoldLostError, 'HoldLostError');

/** Reports that a recipe's `timeoutMs` elapsed. */
export class WaitTimeoutError extends Error {
  /** The name of the error, which is always `WaitTimeoutError`. */
  override readonly name = 'WaitTimeoutError';

  /** Builds the error for a path and a timeout. */
  constructor(
    /** The path of the recipe. */
    readonly path: string,
    /** The timeout that elapsed, in milliseconds. */
    readonly timeoutMs: number,
  ) {
    super(`${path}: timed out after ${timeoutMs} ms`);
  }
}
brandError(WaitTimeoutError, 'WaitTimeoutError');

const CLIENT_CLOSED = 'the client was closed';

export function closedError(): GroveError {
  return new GroveError(ErrorCode.SESSIONEXPIRED, '', CLIENT_CLOSED);
}

/** Returns the error for a hold whose session is closing or has ended. */
export function sessionOverError(path: string, client: GroveClient, isClosing = client.closing.aborted): HoldLostError {
  if (isClosing) return new HoldLostError(path, 'session over', `${CLIENT_CLOSED}, so another client may hold the lock`);
  const cause = client.state === 'EXPIRED' ? (client.session.ending?.message ?? '') : '';
  if (cause !== '') return new HoldLostError(path, 'session over', `${cause}, so another client may hold the lock`);
  if (client.state !== 'AUTH_FAILED') return new HoldLostError(path, 'session over');
  return new HoldLostError(path, 'session over', "the session's credentials are no longer valid, so another client may hold the lock");
}

/** Returns the error for a hold whose session is unconfirmed. */
export function inDoubtError(path: string, { session: { knownCause } }: GroveClient): HoldLostError {
  return new HoldLostError(path, 'in doubt', knownCause === null ? undefined : `${knownCause}, so another client may acquire the lock`);
}

/** Returns the message of anything that a handler can throw. */
export function messageOf(error: unknown): string {
  return format('%s', error instanceof Object && 'message' in error ? error.message : error);
}

export function hasCode(error: unknown, ...codes: readonly number[]): boolean {
  return error instanceof GroveError && codes.includes(error.code);
}

/**
 * Returns true if the error means that the session has ended, so the operation can be retried in a new session. A retry cannot duplicate an
 * ephemeral znode, even if the outcome of its create was unknown, because ephemeral znodes are deleted with their session.
 */
export function endsSession(error: unknown): boolean {
  return hasCode(error, ErrorCode.SESSIONEXPIRED, ErrorCode.SESSIONMOVED, ErrorCode.OUTCOMEUNKNOWN, ErrorCode.CONNECTIONLOSS);
}
