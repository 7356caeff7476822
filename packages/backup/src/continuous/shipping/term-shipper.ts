import type { FeedPosition, FeedStatus } from '@grove/engine';
import { logPath } from '../format/log-path';
import { logObject, snapshotObject, type SnapshotObject } from '../format/object-names';
import type { Timeline } from '../format/timeline';
import { HeadWriter, type Timers } from './head-writer';
import { LogMerger } from './log-merger';
import { prune, snapshotIntervalMs } from './retention';
import type { ShippingSource } from './shipping-source';

/** A log object ends at this uncompressed size. It bounds the memory of the shipper and of a recovery. */
const LOG_OBJECT_BYTES = 8 * 1024 * 1024;
/** To bound the time of a recovery, a snapshot is due after this much log, or this multiple of the last snapshot if that is more. */
const LOG_BYTES_PER_SNAPSHOT = 256 * 1024 * 1024;
const LOG_TO_SNAPSHOT_RATIO = 4;
/** How often the shipper checks that the newest snapshot and the log after it are still in the storage. */
const SURVEY_MS = 300_000;
/** A failed snapshot is retried after a delay that doubles up to the maximum. */
const SNAPSHOT_RETRY_MS_MIN = 1_000;
const SNAPSHOT_RETRY_MS_MAX = 60_000;
/** A leader can apply a block before its own disk has it. The shipper waits for such a block in this many steps. */
const PENDING_STEPS = 100;
const PENDING_STEP_MS = 20;
/** A follower stores the log if a new leader has not for this long. A new leader that lacks the log waits longer before it leaves a gap. */
const ASSIST_AFTER_MS = 1_000;
const ASSIST_WAIT_MS = 4_000;

export interface ShippingEvents {
  /** The backup contains every write that was acknowledged more than `ageMs` ago. */
  onComplete(ageMs: number): void;
  onFailure(error: unknown): void;
  log(level: 'info' | 'warn', message: string, fields: Readonly<Record<string, string | number>>): void;
}

export interface ShippingDeps extends Timers {
  readonly source: ShippingSource;
  readonly events: ShippingEvents;
  readonly retentionMs: number;
  readonly recipients: readonly string[];
  readonly version: string;
}

/** A part of the log that is stored without a hole. */
interface Run {
  end: FeedPosition;
  timeMs: number;
  /** The newest stored snapshot within the run. Until there is one, the run cannot be recovered. */
  snapshot: SnapshotObject | null;
}

/** Ships to a timeline during one term of leadership. Its methods must not be called concurrently. See "Shipping" in DESIGN.md. */
export class TermShipper {
  /** Null if shipping has to begin with a snapshot. */
  private run: Run | null = null;
  /** The highest zxid that is known to have been recoverable. */
  private loggedIndex = 0;
  private cluster = '';
  /** The public keys that the newest snapshot is encrypted to. */
  private snapshotRecipients: readonly string[] = [];
  private snapshotBytes = 0;
  private logBytes = 0;
  private snapshotTask: Promise<void> | null = null;
  /** After a failed snapshot: the moment that was requested, so that a retry need not take another snapshot, and when to retry. */
  private retry: { readonly index: number; readonly timeMs: number; readonly delayMs: number; readonly dueMs: number } | null = null;
  /** Tells a snapshot that is waiting for the log whether the log was stored. */
  private onLogShipped: (isStored: boolean) => void = () => undefined;
  private isPruningDue = false;
  private isPruning = false;
  private surveyDueMs = -Infinity;
  private readonly heads: HeadWriter;
  private readonly merger: LogMerger;
  /** The cluster time at the start of the last interval that was stored completely. */
  private completeMs: number | null = null;
  private assistDueMs: number | null = null;
  private isForked = false;
  private isEnded = false;

  constructor(
    readonly term: number,
    private readonly timeline: Timeline,
    private readonly deps: ShippingDeps,
  ) {
    this.heads = new HeadWriter(timeline, term, deps);
    this.merger = new LogMerger(timeline, (error) => deps.events.onFailure(error));
  }

