import { Feature } from '../feature-level';
import type { ImportView } from '../imports/import-view';
import type { PathIndex } from '../memory/path-index';
import { PathScan } from '../memory/path-scan';
import { RecordReader } from '../memory/record-codec';
import { compareCreation, sortSiblings } from '../memory/sibling-order';
import { readUtf8, utf8Bytes } from '../memory/utf8';
import { Field, NumberField, RowKind } from '../memory/znode-columns';
import { QUOTA_ZNODE_PATH_BYTES_MIN } from '../state/quota-znodes';
import { ReapableZnodes } from '../state/reapable-znodes';
import { REQUEST_ID_BYTES, type RequestIds } from '../state/request-ids';
import { RESERVED_PATHS, ROOT_ROW, TreeState } from '../state/tree-state';
import type { TreeOptions } from '../types';
import { RecordType, NO_DATA_FLAG, SnapshotFormat, readSummary } from './snapshot-format';

/**
 * Maximum number of znodes for which the path index is preallocated. The limit is needed because the znode count in the snapshot header is
 * not yet verified. Beyond the limit, the index grows on demand.
 */
const RESERVED_ROWS_MAX = 1 << 23;

/** Approximate number of children sorted per `settle` call, which takes a few milliseconds. */
const SETTLED_CHILDREN = 10_000;

/** Upper bound on ACL IDs, so that a corrupt ID cannot cause a huge allocation. */
const ACL_NUMBER_MAX = 1 << 24;

interface Header {
  readonly zxid: number;
  readonly znodes: number;
  readonly sessions: number;
  readonly historyEnd: number;
  readonly forgottenZxid: number;
}

/**
 * During loading, the `nextEphemeral` field of a non-ephemeral znode counts the children linked to that znode so far. The field is
 * otherwise unused until `finish` uses it for the list of container and TTL znodes.
 */
const LINKED_CHILDREN = Field.nextEphemeral;

/**
 * Builds the state from a snapshot's chunks. Each znode is linked on arrival, with a placeholder for a parent that has not arrived yet. All
 * hashes are recomputed from the loaded bytes, so a matching state checksum (digest) shows that the load was correct.
 */
export class StateLoader {
  private readonly state: TreeState;
  private readonly scan = new PathScan();
  private readonly parentScan = new PathScan();
  private header: Header | null = null;
  private mayHaveNoData = false;
  private ended = false;
  private placeholders = 0;
  private firstUnindexed = ROOT_ROW;
  /** Number of znodes for which the number of children linked so far differs from the child count recorded in the snapshot. */
  private incompleteParents = 0;
  private readonly ephemerals: number[] = [];
  private readonly reapable: number[] = [];
  /** Rows of the znodes whose children arrived out of creation order and still need to be sorted. */
  private readonly unsortedParents = new Set<number>();
  /** Rows of the znodes that were loaded before their ACL. They must be rehashed once the ACL is known. */
  private readonly rowsBeforeTheirAcl: number[] = [];
  /** The first row that the queue index has not seen. */
  private firstUnordered = ROOT_ROW + 1;
  private responseWords = new Int32Array(1024);
  /** Parent of the previously loaded znode. It is cached because siblings usually arrive consecutively. */
  private lastParent = ROOT_ROW;
  /** Offset of the previously loaded znode's path in the chunk, or -1 if that path is not available to compare with the next path. */
  private lastPathStart = -1;
  /** Child, descendant and byte counts not yet added to `lastParent` and its ancestors. */
  private newChildren = 0;
  private newZnodes = 0;
  private newBytes = 0;

  constructor(protected readonly options: TreeOptions) {
    this.state = new TreeState(options, true);
    // Retain unreferenced ACLs during the load. If the history limit is small, a history record may be evicted before the znodes that use
    // the same ACL are loaded, which would otherwise free the ACL.
    this.state.store.acls.pin();
    for (const path of RESERVED_PATHS) {
      const bytes = utf8Bytes(path);
      this.scan.scan(bytes, 0, bytes.length, false);
      this.addPlaceholder(this.state.store.arena.store(bytes, 0, bytes.length), bytes.length, this.scan);
    }
  }

  add(chunk: Uint8Array): void {
    this.addPart(chunk, 0, chunk.length);
  }

