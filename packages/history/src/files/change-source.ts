import { openChunk } from '@grove/storage';
import { ErrorCode, type HistoryRange } from '@grove/wire';
import { HistoryError } from '../history-error';
import type { BaseSnapshot, BlockReference, ChangeBatch, ChangeSource } from '../history-source';
import { BASE_HEADER_BYTES, CHUNK_PREFIX_BYTES, decodeBaseHeader, decodeChunkPrefix } from './base-file';
import { rangeOf, readCatalog, type BaseFile, type ChangeFile, type Run } from './catalog';
import { blockAt, decodeBatches, firstAtLeast, type BlockTable, type Span, type StoredBatch } from './change-file';
import { readRange, withFile } from './file-access';
import { diskOf, type HistoryDisk } from './history-disk';

/** Size of the block tables that are kept for lookups of single zxids. */
const CACHE_BYTES = 8 * 1024 * 1024;
const TABLE_OVERHEAD_BYTES = 768;

interface ReadableRun extends Run {
  readonly range: HistoryRange;
}

/** The position of a batch in its file. */
interface BatchLocation {
  readonly span: Span;
  readonly offset: number;
  readonly bytes: number;
}

/** Opens a view of the history as it is now. The writer may be another process. */
export async function openChangeSource(directory: string | HistoryDisk): Promise<ChangeSource> {
  const disk = diskOf(directory);
  const runs = (await readCatalog(disk)).runs.flatMap((run) => {
    const range = rangeOf(run);
    return range === null ? [] : [{ ...run, range }];
  });
  return new FileChangeSource(disk, runs);
}

function deleted(name: string): HistoryError {
  return new HistoryError(ErrorCode.COMPACTED, `the history file ${name} was deleted during the query; choose a later moment`);
}

function corrupted(name: string): HistoryError {
  return new HistoryError(ErrorCode.COMPACTED, `the history file ${name} is corrupted; query another replica`);
}

function notRetained(zxid: number): HistoryError {
  return new HistoryError(ErrorCode.COMPACTED, `this replica does not retain zxid ${zxid}; query another replica`);
}

function tableBytes({ blockEnds, blockTimesMs, blockChains }: BlockTable): number {
  return TABLE_OVERHEAD_BYTES + blockEnds.byteLength + blockTimesMs.byteLength + blockChains.byteLength;
}

function containing<Item extends { readonly span: Span }>(items: readonly Item[], zxid: number): Item {
  const item = items[firstAtLeast(items.length, (index) => items[index]?.span.last ?? 0, zxid)];
  if (item === undefined || item.span.after >= zxid) throw notRetained(zxid);
  return item;
}

class FileChangeSource implements ChangeSource {
  readonly ranges: readonly HistoryRange[];
  private readonly locations = new Map<ChangeFile, readonly BatchLocation[]>();
  /** Oldest first. */
  private readonly cache = new Map<BatchLocation, BlockTable>();
  private cachedBytes = 0;

  constructor(
    private readonly disk: HistoryDisk,
    private readonly runs: readonly ReadableRun[],
  ) {
    this.ranges = runs.map(({ range }) => range);
  }

  baseAt(zxid: number): BaseSnapshot {
    const base = this.runOf(zxid)
      .bases.filter((candidate) => candidate.zxid <= zxid)
      .at(-1);
    if (base === undefined) throw notRetained(zxid);
    return { zxid: base.zxid, chunks: () => this.chunksOf(base) };
  }

  async *batches(after: number, upTo: number, order: 'oldestFirst' | 'newestFirst'): AsyncIterable<ChangeBatch> {
    if (upTo <= after) return;
    const run = this.runOf(upTo);
    if (after < run.range.first.zxid) throw notRetained(after);
    const select = <Item extends { readonly span: Span }>(items: readonly Item[]): Item[] => {
      const selected = items.filter(({ span }) => span.last > after && span.after < upTo && span.count > 0);
      return order === 'oldestFirst' ? selected : selected.reverse();
    };
    const files = select(run.files);
    const { buffer } = Buffer.allocUnsafeSlow(files.reduce((max, { bytes }) => Math.max(max, bytes), 0));
    for (const file of files) yield* select(await this.readBatches(file, buffer));
  }

  async zxidAt(timeMs: number): Promise<number | null> {
    for (const run of this.runs.toReversed()) {
      const zxid = await this.lastBlockEndAt(run, timeMs);
      if (zxid !== null) return zxid;
      if (run.range.first.timeMs <= timeMs) return this.lastUntimedZxid(run.range);
    }
    return null;
  }

  /** The blocks before a new cluster's first write have no timestamp. As in `timeAt`, they have the time of the range's first state. */
  private async lastUntimedZxid({ first, last }: HistoryRange): Promise<number> {
    let { zxid } = first;
    while (zxid < last.zxid) {
      const { blocks } = await this.batchOf(zxid + 1);
      const at = blockAt(blocks, zxid + 1);
      if (blocks.blockTimesMs[at] !== 0) break;
      zxid = blocks.blockEnds[at] ?? last.zxid;
    }
    return zxid;
  }

  /** Returns the end of the last block whose time is at most `timeMs`. Times are not sorted, because the cluster's clock may be corrected. */
  private async lastBlockEndAt(run: ReadableRun, timeMs: number): Promise<number | null> {
    const file = run.files.filter(({ span }) => span.minTimeMs <= timeMs).at(-1);
    const location = file && (await this.locationsOf(file)).filter(({ span }) => span.minTimeMs <= timeMs).at(-1);
    if (file === undefined || location === undefined) return null;
    const { blockEnds, blockTimesMs } = await this.blocksOf(file, location);
    let at = blockEnds.length - 1;
    while (at > 0 && (blockTimesMs[at] ?? 0) > timeMs) at -= 1;
    const zxid = blockEnds[at] ?? 0;
    return zxid >= run.range.first.zxid ? zxid : null;
  }

