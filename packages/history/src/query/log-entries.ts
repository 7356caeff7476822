import type { Block } from '@grove/raft';
import { bodyOf } from '@grove/storage';
import { BlockBodyReader, EntryKind, ErrorCode, OperationField, OperationReader, type EntryView, type OperationView } from '@grove/wire';
import type { HistorySource } from '../history-source';
import type { QueryBudget } from './query-budget';
import { inconsistentHistory } from './query-errors';

/** The share of a query's memory for kept entries, and the memory that one takes besides its operation. */
const KEPT_SHARE = 1 / 32;
const KEPT_ENTRY_BYTES = 512;

/** Reads log entries by zxid. It holds one block at a time, so callers should read in zxid order, in either direction. */
export class LogEntries {
  private block: Block | null = null;
  /** Null if the block is not a block of entries. */
  private reader: BlockBodyReader | null = null;
  /** The number of entries that the reader has decoded. */
  private decoded = 0;
  /** Decoded entries by position. Most blocks are read for one entry, so only the requested ones are stored until a caller goes back. */
  private readonly entries = new Map<number, EntryView>();
  private storesAll = false;
  private readonly decoder = new OperationReader();
  private decodedEntry: EntryView | null = null;
  private readonly kept = new Map<number, EntryView>();
  private keptBytes = 0;

  constructor(
    private readonly source: HistorySource,
    private readonly budget: QueryBudget,
  ) {}

  /** Returns true if `entryAt` can return the entry without a call to `load`. */
  has(zxid: number): boolean {
    const { block } = this;
    return (block !== null && zxid >= block.firstIndex && zxid <= block.lastIndex) || this.kept.has(zxid);
  }

  /** Keeps a copy of a loaded entry if there is memory for it, so that reading it again does not load its block. */
  keep(zxid: number): void {
    const entry = this.kept.has(zxid) ? null : this.entryAt(zxid);
    if (entry === null) return;
    const { buffer, operationStart, operationEnd, caller } = entry;
    const bytes = caller.reduce((sum, identity) => sum + identity.length, KEPT_ENTRY_BYTES + operationEnd - operationStart);
    if (this.keptBytes + bytes > this.budget.maxBytes * KEPT_SHARE) return;
    this.keptBytes += bytes;
    this.budget.charge(bytes);
    const operation = new Uint8Array(buffer.subarray(operationStart, operationEnd));
    const requestId = new Uint8Array(entry.requestId);
    this.kept.set(zxid, { ...entry, requestId, buffer: operation, operationStart: 0, operationEnd: operation.length });
  }

  /** Loads the block that contains a zxid. This invalidates the bytes of earlier entries. */
  async load(zxid: number): Promise<void> {
    await this.budget.pause();
    this.block = await this.source.blocks.block(await this.source.changes.blockOf(zxid));
    this.entries.clear();
    this.rewind(this.block, false);
    if (!this.has(zxid)) throw inconsistentHistory(`the log block recorded for zxid ${zxid} does not contain it`);
  }

  /** Returns an entry of the loaded block, or null if the block has no entries, as for a membership change. */
  entryAt(zxid: number): EntryView | null {
    const kept = this.kept.get(zxid);
    if (kept !== undefined) return kept;
    const { block, entries } = this;
    if (block === null) return null;
    const index = zxid - block.firstIndex;
    if (index < this.decoded && !entries.has(index)) this.rewind(block, true);
    for (const { reader } = this; this.decoded <= index && reader?.next() === true; this.decoded += 1) {
      if (this.storesAll || this.decoded === index) entries.set(this.decoded, { ...reader.entry });
    }
    return entries.get(index) ?? null;
  }

  private rewind(block: Block, storesAll: boolean): void {
    this.reader = block.type === 'entries' ? new BlockBodyReader(bodyOf(block), block.lastIndex - block.firstIndex + 1) : null;
    this.decoded = 0;
    this.storesAll = storesAll;
  }

  /** Returns the write at a zxid of the loaded block, and its operation or one part of its multi. Valid until the next call. */
  writeAt(zxid: number, part: number): { readonly entry: EntryView; readonly operation: OperationView } {
    const { decoder } = this;
    const entry = this.entryAt(zxid);
    if (entry?.kind !== EntryKind.command) throw notAWrite(zxid);
    if (entry !== this.decodedEntry) {
      if (decoder.decode(entry.buffer, entry.operationStart, entry.operationEnd) !== ErrorCode.OK) throw notAWrite(zxid);
      this.decodedEntry = entry;
    }
    if (decoder.operation.field !== OperationField.multi) return { entry, operation: decoder.operation };
    const operation = decoder.parts[part];
    if (operation === undefined || part >= decoder.partCount) throw notAWrite(zxid);
    return { entry, operation };
  }
}

function notAWrite(zxid: number): Error {
  return inconsistentHistory(`the log entry at zxid ${zxid} does not contain the recorded write`);
}