  /**
   * Loads records from offset `start` until about `bytes` bytes have been read. Returns the offset of the next record, or the chunk length
   * if the chunk has no more records.
   */
  addPart(chunk: Uint8Array, start: number, bytes: number): number {
    const reader = new RecordReader(chunk);
    reader.position = start;
    if (start === 0) {
      this.lastPathStart = -1;
    }
    const end = Math.min(start + bytes, chunk.length);
    while (reader.position < end) {
      const type = reader.byte();
      if ((type === RecordType.header) !== (this.header === null) || this.ended) {
        throw new Error(`unexpected snapshot record of type ${type}`);
      }
      switch (type) {
        case RecordType.znode:
          this.addZnode(reader);
          break;
        case RecordType.history:
          this.addHistory(reader);
          break;
        case RecordType.acl:
          this.addAcl(reader);
          break;
        case RecordType.requestId:
          this.addRequestId(reader, this.state.requestIds);
          break;
        case RecordType.largeResponse:
          this.addRequestId(reader, this.state.largeResponses);
          break;
        case RecordType.session:
          this.addSession(reader);
          break;
        case RecordType.header:
          this.header = this.readHeader(reader);
          break;
        case RecordType.end:
          this.ended = true;
          break;
        default:
          throw new Error(`unknown snapshot record type ${type}`);
      }
    }
    this.indexed();
    return reader.position;
  }

  /**
   * Adds the newly loaded znodes to the path index and returns the index. Inserting them in one batch lets the CPU overlap the cache
   * misses.
   */
  private indexed(): PathIndex {
    const { columns, index } = this.state.store;
    index.insertAll(this.firstUnindexed, columns.rowLimit);
    this.firstUnindexed = columns.rowLimit;
    return index;
  }

  /**
   * Performs a small part of the work of `finish`, so that `finish` does not block the event loop. Call this method after the last chunk.
   * Returns true once no incremental work is left.
   */
  settle(): boolean {
    const { columns } = this.state.store;
    let children = 0;
    for (const parent of this.unsortedParents) {
      if (children >= SETTLED_CHILDREN) {
        return false;
      }
      sortSiblings(columns, parent);
      this.unsortedParents.delete(parent);
      children += columns.get(parent, Field.childCount);
    }
    return this.indexQueues(SETTLED_CHILDREN);
  }

  /** Passes up to `rows` more znodes to the queue index. Returns true if none is left. */
  private indexQueues(rows: number): boolean {
    const { store, queues } = this.state;
    const end = Math.min(store.columns.rowLimit, this.firstUnordered + rows);
    for (; this.firstUnordered < end; this.firstUnordered += 1) {
      queues.rowChanged(this.firstUnordered, true, true);
      queues.flush();
    }
    return end === store.columns.rowLimit;
  }

  /** Completes the load and verifies the record counts and the state checksum. Throws an Error that names any mismatch. */
  finishState(zxid: number, digest: string): TreeState {
    const { state, header } = this;
    if (header === null || !this.ended) {
      throw new Error('the snapshot is incomplete');
    }
    this.flushParentCounts();
    expectEqual('zxid', zxid, header.zxid);
    expectEqual('znodes', header.znodes, state.store.znodeCount);
    expectEqual('sessions', header.sessions, state.sessions.size);
    expectEqual('znodes without a record', 0, this.placeholders);
    expectEqual('znodes with missing children', 0, this.incompleteParents);
    expectEqual('history end', header.historyEnd, state.history.nextPosition);
    state.store.acls.finishRestore();
    this.rowsBeforeTheirAcl.forEach((row) => state.store.endChange(row));
    this.linkEphemerals();
    this.reapable.forEach((row) => state.store.reapable.link(row));
    this.unsortedParents.forEach((parent) => sortSiblings(state.store.columns, parent));
    this.indexQueues(Infinity);
    state.sessions.sort();
    state.requestIds.restoreForgotten(header.forgottenZxid, zxid);
    state.appliedZxid = zxid;
    expectEqual('digest', digest, state.digest());
    return state;
  }

  /** Valid after the header has been added. */
  get sequenceFloor(): number {
    return this.state.store.sequenceFloor;
  }

  /** Valid after the header has been added. */
  get imports(): Pick<ImportView, 'phase' | 'finishedZxid'> {
    return this.state.imports;
  }

