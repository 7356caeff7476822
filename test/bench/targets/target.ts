import type { ConnectionAuth, Protocol } from '../load/job';

export const GROVE_TARGETS = [
  'grove',
  'baseline',
  'grove-access',
  'grove-quotas',
  'grove-no-history',
  'grove-limits',
  'grove-tls',
  'grove-five',
  'grove-zookeeper',
  'baseline-zookeeper',
] as const;
export const TARGET_NAMES = [...GROVE_TARGETS, 'zookeeper', 'zookeeper-tls', 'zookeeper-five', 'etcd', 'etcd-tls', 'etcd-five'] as const;
export type TargetName = (typeof TARGET_NAMES)[number];

/** A local cluster with fsync enabled. All targets use the same disk. Servers are numbered from 0. */
export interface RunningTarget {
  readonly name: TargetName;
  readonly protocol: Protocol;
  /** The client host:port of each server. */
  readonly endpoints: readonly string[];
  /** The gRPC host:port of each server, whichever protocol `endpoints` are for (Grove only). */
  readonly nativeEndpoints?: readonly string[];
  readonly entry?: ConnectionAuth;
  /** Process IDs of the running servers. */
  readonly pids: readonly number[];
  pidOf(server: number): number;
  /** Waits for a leader and returns its server number. */
  leader(): Promise<number>;
  /** Returns the term or epoch, which increases with each election. */
  term(): Promise<number>;
  /** Whether the server responds and has a leader. */
  serves(server: number): Promise<boolean>;
  /** Returns the number of snapshots that the servers have taken so far. */
  snapshots(): Promise<number>;
  /** Returns the longest recent event loop stall on any server, or null if the target does not report it. */
  loopStallMs(): Promise<number | null>;
  /**
   * Starts recording the CPU time of long event loop iterations. Returns a function that gets the recorded times, in milliseconds. This
   * field is undefined if the target does not support such recording.
   */
  readonly watchTicks?: (() => () => number[]) | undefined;
  /** Kills the server with SIGKILL. */
  kill(server: number): Promise<void>;
  /** Stops the server gracefully, with SIGTERM. */
  shutDown(server: number): Promise<void>;
  /** Restarts a stopped server. Poll `serves` for readiness. */
  restart(server: number): void;
  signal(server: number, signal: 'SIGSTOP' | 'SIGCONT'): void;
  /** Delays each disk sync of the server by `ms`. `Infinity` blocks them, and 0 ends the fault. Null if unsupported. */
  readonly delaySyncs: ((server: number, ms: number) => void) | null;
  stop(): Promise<void>;
}

/** The address that a server listens on, and the command prefix with which it is started. */
export interface Host {
  readonly address: string;
  /** Command prefix, for example to enter a network namespace. */
  readonly launcher: readonly string[];
}

/** A self-signed certificate, its key, and a file that contains both. */
export interface TlsFiles {
  readonly cert: string;
  readonly key: string;
  readonly both: string;
}

export interface TargetOptions {
  /** An empty directory for the servers' data and logs. */
  readonly directory: string;
  /** Output directory for the servers' V8 profiles (Grove only). */
  readonly profileDirectory?: string | undefined;
  /** The host of each server. By default, all servers listen on the loopback address. */
  readonly hosts?: readonly Host[];
  /** Path of a library to preload into the servers. The library delays disk syncs on demand. */
  readonly shim?: string;
  /** Approximate number of writes between snapshots. Defaults to the target's setting. */
  readonly snapshotEvery?: number;
  /** Number of servers. Defaults to 3. */
  readonly servers?: number;
  /** If set, enables TLS both for client connections and between the servers. */
  readonly tls?: TlsFiles;
  /** Called with the servers' peer ports. Returns the host through which the servers must reach each other (Grove and ZooKeeper only). */
  readonly routePeers?: (ports: readonly number[]) => Promise<string>;
  /** If true, no measuring code is loaded into the servers, and `watchTicks` is unavailable. */
  readonly uninstrumented?: boolean;
  /** Additional flags for Grove replicas. */
  readonly flags?: Readonly<Record<string, string>>;
}

export interface Target {
  readonly name: TargetName;
  /** Returns installation instructions, or null if the target is installed. */
  missing(): string | null;
  start(options: TargetOptions): Promise<RunningTarget>;
}

export const SERVERS = [0, 1, 2] as const;
export const LOOPBACK: Host = { address: '127.0.0.1', launcher: [] };

export function hostOf({ hosts }: TargetOptions, server: number): Host {
  return hosts?.[server] ?? LOOPBACK;
}
