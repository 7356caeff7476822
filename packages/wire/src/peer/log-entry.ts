import { ByteReader } from '../encoding/byte-reader';
import { ByteWriter, integerFieldLength, varintLength } from '../encoding/byte-writer';
import { HEADROOM_BYTES, HEADROOM_PAYLOAD_BYTES_MIN, afterHeadroom } from '../encoding/headroom';

/** The values of `EntryKind` in proto/grove/peer/v1/log.proto. */
export const EntryKind = {
  command: 0,
  noop: 1,
  sessionOpen: 2,
  sessionAttach: 3,
  sessionExpire: 4,
  clock: 5,
  feature: 6,
  sessionAuth: 7,
  reap: 8,
  import: 9,
  purge: 10,
} as const;

const NO_REQUEST_ID = new Uint8Array(0);
const ENCODED_NOOP = Uint8Array.of(1 << 3, EntryKind.noop);
const NO_IDENTITIES: readonly string[] = [];

/** The encoded size of a true boolean field: tag and value. */
const BOOLEAN_FIELD_BYTES = 2;
/** The maximum encoded size of the header fields of an EntryGroup. */
const GROUP_HEADER_MAX = 2 + 9 + 9 + 6 + 9;

/** The metadata fields that a log entry stores along with its operation. */
export interface EntryFields {
  kind: number;
  sessionId: number;
  generation: number;
  sequence: number;
  acknowledgedSequence: number;
  refusalCode: number;
  /** The 16-byte idempotency key, if any. */
  requestId?: Uint8Array;
  /** `requestId` was not in the state before this zxid. A group stores the lowest value of its entries. */
  firstUncheckedZxid?: number;
  /** The identities of the client that made the unary call, as `scheme:id`. */
  caller?: readonly string[];
  /** If true, exceeding a hard quota only produces a warning. */
  quotaWarnsOnly?: boolean;
  /** The operation takes effect only if this session exists. Absent or 0 for no condition. */
  lockSessionId?: number;
  /** The limit on the stored responses that this multi's reads may add to. Absent or 0 for the tree's fixed limit. */
  responseBytesMax?: number;
}

/**
 * Identifies where a log entry came from. `replica` is the replica that received the write from a client, `epoch` is a counter that
 * increases each time that replica restarts, and `number` is the entry's sequence number within the epoch.
 */
export interface Origin {
  replica: number;
  epoch: number;
  number: number;
}

/**
 * A log entry whose metadata fields are decoded but whose operation is not. The decoder reuses this object, so callers must not retain it.
 */
export interface EntryView {
  kind: number;
  sessionId: number;
  generation: number;
  sequence: number;
  acknowledgedSequence: number;
  refusalCode: number;
  /** The idempotency key of a unary write: 16 bytes, or empty. */
  requestId: Uint8Array;
  /** `requestId` was not in the state before this zxid. Absent or 0 if the origin did not check. */
  firstUncheckedZxid?: number;
  /**
   * The identities (`scheme:id`) of the client that made the unary call. If the call has a session, the session's identities also apply.
   */
  caller: readonly string[];
  /** If true, exceeding a hard quota only produces a warning. */
  quotaWarnsOnly?: boolean;
  /** The operation takes effect only if this session exists. Absent or 0 for no condition. */
  lockSessionId?: number;
  /** The limit on the stored responses that this multi's reads may add to. Absent or 0 for the tree's fixed limit. */
  responseBytesMax?: number;
  /** The buffer that contains the encoded operation, in the range [operationStart, operationEnd). */
  buffer: Uint8Array;
  operationStart: number;
  operationEnd: number;
}

/** The header fields of an EntryGroup. */
export interface GroupHeader {
  readonly originReplica: number;
  readonly originEpoch: number;
  readonly firstNumber: number;
  readonly count: number;
  readonly firstUncheckedZxid: number;
}

/** Builds an EntryGroup. The bytes returned by `take` are stored unchanged on every replica. */
export class EntryGroupBuilder {
  /** The entries start at `HEADROOM_BYTES`, which leaves space for the headers of the group and of its message. */
  private readonly entries = new ByteWriter(16 * 1024);
  private readonly header = new ByteWriter(64);
  private readonly identities = new ByteWriter(64);
  private entryCount = 0;
  private firstUncheckedZxid = 0;

