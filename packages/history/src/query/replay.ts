import { ChangeNumber, creationsAfter, type SnapshotVisitor } from '@grove/tree';
import { OperationField, Right } from '@grove/wire';
import type { BaseSnapshot, ChangeBatch } from '../history-source';
import { pathEndOf, pathStartOf, type Position } from './batch-columns';
import { parentEndOf, type PathScope } from './path-scope';
import { inconsistentHistory } from './query-errors';
import { endOfZxid, type QueryState } from './query-state';
import { isHiddenByAncestor } from './visibility';
import { Flag, Word } from './znode-states';

/** A change for which a replay pins the znode's states. */
export interface CapturedChange extends Position {
  /** The ID of the path. */
  readonly path: number;
  before: number;
  after: number;
  /** True if a selected ancestor hid the path from the caller at the time of the change. */
  isHidden: boolean;
}

/**
 * Computes the states of selected znodes from a base snapshot and the change records after it. Data stays in the log: a state only refers
 * to the write that contains it. Znodes that the access policy hides are counted in their parent and otherwise ignored.
 */
export class Replay {
  /** Called with a path's ID and its last state, before a deletion is applied. */
  onDeletion: ((path: number, state: number) => void) | null = null;
  private zxid: number;

  private constructor(
    private readonly query: QueryState,
    readonly base: BaseSnapshot,
    private readonly scope: PathScope,
    private readonly selection: 'scope' | 'listed',
  ) {
    this.zxid = base.zxid;
  }

  /**
   * Computes the states at a retained zxid. The selection is either every path in the scope, or the paths that are listed in the query's
   * path table, which must be in the subtree of the scope.
   */
  static async at(query: QueryState, zxid: number, scope: PathScope, selection: 'scope' | 'listed'): Promise<Replay> {
    const replay = new Replay(query, query.source.changes.baseAt(zxid), scope, selection);
    await replay.loadZnodes();
    await replay.loadAcls();
    await replay.advance(zxid);
    return replay;
  }

  /** Applies the changes up to a zxid. `captures` lists some of these changes, oldest first, and receives their states. */
  async advance(zxid: number, captures: readonly CapturedChange[] = []): Promise<void> {
    const { query, scope } = this;
    const { paths, states } = query;
    let captured = 0;
    for await (const { batch, start, end } of query.changes(endOfZxid(this.zxid), endOfZxid(zxid), 'oldestFirst')) {
      for (let index = scope.nextInSubtree(batch, start, end); index < end; index = scope.nextInSubtree(batch, index + 1, end)) {
        const changeZxid = batch.zxids[index] ?? 0;
        const next = captures[captured];
        const capture = next?.zxid === changeZxid && next.ordinal === batch.ordinals[index] ? next : undefined;
        if (capture !== undefined) capture.before = states.pin(paths.stateOf(capture.path));
        const incomplete = this.apply(batch, index);
        if (incomplete !== 0) await this.complete(incomplete, batch, index);
        if (capture !== undefined) {
          capture.after = states.pin(paths.stateOf(capture.path));
          capture.isHidden = isHiddenByAncestor(query, capture.path);
          captured += 1;
        }
      }
    }
    if (captured < captures.length) throw inconsistentHistory('a change record disappeared during the query');
    this.zxid = zxid;
  }

  /** Applies a change. Returns the znode's state if `complete` must be called for it, and otherwise 0. */
  private apply(batch: ChangeBatch, index: number): number {
    const { query } = this;
    const { paths, states } = query;
    const bytes = batch.paths;
    const start = pathStartOf(batch, index);
    const end = pathEndOf(batch, index);
    const kind = batch.kinds[index];
    const zxid = batch.zxids[index] ?? 0;
    const isCreation = kind === ChangeNumber.created;
    const isVisible = query.access.maySee(bytes, start, end);
    if (isCreation || kind === ChangeNumber.deleted) {
      const parent = paths.find(bytes, start, parentEndOf(bytes, start, end));
      if (parent !== 0) {
        const state = this.writable(parent, zxid);
        states.changeChildren(state, zxid, isCreation, !isVisible);
        if (isCreation)
          states.setWord(state, Word.creations, creationsAfter(states.word(state, Word.creations), query.sequenceFloor, bytes, end));
      }
    }
    const path = isVisible ? this.select(bytes, start, end) : 0;
    if (path === 0) return 0;
    switch (kind) {
      case ChangeNumber.created:
      case ChangeNumber.dataChanged:
        this.applyWrite(batch, index, path, isCreation);
        return batch.literalData(index) === null ? 0 : paths.stateOf(path);
      case ChangeNumber.deleted:
        this.applyDeletion(path, zxid);
        return 0;
      case ChangeNumber.aclChanged:
        states.changeAcl(this.writable(path, zxid), query.aclOf(batch, batch.acls[index]), zxid);
        return 0;
      case ChangeNumber.sequenceAdvanced:
        return this.writable(path, zxid);
      default:
        throw mismatch(zxid);
    }
  }

