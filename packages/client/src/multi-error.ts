import { ErrorCode } from '@grove/wire';
import type { MultiPartResult } from '@grove/wire';
import { GroveError } from './session';

/** The error of a failed {@link GroveClient.multi}. Its `code` is that of the failing part. No part was applied. */
export class MultiError extends GroveError {
  /**
   * Created by the client.
   * @internal
   */
  constructor(
    error: GroveError,
    /** One result per part. Parts before the failing one have code 0, and parts after it have RUNTIMEINCONSISTENCY. */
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