  constructor() {
    this.entries.skip(HEADROOM_BYTES);
  }

  get count(): number {
    return this.entryCount;
  }

  /** An upper bound on the size of the encoded group, accurate to a few bytes. */
  get byteLength(): number {
    return this.entryCount === 0 ? 0 : this.entries.byteLength - HEADROOM_BYTES + GROUP_HEADER_MAX;
  }

  /** Returns false if the entry's `firstUncheckedZxid` differs from the group's. Sharing the lower one could refuse a timely write. */
  accepts({ firstUncheckedZxid: zxid = 0 }: EntryFields): boolean {
    return zxid === 0 || zxid === (this.firstUncheckedZxid || zxid);
  }

  /** Adds an entry, copying its operation from buffer[start, end). */
  add(entry: EntryFields, buffer: Uint8Array, start: number, end: number): void {
    const writer = this.entries;
    const operationLength = end - start;
    const refusal = ((entry.refusalCode << 1) ^ (entry.refusalCode >> 31)) >>> 0;
    // Compute the entry's encoded length first, so that the entry can be written in place and its operation is copied only once.
    let length =
      integerFieldLength(entry.kind) +
      integerFieldLength(entry.sessionId) +
      integerFieldLength(entry.generation) +
      integerFieldLength(entry.sequence) +
      integerFieldLength(entry.acknowledgedSequence) +
      integerFieldLength(entry.lockSessionId ?? 0) +
      integerFieldLength(entry.responseBytesMax ?? 0) +
      integerFieldLength(refusal);
    if (operationLength > 0) length += 1 + varintLength(operationLength) + operationLength;
    const requestId = entry.requestId ?? NO_REQUEST_ID;
    const caller = entry.caller ?? NO_IDENTITIES;
    if (requestId.length > 0) {
      length += 1 + varintLength(requestId.length) + requestId.length;
      const { firstUncheckedZxid: zxid = 0 } = entry;
      if (zxid !== 0 && (this.firstUncheckedZxid === 0 || zxid < this.firstUncheckedZxid)) this.firstUncheckedZxid = zxid;
    }
    const identities = this.identities;
    identities.reset();
    for (const identity of caller) identities.stringField(10, identity, true);
    length += identities.byteLength;
    const quotaWarnsOnly = entry.quotaWarnsOnly === true;
    if (quotaWarnsOnly) length += BOOLEAN_FIELD_BYTES;
    writer.tag(5, 2);
    writer.varint(length);
    writer.integerField(1, entry.kind);
    writer.integerField(2, entry.sessionId);
    writer.integerField(3, entry.generation);
    writer.integerField(4, entry.sequence);
    writer.integerField(5, entry.acknowledgedSequence);
    if (requestId.length > 0) writer.presentBytesField(7, requestId);
    if (operationLength > 0) writer.presentBytesField(8, buffer, start, end);
    writer.integerField(9, refusal);
    if (caller.length > 0) writer.append(identities.view());
    if (quotaWarnsOnly) writer.booleanField(11, true);
    writer.integerField(12, entry.lockSessionId ?? 0);
    writer.integerField(13, entry.responseBytesMax ?? 0);
    this.entryCount++;
  }

  /** Returns the encoded EntryGroup and resets the builder. */
  take(originReplica: number, originEpoch: number, firstNumber: number): Uint8Array {
    const header = this.header;
    header.reset();
    header.integerField(1, originReplica);
    header.integerField(2, originEpoch);
    header.integerField(3, firstNumber);
    header.integerField(4, this.entryCount);
    header.integerField(6, this.firstUncheckedZxid);
    const { bytes, byteLength: end } = this.entries;
    const start = HEADROOM_BYTES - header.byteLength;
    bytes.set(header.view(), start);
    // Unlike an allocation by length, the copy constructor does not zero the memory first.
    const group =
      end - start < HEADROOM_PAYLOAD_BYTES_MIN ? bytes.slice(start, end) : afterHeadroom(new Uint8Array(this.entries.view()), start);
    this.entries.truncate(HEADROOM_BYTES);
    this.entryCount = 0;
    this.firstUncheckedZxid = 0;
    return group;
  }
}

