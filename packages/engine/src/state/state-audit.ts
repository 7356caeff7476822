import { LOG_ORIGIN } from '@grove/storage';
import type { LogStore } from '@grove/storage';
import { Tree } from '@grove/tree';
import type { TreeApi, TreeOptions } from '@grove/tree';
import type { DigestCheckpoint } from '../consensus/peer-codec';
import type { Host } from '../ports';
import type { DigestGuard } from './digest-guard';
import { LogReplay } from './log-replay';
import type { Snapshots } from './snapshots';

/** A mismatch is left to the majority for this long. An audit that could not finish is repeated after the same time. */
const TIE_MS = 3_000;
/** While a mismatch lasts, an audit that found no fault is repeated this often. */
const REPEAT_MS = 600_000;
/** Bytes of log that are replayed per tick. */
const REPLAY_BYTES = 64 * 1024;

export interface StateAuditDeps {
  readonly guard: Pick<DigestGuard, 'isDisputed' | 'newestBlockEnd' | 'digestAt'>;
  readonly snapshots: Pick<Snapshots, 'soundestFrom' | 'pin' | 'load' | 'isStopped'>;
  readonly log: Pick<LogStore, 'logStart' | 'loadBlocks'>;
  readonly treeOptions: TreeOptions;
  readonly host: Pick<Host, 'log'>;
  /** Called if the log leads to another digest than the state had at `zxid`. The replay began at `soundZxid`. */
  onWrong(zxid: number, mine: string, rebuilt: string, soundZxid: number): void;
}

/**
 * Breaks a tie between digests (P11). If no majority decides a mismatch, each replica computes its state a second time, from a
 * snapshot and its log, while it keeps serving. A replica that gets another result has diverged.
 */
export class StateAudit {
  /** The time of the next audit, or null if there is no mismatch. */
  private dueMs: number | null = null;
  private delayMs = TIE_MS;
  private isRunning = false;

  constructor(private readonly deps: StateAuditDeps) {}

  /** Must be called several times per second. */
  poll(nowMs: number): void {
    if (this.isRunning) return;
    if (!this.deps.guard.isDisputed) {
      this.dueMs = null;
      this.delayMs = TIE_MS;
      return;
    }
    this.dueMs ??= nowMs + this.delayMs;
    if (nowMs < this.dueMs) return;
    this.dueMs = null;
    this.delayMs = TIE_MS;
    this.begin();
  }

  private begin(): void {
    const { guard, snapshots, log, treeOptions } = this.deps;
    const zxid = guard.newestBlockEnd;
    const digest = guard.digestAt(zxid);
    const base = snapshots.soundestFrom(log.logStart.index);
    const start = base?.meta ?? LOG_ORIGIN;
    if (digest === undefined || start.index < log.logStart.index || start.index > zxid) return;
    const replay = (tree: TreeApi): void => {
      this.replay(new LogReplay(tree, start, { zxid, timeMs: Infinity }), { zxid, digest }, start.index);
    };
    this.isRunning = true;
    if (base === null) {
      replay(new Tree(treeOptions));
      return;
    }
    const release = snapshots.pin(start.index);
    snapshots.load(base, treeOptions, (error, loaded, defect) => {
      release();
      if (loaded === null) this.end('could not read the snapshot to check the state', { reason: error?.message ?? defect?.reason ?? '' });
      else replay(loaded.tree);
    });
  }

  private replay(replay: LogReplay, state: DigestCheckpoint, soundZxid: number): void {
    const { deps } = this;
    // Stop if the mismatch has been decided, or an installed snapshot has replaced the state.
    if (deps.snapshots.isStopped || !deps.guard.isDisputed) {
      this.isRunning = false;
    } else if (!replay.isAtLimit) {
      deps.log.loadBlocks(replay.position.index + 1, REPLAY_BYTES, (error, blocks) => {
        for (const block of blocks) replay.add(block);
        if (error !== null) this.end('could not read the log to check the state', { reason: error.message });
        // The next block has been compacted, or is not durable yet.
        else if (blocks.length === 0) this.isRunning = false;
        else this.replay(replay, state, soundZxid);
      });
    } else if (replay.tree.digest() === state.digest) {
      this.end('no majority has decided a digest mismatch; replaying the log found no fault in the state of this replica', {
        zxid: state.zxid,
      });
    } else {
      deps.onWrong(state.zxid, state.digest, replay.tree.digest(), soundZxid);
    }
  }

  private end(message: string, fields: Record<string, string | number>): void {
    this.isRunning = false;
    this.delayMs = REPEAT_MS;
    if (!this.deps.snapshots.isStopped) this.deps.host.log('warn', message, fields);
  }
}
