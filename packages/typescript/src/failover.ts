import { ErrorCode } from '@grove/wire';
import { pause } from './abort-listeners';
import { GroveError } from './session/grove-error';

/**
 * The failover rule of administrative calls and of the console. The endpoints are tried in order, until one returns a response or an error
 * that another replica would return too. After a round of failures, the most informative error decides: a transient one starts another
 * round if there is time, and any other is thrown.
 */

const PAUSE_MS_MIN = 50;
const PAUSE_MS_MAX = 1_000;

/** Errors that one replica will keep returning, although another may succeed. */
const REFUSALS: readonly number[] = [ErrorCode.COMPACTED, ErrorCode.UNIMPLEMENTED, ErrorCode.WRONGCLUSTER];
export const UNAVAILABLE: readonly number[] = [
  ErrorCode.CONNECTIONLOSS,
  ErrorCode.OPERATIONTIMEOUT,
  ErrorCode.OUTCOMEUNKNOWN,
  ErrorCode.NOTREADONLY,
];
export const TRANSIENT: readonly number[] = [ErrorCode.THROTTLEDOP, ...UNAVAILABLE];
/** The errors that the replica has forbidden to retry, although their codes are transient. */
export const finalErrors = new WeakSet<GroveError>();
/** The most informative comes first. A busy replica is worth waiting for. One that is down is not, if another has refused the call. */
const RANKING = [ErrorCode.THROTTLEDOP, ErrorCode.COMPACTED, ErrorCode.UNIMPLEMENTED, ...UNAVAILABLE, ErrorCode.WRONGCLUSTER];

export interface FailoverOptions {
  /** Returns the endpoints for the next round. */
  readonly endpoints: () => readonly string[];
  /** How long further rounds may start. 0 allows a single round. */
  readonly retryMs: number;
  readonly signal?: AbortSignal | undefined;
  /**
   * Set for a call that changes the cluster. If an attempt may have been applied, a `once` call ends with its OUTCOMEUNKNOWN. An
   * `idempotent` call continues, and ends with OUTCOMEUNKNOWN unless a replica reports the outcome.
   */
  readonly change?: 'once' | 'idempotent' | undefined;
  /** True for a stream that never completes, and may therefore break any number of times. */
  readonly isEndless?: boolean | undefined;
  /** Called after an attempt has failed for a reason that concerns only its replica. */
  readonly onFailure?: (endpoint: string, error: GroveError) => void;
}

export function isReplicaFailure(error: unknown): error is GroveError {
  return error instanceof GroveError && RANKING.includes(error.code) && !finalErrors.has(error);
}

/** Yields the responses of each attempt, until an attempt completes. */
export async function* streamWithFailover<T>(
  attempt: (endpoint: string) => AsyncIterable<T>,
  { endpoints, retryMs, signal, change, isEndless, onFailure }: FailoverOptions,
): AsyncGenerator<T, void, undefined> {
  let deadlineMs = performance.now() + retryMs;
  let wasExtended = false;
  let isUnknown = false;
  for (let pauseMs = PAUSE_MS_MIN; ; pauseMs = Math.min(PAUSE_MS_MAX, pauseMs * 2)) {
    const errors: GroveError[] = [];
    for (const endpoint of endpoints()) {
      let hasResponded = false;
      try {
        for await (const item of attempt(endpoint)) {
          hasResponded = true;
          yield item;
        }
        return;
      } catch (error) {
        if (!isReplicaFailure(error)) throw error;
        onFailure?.(endpoint, error);
        if (change === 'once' && error.code === ErrorCode.OUTCOMEUNKNOWN) throw error;
        signal?.throwIfAborted();
        isUnknown ||= change === 'idempotent' && (error.code === ErrorCode.OUTCOMEUNKNOWN || error.code === ErrorCode.OPERATIONTIMEOUT);
        errors.push(error);
      }
      // The time that a long call spent streaming does not count. This applies once, so a call that always breaks midway still ends.
      if (hasResponded && !wasExtended) deadlineMs = performance.now() + retryMs;
      wasExtended ||= hasResponded && isEndless !== true;
    }
    const [error] = errors.sort((one, other) => RANKING.indexOf(one.code) - RANKING.indexOf(other.code));
    if (error === undefined) throw new GroveError(ErrorCode.BADARGUMENTS, '', 'no endpoints');
    const waitMs = Math.max(pauseMs, error.retryAfterMs);
    if (REFUSALS.includes(error.code) || performance.now() + waitMs >= deadlineMs) {
      const isPartial = error.code === ErrorCode.COMPACTED && errors.some(({ code }) => UNAVAILABLE.includes(code));
      if (isPartial && !isUnknown)
        throw new GroveError(
          error.code,
          error.path,
          `${error.detail} (a replica that is unavailable may retain it)`,
          error.zxid,
          0,
          error.causeName,
        );
      if (!isUnknown) throw error;
      throw new GroveError(ErrorCode.OUTCOMEUNKNOWN, error.path, `no replica reported the outcome (last error: ${error.message})`);
    }
    await pause(waitMs, signal);
  }
}

/** Returns the result of the first attempt that succeeds. */
export async function withFailover<T>(attempt: (endpoint: string) => Promise<T>, options: FailoverOptions): Promise<T> {
  const results = streamWithFailover(async function* (endpoint) {
    yield await attempt(endpoint);
  }, options);
  return (await results.next()).value as T;
}
