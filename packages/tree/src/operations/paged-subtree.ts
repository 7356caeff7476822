import { CauseMessage, END_OF_ZXID, ErrorCode, OperationField, encodeCursor, type OperationView } from '@grove/wire';
import { RecordWriter } from '../memory/record-codec';
import { fieldBytes } from '../memory/varint';
import { Field, RowKind } from '../memory/znode-columns';
import { VISIBLE } from '../policy/grants';
import { FILTER_STEPS_MAX } from '../policy/rule-check';
import type { TreeState } from '../state/tree-state';
import { PAGE_BYTES_MAX, PAGE_CHILDREN_MAX, PAGE_SEARCH_STEPS_MAX } from '../tree-limits';
import { Permission, type AccessCheck } from './access-check';
import type { ResponseEncoder } from './response-encoder';
import type { CommandExecutor } from './command-executor';
import { readSubtreeToken, writeSubtreeToken } from './subtree-token';
import { SubtreeWalk } from './subtree-walk';

const TAG_NODES = 0x0a;
const TAG_TOKEN = 0x12;
const TAG_CURSOR = 0x1a;
const TAG_NODE_PATH = 0x0a;
const TAG_NODE_DATA = 0x12;
const TAG_NODE_STAT = 0x1a;
const TAG_NODE_NO_DATA = 0x20;
const TAG_NODE_UNREADABLE = 0x28;
const FLAG_BYTES = 2;
const INITIAL_BYTES = 16 * 1024;
const INVALID_TOKEN = 'the page token is not valid for this path; start again without a token';

/** Implements getSubtree. A znode is listed, and its data is returned, under the same conditions as in getChildren. */
export class PagedSubtree {
  /** Error message that accompanies the error code. */
  reason = '';
  /** Number of znodes examined for the most recent page. */
  rows = 0;
  private out = new RecordWriter(INITIAL_BYTES);

  constructor(
    private readonly state: TreeState,
    private readonly access: AccessCheck,
    private readonly commands: CommandExecutor,
    private readonly encoder: ResponseEncoder,
  ) {}

  /** Writes a GetSubtreeResponse to the encoder and returns OK, or returns an error code. */
  read(buffer: Uint8Array, operation: OperationView): number {
    const { access, commands, out } = this;
    const { store, appliedZxid } = this.state;
    const { pathStart, pathEnd, pageTokenStart, pageTokenEnd, pageSize, maxDepth } = operation;
    this.reason = '';
    this.rows = 0;
    if (!commands.isValidPath(buffer, pathStart, pathEnd, false)) return this.badArguments(CauseMessage.INVALID_PATH);
    if (pageSize < 0) return this.badArguments('the page size must not be negative');
    if (maxDepth < 0) return this.badArguments('the maximum depth must not be negative');
    const rootHash = commands.scan.hash | 0;
    const token = pageTokenEnd > pageTokenStart ? readSubtreeToken(buffer.subarray(pageTokenStart, pageTokenEnd)) : undefined;
    if (token === null || (token !== undefined && (token.rootHash !== rootHash || token.previousZxid > appliedZxid))) {
      return this.badArguments(INVALID_TOKEN);
    }
    if (!access.rules.allows(buffer, pathStart, pathEnd, VISIBLE)) return ErrorCode.NOAUTH;
    const root = store.index.find(buffer, pathStart, pathEnd, commands.scan.hash);
    if (root !== 0 && !access.allows(root, Permission.read)) return ErrorCode.NOAUTH;

    const firstZxid = token?.firstZxid ?? appliedZxid;
    out.length = 0;
    if (root !== 0) {
      const walk = new SubtreeWalk(store, access, root, maxDepth === 0 ? Infinity : maxDepth);
      if (token !== undefined && !walk.resume(token)) return this.badArguments(INVALID_TOKEN);
      const isComplete = !access.isExhausted && (walk.isSearching || this.putNodes(walk, operation));
      this.rows = walk.steps;
      if (!isComplete) return this.badArguments(CauseMessage.TOO_MANY_ACLS);
      if (walk.row !== 0) {
        const next = new RecordWriter(256);
        writeSubtreeToken(next, { firstZxid, previousZxid: appliedZxid, rootHash, ...walk.position() });
        out.byte(TAG_TOKEN);
        out.blob(next.bytes, 0, next.length);
      }
    }
    const cursor = encodeCursor(firstZxid, END_OF_ZXID);
    out.byte(TAG_CURSOR);
    out.blob(cursor, 0, cursor.length);
    this.encoder.rawResult(OperationField.getSubtree, out.bytes, out.length);
    // Do not retain a buffer that grew for one large znode.
    if (out.bytes.length > 4 * PAGE_BYTES_MAX) this.out = new RecordWriter(INITIAL_BYTES);
    return ErrorCode.OK;
  }

