import type { GroveClient, Stat } from '@grove/client';
import { CliError } from '../errors/cli-error';
import { retryThrottled } from './retry-throttled';

/** Returns the error if the data must not be written into this znode, or null. */
export type TargetCheck = (path: string, stat: Stat) => CliError | null;

export const refuseEphemeral: TargetCheck = (path, { kind }) =>
  kind === 'ephemeral'
    ? new CliError(`${path} is ephemeral, so data written to it would be deleted with its session. Delete it, then run the command again`)
    : null;

/**
 * Sets the data of an existing znode that passes `check`. No write can be conditional on the kind of a znode (a version check also passes on a
 * replacement), so the check is repeated on the result: a znode that was replaced in between is reported as a failure.
 */
export async function overwriteData(client: GroveClient, path: string, data: Uint8Array | null, check: TargetCheck): Promise<void> {
  const before = await retryThrottled(() => client.exists(path), client);
  const failure =
    (before === null ? null : check(path, before)) ?? check(path, (await retryThrottled(() => client.setData(path, data), client)).stat);
  if (failure !== null) throw failure;
}