  /** Stores every write that was acknowledged before the call, unless this replica is no longer the leader. */
  async ship(): Promise<void> {
    const { source, events } = this.deps;
    let isStored = false;
    try {
      if (this.deps.nowMs() >= this.surveyDueMs && this.snapshotTask === null) await this.survey();
      const startMs = this.deps.nowMs();
      const before = await source.status();
      const status = (await source.catchUp()) ? await source.status() : null;
      if (before === null || status?.leaderTerm !== this.term) return;
      // The survey came before the catch-up, so whatever another leader of this cluster had stored is applied here.
      if (this.isForked || (this.run?.end.index ?? 0) > status.appliedIndex) throw this.forked();
      this.pruneIfDue();
      if (!(await this.shipLog(status.appliedIndex))) {
        this.assistDueMs ??= startMs + ASSIST_WAIT_MS;
        if (this.heads.written === null && startMs < this.assistDueMs) {
          this.surveyDueMs = startMs;
          return;
        }
        const fields = { url: this.timeline.url, zxid: this.loggedIndex };
        events.log('warn', 'the continuous backup has a gap, because the log was compacted before it could be stored', fields);
      }
      isStored = true;
      this.snapshotIfDue(status.appliedIndex, before.clusterTimeMs);
      if (await this.writeHead(status, before.clusterTimeMs)) events.onComplete(this.deps.nowMs() - startMs);
    } finally {
      this.onLogShipped(isStored);
    }
  }

  /** Stores what this replica has applied. That needs neither leadership nor a quorum, because applied blocks are committed. */
  async flush(): Promise<void> {
    if (this.surveyDueMs === -Infinity) await this.survey();
    const status = await this.deps.source.status();
    if (status === null || this.isForked) return;
    await this.shipLog(status.appliedIndex);
    this.onLogShipped(true);
    await this.writeHead(status, null);
  }

  /** Called on a follower after an election. Stores the applied log, unless the leader is doing so. */
  async assist(): Promise<void> {
    const { appliedIndex = 0 } = (await this.deps.source.status()) ?? {};
    const before = await this.storedRun();
    if (before === null || before.end.index >= appliedIndex) return;
    await this.deps.pause(ASSIST_AFTER_MS);
    this.run = await this.storedRun();
    if (this.run?.end.index === before.end.index) await this.shipLog(appliedIndex);
  }

  /** Like `flush`, but first waits for a snapshot without which the log cannot be recovered. */
  async flushWithSnapshot(): Promise<void> {
    await this.flush();
    if ((this.run?.snapshot ?? null) !== null) return;
    await this.snapshotTask;
    await this.flush();
  }

  /** Abandons the upload of a snapshot. Resolves after the snapshot is closed. */
  async end(): Promise<void> {
    this.isEnded = true;
    this.merger.merge();
    this.onLogShipped(false);
    await this.snapshotTask;
  }

  /** Returns the newest stored snapshot, and the log that follows it without a hole. */
  private async storedRun(): Promise<Run | null> {
    const snapshot = (await this.timeline.snapshots()).at(-1);
    if (snapshot === undefined) return null;
    const { index, chain, timeMs } = logPath(await this.timeline.logsAfter(snapshot.index), snapshot.index).at(-1) ?? snapshot;
    return { end: { index, chain }, timeMs, snapshot };
  }

