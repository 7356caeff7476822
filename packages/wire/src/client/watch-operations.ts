import type { ByteReader } from '../encoding/byte-reader';
import type { ByteWriter } from '../encoding/byte-writer';
import type { Messages } from '../generated/messages';
import { messageCodec } from './message-codec';
import type { Tagged } from './message-codec';

/** The operations that add and restore a session's watches. */

export type WatchMode = AddWatchOperation['mode'];

/**
 * Selects the watches that an operation applies to, among a session's watches on a path. The types `data` (set by `getData` and `exists`)
 * and `children` are one-shot watches.
 */
export type WatcherType = 'children' | 'data' | 'any' | 'persistent' | 'persistentRecursive';

/** The protobuf enum value of each `WatcherType`. The value 0 (unspecified) is treated as `any`. */
export const WatcherTypeNumber = { children: 1, data: 2, any: 3, persistent: 4, persistentRecursive: 5 } as const;

export type AddWatchOperation = Tagged<'addWatch', 'AddWatchRequest'>;

export interface SetWatchesOperation extends Omit<Messages['SetWatchesRequest'], 'persistentWatches'> {
  readonly type: 'setWatches';
  /**
   * The persistent watches to restore, for watches that have options such as an event filter. These watches are restored in addition to
   * those that the other fields list by path.
   */
  readonly persistentWatches?: readonly AddWatchOperation[];
}

/** The client passes on the flags of untyped callers, and only `true` sets a flag. */
function addWatchRequestOf(watch: AddWatchOperation): Messages['AddWatchRequest'] {
  return { ...watch, withData: watch.withData === true, withPreviousData: watch.withPreviousData === true };
}

export function writeWatchOperation(writer: ByteWriter, operation: AddWatchOperation | SetWatchesOperation): void {
  if (operation.type === 'addWatch') return messageCodec.write(writer, 'AddWatchRequest', addWatchRequestOf(operation));
  const persistentWatches = (operation.persistentWatches ?? []).map((watch) => ({ watch: addWatchRequestOf(watch) }));
  messageCodec.write(writer, 'SetWatchesRequest', { ...operation, persistentWatches });
}

/** Returns null if the request is malformed or has an empty PersistentWatch. */
export function readSetWatches(reader: ByteReader): SetWatchesOperation | null {
  const request = messageCodec.read(reader, 'SetWatchesRequest');
  if (request === null) return null;
  const { persistentWatches: listed = [], ...fields } = request;
  const persistentWatches = listed.map(({ watch }) => watch && { type: 'addWatch' as const, ...watch });
  if (!persistentWatches.every((watch) => watch !== null)) return null;
  return { type: 'setWatches', ...fields, ...(listed.length > 0 && { persistentWatches }) };
}
