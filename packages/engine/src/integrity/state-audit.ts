import { LOG_ORIGIN } from '@grove/storage';
import { Tree } from '@grove/tree';
import type { Context } from '../context';
import type { StateDigest } from '../snapshots/state-digest';
import { LogReplay } from '../log/log-replay';
import { treeOptions } from '../snapshots/tree-options';

/** Bytes of log that are replayed per tick. */
const REPLAY_BYTES = 64 * 1024;

/** An audit is `unreadable` if its snapshot or log is damaged. An `interrupted` audit can be repeated. */
export type AuditResult = 'correct' | 'unreadable' | 'interrupted';

export interface AuditRequest extends StateDigest {
  /** The number of changes up to `zxid`, if it is known. */
  readonly changeCount: number | undefined;
  /** The audit is interrupted once this returns false. */
  isNeeded(): boolean;
  /** Not called if the state is wrong. `baseZxid` is the zxid at which the replay was to begin. */
  done(result: AuditResult, baseZxid: number): void;
}

/**
 * Computes a state a second time, from a snapshot and the log, while the replica keeps serving (P11). This finds a wrong state without
 * help from a peer. It builds a second tree, so only one audit runs at a time.
 */
export class StateAudit {
  isRunning = false;

  constructor(private readonly context: Context) {}

  /** Must not be called while an audit is running. */
  begin(request: AuditRequest): void {
    const { logStore, options, snapshots } = this.context;
    const base = snapshots.soundestFrom(logStore.logStart.index);
    const start = base?.meta ?? LOG_ORIGIN;
    const replay = (tree: Tree): void => {
      this.replay(new LogReplay(tree, start, { zxid: request.zxid, timeMs: Infinity }), request, start.index);
    };
    this.isRunning = true;
    if (start.index > request.zxid) {
      this.end(request, 'interrupted', start.index);
    } else if (start.index < logStore.logStart.index) {
      this.fail(request, 'no snapshot reaches the start of the log', logStore.logStart.index);
    } else if (base === null) {
      replay(new Tree(treeOptions(options)));
    } else {
      const release = snapshots.pin(start.index);
      snapshots.load(base, treeOptions(options), (error, loaded, defect) => {
        release();
        if (loaded === null) this.fail(request, error?.message ?? defect?.reason ?? '', start.index);
        else replay(loaded.tree);
      });
    }
  }

  private replay(replay: LogReplay, request: AuditRequest, baseZxid: number): void {
    const { context } = this;
    const { zxid, digest, changeCount } = request;
    const replayedCount = replay.tree.history.nextPosition;
    if (!this.isNeeded(request)) {
      this.end(request, 'interrupted', baseZxid);
    } else if (!replay.isAtLimit) {
      context.logStore.loadBlocks(replay.position.index + 1, REPLAY_BYTES, (error, blocks) => {
        for (const block of blocks) replay.add(block);
        if (error !== null) this.fail(request, error.message, baseZxid);
        // The next block has been compacted, or is not durable yet.
        else if (blocks.length === 0) this.end(request, 'interrupted', baseZxid);
        else this.replay(replay, request, baseZxid);
      });
    } else if (replay.tree.digest() !== digest) {
      context.divergence.onAuditFailed(zxid, digest, replay.tree.digest(), baseZxid);
    } else if (changeCount !== undefined && changeCount !== replayedCount) {
      context.divergence.onAuditFailed(
        zxid,
        `${digest} after ${changeCount} changes`,
        `${digest} after ${replayedCount} changes`,
        baseZxid,
      );
    } else {
      this.end(request, 'correct', baseZxid);
    }
  }

  private isNeeded(request: AuditRequest): boolean {
    return !this.context.snapshots.isStopped && request.isNeeded();
  }

  private fail(request: AuditRequest, reason: string, baseZxid: number): void {
    const isNeeded = this.isNeeded(request);
    if (isNeeded) this.context.host.log('warn', 'could not read the snapshot or the log to verify the state', { reason });
    this.end(request, isNeeded ? 'unreadable' : 'interrupted', baseZxid);
  }

  private end(request: AuditRequest, result: AuditResult, baseZxid: number): void {
    this.isRunning = false;
    request.done(result, baseZxid);
  }
}
