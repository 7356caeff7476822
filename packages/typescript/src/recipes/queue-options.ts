import { inspect } from 'node:util';
import { checkOptions, optionTypes } from '../index';
import type { WaitOptions } from './waiting';

/** Options for {@link Queue.put}. A `put` that is aborted or times out may still add its item. */
export interface PutOptions extends WaitOptions {
  /** An integer from 0 to 999. Lower values are taken first. Default: 100. */
  readonly priority?: number;
  /** The delay before the item becomes available, in milliseconds, as measured by the leader's clock. Default: 0. */
  readonly delayMs?: number;
}

/** Options for {@link Queue.take}. The timeout and signal do not interrupt work that has started. */
export interface TakeOptions extends WaitOptions {
  /**
   * The backoff after an item's second failure, in milliseconds. It doubles after each further failure; the first retry has no backoff.
   * Default: 100.
   */
  readonly retryDelayMs?: number;
  /** The maximum backoff, in milliseconds. Default: 60,000. */
  readonly maxRetryDelayMs?: number;
}

const DELAY_MS_MAX = 1e13;
const { number, signal } = optionTypes;
const waitTypes = { signal, timeoutMs: number };

export function checkPutOptions(options: PutOptions): void {
  checkOptions(options, { ...waitTypes, priority: number, delayMs: number });
  const { priority } = options;
  if (priority !== undefined && !(Number.isInteger(priority) && priority >= 0 && priority <= 999)) {
    throw new RangeError(`priority must be an integer from 0 to 999, not ${inspect(priority)}`);
  }
  checkDelay('delayMs', options.delayMs);
}

export function checkTakeArguments(work: unknown, options: TakeOptions): void {
  if (typeof work !== 'function') throw new TypeError('invalid arguments for take: pass the work function first, then the options');
  checkOptions(options, { ...waitTypes, retryDelayMs: number, maxRetryDelayMs: number });
  checkDelay('retryDelayMs', options.retryDelayMs);
  checkDelay('maxRetryDelayMs', options.maxRetryDelayMs);
}

function checkDelay(name: string, value: number | undefined): void {
  if (value === undefined || (value >= 0 && value <= DELAY_MS_MAX)) return;
  throw new RangeError(`${name} must be a number of milliseconds from 0 to ${DELAY_MS_MAX}, not ${inspect(value)}`);
}
