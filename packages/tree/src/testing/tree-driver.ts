import {
  ByteReader,
  EntryKind,
  decodeResult,
  encodeMessage,
  encodeOperation,
  operationTypeOf,
  type Operation,
  type OperationResult,
} from '@grove/wire';
import { SnapshotLoader } from '../snapshot-loader';
import { Tree } from '../tree';
import type {
  ChangeRecord,
  Disposition,
  EntryView,
  Origin,
  Outcome,
  ReadCaller,
  ReadOutcome,
  ReapableZnode,
  SnapshotCursor,
  TreeOptions,
} from '../types';

/** Limits that are small enough for tests to reach. */
export const TEST_LIMITS: TreeOptions = { maxDataBytes: 1000, maxMultiParts: 20, historyMaxBytes: 1 << 20 };

export interface DecodedResponse {
  readonly zxid: number;
  readonly code: number;
  readonly message: string;
  readonly result: OperationResult | null;
}

export interface Applied {
  readonly zxid: number;
  readonly disposition: Disposition;
  readonly code: number;
  readonly repeated: boolean;
  /** The decoded response, or null if the response is empty. */
  readonly answer: DecodedResponse | null;
  readonly bytes: Uint8Array;
}

const NO_ORIGIN: Origin = { replica: 0, epoch: 0, number: 0 };

/** Returns a session secret hash made of 32 identical bytes. */
export function secretHashOf(byte: number): Uint8Array {
  return new Uint8Array(32).fill(byte);
}

/** Decodes a response using the wire package. */
export function decodeAnswer(bytes: Uint8Array): DecodedResponse {
  const reader = new ByteReader(bytes, 0, bytes.length);
  let zxid = 0;
  let code = 0;
  let message = '';
  let result: OperationResult | null = null;
  while (reader.next()) {
    const field = reader.key >>> 3;
    if (field === 2) zxid = reader.unsigned();
    else if (field === 3) code = reader.int32();
    else if (field === 4) message = reader.string();
    else {
      const type = operationTypeOf(field);
      if (type === undefined) throw new Error(`unknown result field ${field}`);
      result = decodeResult(type, reader.bytes());
    }
  }
  if (reader.failed) throw new Error('the response is malformed');
  return { zxid, code, message, result };
}

/** A byte array whose `slice` returns a view, like the Buffers that come from the network and from storage. */
class MessageBytes extends Uint8Array {
  override slice(start?: number, end?: number): Uint8Array<ArrayBuffer> {
    return this.subarray(start, end);
  }
}

/** Applies entries to a tree at consecutive zxids and decodes the responses. */
export class TreeDriver {
  zxid: number;
  timeMs = 1_700_000_000_000;
  origin: Origin = NO_ORIGIN;
  /** If true, `origin.number` (the originating replica's entry counter) is incremented for each entry. */
  countOrigin = false;

  constructor(readonly tree: Tree = new Tree(TEST_LIMITS)) {
    this.zxid = tree.appliedZxid;
  }

  entry(kind: number, operation: Uint8Array, fields: Partial<EntryView> = {}): Applied {
    // Place the operation at a nonzero offset in the buffer, as it would be in a real network frame.
    const buffer = new MessageBytes(operation.length + 7);
    buffer.set(operation, 3);
    const entry: EntryView = {
      kind,
      sessionId: 0,
      generation: 0,
      sequence: 0,
      acknowledgedSequence: 0,
      refusalCode: 0,
      requestId: new Uint8Array(0),
      caller: [],
      buffer,
      operationStart: 3,
      operationEnd: 3 + operation.length,
      ...fields,
    };
    const outcome: Outcome = { disposition: 'applied', code: 99, answer: new Uint8Array(1), repeated: true };
    this.zxid += 1;
    this.timeMs += 1;
    if (this.countOrigin) this.origin = { ...this.origin, number: this.origin.number + 1 };
    this.tree.apply(this.zxid, this.timeMs, this.origin, entry, outcome);
    // Overwrite the buffer after the call. If the tree kept a reference to the buffer instead of a copy, the state checksum will reveal it.
    buffer.fill(0xee);
    const bytes = outcome.answer.slice();
    return {
      zxid: this.zxid,
      disposition: outcome.disposition,
      code: outcome.code,
      repeated: outcome.repeated,
      answer: bytes.length === 0 ? null : decodeAnswer(bytes),
      bytes,
    };
  }

