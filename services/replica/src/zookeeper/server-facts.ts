import { hostname } from 'node:os';
import { join } from 'node:path';
import type { EngineApi, EngineStatus } from '@grove/engine';
import { votersOf } from '@grove/raft';
import type { Configuration } from '../configuration/configuration';
import { release, version } from '../version';
import type { ZooKeeperConnection } from './connection';
import { fileDescriptors, directoryBytes } from './host-stats';
import type { ShownSessionIds } from './shown-session-ids';
import type { ServerStatistics } from './statistics';

/** The emulated ZooKeeper version, Grove's version and the build date, in the format of ZooKeeper 3.9, which clients and exporters parse. */
export const EMULATED_VERSION = `3.9.5-grove-${version}, built on ${release.date} 00:00 UTC`;
export const NOT_SERVING = 'This ZooKeeper instance is not currently serving requests';

/** Commands that list znode paths. Their callers are not authenticated, so they are refused if the cluster has an access policy. */
export const PATH_WORDS: readonly string[] = ['dump', 'wchc', 'wchp'];

/** Server state that the commands need in addition to the engine and the configuration. */
export interface ServerState {
  readonly port: number;
  /** The second, TLS-only port, if there is one. */
  readonly tlsPort: number | null;
  /** Offset from the gRPC port to the ZooKeeper port, or null if members' client addresses are not published. */
  readonly distance: number | null;
  readonly connections: ReadonlySet<ZooKeeperConnection>;
  readonly sessionIds: ShownSessionIds;
  readonly nowMs: number;
}

/** The values that both the four-letter-word commands and the AdminServer commands report. */
export class ServerFacts {
  private readonly sinceMs = performance.now();

  constructor(
    readonly engine: EngineApi,
    readonly configuration: Configuration,
    readonly statistics: ServerStatistics,
    readonly state: () => ServerState,
  ) {}

  get uptimeMs(): number {
    return Math.round(this.state().nowMs - this.sinceMs);
  }

  /** Returns the ID under which clients know a session. */
  sessionId(id: number): number | bigint {
    const { sessionIds } = this.state();
    sessionIds.load();
    return sessionIds.of(id);
  }

  /** Returns the values of `mntr`, by name without the `zk_` prefix. */
  monitor(): [string, string | number][] {
    const { statistics } = this;
    const { latency } = statistics;
    const status = this.engine.status();
    const { connections } = this.state();
    const { sessions, inStep, connected, watchCount } = this.engine.inspect(false);
    const { members } = status.config;
    const files = fileDescriptors();
    const voters = votersOf(status.config);
    const inStepMembers = members.filter(({ id }) => inStep.includes(id));
    const inStepVoters = inStepMembers.filter(({ id }) => voters.includes(id));
    return [
      ['version', EMULATED_VERSION],
      ['server_state', modeOf(status)],
      ['avg_latency', Number(latency.average.toFixed(4))],
      ['max_latency', Math.round(latency.max)],
      ['min_latency', Math.round(latency.min)],
      ['packets_received', statistics.packetsReceived],
      ['packets_sent', statistics.packetsSent],
      ['bytes_received_count', statistics.bytesReceived],
      ['response_bytes', statistics.bytesSent],
      ['num_alive_connections', connections.size],
      ['outstanding_requests', outstanding(connections)],
      ['znode_count', status.znodes],
      ['watch_count', watchCount],
      ['ephemerals_count', sessions.reduce((sum, { ephemeralCount }) => sum + ephemeralCount, 0)],
      ['global_sessions', status.sessions],
      ['local_sessions', 0],
      ['uptime', this.uptimeMs],
      ['connection_request_count', statistics.connectRequests],
      ['connection_rejected', statistics.connectionsRefused],
      ['auth_failed_count', statistics.authFailures],
      ['unsuccessful_handshake', statistics.handshakesFailed],
      ...(files === null
        ? []
        : ([
            ['open_file_descriptor_count', files.open],
            ['max_file_descriptor_count', files.max],
          ] satisfies [string, number][])),
      ...(members.length > 1 ? ([['quorum_size', voters.length]] satisfies [string, number][]) : []),
      ...(status.role === 'leader'
        ? ([
            ['learners', connected.length],
            ['synced_followers', inStepVoters.length],
            ['synced_observers', inStepMembers.length - inStepVoters.length],
          ] satisfies [string, number][])
        : []),
    ];
  }

  /** Returns the disk usage of the snapshots and of the log, in bytes. */
  sizes(): Promise<[number, number]> {
    const { dataDir } = this.configuration;
    return Promise.all([directoryBytes(join(dataDir, 'snapshots')), directoryBytes(join(dataDir, 'log'))]);
  }

  watchCounts(): { readonly sessions: number; readonly paths: number; readonly watches: number } {
    const { watches } = this.engine.inspect(true);
    const sessions = new Set(watches.map(({ sessionId }) => sessionId));
    const paths = new Set(watches.map(({ path }) => path));
    return { sessions: sessions.size, paths: paths.size, watches: watches.length };
  }
}

export function modeOf({ role, ready, config }: EngineStatus): string {
  if (!ready) return 'read-only';
  if (config.members.length === 1) return 'standalone';
  return role === 'leader' ? 'leader' : role === 'learner' ? 'observer' : 'follower';
}

export function outstanding(connections: ReadonlySet<ZooKeeperConnection>): number {
  let sum = 0;
  for (const connection of connections) sum += connection.outstanding;
  return sum;
}

/** Returns a non-sensitive subset of the environment. */
export function environment(): Record<string, string> {
  return {
    'zookeeper.version': EMULATED_VERSION,
    'host.name': hostname(),
    'node.version': process.version,
    'os.name': process.platform,
    'os.arch': process.arch,
  };
}

/** Groups pairs by key, in the order of first appearance. */
export function groupPairs<Value>(pairs: readonly (readonly [string, Value])[]): Map<string, Value[]> {
  const groups = new Map<string, Value[]>();
  for (const [key, value] of pairs) groups.getOrInsert(key, []).push(value);
  return groups;
}