  /** Continues from what the storage has. */
  private async survey(): Promise<void> {
    const { timeline, deps } = this;
    const { head } = await timeline.head();
    const run = await this.storedRun();
    const status = await deps.source.status();
    const expectedIndex = Math.max(this.loggedIndex, head?.index ?? 0);
    const foundIndex = run?.end.index ?? 0;
    const lost = run === null ? 'the snapshots' : `objects after zxid ${foundIndex}`;
    if (foundIndex < expectedIndex) deps.events.onFailure(new Error(`${lost} are missing from ${timeline.url}; storing the data again`));
    else if (head !== null && status !== null && head.completeMs <= status.clusterTimeMs)
      deps.events.onComplete(status.clusterTimeMs - head.completeMs);
    this.run = run;
    this.loggedIndex = Math.max(expectedIndex, foundIndex);
    this.cluster = head?.cluster ?? this.cluster;
    this.snapshotRecipients = head?.recipients ?? this.snapshotRecipients;
    this.surveyDueMs = deps.nowMs() + SURVEY_MS;
    this.isPruningDue = true;
  }

  private forked(): Error {
    this.isForked = true;
    return new Error(
      `${this.timeline.url} contains writes that this cluster has not made, so the cluster was started from a copy of its data directories; give it another --backup-url`,
    );
  }

  /** Returns false if the log was compacted. That means a gap only on the leader, because a successor may have stored the blocks. */
  private async shipLog(targetIndex: number): Promise<boolean> {
    for (let { run } = this; run !== null && run.end.index < targetIndex; run = this.run) {
      const batch = await this.readBatch(run, targetIndex);
      if (batch === null) {
        this.run = null;
        return false;
      }
      const { blocks, bytes, end, timeMs } = batch;
      const object = logObject({ ...end, firstIndex: run.end.index + 1, timeMs }, this.isEncrypted);
      await this.timeline.writeLog(object, blocks);
      this.merger.add(object, blocks, bytes);
      run.end = end;
      run.timeMs = timeMs;
      this.logBytes += bytes;
      if (run.snapshot !== null) this.loggedIndex = Math.max(this.loggedIndex, end.index);
    }
    return true;
  }

  /** Reads the blocks for the next log object. Returns null if the log no longer has them. */
  private async readBatch(
    run: Run,
    targetIndex: number,
  ): Promise<{ blocks: Uint8Array[]; bytes: number; end: FeedPosition; timeMs: number } | null> {
    const batch = { blocks: [] as Uint8Array[], bytes: 0, end: run.end, timeMs: run.timeMs };
    for (let waits = 0; batch.end.index < targetIndex && batch.bytes < LOG_OBJECT_BYTES;) {
      const read = await this.deps.source.readLog(batch.end);
      if (read.type === 'different') throw this.forked();
      if (read.type === 'blocks') {
        for (const block of read.blocks) {
          batch.blocks.push(block);
          batch.bytes += block.length;
        }
        batch.end = read.end;
        batch.timeMs = read.timeMs ?? batch.timeMs;
      } else if (read.type === 'pending' && (waits += 1) <= PENDING_STEPS) await this.deps.pause(PENDING_STEP_MS);
      else if (batch.blocks.length > 0) break;
      else if (read.type === 'compacted') return null;
      else throw new Error(`the log after zxid ${batch.end.index} is not on this replica's disk yet; check the disk`);
    }
    return batch;
  }

  /** Returns false if the timeline cannot be recovered up to the applied index yet. `completeMs` is null after the last interval. */
  private async writeHead({ appliedIndex, sequenceFloor }: FeedStatus, completeMs: number | null): Promise<boolean> {
    const { run, heads, cluster, snapshotRecipients: recipients } = this;
    if (run === null || run.snapshot === null || run.end.index < appliedIndex) return false;
    const previous = heads.written;
    this.completeMs = completeMs ?? this.completeMs;
    const head = {
      cluster,
      index: run.end.index,
      completeMs: this.completeMs ?? run.timeMs,
      snapshot: run.snapshot.key,
      recipients,
      sequenceFloor,
    };
    await (completeMs === null ? heads.writeIfChanged(head) : heads.writeIfDue(head));
    // Pruning deletes the heads of earlier terms. If this head were lost, they would make the backup look complete.
    if (previous === null) this.isPruningDue = true;
    return heads.written !== null;
  }

