/** The time between the end of a holder's write and its next one. */
export const WRITE_INTERVAL_MS = 50;
/** The time limit for holders to become leaders and to complete a write. */
export const RECOVERY_MS = 60_000;

export interface HoldersPlan {
  /** A path that no earlier holders have used. */
  readonly root: string;
  readonly sessionTimeoutMs: number;
  /**
   * One holder starts at each endpoint. After a disconnect, it tries the following endpoints in order. With the usual random order, the
   * number of disconnects in a rolling restart would differ between targets by chance.
   */
  readonly endpoints: readonly string[];
}

/** What the application of one holder has observed. */
export interface Outcome {
  readonly lostLeaderships: number;
  /** How often the application was told that its session is suspended or lost. A suspension that ends in a loss counts once. */
  readonly disconnects: number;
  /** The writes whose error reached the application, after the client library's retries. */
  readonly failedWrites: number;
  /** Includes retries, and writes that failed. */
  readonly slowestWriteMs: number;
}

/**
 * One application per server, all with the same client library. Each has its own session, is the only candidate of its own election, runs
 * again after losing it, and makes one write at a time.
 */
export interface Holders {
  /** Resolves once each holder is the leader, is connected to its own server and has written. Outcomes count from then on. */
  start(plan: HoldersPlan): Promise<void>;
  /** Resolves once each holder is the leader and has completed a write that began after this call. */
  recover(): Promise<void>;
  /** Closes the sessions, and returns the outcomes in the order of the endpoints. */
  stop(): Promise<Outcome[]>;
}
