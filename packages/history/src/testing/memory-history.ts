import type { Block, LogPosition } from '@grove/raft';
import { blockCodec, bodyOf, encodeLevel, endOf, LOG_ORIGIN } from '@grove/storage';
import { FEATURE_LEVEL_NEWEST, readUtf8, Tree, type ChangeColumns, type Outcome } from '@grove/tree';
import {
  BlockBodyReader,
  EntryGroupBuilder,
  EntryKind,
  encodeBlockBody,
  encodeMessage,
  encodeOperation,
  type HistoryPoint,
  type Operation,
} from '@grove/wire';
import type { HistoryQueries, QueryContext } from '../history-queries';
import type { BaseSnapshot, ChangeBatch, HistorySource } from '../history-source';
import { historyQueries } from '../query/queries';

export interface TestEntry {
  readonly kind: number;
  readonly payload: Uint8Array;
  readonly sessionId?: number;
  readonly caller?: readonly string[];
}

export const SUPERUSER: readonly string[] = ['super:'];
const SNAPSHOT_CHUNK_BYTES = 64 * 1024;

export async function collect<Item>(responses: AsyncIterable<Item>): Promise<Item[]> {
  const all: Item[] = [];
  for await (const response of responses) all.push(response);
  return all;
}

/** A real tree with its log, change records and snapshots in memory. */
export class MemoryHistory {
  readonly tree = new Tree({ maxDataBytes: 1 << 20, maxMultiParts: 10_000, historyMaxBytes: 1 << 22, valueHistoryMaxBytes: 1 << 24 });
  readonly blocks: Block[] = [];
  /** What queries have read. */
  readonly reads = { bases: 0, blocks: 0 };
  /** The encoded response to the last entry. */
  answer: Uint8Array = new Uint8Array(0);
  timeMs = 1_700_000_000_000;
  private position: LogPosition = LOG_ORIGIN;
  private readonly times: number[] = [];
  private readonly batches: ChangeBatch[] = [];
  private readonly bases: BaseSnapshot[] = [];
  private readonly literals = new Map<string, Uint8Array>();
  private readonly identities = new Map<number, readonly string[]>();
  private entries = 0;

  constructor(level: number = FEATURE_LEVEL_NEWEST) {
    this.push(blockCodec.seal(this.position, 1, 'level', 1, encodeLevel(level)));
    this.tree.applyLevel(1, level);
    this.tree.history.setReader({
      read: (columns, start, end, aclOf) => this.batches.push(this.batchOf(columns, start, end, aclOf)),
      onSystemData: () => undefined,
      onCleared: () => undefined,
    });
    this.snapshot();
  }

  get zxid(): number {
    return this.tree.appliedZxid;
  }

  raiseFeatureLevel(level: number): void {
    this.push(blockCodec.seal(this.position, 1, 'level', 1, encodeLevel(level)));
    this.tree.applyLevel(this.zxid + 1, level);
  }

  /** Applies one block, and returns the error code of each entry. */
  append(entries: readonly TestEntry[]): number[] {
    const group = new EntryGroupBuilder();
    for (const { payload, ...fields } of entries) {
      group.add(
        { sessionId: 0, generation: 0, sequence: 0, acknowledgedSequence: 0, refusalCode: 0, ...fields },
        payload,
        0,
        payload.length,
      );
    }
    this.timeMs += 10;
    const body = encodeBlockBody(this.timeMs, [group.take(1, 1, this.entries + 1)]);
    this.entries += entries.length;
    const block = blockCodec.seal(this.position, 1, 'entries', entries.length, body);
    this.push(block);
    const reader = new BlockBodyReader(bodyOf(block), entries.length);
    const outcome: Outcome = { disposition: 'applied', code: 0, answer: new Uint8Array(0), repeated: false };
    const codes: number[] = [];
    while (reader.next()) {
      const { history } = this.tree;
      const from = history.nextPosition;
      this.tree.apply(this.zxid + 1, this.timeMs, reader.origin, reader.entry, outcome);
      codes.push(outcome.code);
      this.answer = outcome.answer.slice();
      for (let at = from; at < history.nextPosition; at += 1) {
        const { path } = history.at(at);
        const value = path.startsWith('/zookeeper/quota/') ? this.tree.currentValue(path) : null;
        if (value !== null) this.literals.set(`${this.zxid} ${path}`, value.data);
      }
    }
    return codes;
  }

  /** Applies a write that must succeed, and returns its zxid. */
  write(operation: Operation, caller = SUPERUSER, sessionId = 0): number {
    const [code] = this.append([{ kind: EntryKind.command, payload: encodeOperation(operation), caller, sessionId }]);
    if (code !== 0) throw new Error(`${operation.type} failed with code ${code}`);
    return this.zxid;
  }

  openSession(identities: readonly string[]): number {
    this.append([
      {
        kind: EntryKind.sessionOpen,
        payload: encodeMessage('peer.SessionOpened', { timeoutMs: 10_000, secretHash: new Uint8Array(32), identities }),
      },
    ]);
    this.identities.set(this.zxid, identities);
    return this.zxid;
  }

