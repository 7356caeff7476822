import { Field, NumberField, RowKind } from '../memory/znode-columns';
import type { HistorySegment } from '../state/change-history';
import { ItemHasher, ItemSeed } from '../state/digest';
import { QUOTA_ZNODE_PATH_BYTES_MIN } from '../state/quota-znodes';
import type { RequestIds } from '../state/request-ids';
import { ROOT_ROW, type TreeState } from '../state/tree-state';
import { CorruptedStateError, ItemVerifier } from './item-verifier';

/** Work is counted in hashed bytes. These are the equivalents of visiting one item, and of following one link. */
const ITEM_BYTES = 512;
const LINK_BYTES = 64;

type Pass = Generator<void, void>;

/**
 * Verifies the state in memory in small steps, between log entries: every item against its cached hash, and the links, indexes and
 * counters that the digest omits. Items may change between two steps, so their sum and the reference counts of ACLs are checked only if no
 * entry was applied.
 */
export class StateVerifier {
  private readonly items: ItemVerifier;
  private readonly hasher = new ItemHasher();
  /** Change records have no hash of their own. This is the hash of the records that each segment had at its last visit. */
  private readonly historyHashes = new WeakMap<HistorySegment, { readonly count: number; readonly hash: number }>();
  private pass: Pass | null = null;
  /** The work that the current step may still do. An item is never split, so later steps make up for a large one. */
  private budget = 0;
  /** The references to each ACL that the current pass has found. */
  private aclReferences = new Int32Array(0);

  constructor(private readonly state: TreeState) {
    this.items = new ItemVerifier(state.store);
  }

  /** Returns true if this step has completed a pass. Throws if the state is corrupted. */
  step(bytes: number): boolean {
    this.budget = Math.min(this.budget, 0) + bytes;
    if (this.budget <= 0) return false;
    this.pass ??= this.verifyAll();
    if (this.pass.next().done !== true) return false;
    this.pass = null;
    return true;
  }

  private *verifyAll(): Pass {
    const { items } = this;
    const { store, sessions, sum, history, appliedZxid } = this.state;
    const { oldestPosition } = history;
    this.aclReferences = new Int32Array(store.acls.limit);
    sessions.updateDigest();
    items.expectSum(sum);
    for (let acl = 1; acl < store.acls.limit; acl += 1) {
      const exists = store.acls.has(acl);
      if (exists) items.acl(acl);
      if (this.spend(exists ? ITEM_BYTES + store.acls.length(acl) : LINK_BYTES)) yield;
    }
    // Sessions and request IDs that are added during the pass are left to the next one, so that the pass ends.
    let left = sessions.size;
    for (const session of sessions.values()) {
      items.session(session);
      if (this.spend(ITEM_BYTES + session.storedResponseBytes)) yield;
      if ((left -= 1) === 0) break;
    }
    yield* this.verifyRequestIds(this.state.requestIds);
    yield* this.verifyRequestIds(this.state.largeResponses);
    yield* this.verifyRows();
    if (this.state.appliedZxid === appliedZxid) items.throwUnlessComplete();
    yield* this.verifyHistory();
    for (let acl = 1; acl < store.acls.limit; acl += 1) {
      if (this.state.appliedZxid !== appliedZxid || history.oldestPosition !== oldestPosition) return;
      if (store.acls.refCount(acl) !== this.aclReferences[acl])
        throw new CorruptedStateError(`the reference count of ACL ${acl} does not match its references`);
      if (this.spend(LINK_BYTES)) yield;
    }
  }

  private countReference(acl = 0): void {
    if (acl > 0 && acl < this.aclReferences.length) this.aclReferences[acl] = (this.aclReferences[acl] ?? 0) + 1;
  }

  private *verifyRequestIds(requestIds: RequestIds): Pass {
    for (const { segment, index } of requestIds.records()) {
      if (segment.firstPosition + index < requestIds.oldestPosition) continue;
      this.items.requestId(segment, index);
      if (!requestIds.isIndexed(segment, index)) throw new CorruptedStateError('the index of request IDs is inconsistent');
      if (this.spend(ITEM_BYTES + (segment.lengths[index] ?? 0))) yield;
    }
  }

  private *verifyRows(): Pass {
    const { store, quotas } = this.state;
    const { columns } = store;
    for (let row = ROOT_ROW, end = columns.rowLimit; row < end; row += 1) {
      const pathLength = columns.get(row, Field.pathLength);
      if (pathLength === 0 && columns.get(row, Field.kind) === RowKind.free) {
        if (this.spend(LINK_BYTES)) yield;
        continue;
      }
      this.items.row(row);
      this.items.throwIfCorrupted();
      this.countReference(columns.get(row, Field.acl));
      if (!this.isLinked(row)) throw new CorruptedStateError(`the links of the znode in row ${row} are inconsistent`);
      if (pathLength >= QUOTA_ZNODE_PATH_BYTES_MIN && !quotas.hasLimitsOf(row)) {
        throw new CorruptedStateError(`a quota does not match its limits znode in row ${row}`);
      }
      this.budget -= ITEM_BYTES + 4 * pathLength + columns.get(row, Field.dataLength);
      if (columns.get(row, Field.childCount) > 0) yield* this.verifyTotals(row);
      else this.expectTotals(row, 0, 0, 0);
      if (this.budget <= 0) yield;
    }
  }

