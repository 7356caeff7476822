import type { RecordedChanges } from '@grove/engine';
import type { ChangeBatch } from '../history-source';
import { FrameType, encodeFrame, fieldsOf, frameAt, frameBytes, type Frame } from './frame';

/** A change file is a sequence of batch frames. A summary frame ends the file, unless it is being written or a crash interrupted it. */

/** Describes the blocks in (after, last]. */
export interface Span {
  readonly after: number;
  readonly last: number;
  /** The chain value of the last block, and the tree's time after it. */
  readonly chain: number;
  readonly timeMs: number;
  /** The lowest time of any block, or Infinity if no block has a time. A new cluster has no time until its first write. */
  readonly minTimeMs: number;
  readonly count: number;
  readonly logBytes: number;
}

const SPAN_FIELDS = ['after', 'last', 'chain', 'timeMs', 'minTimeMs', 'count', 'logBytes'] as const;
/** Bit `n` of `sparseMask` is set if the `n`th sparse column is stored. A column that is all zeros is omitted. */
const BATCH_FIELDS = [...SPAN_FIELDS, 'blocks', 'pathBytes', 'tableBytes', 'sparseMask'] as const;
export const SUMMARY_BYTES = frameBytes(SPAN_FIELDS.length);

/** The parts of a batch that are small and rarely read, stored as JSON. Bytes are in base64. */
interface Tables {
  readonly acls: readonly string[];
  readonly literals: Readonly<Record<number, string>>;
  readonly sessions: readonly (readonly [sessionId: number, fromZxid: number, identities: readonly string[]])[];
}

export function joinSpans(earlier: Span, later: Span): Span {
  return {
    after: earlier.after,
    last: later.last,
    chain: later.chain,
    timeMs: later.timeMs,
    minTimeMs: Math.min(earlier.minTimeMs, later.minTimeMs),
    count: earlier.count + later.count,
    logBytes: earlier.logBytes + later.logBytes,
  };
}

export function encodeSummary(span: Span): Uint8Array {
  return encodeFrame(
    FrameType.summary,
    SPAN_FIELDS.map((name) => span[name]),
  );
}

/** Returns null unless `bytes` is an intact summary frame. */
export function decodeSummary(bytes: Uint8Array): Span | null {
  const frame = frameAt(bytes, 0);
  return frame?.type === FrameType.summary ? fieldsOf(frame, SPAN_FIELDS) : null;
}

function isAllZero(column: Int32Array): boolean {
  let bits = 0;
  for (let i = 0; i < column.length; i += 1) bits |= column[i] ?? 0;
  return bits === 0;
}

export function encodeBatch(changes: RecordedChanges): { readonly span: Span; readonly frame: Uint8Array } {
  const { after, count, columns, blocks, logBytes } = changes;
  const span: Span = {
    after,
    last: blocks.lastIndexes.at(-1) ?? after,
    chain: blocks.chains.at(-1) ?? 0,
    timeMs: blocks.timesMs.at(-1) ?? 0,
    minTimeMs: blocks.timesMs.reduce((min, timeMs) => (timeMs !== 0 && timeMs < min ? timeMs : min), Infinity),
    count,
    logBytes,
  };
  const tables: Tables = {
    acls: changes.acls.map((acl) => acl.toBase64()),
    literals: Object.fromEntries([...changes.literals].map(([index, data]) => [index, data.toBase64()])),
    sessions: changes.sessions.map(({ sessionId, fromZxid, identities }) => [sessionId, fromZxid, identities]),
  };
  const tableText = Buffer.from(JSON.stringify(tables));
  const paths = columns.paths.subarray(0, count === 0 ? 0 : columns.pathEnds[count - 1]);
  const sparse = [columns.ordinals, columns.parts, columns.aclRefs, columns.parentAclRefs].map((column) => column.subarray(0, count));
  const sparseMask = sparse.reduce((mask, column, n) => (isAllZero(column) ? mask : mask | (1 << n)), 0);
  // Wider elements come first, which keeps every column aligned.
  const parts: ArrayBufferView[] = [
    columns.zxids.subarray(0, count),
    new Float64Array(blocks.lastIndexes),
    new Float64Array(blocks.timesMs),
    new Uint32Array(blocks.chains),
    columns.pathEnds.subarray(0, count),
    ...sparse.filter((_, n) => (sparseMask & (1 << n)) !== 0),
    columns.kinds.subarray(0, count),
    paths,
    tableText,
  ];
  const fields = [...SPAN_FIELDS.map((name) => span[name]), blocks.chains.length, paths.length, tableText.length, sparseMask];
  const payloadBytes = parts.reduce((sum, part) => sum + part.byteLength, 0);
  const frame = encodeFrame(FrameType.batch, fields, payloadBytes, (bytes, start) => {
    let offset = start;
    for (const { buffer, byteOffset, byteLength } of parts) {
      bytes.set(new Uint8Array(buffer, byteOffset, byteLength), offset);
      offset += byteLength;
    }
  });
  return { span, frame };
}

