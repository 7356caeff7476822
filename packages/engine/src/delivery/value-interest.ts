import type { Context } from '../context';
import type { TimerHandle } from '../ports';

/** Size limit for the history of znode values after startup. It applies until it is known whether any watch needs these values. */
const STARTING_BYTES = 4 * 1024 * 1024;

/**
 * Tracks whether any watch in the cluster requests the values of changes (data, Stat, previous data). Keeping these values uses up to
 * `valueHistoryMaxBytes` of memory, so no replica keeps them until the first such watch is set. After that, every replica keeps values
 * until it restarts, so that a client can resume on any replica.
 *
 * After startup, a replica keeps up to `STARTING_BYTES` of values, including those from log replay, until every earlier session has
 * reconnected or expired. This is needed after a restart of all replicas, because no replica then remembers that values were requested.
 *
 * The first watch that requests values is announced to all replicas immediately through the leader, and the announcement is repeated in
 * session reports and their replies. If an announcement is lost, a few events report their values as absent.
 */
export class ValueInterest {
  /** True once any watch has requested that its events include znode values. */
  isActive = false;
  private isStarting = true;
  private startingTimer: TimerHandle = null;

  constructor(private readonly context: Context) {}

  /** Keeps a limited history of values for the maximum session timeout. Must be called at startup, before any entry is applied. */
  start(): void {
    this.context.tree.keepValues(STARTING_BYTES);
    this.startingTimer = this.context.clock.setTimer(this.context.options.sessionTimeoutMsMax, () => {
      this.isStarting = false;
      if (!this.isActive) this.context.tree.dropValues();
    });
  }

  stop(): void {
    this.context.clock.clearTimer(this.startingTimer);
  }

  /** Starts keeping the values of changes. Called when a local watch requests them, or when another replica announces such a watch. */
  activate(): void {
    if (this.isActive) return;
    this.isActive = true;
    this.context.tree.keepValues();
    this.context.reporter.announceValueInterest();
  }

  /** Called after the tree is replaced. Applies the current size limit for the value history to the new tree. */
  onReplaced(): void {
    if (this.isActive) this.context.tree.keepValues();
    else if (this.isStarting) this.context.tree.keepValues(STARTING_BYTES);
  }
}
