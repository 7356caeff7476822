import { FieldReader, type FileBytes, type PagedFile } from './paged-file';

/**
 * A RocksDB table ends with a footer: the checksum type (1 byte), the positions of the meta-index and the index (40 with padding), the
 * format version (4) and a magic number (8). The index has the position of each data page.
 */
const FOOTER_BYTES = 53;
const VERSION_OFFSET = 41;
const MAGIC_OFFSET = 45;
const MAGIC = 0x88e241b785f4cff7n;
/** From this format version, index entries have no value length. */
const COMPACT_INDEX_VERSION = 4;

interface Extent {
  readonly offset: number;
  readonly length: number;
}

/** Returns the values of an uncompressed table, in key order. A table that is still being written has no pages. */
export function openTableFile(file: FileBytes): PagedFile {
  const extents = readIndex(file);
  return {
    pages: extents.length,
    valuesIn(page) {
      const extent = extents[page];
      const values: Uint8Array[] = [];
      if (extent === undefined) return values;
      for (const reader = entriesOf(file, extent); !reader.isAtEnd;) {
        const keyLength = readKeyLength(reader);
        const valueLength = reader.varint();
        reader.skip(keyLength);
        values.push(reader.take(valueLength));
      }
      return values;
    },
  };
}

function readIndex(file: FileBytes): Extent[] {
  const footer = file.read(Math.max(0, file.size - FOOTER_BYTES), FOOTER_BYTES);
  const extents: Extent[] = [];
  if (footer.length < FOOTER_BYTES || footer.readBigUInt64LE(MAGIC_OFFSET) !== MAGIC) return extents;
  const positions = new FieldReader(footer, 1);
  readExtent(positions);
  const hasValueLengths = footer.readUInt32LE(VERSION_OFFSET) < COMPACT_INDEX_VERSION;
  for (const reader = entriesOf(file, readExtent(positions)); !reader.isAtEnd;) {
    const keyLength = readKeyLength(reader);
    if (hasValueLengths) reader.varint();
    reader.skip(keyLength);
    extents.push(readExtent(reader));
  }
  return extents;
}

function readExtent(reader: FieldReader): Extent {
  return { offset: reader.varint(), length: reader.varint() };
}

/** Returns the number of key bytes that an entry stores, which excludes the prefix that it shares with the previous key. */
function readKeyLength(reader: FieldReader): number {
  reader.varint();
  return reader.varint();
}

/** Reads a page without its trailer, which is an array of 4-byte offsets followed by their count. */
function entriesOf(file: FileBytes, { offset, length }: Extent): FieldReader {
  const bytes = offset + length <= file.size ? file.read(offset, length) : Buffer.alloc(0);
  const trailerBytes = bytes.length < 4 ? bytes.length : 4 * (bytes.readUInt32LE(bytes.length - 4) + 1);
  return new FieldReader(bytes.subarray(0, Math.max(0, bytes.length - trailerBytes)));
}
