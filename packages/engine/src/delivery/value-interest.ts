import type { TreeApi } from '@grove/tree';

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

  constructor(
    private readonly tree: () => TreeApi,
    /** Announces that a watch needs values. A follower notifies the leader, and the leader notifies all voters. */
    private readonly announce: () => void,
  ) {}

  /** Starts keeping a limited history of values. Must be called at startup, before any entry is applied. */
  begin(): void {
    this.tree().keepValues(STARTING_BYTES);
  }

  /** Called when the maximum session timeout has elapsed since startup. */
  onStarted(): void {
    this.isStarting = false;
    if (!this.isActive) this.tree().dropValues();
  }

  /** Starts keeping the values of changes. Called when a local watch requests them, or when another replica announces such a watch. */
  activate(): void {
    if (this.isActive) return;
    this.isActive = true;
    this.tree().keepValues();
    this.announce();
  }

  /** Called after the tree is replaced. Applies the current size limit for the value history to the new tree. */
  onReplaced(): void {
    if (this.isActive) this.tree().keepValues();
    else if (this.isStarting) this.tree().keepValues(STARTING_BYTES);
  }
}
