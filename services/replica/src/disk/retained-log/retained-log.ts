import { existsSync, statSync } from 'node:fs';
import { mkdir, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { SegmentRetention } from '@grove/history';
import { HeldFile, sync } from './held-file';
import { dataFilesIn, idOf, liveSegments, namesIn, parseRetainedName, retainedDirectory, retainedName, unlessMissing } from './log-files';

interface CompleteFile {
  readonly path: string;
  readonly lastIndex: number;
  /** The file's size, or null while the live log shares the file. */
  ownBytes: number | null;
}

/**
 * Keeps the log's blocks after compaction, by holding the files that RocksDB has written (see "Retained log" in packages/storage/DESIGN.md).
 * It never modifies the live log, and no write waits for it.
 *
 * The methods that return a promise take effect in call order, and reject after an I/O error. The others never throw.
 */
export class RetainedLog implements SegmentRetention {
  /** Called if a file could not be retained. Its blocks may be missing from the history. */
  onFailure: (error: Error) => void = () => undefined;
  private readonly directory: string;
  /** The directory's existence is the durable record of this flag, because files must be held before the log is opened. */
  private isEnabled: boolean;
  /** The segments that are open for writing. */
  private readonly writable = new Set<string>();
  /** The files that may still grow, by their path in the live log. */
  private readonly growing = new Map<string, HeldFile>();
  /** The IDs of the files that are waiting to be finished. */
  private readonly finishing = new Set<string>();
  private readonly complete = new Map<string, CompleteFile>();
  /** Settles after the last pending copy. Files are copied only if they cannot be linked. */
  private copies: Promise<unknown> = Promise.resolve();
  private jobs: Promise<unknown> = Promise.resolve();

  constructor(private readonly dataDir: string) {
    this.directory = retainedDirectory(dataDir);
    this.isEnabled = existsSync(this.directory);
    this.guarded(() => this.listComplete());
  }

  /** Retains all blocks that are in the log now or are written later, also after a restart. Idempotent. */
  enable(): Promise<void> {
    return this.enqueue(async () => {
      if (this.isEnabled) return;
      await mkdir(this.directory, { recursive: true, mode: 0o700 });
      this.isEnabled = true;
      this.holdLiveLog('withTables');
      await sync(dirname(this.directory));
    });
  }

  /** Stops retaining blocks, and deletes the retained log. */
  disable(): Promise<void> {
    return this.enqueue(async () => {
      this.isEnabled = false;
      for (const file of this.growing.values()) file.release();
      this.growing.clear();
      this.complete.clear();
      if (!existsSync(this.directory)) return;
      await rm(this.directory, { recursive: true, force: true });
      await sync(dirname(this.directory));
    });
  }

  /** Deletes the files in which every block begins before `index`. */
  dropBefore(index: number): Promise<void> {
    return this.enqueue(async () => {
      for (const [id, { path, lastIndex }] of this.complete) {
        if (lastIndex >= index) continue;
        await rm(path, { force: true });
        this.complete.delete(id);
      }
    });
  }

  /** Returns the disk space that is used in addition to the live log. */
  bytes(): number {
    return this.bytesBefore(Infinity);
  }

  /** Returns the disk space that `dropBefore(index)` would free. */
  bytesBefore(index: number): number {
    let bytes = 0;
    this.guarded(() => {
      for (const file of this.complete.values()) {
        if (file.lastIndex >= index) continue;
        file.ownBytes ??= ownBytesOf(file.path);
        bytes += file.ownBytes ?? 0;
      }
    });
    return bytes;
  }

  /** Resolves after the background work that has been started so far. */
  idle(): Promise<void> {
    return this.enqueue(() => Promise.resolve());
  }

  /**
   * Call before a segment is opened for writing, which deletes its write-ahead logs. This only adds links, so it is safe without the data
   * directory's lock.
   */
  beforeOpen(segment: string): void {
    if (!this.isEnabled) return;
    this.guarded(() => {
      for (const name of walsIn(segment)) this.hold(segment, name);
    });
  }

  afterOpen(segment: string): void {
    this.writable.add(segment);
    this.capture();
  }

  afterClose(segment: string): void {
    this.capture();
    this.writable.delete(segment);
    this.capture();
  }

  /** Resolves once closed segments can be deleted without hiding their blocks from queries. With hard links, it resolves immediately. */
  async whenCopied(): Promise<void> {
    await this.copies;
  }

  /** Call once after the log has been opened. Completes the work that the previous process left unfinished. */
  resume(): void {
    if (!this.isEnabled) return;
    this.guarded(() => {
      this.listComplete();
      this.holdLiveLog('withoutTables');
      const held = new Set([...this.growing.values()].map(({ id }) => id));
      for (const name of namesIn(this.directory)) {
        const isOrphan = parseRetainedName(name)?.range === null && !held.has(name) && !this.finishing.has(name);
        if (isOrphan) this.finish(new HeldFile(this.directory, name));
      }
    });
  }

  /** True if a file is held only by a descriptor, so that queries cannot read it between its deletion and the next `capture`. */
  get isCopying(): boolean {
    for (const file of this.growing.values()) if (!file.isLinked) return true;
    return false;
  }

  /** Holds new write-ahead logs, and finishes those that are complete. Call it at least once in the lifetime of each write-ahead log. */
  capture(): void {
    if (!this.isEnabled) return;
    this.guarded(() => {
      const current = new Set<string>();
      for (const segment of this.writable) {
        const names = walsIn(segment);
        for (const name of names) this.hold(segment, name);
        current.add(join(segment, names.at(-1) ?? ''));
      }
      for (const [path, file] of this.growing) {
        if (current.has(path)) continue;
        this.growing.delete(path);
        this.finish(file);
      }
    });
  }

  private listComplete(): void {
    for (const name of namesIn(this.directory)) {
      const { id, range } = parseRetainedName(name) ?? { range: null };
      if (range !== null) this.complete.set(id, { path: join(this.directory, name), lastIndex: range.last, ownBytes: null });
    }
  }

  /** Tables are needed only for the blocks whose write-ahead logs were not retained. */
  private holdLiveLog(extent: 'withTables' | 'withoutTables'): void {
    for (const segment of liveSegments(this.dataDir)) {
      for (const name of walsIn(segment)) this.hold(segment, name);
      // List the segment again, because a write-ahead log may have become a table in the meantime.
      if (extent === 'withTables') for (const name of dataFilesIn(segment)) this.hold(segment, name);
    }
    this.capture();
  }

  private hold(segment: string, name: string): void {
    const path = join(segment, name);
    if (this.growing.has(path)) return;
    const id = unlessMissing(() => idOf(segment, name));
    if (id === null || this.complete.has(id) || this.finishing.has(id)) return;
    const file = HeldFile.hold(path, this.directory, id);
    if (file !== null) this.growing.set(path, file);
  }

  private finish(file: HeldFile): void {
    const { id } = file;
    this.finishing.add(id);
    this.enqueue(async () => {
      try {
        const range = this.isEnabled ? await file.finish() : null;
        if (range === null) return;
        this.complete.set(id, { path: join(this.directory, retainedName({ id, range })), lastIndex: range.last, ownBytes: null });
      } catch (error) {
        // An unfinished file would never be counted or dropped.
        await rm(join(this.directory, id), { force: true });
        throw error;
      } finally {
        this.finishing.delete(id);
        file.release();
      }
    }).catch((error: unknown) => this.onFailure(error as Error));
    if (!file.isLinked) this.copies = this.jobs;
  }

  private enqueue(job: () => Promise<void>): Promise<void> {
    const result = this.jobs.then(job);
    this.jobs = result.catch(() => undefined);
    return result;
  }

  private guarded(work: () => void): void {
    try {
      work();
    } catch (error) {
      this.onFailure(error as Error);
    }
  }
}

function walsIn(segment: string): string[] {
  return dataFilesIn(segment).filter((name) => name.endsWith('.log'));
}

function ownBytesOf(path: string): number | null {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined) return 0;
  return stats.nlink > 1 ? null : stats.size;
}
