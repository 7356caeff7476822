import type { ClusterConfig } from './types';

interface ConfigAt {
  readonly index: number;
  readonly config: ClusterConfig;
}

/** The cluster configurations in the retained log. The latest one is in effect, whether or not it is committed (Raft §4.1). */
export class ConfigHistory {
  private steps: ConfigAt[];

  constructor(index: number, config: ClusterConfig) {
    this.steps = [{ index, config }];
  }

  get current(): ClusterConfig {
    return this.steps[this.steps.length - 1]?.config ?? { members: [] };
  }

  /** Index of the entry that introduced the current configuration. If that entry precedes the log, this is the snapshot index or 0. */
  get currentIndex(): number {
    return this.steps[this.steps.length - 1]?.index ?? 0;
  }

  /** Returns true if an earlier configuration, which a truncation could restore, satisfies the predicate. */
  mayReturnTo(predicate: (config: ClusterConfig) => boolean): boolean {
    return this.steps.some(({ config }, at) => at < this.steps.length - 1 && predicate(config));
  }

  push(index: number, config: ClusterConfig): void {
    this.steps.push({ index, config });
  }

  /** Reverts the configurations in a truncated tail. Returns true if the current configuration changed. */
  truncateFrom(index: number): boolean {
    const before = this.steps.length;
    while (this.steps.length > 1 && this.currentIndex >= index) this.steps.pop();
    return this.steps.length !== before;
  }

  /** Discards configurations that can no longer be restored, given that entries up to `index` will never be truncated. */
  commitTo(index: number): void {
    while (this.steps.length > 1 && (this.steps[1]?.index ?? Infinity) <= index) this.steps.shift();
  }

  restartAt(index: number, config: ClusterConfig): void {
    this.steps = [{ index, config }];
  }
}