  private readHeader(reader: RecordReader): Header {
    const { state } = this;
    const { format, zxid, timeMs, featureLevel, znodes, sessions, clusterId, purgeZxid } = readSummary(reader);
    this.mayHaveNoData = format >= SnapshotFormat.absentData;
    state.timeMs = timeMs;
    state.featureLevel = featureLevel;
    state.clusterId = clusterId;
    state.purgeZxid = purgeZxid;
    state.store.index.reserve(Math.min(znodes, RESERVED_ROWS_MAX));
    const historyStart = reader.varint();
    const historyEnd = reader.varint();
    state.history.restoreStart(historyStart, reader.varint());
    for (let count = reader.varint(); count > 0; count -= 1) {
      state.origins.restore(reader.varint(), reader.varint(), reader.varint());
    }
    // Skips the digest checkpoints that 0.6.0 and earlier stored.
    for (let count = reader.varint(); count > 0; count -= 1) {
      reader.varint();
      reader.blob();
    }
    if (format >= SnapshotFormat.clockOffset) state.store.reapable.clockOffsets.read(reader);
    if (format >= SnapshotFormat.clockOffset) state.imports.read(reader);
    const forgottenZxid = format >= SnapshotFormat.forgottenRequestIds ? reader.varint() : 0;
    if (featureLevel >= Feature.sequenceFloor) state.store.sequenceFloor = reader.varint();
    if (featureLevel >= Feature.zookeeperExport) state.imports.lastSourceZxid = reader.varint();
    if (featureLevel >= Feature.stripedHash) state.store.stripedHashZxid = reader.varint();
    if (featureLevel >= Feature.recipeZnodes) state.store.recipeZnodesZxid = reader.varint();
    return { zxid, znodes, sessions, historyEnd, forgottenZxid };
  }

  private addHistory(reader: RecordReader): void {
    const zxid = reader.varint();
    const ordinal = reader.varint();
    const kind = reader.byte();
    const part = reader.varint();
    const acl = this.readAcl(reader);
    const parentAcl = this.readAcl(reader);
    reader.blob();
    this.state.history.record(zxid, ordinal, kind, part, acl, parentAcl, reader.bytes, reader.blobStart, reader.blobEnd - reader.blobStart);
  }

  private addAcl(reader: RecordReader): void {
    const acl = this.readAcl(reader);
    reader.blob();
    if (acl === 0 || reader.blobEnd === reader.blobStart || this.state.store.acls.has(acl)) {
      throw new Error(`ACL ${acl} in the snapshot is malformed or duplicated`);
    }
    this.state.store.acls.restore(acl, reader.bytes, reader.blobStart, reader.blobEnd);
  }

  /** Reads an ACL ID. The ACL itself may arrive later. */
  private readAcl(reader: RecordReader): number {
    const acl = reader.varint();
    if (acl > ACL_NUMBER_MAX) {
      throw new Error(`ACL ID ${acl} in the snapshot is out of range`);
    }
    if (acl !== 0) this.state.store.acls.reserve(acl);
    return acl;
  }

  private addRequestId(reader: RecordReader, table: RequestIds): void {
    const timeMs = reader.varint();
    const id = reader.take(REQUEST_ID_BYTES);
    const hash = { low: reader.int32(), high: reader.int32() };
    const code = reader.int32();
    reader.blob();
    const length = reader.blobEnd - reader.blobStart;
    table.append(timeMs, id, hash, code, this.alignedWords(reader.bytes, reader.blobStart, length), length);
  }

  private addSession(reader: RecordReader): void {
    const { state } = this;
    const id = reader.varint();
    const timeoutMs = reader.varint();
    const generation = reader.varint();
    const lastSequence = reader.varint();
    reader.blob();
    if (state.sessions.get(id) !== undefined) {
      throw new Error(`session ${id} is in the snapshot twice`);
    }
    const session = state.sessions.open(id, timeoutMs, reader.bytes.subarray(reader.blobStart, reader.blobEnd));
    session.generation = generation;
    session.lastSequence = lastSequence;
    const connection = readIdentities(reader);
    state.sessions.setIdentities(session, connection, readIdentities(reader));
    session.answers.firstSequence = reader.varint();
    for (let count = reader.varint(); count > 0; count -= 1) {
      const code = reader.int32();
      reader.blob();
      const length = reader.blobEnd - reader.blobStart;
      session.answers.append(id, code, this.alignedWords(reader.bytes, reader.blobStart, length), length, state.hasher, state.sum);
    }
  }

