import { ByteReader } from './byte-reader';
import { ByteWriter, integerFieldLength, varintLength } from './byte-writer';

/** What an entry does: numbers of `EntryKind` in proto/grove/peer/v1/log.proto. */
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
} as const;

export type EntryKindNumber = (typeof EntryKind)[keyof typeof EntryKind];

const NO_REQUEST_ID = new Uint8Array(0);
const NOBODY: readonly string[] = [];

/** Tag and value of a boolean field that is set. */
const BOOLEAN_FIELD_BYTES = 2;
/** Tag and fields 1 to 4 of an EntryGroup at their widest. */
const GROUP_HEADER_MAX = 2 + 9 + 9 + 6;

/** What is logged beside the operation. */
export interface EntryFields {
  kind: number;
  sessionId: number;
  generation: number;
  sequence: number;
  acknowledgedSequence: number;
  refusalCode: number;
  /** 16 bytes; absent for none. */
  requestId?: Uint8Array;
  /** `scheme:id`; absent for none. */
  caller?: readonly string[];
  /** Hard quotas warn it and do not refuse it; absent: they refuse. */
  quotaWarnsOnly?: boolean;
}

/** Where an entry came from: the replica that forwarded it, in which epoch, and its number there. */
export interface Origin {
  replica: number;
  epoch: number;
  number: number;
}

/** An entry of the log, decoded as far as its envelope. Reused between entries: nobody keeps it. */
export interface EntryView {
  kind: number;
  sessionId: number;
  generation: number;
  sequence: number;
  acknowledgedSequence: number;
  refusalCode: number;
  /** The caller's id for a unary write that may come again: 16 bytes, or empty. */
  requestId: Uint8Array;
  /** Identities of the caller beside its session's, `scheme:id`; of unary calls alone. */
  caller: readonly string[];
  /** Hard quotas warn it and do not refuse it; absent: they refuse. */
  quotaWarnsOnly?: boolean;
  /** The operation is buffer[operationStart, operationEnd). */
  buffer: Uint8Array;
  operationStart: number;
  operationEnd: number;
}

/** The header of an encoded EntryGroup, without looking at its entries; null where it is malformed. */
export interface GroupHeader {
  readonly originReplica: number;
  readonly originEpoch: number;
  readonly firstNumber: number;
  readonly count: number;
}

/** Gathers entries into an EntryGroup; the bytes that `take` gives are those that will lie on every replica's disk. */
export class EntryGroupBuilder {
  private readonly entries = new ByteWriter(16 * 1024);
  private readonly header = new ByteWriter(64);
  private readonly identities = new ByteWriter(64);
  private entryCount = 0;

  get count(): number {
    return this.entryCount;
  }

  /** An upper bound of what `take` will give, a few bytes too high. */
  get byteLength(): number {
    return this.entryCount === 0 ? 0 : this.entries.byteLength + GROUP_HEADER_MAX;
  }

  /** Copies operation bytes buffer[start, end). */
  add(entry: EntryFields, buffer: Uint8Array, start: number, end: number): void {
    const writer = this.entries;
    const operationLength = end - start;
    const refusal = ((entry.refusalCode << 1) ^ (entry.refusalCode >> 31)) >>> 0;
    // Counted first, so that the operation does not have to move when the length is known.
    let length =
      integerFieldLength(entry.kind) +
      integerFieldLength(entry.sessionId) +
      integerFieldLength(entry.generation) +
      integerFieldLength(entry.sequence) +
      integerFieldLength(entry.acknowledgedSequence) +
      integerFieldLength(refusal);
    if (operationLength > 0) length += 1 + varintLength(operationLength) + operationLength;
    const requestId = entry.requestId ?? NO_REQUEST_ID;
    const caller = entry.caller ?? NOBODY;
    if (requestId.length > 0) length += 1 + varintLength(requestId.length) + requestId.length;
    const identities = this.identities;
    identities.reset();
    for (const identity of caller) identities.presentStringField(10, identity);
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
    this.entryCount++;
  }

  /** Hands over the encoded EntryGroup and starts the next. */
  take(originReplica: number, originEpoch: number, firstNumber: number): Uint8Array {
    const header = this.header;
    header.reset();
    header.integerField(1, originReplica);
    header.integerField(2, originEpoch);
    header.integerField(3, firstNumber);
    header.integerField(4, this.entryCount);
    const group = new Uint8Array(header.byteLength + this.entries.byteLength);
    group.set(header.view());
    group.set(this.entries.view(), header.byteLength);
    this.entries.reset();
    this.entryCount = 0;
    return group;
  }
}

interface MutableHeader {
  originReplica: number;
  originEpoch: number;
  firstNumber: number;
  count: number;
}

/** Reads fields 1 to 4 and stops before the first entry. */
export function readHeader(reader: ByteReader, header: MutableHeader): boolean {
  header.originReplica = 0;
  header.originEpoch = 0;
  header.firstNumber = 0;
  header.count = 0;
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
      default:
        reader.skip();
    }
  }
  return (
    !reader.failed &&
    header.originReplica > 0 &&
    header.count > 0 &&
    // An entry takes two bytes at least: a count that the bytes cannot hold is damage.
    header.count * 2 <= reader.end - reader.position &&
    header.firstNumber > 0 &&
    Number.isSafeInteger(header.firstNumber + header.count)
  );
}

/**
 * The header of an encoded EntryGroup; null where it is malformed: no origin, no entries, or numbers out of range.
 * Numbers of entries start at 1.
 */
export function readGroupHeader(bytes: Uint8Array): GroupHeader | null {
  const header = { originReplica: 0, originEpoch: 0, firstNumber: 0, count: 0 };
  return readHeader(new ByteReader(bytes), header) ? header : null;
}

/** The same entries as of another epoch of their origin. Throws where the group is malformed: it is the origin's own. */
export function groupOfEpoch(group: Uint8Array, originEpoch: number): Uint8Array {
  const reader = new ByteReader(group);
  const header = { originReplica: 0, originEpoch: 0, firstNumber: 0, count: 0 };
  if (!readHeader(reader, header)) throw new Error('the group is malformed');
  const writer = new ByteWriter(64);
  writer.integerField(1, header.originReplica);
  writer.integerField(2, originEpoch);
  writer.integerField(3, header.firstNumber);
  writer.integerField(4, header.count);
  const entries = group.subarray(reader.position);
  const made = new Uint8Array(writer.byteLength + entries.length);
  made.set(writer.view());
  made.set(entries, writer.byteLength);
  return made;
}
