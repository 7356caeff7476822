import { ErrorCode } from '@grove/wire';
import { GroveError } from './grove-error';
import { brandError } from './error-brand';

const READ_OVERTAKEN =
  'the connection was lost before this read was answered, and a later write of this client was already applied, and the replica cannot read the state from before that write; read again for the current value';

/**
 * The CONNECTIONLOSS error of a read that was resent after a later write of the same client, if the replica cannot read the state from
 * before that write. The session is intact, and the write reports its own outcome.
 */
export class ReadOvertakenError extends GroveError {
  /** Builds the error for the path of the read. */
  constructor(path: string) {
    super(ErrorCode.CONNECTIONLOSS, path, READ_OVERTAKEN);
  }
}
brandError(ReadOvertakenError, 'ReadOvertakenError');