  /** Appends znodes until the page is full. Returns false if the limit on evaluated ACL bytes left no room for any znode. */
  private putNodes(walk: SubtreeWalk, { pageSize, withoutData, ephemeralOnly }: OperationView): boolean {
    const { access } = this;
    const countMax = pageSize === 0 ? PAGE_CHILDREN_MAX : Math.min(pageSize, PAGE_CHILDREN_MAX);
    const { columns } = this.state.store;
    for (let count = 0, skipped = 0; walk.row !== 0 && count < countMax && skipped < PAGE_SEARCH_STEPS_MAX;) {
      const isReadable = access.allows(walk.row, Permission.read) && access.rules.allowsRow(walk.row, Permission.read);
      if (access.isExhausted) return count + skipped > 0;
      // An unreadable znode is never skipped, because that would reveal its kind.
      if (ephemeralOnly && isReadable && columns.get(walk.row, Field.kind) !== RowKind.ephemeral) skipped += 1;
      // The first znode of a page is returned whatever its size.
      else if (this.putNode(walk.row, isReadable, withoutData, count === 0 ? Infinity : PAGE_BYTES_MAX)) count += 1;
      else break;
      walk.advance();
      if (access.rules.steps > FILTER_STEPS_MAX) break;
    }
    return true;
  }

  /** Appends a SubtreeNode. Returns false and appends nothing if the page would exceed `bytesMax`. */
  private putNode(row: number, isReadable: boolean, withoutData: boolean, bytesMax: number): boolean {
    const { out, encoder } = this;
    const { columns, arena } = this.state.store;
    const withData = isReadable && !withoutData;
    const pathLength = columns.get(row, Field.pathLength);
    const dataLength = withData ? columns.get(row, Field.dataLength) : 0;
    const stat = isReadable ? encoder.encodedStat(row) : null;
    const statLength = stat === null ? 0 : encoder.encodedStatLength;
    const flag = !isReadable ? TAG_NODE_UNREADABLE : withData && columns.hasNoData(row) ? TAG_NODE_NO_DATA : 0;
    const length = fieldBytes(pathLength) + fieldBytes(dataLength) + fieldBytes(statLength) + (flag === 0 ? 0 : FLAG_BYTES);
    if (out.length + fieldBytes(length) > bytesMax) return false;
    out.byte(TAG_NODES);
    out.varint(length);
    const pathRef = columns.get(row, Field.pathRef) >>> 0;
    out.byte(TAG_NODE_PATH);
    out.blob(arena.bytesOf(pathRef), arena.offsetOf(pathRef), arena.offsetOf(pathRef) + pathLength);
    if (dataLength > 0) {
      const dataRef = columns.get(row, Field.dataRef) >>> 0;
      out.byte(TAG_NODE_DATA);
      out.blob(arena.bytesOf(dataRef), arena.offsetOf(dataRef), arena.offsetOf(dataRef) + dataLength);
    }
    if (stat !== null) {
      out.byte(TAG_NODE_STAT);
      out.blob(stat, 0, statLength);
    }
    if (flag !== 0) {
      out.byte(flag);
      out.byte(1);
    }
    return true;
  }

  private badArguments(reason: string): number {
    this.reason = reason;
    return ErrorCode.BADARGUMENTS;
  }
}
