import { ErrorCode } from '@grove/wire';
import { pause, unlessAborted } from './abort-listeners';
import { checkFunction, checkOptions } from './argument-checks';
import type { ClientPutOptions, ReadOptions, UpdateOptions } from './client-options';
import { bytesOf, type DataInput } from './data';
import { updateTypes } from './option-types';
import { signalOf, type RequestSender } from './request-sender';
import type { DataResult, PutResult, UpdateResult } from './results';
import { GroveError, withAccessors } from './session';

/** Computes a znode's new data from its current data, which is null if the znode does not exist. */
export type Updater = (current: DataResult | null) => DataInput | Promise<DataInput>;

interface UpdateTarget {
  readonly unordered: { getData(path: string, options: ReadOptions): Promise<DataResult> };
  put(path: string, data: DataInput, options: ClientPutOptions): Promise<PutResult>;
}

/**
 * Returns the random delay after a compare-and-set has failed for the first time (0) or again. The limit quadruples up to a second, so that
 * ten times as many contenders cost each of them fewer than two further attempts.
 * @internal
 */
export function conflictDelayMs(conflicts: number, random = Math.random()): number {
  return random * Math.min(1_000, 4 ** (conflicts + 1));
}

/** Implements `GroveClient.update`. */
export async function update(
  client: UpdateTarget,
  sender: RequestSender,
  path: string,
  change: Updater,
  options: UpdateOptions,
): Promise<UpdateResult> {
  checkFunction(change, 'the update function');
  checkOptions(options, updateTypes);
  sender.checkWrite(path);
  const { signal } = options;
  for (let conflicts = 0; ; conflicts++) {
    // The first read is linearizable, so that `change` never throws because of a stale value. After a conflict, the session has already
    // seen the newer state.
    const consistency = conflicts === 0 ? 'linearizable' : 'local';
    const current = await client.unordered.getData(path, { consistency, ...signalOf(options) }).catch((error: unknown) => {
      if (error instanceof GroveError && error.code === ErrorCode.NONODE) return null;
      throw error;
    });
    const next = await unlessAborted(signal, () => sender.whileOpen(change(current)));
    const data = bytesOf(next, `the result of the update function for ${path}`);
    try {
      const written = await client.put(path, data, { ...options, expectedMzxid: current?.stat.mzxid ?? -1 });
      return withAccessors({ ...written, data }, path);
    } catch (error) {
      if (!(error instanceof GroveError && error.code === ErrorCode.BADVERSION)) throw error;
    }
    await sender.whileOpen(pause(conflictDelayMs(conflicts), signal));
  }
}
