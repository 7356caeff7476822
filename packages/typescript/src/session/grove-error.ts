import { errorName } from '@grove/wire';
import { brandError } from './error-brand';

const PATH_CHARS_SHOWN = 1_024;

/** Truncates a very long path, so that the rest of the error message stays visible. */
function abbreviated(path: string): string {
  return path.length > PATH_CHARS_SHOWN ? `${path.slice(0, 100)}… (${path.length} characters)` : path;
}

/** The error of a failed operation. `code` and `name` identify an {@link ErrorCode}; see docs/reference/errors.md. */
export class GroveError extends Error {
  /** The name of the error code, such as `NONODE`. */
  override readonly name: string;
  /** The numeric {@link ErrorCode}. */
  readonly code: number;
  /** The path of the operation that failed; empty if the operation has no path. */
  readonly path: string;
  /** The cause and the remedy: the message without the name and the path. Empty if the name says all that is known. */
  readonly detail: string;
  /** The zxid of the failed write or of the state that was read; 0 if unknown. */
  readonly zxid: number;
  /** The delay before the operation should be retried, in milliseconds. It is 0 for every error except THROTTLEDOP. */
  readonly retryAfterMs: number;
  /** A stable name that tells apart the errors with this code, such as `WRONG_PASSWORD`; empty if the cause has none. */
  readonly causeName: string;

  /** Builds an error whose message joins the code's name, the path and `detail`. */
  constructor(code: number, path: string, detail = '', zxid = 0, retryAfterMs = 0, causeName = '') {
    const name = errorName(code);
    super([name, abbreviated(path), detail].filter((part) => part !== '').join(': '));
    this.name = name;
    this.code = code;
    this.path = path;
    this.detail = detail;
    this.zxid = zxid;
    this.retryAfterMs = retryAfterMs;
    this.causeName = causeName;
  }
}
brandError(GroveError, 'GroveError');