type MutableHeader = { -readonly [Field in keyof GroupHeader]: number };

export function emptyHeader(): MutableHeader {
  return { originReplica: 0, originEpoch: 0, firstNumber: 0, count: 0, firstUncheckedZxid: 0 };
}

/** Reads the header of an EntryGroup and stops before the first entry. */
export function readHeader(reader: ByteReader, header: MutableHeader): boolean {
  header.originReplica = 0;
  header.originEpoch = 0;
  header.firstNumber = 0;
  header.count = 0;
  header.firstUncheckedZxid = 0;
  while (reader.next()) {
    if (reader.key === ((5 << 3) | 2)) {
      reader.position = reader.keyStart;
      break;
    }
    switch (reader.key) {
      case (1 << 3) | 0:
        header.originReplica = reader.int32();
        break;
      case (2 << 3) | 0:
        header.originEpoch = reader.unsigned();
        break;
      case (3 << 3) | 0:
        header.firstNumber = reader.unsigned();
        break;
      case (4 << 3) | 0:
        header.count = reader.int32();
        break;
      case (6 << 3) | 0:
        header.firstUncheckedZxid = reader.unsigned();
        break;
      default:
        reader.skip();
    }
  }
  return (
    !reader.failed &&
    header.originReplica > 0 &&
    header.count > 0 &&
    // An entry takes at least two bytes, so a count above half the remaining bytes means that the header is corrupted.
    header.count * 2 <= reader.end - reader.position &&
    header.firstNumber > 0 &&
    Number.isSafeInteger(header.firstNumber + header.count)
  );
}

/**
 * Decodes the header of an EntryGroup. Returns null if the group has no origin replica, has no entries, or contains a number that is out of
 * range. Entry numbers start at 1.
 */
export function readGroupHeader(bytes: Uint8Array): GroupHeader | null {
  const header = emptyHeader();
  return readHeader(new ByteReader(bytes), header) ? header : null;
}

/** Returns a reader for the operation of an EntryGroup's first entry, or null if that entry is not of this kind, which must not be 0. */
export function firstOperationOf(group: Uint8Array, kind: number): ByteReader | null {
  const reader = new ByteReader(group);
  if (!readHeader(reader, emptyHeader()) || !reader.next()) return null;
  reader.enter();
  // `EntryGroupBuilder` writes the kind first.
  if (!reader.next() || reader.key !== 1 << 3 || reader.int32() !== kind) return null;
  for (; reader.next(); reader.skip()) {
    if (reader.key !== ((8 << 3) | 2)) continue;
    reader.enter();
    return reader;
  }
  return null;
}

/**
 * Returns a copy of an encoded EntryGroup with a different origin epoch. Throws if the group is malformed, which would be a bug because
 * this replica encoded the group itself.
 */
export function withOriginEpoch(group: Uint8Array, originEpoch: number): Uint8Array {
  const reader = new ByteReader(group);
  const header = emptyHeader();
  if (!readHeader(reader, header)) throw new Error('cannot change the origin epoch: the entry group is malformed');
  const writer = new ByteWriter(64);
  writer.integerField(1, header.originReplica);
  writer.integerField(2, originEpoch);
  writer.integerField(3, header.firstNumber);
  writer.integerField(4, header.count);
  writer.integerField(6, header.firstUncheckedZxid);
  const entries = group.subarray(reader.position);
  const copy = new Uint8Array(writer.byteLength + entries.length);
  copy.set(writer.view());
  copy.set(entries, writer.byteLength);
  return copy;
}

/** Returns a copy of a well-formed EntryGroup in which the entries with these numbers are no-ops. */
export function withNoops(group: Uint8Array, numbers: ReadonlySet<number>): Uint8Array {
  const reader = new ByteReader(group);
  const header = emptyHeader();
  if (!readHeader(reader, header)) throw new Error('cannot replace entries: the entry group is malformed');
  const writer = new ByteWriter(group.length);
  writer.append(group.subarray(0, reader.position));
  for (let number = header.firstNumber; reader.next(); number += 1) {
    const start = reader.keyStart;
    reader.skip();
    if (numbers.has(number)) writer.presentBytesField(5, ENCODED_NOOP);
    else writer.append(group.subarray(start, reader.position));
  }
  return writer.take();
}