  private pruneIfDue(): void {
    if (!this.isPruningDue || this.isPruning) return;
    this.isPruningDue = false;
    this.isPruning = true;
    void prune(this.timeline, this.deps.retentionMs)
      .catch((error: unknown) => this.deps.events.onFailure(error))
      .finally(() => (this.isPruning = false));
  }

  private get isEncrypted(): boolean {
    return this.deps.recipients.length > 0;
  }

  private isSnapshotDue(appliedIndex: number, timeMs: number): boolean {
    const snapshot = this.run?.snapshot ?? null;
    if (snapshot === null || this.snapshotRecipients.join() !== this.deps.recipients.join()) return true;
    // Only later snapshots make the earlier ones expire, so an unchanged state is stored again too.
    if (Math.abs(timeMs - snapshot.timeMs) >= snapshotIntervalMs(this.deps.retentionMs)) return true;
    return appliedIndex > snapshot.index && this.logBytes >= Math.max(LOG_BYTES_PER_SNAPSHOT, LOG_TO_SNAPSHOT_RATIO * this.snapshotBytes);
  }

  /** Starts storing a snapshot in the background, so that a large snapshot does not delay the log. */
  private snapshotIfDue(appliedIndex: number, clusterTimeMs: number): void {
    const { retry, deps } = this;
    if (this.snapshotTask !== null || deps.nowMs() < (retry?.dueMs ?? 0) || !this.isSnapshotDue(appliedIndex, clusterTimeMs)) return;
    const { index, timeMs } = retry ?? { index: appliedIndex, timeMs: clusterTimeMs };
    // An object that spans the snapshot would keep earlier writes for another snapshot interval.
    this.merger.merge();
    this.snapshotTask = this.storeSnapshot(index, timeMs)
      .then(
        () => {
          this.retry = null;
        },
        (error: unknown) => {
          const delayMs = retry === null ? SNAPSHOT_RETRY_MS_MIN : Math.min(SNAPSHOT_RETRY_MS_MAX, 2 * retry.delayMs);
          this.retry = { index, timeMs, delayMs, dueMs: deps.nowMs() + delayMs };
          if (!this.isEnded) deps.events.onFailure(error);
        },
      )
      .finally(() => (this.snapshotTask = null));
  }

  private async storeSnapshot(indexMin: number, requestedMs: number): Promise<void> {
    const { source, events, version, recipients } = this.deps;
    try {
      const { position, chunks, header } = await source.openSnapshot(indexMin);
      // The snapshot has every write that was acknowledged before the request, and may be much younger than its last write.
      const timeMs = Math.max(header.timeMs, requestedMs);
      const run = (this.run ??= { end: position, timeMs, snapshot: null });
      // Store the log up to the snapshot first. The next leader continues from the newest snapshot, and would otherwise leave a hole.
      while (run.end.index < position.index) {
        if (this.isEnded || this.run !== run) return;
        if (!(await new Promise<boolean>((resolve) => (this.onLogShipped = resolve)))) return;
      }
      const object = snapshotObject({ ...position, timeMs, loggedIndex: Math.min(this.loggedIndex, position.index) }, this.isEncrypted);
      this.snapshotBytes = await this.timeline.writeSnapshot(object, { ...header, version }, this.chunksOf(chunks));
      run.snapshot = object;
      this.loggedIndex = Math.max(this.loggedIndex, run.end.index);
      this.logBytes = 0;
      this.cluster = header.cluster;
      this.snapshotRecipients = recipients;
      this.isPruningDue = true;
      events.log('info', 'stored a snapshot in the continuous backup', { url: this.timeline.urlOf(object.key), bytes: this.snapshotBytes });
    } finally {
      await source.closeSnapshot();
    }
  }

  private async *chunksOf(count: number): AsyncGenerator<Uint8Array> {
    for (let chunk = 0; chunk < count; chunk += 1) {
      if (this.isEnded) throw new Error('this replica is no longer the leader');
      yield await this.deps.source.readChunk(chunk);
    }
  }
}
