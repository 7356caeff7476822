import { Feature } from '../feature-level';
import { RecordWriter } from '../memory/record-codec';
import { utf8Bytes } from '../memory/utf8';
import { Field, RowKind } from '../memory/znode-columns';
import type { HistoryTail } from '../state/change-history';
import { REQUEST_ID_BYTES, type RequestIdRecord } from '../state/request-ids';
import type { Session, SessionSaver } from '../state/session-table';
import type { TreeState } from '../state/tree-state';
import type { RowSaver } from '../state/znode-store';
import type { SnapshotCursor } from '../types';
import { ItemVerifier } from './item-verifier';
import { RowWriter } from './row-writer';
import { RecordType, snapshotFormatAt } from './snapshot-format';

/**
 * Size of the change history kept in a snapshot, in bytes (about 80,000 changes). This is enough for clients that resume their watches
 * after this replica restarts: those clients were nearly up to date, and replaying the log adds more history. See DESIGN.md, "Snapshots".
 */
export const SNAPSHOT_HISTORY_BYTES = 4 * 1024 * 1024;

/** Copy-on-write records are collected in buffers of about this size. */
const ROW_BUFFER_BYTES = 64 * 1024;

/**
 * Writes a snapshot of the state at one zxid while the state keeps changing.
 *
 * A cursor visits all sessions, then all znodes. An unvisited item is copied once before it is changed or deleted (copy-on-write). Items
 * created after the snapshot began are marked and skipped. History segments are immutable and are simply retained. The header and the
 * last write applied from each replica are small and are encoded immediately.
 *
 * Every item is verified as it is written, and the hashes of all items must add up to the digest. Otherwise `next` throws, and the
 * snapshot never gets its end record.
 */
export class SnapshotWriter implements SnapshotCursor, RowSaver, SessionSaver {
  readonly zxid: number;
  readonly digest: string;

  private readonly verifier: ItemVerifier;
  private readonly header: Uint8Array;
  private readonly history: HistoryTail;
  private historyPosition: number;
  private segmentIndex = 0;
  /** The records of request IDs and of large responses that are still to be written. */
  private readonly requestIds: { readonly type: number; readonly records: Iterator<RequestIdRecord> }[];
  private readonly sessions: IterableIterator<Session>;
  private sessionsPassed = false;
  /** The next znode row to visit. All lower rows have been visited. */
  private rowCursor = 1;
  /** Rows at or above this number were allocated after the snapshot began. */
  private readonly rowLimit: number;

  /**
   * ACLs with an ID below `aclCursor` have been written. ACLs with an ID at or above `aclLimit` were created after the snapshot began.
   * Unreferenced ACLs are retained until the snapshot ends.
   */
  private aclCursor = 1;
  private readonly aclLimit: number;

  private readonly out = new RowWriter(ROW_BUFFER_BYTES);
  private readonly preserved = new RowWriter(ROW_BUFFER_BYTES);
  private readonly sealedPreserved: Uint8Array[] = [];
  private sealedPreservedBytes = 0;
  private phase: 'header' | 'acls' | 'history' | 'requestIds' | 'sessions' | 'rows' | 'done' = 'header';

  /** `number` identifies this snapshot in the marks that it leaves on znodes and sessions. The `ended` callback is called exactly once. */
  constructor(
    private readonly state: TreeState,
    private readonly number: number,
    private readonly ended: () => void,
  ) {
    this.zxid = state.appliedZxid;
    this.digest = state.digest();
    this.verifier = new ItemVerifier(state.store);
    this.verifier.expectSum(state.sum);
    const tail = state.history.tail(SNAPSHOT_HISTORY_BYTES);
    const start = Math.max(tail.start, state.positionAfterPurge);
    this.history = { ...tail, start, firstZxid: Math.max(tail.firstZxid, state.purgeZxid + 1) };
    this.historyPosition = this.history.start;
    this.requestIds = [
      { type: RecordType.requestId, records: state.requestIds.records() },
      { type: RecordType.largeResponse, records: state.largeResponses.records() },
    ];
    this.sessions = state.sessions.values();
    this.rowLimit = state.store.columns.rowLimit;
    this.aclLimit = state.store.acls.limit;
    state.store.acls.pin();
    this.header = this.encodeHeader();
  }

  get preservedBytes(): number {
    return this.sealedPreservedBytes + this.preserved.length;
  }

