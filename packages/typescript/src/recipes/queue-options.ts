import { inspect } from 'node:util';
import { checkFunction, checkOptions, optionTypes } from '../index';
import type { WaitOptions } from './waiting';

/** Options for {@link Queue.put}. A `put` that is aborted or times out may still add its item. */
export interface PutOptions extends WaitOptions {
  /** An integer from 0 to 999. Lower values are taken first. Default: 100. */
  readonly priority?: number;
  /** The delay before the item becomes available, in milliseconds, as measured by the leader's clock. Default: 0. */
  readonly delayMs?: number;
}

/**
 * Options for {@link Queue.take}. `timeoutMs` and `signal` do not interrupt work that has started. If the work rejects after `signal` was
 * aborted, the item is handed back.
 */
export interface TakeOptions extends WaitOptions {
  /** The number of failed attempts after which the server moves an item to the queue's dead letters. Default: unlimited. */
  readonly maxAttempts?: number;
  /**
   * The time limit of an attempt, in milliseconds. After it, the item's signal is aborted and the attempt has failed, even if the handler
   * is still running. Default: no limit.
   */
  readonly processingTimeoutMs?: number;
  /**
   * The backoff after an item's second failure, in milliseconds. It doubles after each further failure; the first retry has no backoff.
   * Default: 100.
   */
  readonly retryDelayMs?: number;
  /** The maximum backoff, in milliseconds. Default: 60,000. */
  readonly maxRetryDelayMs?: number;
}

/** Options for {@link Queue.work}. */
export interface WorkOptions extends Omit<TakeOptions, keyof WaitOptions> {
  /** The maximum number of items that are processed at a time. Default: 1. */
  readonly concurrency?: number;
  /** Stops the worker gracefully. If a handler rejects after that, its item is handed back. */
  readonly signal?: AbortSignal;
  /** How long running handlers may continue after `signal`, in milliseconds. Their items are then handed back. Default: 10,000. */
  readonly stopTimeoutMs?: number;
  /**
   * Receives the errors of handlers and takes, until the worker is stopped. If it throws, the worker stops and rejects with that error.
   * Default: `process.emitWarning`.
   */
  readonly onError?: (error: unknown) => void;
}

const DELAY_MS_MAX = 1e13;
const INT32_MAX = 2 ** 31 - 1;
const { number, int32, signal, unchecked } = optionTypes;
const waitTypes = { signal, timeoutMs: number };
const attemptTypes = { retryDelayMs: number, maxRetryDelayMs: number, maxAttempts: int32, processingTimeoutMs: int32 };
const callTypes = {
  take: { ...waitTypes, ...attemptTypes },
  work: { signal, ...attemptTypes, concurrency: int32, stopTimeoutMs: number, onError: unchecked },
};

export function checkPutOptions(options: PutOptions): void {
  checkOptions(options, { ...waitTypes, priority: number, delayMs: number });
  const { priority } = options;
  if (priority !== undefined && !(Number.isInteger(priority) && priority >= 0 && priority <= 999)) {
    throw new RangeError(`priority must be an integer from 0 to 999, not ${inspect(priority)}`);
  }
  checkDelay('delayMs', options.delayMs);
}

export function checkTakeArguments(call: 'take' | 'work', work: unknown, options: WorkOptions): void {
  if (typeof work !== 'function') throw new TypeError(`invalid arguments for ${call}: pass the work function first, then the options`);
  checkOptions(options, callTypes[call]);
  if (options.onError !== undefined) checkFunction(options.onError, 'onError');
  for (const name of ['maxAttempts', 'processingTimeoutMs', 'concurrency'] as const)
    if ((options[name] ?? 1) < 1) throw new RangeError(`${name} must be at least 1, not ${inspect(options[name])}`);
  checkDelay('stopTimeoutMs', options.stopTimeoutMs, INT32_MAX);
  checkDelay('retryDelayMs', options.retryDelayMs);
  checkDelay('maxRetryDelayMs', options.maxRetryDelayMs);
}

function checkDelay(name: string, value: number | undefined, max = DELAY_MS_MAX): void {
  if (value === undefined || (value >= 0 && value <= max)) return;
  throw new RangeError(`${name} must be a number of milliseconds from 0 to ${max}, not ${inspect(value)}`);
}
