import type { SavedState } from '@grove/backup';
import { ErrorCode, type GroveClient } from '@grove/typescript';
import { inParallel, isReserved } from '@grove/subtree';
import { retryThrottled } from '../../client/retry-throttled';
import { CliError, hasCode } from '../../errors/cli-error';
import type { Progress } from '../../output/progress';

const READS_AT_A_TIME = 32;
/** The fields that a recovery keeps. It changes the others, because it deletes ephemeral children and raises the sequence counters. */
const KEPT_FIELDS = ['czxid', 'mzxid', 'version', 'aversion', 'kind'] as const;

/** Reads every znode of a backup from the cluster that was recovered from it, and throws at the first difference. */
export async function compareRestored(client: GroveClient, state: SavedState, progress: Progress): Promise<void> {
  await inParallel(state.walk('/'), READS_AT_A_TIME, async ({ path, stat }) => {
    if (stat.kind === 'ephemeral' || isReserved(path)) return;
    const found = await retryThrottled(() => client.getData(path), client).catch((error: unknown) => {
      if (!hasCode(error, ErrorCode.NONODE)) throw error;
      return null;
    });
    // The recovered cluster may already have deleted an empty container or an expired TTL znode.
    if (found === null && stat.kind !== 'persistent') return;
    if (found === null) throw new CliError(`${path} is in the backup, but missing in the scratch replica`);
    const hasSameData = Buffer.compare(found.data, state.data(path) ?? new Uint8Array(0)) === 0;
    const difference = hasSameData ? KEPT_FIELDS.find((field) => found.stat[field] !== stat[field]) : 'data';
    if (difference !== undefined) throw new CliError(`the ${difference} of ${path} in the scratch replica differs from the backup`);
    progress.advance();
  });
}
