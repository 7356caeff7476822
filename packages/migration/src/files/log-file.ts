import { FileChangedError, damaged, unsupported } from '../migration-error';
import { zxidOf } from '../zxid';
import { ADLER_EMPTY, adler32 } from './adler';
import { READ_BYTES_MAX, RECORD_BYTES_MAX, type FileReader } from './file-reader';

/** The framing of a transaction log: a file header, then records (checksum, length, body, end marker), then zeros. */

export const LOG_MAGIC = 0x5a4b4c47;
export const FORMAT_VERSION = 2;
export const FILE_HEADER_BYTES = 16;
/** The whole content of a log that ZooKeeper fails on, and that has no transactions. See "Writing" in DESIGN.md. */
export const BARRIER_LOG = Buffer.from('Grove log stop.\n');
export const END_MARKER = 0x42;
const FRAME_BYTES = 12;
/** Session ID, cxid, zxid, time and type. */
const TRANSACTION_HEADER_BYTES = 32;
/** The size of a poll's first read. Later reads grow, so the bytes read stay proportional to the new records. */
const FIRST_READ_BYTES = 64 * 1024;
const ZEROS = Buffer.alloc(FIRST_READ_BYTES);

export interface LogPosition {
  readonly file: string;
  /** The record's bounds in the file. */
  readonly offset: number;
  readonly end: number;
  readonly zxid: number;
  /**
   * Tells apart transactions of different ensembles that have the same zxid. It is a checksum of the transaction's header only, because
   * the servers of one ensemble may encode the body differently.
   */
  readonly stamp: number;
}

export interface LogRecord extends LogPosition {
  readonly body: Buffer;
}

export interface LogBatch {
  /** The record before `records`, if the file has one. It was still in the file when `records` were read. */
  readonly previous: LogPosition | null;
  readonly records: readonly LogRecord[];
  /** In the last batch, the offset of a partly written record at the end of the file. */
  readonly tornOffset: number | null;
}

/** What follows the last intact record. */
type Remainder = { readonly is: 'padding' | 'torn' } | { readonly is: 'damage'; readonly cause: string };

/**
 * Reads the records after `from`, or all records. Yields at least one batch.
 *
 * @param checksPadding Whether to read the padding to its end, which finds records behind a zeroed region.
 * @throws FileChangedError if `from`, or a record that was yielded, is no longer in the file.
 */
export async function* readLog(
  reader: FileReader,
  file: string,
  from: LogPosition | null,
  checksPadding: boolean,
): AsyncGenerator<LogBatch> {
  let previous = from;
  let size = FIRST_READ_BYTES;
  let suspectOffset = -1;
  for (;;) {
    const start = previous?.end ?? 0;
    const bytes = await readAfter(reader, file, previous, size);
    const isAtEnd = bytes.length < size;
    const first = previous === null ? checkFileHeader(bytes, reader.locate(file)) : 0;
    const records = intactRecords(reader.locate(file), file, bytes, first, start);
    const stop = records.at(-1)?.end ?? start + first;
    const tail = bytes.subarray(stop - start);
    const needed = FRAME_BYTES + (declaredLength(tail) ?? 0) + 1;
    let remainder: Remainder | null = null;
    if (tail.length < needed && !isAtEnd) size = Math.max(Math.min(size * 4, READ_BYTES_MAX), needed + FIRST_READ_BYTES);
    else remainder = classify(tail);

    // Once a writer has overtaken this reader, the file is known to be growing, and its padding would never be found empty.
    const isGrowing = suspectOffset >= 0 && suspectOffset !== stop;
    if (remainder !== null && remainder.is !== 'damage' && checksPadding && !isAtEnd && !isGrowing) {
      if (!(await isZeroFrom(reader, file, start + bytes.length))) remainder = { is: 'damage', cause: 'data follows an unwritten region' };
    }
    yield { previous, records, tornOffset: remainder?.is === 'torn' ? stop : null };
    previous = records.at(-1) ?? previous;
    if (remainder === null) continue;
    if (remainder.is !== 'damage') return;
    // A read that overlaps a write can look like damage. The server writes in order, so a second read is conclusive.
    if (suspectOffset === stop) throw damaged(reader.locate(file), stop, remainder.cause);
    suspectOffset = stop;
  }
}

