import { readUint64, viewOf, writeUint64 } from './bytes';
import { firstIndexOf, LogKey, sameKey } from './log-keys';
import type { KeyValueOp } from './ports';
import { decodeLogBase, openRecord, sealRecord } from './record-codec';

/** A stretch that is written no more. Of its blocks only those count whose first index lies in [from, to). */
export interface ClosedStretch {
  readonly number: number;
  readonly from: number;
  readonly to: number;
}

/** In the order of the log; none is empty. */
export type StretchList = readonly ClosedStretch[];

const ENTRY_BYTES = 24;

/**
 * What still counts after a batch; the same object where nothing changes. A log loses blocks only at its ends: at the front by a new start,
 * and from any block on that is deleted or replaced.
 */
export function listAfter(before: StretchList, ops: readonly KeyValueOp[]): StretchList {
  let list = before;
  for (const op of ops) {
    const first = list[0];
    const last = list[list.length - 1];
    if (first === undefined || last === undefined) break;
    const index = firstIndexOf(op.key);
    if (index !== null && index < last.to && (op.type === 'put' || index >= first.from)) list = within(list, 0, index);
    else if (op.type === 'put' && sameKey(op.key, LogKey.base)) list = within(list, firstIndexBehind(op.value), Infinity);
  }
  return list;
}

/** The first index of a log with this record of its start. */
export function firstIndexBehind(base: Uint8Array | undefined): number {
  return ((base === undefined ? null : decodeLogBase(base))?.start.index ?? 0) + 1;
}

export function within(list: StretchList, from: number, to: number): StretchList {
  return list
    .map((stretch) => ({ number: stretch.number, from: Math.max(stretch.from, from), to: Math.min(stretch.to, to) }))
    .filter((stretch) => stretch.from < stretch.to);
}

/** Number, from and to of each: 8 bytes each, little-endian. */
export function putList(list: StretchList): KeyValueOp {
  const bytes = new Uint8Array(list.length * ENTRY_BYTES);
  const view = viewOf(bytes);
  list.flatMap(({ number, from, to }) => [number, from, to]).forEach((value, n) => writeUint64(view, n * 8, value));
  return { type: 'put', key: LogKey.stretches, value: sealRecord(bytes) };
}

/** Empty where the record is lost: the proof of the log then finds the hole. */
export function decodeList(record: Uint8Array | null): StretchList {
  const bytes = record === null ? null : openRecord(record);
  if (bytes === null) return [];
  const view = viewOf(bytes);
  return Array.from({ length: Math.floor(bytes.length / ENTRY_BYTES) }, (_, n) => {
    const at = n * ENTRY_BYTES;
    return { number: readUint64(view, at), from: readUint64(view, at + 8), to: readUint64(view, at + 16) };
  });
}
