import { crc32 } from 'node:zlib';
import { headerText, type BackupHeader } from './backup-header';

/**
 * The backup file format (see DESIGN.md): a first line, a JSON header, snapshot chunks and a last line. Both lines are fixed-length text,
 * so `head` and `tail` identify the file and a reader detects truncation immediately.
 */

export const FORMAT = 1;

/**
 * Matches the first line of a backup. This line must stay the same in all future formats, so that any Grove version can report which format
 * a file has and which version wrote the file.
 */
const FIRST = /^Grove backup, format (\d{3}): (\d{8}) bytes of header, crc32 ([0-9a-f]{8})\n$/;
const FIRST_BEGINNING = 'Grove backup, format ';
export const FIRST_BYTES = 67;

const LAST = /^\nEnd of this Grove backup: (\d{10}) chunks, (\d{16}) bytes, crc32 ([0-9a-f]{8})\n$/;
const LAST_BEGINNING = '\nEnd of this Grove backup: ';
const LAST_MIDDLE = ' chunks, ';
export const LAST_BYTES = 85;
const CRC_DIGITS = 8;

/**
 * Size of a chunk header. The header holds the kind (1 byte), the stored length, the uncompressed length, and a CRC that covers the
 * preceding fields and the payload. The lengths and the CRC are little-endian uint32 values.
 */
export const CHUNK_HEAD_BYTES = 13;
const CRC_OFFSET = 9;
export const ChunkKind = { stored: 0x73, deflated: 0x64 } as const;

/** Upper bound on the chunk size that a chunk header may declare. It is a sanity check, far above the size of any real chunk. */
const CHUNK_BYTES_MAX = 256 * 1024 * 1024;

export interface ChunkHead {
  readonly kind: number;
  /** Payload size in the file, in bytes. */
  readonly storedBytes: number;
  /** Uncompressed size, in bytes. */
  readonly bytes: number;
  readonly crc: number;
}

export interface BackupEnd {
  readonly chunks: number;
  /** Total uncompressed size of the chunks, in bytes. */
  readonly bytes: number;
}

const digits = (value: number, length: number): string => String(value).padStart(length, '0');
const hex = (crc: number): string => crc.toString(16).padStart(CRC_DIGITS, '0');

/** Encodes the first line and the header. */
export function encodeBeginning(header: BackupHeader): Buffer {
  const text = Buffer.from(`${headerText(header)}\n`, 'utf8');
  const line = Buffer.from(`${FIRST_BEGINNING}${digits(FORMAT, 3)}: ${digits(text.length, 8)} bytes of header, crc32 `, 'latin1');
  return Buffer.concat([line, Buffer.from(`${hex(crc32(text, crc32(line)))}\n`, 'latin1'), text]);
}

export interface FirstLine {
  readonly format: number;
  readonly headerBytes: number;
  /** CRC-32 of the text that precedes the checksum in the first line, followed by the JSON header. */
  readonly crc: number;
}

export function parseFirstLine(bytes: Buffer): FirstLine | null {
  const [, format, length, crc] = FIRST.exec(bytes.toString('latin1')) ?? [];
  if (format === undefined || length === undefined || crc === undefined) return null;
  return { format: Number(format), headerBytes: Number(length), crc: Number.parseInt(crc, 16) };
}

export function isHeaderIntact(line: Buffer, { crc }: FirstLine, header: Buffer): boolean {
  return crc32(header, crc32(line.subarray(0, FIRST_BYTES - CRC_DIGITS - 1))) === crc;
}

/** Returns true if the bytes could be the start of a backup's first line. */
export function beginsLikeBackup(bytes: Buffer): boolean {
  const text = bytes.toString('latin1', 0, FIRST_BEGINNING.length);
  return text !== '' && FIRST_BEGINNING.startsWith(text);
}

/** Encodes a chunk header, including the CRC of the header and payload. */
export function encodeChunkHead(kind: number, stored: Uint8Array, bytes: number): Buffer {
  const head = Buffer.allocUnsafe(CHUNK_HEAD_BYTES);
  head.writeUInt8(kind, 0);
  head.writeUInt32LE(stored.length, 1);
  head.writeUInt32LE(bytes, 5);
  head.writeUInt32LE(crc32(stored, crc32(head.subarray(0, CRC_OFFSET))), CRC_OFFSET);
  return head;
}

/** Returns null if the chunk header is invalid. */
export function parseChunkHead(head: Buffer): ChunkHead | null {
  const kind = head.readUInt8(0);
  const storedBytes = head.readUInt32LE(1);
  const bytes = head.readUInt32LE(5);
  const isKnown = kind === ChunkKind.deflated || (kind === ChunkKind.stored && storedBytes === bytes);
  return isKnown && storedBytes <= CHUNK_BYTES_MAX && bytes <= CHUNK_BYTES_MAX
    ? { kind, storedBytes, bytes, crc: head.readUInt32LE(CRC_OFFSET) }
    : null;
}

export function isChunkIntact(head: Buffer, { crc }: ChunkHead, stored: Uint8Array): boolean {
  return crc32(stored, crc32(head.subarray(0, CRC_OFFSET))) === crc;
}

/** Encodes the last line. `crc` is the CRC of all preceding bytes in the file. */
export function encodeEnd({ chunks, bytes }: BackupEnd, crc: number): Buffer {
  const line = Buffer.from(`${LAST_BEGINNING}${digits(chunks, 10)}${LAST_MIDDLE}${digits(bytes, 16)} bytes, crc32 `, 'latin1');
  return Buffer.concat([line, Buffer.from(`${hex(crc32(line, crc))}\n`, 'latin1')]);
}

/** Parses the last line, or returns null if it is invalid. Call `isIntact` with the CRC of all preceding bytes in the file. */
export function parseEnd(line: Buffer): (BackupEnd & { readonly isIntact: (crc: number) => boolean }) | null {
  const [, chunks, bytes, crc] = LAST.exec(line.toString('latin1')) ?? [];
  if (chunks === undefined || bytes === undefined || crc === undefined) return null;
  const counted = line.subarray(0, LAST_BYTES - CRC_DIGITS - 1);
  return { chunks: Number(chunks), bytes: Number(bytes), isIntact: (before) => crc32(counted, before) === Number.parseInt(crc, 16) };
}

/**
 * Returns true if an unparsable last line still has some of its fixed text at the expected offset. In that case the end of the file is
 * present, so the file is corrupted rather than truncated.
 */
export function endsLikeBackup(line: Buffer): boolean {
  const text = line.toString('latin1');
  return text.startsWith(LAST_BEGINNING) || text.startsWith(LAST_MIDDLE, LAST_BEGINNING.length + 10);
}
