import type { ReplicaSettings } from './replica-process';

/** Options for `startReplica`. */
export interface ReplicaOptions {
  /**
   * Data directory. It is kept when the cluster stops, and reused on the next start. Defaults to a temporary directory that is deleted when
   * the cluster stops.
   */
  readonly dataDir?: string;
  /** Also serve the ZooKeeper protocol, at the addresses in `LocalCluster.zooKeeper`. Defaults to false. */
  readonly zooKeeper?: boolean;
  /** Additional replica settings, keyed by flag name, for example `{ 'session-timeout-min-ms': 200 }`. */
  readonly settings?: ReplicaSettings;
  /** Receives each line that a replica logs; pass `console.log` to print them. By default, nothing is printed. */
  readonly log?: (line: string) => void;
  /** Maximum time to wait for startup, in milliseconds. Defaults to 30,000. */
  readonly startTimeoutMs?: number;
}

/** Options for `startCluster`. */
export interface ClusterOptions extends ReplicaOptions {
  /** Number of replicas, 1 to 9. Defaults to the size of the existing cluster in `dataDir`, or 3. */
  readonly replicas?: number;
}

/** One replica of a local cluster, running in its own process. */
export interface LocalReplica {
  /** The replica number, 1 to 9. */
  readonly number: number;
  /** The client address, as host:port. */
  readonly endpoint: string;
  /** The process ID, or null while the replica is not running. */
  readonly pid: number | null;
  /** Simulates a crash by sending SIGKILL. Resolves when the process has exited. */
  kill(): Promise<void>;
  /** Performs a graceful shutdown, as for an upgrade: a leader transfers leadership first. Resolves when the process has exited. */
  stop(): Promise<void>;
  /**
   * Restarts the replica with its existing data. Resolves when the replica is ready to serve clients, or immediately if too few replicas
   * are running to form a quorum.
   */
  start(): Promise<void>;
}

/** A cluster that runs on this machine. The replicas exit when the process that started them exits, even if that process is killed. */
export interface LocalCluster {
  /** The client address (host:port) of every replica, to pass to `connect`. */
  readonly endpoints: readonly string[];
  /** The ZooKeeper connection string (host:port,…). Reading it throws unless the cluster was started with `zooKeeper: true`. */
  readonly zooKeeper: string;
  /** The replicas, ordered by number. */
  readonly replicas: readonly LocalReplica[];
  /** Returns the current leader, waiting for an election if necessary. */
  leader(): Promise<LocalReplica>;
  /** Stops all replicas, and deletes the data directory if it is temporary. */
  stop(): Promise<void>;
}
