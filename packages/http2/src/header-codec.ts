import { indexOfField, indexOfName, staticTable, type HeaderField, type Headers } from './header-fields';
import { headerListOf, TIMEOUT_FIELD } from './header-list';
import { decodeHuffman } from './huffman';
import { latin1Bytes } from './latin1';
import { errorCode, ProtocolError } from './protocol-error';

/**
 * Default size of the HPACK dynamic table, in bytes (RFC 7541, section 4.2). The size of an entry is the length of its name and value plus
 * 32 bytes.
 */
export const TABLE_BYTES_MAX = 4_096;
const ENTRY_BYTES = 32;
const capitals = /[A-Z]/;
/**
 * Limit on the total size of all fields in one header block. The size of a field is the length of its name and value plus 32 bytes. The
 * limit is advertised as SETTINGS_MAX_HEADER_LIST_SIZE.
 */
export const LIST_BYTES_MAX = 65_536;

/**
 * An HPACK instruction that sets the dynamic table size to 0. It is sent at the start of every header block, because a peer that has
 * lowered the table size limit requires a size update (RFC 7541, section 4.2).
 */
const NO_TABLE = Buffer.of(0x20);

const constantBlocks = new WeakMap<readonly HeaderField[], Buffer>();

/** Returns `fields`, which must not change, after encoding them once for all the calls that send them. */
export function constantHeaders(fields: readonly HeaderField[]): readonly HeaderField[] {
  constantBlocks.set(fields, encodeHeaders(fields));
  return fields;
}

/**
 * Encodes a header block as literals without indexing (RFC 7541, section 6.2.2) and without Huffman coding. Compression is not needed
 * because a call has only a few headers. A field that matches a static table entry takes one byte.
 */
export function encodeHeaders(fields: readonly HeaderField[]): Buffer {
  const constant = constantBlocks.get(fields);
  if (constant !== undefined) return constant;
  const parts: Buffer[] = [NO_TABLE];
  for (const field of fields) {
    const fieldIndex = indexOfField(field);
    if (fieldIndex > 0) {
      parts.push(Buffer.of(0x80 | fieldIndex));
      continue;
    }
    const named = indexOfName(field.name);
    if (named > 0) parts.push(encodeInteger(named, 4, 0));
    else parts.push(Buffer.of(0), encodeString(field.name));
    parts.push(encodeString(field.value));
  }
  return Buffer.concat(parts);
}

function encodeString(text: string): Buffer {
  return Buffer.concat([encodeInteger(text.length, 7, 0), latin1Bytes(text)]);
}

/** Encodes a prefixed integer (RFC 7541, section 5.1). `above` holds the high bits of the first byte, which are not part of the prefix. */
function encodeInteger(value: number, prefixBits: number, above: number): Buffer {
  const prefixMax = (1 << prefixBits) - 1;
  if (value < prefixMax) return Buffer.of(above | value);
  const bytes = [above | prefixMax];
  let remaining = value - prefixMax;
  for (; remaining >= 128; remaining >>>= 7) bytes.push((remaining & 127) | 128);
  bytes.push(remaining);
  return Buffer.from(bytes);
}

/** HPACK decoder for one connection (RFC 7541). Blocks must be decoded in order, because they can refer to fields of earlier blocks. */
export class HeaderDecoder {
  /** The dynamic table, newest entry first. */
  private readonly table: HeaderField[] = [];
  private tableBytes = 0;
  private tableBytesMax = TABLE_BYTES_MAX;
  /** True if the last block exceeded the size limit and its excess fields were dropped. */
  isTruncated = false;
  /** True if the last block had invalid field names or field order (RFC 9113, sections 8.2.1 and 8.3). */
  isMalformed = false;
  /** Number of pseudo-header fields in the last block. */
  pseudoFields = 0;

  /**
   * Decodes a header block. The entire block is always decoded, even if it is too large or malformed, because later blocks may refer to the
   * table entries that it adds.
   * @throws ProtocolError
   */
  decode(block: Buffer): Headers {
    const fields: HeaderField[] = [];
    const reader = new BlockReader(block);
    this.isTruncated = false;
    this.isMalformed = false;
    let bytes = 0;
    while (!reader.isAtEnd) {
      const field = this.field(reader, bytes > 0);
      if (field === null) continue;
      bytes += sizeOf(field);
      if (bytes > LIST_BYTES_MAX) this.isTruncated = true;
      else fields.push(field);
    }
    const { headers, isMisordered, pseudoFields } = headerListOf(fields);
    if (isMisordered) this.isMalformed = true;
    this.pseudoFields = pseudoFields;
    return headers;
  }

