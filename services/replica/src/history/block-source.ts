import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { HistoryError, type BlockReference, type BlockSource } from '@grove/history';
import type { Block } from '@grove/raft';
import { ErrorCode } from '@grove/wire';
import { BlockFile, contains } from '../disk/retained-log/block-file';
import {
  dataFilesIn,
  liveSegments,
  namesIn,
  parseRetainedName,
  retainedDirectory,
  unlessMissing,
  type IndexRange,
} from '../disk/retained-log/log-files';

const OPEN_FILES_MAX = 4;
/** Limits the search for a block that is below the range of its file, and therefore the time to report a missing block. */
const FILES_SCANNED_MAX = 8;
/** Delays before each new listing of the files. A block can be out of sight while its file is being renamed or copied. */
const RETRY_DELAYS_MS = [0, 1, 50, 250];

interface ListedFile {
  readonly path: string;
  /** Undefined until the file has been read, unless its name has the range. Null if the file has no blocks. */
  range: IndexRange | null | undefined;
}

/**
 * Opens the live and retained log of a data directory for reading, beside a running replica. Reads are synchronous, so call this only in a
 * query process.
 */
export function openBlockSource(dataDir: string): Promise<BlockSource> {
  return Promise.resolve(new FileBlockSource(dataDir));
}

class FileBlockSource implements BlockSource {
  /** The complete retained files, followed by the files that may still grow. */
  private listed: ListedFile[] = [];
  /** Open files by path, least recently used first. */
  private readonly opened = new Map<string, BlockFile>();
  private lastFound: ListedFile | null = null;

  constructor(private readonly dataDir: string) {}

  async block(reference: BlockReference): Promise<Block> {
    let block = this.search(reference) ?? this.scan(reference, 1);
    for (const delayMs of RETRY_DELAYS_MS) {
      if (block !== null) break;
      if (delayMs > 0) await pause(delayMs);
      this.list();
      block = this.search(reference) ?? (delayMs === 0 ? this.scan(reference, FILES_SCANNED_MAX) : null);
    }
    if (block !== null) return block;
    throw new HistoryError(
      ErrorCode.COMPACTED,
      `the log block at zxid ${reference.firstIndex} is missing or corrupted in this replica's history; query another replica or a later moment`,
    );
  }

  close(): Promise<void> {
    this.forget();
    return Promise.resolve();
  }

  private search(reference: BlockReference): Block | null {
    const searchIn = (file: ListedFile): Block | null =>
      contains(this.rangeOf(file), reference.firstIndex) ? (this.open(file)?.search(reference) ?? null) : null;
    const nearby = this.lastFound === null ? null : searchIn(this.lastFound);
    return nearby ?? this.firstResult(this.listed, searchIn);
  }

  /** Scans the files whose ranges end closest above the block. Only a truncation or corruption makes this necessary. */
  private scan(reference: BlockReference, filesMax: number): Block | null {
    const lastOf = (file: ListedFile): number => this.rangeOf(file)?.last ?? 0;
    const candidates = this.listed.filter((file) => lastOf(file) >= reference.firstIndex).sort((a, b) => lastOf(a) - lastOf(b));
    const files = [...(this.lastFound === null ? [] : [this.lastFound]), ...candidates.slice(0, filesMax)];
    return this.firstResult(files, (file) => this.open(file)?.scan(reference) ?? null);
  }

  private firstResult(files: readonly ListedFile[], find: (file: ListedFile) => Block | null): Block | null {
    for (const file of files) {
      const block = find(file);
      if (block === null) continue;
      this.lastFound = file;
      return block;
    }
    return null;
  }

  private list(): void {
    this.forget();
    // List the live files first. A file that is deleted after this listing has been retained before the next one.
    const live = liveSegments(this.dataDir).flatMap((segment) => dataFilesIn(segment).map((name) => join(segment, name)));
    const directory = retainedDirectory(this.dataDir);
    const growing: string[] = [];
    for (const name of namesIn(directory)) {
      const range = parseRetainedName(name)?.range;
      if (range === null) growing.push(join(directory, name));
      else if (range !== undefined) this.listed.push({ path: join(directory, name), range });
    }
    for (const path of [...growing, ...live]) this.listed.push({ path, range: undefined });
  }

  private forget(): void {
    for (const file of this.opened.values()) file.close();
    this.opened.clear();
    this.listed = [];
    this.lastFound = null;
  }

  private rangeOf(file: ListedFile): IndexRange | null {
    if (file.range === undefined) file.range = this.open(file)?.range() ?? null;
    return file.range;
  }

  private open({ path }: ListedFile): BlockFile | null {
    const file = this.opened.get(path) ?? unlessMissing(() => BlockFile.open(path));
    if (file === null) return null;
    this.opened.delete(path);
    this.opened.set(path, file);
    for (const [oldestPath, oldest] of this.opened) {
      if (this.opened.size <= OPEN_FILES_MAX) break;
      oldest.close();
      this.opened.delete(oldestPath);
    }
    return file;
  }
}
