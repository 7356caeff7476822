import type { Block } from '@grove/raft';
import type { ChangeColumns, ChangeReader, Tree } from '@grove/tree';
import { EntryKind, type EntryView } from '@grove/wire';
import type { RecordedChanges, SessionIdentities } from '../ports';

/** A batch is full at the end of the block that reaches any of these limits. */
const FULL_CHANGES = 4096;
const FULL_BLOCKS = 4096;
const FULL_BYTES = 4 * 1024 * 1024;
/** Copying the records of a block with this many changes takes milliseconds. */
const LARGE_BLOCK_CHANGES = 8 * FULL_CHANGES;
/** A batch is abandoned at this size, which only a block that deletes millions of znodes reaches. */
const BYTES_MAX = 256 * 1024 * 1024;
/** Bytes of a record's columns, without its path. */
const RECORD_BYTES = 29;
const INITIAL_RECORDS = 2 * FULL_CHANGES;
const INITIAL_PATH_BYTES = 512 * 1024;

const CONFIG_PATH = '/zookeeper/config';
const QUOTA_PREFIX = '/zookeeper/quota/';

function allocate(records: number, pathBytes: number): ChangeColumns {
  return {
    zxids: new Float64Array(records),
    ordinals: new Int32Array(records),
    kinds: new Uint8Array(records),
    parts: new Int32Array(records),
    aclRefs: new Int32Array(records),
    parentAclRefs: new Int32Array(records),
    pathEnds: new Int32Array(records),
    paths: new Uint8Array(pathBytes),
  };
}

/** Copies the columns of the records [start, end) whose values do not depend on the records' position. */
function copyPlainColumns(from: ChangeColumns, start: number, end: number, to: ChangeColumns, at: number): void {
  to.zxids.set(from.zxids.subarray(start, end), at);
  to.ordinals.set(from.ordinals.subarray(start, end), at);
  to.kinds.set(from.kinds.subarray(start, end), at);
  to.parts.set(from.parts.subarray(start, end), at);
}

/**
 * Collects the next batch of a tree's changes. The records stay in the tree's in-memory history until the batch is taken or the history
 * drops them, and are then copied by column.
 */
export class PendingChanges implements ChangeReader {
  /** True if the current block made changes that the batch cannot describe. Only the blocks before it can be taken. */
  isBroken = false;
  /** True if the last completed block filled the batch with very many changes. */
  isAfterLargeBlock = false;

  private columns = allocate(INITIAL_RECORDS, INITIAL_PATH_BYTES);
  private count = 0;
  /** The history position of the batch's first record. */
  private firstPosition: number;
  private acls: Uint8Array[] = [];
  private literals = new Map<number, Uint8Array>();
  /** The znodes whose data must be read after the current entry, with the index of their last record. */
  private readonly awaitedLiterals = new Map<string, number>();
  private sessions: SessionIdentities[] = [];
  private readonly knownIdentities = new Map<number, readonly string[]>();
  private lastSessionId = 0;
  /** Size of the ACLs, literals and identities. */
  private tableBytes = 0;
  private blocks: { lastIndexes: number[]; chains: number[]; timesMs: number[] } = { lastIndexes: [], chains: [], timesMs: [] };
  private logBytes = 0;
  /** The number of records that belong to completed blocks. */
  private completeCount = 0;

  /** `after` is the zxid of the tree, which must be at the end of a block. */
  constructor(
    private readonly tree: Tree,
    private after: number,
  ) {
    this.firstPosition = tree.history.nextPosition;
    tree.history.setReader(this);
  }

  get isFull(): boolean {
    return this.completeCount >= FULL_CHANGES || this.blocks.chains.length >= FULL_BLOCKS || this.logBytes + this.tableBytes >= FULL_BYTES;
  }

  /** Must be called before each entry is applied, because the entry may end its session. */
  beforeEntry(zxid: number, { kind, sessionId }: EntryView): void {
    if (this.awaitedLiterals.size > 0) this.readLiterals();
    // Any other kind of entry may change a session's identities.
    if (kind !== EntryKind.command) this.lastSessionId = 0;
    else if (sessionId !== this.lastSessionId) this.noteSession(zxid, sessionId);
  }

  private noteSession(zxid: number, sessionId: number): void {
    this.lastSessionId = sessionId;
    const identities = this.tree.session(sessionId)?.identities;
    if (identities === undefined || this.knownIdentities.get(sessionId) === identities) return;
    this.knownIdentities.set(sessionId, identities);
    this.sessions.push({ sessionId, fromZxid: zxid, identities });
    for (const identity of identities) this.tableBytes += identity.length;
  }

  private readLiterals(): void {
    for (const [path, index] of this.awaitedLiterals) {
      const value = this.tree.currentValue(path);
      if (value === null || value.noData) continue;
      this.literals.set(index, value.data);
      this.tableBytes += value.data.length;
    }
    this.awaitedLiterals.clear();
  }