  /** Returns true if the index, the parent and the neighbours in each list all lead to this row. Its path must have just been scanned. */
  private isLinked(row: number): boolean {
    const { store } = this.state;
    const { columns, arena } = store;
    const { scan } = this.items;
    const pathRef = columns.get(row, Field.pathRef) >>> 0;
    const start = arena.offsetOf(pathRef);
    if (store.index.find(arena.bytesOf(pathRef), start, start + columns.get(row, Field.pathLength), scan.hash) !== row) return false;
    if ((columns.get(row, Field.firstChild) === 0) !== (columns.get(row, Field.childCount) === 0)) return false;
    const parent = columns.get(row, Field.parent);
    if (row === ROOT_ROW) return parent === 0;
    if (scan.parentEnd === start ? parent !== ROOT_ROW : columns.get(parent, Field.pathHash) !== scan.parentHash) return false;
    if (!this.isInList(row, columns.get(parent, Field.firstChild), Field.previousSibling, Field.nextSibling)) return false;
    const owner = columns.get(row, Field.kind) === RowKind.ephemeral ? store.ownerOf(row) : undefined;
    return owner === undefined || this.isInList(row, owner.firstEphemeral, Field.previousEphemeral, Field.nextEphemeral);
  }

  private isInList(row: number, first: number, previousField: number, nextField: number): boolean {
    const { columns } = this.state.store;
    const previous = columns.get(row, previousField);
    const next = columns.get(row, nextField);
    return (previous === 0 ? first : columns.get(previous, nextField)) === row && (next === 0 || columns.get(next, previousField) === row);
  }

  /** Adds up a znode's children. Gives up if that takes several steps and a znode changes in between. */
  private *verifyTotals(row: number): Pass {
    const { columns } = this.state.store;
    const { revision } = columns;
    const expected = columns.get(row, Field.childCount);
    let [children, descendants, bytes] = [0, 0, 0];
    for (
      let child = columns.get(row, Field.firstChild);
      child !== 0 && children <= expected;
      child = columns.get(child, Field.nextSibling)
    ) {
      children += 1;
      descendants += 1 + columns.get(child, Field.descendants);
      bytes += columns.get(child, Field.dataLength) + columns.getNumber(child, NumberField.dataBelow);
      if (this.spend(LINK_BYTES)) yield;
      if (columns.revision !== revision) return;
    }
    this.expectTotals(row, children, descendants, bytes);
  }

  private expectTotals(row: number, children: number, descendants: number, bytes: number): void {
    const { columns } = this.state.store;
    if (
      children !== columns.get(row, Field.childCount) ||
      descendants !== columns.get(row, Field.descendants) ||
      bytes !== columns.getNumber(row, NumberField.dataBelow)
    ) {
      throw new CorruptedStateError(`the totals of the znode in row ${row} do not match its children`);
    }
  }

  private *verifyHistory(): Pass {
    const { history } = this.state;
    // Segments are looked up by position, so that this pass keeps no evicted segment in memory.
    for (let position = history.oldestPosition, end = history.nextPosition; ;) {
      position = Math.max(position, history.oldestPosition);
      if (position >= end) return;
      const segment = history.segmentOf(position);
      const known = this.historyHashes.get(segment);
      if (known !== undefined && this.hashOf(segment, known.count) !== known.hash) {
        throw new CorruptedStateError(`the change history at position ${position} does not match its checksum`);
      }
      const { count } = segment;
      if (known?.count !== count) this.historyHashes.set(segment, { count, hash: this.hashOf(segment, count) });
      for (; position < segment.firstPosition + count; position += 1) {
        this.countReference(segment.aclRefs[position - segment.firstPosition]);
        this.countReference(segment.parentAclRefs[position - segment.firstPosition]);
      }
      if (this.budget <= 0) yield;
    }
  }

  private hashOf(segment: HistorySegment, count: number): number {
    const { hasher } = this;
    const { zxids, kinds, paths, ordinals, parts, aclRefs, parentAclRefs, pathEnds } = segment;
    const pathBytes = Math.min(segment.pathStart(count), paths.length) & ~3;
    hasher.begin(ItemSeed.globals);
    for (const column of [ordinals, parts, aclRefs, parentAclRefs, pathEnds]) hasher.words(column, 0, count);
    hasher.words(new Int32Array(zxids.buffer), 0, 2 * count);
    hasher.bytes(new Int32Array(kinds.buffer), 0, count);
    hasher.bytes(new Int32Array(paths.buffer, 0, pathBytes >>> 2), 0, pathBytes);
    for (const byte of paths.subarray(pathBytes, segment.pathStart(count))) hasher.word(byte);
    hasher.finish();
    this.budget -= 32 * count + pathBytes;
    return hasher.low;
  }

  /** Accounts for an item that was just verified. Returns true if the step must end. */
  private spend(bytes: number): boolean {
    this.items.throwIfCorrupted();
    this.budget -= bytes;
    return this.budget <= 0;
  }
}
