import { ErrorCode, GroveError } from '@grove/client';
import type { GroveClient } from '@grove/client';
import { CliError, usageError } from '../errors/cli-error';
import { withClient } from './context';
import type { Context } from './context';

/** Hints that replace the general ones, which describe the current state. */
const hints: ReadonlyMap<number, string> = new Map([
  [ErrorCode.NONODE, '`grove log PATH` shows when it was created and deleted'],
  [ErrorCode.COMPACTED, '`grove history status` shows what each replica retains; for older states, use a backup'],
  [ErrorCode.UNIMPLEMENTED, 'history requires feature level 4 and a replica that records it; see `grove history status`'],
  [ErrorCode.LISTTOOLONG, "query a smaller subtree, or raise the replicas' --history-query-memory-bytes"],
]);

/** Like `withClient`, for work that queries the history. */
export async function withHistory<T>(context: Context, work: (client: GroveClient) => Promise<T>): Promise<T> {
  try {
    return await withClient(context, work);
  } catch (error) {
    if (!(error instanceof GroveError)) throw error;
    if (error.code === ErrorCode.BADARGUMENTS && error.message.includes('future'))
      throw usageError(`${error.message} (a bare number is a zxid, and a time without a zone is local time)`);
    // The general hint for this code is about paths.
    if (error.code === ErrorCode.BADARGUMENTS && !/\bpath\b/.test(error.message)) throw new CliError(error.message);
    const hint = hints.get(error.code);
    throw hint === undefined ? error : new CliError(`${error.message} (${hint})`);
  }
}
