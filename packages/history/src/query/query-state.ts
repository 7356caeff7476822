import { PastAccess, SnapshotScanner, type SnapshotVisitor } from '@grove/tree';
import { Right, END_OF_ZXID } from '@grove/wire';
import type { QueryContext } from '../history-queries';
import type { BaseSnapshot, ChangeBatch, HistorySource } from '../history-source';
import { countUpTo, type Position } from './batch-columns';
import type { AclRight, LaterAcls } from './later-acls';
import { LogEntries } from './log-entries';
import type { PathScope } from './path-scope';
import { PathTable } from './path-table';
import { QueryBudget } from './query-budget';
import { hiddenByPolicy, inconsistentHistory } from './query-errors';
import { Word, ZnodeStates } from './znode-states';

/** The memory that an interned ACL takes besides its bytes. */
const ACL_OVERHEAD_BYTES = 64;

/** The changes [start, end) of a batch. */
export interface BatchSlice {
  readonly batch: ChangeBatch;
  readonly start: number;
  readonly end: number;
}

/** Returns the position after all changes of a zxid. */
export function endOfZxid(zxid: number): Position {
  return { zxid, ordinal: END_OF_ZXID };
}

/** Everything that a query, or one window of a long query, holds in memory, and its access to the source. */
export class QueryState {
  readonly budget: QueryBudget;
  readonly access: PastAccess;
  readonly paths: PathTable;
  readonly states: ZnodeStates;
  readonly log: LogEntries;
  /** The sequence floor of the base that was scanned last. */
  sequenceFloor = 0;
  /** Must be set after the paths are listed, and before any permission on a state is checked. */
  laterAcls: LaterAcls | null = null;
  /** The query's IDs of the ACLs of the current batch. */
  private readonly batchAcls = new Map<number, number>();

  constructor(
    readonly source: HistorySource,
    context: QueryContext,
    holdsData: boolean,
  ) {
    this.budget = new QueryBudget(context.memoryMaxBytes);
    this.access = new PastAccess(context.identities, context.policy);
    this.paths = new PathTable(this.budget);
    this.states = new ZnodeStates(this.budget, holdsData, context.recipeZnodesZxid ?? 0);
    this.log = new LogEntries(source, this.budget);
  }

  /**
   * Throws NOAUTH unless the access policy lets the caller read something in the scope. As in GetSubtree, a caller may list a znode that
   * it cannot read, to reach readable descendants.
   */
  authorize({ root, depth }: PathScope): void {
    const { access } = this;
    if (!(depth === 0 ? access.policyGrants(root, 0, root.length, Right.read) : access.maySee(root, 0, root.length)))
      throw hiddenByPolicy();
  }

  /** Returns true if a state's own ACL and the later ACLs grant a permission. */
  aclsGrant(state: number, right: AclRight): boolean {
    return this.access.aclGrants(this.states.word(state, Word.acl), right) && this.laterAcls?.grants(state, right) !== false;
  }

  /** Yields the changes in (after, upTo]. Only one iteration may be in progress at a time. */
  async *changes(after: Position, upTo: Position, order: 'oldestFirst' | 'newestFirst'): AsyncIterable<BatchSlice> {
    const afterZxid = after.ordinal === END_OF_ZXID ? after.zxid : after.zxid - 1;
    if (afterZxid >= upTo.zxid) return;
    for await (const batch of this.source.changes.batches(afterZxid, upTo.zxid, order)) {
      this.batchAcls.clear();
      const start = countUpTo(batch, after);
      yield { batch, start, end: Math.max(start, countUpTo(batch, upTo)) };
      await this.budget.pause();
    }
  }

  /** Returns the query's ID for an ACL of the current batch. */
  aclOf(batch: ChangeBatch, id = 0): number {
    if (id === 0) return 0;
    return this.batchAcls.getOrInsertComputed(id, () => this.internAcl(batch.aclOf(id)));
  }

  internAcl(encoded: Uint8Array): number {
    const before = this.access.aclBytes;
    const acl = this.access.internAcl(encoded);
    if (this.access.aclBytes > before) this.budget.charge(encoded.length + ACL_OVERHEAD_BYTES);
    return acl;
  }

  /** Maps ACL IDs of a base snapshot to the query's. The ACLs are at the start of a snapshot, so this scan is short. */
  async aclsOfBase(base: BaseSnapshot, ids: ReadonlySet<number>): Promise<ReadonlyMap<number, number>> {
    const acls = new Map<number, number>(ids.has(0) ? [[0, 0]] : []);
    const visitor: SnapshotVisitor = {
      selects: () => false,
      acl: (id, bytes, start, end) => {
        if (ids.has(id)) acls.set(id, this.internAcl(bytes.subarray(start, end)));
      },
    };
    if (acls.size < ids.size) await this.scan(base, visitor, () => acls.size === ids.size);
    return acls;
  }

  /** Scans a base snapshot. If `isDone` is given, the scan stops as soon as it returns true, which it must do by the end. */
  async scan(base: BaseSnapshot, visitor: SnapshotVisitor, isDone?: () => boolean): Promise<void> {
    const scanner = new SnapshotScanner(visitor);
    for await (const chunk of base.chunks()) {
      scanner.add(chunk);
      this.sequenceFloor = scanner.sequenceFloor;
      if (isDone?.() === true) return;
      await this.budget.pause();
    }
    if (!scanner.isComplete || isDone !== undefined) throw inconsistentHistory(`the base snapshot at zxid ${base.zxid} is incomplete`);
  }
}
