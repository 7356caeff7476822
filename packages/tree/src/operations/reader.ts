import { CauseMessage, ErrorCode, OperationField, type OperationReader, type OperationView } from '@grove/wire';
import { readUtf8 } from '../memory/utf8';
import { Field } from '../memory/znode-columns';
import type { TreeState } from '../state/tree-state';
import { LIST_BYTES_MAX } from '../tree-limits';
import type { ReadCaller, ReadOutcome } from '../types';
import { Permission, type AccessCheck } from './access-check';
import type { AccessOperations } from './access-operations';
import type { ResponseEncoder } from './response-encoder';
import { rightToRead, type CommandExecutor } from './command-executor';
import { CODE_PART_BYTES, MultiResults } from './multi-results';
import type { OperationAudit } from './operation-audit';
import { PagedChildren } from './paged-children';
import { PagedSubtree } from './paged-subtree';
import type { QuotaOperations } from './quota-operations';

const NO_IDENTITIES: readonly string[] = [];

/** Cost of sorting and encoding one quota, expressed as an equivalent number of znodes read. */
const COST_PER_QUOTA = 8;
/** Fixed cost of one operation in a multiRead, expressed as an equivalent number of znodes read. */
const COST_PER_PART = 8;

/** Serves reads from the current state. */
export class Reader {
  private readonly results = new MultiResults();
  private readonly pages: PagedChildren;
  private readonly subtrees: PagedSubtree;
  /** Error message that accompanies the error code. */
  private reason = '';
  private rows = 0;
  /** Maximum size, in bytes, of a list in a response to the current caller. */
  private listBytesMax = LIST_BYTES_MAX;

  constructor(
    private readonly state: TreeState,
    private readonly decoder: OperationReader,
    private readonly commands: CommandExecutor,
    private readonly encoder: ResponseEncoder,
    private readonly access: AccessCheck,
    private readonly accessOperations: AccessOperations,
    private readonly quotaOperations: QuotaOperations,
    private readonly audit: OperationAudit,
  ) {
    this.pages = new PagedChildren(state.store, access);
    this.subtrees = new PagedSubtree(state, access, commands, encoder);
  }

  read(buffer: Uint8Array, start: number, end: number, out: ReadOutcome, caller: ReadCaller): void {
    const { encoder } = this;
    const zxid = this.state.appliedZxid;
    this.access.begin(this.state.sessions.get(caller.sessionId)?.identities ?? NO_IDENTITIES, caller.identities);
    this.reason = '';
    this.rows = 0;
    this.listBytesMax = caller.listBytesMax ?? LIST_BYTES_MAX;
    out.watch = null;
    out.code = this.decoder.decode(buffer, start, end);
    if (out.code === ErrorCode.OK) {
      encoder.begin(zxid, ErrorCode.OK, '');
      out.code = this.executeRead(buffer, this.decoder.operation, caller);
    }
    if (out.code !== ErrorCode.OK) {
      encoder.begin(zxid, out.code, this.reason);
      this.audit.failedRead(buffer, this.decoder.operation, out.code, caller.sessionId);
    }
    if (this.decoder.operation.watch) {
      out.watch = watchOf(buffer, this.decoder.operation, out.code);
    }
    out.rows = this.rows + this.access.rules.steps;
    out.answer = encoder.view();
  }

  /** Executes a read, writes its result to the encoder, and returns the error code. */
  private executeRead(buffer: Uint8Array, operation: OperationView, caller: ReadCaller): number {
    switch (operation.field) {
      case OperationField.exists:
      case OperationField.getData:
      case OperationField.getChildren:
      case OperationField.getAllChildrenNumber:
        return this.readZnode(buffer, operation);
      case OperationField.getSubtree:
        return this.subtree(buffer, operation);
      case OperationField.sync:
        this.encoder.emptyResult(operation.field);
        return ErrorCode.OK;
      case OperationField.getEphemerals:
        return this.ephemerals(buffer, operation, caller.sessionId);
      case OperationField.getAcl:
        return this.accessOperations.getAcl(buffer, operation);
      case OperationField.listQuotas:
        this.rows = COST_PER_QUOTA * this.state.quotas.size;
        return this.quotaOperations.list(buffer, operation);
      case OperationField.whoAmI:
        this.accessOperations.whoAmI();
        return ErrorCode.OK;
      case OperationField.multiRead:
        return this.multiRead(buffer, caller.sessionId);
      default:
        this.reason = 'the operation is not a read';
        return ErrorCode.UNIMPLEMENTED;
    }
  }

  private readZnode(buffer: Uint8Array, operation: OperationView): number {
    const { encoder } = this;
    const { store } = this.state;
    const { field, pathStart, pathEnd } = operation;
    if (!this.commands.isValidPath(buffer, pathStart, pathEnd, false)) {
      return this.badArguments(CauseMessage.INVALID_PATH);
    }
    const row = store.index.find(buffer, pathStart, pathEnd, this.commands.scan.hash);
    if (row === 0) {
      return this.access.rules.allows(buffer, pathStart, pathEnd, rightToRead(field)) ? ErrorCode.NONODE : ErrorCode.NOAUTH;
    }
    if (!this.access.rules.allowsRow(row, rightToRead(field)) || !this.access.allows(row, Permission.read)) {
      return ErrorCode.NOAUTH;
    }
    switch (field) {
      case OperationField.getData:
        encoder.dataResult(field, row);
        return ErrorCode.OK;
      case OperationField.exists:
        encoder.statResult(field, row);
        return ErrorCode.OK;
      case OperationField.getAllChildrenNumber:
        encoder.numberResult(field, this.access.rules.visibleDescendants(row));
        return ErrorCode.OK;
      default:
        return this.children(buffer, operation, row);
    }
  }

