import { ErrorCode, GroveError, type GroveClient } from '@grove/typescript';
import { CliError, usageError } from '../errors/cli-error';
import type { Context } from './context';
import { withClient } from './session';

/** Returns the command that helps with a failed query. The server's message has every other remedy. */
function hintOf({ code, causeName }: GroveError): string | undefined {
  if (code === ErrorCode.NONODE) return '`grove log PATH` shows when it was created and deleted';
  if (code !== ErrorCode.COMPACTED) return undefined;
  if (causeName === 'ZOOKEEPER_IN_PERIOD')
    return 'read that moment with `grove tree --at`, or copy it to another path with `grove restore PATH --at MOMENT --to NEWPATH`';
  const status = '`grove history status` shows what each replica retains';
  // A backup has no record of the time when ZooKeeper was authoritative either.
  return causeName === 'ZOOKEEPER_AUTHORITATIVE' ? status : `${status}; for older states, use a backup`;
}

/** Like `withClient`, for work that queries the history. */
export async function withHistory<T>(context: Context, work: (client: GroveClient) => Promise<T>): Promise<T> {
  try {
    return await withClient(context, work);
  } catch (error) {
    if (!(error instanceof GroveError)) throw error;
    if (error.causeName === 'MOMENT_IN_FUTURE')
      throw usageError(`${error.message} (a bare number is a zxid, and a time without a zone is local time)`);
    const hint = hintOf(error);
    throw hint === undefined ? error : new CliError(`${error.message} (${hint})`);
  }
}
