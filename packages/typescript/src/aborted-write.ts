import { ErrorCode } from '@grove/wire';
import { GroveError } from './session';

/** Returns the error of a write that was aborted after it was sent. The signal's reason is the error's `cause`. */
export function abortedWriteError(path: string, signal: AbortSignal, advice = 'a read cannot rule that out'): GroveError {
  const message = `the call was aborted after the write was sent, so the write may still take effect; ${advice}`;
  return Object.assign(new GroveError(ErrorCode.OUTCOMEUNKNOWN, path, message), { cause: signal.reason as unknown });
}
