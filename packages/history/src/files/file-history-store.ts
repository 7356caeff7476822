import type { BaseOffer, BaseSink, HistoryStore, HistorySupplier, Host, RecordedChanges } from '@grove/engine';
import type { LogPosition } from '@grove/raft';
import type { HistoryRange } from '@grove/wire';
import { rangeOf, type Run } from './catalog';
import { HistoryDirectory } from './history-directory';
import { diskOf, type HistoryDisk } from './history-disk';
import type { HistoryFiles } from './history-files';
import {
  changeFileBytes,
  fitsFirstBase,
  fitsNextBase,
  isIdleSinceOldBase,
  isOldestBaseExpired,
  whyBaseIsDue,
  type Limits,
} from './retention';

const MIB = 1024 * 1024;
/** Recording stops if this much waits for the disk, and resumes after all of it is written. */
const QUEUED_BYTES_MAX = 64 * MIB;
/** Recording begins only if the disk has this much room in addition to two bases. */
const SPARE_BYTES_MIN = 16 * MIB;
const SAVE_INTERVAL_MS = 60_000;
const CHECK_INTERVAL_MS = 5_000;
const LIMITS_INTERVAL_MS = 250;
/** The next base waits for `BASE_INTERVAL_MS_MIN`, and for as long as copying the previous one takes at this rate. */
const BASE_BYTES_PER_MS = 16 * 1024;
const BASE_INTERVAL_MS_MIN = 250;

const DISABLED = 'the history is disabled on this replica; set --history-retention-ms to enable it';
const NOT_JOINED = 'this replica has not joined a cluster yet';
const PURGING = 'the history is being purged';
const DISK_LOW = 'the history gave way because free disk space is low; free up space or enlarge the disk';
const DISK_SLOW = 'the disk is too slow for the history; recording resumes when the disk has caught up';
const TOO_LARGE = 'a snapshot is too large for the history; raise --history-disk-max-bytes to at least four times its size';
const FIRST_BASE = 'the history is writing its first snapshot; retry shortly';

/** The log segments that hold the data of the recorded changes. */
export interface SegmentRetention {
  /** Returns the space that only the history keeps in use. */
  bytes(): number;
  enable(): Promise<void>;
  /** Stops retaining segments, and deletes the retained ones. */
  disable(): Promise<void>;
  dropBefore(index: number): Promise<void>;
}

export interface FileHistoryOptions extends Limits {
  readonly directory: string | HistoryDisk;
  readonly segments: SegmentRetention;
  readonly log: Host['log'];
}

/** Decides when the history is recorded, and keeps it within its limits. See DESIGN.md. */
export class FileHistoryStore implements HistoryStore {
  private readonly directory: HistoryDirectory;
  private failure = '';
  private engine: { readonly incarnation: string; readonly supplier: HistorySupplier } | null = null;
  /** The run that is being recorded. */
  private run: Run | null = null;
  /** The reason for the last interruption that was logged. */
  private interruption: string | null = null;
  private diskBudget = Infinity;
  private diskLowLoggedMs = -Infinity;
  /** The size of a first base that was refused. It counts as the state's size until the next periodic check. */
  private refusedBaseBytes = 0;
  /** No range may begin before the last purge. */
  private minZxid = 0;
  private purges = 0;
  /** The last time at which this process was recording, and for each range that it began, the time at which the previous one ended. */
  private recordedAtMs: number | null = null;
  private gaps: readonly { readonly zxid: number; readonly sinceMs: number }[] = [];
  private isDeleting = false;
  /** The replica's accumulated running time. Unlike the wall clock, it cannot jump. */
  private uptimeMs = 0;
  private polledMs: number | null = null;
  private wallMs = 0;
  /** In `uptimeMs`. */
  private readonly due = { base: 0, limits: 0, save: 0, check: 0 };
  private isClosed = false;

  private constructor(private readonly options: FileHistoryOptions) {
    this.directory = new HistoryDirectory(diskOf(options.directory), {
      onOpened: (files) => this.onOpened(files),
      onFailed: (error) => this.onFailed(error),
    });
  }

  /** Never rejects: a directory that cannot be opened is tried again later. A retention period of 0 deletes the history. */
  static async open(options: FileHistoryOptions): Promise<FileHistoryStore> {
    const store = new FileHistoryStore(options);
    await store.directory.open();
    await store.settled();
    return store;
  }

  private get files(): HistoryFiles | null {
    return this.directory.files;
  }

