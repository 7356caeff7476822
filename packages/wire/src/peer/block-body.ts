import { ByteReader } from '../encoding/byte-reader';
import { ByteWriter, varintLength } from '../encoding/byte-writer';
import { HEADROOM_BYTES, HEADROOM_PAYLOAD_BYTES_MIN, afterHeadroom } from '../encoding/headroom';
import { EntryKind, emptyHeader, readHeader, type EntryView, type Origin } from './log-entry';

const NO_BYTES = new Uint8Array(0);
const NO_IDENTITIES: readonly string[] = [];
const TIME_KEY = (1 << 3) | 0;
const CLOCK_OFFSET_KEY = (3 << 3) | 0;
const GROUP_KEY = (2 << 3) | 2;
const ENTRY_KEY = (5 << 3) | 2;

/**
 * Reads the entries of a BlockBody (a batch of log entries) incrementally, so that the caller can pause. The reader yields exactly `count`
 * entries; packages/storage has already checked that count against the body's length.
 *
 * Unreadable entries are replaced with NOOPs. The replacement depends only on the bytes, so all replicas assign the same indexes to later
 * entries. Entries are stored in groups. A corrupted entry becomes one NOOP, a truncated group is padded with NOOPs to its declared count,
 * and every entry after an unreadable group header becomes a NOOP.
 */
export class BlockBodyReader {
  /**
   * The leader's timestamp for the entries in this block. Null if the block has no timestamp, in which case the previous timestamp still
   * applies.
   */
  readonly timeMs: number | null = null;
  /** The new clock offset to add to the leader's timestamps, or null if this block does not change the offset. */
  readonly clockOffsetMs: number | null = null;
  /**
   * The origin (originating replica and entry number) and the contents of the entry that `next` last read. Each call to `next` overwrites
   * both objects.
   */
  readonly origin: Origin = { replica: 0, epoch: 0, number: 0 };
  readonly entry: EntryView;
  private readonly reader: ByteReader;
  private readonly inner: ByteReader;
  private readonly header = emptyHeader();
  private leftInGroup = 0;
  private isAtEnd = false;

  constructor(
    private readonly body: Uint8Array,
    private left: number,
  ) {
    this.entry = {
      kind: 0,
      sessionId: 0,
      generation: 0,
      sequence: 0,
      acknowledgedSequence: 0,
      refusalCode: 0,
      requestId: NO_BYTES,
      firstUncheckedZxid: 0,
      caller: NO_IDENTITIES,
      quotaWarnsOnly: false,
      lockSessionId: 0,
      responseBytesMax: 0,
      buffer: body,
      operationStart: 0,
      operationEnd: 0,
    };
    this.inner = new ByteReader(body);
    const reader = new ByteReader(body);
    while (reader.next() && reader.key !== GROUP_KEY) {
      if (reader.key === CLOCK_OFFSET_KEY) {
        const offsetMs = reader.integer();
        if (!reader.failed) this.clockOffsetMs = offsetMs;
        continue;
      }
      if (reader.key === TIME_KEY) {
        const timeMs = reader.unsigned();
        if (!reader.failed) this.timeMs = timeMs;
        break;
      }
      reader.skip();
    }
    reader.reset(body, 0, body.length);
    this.reader = reader;
  }

  /** Advances to the next entry. Returns false if there are no more entries. */
  next(): boolean {
    if (this.left <= 0) return false;
    this.left--;
    const { reader, entry, inner } = this;
    clearEntry(entry);
    if (this.leftInGroup === 0 && !this.enterGroup()) return true;
    this.origin.number++;
    while (reader.next()) {
      if (reader.key !== ENTRY_KEY) {
        reader.skip();
        continue;
      }
      const length = reader.length();
      if (reader.failed) break;
      inner.reset(this.body, reader.position, reader.position + length);
      reader.position += length;
      entry.kind = EntryKind.command;
      if (!readEntry(inner, entry)) clearEntry(entry);
      break;
    }
    if (--this.leftInGroup === 0) {
      // Clear any decoding failure and continue with the next group of entries. Even if the current group was corrupted, its length prefix
      // shows where it ends.
      reader.failed = false;
      reader.leave(this.body.length);
    }
    return true;
  }

