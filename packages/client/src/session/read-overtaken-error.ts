import { ErrorCode } from '@grove/wire';
import { GroveError } from './grove-error';
import { brandError } from './error-brand';

export const READ_OVERTAKEN =
  'the connection was lost before this read was answered, and a later write of this client was already applied, so the value from before that write is no longer available; read again for the current value, or await the read before the write';

/**
 * The CONNECTIONLOSS error of a read that could only have returned the state after a later write of the same client. The session is
 * intact, and the write reports its own outcome.
 */
export class ReadOvertakenError extends GroveError {
  /** Builds the error for the path of the read. */
  constructor(path: string) {
    super(ErrorCode.CONNECTIONLOSS, path, READ_OVERTAKEN);
  }
}
brandError(ReadOvertakenError, 'ReadOvertakenError');