  private onOpened(files: HistoryFiles): void {
    const baseTimesMs = files.runs.flatMap(({ bases }) => bases.map(({ uptimeMs }) => uptimeMs));
    this.uptimeMs = Math.max(this.uptimeMs, files.savedState?.uptimeMs ?? 0, ...baseTimesMs);
    if (this.options.retentionMs === 0) files.removeAll();
    this.trimSegments(files);
    this.checkIncarnation();
  }

  private onFailed(error: Error): void {
    const { segments } = this.options;
    this.run = null;
    this.isDeleting = false;
    this.failure = `the history failed (${error.message}); check the disk and the permissions of the data directory`;
    this.noteInterruption(this.failure);
    // Nothing else limits the retained segments while the directory cannot be opened.
    if (segments.bytes() > this.limits.maxBytes) segments.disable().catch(() => undefined);
  }

  /** Reports that a log segment could not be retained. Recording resumes later, with a new range. */
  fail(error: Error): void {
    this.directory.fail(error);
  }

  connect(incarnation: string, supplier: HistorySupplier): void {
    this.engine = { incarnation, supplier };
    this.checkIncarnation();
  }

  private checkIncarnation(): void {
    const { engine, files } = this;
    if (engine === null || files === null || files.savedState?.incarnation === engine.incarnation) return;
    if (files.runs.length === 0) return;
    if (files.savedState?.incarnation === undefined) return this.discard('its state file is missing or corrupted');
    this.options.log('info', 'deleting the history of the previous data, as expected after a recovery or a replacement of the data');
    this.removeAll();
  }

  // Recording.

  get isRecording(): boolean {
    return this.run !== null;
  }

  recordFrom({ index, chain }: LogPosition): boolean {
    const { files } = this;
    const last = files?.runs.at(-1);
    if (files === null || this.isClosed || index < Math.max(this.minZxid, last?.last.zxid ?? 0)) return false;
    if (last?.last.zxid === index && last.last.chain !== chain) this.discard('it describes another log');
    const continued = files.runs.at(-1)?.last.zxid === index ? last : undefined;
    const obstacle = this.obstacle(continued !== undefined);
    if (obstacle !== null) {
      if (obstacle !== DISABLED && obstacle !== PURGING) this.noteInterruption(obstacle);
      return false;
    }
    this.run = continued ?? files.beginRun(index, chain);
    if (continued !== undefined) return true;
    const earlier = this.gaps.filter(({ zxid }) => zxid < index && zxid > (files.runs[0]?.last.zxid ?? zxid));
    this.gaps = [...earlier, { zxid: index, sinceMs: this.recordedAtMs ?? this.uptimeMs }];
    // The deletion of another data directory's history must be durable before the state names this one.
    files.queue.sync();
    this.trimSegments(files);
    this.saveState();
    return true;
  }

  /** Returns the reason why recording cannot begin, or null. */
  private obstacle(hasBase: boolean): string | null {
    const { files, options, stateBytes } = this;
    if (options.retentionMs === 0) return DISABLED;
    if (files === null) return this.failure;
    if (this.purges > 0) return PURGING;
    if (this.interruption === DISK_SLOW && files.queue.queuedBytes > 0) return DISK_SLOW;
    if (hasBase) return null;
    if (!fitsFirstBase(stateBytes, options.maxBytes)) return TOO_LARGE;
    return this.diskBudget < 2 * stateBytes + SPARE_BYTES_MIN ? DISK_LOW : null;
  }

  private noteInterruption(reason: string): void {
    if (this.interruption !== reason) this.options.log('warn', 'the history is not being recorded', { reason });
    this.interruption = reason;
  }

  stopRecording(): void {
    const { files, run } = this;
    this.run = null;
    if (files === null || run === null) return;
    files.endRun();
    if (run.bases.length === 0) this.trimSegments(files);
  }

  append(changes: RecordedChanges): void {
    const { files, run } = this;
    if (files === null || run?.last.zxid !== changes.after) {
      this.stopRecording();
    } else if (files.queue.queuedBytes > QUEUED_BYTES_MAX) {
      this.noteInterruption(DISK_SLOW);
      this.stopRecording();
    } else {
      // The records refer to log blocks for their values, so they must not outlast those blocks in a power loss.
      const isLogSynced = new Promise<void>((resolve) => this.engine?.supplier.afterLogSync(resolve));
      files.queue.run(() => isLogSynced);
      files.append(run, changes, changeFileBytes(this.limits.maxBytes));
    }
  }

  sync(done: () => void): void {
    this.files?.queue.sync();
    void this.settled().then(done);
  }

