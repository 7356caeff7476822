import { CHILDREN_TOKEN_VERSION, type OperationView } from '@grove/wire';
import { RecordReader, RecordWriter } from '../memory/record-codec';
import { fieldBytes } from '../memory/varint';
import { Field, NumberField, RowKind } from '../memory/znode-columns';
import type { ZnodeStore } from '../state/znode-store';
import { LIST_BYTES_MAX, PAGE_BYTES_MAX, PAGE_CHILDREN_MAX, PAGE_SEARCH_STEPS_MAX } from '../tree-limits';
import { Permission, type AccessCheck } from './access-check';
import type { ResponseEncoder } from './response-encoder';

/**
 * Lists children in pages, optionally with their data and Stat.
 *
 * Siblings are ordered newest first. A page token holds the czxid and creation ordinal of the last child returned, and the next page holds
 * the children created before that child. A child that exists throughout the listing is therefore returned exactly once, on any replica.
 * The token also carries row numbers as hints, which are validated before use. If the hints are stale, the children are scanned from the
 * start. Clients also build tokens (`childrenTokenUpTo`), so the format must stay readable.
 */

const TAG_NAMES = 0x0a;
const TAG_STAT = 0x12;
const TAG_ENTRIES = 0x1a;
const TAG_TOKEN = 0x22;
const TAG_ENTRY_NAME = 0x0a;
const TAG_ENTRY_STAT = 0x12;
const TAG_ENTRY_DATA = 0x1a;
const TAG_ENTRY_NO_DATA = 0x20;
const SEQUENCE_DIGITS = 10;

export type PageError = 'malformedToken' | 'tooLong' | null;

interface Token {
  readonly czxid: number;
  readonly ordinal: number;
  readonly lastRow: number;
  readonly nextRow: number;
}

/** Encodes a GetChildrenResponse that is paginated or includes data or Stats. */
export class PagedChildren {
  private readonly out = new RecordWriter(16 * 1024);
  private readonly token = new RecordWriter(64);
  /** Number of children examined for the most recently encoded page. */
  rows = 0;

  constructor(
    private readonly store: ZnodeStore,
    private readonly access: AccessCheck,
  ) {}

  /** Encodes the response into `bytes`[0, `length`). Returns an error, or null on success. */
  encode(buffer: Uint8Array, operation: OperationView, parent: number, encoder: ResponseEncoder): PageError {
    const { out, store } = this;
    const { columns } = store;
    const resumed = operation.pageTokenEnd > operation.pageTokenStart;
    const paged = resumed || operation.pageSize > 0;
    const token = resumed ? readToken(buffer.subarray(operation.pageTokenStart, operation.pageTokenEnd)) : null;
    if (resumed && token === null) {
      return 'malformedToken';
    }
    const requestedPageSize = operation.pageSize > 0 ? operation.pageSize : PAGE_CHILDREN_MAX;
    const countMax = paged ? Math.min(requestedPageSize, PAGE_CHILDREN_MAX) : Number.MAX_SAFE_INTEGER;
    const bytesMax = paged ? PAGE_BYTES_MAX : LIST_BYTES_MAX;
    out.length = 0;
    this.rows = 0;
    let count = 0;
    let last = 0;
    const { rules } = this.access;
    let child = rules.firstVisible(token === null ? columns.get(parent, Field.firstChild) : this.firstAfter(token, parent));
    const tag =
      paged && operation.skipTagEnd > operation.skipTagStart ? buffer.subarray(operation.skipTagStart, operation.skipTagEnd) : null;
    for (let skipped = 0; child !== 0 && count < countMax && skipped < PAGE_SEARCH_STEPS_MAX; child = rules.nextVisible(child)) {
      const before = out.length;
      this.rows += 1;
      if (tag !== null && count > 0 && this.hasTag(child, parent, tag)) {
        skipped += 1;
        last = child;
        continue;
      }
      this.putChild(operation, parent, child, encoder);
      // End the page if the limit on evaluated ACL bytes is reached. A single ACL never exceeds that limit, so every page has at least one
      // child.
      const exhausted = this.access.isExhausted;
      if (out.length > bytesMax || exhausted) {
        if (paged && count > 0) {
          out.length = before;
          break;
        }
        // The first child of a page is returned even if it exceeds the page size, but it must still fit in a response message.
        if (out.length > LIST_BYTES_MAX || exhausted) {
          return 'tooLong';
        }
      }
      count += 1;
      last = child;
    }
    const stat = encoder.encodedStat(parent);
    out.byte(TAG_STAT);
    out.blob(stat, 0, encoder.encodedStatLength);
    if (child !== 0 && last !== 0) {
      this.writeToken(last, child);
      out.byte(TAG_TOKEN);
      out.blob(this.token.bytes, 0, this.token.length);
    }
    return null;
  }

  get bytes(): Uint8Array {
    return this.out.bytes;
  }

  get length(): number {
    return this.out.length;
  }