  next(maxBytes: number): Uint8Array | null {
    if (this.phase === 'done') {
      return null;
    }
    this.verifier.throwIfCorrupted();
    if (this.phase === 'header') {
      this.phase = 'acls';
      return this.header;
    }
    if (this.phase === 'acls') {
      this.writeAcls(maxBytes);
      if (this.out.length > 0) {
        return this.out.take();
      }
    }
    const sealed = this.takeSealed();
    if (sealed !== null) {
      return sealed;
    }
    if (this.phase === 'history') {
      this.writeHistory(maxBytes);
    }
    if (this.phase === 'requestIds') {
      this.writeRequestIds(maxBytes);
    }
    if (this.phase === 'sessions') {
      this.writeSessions(maxBytes);
    }
    if (this.phase === 'rows') {
      this.writeRows(maxBytes);
    }
    if (this.phase === 'rows' && this.rowCursor === this.rowLimit) {
      this.writeEnd();
    }
    return this.out.take();
  }

  release(): void {
    if (this.phase !== 'done') {
      this.finish();
    }
  }

  beforeRowChange(row: number): void {
    if (row < this.rowCursor || row >= this.rowLimit) {
      return;
    }
    const { columns } = this.state.store;
    if (columns.get(row, Field.snapshotMark) !== this.number) {
      columns.set(row, Field.snapshotMark, this.number);
      this.writeRow(this.preserved, row);
      this.sealPreserved();
    }
  }

  rowCreated(row: number): void {
    this.state.store.columns.set(row, Field.snapshotMark, this.number);
  }

  beforeSessionChange(session: Session): void {
    if (this.sessionsPassed || session.id > this.zxid || session.snapshotMark === this.number) {
      return;
    }
    session.snapshotMark = this.number;
    this.verifier.session(session);
    writeSession(this.preserved, session);
    this.sealPreserved();
  }

  sessionOpened(session: Session): void {
    session.snapshotMark = this.number;
  }

  private takeSealed(): Uint8Array | null {
    const sealed = this.sealedPreserved.shift();
    if (sealed === undefined) {
      return null;
    }
    this.sealedPreservedBytes -= sealed.length;
    return sealed;
  }

  private sealPreserved(): void {
    if (this.preserved.length >= ROW_BUFFER_BYTES) {
      const sealed = this.preserved.take();
      this.sealedPreserved.push(sealed);
      this.sealedPreservedBytes += sealed.length;
    }
  }

  /**
   * Writes the ACLs before any record that refers to them, so that the loader has to hash each znode only once. Copy-on-write records are
   * held back until all ACLs have been written.
   */
  private writeAcls(maxBytes: number): void {
    const { acls } = this.state.store;
    const out = this.out;
    while (this.aclCursor < this.aclLimit && out.length < maxBytes) {
      const acl = this.aclCursor;
      if (acls.has(acl)) {
        this.verifier.acl(acl);
        out.byte(RecordType.acl);
        out.varint(acl);
        acls.bytes(acl, (bytes, start, end) => out.blob(bytes, start, end));
      }
      this.aclCursor += 1;
    }
    if (this.aclCursor === this.aclLimit) {
      this.phase = 'history';
    }
  }

  private writeHistory(maxBytes: number): void {
    const out = this.out;
    while (this.historyPosition < this.history.end && out.length < maxBytes) {
      const segment = this.history.segments[this.segmentIndex];
      if (segment === undefined) {
        throw new Error(`history position ${this.historyPosition} has no segment`);
      }
      const index = this.historyPosition - segment.firstPosition;
      if (index >= segment.count) {
        this.segmentIndex += 1;
        continue;
      }
      out.byte(RecordType.history);
      out.varint(segment.zxids[index] ?? 0);
      out.varint(segment.ordinals[index] ?? 0);
      out.byte(segment.kinds[index] ?? 0);
      out.varint(segment.parts[index] ?? 0);
      out.varint(segment.aclRefs[index] ?? 0);
      out.varint(segment.parentAclRefs[index] ?? 0);
      out.blob(segment.paths, segment.pathStart(index), segment.pathEnd(index));
      this.historyPosition += 1;
    }
    if (this.historyPosition === this.history.end) {
      this.phase = 'requestIds';
    }
  }

  private writeRequestIds(maxBytes: number): void {
    const out = this.out;
    while (out.length < maxBytes) {
      const [table] = this.requestIds;
      if (table === undefined) {
        this.phase = 'sessions';
        return;
      }
      const next = table.records.next();
      if (next.done === true) {
        this.requestIds.shift();
        continue;
      }
      const { segment, index } = next.value;
      this.verifier.requestId(segment, index);
      out.byte(table.type);
      out.varint(segment.timesMs[index] ?? 0);
      out.raw(segment.id(index), REQUEST_ID_BYTES);
      out.int32(segment.operationLow[index] ?? 0);
      out.int32(segment.operationHigh[index] ?? 0);
      out.int32(segment.codes[index] ?? 0);
      const response = segment.answer(index);
      out.blob(response, 0, response.length);
    }
  }

