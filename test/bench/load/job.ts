import type { Workload } from '../workloads';

/**
 * The protocol or client that generates the load. `grove-unary` uses unary calls instead of the session stream. `grove-client`,
 * `zookeeper-java` and `zookeeper-node` use real client libraries.
 */
export type Protocol =
  | 'grove'
  | 'grove-unary'
  | 'grove-zookeeper'
  | 'zookeeper'
  | 'etcd'
  | 'grove-client'
  | 'zookeeper-java'
  | 'zookeeper-node';

/** Credentials and TLS settings for a connection. */
export interface ConnectionAuth {
  /** Credentials in the form `user:password`. */
  readonly password?: string;
  /** The CA certificate in PEM format. Enables TLS. */
  readonly ca?: string;
  /** The address to connect from. */
  readonly localAddress?: string;
}

/** The servers that a generator connects to. */
export interface Destination {
  readonly protocol: Protocol;
  /** Server addresses, as host:port. Sessions are assigned to them round-robin. */
  readonly endpoints: readonly string[];
  readonly entry?: ConnectionAuth | undefined;
}

/** A job that creates a range of znodes, unless they already exist. */
export interface FillJob extends Destination {
  readonly type: 'fill';
  /** The path under which all the znodes are created. The job also creates this znode. */
  readonly root: string;
  /** The range of znode numbers: `from` inclusive, `to` exclusive. */
  readonly from: number;
  readonly to: number;
  /** Number of children per intermediate parent znode, or 0 to put all znodes directly below the root. */
  readonly perParent: number;
  readonly dataBytes: number;
}

/** Runs and measures a closed-loop workload. */
export interface RunJob extends Destination {
  readonly type: 'run';
  readonly workload: Workload;
  readonly warmUpMs: number;
  readonly measureMs: number;
}

/** Runs a closed-loop workload, and measures it in intervals that the parent ends with `next`. */
export interface IntervalsJob extends Destination {
  readonly type: 'intervals';
  readonly workload: Workload;
}

/** Runs a closed-loop workload until the command `stop`. Sessions move to the next server if theirs fails. */
export interface FailoverJob extends Destination {
  readonly type: 'failover';
  readonly workload: Workload;
}

/** Runs the same workload against several destinations in alternating time slices. */
export interface AlternateJob extends Destination {
  readonly type: 'alternate';
  readonly others: readonly Destination[];
  readonly workload: Workload;
  readonly turnMs: number;
  /** Number of rounds. Each round gives every destination two time slices. */
  readonly rounds: number;
}

/** Writes at a constant rate regardless of server state. The command `next` marks the start of a fault, and `stop` ends the job. */
export interface ProbeJob extends Destination {
  readonly type: 'probe';
  readonly dataBytes: number;
  readonly writesPerSecond: number;
}

/** Opens sessions and sets watches, advancing one step per `next` command. */
export interface WatchersJob extends Destination {
  readonly type: 'watchers';
  readonly sessions: number;
  /** Total number of watches to set across all sessions. Each watch is on a different znode. */
  readonly watches: number;
  /** Number of changes to make to the single znode that every session watches. */
  readonly changes: number;
}

/** Lists the children of a znode, one request at a time. */
export interface ListJob extends Destination {
  readonly type: 'list';
  readonly path: string;
  readonly calls: number;
}

/** Floods a server until the command `stop`. */
export interface FloodJob extends Destination {
  readonly type: 'flood';
  readonly kind: 'reads' | 'writes' | 'sessions' | 'passwords';
}

/** Runs many sessions with persistent watches, and checks their events. */
export interface FleetJob extends Destination {
  readonly type: 'fleet';
  readonly sessions: number;
  readonly watchesEach: number;
}

export type Job = FloodJob | FleetJob | FillJob | RunJob | IntervalsJob | FailoverJob | AlternateJob | ProbeJob | WatchersJob | ListJob;

export interface LoadResult {
  readonly operations: number;
  readonly failures: number;
  readonly durationMs: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly p999Ms: number;
  /** The longest interval without any response. */
  readonly longestGapMs: number;
  /** Number of responses received in each interval of STEP_MS. */
  readonly steps: readonly number[];
  /** CPU time used by the generator, in milliseconds. */
  readonly cpuMs: number;
}

/** Resolution of `LoadResult.steps` and of the failover timeline. */
export const STEP_MS = 100;

/** One write made by a `ProbeJob`, timed with the machine's monotonic clock. */
export interface ProbedWrite {
  readonly sentMs: number;
  readonly answeredMs: number;
}

/**
 * Messages from the load generator to its parent process. Some messages mark the start and end of the measurement, so that the parent can
 * sample server CPU time at those moments.
 */
export type JobReport =
  | { readonly type: 'done' }
  | { readonly type: 'filled'; readonly durationMs: number; readonly longestGapMs: number }
  | { readonly type: 'measuring' }
  | { readonly type: 'measured'; readonly result: LoadResult }
  /** `rounds` is indexed by round and then by destination. */
  | { readonly type: 'alternated'; readonly rounds: readonly (readonly { readonly operations: number; readonly ms: number }[])[] }
  | { readonly type: 'probing' }
  /** Reported when a write that was sent after the `next` command has succeeded. */
  | { readonly type: 'recovered' }
  | { readonly type: 'probed'; readonly accepted: readonly ProbedWrite[] }
  | { readonly type: 'step'; readonly name: WatchersStep | FleetStep; readonly values: readonly number[] }
  | { readonly type: 'listed'; readonly callsMs: readonly number[] }
  | { readonly type: 'failed'; readonly reason: string };

/**
 * The steps of a `WatchersJob`:
 * - `sessions`: all sessions are open.
 * - `fan-out`: all sessions were notified of one change. The reported values are the event count and the times to the first and last event,
 *   in milliseconds.
 * - `watches`: the watches on distinct znodes are set.
 */
export type WatchersStep = 'sessions' | 'fan-out' | 'watches';

/**
 * The steps of a `FleetJob`:
 * - `open`: all sessions have set their watches.
 * - `reconnected`: all sessions are connected again after a fault.
 * - `checked`: the values are the numbers of expired sessions, of expected events, of lost or repeated events, of pings per second before
 *   the first fault, of streams that timed out, and of streams that a replica ended.
 */
export type FleetStep = 'open' | 'reconnected' | 'checked';

/** A command to a running generator: advance to the next step, or stop. */
export type GeneratorCommand = 'next' | 'stop';