/** Returns the index of the first element that is at least `value`, or the length. The elements must be ascending. */
export function firstAtLeast(length: number, elementAt: (index: number) => number, value: number): number {
  let low = 0;
  let high = length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (elementAt(middle) < value) low = middle + 1;
    else high = middle;
  }
  return low;
}

let sharedZeros = new Int32Array(0);

function zeros(count: number): Int32Array {
  if (sharedZeros.length < count) sharedZeros = new Int32Array(2 * count);
  return sharedZeros.subarray(0, count);
}

/** The last zxid, the time and the chain value of each block of a batch. */
export interface BlockTable {
  readonly blockEnds: Float64Array;
  readonly blockTimesMs: Float64Array;
  readonly blockChains: Uint32Array;
}

/** Returns the position of the block that contains a zxid. */
export function blockAt({ blockEnds }: BlockTable, zxid: number): number {
  return firstAtLeast(blockEnds.length, (index) => blockEnds[index] ?? 0, zxid);
}

/** A verified batch frame. The columns are views of the frame. */
export class StoredBatch implements ChangeBatch, BlockTable {
  readonly span: Span;
  readonly bytes: number;
  readonly count: number;
  readonly zxids: Float64Array;
  readonly blockEnds: Float64Array;
  readonly blockTimesMs: Float64Array;
  readonly blockChains: Uint32Array;
  readonly pathEnds: Int32Array;
  readonly ordinals: Int32Array;
  readonly parts: Int32Array;
  readonly acls: Int32Array;
  readonly parentAcls: Int32Array;
  readonly kinds: Uint8Array;
  readonly paths: Uint8Array;
  private readonly tableText: Buffer;
  private parsedTables: Tables | null = null;
  private readonly decodedAcls = new Map<number, Uint8Array>();

  constructor(frame: Frame) {
    const fields = fieldsOf(frame, BATCH_FIELDS);
    const { count, blocks, pathBytes, tableBytes, sparseMask } = fields;
    const { buffer, byteOffset } = frame.bytes;
    let offset = byteOffset + frameBytes(BATCH_FIELDS.length);
    const skip = (bytes: number): number => (offset += bytes) - bytes;
    const sparse = (n: number): Int32Array =>
      (sparseMask & (1 << n)) === 0 ? zeros(count) : new Int32Array(buffer, skip(4 * count), count);
    this.span = fields;
    this.bytes = frame.bytes.length;
    this.count = count;
    this.zxids = new Float64Array(buffer, skip(8 * count), count);
    this.blockEnds = new Float64Array(buffer, skip(8 * blocks), blocks);
    this.blockTimesMs = new Float64Array(buffer, skip(8 * blocks), blocks);
    this.blockChains = new Uint32Array(buffer, skip(4 * blocks), blocks);
    this.pathEnds = new Int32Array(buffer, skip(4 * count), count);
    this.ordinals = sparse(0);
    this.parts = sparse(1);
    this.acls = sparse(2);
    this.parentAcls = sparse(3);
    this.kinds = new Uint8Array(buffer, skip(count), count);
    this.paths = new Uint8Array(buffer, skip(pathBytes), pathBytes);
    this.tableText = Buffer.from(buffer, offset, tableBytes);
  }

  private get tables(): Tables {
    return (this.parsedTables ??= JSON.parse(this.tableText.toString()) as Tables);
  }

  aclOf(id: number): Uint8Array {
    return this.decodedAcls.getOrInsertComputed(id, () => Uint8Array.fromBase64(this.tables.acls[id - 1] ?? ''));
  }

  timeOf(zxid: number): number {
    return this.blockTimesMs[blockAt(this, zxid)] ?? 0;
  }

  literalData(i: number): Uint8Array | null {
    const text = this.tables.literals[i];
    return text === undefined ? null : Uint8Array.fromBase64(text);
  }

  identitiesOf(sessionId: number, zxid: number): readonly string[] | null {
    const { sessions } = this.tables;
    for (let at = firstAtLeast(sessions.length, (index) => sessions[index]?.[1] ?? 0, zxid + 1) - 1; at >= 0; at -= 1) {
      const session = sessions[at];
      if (session?.[0] === sessionId) return session[2];
    }
    return null;
  }
}

/** Returns the batches of a change file that follow `after` without a gap, up to the first frame that is not an intact batch. */
export function decodeBatches(file: Uint8Array, after: number, isVerified = false): StoredBatch[] {
  const batches: StoredBatch[] = [];
  let offset = 0;
  for (let frame = frameAt(file, 0, isVerified); frame?.type === FrameType.batch; frame = frameAt(file, offset, isVerified)) {
    const batch = new StoredBatch(frame);
    if (batch.span.after !== (batches.at(-1)?.span.last ?? after)) break;
    batches.push(batch);
    offset += batch.bytes;
  }
  return batches;
}
