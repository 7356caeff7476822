import { ErrorCode, type MultiPartResult } from '@grove/wire';
import { GroveError } from './session';
import { brandError } from './session/error-brand';

/**
 * The error of a failed {@link GroveClient.multi}. Its `code` is the error code of the operation that failed. None of the operations was
 * applied.
 */
export class MultiError extends GroveError {
  /** The cause and the remedy of the operation that failed, without its position. */
  override readonly detail: string;

  /**
   * Only the client constructs this error.
   * @internal
   */
  constructor(
    error: GroveError,
    /** One result per operation. Operations before the one that failed have code 0, and operations after it have RUNTIMEINCONSISTENCY. */
    readonly results: readonly MultiPartResult[],
  ) {
    const part = results.findIndex(({ code }) => code !== 0 && code !== ErrorCode.RUNTIMEINCONSISTENCY);
    super(
      error.code,
      '',
      `operation ${part + 1} of ${results.length}${error.detail === '' ? '' : `: ${error.detail}`}`,
      error.zxid,
      0,
      error.causeName,
    );
    this.detail = error.detail;
  }
}
brandError(MultiError, 'MultiError');