  private enterGroup(): boolean {
    const { reader, header, origin } = this;
    while (!this.isAtEnd && reader.next()) {
      if (reader.key === TIME_KEY) reader.unsigned();
      else if (reader.key !== GROUP_KEY) reader.skip();
      else {
        reader.enter();
        if (reader.failed || !readHeader(reader, header)) break;
        origin.replica = header.originReplica;
        origin.epoch = header.originEpoch;
        origin.number = header.firstNumber - 1;
        this.entry.firstUncheckedZxid = header.firstUncheckedZxid;
        this.leftInGroup = header.count;
        return true;
      }
    }
    this.isAtEnd = true;
    origin.replica = 0;
    origin.epoch = 0;
    origin.number = 0;
    return false;
  }
}

function clearEntry(entry: EntryView): void {
  entry.kind = EntryKind.noop;
  entry.sessionId = 0;
  entry.generation = 0;
  entry.sequence = 0;
  entry.acknowledgedSequence = 0;
  entry.refusalCode = 0;
  entry.requestId = NO_BYTES;
  entry.caller = NO_IDENTITIES;
  entry.quotaWarnsOnly = false;
  entry.lockSessionId = 0;
  entry.responseBytesMax = 0;
  entry.operationStart = 0;
  entry.operationEnd = 0;
}

function readEntry(reader: ByteReader, entry: EntryView): boolean {
  let caller: string[] | null = null;
  while (reader.next()) {
    switch (reader.key) {
      case (1 << 3) | 0:
        entry.kind = reader.int32();
        break;
      case (2 << 3) | 0:
        entry.sessionId = reader.unsigned();
        break;
      case (3 << 3) | 0:
        entry.generation = reader.int32();
        break;
      case (4 << 3) | 0:
        entry.sequence = reader.unsigned();
        break;
      case (5 << 3) | 0:
        entry.acknowledgedSequence = reader.unsigned();
        break;
      case (8 << 3) | 2: {
        const length = reader.length();
        entry.operationStart = reader.position;
        reader.position += length;
        entry.operationEnd = reader.position;
        break;
      }
      case (9 << 3) | 0:
        entry.refusalCode = reader.zigzag();
        break;
      case (7 << 3) | 2:
        entry.requestId = reader.bytes();
        break;
      case (10 << 3) | 2:
        (caller ??= []).push(reader.string());
        break;
      case (11 << 3) | 0:
        entry.quotaWarnsOnly = reader.boolean();
        break;
      case (12 << 3) | 0:
        entry.lockSessionId = reader.unsigned();
        break;
      case (13 << 3) | 0:
        entry.responseBytesMax = reader.unsigned();
        break;
      default:
        reader.skip();
    }
  }
  if (caller !== null) entry.caller = caller;
  return !reader.failed;
}

/** The callbacks of `visitBlockBody`. The origin and entry objects are reused between calls, so a visitor must not retain them. */
export interface BlockBodyVisitor {
  onClockOffset?(offsetMs: number): void;
  onTime(timeMs: number): void;
  onEntry(origin: Origin, entry: EntryView): void;
}

/** Visits all entries of a block body in one call. */
export function visitBlockBody(body: Uint8Array, count: number, visitor: BlockBodyVisitor): void {
  const reader = new BlockBodyReader(body, count);
  if (reader.clockOffsetMs !== null) visitor.onClockOffset?.(reader.clockOffsetMs);
  if (reader.timeMs !== null) visitor.onTime(reader.timeMs);
  while (reader.next()) visitor.onEntry(reader.origin, reader.entry);
}

/** Encodes the body of a log block (a batch of log entries). The entry groups are already encoded, and are copied only once. */
export function encodeBlockBody(timeMs: number, groups: readonly Uint8Array[], clockOffsetMs: number | null = null): Uint8Array {
  const time = new ByteWriter(16);
  // The clock offset must precede the timestamp, because the reader stops scanning at the timestamp.
  if (clockOffsetMs !== null) time.integerField(3, clockOffsetMs, true);
  time.integerField(1, timeMs);
  let length = time.byteLength;
  for (const group of groups) length += 1 + varintLength(group.length) + group.length;
  const headroom = length < HEADROOM_PAYLOAD_BYTES_MIN ? 0 : HEADROOM_BYTES;
  const writer = new ByteWriter(headroom + length + 8);
  writer.skip(headroom);
  writer.append(time.view());
  for (const group of groups) writer.presentBytesField(2, group);
  return headroom === 0 ? writer.view() : afterHeadroom(writer.view(), headroom);
}