  /** Resolves after the queued file operations have ended. */
  async settled(): Promise<void> {
    await this.files?.queue.settled();
  }

  /** Resolves after another process can read the changes up to an applied zxid and their log blocks, if they are recorded. */
  async flush(zxid: number): Promise<void> {
    const supplier = this.engine?.supplier;
    const last = this.files?.runs.at(-1)?.last;
    if (supplier === undefined || last === undefined) return;
    if (last.zxid < zxid) await new Promise<void>((resolve) => supplier.passOn(resolve));
    await Promise.all([this.settled(), new Promise<void>((resolve) => supplier.flushLog(resolve))]);
  }

  // Bases.

  private get stateBytes(): number {
    return Math.max(this.refusedBaseBytes, this.engine?.supplier.stateBytes ?? 0);
  }

  private get limits(): Limits {
    return { retentionMs: this.options.retentionMs, maxBytes: Math.min(this.options.maxBytes, this.diskBudget) };
  }

  get isBaseDue(): boolean {
    const { run, uptimeMs } = this;
    if (run === null) return false;
    return run.bases.length === 0 || (uptimeMs >= this.due.base && whyBaseIsDue(run, this.stateBytes, uptimeMs, this.limits) !== null);
  }

  expectBase(): number {
    const { run } = this;
    const base = run?.bases.at(-1);
    if (run === null || base === undefined) return run?.after ?? 0;
    this.due.base = this.uptimeMs + BASE_INTERVAL_MS_MIN + this.stateBytes / BASE_BYTES_PER_MS;
    // Any recent snapshot limits the size.
    if (whyBaseIsDue(run, this.stateBytes, this.uptimeMs, this.limits) === 'size')
      return Math.ceil(base.zxid + (run.last.zxid - base.zxid) / 2);
    // Deleted data expires on time only if neither the base nor the next change file reaches further back than now.
    this.files?.closeChangeFile();
    return run.last.zxid;
  }

  beginBase({ zxid, chain, timeMs, chunks, bytes }: BaseOffer): BaseSink | null {
    const { files, run, uptimeMs, wallMs } = this;
    if (files === null || run === null || zxid < run.after || zxid > run.last.zxid || zxid <= (run.bases.at(-1)?.zxid ?? -1)) return null;
    if (run.bases.length === 0 && !fitsFirstBase(bytes, this.limits.maxBytes)) {
      this.refusedBaseBytes = bytes;
      this.stopRecording();
      return null;
    }
    if (!fitsNextBase(run, bytes, this.limits.maxBytes) && run.bases.length > 0) return null;
    return files.beginBase(run, { zxid, chain, timeMs, wallMs, uptimeMs, chunks }, () => {
      if (run.bases.length > 1) return;
      files.queue.run(() => {
        this.interruption = null;
        this.options.log('info', 'started recording history', { zxid });
      });
    });
  }

  // Retention.

  get bytes(): number {
    return (this.files?.bytes ?? 0) + this.options.segments.bytes();
  }

  get reclaimableBytes(): number {
    return this.files === null ? 0 : this.bytes;
  }

  setDiskBudget(bytes: number): void {
    this.diskBudget = bytes;
    this.applyLimits();
  }

  poll(nowMs: number, wallMs: number): void {
    const { due } = this;
    this.uptimeMs += nowMs - (this.polledMs ?? nowMs);
    this.polledMs = nowMs;
    this.wallMs = wallMs;
    if (this.isClosed) return;
    if (this.run !== null) this.recordedAtMs = this.uptimeMs;
    this.directory.poll(this.uptimeMs);
    if (this.uptimeMs >= due.limits) {
      due.limits = this.uptimeMs + LIMITS_INTERVAL_MS;
      // Changes that wait for their batch must not postpone the next base, and with it the expiry of the last one.
      if (this.run !== null && isIdleSinceOldBase(this.run, this.uptimeMs, this.options.retentionMs))
        this.engine?.supplier.passOn(() => undefined);
      this.applyLimits();
    }
    if (this.uptimeMs >= due.check) {
      due.check = this.uptimeMs + CHECK_INTERVAL_MS;
      this.refusedBaseBytes = 0;
      if (this.run !== null) this.files?.checkPresence();
    }
    if (this.uptimeMs >= due.save) {
      due.save = this.uptimeMs + SAVE_INTERVAL_MS;
      if (this.files !== null && this.files.runs.length > 0) this.saveState();
    }
  }

