import type { JuteReader } from './jute-reader';
import { OpCode } from './op-code';

/** Minimum size of an ACL entry: the permissions and two string lengths. */
const ACL_BYTES_MIN = 12;

/** A byte range within a packet. A null value has an empty range. */
export interface ByteRange {
  start: number;
  end: number;
  isNull: boolean;
}

function emptyRange(): ByteRange {
  return { start: 0, end: 0, isNull: false };
}

/**
 * A reusable, allocation-free view of one request. `readOperation` sets the fields that apply to the operation, and they stay valid only
 * until the next request is read. All offsets refer to the packet buffer, so copy any data that must be kept.
 */
export class RequestView {
  xid = 0;
  type = 0;
  /** The znode path. For `getEphemerals`, this field holds the path prefix, and for `auth` it holds the scheme. */
  readonly path: ByteRange = emptyRange();
  /** The znode data. For `auth`, this field holds the credential, and for `sasl` it holds the token. */
  readonly data: ByteRange = emptyRange();
  watch = false;
  /** The expected version, or −1 for any. */
  version = 0;
  /**
   * For a create request, a `CreateFlag` value. For `addWatch`, this field holds the watch mode, and for `removeWatches` and `checkWatches`
   * it holds the watcher type.
   */
  flags = 0;
  /**
   * The TTL of a `createTtl` request in milliseconds, or −1 for other create requests. If the client sends a negative TTL, it is stored as
   * 0, which is also invalid but cannot be mistaken for the −1 that means "no TTL".
   */
  ttlMs = -1;
  /** The offset of the first ACL entry, and the number of entries. Read the entries with `readAcl`. */
  aclStart = 0;
  aclCount = 0;
  /** The unparsed body of `multi`, `multiRead`, `setWatches` and `reconfig`. */
  readonly body: ByteRange = emptyRange();
}

/** Reads the request header (the xid and the request type) into `view`. */
export function readRequestHeader(reader: JuteReader, view: RequestView): void {
  view.xid = reader.int32();
  view.type = reader.int32();
}

/**
 * Reads the body of a request or of one operation in a multi. Returns false for an unknown opcode; malformed input sets `reader.failed`.
 * Trailing bytes are ignored, as in ZooKeeper.
 */
export function readOperation(reader: JuteReader, type: number, view: RequestView): boolean {
  switch (type) {
    case OpCode.create:
    case OpCode.create2:
    case OpCode.createContainer:
    case OpCode.createTtl:
      readRange(reader, view.path);
      readRange(reader, view.data);
      skipAcl(reader, view);
      view.flags = reader.int32();
      view.ttlMs = type === OpCode.createTtl ? Math.max(0, anyInteger(reader)) : -1;
      return true;
    case OpCode.delete:
    case OpCode.check:
      readRange(reader, view.path);
      view.version = reader.int32();
      return true;
    case OpCode.setData:
      readRange(reader, view.path);
      readRange(reader, view.data);
      view.version = reader.int32();
      return true;
    case OpCode.exists:
    case OpCode.getData:
    case OpCode.getChildren:
    case OpCode.getChildren2:
      readRange(reader, view.path);
      view.watch = reader.boolean();
      return true;
    case OpCode.setAcl:
      readRange(reader, view.path);
      skipAcl(reader, view);
      view.version = reader.int32();
      return true;
    case OpCode.getAcl:
    case OpCode.sync:
    case OpCode.getEphemerals:
    case OpCode.getAllChildrenNumber:
    case OpCode.deleteContainer:
      readRange(reader, view.path);
      return true;
    case OpCode.addWatch:
    case OpCode.removeWatches:
    case OpCode.checkWatches:
      readRange(reader, view.path);
      view.flags = reader.int32();
      return true;
    case OpCode.auth:
      // Skip the unused auth type field.
      reader.int32();
      readRange(reader, view.path);
      readRange(reader, view.data);
      return true;
    case OpCode.sasl:
      readRange(reader, view.data);
      return true;
    case OpCode.multi:
    case OpCode.multiRead:
    case OpCode.setWatches:
    case OpCode.setWatches2:
    case OpCode.reconfig:
      view.body.start = reader.position;
      view.body.end = reader.end;
      return true;
    case OpCode.ping:
    case OpCode.whoAmI:
    case OpCode.closeSession:
      return true;
    default:
      return false;
  }
}

/**
 * Reads any int64 as a number. If the value is too large to represent exactly, the packet is not treated as malformed; later validation
 * treats the value as out of range.
 */
function anyInteger(reader: JuteReader): number {
  const value = reader.bigint();
  return Number(value);
}

function readRange(reader: JuteReader, range: ByteRange): void {
  reader.range();
  range.start = reader.start;
  range.end = reader.stop;
  range.isNull = reader.isNull;
}

function skipAcl(reader: JuteReader, view: RequestView): void {
  view.aclCount = reader.count(ACL_BYTES_MIN);
  view.aclStart = reader.position;
  for (let left = view.aclCount; left > 0 && !reader.failed; left -= 1) {
    reader.int32();
    reader.range();
    reader.range();
  }
}

/** A reusable view of one ACL entry. */
export class AclView {
  rights = 0;
  readonly scheme: ByteRange = emptyRange();
  readonly id: ByteRange = emptyRange();
}

export function readAcl(reader: JuteReader, view: AclView): void {
  view.rights = reader.int32();
  readRange(reader, view.scheme);
  readRange(reader, view.id);
}