/** Reads the bytes after a record, and verifies that the record is still there. */
async function readAfter(reader: FileReader, file: string, previous: LogPosition | null, size: number): Promise<Buffer> {
  if (previous === null) return reader.read(file, 0, size);
  const length = previous.end - previous.offset;
  const isSmall = length <= FIRST_READ_BYTES;
  const bytes = await (isSmall ? reader.read(file, previous.offset, length + size) : reader.read(file, previous.end - 1, 1 + size));
  const head = isSmall ? bytes : await reader.read(file, previous.offset, FRAME_BYTES + TRANSACTION_HEADER_BYTES);
  const skipped = isSmall ? length : 1;
  const isUnchanged =
    bytes[skipped - 1] === END_MARKER &&
    declaredLength(head) === length - FRAME_BYTES - 1 &&
    stampOf(head.subarray(FRAME_BYTES)) === previous.stamp &&
    zxidIn(head.subarray(FRAME_BYTES)) === previous.zxid;
  if (!isUnchanged) throw new FileChangedError(reader.locate(file));
  return bytes.subarray(skipped);
}

/** Returns the offset of the first record. A server that was killed while it created the file may have left no header. */
function checkFileHeader(bytes: Buffer, location: string): number {
  if (bytes.length < FILE_HEADER_BYTES) return bytes.length;
  if (isZero(bytes) || bytes.equals(BARRIER_LOG)) return FILE_HEADER_BYTES;
  if (bytes.readInt32BE(0) !== LOG_MAGIC) throw damaged(location, 0, 'it does not start like a transaction log');
  if (bytes.readInt32BE(4) !== FORMAT_VERSION) throw unsupported(location, 4, `the format version ${bytes.readInt32BE(4)}`);
  return FILE_HEADER_BYTES;
}

/** Returns the consecutive intact records from bytes[first]. `start` is the file offset of bytes[0]. */
export function intactRecords(location: string, file: string, bytes: Buffer, first: number, start: number): LogRecord[] {
  const records: LogRecord[] = [];
  for (let at = first; ;) {
    const length = declaredLength(bytes, at) ?? 0;
    const end = at + FRAME_BYTES + length + 1;
    if (length < TRANSACTION_HEADER_BYTES || bytes[end - 1] !== END_MARKER) return records;
    const body = bytes.subarray(at + FRAME_BYTES, end - 1);
    if (adler32(body) !== bytes.readUInt32BE(at + 4)) return records;
    const zxid = zxidIn(body);
    if (!Number.isSafeInteger(zxid)) throw unsupported(location, start + at, 'a zxid of 2^53 or more');
    records.push({ file, offset: start + at, end: start + end, zxid, stamp: stampOf(body), body });
    at = end;
  }
}

/** Returns the body length of the record at `at`, or null if its frame is incomplete or impossible. */
function declaredLength(bytes: Buffer, at = 0): number | null {
  if (at + FRAME_BYTES > bytes.length || bytes.readUInt32BE(at) !== 0) return null;
  const length = bytes.readUInt32BE(at + 8);
  return length <= RECORD_BYTES_MAX ? length : null;
}

/** A torn record is a prefix of a record, followed only by zeros. Anything else that is not a record is damage. */
export function classify(tail: Buffer): Remainder {
  if (isZero(tail)) return { is: 'padding' };
  if (tail.length < FRAME_BYTES) return { is: 'torn' };
  const length = declaredLength(tail);
  if (length === null) return { is: 'damage', cause: "a record's header is invalid" };
  if (!isZero(tail.subarray(FRAME_BYTES + length))) return { is: 'damage', cause: 'a record does not match its checksum or length' };
  // A corrupted length can point into the padding. The record then ends earlier, where its checksum matches.
  const body = tail.subarray(FRAME_BYTES);
  let checksum = ADLER_EMPTY;
  for (let from = 0, at = body.indexOf(END_MARKER); at >= 0; from = at, at = body.indexOf(END_MARKER, at + 1)) {
    checksum = adler32(body.subarray(from, at), checksum);
    if (checksum === tail.readUInt32BE(4)) return { is: 'damage', cause: "a record's length is wrong" };
  }
  return { is: 'torn' };
}

async function isZeroFrom(reader: FileReader, file: string, offset: number): Promise<boolean> {
  for (let at = offset; ; at += READ_BYTES_MAX) {
    const bytes = await reader.read(file, at, READ_BYTES_MAX);
    if (!isZero(bytes)) return false;
    if (bytes.length < READ_BYTES_MAX) return true;
  }
}

function isZero(bytes: Buffer): boolean {
  for (let at = 0; at < bytes.length; at += ZEROS.length) {
    const length = Math.min(ZEROS.length, bytes.length - at);
    if (bytes.compare(ZEROS, 0, length, at, at + length) !== 0) return false;
  }
  return true;
}

function zxidIn(body: Buffer): number {
  return zxidOf(body.readUInt32BE(12), body.readUInt32BE(16));
}

function stampOf(body: Buffer): number {
  return adler32(body.subarray(0, TRANSACTION_HEADER_BYTES - 4));
}