  /** Deletes the oldest base if a limit is exceeded. The next deletion waits until `bytes` reflects this one. */
  private applyLimits(): void {
    const { files, run, limits } = this;
    if (files === null || files.runs.length === 0 || this.isDeleting || this.isClosed) return;
    const isTooLarge = this.bytes > limits.maxBytes;
    const canBeReplaced = run !== null && (run.bases.length === 0 || fitsNextBase(run, this.stateBytes, limits.maxBytes));
    // A range before a gap expires by its own end, which can be long before the next base.
    const [oldest, next] = files.runs;
    const hasEndedLongAgo =
      next !== undefined &&
      this.gaps.some(({ zxid, sinceMs }) => zxid > (oldest?.last.zxid ?? zxid) && this.uptimeMs - sinceMs >= limits.retentionMs);
    if (!isTooLarge && !hasEndedLongAgo && !isOldestBaseExpired(files.runs, this.uptimeMs, limits.retentionMs, canBeReplaced)) return;
    if (isTooLarge && this.diskBudget < this.options.maxBytes) this.noteDiskLow();
    if (files.runs.length > 1 || (files.runs[0]?.bases.length ?? 0) > 1) {
      files.removeOldestBase();
    } else {
      const reason = isTooLarge ? 'it exceeds the size limit or the free disk space' : 'it has expired';
      this.discard(reason);
    }
    this.isDeleting = true;
    this.trimSegments(files);
    files.queue.run(() => {
      this.isDeleting = false;
      this.applyLimits();
    });
  }

  private noteDiskLow(): void {
    if (this.uptimeMs - this.diskLowLoggedMs < SAVE_INTERVAL_MS) return;
    this.diskLowLoggedMs = this.uptimeMs;
    this.options.log('warn', 'deleting the oldest history, because free disk space is low', {
      bytes: this.bytes,
      budgetBytes: this.diskBudget,
    });
  }

  /** Retains exactly the log segments that the runs need. */
  private trimSegments({ queue, runs: [first] }: HistoryFiles): void {
    const { segments } = this.options;
    const index = first === undefined ? null : (first.bases[0]?.zxid ?? first.after) + 1;
    queue.run(async () => {
      if (index === null) return segments.disable();
      await segments.enable();
      return segments.dropBefore(index);
    });
  }

  discard(reason: string): void {
    if (this.files !== null && this.files.runs.length > 0) this.options.log('warn', `deleting the history, because ${reason}`);
    this.removeAll();
  }

  private removeAll(): void {
    const { files } = this;
    this.run = null;
    if (files === null) return;
    files.removeAll();
    this.trimSegments(files);
  }

  purge(zxid: number, done: (error: Error | null) => void): void {
    this.minZxid = Math.max(this.minZxid, zxid);
    this.purges += 1;
    void this.removeDurably().then((error) => {
      this.purges -= 1;
      this.engine?.supplier.resume();
      done(error);
    });
  }

  private async removeDurably(): Promise<Error | null> {
    await this.directory.open();
    const { files } = this;
    if (files === null) return new Error(this.failure);
    this.removeAll();
    files.queue.sync();
    return files.queue.settled();
  }

  private saveState(): void {
    if (this.engine !== null) this.files?.saveState({ incarnation: this.engine.incarnation, uptimeMs: this.uptimeMs });
  }

  // Status.

  /** The retained periods, oldest first. Changes that the engine has not passed on yet are missing. */
  get ranges(): HistoryRange[] {
    return (this.files?.runs ?? []).flatMap((run) => rangeOf(run) ?? []);
  }

  /** Like `ranges`, after the engine has passed on the changes that it can without waiting. */
  currentRanges(): HistoryRange[] {
    this.engine?.supplier.passOn(() => undefined);
    return this.ranges;
  }

  get purgedZxid(): number {
    return this.engine?.supplier.purgedZxid ?? 0;
  }

  /** Why the current state is not in the history, or an empty string. */
  get inactiveReason(): string {
    if (this.options.retentionMs === 0) return DISABLED;
    if (this.engine === null) return NOT_JOINED;
    if (this.run !== null) return this.run.bases.length > 0 ? '' : FIRST_BASE;
    return this.engine.supplier.obstacle ?? this.obstacle(false) ?? 'the replica is catching up; retry shortly';
  }

  /** Must be called after the engine has stopped. */
  async close(): Promise<void> {
    this.isClosed = true;
    await this.directory.close((files) => {
      this.stopRecording();
      if (files.runs.length > 0) this.saveState();
      files.queue.sync();
    });
  }
}
