import { setTimeout as sleep } from 'node:timers/promises';
import type { ImportChange } from '@grove/wire';
import type { ZooKeeperState } from '../../zookeeper-state';
import type { ImportRun } from '../cluster/import-run';
import type { Selection } from '../source/selection';
import { ConnectionLost } from '../source/serve-process';
import type { RunReport } from './run-report';

const POLL_INTERVAL_MS = 50;
/** An empty batch at this interval detects that the cluster has failed or that another run has taken over. */
const HEARTBEAT_INTERVAL_MS = 2_000;
/** The cluster has caught up when a round takes less time than this, or carries fewer changes. */
const CAUGHT_UP_MS = 250;
const CAUGHT_UP_CHANGES = 1_000;

/** Sends ZooKeeper's new transactions to the cluster. */
export class Follower {
  /** When a poll last found a new transaction, on the clock of `performance.now()`. */
  lastTransactionMs = 0;
  /** The zxid of the last committed batch. */
  clusterZxid = 0;
  private lastBatchMs = -Infinity;
  private lastZxid: number;
  private readonly unreadable = new Set<string>();

  constructor(
    private readonly state: ZooKeeperState,
    private readonly selection: Selection,
    private readonly run: ImportRun,
    private readonly report: RunReport,
    private readonly signal: AbortSignal,
  ) {
    this.lastZxid = state.lastZxid;
  }

  /** Returns when so little is outstanding that a switch would be short. */
  async catchUp(): Promise<void> {
    for (;;) {
      const startMs = performance.now();
      if ((await this.round()) < CAUGHT_UP_CHANGES || performance.now() - startMs < CAUGHT_UP_MS) return;
    }
  }

  /** Follows until `event` settles, and returns its result. Outlasts a lost connection to ZooKeeper's hosts. */
  async followUntil<T>(event: Promise<T>): Promise<T> {
    const settled = event.then(
      () => true,
      () => true,
    );
    // A promise that stays pending would retain one reaction per round if it were raced, so it wakes the loop through a signal.
    const wake = new AbortController();
    void settled.then(() => wake.abort());
    const isSettled = (): boolean => wake.signal.aborted;
    let isDisconnected = false;
    while (!isSettled()) {
      try {
        await this.round();
        isDisconnected = false;
      } catch (error) {
        this.signal.throwIfAborted();
        if (!(error instanceof ConnectionLost)) throw error;
        if (!isDisconnected) this.report.warn(`ZooKeeper's files cannot be read, so the switch must wait; reconnecting: ${error.message}`);
        isDisconnected = true;
      }
      await sleep(POLL_INTERVAL_MS, undefined, { signal: wake.signal }).catch(() => undefined);
      this.signal.throwIfAborted();
    }
    return event;
  }

  /** Sends the changes that ZooKeeper's state has just returned, and waits until they are committed. */
  async send(changes: readonly ImportChange[]): Promise<void> {
    this.noteProgress();
    this.run.sourceZxid = this.state.zxidBound;
    this.clusterZxid = await this.run.commit(this.selection.changes(changes));
    this.lastBatchMs = performance.now();
  }

  /** Returns the number of changes. */
  private async round(): Promise<number> {
    const changes = await this.state.poll(this.signal);
    const isDue = this.run.sourceZxid !== this.state.zxidBound || performance.now() - this.lastBatchMs >= HEARTBEAT_INTERVAL_MS;
    if (changes.length > 0 || isDue) await this.send(changes);
    else this.noteProgress();
    return changes.length;
  }

  private noteProgress(): void {
    const { state, report, unreadable } = this;
    if (state.lastZxid !== this.lastZxid) this.lastTransactionMs = performance.now();
    this.lastZxid = state.lastZxid;
    for (const { label, failure } of state.servers) {
      if (failure === null) unreadable.delete(label);
      else if (!unreadable.has(label)) {
        unreadable.add(label);
        report.warn(`${label} cannot be read, so the switch must wait for it; retrying: ${failure}`);
      }
    }
  }
}
