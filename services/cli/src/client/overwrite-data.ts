import type { GroveClient, Stat } from '@grove/client';
import { CliError } from '../errors/cli-error';
import { retryThrottled } from './retry-throttled';

/** Returns an error if data must not be written to this znode, or null if the write is allowed. */
export type TargetCheck = (path: string, stat: Stat) => CliError | null;

export const refuseEphemeral: TargetCheck = (path, { kind }) =>
  kind === 'ephemeral'
    ? new CliError(
        `${path} is ephemeral, so the data would be lost when the owning session ends. Delete the znode, then run the command again`,
      )
    : null;

/**
 * Sets the data of an existing znode, provided that the znode passes `check`.
 * Another client could replace the znode between the check and the write. This cannot be prevented: a write cannot be conditional on the
 * znode's kind, and a version check can pass even if the znode was deleted and recreated. The function therefore repeats the check on the
 * stat that the write returns, and throws if that check fails.
 */
export async function overwriteData(client: GroveClient, path: string, data: Uint8Array | null, check: TargetCheck): Promise<void> {
  const before = await retryThrottled(() => client.exists(path), client);
  const failure =
    (before === null ? null : check(path, before)) ?? check(path, (await retryThrottled(() => client.setData(path, data), client)).stat);
  if (failure !== null) throw failure;
}
