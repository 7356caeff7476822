/** The results for one kind of client during a scenario. */
export interface LoadReport {
  readonly clients: string;
  readonly requests: number;
  readonly failures: readonly string[];
  /** The longest wait for a response. */
  readonly longestPauseMs: number;
}

/**
 * Commands for the client process, which replies to each command. `begin` resets the counters. `report` waits until every client has
 * received another response, and then returns the counters. `pause` and `resume` control the load.
 */
export type LoadOrder = 'begin' | 'report' | 'pause' | 'resume';