  /** Returns true if the child's name ends with `tag` and a sequence number. */
  private hasTag(child: number, parent: number, tag: Uint8Array): boolean {
    const { columns, arena } = this.store;
    const ref = columns.get(child, Field.pathRef) >>> 0;
    const [path, start] = [arena.bytesOf(ref), arena.offsetOf(ref)];
    const end = start + columns.get(child, Field.pathLength);
    const tagStart = end - SEQUENCE_DIGITS - tag.length;
    if (tagStart < start + columns.get(parent, Field.pathLength)) return false;
    for (let at = 0; at < tag.length; at += 1) if (path[tagStart + at] !== tag[at]) return false;
    for (let at = end - SEQUENCE_DIGITS; at < end; at += 1) if ((path[at] ?? 0) < 0x30 || (path[at] ?? 0) > 0x39) return false;
    return true;
  }

  private putChild(operation: OperationView, parent: number, child: number, encoder: ResponseEncoder): void {
    const { out } = this;
    const { columns, arena } = this.store;
    const parentLength = columns.get(parent, Field.pathLength);
    // The root path already ends with a slash, so there is no additional slash to skip before a child's name.
    const skip = parentLength === 1 ? 1 : parentLength + 1;
    const pathRef = columns.get(child, Field.pathRef) >>> 0;
    const nameStart = arena.offsetOf(pathRef) + skip;
    const nameEnd = arena.offsetOf(pathRef) + columns.get(child, Field.pathLength);
    const path = arena.bytesOf(pathRef);
    if (!operation.withData && !operation.withStat) {
      out.byte(TAG_NAMES);
      out.blob(path, nameStart, nameEnd);
      return;
    }
    const readable = this.access.allows(child, Permission.read);
    const withData = readable && operation.withData && this.access.rules.allowsRow(child, Permission.read);
    const dataLength = withData ? columns.get(child, Field.dataLength) : 0;
    const stat = encoder.encodedStat(child);
    const statLength = readable && operation.withStat ? encoder.encodedStatLength : 0;
    out.byte(TAG_ENTRIES);
    const noData = withData && columns.hasNoData(child);
    out.varint(fieldBytes(nameEnd - nameStart) + fieldBytes(statLength) + fieldBytes(dataLength) + (noData ? 2 : 0));
    out.byte(TAG_ENTRY_NAME);
    out.blob(path, nameStart, nameEnd);
    if (statLength > 0) {
      out.byte(TAG_ENTRY_STAT);
      out.blob(stat, 0, statLength);
    }
    if (dataLength > 0) {
      const dataRef = columns.get(child, Field.dataRef) >>> 0;
      const dataStart = arena.offsetOf(dataRef);
      out.byte(TAG_ENTRY_DATA);
      out.blob(arena.bytesOf(dataRef), dataStart, dataStart + dataLength);
    }
    if (noData) {
      out.byte(TAG_ENTRY_NO_DATA);
      out.byte(1);
    }
  }

  /** Returns the newest child that was created before the child identified by the page token, or 0 if there is none. */
  private firstAfter(token: Token, parent: number): number {
    const { columns } = this.store;
    const { lastRow, nextRow } = token;
    if (this.isChild(lastRow, parent) && this.compare(lastRow, token) === 0) {
      return columns.get(lastRow, Field.nextSibling);
    }
    if (this.isChild(nextRow, parent) && this.compare(nextRow, token) < 0) {
      const newer = columns.get(nextRow, Field.previousSibling);
      if (newer === 0 || this.compare(newer, token) >= 0) {
        return nextRow;
      }
    }
    // A child is never older than its parent. If the parent is newer than the token, the parent was recreated or the token is invalid, so
    // skip the scan.
    if (columns.getNumber(parent, NumberField.czxid) > token.czxid) {
      return 0;
    }
    let child = columns.get(parent, Field.firstChild);
    while (child !== 0 && this.compare(child, token) >= 0) {
      this.rows += 1;
      child = columns.get(child, Field.nextSibling);
    }
    return child;
  }

  private isChild(row: number, parent: number): boolean {
    const { columns } = this.store;
    return row > 0 && row < columns.rowLimit && columns.get(row, Field.kind) !== RowKind.free && columns.get(row, Field.parent) === parent;
  }

  private compare(row: number, token: Token): number {
    const { columns } = this.store;
    return columns.getNumber(row, NumberField.czxid) - token.czxid || columns.get(row, Field.createOrdinal) - token.ordinal;
  }

  private writeToken(last: number, next: number): void {
    const { token } = this;
    const { columns } = this.store;
    token.length = 0;
    token.byte(CHILDREN_TOKEN_VERSION);
    token.varint(columns.getNumber(last, NumberField.czxid));
    token.varint(columns.get(last, Field.createOrdinal));
    token.varint(last);
    token.varint(next);
  }
}

function readToken(bytes: Uint8Array): Token | null {
  // RecordReader throws on truncated input. Catch the error, because a malformed page token from a client must not cause an exception.
  try {
    const reader = new RecordReader(bytes);
    const version = reader.byte();
    const token = { czxid: reader.varint(), ordinal: reader.varint(), lastRow: reader.varint(), nextRow: reader.varint() };
    return version === CHILDREN_TOKEN_VERSION && reader.atEnd ? token : null;
  } catch {
    return null;
  }
}