  /** Decodes one field. Returns null for a dynamic table size update. */
  private field(reader: BlockReader, isAfterField: boolean): HeaderField | null {
    const first = reader.peek();
    if ((first & 0x80) !== 0) return this.entry(reader.integer(7));
    if ((first & 0xe0) === 0x20) {
      if (isAfterField) throw new ProtocolError(errorCode.compressionError, 'HPACK table size update after a header field');
      this.resize(reader.integer(5));
      return null;
    }
    const isKept = (first & 0xc0) === 0x40;
    const index = reader.integer(isKept ? 6 : 4);
    const name = index === 0 ? this.newName(reader) : this.entry(index).name;
    const value = reader.string();
    if (!isKept) return { name, value };
    const field = name === TIMEOUT_FIELD ? { name, value } : intern(name, value);
    this.keep(field);
    return field;
  }

  private newName(reader: BlockReader): string {
    const name = reader.string();
    if (name === '' || capitals.test(name)) this.isMalformed = true;
    return name;
  }

  private entry(index: number): HeaderField {
    const field = index <= staticTable.length ? staticTable[index - 1] : this.table[index - 1 - staticTable.length];
    if (field === undefined) throw new ProtocolError(errorCode.compressionError, `invalid HPACK index ${index}`);
    return field;
  }

  private keep(field: HeaderField): void {
    this.table.unshift(field);
    this.tableBytes += sizeOf(field);
    this.shrink();
  }

  private resize(bytesMax: number): void {
    if (bytesMax > TABLE_BYTES_MAX) throw new ProtocolError(errorCode.compressionError, `HPACK table size is too large: ${bytesMax} bytes`);
    this.tableBytesMax = bytesMax;
    this.shrink();
  }

  private shrink(): void {
    while (this.tableBytes > this.tableBytesMax) {
      const oldest = this.table.pop();
      if (oldest === undefined) return;
      this.tableBytes -= sizeOf(oldest);
    }
  }
}

/** Interns recently indexed fields, so that thousands of connections from similar clients share one copy of each. */
const internedFields = new Map<string, HeaderField>();
const INTERNED_MAX = 1_000;
const INTERNED_LENGTH_MAX = 256;

function intern(name: string, value: string): HeaderField {
  // The key starts with the length of the name, so that two different name and value pairs never produce the same key.
  const key = `${name.length} ${name}${value}`;
  const field = internedFields.get(key) ?? { name, value };
  if (key.length > INTERNED_LENGTH_MAX) return field;
  if (internedFields.size >= INTERNED_MAX) internedFields.clear();
  internedFields.set(key, field);
  return field;
}

function sizeOf(field: HeaderField): number {
  return field.name.length + field.value.length + ENTRY_BYTES;
}

class BlockReader {
  private at = 0;

  constructor(private readonly bytes: Buffer) {}

  get isAtEnd(): boolean {
    return this.at >= this.bytes.length;
  }

  peek(): number {
    return this.byteAt(this.at);
  }

  integer(prefixBits: number): number {
    const prefixMax = (1 << prefixBits) - 1;
    let value = this.next() & prefixMax;
    if (value < prefixMax) return value;
    for (let shift = 0; shift <= 21; shift += 7) {
      const byte = this.next();
      value += (byte & 127) << shift;
      if (byte < 128) return value;
    }
    throw new ProtocolError(errorCode.compressionError, 'HPACK integer is too large');
  }

  string(): string {
    const isCoded = (this.peek() & 0x80) !== 0;
    const length = this.integer(7);
    const end = this.at + length;
    if (end > this.bytes.length) throw truncated();
    const start = this.at;
    this.at = end;
    return isCoded ? decodeHuffman(this.bytes, start, end) : this.bytes.toString('latin1', start, end);
  }

  private next(): number {
    const byte = this.byteAt(this.at);
    this.at += 1;
    return byte;
  }

  private byteAt(at: number): number {
    const byte = this.bytes[at];
    if (byte === undefined) throw truncated();
    return byte;
  }
}

function truncated(): ProtocolError {
  return new ProtocolError(errorCode.compressionError, 'truncated header block');
}
