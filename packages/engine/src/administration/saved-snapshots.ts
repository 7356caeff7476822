import { openChunk, type SnapshotInfo } from '@grove/storage';
import { summaryOf } from '@grove/tree';
import { CauseMessage, ErrorCode, toStoredLineage, encodeMessage } from '@grove/wire';
import type { MembershipCall, PartSink } from '../api';
import type { Context } from '../context';
import { clusterMembers } from '../membership/configuration-rules';
import type { TimerHandle } from '../ports';
import { RETRY_AFTER_MS } from '../reads/lease';
import { LINEARIZABLE } from '../unary/unary-calls';

/** Maximum concurrent snapshot streams. Each one reads from disk and pins a snapshot. */
const CONCURRENT_STREAMS_MAX = 4;
/** Reading from disk pauses while the caller's backlog is at least this large. */
const BACKLOG_BYTES = 1024 * 1024;
/**
 * How often to check whether a slow caller's backlog has drained. Together with the backlog limit, this caps throughput at about 100 MB/s.
 */
const POLL_INTERVAL_MS = 10;
/** The stream is ended if the caller reads nothing for this long. */
const SILENCE_MS_MAX = 60_000;
/** After this long without a leader, callers get an error that directs them to another replica. A normal election takes less time. */
const LEADERLESS_MS = 2_000;
/** The call fails once this replica has waited this long for a majority to confirm a snapshot. */
const UNCONFIRMED_MS_MAX = 10_000;
const UNCONFIRMED =
  "no majority of voters has confirmed this replica's state; start any member that is down, and check the replicas' logs for a state digest mismatch";

/**
 * Implements the SaveSnapshot RPC. It streams one of this replica's snapshots from disk at the caller's pace, so a slow caller uses little
 * memory and concurrent callers can share a snapshot.
 */
export class SavedSnapshots {
  private readonly streams = new Set<SnapshotStream>();

  constructor(private readonly context: Context) {}

  open(call: MembershipCall, sink: PartSink): { cancel(): void } {
    const stream = new SnapshotStream(this.context, sink, () => this.streams.delete(stream));
    const fail = (code: number, message: string, retryAfterMs = 0): void => {
      stream.end(code, message, retryAfterMs);
    };
    this.context.unary.resolveCaller(call, fail, (caller) => {
      if (stream.isEnded) return;
      if (!this.context.unary.permitsSuperuser('saveSnapshot', caller)) {
        fail(ErrorCode.NOAUTH, CauseMessage.SUPERUSER_REQUIRED);
      } else if (this.streams.size >= CONCURRENT_STREAMS_MAX) {
        fail(
          ErrorCode.THROTTLEDOP,
          `this replica is already streaming ${CONCURRENT_STREAMS_MAX} snapshots; retry later or on another replica`,
          RETRY_AFTER_MS,
        );
      } else {
        this.streams.add(stream);
        stream.begin(() => this.context.unary.permitsSuperuser('saveSnapshot', caller, true));
      }
    });
    return {
      cancel: () => {
        stream.dispose();
      },
    };
  }

  /** Ends all streams, for example on shutdown or divergence. */
  endAll(message: string): void {
    for (const stream of [...this.streams]) stream.end(ErrorCode.CONNECTIONLOSS, message, RETRY_AFTER_MS);
  }
}

/** One SaveSnapshot call. */
class SnapshotStream {
  isEnded = false;
  private stopWaiting = (): void => undefined;
  private unpin = (): void => undefined;
  private timer: TimerHandle = null;
  private startMs = 0;
  private chunks = 0;
  private bytes = 0;
  private isFullySent = false;
  /** The caller's backlog at the last poll, and when it last changed. */
  private backlog = 0;
  private movedMs = 0;

  constructor(
    private readonly context: Context,
    private readonly sink: PartSink,
    private readonly onEnded: () => void,
  ) {}

  begin(isPermitted: () => boolean): void {
    const { context } = this;
    this.startMs = context.clock.nowMs();
    const fail = (code: number, message: string, retryAfterMs = 0): void => {
      this.end(code, message, retryAfterMs);
    };
    this.awaitLeader();
    // Catch up with the leader first, because the snapshot must include every write that was acknowledged before the call.
    context.unary.whenFresh(LINEARIZABLE, fail, () => {
      if (this.isEnded) return;
      if (!isPermitted()) {
        fail(ErrorCode.NOAUTH, CauseMessage.SUPERUSER_REQUIRED);
        return;
      }
      this.clearTimer();
      this.awaitConfirmation();
      this.stopWaiting = context.snapshotSchedule.request(context.tree.appliedZxid, (stored) => {
        this.clearTimer();
        this.send(stored);
      });
    });
  }

  private awaitConfirmation(): void {
    this.timer = this.context.clock.setTimer(UNCONFIRMED_MS_MAX / 2, () => {
      if (this.context.confirmation.waitingMs < UNCONFIRMED_MS_MAX) this.awaitConfirmation();
      else this.end(ErrorCode.CONNECTIONLOSS, UNCONFIRMED, RETRY_AFTER_MS);
    });
  }

