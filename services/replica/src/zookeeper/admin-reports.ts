import { join } from 'node:path';
import { TLSSocket } from 'node:tls';
import { formatRemoteAddress } from '../connections/caller-identity';
import type { Json, JsonObject } from './admin-json';
import type { ZooKeeperConnection } from './connection';
import { EMULATED_VERSION, groupPairs, modeOf, outstanding, type ServerFacts } from './server-facts';

/** The bodies of the AdminServer commands, with the field names of ZooKeeper 3.9. */

/** The fields of `monitor` that `/status` also shows, and those that `srvr` also shows. */
const STATUS_FIELDS: readonly string[] = [
  'version',
  'server_state',
  'znode_count',
  'global_sessions',
  'local_sessions',
  'quorum_size',
  'learners',
];
const SRVR_FIELDS: readonly string[] = [
  'avg_latency',
  'max_latency',
  'min_latency',
  'packets_received',
  'packets_sent',
  'num_alive_connections',
  'outstanding_requests',
];
/** Grove does not track response sizes. ZooKeeper reports these values until it has measured a size. */
const NO_SIZES: JsonObject = { last_buffer_size: -1, min_buffer_size: -1, max_buffer_size: -1 };

export function monitor(facts: ServerFacts, isEnabled: (word: string) => boolean): JsonObject {
  const isShown = (name: string): boolean =>
    isEnabled('mntr') || STATUS_FIELDS.includes(name) || (isEnabled('srvr') && SRVR_FIELDS.includes(name));
  return Object.fromEntries(facts.monitor().filter(([name]) => isShown(name)));
}

export function leader({ engine }: ServerFacts): JsonObject {
  const status = engine.status();
  const address = status.config.members.find(({ id }) => id === status.leader)?.peerAddress ?? '';
  return { is_leader: status.role === 'leader', leader_id: status.leader, leader_ip: address.replace(/^\[?(.*?)\]?:[0-9]+$/, '$1') };
}

export async function serverStats(facts: ServerFacts, isEnabled: (word: string) => boolean): Promise<JsonObject> {
  const sizes = isEnabled('dirs') ? await facts.sizes() : null;
  const { latency, packetsSent, packetsReceived, authFailures } = facts.statistics;
  const status = facts.engine.status();
  const { connections: open } = facts.state();
  return {
    version: EMULATED_VERSION,
    read_only: false,
    server_stats: {
      packets_sent: packetsSent,
      packets_received: packetsReceived,
      client_response_stats: NO_SIZES,
      provider_null: false,
      server_state: modeOf(status),
      outstanding_requests: outstanding(open),
      min_latency: Math.round(latency.min),
      avg_latency: Number(latency.average.toFixed(4)),
      max_latency: Math.round(latency.max),
      ...(sizes !== null && { data_dir_size: sizes[0], log_dir_size: sizes[1] }),
      last_processed_zxid: status.appliedIndex,
      num_alive_client_connections: open.size,
      ...(isEnabled('mntr') && { uptime: facts.uptimeMs, auth_failed_count: authFailures }),
    },
    client_response: NO_SIZES,
    ...(modeOf(status) === 'leader' && { proposal_stats: NO_SIZES }),
    node_count: status.znodes,
  };
}

export async function stats(facts: ServerFacts, isEnabled: (word: string) => boolean): Promise<JsonObject> {
  return { ...(await serverStats(facts, isEnabled)), ...listConnections(facts, connectionSummary) };
}

export function connections(facts: ServerFacts): JsonObject {
  const toWall = Date.now() - facts.state().nowMs;
  return listConnections(facts, (connection) => {
    const { statistics, sessionId, timeoutMs } = connection;
    return {
      ...connectionSummary(connection),
      session_id: facts.sessionId(sessionId),
      last_operation: statistics.lastOperation,
      established: Math.round(toWall + statistics.startedAtMs),
      session_timeout: timeoutMs,
      last_cxid: statistics.lastXid,
      last_zxid: statistics.lastZxid,
      last_response_time: Math.round(toWall + statistics.lastAtMs),
      last_latency: Math.round(statistics.lastLatencyMs),
      min_latency: Math.round(statistics.latency.min),
      avg_latency: Math.round(statistics.latency.average),
      max_latency: Math.round(statistics.latency.max),
    };
  });
}

function listConnections(facts: ServerFacts, describe: (connection: ZooKeeperConnection) => JsonObject): JsonObject {
  const all = [...facts.state().connections];
  return {
    connections: all.filter(({ socket }) => !(socket instanceof TLSSocket)).map(describe),
    secure_connections: all.filter(({ socket }) => socket instanceof TLSSocket).map(describe),
  };
}

function connectionSummary({ socket, statistics, sessionId, outstanding }: ZooKeeperConnection): JsonObject {
  return {
    remote_socket_address: formatRemoteAddress(socket),
    interest_ops: sessionId === 0 ? 0 : 1,
    outstanding_requests: outstanding,
    packets_received: statistics.packetsReceived,
    packets_sent: statistics.packetsSent,
  };
}

export function configuration(facts: ServerFacts): JsonObject {
  const { dataDir, engine, zooKeeper } = facts.configuration;
  return {
    client_port: facts.state().port,
    data_dir: join(dataDir, 'snapshots'),
    data_log_dir: join(dataDir, 'log'),
    tick_time: engine.heartbeatIntervalMs,
    max_client_cnxns: zooKeeper.addressConnectionsMax,
    min_session_timeout: engine.sessionTimeoutMsMin,
    max_session_timeout: engine.sessionTimeoutMsMax,
    server_id: engine.replica,
    client_port_listen_backlog: -1,
  };
}

export async function directories(facts: ServerFacts): Promise<JsonObject> {
  const [data, log] = await facts.sizes();
  return { datadir_size: data, logdir_size: log };
}

/** Expiry times are not reported. ZooKeeper's followers also return an empty map for them. */
export function dump(facts: ServerFacts): JsonObject {
  const { ephemerals } = facts.engine.inspect(true);
  return { expiry_time_to_session_ids: {}, session_id_to_ephemeral_paths: pathsBySession(facts, ephemerals) };
}

export function watchSummary(facts: ServerFacts): JsonObject {
  const { sessions, paths, watches } = facts.watchCounts();
  return { num_connections: sessions, num_paths: paths, num_total_watches: watches };
}

export function watchesBySession(facts: ServerFacts): JsonObject {
  return { session_id_to_watched_paths: pathsBySession(facts, facts.engine.inspect(true).watches) };
}

export function watchesByPath(facts: ServerFacts): JsonObject {
  const { watches } = facts.engine.inspect(true);
  return { path_to_session_ids: Object.fromEntries(groupPairs(watches.map(({ sessionId, path }) => [path, facts.sessionId(sessionId)]))) };
}

function pathsBySession(facts: ServerFacts, owned: readonly { readonly sessionId: number; readonly path: string }[]): Json {
  return Object.fromEntries(groupPairs(owned.map(({ sessionId, path }) => [String(facts.sessionId(sessionId)), path])));
}
