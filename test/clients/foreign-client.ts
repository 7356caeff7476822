import type { GroveCluster } from '../cluster/grove-cluster';

/** A third-party client library and the test program that exercises it. */
export interface ForeignClient {
  readonly name: string;
  /** Whether this client's test is fast enough for every commit: it runs in seconds and downloads little or nothing. */
  readonly quick: boolean;
  /** Whether this client's test starts its own servers and ignores the given endpoints. */
  readonly startsServers?: boolean;
  /**
   * Prepares the client. Returns either a description of a missing prerequisite, or a `run` function that resolves to the program's `ok …`
   * lines. `run` may kill and restart replicas of `cluster`.
   */
  prepare():
    | { readonly missing: string }
    | { readonly run: (endpoints: readonly string[], cluster?: GroveCluster) => Promise<readonly string[]> };
}