  async timeAt(zxid: number): Promise<number> {
    const { first } = this.runOf(zxid).range;
    if (zxid === first.zxid) return first.timeMs;
    const { blocks } = await this.batchOf(zxid);
    const timeMs = blocks.blockTimesMs[blockAt(blocks, zxid)] ?? 0;
    return timeMs === 0 ? first.timeMs : timeMs;
  }

  async blockOf(zxid: number): Promise<BlockReference> {
    const { span, blocks } = await this.batchOf(zxid);
    const at = blockAt(blocks, zxid);
    return { firstIndex: (at === 0 ? span.after : (blocks.blockEnds[at - 1] ?? 0)) + 1, chain: blocks.blockChains[at] ?? 0 };
  }

  close(): Promise<void> {
    this.cache.clear();
    return Promise.resolve();
  }

  private runOf(zxid: number): ReadableRun {
    const run = this.runs.find(({ range }) => range.first.zxid <= zxid && zxid <= range.last.zxid);
    if (run === undefined) throw notRetained(zxid);
    return run;
  }

  private async batchOf(zxid: number): Promise<{ readonly span: Span; readonly blocks: BlockTable }> {
    const file = containing(this.runOf(zxid).files, zxid);
    const location = containing(await this.locationsOf(file), zxid);
    return { span: location.span, blocks: await this.blocksOf(file, location) };
  }

  private async locationsOf(file: ChangeFile): Promise<readonly BatchLocation[]> {
    if (!this.locations.has(file)) await this.readBatches(file);
    return this.locations.get(file) ?? [];
  }

  /** Verifies a file only the first time, because a query may scan it repeatedly and its frames never change. */
  private async readBatches(file: ChangeFile, buffer?: ArrayBufferLike): Promise<StoredBatch[]> {
    const { after, last } = file.span;
    const bytes = await this.read(file.name, 0, file.bytes, buffer);
    const batches = decodeBatches(bytes, after, this.locations.has(file)).filter(({ span }) => span.after < last);
    if (batches.at(-1)?.span.last !== last) throw corrupted(file.name);
    if (!this.locations.has(file)) {
      let end = 0;
      const locations = batches.map((batch) => {
        const location = { span: batch.span, bytes: batch.bytes, offset: (end += batch.bytes) - batch.bytes };
        this.keepBlocks(location, batch);
        return location;
      });
      this.locations.set(file, locations);
    }
    return batches;
  }

  private async blocksOf(file: ChangeFile, location: BatchLocation): Promise<BlockTable> {
    const cached = this.cache.get(location);
    if (cached !== undefined) return cached;
    const [batch] = decodeBatches(await this.read(file.name, location.offset, location.bytes), location.span.after);
    if (batch?.span.last !== location.span.last) throw corrupted(file.name);
    this.keepBlocks(location, batch);
    return batch;
  }

  private keepBlocks(location: BatchLocation, batch: BlockTable): void {
    if (this.cache.has(location)) return;
    const { blockEnds, blockTimesMs, blockChains } = batch;
    this.cache.set(location, { blockEnds: blockEnds.slice(), blockTimesMs: blockTimesMs.slice(), blockChains: blockChains.slice() });
    this.cachedBytes += tableBytes(batch);
    for (const [oldest, table] of this.cache) {
      if (this.cachedBytes <= CACHE_BYTES) break;
      this.cache.delete(oldest);
      this.cachedBytes -= tableBytes(table);
    }
  }

  private async read(name: string, offset: number, length: number, buffer?: ArrayBufferLike): Promise<Uint8Array> {
    const bytes = await withFile(this.disk, name, (file) => readRange(file, offset, length, buffer));
    if (bytes === null) throw deleted(name);
    return bytes;
  }

  private async *chunksOf({ name, zxid, chunks, bytes, uptimeMs }: BaseFile): AsyncIterable<Uint8Array> {
    const file = await this.disk.open(name);
    if (file === null) throw deleted(name);
    try {
      const head = await readRange(file, 0, BASE_HEADER_BYTES + CHUNK_PREFIX_BYTES);
      // After a purge, a new base at the same zxid can have the name of the one in the catalog.
      const header = decodeBaseHeader(head);
      if (header !== null && (header.chunks !== chunks || header.uptimeMs !== uptimeMs)) throw deleted(name);
      let length = decodeChunkPrefix(head.slice(BASE_HEADER_BYTES));
      let offset = BASE_HEADER_BYTES + CHUNK_PREFIX_BYTES;
      let buffer = new Uint8Array(0);
      for (let chunk = 0; chunk < chunks; chunk += 1) {
        if (offset + length > bytes) throw corrupted(name);
        // One read fetches the chunk and the prefix of the next chunk.
        const neededBytes = length + CHUNK_PREFIX_BYTES;
        if (buffer.length < neededBytes) buffer = new Uint8Array(Math.ceil(neededBytes * 1.25));
        const bytesRead = await file.read(buffer.subarray(0, neededBytes), offset);
        const opened = openChunk(buffer.subarray(0, Math.min(length, bytesRead)), zxid, chunk);
        if (!opened.ok) throw corrupted(name);
        offset += neededBytes;
        length = decodeChunkPrefix(buffer.slice(length, bytesRead));
        yield opened.payload;
      }
    } finally {
      await file.close();
    }
  }
}