  private applyWrite(batch: ChangeBatch, index: number, path: number, isCreation: boolean): void {
    const { query } = this;
    const { paths, states } = query;
    const zxid = batch.zxids[index] ?? 0;
    const change = { zxid, ordinal: batch.ordinals[index] ?? 0, part: batch.parts[index] ?? 0, timeMs: batch.timeOf(zxid) };
    if (!isCreation) states.changeData(this.writable(path, zxid), change);
    else if (paths.stateOf(path) === 0) paths.setState(path, states.addCreated(path, change, query.aclOf(batch, batch.acls[index])));
    else throw mismatch(zxid);
  }

  /** Sets the rare values that cannot be read later: an advanced sequence counter, or data that is only in the batch. */
  private async complete(state: number, batch: ChangeBatch, index: number): Promise<void> {
    const { states, log } = this.query;
    const zxid = batch.zxids[index] ?? 0;
    if (!log.has(zxid)) await log.load(zxid);
    const operation = log.entryAt(zxid) === null ? null : log.writeAt(zxid, batch.parts[index] ?? 0).operation;
    const literal = batch.literalData(index);
    if (batch.kinds[index] === ChangeNumber.sequenceAdvanced && operation !== null)
      states.setWord(state, Word.creations, operation.nextSequence);
    // If a client wrote a quota znode directly, its log entry is exact, whereas the batch has the data as of the end of a multi.
    else if (literal !== null && (operation === null || operation.field === OperationField.setQuota)) {
      states.holdData(state, literal, 0, literal.length);
    }
  }

  private applyDeletion(path: number, zxid: number): void {
    const { paths, states } = this.query;
    const state = paths.stateOf(path);
    if (state === 0) throw mismatch(zxid);
    this.onDeletion?.(path, state);
    if (!states.hasFlag(state, Flag.pinned)) states.release(state);
    if (this.selection === 'scope') paths.remove(path);
    else paths.setState(path, 0);
  }

  /** Returns the current state of a znode, which must exist, for modification by the change at `zxid`. */
  private writable(path: number, zxid: number): number {
    const { paths, states } = this.query;
    if (paths.stateOf(path) === 0) throw mismatch(zxid);
    const state = states.writable(paths.stateOf(path));
    paths.setState(path, state);
    return state;
  }

  /** Returns the ID of a path, or 0 if it is not selected. */
  private select(bytes: Uint8Array, start: number, end: number): number {
    const { paths } = this.query;
    if (this.selection === 'listed') return paths.find(bytes, start, end);
    return this.scope.includes(bytes, start, end) ? paths.add(bytes, start, end) : 0;
  }

  private async loadZnodes(): Promise<void> {
    const { access, paths, states } = this.query;
    // Counts by path ID, because a child may precede its parent. Each of these children needs its own rule, so there are few.
    const hiddenChildren = new Map<number, number>();
    let path = 0;
    const visitor: SnapshotVisitor = {
      selects: (bytes, start, end) => {
        if (!this.scope.isInSubtree(bytes, start, end)) return false;
        if (access.maySee(bytes, start, end)) {
          path = this.select(bytes, start, end);
          return path !== 0;
        }
        const parentEnd = parentEndOf(bytes, start, end);
        const parent = access.policyGrants(bytes, start, parentEnd, Right.read) ? this.select(bytes, start, parentEnd) : 0;
        if (parent !== 0) hiddenChildren.set(parent, (hiddenChildren.get(parent) ?? 0) + 1);
        return false;
      },
      znode: (znode) => paths.setState(path, states.addScanned(path, znode)),
    };
    await this.query.scan(this.base, visitor);
    for (const [parent, count] of hiddenChildren) states.setWord(this.writable(parent, this.zxid), Word.hiddenChildren, count);
  }

  /** Replaces the snapshot's ACL IDs with the query's. */
  private async loadAcls(): Promise<void> {
    const { states } = this.query;
    const ids = new Set<number>();
    for (let state = 1; state < states.limit; state += 1) ids.add(states.word(state, Word.acl));
    const acls = await this.query.aclsOfBase(this.base, ids);
    for (let state = 1; state < states.limit; state += 1) states.setWord(state, Word.acl, acls.get(states.word(state, Word.acl)) ?? 0);
  }
}

function mismatch(zxid: number): Error {
  return inconsistentHistory(`the change at zxid ${zxid} does not apply to the preceding state`);
}
