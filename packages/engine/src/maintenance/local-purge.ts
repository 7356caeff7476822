import type { Context } from '../context';
import type { TimerHandle } from '../ports';

/** Time for followers and watchers that lag slightly to pass the purge, before the entries that they need are deleted. */
const GRACE_MS = 1000;
/** The further time for a continuous backup to store those entries. A backup that is failing gets a gap instead of blocking the purge. */
const BACKUP_WAIT_MS = 6000;
const POLL_MS = 50;
/** The delay before a failed step is repeated doubles between these limits, because a step may rewrite all snapshots. */
const RETRY_MS_MIN = 1000;
const RETRY_MS_MAX = 60_000;

const NO_SPACE = 'free some disk space';

/** A step passes null to `done` after it has succeeded, or else the reason why it must be repeated later. */
type Step = (done: (obstacle: string | null) => void) => void;

/**
 * Carries out a replicated purge on this replica (see "Purge" in packages/storage/DESIGN.md). The state has the zxid of the last purge, and
 * the log has the zxid of the last completed one. All steps are idempotent, and run again after a restart until the two are equal.
 */
export class LocalPurge {
  private isRunning = false;
  private completedZxid = this.context.logStore.purgedZxid;
  /** The purge that was complete when the state was lost. It becomes 0 when data from before that purge arrives. */
  private revokedZxid = 0;
  /** The end of the log after its old segment was closed. The log is compacted up to this index. */
  private cutIndex = 0;
  private isAwaitingBackup = false;
  private backedUpIndex = 0;
  private timer: TimerHandle | null = null;
  private waiters: { readonly zxid: number; readonly done: (isPurged: boolean) => void }[] = [];

  constructor(private readonly context: Context) {}

  /** Starts a purge if the state requires one. Call it whenever the state has changed. */
  check(): void {
    const zxid = this.context.tree.purgeZxid;
    if (this.isRunning || this.context.isStopped) return;
    if (zxid < this.completedZxid || this.revokedZxid > 0) this.checkRebuild(zxid);
    if (zxid <= this.completedZxid) return;
    this.isRunning = true;
    this.context.host.log('info', 'purging the history and all deleted data', { zxid });
    this.run(this.stepsFor(zxid), RETRY_MS_MIN, () => {
      this.context.host.log('info', 'purged the history and all deleted data', { zxid });
      this.completedZxid = zxid;
      this.isRunning = false;
      const { waiters } = this;
      this.waiters = waiters.filter((waiter) => waiter.zxid > zxid);
      for (const waiter of waiters) if (waiter.zxid <= zxid) waiter.done(true);
      this.check();
    });
  }

  /** The index up to which the continuous backup must store the log before this purge deletes it, or 0. */
  get awaitedIndex(): number {
    const index = Math.min(this.cutIndex, this.context.logStore.logEnd.index);
    return this.isAwaitingBackup && this.context.snapshotSchedule.isBackedUp && index > this.backedUpIndex ? index : 0;
  }

  onBackedUp(index: number): void {
    this.backedUpIndex = Math.max(this.backedUpIndex, index);
  }

  /** Call it before a chunk of a peer's snapshot at `index` is stored. */
  onSnapshotChunk(index: number): void {
    if (index < this.revokedZxid || this.context.logStore.logEnd.index > 0) this.revokedZxid = 0;
  }

  /** Calls `done` with true once the purge at `zxid` is complete, or with false if the replica stops first. */
  whenPurged(zxid: number, done: (isPurged: boolean) => void): void {
    if (zxid <= this.completedZxid || this.context.isStopped) done(zxid <= this.completedZxid);
    else this.waiters.push({ zxid, done });
  }

  stop(): void {
    if (this.timer !== null) this.context.clock.clearTimer(this.timer);
    for (const waiter of this.waiters.splice(0)) waiter.done(false);
  }

  /**
   * A replica that has lost its state may receive the purged data from a peer that still has it. The completion is revoked before any data
   * arrives, because a crash can leave parts of that data behind. It is restored if the first data is a snapshot from after the purge.
   */
  private checkRebuild(zxid: number): void {
    if (zxid < this.completedZxid) {
      this.revokedZxid = this.completedZxid;
      this.noteCompleted(0);
    }
    const { logStart, logEnd } = this.context.logStore;
    if (logEnd.index === 0) return;
    if (logStart.index >= this.revokedZxid) this.noteCompleted(this.revokedZxid);
    this.revokedZxid = 0;
  }

