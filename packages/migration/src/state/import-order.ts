import { counterOf, epochOf } from '../zxid';
import type { ZnodeRecord } from './znode-record';
import type { ZnodeTable } from './znode-table';

const DIGIT_BITS = 11;
const DIGIT_MASK = (1 << DIGIT_BITS) - 1;
/** The sort yields after this many entries. */
const SLICE = 1 << 16;
/** The 32-bit sort keys, least significant first. */
const KEYS: readonly ((record: ZnodeRecord) => number)[] = [
  (record) => record.pathLength,
  (record) => counterOf(record.czxid),
  (record) => epochOf(record.czxid),
];

/** Orders znodes so that parents precede their children, and older siblings precede newer ones. */
export function compareImportOrder(a: ZnodeRecord, b: ZnodeRecord): number {
  return a.czxid - b.czxid || a.pathLength - b.pathLength;
}

/**
 * Returns the references of all znodes in the order of `compareImportOrder`. It is a radix sort, which can be interrupted and needs no
 * objects. It yields the fraction of the work that is done.
 */
export function* sortForImport(table: ZnodeTable): Generator<number, Uint32Array> {
  const { count } = table;
  let references = new Uint32Array(count);
  let keys = new Uint32Array(count);
  let spareReferences = new Uint32Array(count);
  let spareKeys = new Uint32Array(count);
  let filled = 0;
  for (const group of table.references()) {
    references.set(group, filled);
    filled += group.length;
    yield 0;
  }
  // The passes below read the records in memory order where their keys are equal, which avoids most cache misses.
  for (const shift of [0, DIGIT_BITS, 2 * DIGIT_BITS]) {
    if (distribute(references, references, shift, spareKeys, spareReferences))
      [references, spareReferences] = [spareReferences, references];
    yield 0;
  }
  for (const [round, keyOf] of KEYS.entries()) {
    for (let start = 0; start < count; start += SLICE) {
      for (let at = start; at < Math.min(count, start + SLICE); at += 1) keys[at] = keyOf(table.at(references[at] ?? 0));
      yield (round + start / count) / KEYS.length;
    }
    for (const shift of [0, DIGIT_BITS, 2 * DIGIT_BITS]) {
      if (distribute(keys, references, shift, spareKeys, spareReferences)) {
        [keys, references, spareKeys, spareReferences] = [spareKeys, spareReferences, keys, references];
      }
      yield (round + 1) / KEYS.length;
    }
  }
  return references;
}

/** Sorts by one digit into `toKeys` and `toReferences`. Returns false, and does nothing, if all keys have the same digit. */
function distribute(keys: Uint32Array, references: Uint32Array, shift: number, toKeys: Uint32Array, toReferences: Uint32Array): boolean {
  const starts = new Uint32Array(DIGIT_MASK + 1);
  keys.forEach((key) => {
    const digit = (key >>> shift) & DIGIT_MASK;
    starts[digit] = (starts[digit] ?? 0) + 1;
  });
  if (starts.includes(keys.length)) return false;
  for (let digit = 0, start = 0; digit <= DIGIT_MASK; digit += 1) {
    const size = starts[digit] ?? 0;
    starts[digit] = start;
    start += size;
  }
  for (let from = 0; from < keys.length; from += 1) {
    const key = keys[from] ?? 0;
    const digit = (key >>> shift) & DIGIT_MASK;
    const to = starts[digit] ?? 0;
    starts[digit] = to + 1;
    toKeys[to] = key;
    toReferences[to] = references[from] ?? 0;
  }
  return true;
}
