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

  /**
   * Index of the entry that introduced the current configuration. If that entry is no longer in the log, this is the snapshot index, or 0
   * if there is no snapshot.
   */
  get currentIndex(): number {
    return this.steps[this.steps.length - 1]?.index ?? 0;
  }

  /** Returns true if the predicate holds for any earlier configuration that could take effect again if the log were truncated. */
  mayReturnTo(predicate: (config: ClusterConfig) => boolean): boolean {
    return this.steps.some(({ config }, at) => at < this.steps.length - 1 && predicate(config));
  }

  push(index: number, config: ClusterConfig): void {
    this.steps.push({ index, config });
  }

  /**
   * Discards the configurations that were in the truncated part of the log. Returns true if the current configuration changed as a result.
   */
  truncateFrom(index: number): boolean {
    const before = this.steps.length;
    while (this.steps.length > 1 && this.currentIndex >= index) this.steps.pop();
    return this.steps.length !== before;
  }

  /**
   * Discards the old configurations that can never take effect again, because the entries up to `index` are committed and will never be
   * truncated.
   */
  commitTo(index: number): void {
    while (this.steps.length > 1 && (this.steps[1]?.index ?? Infinity) <= index) this.steps.shift();
  }

  restartAt(index: number, config: ClusterConfig): void {
    this.steps = [{ index, config }];
  }
}