  /**
   * Fails the call early if this replica has no leader. The caller can then try another replica, which may still be in contact with a
   * leader.
   */
  private awaitLeader(): void {
    if (this.context.leader.leaderlessMs >= LEADERLESS_MS) {
      this.end(ErrorCode.CONNECTIONLOSS, 'this replica has no leader, so its state may be stale; retry on another replica', RETRY_AFTER_MS);
      return;
    }
    this.timer = this.context.clock.setTimer(LEADERLESS_MS / 10, () => {
      this.awaitLeader();
    });
  }

  private send(stored: SnapshotInfo): void {
    this.unpin = this.context.snapshots.pin(stored.meta.index);
    this.movedMs = this.context.clock.nowMs();
    this.readNext(stored);
  }

  private readNext(stored: SnapshotInfo): void {
    const { snapshots, host } = this.context;
    const { index } = stored.meta;
    const chunk = this.chunks;
    snapshots.readChunk(index, chunk, (error, raw) => {
      if (this.isEnded) return;
      if (error !== null) {
        host.fatal('failed to read a snapshot', error);
        return;
      }
      const opened = raw === null ? null : openChunk(raw, index, chunk);
      if (opened === null) {
        this.end(ErrorCode.CONNECTIONLOSS, 'the snapshot was deleted during the transfer; retry', RETRY_AFTER_MS);
      } else if (!opened.ok || opened.digest !== stored.digest) {
        this.refuseDamaged(stored, opened.ok ? `chunk ${chunk} belongs to a different snapshot` : opened.reason);
      } else if (chunk === 0 && !this.sendHeader(stored, opened.payload)) {
        this.refuseDamaged(stored, 'the header is missing');
      } else {
        this.sink.send(encodeMessage('SaveSnapshotResponse', { chunk: opened.payload }));
        this.chunks += 1;
        this.bytes += opened.payload.length;
        this.advance(stored);
      }
    });
  }

  /** Deletes a corrupted snapshot. A restart needs one too, so the replacement does not wait for the next call. */
  private refuseDamaged(stored: SnapshotInfo, reason: string): void {
    const { host, snapshots, snapshotSchedule } = this.context;
    const { index } = stored.meta;
    host.log('error', `the snapshot at index ${index} is corrupted (${reason}); deleting it`);
    snapshots.discard(index, (error) => {
      if (error !== null) {
        host.fatal('failed to delete a snapshot', error);
        return;
      }
      snapshotSchedule.request(index, () => undefined);
      this.end(ErrorCode.CONNECTIONLOSS, `the snapshot on disk was corrupted (${reason}); retry`, RETRY_AFTER_MS);
    });
  }

  private sendHeader(stored: SnapshotInfo, firstChunk: Uint8Array): boolean {
    const { logStore, options } = this.context;
    const summary = summaryOf(firstChunk);
    if (summary === null) return false;
    const { zxid, timeMs, znodes, sessions, featureLevel, clusterId } = summary;
    this.sink.send(
      encodeMessage('SaveSnapshotResponse', {
        header: {
          zxid,
          timeMs,
          digest: stored.digest,
          znodes,
          sessions,
          cluster: options.clusterName,
          ...toStoredLineage(logStore.lineage),
          clusterUuid: clusterId,
          featureLevel,
          members: clusterMembers(stored.meta.config),
          bytes: stored.bytes,
        },
      }),
    );
    return true;
  }

  /** Reads the next chunk, or finishes, once the caller's backlog allows it. */
  private advance(stored: SnapshotInfo): void {
    if (this.isEnded) return;
    const { clock } = this.context;
    const nowMs = clock.nowMs();
    const backlog = this.sink.backlogBytes();
    if (backlog !== this.backlog) this.movedMs = nowMs;
    this.backlog = backlog;
    if (!this.isFullySent && backlog < BACKLOG_BYTES) {
      if (this.chunks < stored.chunks) {
        this.readNext(stored);
        return;
      }
      this.isFullySent = true;
      this.sink.send(encodeMessage('SaveSnapshotResponse', { end: { chunks: this.chunks, bytes: this.bytes } }));
    } else if (this.isFullySent && backlog === 0) {
      const durationMs = Math.round(nowMs - this.startMs);
      this.context.host.log('info', 'snapshot sent to client', { zxid: stored.meta.index, bytes: this.bytes, durationMs });
      this.end(ErrorCode.OK, '');
      return;
    }
    if (nowMs - this.movedMs >= SILENCE_MS_MAX) {
      this.end(ErrorCode.OPERATIONTIMEOUT, `the client has not read any data for ${SILENCE_MS_MAX / 1000} s`);
      return;
    }
    this.timer = clock.setTimer(POLL_INTERVAL_MS, () => {
      this.advance(stored);
    });
  }

  end(code: number, message: string, retryAfterMs = 0): void {
    if (this.isEnded) return;
    this.dispose();
    this.sink.end(code, message, retryAfterMs);
  }

  /** Releases all resources without notifying the caller. */
  dispose(): void {
    if (this.isEnded) return;
    this.isEnded = true;
    this.clearTimer();
    this.stopWaiting();
    this.unpin();
    this.onEnded();
  }

  private clearTimer(): void {
    if (this.timer !== null) this.context.clock.clearTimer(this.timer);
    this.timer = null;
  }
}
