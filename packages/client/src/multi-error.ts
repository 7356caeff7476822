import { ErrorCode } from '@grove/wire';
import type { MultiPartResult } from '@grove/wire';
import { GroveError } from './session';

/** The error of a failed {@link GroveClient.multi}. Its `code` is that of the failing part. No part was applied. */
export class MultiError extends GroveError {
  constructor(
    error: GroveError,
    readonly results: readonly MultiPartResult[],
  ) {
    super(
      error.code,
      '',
      `part ${results.findIndex((part) => part.code !== 0 && part.code !== ErrorCode.RUNTIMEINCONSISTENCY)} of ${results.length}`,
      error.zxid,
    );
  }
}