  write(operation: Operation, fields: Partial<EntryView> = {}): Applied {
    return this.entry(EntryKind.command, encodeOperation(operation), fields);
  }

  create(path: string, more: Partial<Extract<Operation, { type: 'create' }>> = {}, fields: Partial<EntryView> = {}): Applied {
    return this.write({ type: 'create', path, data: new Uint8Array(0), kind: 'persistent', sequential: false, ...more }, fields);
  }

  /** Opens a session and returns its ID. */
  open(secret = 1, timeoutMs = 10_000, identities: readonly string[] = []): number {
    return this.entry(
      EntryKind.sessionOpen,
      encodeMessage('peer.SessionOpened', { timeoutMs, secretHash: secretHashOf(secret), identities }),
    ).zxid;
  }

  attach(sessionId: number, secret = 1, identities: readonly string[] = [], superuser?: string, generation = 0): Applied {
    const payload = {
      sessionId,
      secretHash: secretHashOf(secret),
      identities,
      generation,
      ...(superuser === undefined ? {} : { superuser }),
    };
    return this.entry(EntryKind.sessionAttach, encodeMessage('peer.SessionAttached', payload));
  }

  authenticate(sessionId: number, ...identities: string[]): Applied {
    return this.entry(EntryKind.sessionAuth, encodeMessage('peer.SessionAuthenticated', { identities }), { sessionId });
  }

  expire(...sessionIds: number[]): Applied {
    return this.expireAsOf(
      sessionIds,
      sessionIds.map((id) => this.tree.session(id)?.generation ?? 0),
    );
  }

  /** Expires sessions as if the leader had decided to expire them when they had the given generations. */
  expireAsOf(sessionIds: readonly number[], generations: readonly number[]): Applied {
    return this.entry(EntryKind.sessionExpire, encodeMessage('peer.SessionsExpired', { sessionIds, generations }));
  }

  reap(seen: readonly ReapableZnode[]): Applied {
    return this.entry(EntryKind.reap, encodeMessage('peer.ZnodesReaped', { znodes: seen }));
  }

  /** Runs a complete scan and returns all expired znodes. */
  reapable(max = 1000): ReapableZnode[] {
    const found: ReapableZnode[] = [];
    do found.push(...this.tree.reapable(this.timeMs, max));
    while (this.tree.reapPassPending);
    return found;
  }

  raiseFeatureLevel(level: number): Applied {
    return this.entry(EntryKind.feature, encodeMessage('peer.FeatureLevelRaised', { level }));
  }

  read(operation: Operation, caller?: ReadCaller): DecodedResponse & Pick<ReadOutcome, 'rows' | 'watch'> {
    const bytes = encodeOperation(operation);
    const out: ReadOutcome = { code: 99, answer: new Uint8Array(0), rows: 0, watch: null };
    this.tree.read(bytes, 0, bytes.length, out, caller);
    const response = decodeAnswer(out.answer);
    if (response.code !== out.code) throw new Error(`the outcome has code ${out.code}, but the response has code ${response.code}`);
    return { ...response, rows: out.rows, watch: out.watch };
  }

  /** Returns all records in the history. */
  records(): ChangeRecord[] {
    const { history } = this.tree;
    const records: ChangeRecord[] = [];
    for (let position = history.oldestPosition; position < history.nextPosition; position += 1) records.push(history.at(position));
    return records;
  }

  /** Like `records`, without the ACLs. */
  changes(): Omit<ChangeRecord, 'acl' | 'parentAcl'>[] {
    return this.records().map(({ zxid, ordinal, kind, path }) => ({ zxid, ordinal, kind, path }));
  }
}

/** Reads the remaining chunks of a snapshot and loads it into a new tree. */
export function loadSnapshot(cursor: SnapshotCursor, first: readonly Uint8Array[] = [], limits = TEST_LIMITS, chunkBytes = 500): Tree {
  const loader = new SnapshotLoader(limits);
  first.forEach((chunk) => loader.add(chunk));
  for (let chunk = cursor.next(chunkBytes); chunk !== null; chunk = cursor.next(chunkBytes)) {
    if (chunk.length === 0) throw new Error('the snapshot produced an empty chunk');
    // Simulate a disk buffer that is reused after the call.
    const stored = new MessageBytes(chunk);
    loader.add(stored);
    stored.fill(0xee);
  }
  return loader.finish(cursor.zxid, cursor.digest);
}