  private noteCompleted(zxid: number): void {
    this.completedZxid = zxid;
    this.context.logStore.notePurged(zxid, (error) => this.orFatal(() => undefined)(error, true));
  }

  private stepsFor(zxid: number): Step[] {
    const { context } = this;
    const { logStore, ports } = context;
    return [
      (done) => {
        logStore.closeSegment(this.orFatal((isClosed) => done(isClosed ? null : `cannot create a log segment; ${NO_SPACE}`)));
      },
      (done) => {
        this.cutIndex = logStore.logEnd.index;
        this.isAwaitingBackup = true;
        this.after(GRACE_MS, () => this.awaitBackup(BACKUP_WAIT_MS, done));
      },
      (done) => {
        context.tree.dropPurgedChanges();
        this.compactLog(done);
      },
      (done) => {
        logStore.erase(this.orFatal((isErased) => done(isErased ? null : `cannot rewrite the first log segment; ${NO_SPACE}`)));
      },
      (done) => {
        context.snapshots.eraseBefore(
          zxid,
          this.orFatal((isErased) => done(isErased ? null : `cannot rewrite the snapshot store; ${NO_SPACE}`)),
        );
      },
      // The history comes last, because it retains whatever the log and the snapshot store contain when it starts again.
      (done) => {
        if (ports.history === undefined) done(null);
        else ports.history.purge(zxid, (error) => done(error === null ? null : `cannot delete the history: ${error.message}`));
      },
      (done) => {
        logStore.notePurged(zxid, (error) => this.orFatal(() => done(null))(error, true));
      },
    ];
  }

  private awaitBackup(leftMs: number, done: (obstacle: null) => void): void {
    this.isAwaitingBackup = leftMs > 0 && this.awaitedIndex !== 0;
    if (this.isAwaitingBackup) this.after(POLL_MS, () => this.awaitBackup(leftMs - POLL_MS, done));
    else done(null);
  }

  /** Takes a snapshot at or after `cutIndex` if there is none, and then compacts the log. */
  private compactLog(done: (obstacle: string | null) => void): void {
    const { context } = this;
    const { logStore, snapshotSchedule } = context;
    const again = (): void => {
      this.after(POLL_MS, () => this.compactLog(done));
    };
    // The log may have been truncated, and then does not reach the index again until the next write.
    this.cutIndex = Math.min(this.cutIndex, logStore.logEnd.index);
    const index = logStore.blockEndAtOrBefore(this.cutIndex).index;
    if (context.divergence.isDiverged) done('the state has diverged');
    else if (snapshotSchedule.isInstalling || context.tree.appliedZxid < index) again();
    else if ((snapshotSchedule.usable?.meta.index ?? 0) >= index) snapshotSchedule.compactTo(index, () => done(null));
    else if (snapshotSchedule.obstacle !== null) done(snapshotSchedule.obstacle);
    else snapshotSchedule.request(index, again);
  }

  private run(steps: readonly Step[], retryMs: number, done: () => void): void {
    const [step, ...remainingSteps] = steps;
    if (step === undefined) {
      done();
      return;
    }
    step((obstacle) => {
      if (this.context.isStopped) return;
      if (obstacle === null) {
        this.run(remainingSteps, RETRY_MS_MIN, done);
        return;
      }
      this.context.host.log('warn', `the purge is postponed: ${obstacle}`, { retryMs });
      this.after(retryMs, () => this.run(steps, Math.min(2 * retryMs, RETRY_MS_MAX), done));
    });
  }

  private orFatal(callback: (isDone: boolean) => void): (error: Error | null, isDone: boolean) => void {
    return (error, isDone) => {
      // A graceful shutdown may close a store during a step.
      if (this.context.isStopped) return;
      if (error === null) callback(isDone);
      else this.context.host.fatal('failed to purge deleted data', error);
    };
  }

  private after(delayMs: number, run: () => void): void {
    if (!this.context.isStopped) this.timer = this.context.clock.setTimer(delayMs, run);
  }
}