  onBlockApplied(block: Block): void {
    if (this.isBroken) return;
    if (this.awaitedLiterals.size > 0) this.readLiterals();
    const { blocks, tree } = this;
    blocks.lastIndexes.push(block.lastIndex);
    blocks.chains.push(block.chain);
    blocks.timesMs.push(tree.lastTimeMs);
    this.logBytes += block.bytes.length;
    const count = tree.history.nextPosition - this.firstPosition;
    this.isAfterLargeBlock = this.completeCount < FULL_CHANGES && count - this.completeCount >= LARGE_BLOCK_CHANGES;
    this.completeCount = count;
  }

  onSystemData(position: number, path: string): void {
    if (path === CONFIG_PATH || path.startsWith(QUOTA_PREFIX)) this.awaitedLiterals.set(path, position - this.firstPosition);
  }

  onCleared(): void {
    this.isBroken = true;
  }

  read(source: ChangeColumns, start: number, end: number, aclOf: (id: number) => Uint8Array): void {
    const at = this.count;
    const pathStart = source.pathEnds[start - 1] ?? 0;
    const pathEnd = source.pathEnds[end - 1] ?? 0;
    const shift = this.pathBytes - pathStart;
    const count = at + end - start;
    if (count * RECORD_BYTES + pathEnd + shift + this.tableBytes > BYTES_MAX) {
      this.isBroken = true;
      this.tree.history.setReader(null);
      return;
    }
    this.reserve(count, pathEnd + shift);
    const { aclRefs, parentAclRefs, pathEnds, paths } = this.columns;
    copyPlainColumns(source, start, end, this.columns, at);
    paths.set(source.paths.subarray(pathStart, pathEnd), pathStart + shift);
    // The tree reuses the IDs of released ACLs, so this mapping is valid only during one call.
    const batchIds = new Map<number, number>();
    for (let from = start, to = at; from < end; from += 1, to += 1) {
      const acl = source.aclRefs[from] ?? 0;
      const parentAcl = source.parentAclRefs[from] ?? 0;
      pathEnds[to] = (source.pathEnds[from] ?? 0) + shift;
      aclRefs[to] = acl === 0 ? 0 : (batchIds.get(acl) ?? this.addAcl(acl, aclOf(acl), batchIds));
      parentAclRefs[to] = parentAcl === 0 ? 0 : (batchIds.get(parentAcl) ?? this.addAcl(parentAcl, aclOf(parentAcl), batchIds));
    }
    this.count = count;
  }

  private addAcl(treeId: number, acl: Uint8Array, batchIds: Map<number, number>): number {
    const id = this.acls.push(acl);
    batchIds.set(treeId, id);
    this.tableBytes += acl.length;
    return id;
  }

  private get pathBytes(): number {
    return this.count === 0 ? 0 : (this.columns.pathEnds[this.count - 1] ?? 0);
  }

  private reserve(records: number, pathBytes: number): void {
    const { columns: old, count } = this;
    if (records <= old.zxids.length && pathBytes <= old.paths.length) return;
    const grown = allocate(Math.max(2 * records, old.zxids.length), Math.max(2 * pathBytes, old.paths.length));
    copyPlainColumns(old, 0, count, grown, 0);
    grown.aclRefs.set(old.aclRefs.subarray(0, count));
    grown.parentAclRefs.set(old.parentAclRefs.subarray(0, count));
    grown.pathEnds.set(old.pathEnds.subarray(0, count));
    grown.paths.set(old.paths.subarray(0, this.pathBytes));
    this.columns = grown;
  }

  /**
   * Returns the completed blocks, or null if there are none. The result is valid until the next entry is applied. The records of a partly
   * applied block are lost, so collecting can continue only if this method is called at the end of a block.
   */
  take(): RecordedChanges | null {
    const last = this.blocks.lastIndexes.at(-1);
    if (last === undefined) return null;
    this.tree.history.drain();
    const { after, columns, completeCount: count, acls, literals, sessions, blocks, logBytes } = this;
    const isComplete = this.count >= count;
    this.after = last;
    this.firstPosition += count;
    this.count = this.completeCount = this.tableBytes = this.logBytes = this.lastSessionId = 0;
    this.acls = [];
    this.literals = new Map();
    this.sessions = [];
    this.knownIdentities.clear();
    this.blocks = { lastIndexes: [], chains: [], timesMs: [] };
    if (columns.paths.length + columns.zxids.length * RECORD_BYTES > FULL_BYTES)
      this.columns = allocate(INITIAL_RECORDS, INITIAL_PATH_BYTES);
    return isComplete ? { after, count, columns, acls, literals, sessions, blocks, logBytes } : null;
  }

  close(): void {
    this.tree.history.setReader(null);
  }
}