  private writeSessions(maxBytes: number): void {
    while (this.out.length < maxBytes) {
      const next = this.sessions.next();
      if (next.done === true) {
        this.sessionsPassed = true;
        this.phase = 'rows';
        return;
      }
      if (next.value.id <= this.zxid && next.value.snapshotMark !== this.number) {
        next.value.snapshotMark = this.number;
        this.verifier.session(next.value);
        writeSession(this.out, next.value);
      }
    }
  }

  private writeRows(maxBytes: number): void {
    const { columns } = this.state.store;
    while (this.rowCursor < this.rowLimit && this.out.length < maxBytes) {
      const row = this.rowCursor;
      if (columns.get(row, Field.kind) !== RowKind.free && columns.get(row, Field.snapshotMark) !== this.number) {
        this.writeRow(this.out, row);
      }
      this.rowCursor += 1;
    }
  }

  private writeRow(out: RowWriter, row: number): void {
    this.verifier.row(row);
    if (this.verifier.defect === null) out.row(this.state.store, row);
  }

  /**
   * Writes the remaining copy-on-write records and the end record. Only the last, partly filled copy-on-write buffer remains to be written:
   * earlier calls to `next` returned all the full buffers, and no buffer can be added during this call.
   */
  private writeEnd(): void {
    this.verifier.throwUnlessComplete();
    this.out.raw(this.preserved.bytes, this.preserved.length);
    this.out.byte(RecordType.end);
    this.finish();
  }

  private finish(): void {
    this.phase = 'done';
    this.sealedPreserved.length = 0;
    this.sealedPreservedBytes = 0;
    this.preserved.length = 0;
    this.state.store.acls.unpin();
    this.ended();
  }

  private encodeHeader(): Uint8Array {
    const { state } = this;
    const out = new RecordWriter(1024);
    out.byte(RecordType.header);
    out.varint(snapshotFormatAt(state.featureLevel));
    out.varint(this.zxid);
    out.varint(state.timeMs);
    out.varint(state.featureLevel);
    out.varint(state.store.znodeCount);
    out.varint(state.sessions.size);
    if (state.featureLevel >= Feature.clusterId) {
      const clusterId = utf8Bytes(state.clusterId);
      out.blob(clusterId, 0, clusterId.length);
    }
    if (state.featureLevel >= Feature.purge) out.varint(state.purgeZxid);
    out.varint(this.historyPosition);
    out.varint(this.history.end);
    out.varint(this.history.firstZxid);
    let origins = 0;
    state.origins.forEach(() => {
      origins += 1;
    });
    out.varint(origins);
    state.origins.forEach((replica, epoch, number) => {
      out.varint(replica);
      out.varint(epoch);
      out.varint(number);
    });
    // The number of digest checkpoints.
    out.varint(0);
    if (state.featureLevel >= Feature.clockOffset) state.store.reapable.clockOffsets.write(out);
    if (state.featureLevel >= Feature.zookeeperImport) state.imports.write(out);
    if (state.featureLevel >= Feature.forgottenRequestIds) out.varint(state.requestIds.replicatedForgottenZxid);
    if (state.featureLevel >= Feature.sequenceFloor) out.varint(state.store.sequenceFloor);
    if (state.featureLevel >= Feature.zookeeperExport) out.varint(state.imports.lastSourceZxid);
    if (state.featureLevel >= Feature.stripedHash) out.varint(state.store.stripedHashZxid);
    if (state.featureLevel >= Feature.recipeZnodes) out.varint(state.store.recipeZnodesZxid);
    return out.take();
  }
}

function writeSession(out: RecordWriter, session: Session): void {
  out.byte(RecordType.session);
  out.varint(session.id);
  out.varint(session.timeoutMs);
  out.varint(session.generation);
  out.varint(session.lastSequence);
  out.blob(session.secretHash, 0, session.secretHash.length);
  for (const identities of [session.connectionIdentities, session.addedIdentities]) {
    out.varint(identities.length);
    for (const identity of identities) {
      const bytes = utf8Bytes(identity);
      out.blob(bytes, 0, bytes.length);
    }
  }
  const { answers } = session;
  out.varint(answers.firstSequence);
  out.varint(answers.count);
  for (let i = 0; i < answers.count; i += 1) {
    answers.find(answers.firstSequence + i);
    out.int32(answers.foundCode);
    const bytes = answers.foundBytes;
    out.blob(bytes, 0, bytes.length);
  }
}
