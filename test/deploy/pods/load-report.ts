/** The results for one kind of client during a scenario. */
export interface LoadReport {
  readonly clients: string;
  readonly requests: number;
  readonly failures: readonly string[];
  /** The longest wait for a response. */
  readonly longestPauseMs: number;
}

/**
 * Commands for the client process, each of which gets a reply. `begin` resets the counters, `report` returns them after every client has
 * received another response, and `pause` and `resume` control the load.
 */
export type LoadOrder = 'begin' | 'report' | 'pause' | 'resume';