  private addZnode(reader: RecordReader): void {
    const { columns, arena, acls } = this.state.store;
    let kind = reader.byte();
    const noData = this.mayHaveNoData && (kind & NO_DATA_FLAG) !== 0;
    if (noData) {
      kind ^= NO_DATA_FLAG;
    }
    reader.blob();
    const pathStart = reader.blobStart;
    const pathEnd = reader.blobEnd;
    const isSibling = this.scanPath(reader, pathStart, pathEnd);
    // Look for a placeholder with this path. If there are no placeholders, skip the lookup: the path is either new or a duplicate, and a
    // duplicate is detected later by the state checksum.
    let row = this.placeholders === 0 ? 0 : this.indexed().find(reader.bytes, pathStart, pathEnd, this.scan.hash);
    if (row === 0) {
      row = this.addPlaceholder(arena.store(reader.bytes, pathStart, pathEnd), pathEnd - pathStart, this.scan);
    } else {
      if (columns.get(row, Field.kind) !== RowKind.placeholder) {
        throw new Error(`znode ${readUtf8(reader.bytes, pathStart, pathEnd)} is in the snapshot twice`);
      }
      // This znode may be `lastParent` or one of its ancestors. Apply the pending child counts before linking the znode, so that its parent
      // receives the full totals.
      this.flushParentCounts();
    }
    this.placeholders -= 1;
    reader.blob();
    const words = columns.words(row);
    const base = columns.base(row);
    words[base + Field.dataRef] = arena.store(reader.bytes, reader.blobStart, reader.blobEnd);
    words[base + Field.dataLength] = reader.blobEnd - reader.blobStart;
    words[base + Field.version] = reader.int32();
    words[base + Field.creations] = reader.int32();
    words[base + Field.aversion] = reader.int32();
    const acl = this.readAcl(reader);
    if (acl !== 0) {
      words[base + Field.acl] = acl;
      acls.retain(acl);
      if (!acls.has(acl)) {
        this.rowsBeforeTheirAcl.push(row);
      }
    }
    words[base + Field.childCount] = reader.varint();
    words[base + Field.createOrdinal] = reader.varint();
    const numbers = columns.numbers(row);
    const numberBase = columns.numberBase(row);
    reader.varints(numbers, numberBase + NumberField.czxid, numberBase + NumberField.owner + 1);
    if (row === ROOT_ROW) {
      this.lastPathStart = -1;
    } else {
      if (!isSibling) {
        this.enterParent(reader.bytes, pathStart);
      }
      this.lastPathStart = pathStart;
      this.linkToParent(row);
    }
    words[base + Field.kind] = kind;
    if (words[base + LINKED_CHILDREN] !== words[base + Field.childCount]) this.noteCompleteness(row, 1);
    if (kind === RowKind.ephemeral) {
      if (words[base + Field.firstChild] !== 0) {
        throw new Error('an ephemeral znode in the snapshot has children');
      }
      this.ephemerals.push(row);
    } else if (ReapableZnodes.isKind(kind)) {
      this.reapable.push(row);
    }
    if (pathEnd - pathStart >= QUOTA_ZNODE_PATH_BYTES_MIN) this.state.quotas.restore(row);
    this.state.store.hashData(row, noData);
    this.state.store.endChange(row);
    this.state.store.znodeCount += 1;
  }

  /** Scans and validates a path. Returns true if the path has the same parent as the previously loaded znode. */
  private scanPath(reader: RecordReader, start: number, end: number): boolean {
    const { scan } = this;
    const { bytes } = reader;
    const parentLength = this.lastPathStart < 0 ? 0 : scan.parentEnd - this.lastPathStart;
    const mayBeSibling =
      this.lastPathStart >= 0 && end - start > parentLength && sameBytes(reader, this.lastPathStart, start, parentLength + 1);
    const isAllowed = mayBeSibling ? scan.scanSibling(bytes, start, end, parentLength) : scan.scan(bytes, start, end, false);
    if (!isAllowed) {
      throw new Error('the snapshot contains a znode with an invalid path');
    }
    return mayBeSibling && scan.parentEnd - start === parentLength;
  }

  /** Sets `lastParent` to the parent of the scanned path, creating a placeholder if that parent has not arrived yet. */
  private enterParent(bytes: Uint8Array, pathStart: number): void {
    const { parentEnd, parentHash } = this.scan;
    const { arena } = this.state.store;
    let parent = parentEnd === pathStart ? ROOT_ROW : this.indexed().find(bytes, pathStart, parentEnd, parentHash);
    if (parent === 0) {
      this.parentScan.scan(bytes, pathStart, parentEnd, false);
      parent = this.addPlaceholder(arena.store(bytes, pathStart, parentEnd), parentEnd - pathStart, this.parentScan);
    }
    if (parent !== this.lastParent) {
      this.flushParentCounts();
      this.lastParent = parent;
    }
  }