  private children(buffer: Uint8Array, operation: OperationView, row: number): number {
    const { encoder, pages } = this;
    const { field, pageSize, pageTokenStart, pageTokenEnd, withData, withStat } = operation;
    if (pageSize === 0 && pageTokenStart === pageTokenEnd && !withData && !withStat) {
      this.rows = this.state.store.columns.get(row, Field.childCount);
      return encoder.childrenResult(field, row, this.listBytesMax) ? ErrorCode.OK : ErrorCode.LISTTOOLONG;
    }
    if (pageSize < 0) {
      return this.badArguments('the page size must not be negative');
    }
    if (operation.watch && pageTokenEnd > pageTokenStart) {
      return this.badArguments('a watch can only be set with the first page');
    }
    const fault = pages.encode(buffer, operation, row, encoder);
    this.rows = pages.rows;
    if (fault !== null) {
      return fault === 'tooLong' ? ErrorCode.LISTTOOLONG : this.badArguments('malformed page token');
    }
    encoder.rawResult(field, pages.bytes, pages.length);
    return ErrorCode.OK;
  }

  private subtree(buffer: Uint8Array, operation: OperationView): number {
    const code = this.subtrees.read(buffer, operation);
    this.reason = this.subtrees.reason;
    this.rows = this.subtrees.rows;
    return code;
  }

  /** Lists the session's ephemeral znodes whose paths start with the prefix. As in ZooKeeper, this is a plain string prefix. */
  private ephemerals(buffer: Uint8Array, operation: OperationView, sessionId: number): number {
    if (sessionId === 0) {
      return this.badArguments('getEphemerals requires a session');
    }
    const session = this.state.sessions.get(sessionId);
    if (session === undefined) {
      return ErrorCode.SESSIONEXPIRED;
    }
    const { columns, arena } = this.state.store;
    const prefixLength = operation.pathEnd - operation.pathStart;
    const rows: number[] = [];
    for (let row = session.firstEphemeral; row !== 0; row = columns.get(row, Field.nextEphemeral)) {
      this.rows += 1;
      const matches =
        columns.get(row, Field.pathLength) >= prefixLength &&
        (prefixLength === 0 || arena.equals(columns.get(row, Field.pathRef) >>> 0, prefixLength, buffer, operation.pathStart));
      if (matches && this.access.rules.allowsRow(row, Permission.read)) {
        rows.push(row);
      }
    }
    return this.encoder.pathsResult(operation.field, rows, this.listBytesMax) ? ErrorCode.OK : ErrorCode.LISTTOOLONG;
  }

  /**
   * Executes a multiRead. Each read in it gets its own result code. A read whose result does not fit in the remaining response size fails
   * with LISTTOOLONG or DATATOOLARGE.
   */
  private multiRead(buffer: Uint8Array, sessionId: number): number {
    const { encoder, results, commands } = this;
    const { parts, partCount } = this.decoder;
    const bytesMax = Math.max(LIST_BYTES_MAX, this.listBytesMax) - partCount * CODE_PART_BYTES;
    if (partCount > this.state.options.maxMultiParts || bytesMax < 0) {
      return this.badArguments('the multi contains too many operations');
    }
    results.reset();
    // Charge a fixed cost for each read in the multiRead, to cover its path lookup and the encoding of its result.
    this.rows = COST_PER_PART * partCount;
    // Limit the total number of children that the multiRead may scan. Otherwise each read could scan a child list that is too large to
    // return. Every child takes at least one byte in the response, so the response's byte limit also serves as the limit on children.
    let childrenLeft = bytesMax;
    for (let i = 0; i < partCount; i += 1) {
      const part = parts[i];
      if (part === undefined) {
        break;
      }
      const code = commands.readPart(buffer, part);
      if (code !== ErrorCode.OK) {
        results.code(code);
        this.audit.failedRead(buffer, part, code, sessionId);
      } else {
        const isList = part.field === OperationField.getChildren;
        const children = isList ? this.state.store.columns.get(commands.row, Field.childCount) : 0;
        if (children > childrenLeft) {
          results.code(ErrorCode.LISTTOOLONG);
          continue;
        }
        childrenLeft -= children;
        this.rows += children;
        if (!results.multiRead(part, commands.row, encoder, bytesMax)) {
          results.code(isList ? ErrorCode.LISTTOOLONG : ErrorCode.DATATOOLARGE);
        }
      }
    }
    encoder.begin(this.state.appliedZxid, ErrorCode.OK, '');
    encoder.rawResult(OperationField.multiRead, results.bytes, results.length);
    return ErrorCode.OK;
  }

  private badArguments(reason: string): number {
    this.reason = reason;
    return ErrorCode.BADARGUMENTS;
  }
}

/**
 * Returns the watch that a read sets, if any. As in ZooKeeper, `exists` sets a watch even if the znode is missing; other reads set a watch
 * only if the znode exists.
 */
function watchOf(buffer: Uint8Array, operation: OperationView, code: number): ReadOutcome['watch'] {
  const exists = operation.field === OperationField.exists;
  if (code !== ErrorCode.OK && !(exists && code === ErrorCode.NONODE)) {
    return null;
  }
  const kind = exists ? 'exists' : operation.field === OperationField.getData ? 'data' : 'child';
  return { kind, path: readUtf8(buffer, operation.pathStart, operation.pathEnd) };
}
