import { FieldReader, type FileBytes, type PagedFile } from './paged-file';

/**
 * A RocksDB write-ahead log consists of 32 KiB pages. Each record is one write batch, split into fragments that do not cross pages. A
 * fragment's header has a checksum (4 bytes), a length (2) and a type (1).
 */
const PAGE_BYTES = 32 * 1024;
const FRAGMENT_HEADER_BYTES = 7;
const Fragment = { full: 1, first: 2, middle: 3, last: 4 } as const;

/** A write batch begins with a sequence number (8 bytes) and a count (4). */
const BATCH_HEADER_BYTES = 12;
const Operation = { delete: 0, put: 1 } as const;

/** Returns every value that was written to a write-ahead log, including values that were later deleted or overwritten. */
export function openWalFile(file: FileBytes): PagedFile {
  return {
    pages: Math.ceil(file.size / PAGE_BYTES),
    valuesIn(page) {
      const values: Uint8Array[] = [];
      for (const { type, payload } of fragmentsIn(file, page)) {
        if (type === Fragment.full) addValues(payload, values);
        else if (type === Fragment.first) addValues(joinFragments(file, payload, page + 1), values);
      }
      return values;
    },
  };
}

function* fragmentsIn(file: FileBytes, page: number): Generator<{ type: number; payload: Uint8Array }, undefined> {
  const bytes = file.read(page * PAGE_BYTES, PAGE_BYTES);
  for (let at = 0; at + FRAGMENT_HEADER_BYTES <= bytes.length;) {
    const start = at + FRAGMENT_HEADER_BYTES;
    const type = bytes.readUInt8(at + 6);
    at = start + bytes.readUInt16LE(at + 4);
    yield { type, payload: bytes.subarray(start, at) };
  }
}

/** Returns a record that continues in `nextPage`. The record is incomplete if it is torn or still being written. */
function joinFragments(file: FileBytes, first: Uint8Array, nextPage: number): Uint8Array {
  const parts = [first];
  for (let page = nextPage; ; page++) {
    const fragment = fragmentsIn(file, page).next().value;
    if (fragment?.type === Fragment.middle || fragment?.type === Fragment.last) parts.push(fragment.payload);
    if (fragment?.type !== Fragment.middle) return Buffer.concat(parts);
  }
}

function addValues(batch: Uint8Array, values: Uint8Array[]): void {
  const reader = new FieldReader(batch, BATCH_HEADER_BYTES);
  while (!reader.isAtEnd) {
    const operation = reader.byte();
    if (operation !== Operation.put && operation !== Operation.delete) return;
    reader.skip(reader.varint());
    if (operation === Operation.put) values.push(reader.take(reader.varint()));
  }
}
