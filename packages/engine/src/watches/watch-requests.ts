import type { WatchKind, WatchOptions } from '@grove/tree';
import {
  AddWatchRequestView,
  ByteReader,
  WatchEventTypeNumber,
  WatchModeNames,
  decodeOperation,
  type AddWatchRequest,
  type WatcherType,
} from '@grove/wire';

/** A watch to register. */
export interface WatchToSet {
  readonly kind: WatchKind;
  readonly path: string;
  readonly options?: WatchOptions;
}

export interface SetWatches {
  readonly relativeZxid: number;
  /** A position within a zxid from which to resume. If absent, the replay starts after `relativeZxid`. */
  readonly cursor?: Uint8Array;
  readonly paths: readonly WatchToSet[];
  /** If true, watches are restored exactly as in ZooKeeper; see `rearm`. */
  readonly asZooKeeper?: boolean;
}

/** The watch kinds that each WatcherType covers. As in ZooKeeper, `data` covers the watches set by getData and exists. */
const KINDS: Readonly<Record<WatcherType, readonly WatchKind[]>> = {
  children: ['child'],
  data: ['data', 'exists'],
  any: ['data', 'exists', 'child', 'persistent', 'persistentRecursive'],
  persistent: ['persistent'],
  persistentRecursive: ['persistentRecursive'],
};

function watchOf(operation: AddWatchRequest): WatchToSet {
  let types = 0;
  for (const type of operation.types ?? []) types |= 1 << WatchEventTypeNumber[type];
  const options = { types, withData: operation.withData === true, withPreviousData: operation.withPreviousData === true };
  const hasOptions = types !== 0 || options.withData || options.withPreviousData;
  return { kind: operation.mode, path: operation.path, ...(hasOptions && { options }) };
}

/** Decodes an addWatch request. Returns null if the request is malformed, or 'badMode' if its mode is unknown. */
export function decodeAddWatch(operation: Uint8Array): WatchToSet | 'badMode' | null {
  const decoded = decodeOperation(operation);
  if (decoded?.type === 'addWatch') return watchOf(decoded);
  const reader = new ByteReader(operation);
  reader.next();
  const { mode } = reader.message((request) => new AddWatchRequestView().read(request));
  return !reader.failed && WatchModeNames[mode] === undefined ? 'badMode' : null;
}

/** Decodes a removeWatches or checkWatches request. Returns null if it is malformed. */
export function decodeWatcher(operation: Uint8Array): { readonly path: string; readonly kinds: readonly WatchKind[] } | null {
  const decoded = decodeOperation(operation);
  if (decoded?.type !== 'removeWatches' && decoded?.type !== 'checkWatches') return null;
  return { path: decoded.path, kinds: KINDS[decoded.watcherType ?? 'any'] };
}

/** Decodes a setWatches request. Returns null if the request is malformed. */
export function decodeSetWatches(operation: Uint8Array): SetWatches | null {
  const decoded = decodeOperation(operation);
  if (decoded?.type !== 'setWatches') return null;
  const of = (kind: WatchKind, paths: readonly string[]): WatchToSet[] => paths.map((path) => ({ kind, path }));
  return {
    relativeZxid: decoded.relativeZxid,
    ...(decoded.cursor !== undefined && { cursor: decoded.cursor }),
    asZooKeeper: decoded.asZooKeeper === true,
    paths: [
      ...of('data', decoded.dataPaths),
      ...of('exists', decoded.existsPaths),
      ...of('child', decoded.childPaths),
      ...of('persistent', decoded.persistentPaths),
      ...of('persistentRecursive', decoded.persistentRecursivePaths),
      ...(decoded.persistentWatches ?? []).map(({ watch }) => watchOf(watch)),
    ],
  };
}