  /**
   * Links the znode as the first child of `lastParent`. The parent's counts are updated later, once for each group of consecutive siblings.
   */
  private linkToParent(row: number): void {
    const { columns } = this.state.store;
    const parent = this.lastParent;
    const newest = columns.get(parent, Field.firstChild);
    const words = columns.words(row);
    const base = columns.base(row);
    words[base + Field.parent] = parent;
    words[base + Field.nextSibling] = newest;
    if (newest !== 0) {
      columns.set(newest, Field.previousSibling, row);
      if (compareCreation(columns, row, newest) < 0) {
        this.unsortedParents.add(parent);
      }
    }
    columns.set(parent, Field.firstChild, row);
    this.newChildren += 1;
    this.newZnodes += 1 + (words[base + Field.descendants] ?? 0);
    this.newBytes += (words[base + Field.dataLength] ?? 0) + columns.getNumber(row, NumberField.dataBelow);
  }

  /**
   * Adds the pending child, descendant and byte counts to `lastParent` and its ancestors. Must be called before any of those znodes is
   * linked to its own parent.
   */
  private flushParentCounts(): void {
    if (this.newChildren === 0) {
      return;
    }
    const { store } = this.state;
    const parent = this.lastParent;
    this.noteCompleteness(parent, -1);
    store.columns.set(parent, LINKED_CHILDREN, store.columns.get(parent, LINKED_CHILDREN) + this.newChildren);
    this.noteCompleteness(parent, 1);
    store.countBelow(parent, this.newZnodes, this.newBytes);
    this.newChildren = 0;
    this.newZnodes = 0;
    this.newBytes = 0;
  }

  /** Adds `change` (1 or -1) to `incompleteParents` if the number of children linked to the znode differs from its recorded child count. */
  private noteCompleteness(row: number, change: number): void {
    const { columns } = this.state.store;
    if (columns.get(row, Field.kind) !== RowKind.placeholder && columns.get(row, LINKED_CHILDREN) !== columns.get(row, Field.childCount)) {
      this.incompleteParents += change;
    }
  }

  private addPlaceholder(pathRef: number, pathLength: number, scan: PathScan): number {
    const { columns } = this.state.store;
    const row = columns.allocate();
    const words = columns.words(row);
    const base = columns.base(row);
    words[base + Field.kind] = RowKind.placeholder;
    words[base + Field.pathRef] = pathRef;
    words[base + Field.pathLength] = pathLength;
    words[base + Field.pathHash] = scan.hash;
    words[base + Field.pathHashSecond] = scan.hashSecond;
    this.placeholders += 1;
    return row;
  }

  /** Links each session's ephemeral znodes in creation order. This is a separate step because a snapshot can list znodes in any order. */
  private linkEphemerals(): void {
    const { store } = this.state;
    const { columns } = store;
    this.ephemerals.sort(
      (a, b) =>
        columns.getNumber(a, NumberField.czxid) - columns.getNumber(b, NumberField.czxid) ||
        columns.get(a, Field.createOrdinal) - columns.get(b, Field.createOrdinal),
    );
    for (const row of this.ephemerals) {
      const session = store.ownerOf(row);
      if (session === undefined) {
        throw new Error(`session ${columns.getNumber(row, NumberField.owner)} owns an ephemeral znode but is not in the snapshot`);
      }
      store.appendEphemeral(row, session);
    }
  }

  private alignedWords(bytes: Uint8Array, start: number, length: number): Int32Array {
    if (length > this.responseWords.length * 4) {
      this.responseWords = new Int32Array(length);
    }
    const target = new Uint8Array(this.responseWords.buffer);
    target.set(bytes.subarray(start, start + length));
    target.fill(0, length, (length + 3) & ~3);
    return this.responseWords;
  }
}

/** Returns true if the `length` bytes at the two offsets are equal. */
function sameBytes({ bytes, view }: RecordReader, one: number, other: number, length: number): boolean {
  let at = 0;
  for (; at + 4 <= length; at += 4) {
    if (view.getInt32(one + at) !== view.getInt32(other + at)) {
      return false;
    }
  }
  for (; at < length; at += 1) {
    if (bytes[one + at] !== bytes[other + at]) {
      return false;
    }
  }
  return true;
}

function expectEqual(label: string, expected: number | string, actual: number | string): void {
  if (expected !== actual) {
    throw new Error(`snapshot verification failed for ${label}: expected ${expected}, got ${actual}`);
  }
}

function readIdentities(reader: RecordReader): readonly string[] {
  const identities: string[] = [];
  for (let count = reader.varint(); count > 0; count -= 1) {
    reader.blob();
    identities.push(readUtf8(reader.bytes, reader.blobStart, reader.blobEnd));
  }
  return identities;
}
