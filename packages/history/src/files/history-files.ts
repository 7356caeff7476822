import type { BaseSink, RecordedChanges } from '@grove/engine';
import { encodeBaseHeader, encodeChunkPrefix, type BaseHeader } from './base-file';
import { TEMPORARY_SUFFIX, endOf, fileName, listFiles, readCatalog, type ChangeFile, type Run } from './catalog';
import { encodeBatch, encodeSummary, joinSpans } from './change-file';
import { readRange, withFile } from './file-access';
import { FileQueue } from './file-queue';
import type { HistoryDisk } from './history-disk';
import { decodeState, encodeState, type WriterState } from './state-file';

/** A base waits while this much is queued. */
const BASE_QUEUED_BYTES = 2 * 1024 * 1024;
const STATE_NAME = 'state';

interface IncompleteBase {
  readonly name: string;
  bytes: number;
  chunks: number;
}

/** The writer's view of the history directory. Each method changes `runs` at once, and the files in the background. */
export class HistoryFiles {
  /** The size of the files, including those whose deletion is queued. */
  bytes: number;
  private openFile: ChangeFile | null = null;
  private incompleteBase: IncompleteBase | null = null;
  /** A run that has just begun and waits for its first base. Any other run without a base is deleted. */
  private newRun: Run | null = null;

  private constructor(
    private readonly disk: HistoryDisk,
    readonly queue: FileQueue,
    /** Oldest first. Only the last run can grow. */
    readonly runs: Run[],
    /** The state that was saved last, or null if there is none. */
    readonly savedState: WriterState | null,
  ) {
    this.bytes = this.all().reduce((sum, { bytes }) => sum + bytes, 0);
  }

  /** Nothing is written before this method returns, so that a full disk can still be cleaned up. */
  static async open(disk: HistoryDisk, onFailure: (error: Error) => void): Promise<HistoryFiles> {
    const { runs, unusable } = await readCatalog(disk);
    const state = await withFile(disk, STATE_NAME, async (file, size) => decodeState(await readRange(file, 0, size)));
    const queue = new FileQueue(disk, onFailure);
    for (const name of unusable) queue.remove(name);
    // A killed process may have left the end of its last file unsynced.
    const last = runs.at(-1)?.files.at(-1);
    if (last !== undefined && process.platform !== 'win32') {
      queue.run(async () => {
        await withFile(disk, last.name, (file) => file.sync());
      });
    }
    const files = new HistoryFiles(disk, queue, runs, state);
    files.removeUnreadable();
    return files;
  }

  private all(): { readonly name: string; readonly bytes: number }[] {
    return this.runs.flatMap(({ bases, files }) => [...bases, ...files]);
  }

  beginRun(zxid: number, chain: number): Run {
    const run: Run = { after: zxid, last: { zxid, chain, timeMs: 0 }, bases: [], files: [] };
    this.runs.push(run);
    this.newRun = run;
    return run;
  }

  /** Closes the files of the last run. */
  endRun(): void {
    this.newRun = null;
    this.abortBase();
    this.closeChangeFile();
    this.removeUnreadable();
  }

  /** The change file is closed once it has `fileBytes`. */
  append(run: Run, changes: RecordedChanges, fileBytes: number): void {
    const { span, frame } = encodeBatch(changes);
    if (this.openFile === null) {
      this.openFile = { name: fileName('changes', span.after), span, bytes: 0 };
      run.files.push(this.openFile);
    } else {
      this.openFile.span = joinSpans(this.openFile.span, span);
    }
    run.last = endOf(span);
    this.write(this.openFile, frame);
    if (this.openFile.bytes >= fileBytes) this.closeChangeFile();
  }

  closeChangeFile(): void {
    const file = this.openFile;
    if (file === null) return;
    this.openFile = null;
    this.write(file, encodeSummary(file.span));
    this.queue.close(file.name);
  }

  /** Begins a base within the run. `onComplete` is called after its last chunk has been queued. */
  beginBase(run: Run, header: BaseHeader, onComplete: () => void): BaseSink {
    this.abortBase();
    const name = fileName('base', header.zxid);
    const base: IncompleteBase = { name: name + TEMPORARY_SUFFIX, bytes: 0, chunks: 0 };
    const isOpen = (): boolean => this.incompleteBase === base;
    const { queue } = this;
    this.incompleteBase = base;
    this.write(base, encodeBaseHeader(header));
    return {
      get state(): BaseSink['state'] {
        if (!isOpen()) return 'closed';
        return queue.queuedBytes < BASE_QUEUED_BYTES ? 'ready' : 'busy';
      },
      add: (chunk): void => {
        if (!isOpen()) return;
        this.write(base, encodeChunkPrefix(chunk.length), chunk);
        base.chunks += 1;
        if (base.chunks < header.chunks) return;
        this.incompleteBase = null;
        // The changes up to the base must be durable first. A base beyond them would begin a new range after a power loss.
        queue.sync();
        queue.close(base.name, name);
        queue.sync();
        run.bases.push({ ...header, name, bytes: base.bytes });
        if (run.last.zxid === header.zxid) run.last = header;
        this.removeUnreadable();
        onComplete();
      },
      abort: (): void => {
        if (isOpen()) this.abortBase();
      },
    };
  }

  private abortBase(): void {
    if (this.incompleteBase !== null) this.remove(this.incompleteBase);
    this.incompleteBase = null;
  }

  /** Deletes the oldest base and the changes that need it. There must be a later base, or a later run. */
  removeOldestBase(): void {
    const base = this.runs[0]?.bases.shift();
    if (base !== undefined) this.remove(base);
    this.removeUnreadable();
  }

  removeAll(): void {
    this.abortBase();
    for (const file of this.all()) this.remove(file);
    this.runs.length = 0;
    this.openFile = null;
  }

  /** Deletes the changes that no base precedes. */
  private removeUnreadable(): void {
    for (const run of [...this.runs]) {
      const first = run.bases[0]?.zxid ?? (run === this.newRun ? run.after : Infinity);
      const count = run.files.filter(({ span }) => span.last <= first).length;
      for (const file of run.files.splice(0, count)) {
        if (file === this.openFile) this.openFile = null;
        run.after = file.span.last;
        this.remove(file);
      }
      if (first === Infinity) this.runs.splice(this.runs.indexOf(run), 1);
    }
  }

  saveState(state: WriterState): void {
    this.queue.append(STATE_NAME + TEMPORARY_SUFFIX, encodeState(state));
    this.queue.close(STATE_NAME + TEMPORARY_SUFFIX, STATE_NAME);
  }

  /** Fails the queue if another program has deleted a file. */
  checkPresence(): void {
    const expected = this.all();
    this.queue.run(async () => {
      const present = new Set(await listFiles(this.disk));
      const missing = expected.find(({ name }) => !present.has(name));
      if (missing !== undefined) throw new Error(`the file ${missing.name} is missing`);
    });
  }

  private write(file: { readonly name: string; bytes: number }, ...parts: readonly Uint8Array[]): void {
    for (const { length } of parts) {
      file.bytes += length;
      this.bytes += length;
    }
    this.queue.append(file.name, ...parts);
  }

  private remove({ name, bytes }: { readonly name: string; readonly bytes: number }): void {
    this.queue.remove(name);
    this.queue.run(() => {
      this.bytes -= bytes;
    });
  }
}
