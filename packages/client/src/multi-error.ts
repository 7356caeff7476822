import { ErrorCode } from '@grove/wire';
import type { MultiPartResult } from '@grove/wire';
import { GroveError } from './session';
import { brandError } from './session/error-brand';

/**
 * The error of a failed {@link GroveClient.multi}. Its `code` is the error code of the operation that failed. None of the operations was
 * applied.
 */
export class MultiError extends GroveError {
  /**
   * Only the client constructs this error.
   * @internal
   */
  constructor(
    error: GroveError,
    /** One result per operation. Operations before the one that failed have code 0, and operations after it have RUNTIMEINCONSISTENCY. */
    readonly results: readonly MultiPartResult[],
  ) {
    super(
      error.code,
      '',
      `operation ${results.findIndex((part) => part.code !== 0 && part.code !== ErrorCode.RUNTIMEINCONSISTENCY)} of ${results.length}`,
      error.zxid,
    );
  }
}
brandError(MultiError, 'MultiError');
