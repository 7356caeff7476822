import type { TreeApi } from '@grove/tree';

/** Size of the value history after startup, until it is known whether any watch needs values. */
const STARTING_BYTES = 4 * 1024 * 1024;

/**
 * Tracks whether any watch in the cluster requests the values of changes (data, Stat, previous data). Values take up to
 * `valueHistoryMaxBytes`, so no replica keeps them until the first such watch. After that all replicas keep them until they restart, so
 * that a client can resume on any replica.
 *
 * A starting process keeps `STARTING_BYTES` of values, including those from log replay, until every earlier session has reconnected or
 * expired. This covers a restart of all replicas, which loses the flag.
 *
 * Interest is announced immediately through the leader and repeated in session reports and their replies. If a message is lost, a few
 * values are reported as absent.
 */
export class ValueInterest {
  /** True once any watch has requested values. */
  isActive = false;
  private isStarting = true;

  constructor(
    private readonly tree: () => TreeApi,
    /** Announces that a watch needs values. A follower notifies the leader, and the leader notifies all voters. */
    private readonly announce: () => void,
  ) {}

  /** Must be called at startup, before any entry is applied. */
  begin(): void {
    this.tree().keepValues(STARTING_BYTES);
  }

  /** Called when the maximum session timeout has elapsed since startup. */
  onStarted(): void {
    this.isStarting = false;
    if (!this.isActive) this.tree().dropValues();
  }

  /** Starts keeping values, for a local watch or after another replica's announcement. */
  activate(): void {
    if (this.isActive) return;
    this.isActive = true;
    this.tree().keepValues();
    this.announce();
  }

  /** Reapplies the setting after the tree is replaced. */
  onReplaced(): void {
    if (this.isActive) this.tree().keepValues();
    else if (this.isStarting) this.tree().keepValues(STARTING_BYTES);
  }
}