  /** Ends the current batch of change records. */
  endBatch(): void {
    this.tree.history.drain();
  }

  snapshot(chunkBytes = SNAPSHOT_CHUNK_BYTES): void {
    const cursor = this.tree.beginSnapshot();
    const chunks: Uint8Array[] = [];
    for (let chunk = cursor.next(chunkBytes); chunk !== null; chunk = cursor.next(chunkBytes)) chunks.push(chunk);
    this.bases.push({
      zxid: cursor.zxid,
      chunks: () => {
        this.reads.bases += 1;
        return transient(chunks);
      },
    });
  }

  /** Drops the history before the newest snapshot. */
  compact(): void {
    this.bases.splice(0, this.bases.length - 1);
  }

  context(identities = SUPERUSER, memoryMaxBytes = 512 << 20): QueryContext {
    const policy = this.tree.callers.policy === null ? null : (this.tree.currentValue('/zookeeper/access')?.data ?? null);
    return { nowZxid: this.zxid, identities, policy, memoryMaxBytes, recipeZnodesZxid: this.tree.recipeZnodesZxid };
  }

  get queries(): HistoryQueries {
    return historyQueries(this.source());
  }

  source(): HistorySource {
    this.endBatch();
    const first = this.pointAt(this.bases[0]?.zxid ?? 0);
    const { blocks, batches, times, reads } = this;
    return {
      changes: {
        ranges: [{ first, last: this.pointAt(this.zxid) }],
        baseAt: (zxid) => found(this.bases.filter((base) => base.zxid <= zxid).at(-1)),
        batches: async function* (after, upTo, order) {
          const selected = batches.filter(({ zxids, count }) => (zxids[count - 1] ?? 0) > after && (zxids[0] ?? 0) <= upTo);
          for (const batch of order === 'oldestFirst' ? selected : selected.reverse()) yield await Promise.resolve(batch);
        },
        zxidAt: (timeMs) =>
          Promise.resolve(timeMs < first.timeMs ? null : found(blocks.filter((_, at) => (times[at] ?? 0) <= timeMs).at(-1)).lastIndex),
        timeAt: (zxid) => Promise.resolve(this.pointAt(zxid).timeMs),
        blockOf: (zxid) => Promise.resolve(found(blocks[this.blockIndexOf(zxid)])),
        close: () => Promise.resolve(),
      },
      blocks: {
        block: ({ firstIndex }) => {
          reads.blocks += 1;
          return Promise.resolve(found(blocks[this.blockIndexOf(firstIndex)]));
        },
        close: () => Promise.resolve(),
      },
    };
  }

  private push(block: Block): void {
    this.blocks.push(block);
    this.times.push(this.timeMs);
    this.position = endOf(block);
  }

  private pointAt(zxid: number): HistoryPoint {
    return { zxid, timeMs: this.times[this.blockIndexOf(zxid)] ?? 0 };
  }

  private blockIndexOf(zxid: number): number {
    let low = 0;
    for (let high = this.blocks.length; low < high;) {
      const middle = (low + high) >> 1;
      if ((this.blocks[middle]?.lastIndex ?? 0) < zxid) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  private batchOf(columns: ChangeColumns, start: number, end: number, aclOf: (id: number) => Uint8Array): ChangeBatch {
    const offset = columns.pathEnds[start - 1] ?? 0;
    const zxids = columns.zxids.slice(start, end);
    const acls = columns.aclRefs.slice(start, end);
    const parentAcls = columns.parentAclRefs.slice(start, end);
    const pathEnds = columns.pathEnds.slice(start, end).map((pathEnd) => pathEnd - offset);
    const paths = columns.paths.slice(offset, columns.pathEnds[end - 1]);
    const encodedAcls = new Map([...new Set([...acls, ...parentAcls])].filter((id) => id !== 0).map((id) => [id, aclOf(id)]));
    return {
      count: end - start,
      zxids,
      ordinals: columns.ordinals.slice(start, end),
      kinds: columns.kinds.slice(start, end),
      parts: columns.parts.slice(start, end),
      acls,
      parentAcls,
      pathEnds,
      paths,
      aclOf: (id) => found(encodedAcls.get(id)),
      timeOf: (zxid) => this.pointAt(zxid).timeMs,
      literalData: (at) =>
        this.literals.size === 0
          ? null
          : (this.literals.get(`${zxids[at]} ${readUtf8(paths, pathEnds[at - 1] ?? 0, pathEnds[at] ?? 0)}`) ?? null),
      identitiesOf: (sessionId) => this.identities.get(sessionId) ?? null,
    };
  }
}

/** Yields each chunk in a buffer that is overwritten afterwards, as a source may do. */
async function* transient(chunks: readonly Uint8Array[]): AsyncIterable<Uint8Array> {
  for (const chunk of chunks) {
    const copy = Buffer.from(chunk);
    yield await Promise.resolve(copy);
    copy.fill(0xee);
  }
}

function found<Value>(value: Value | undefined): Value {
  if (value === undefined) throw new Error('the query asked for something that the history does not contain');
  return value;
}
