import { collectDefaultMetrics, Gauge, type Registry } from 'prom-client';
import { declareQuotas, type NamedQuota } from './quota-metrics';
import { declareBackupMetrics } from './backup-metrics';
import { EventLoopLagMonitor } from './event-loop-lag';
import { plaintextMetrics } from './plaintext-metrics';
import { refusalCounters } from './refusal-metrics';
import { RequestCounter } from './request-counter';
import { SlicedRegistry } from './sliced-registry';
import { SumCounter } from './sum-counter';
import { CallCounter } from './call-counter';
import { TallyCounter } from './tally-counter';
import { WeightedHistogram } from './weighted-histogram';

/** Values of the replica's gauges, read once per scrape. The names match those in `/status`. */
export interface ReplicaGauges {
  readonly term: number;
  readonly isLeader: boolean;
  readonly hasLeader: boolean;
  readonly ready: boolean;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly historyFirstZxid: number;
  readonly historyBytes: number;
  readonly znodes: number;
  readonly quotasExceeded: number;
  /** Free disk space in bytes, or null if unknown. */
  readonly diskFreeBytes: number | null;
  readonly diskReserveBytes: number;
  readonly diskLow: boolean;
  readonly memoryBytes: number;
  /** Memory limit in bytes, or 0 if there is no limit. */
  readonly memoryMaxBytes: number;
  readonly watchLimitReached?: boolean;
  readonly refusedForMemory: boolean;
  readonly refusedForDisk: boolean;
  readonly diskWaitingMs: number;
  readonly watches: number;
  readonly sessions: number;
  readonly connections: number;
  readonly members: number;
  readonly featureLevel: number;
}

/** Latency buckets for requests, from 0.5 ms to 10 s. */
const requestSeconds = [0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10];
/** A local read takes well under 0.5 ms. */
const readSeconds = [0.00005, 0.0001, 0.00025, ...requestSeconds];
/** Histogram buckets for fsync latency. An fsync takes about 0.25 ms on a healthy disk and seconds on a failing disk. */
const fsyncSeconds = [0.0001, 0.00025, 0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.25, 0.5, 1, 2.5];
/** Histogram buckets for the time spent applying log entries. Applying blocks the event loop, so one run should take well under 50 ms. */
const applySeconds = [0.00005, 0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.5];
const snapshotSeconds = [0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 120, 300];

/**
 * The default prom-client metrics that are removed. Gauges whose names end in `_total` are removed because they fail `promtool check
 * metrics`. The event loop lag metrics are removed because this package measures the lag itself.
 */
const excludedDefaultMetrics: readonly (string | RegExp)[] = [
  'nodejs_active_handles_total',
  'nodejs_active_requests_total',
  'nodejs_active_resources_total',
  /^nodejs_eventloop_lag/,
];

const UNUSED_MONITOR_MS = 60_000;

/**
 * A histogram type that exposes only `observeMany`, because observations made through the methods inherited from prom-client would not
 * appear in the metrics output.
 */
type BatchObserver = Pick<WeightedHistogram, 'observeMany'>;

export type Metrics = ReturnType<typeof createMetrics>;

/**
 * Declares the metrics of a replica. Names follow the Prometheus conventions and pass `promtool check metrics`. Every label has a small,
 * bounded set of values, so cardinality does not grow with the data.
 * `gauges` is called exactly once per scrape. It returns null until the replica has a state to report.
 */
export function createMetrics(gauges: () => ReplicaGauges | null, quotas: () => readonly NamedQuota[] = () => []) {
  let shown: ReplicaGauges | null = null;
  const registry: Registry = new SlicedRegistry(() => {
    shown = gauges();
  });
  const registers = [registry];
  declareQuotas(registry, quotas);
  // Set a long sampling interval for prom-client's event loop monitor. Its metrics are removed below, but at the default interval the
  // monitor would still wake an idle process 100 times per second.
  collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: UNUSED_MONITOR_MS });
  for (const metric of registry.getMetricsAsArray()) {
    if (excludedDefaultMetrics.some((left) => (typeof left === 'string' ? left === metric.name : left.test(metric.name)))) {
      registry.removeSingleMetric(metric.name);
    }
  }
  const counter = (name: string, help: string): SumCounter => new SumCounter({ name, help, registers });
  const histogram = (name: string, help: string, buckets: number[]): BatchObserver =>
    new WeightedHistogram({ name, help, buckets, registers });

  declareGauges(() => shown, registers);
  const lag = new EventLoopLagMonitor();
  declareEventLoopLag(lag, registers);

  return {
    registry,

    buildInfo: new Gauge({
      name: 'grove_build_info',
      help: "Always 1. The label `version` is this replica's Grove version.",
      labelNames: ['version'] as const,
      registers,
    }),

    requestsTotal: new RequestCounter(registers),
    readsTotal: counter('grove_reads_total', "Number of reads served to this replica's clients."),
    readLatencySeconds: histogram(
      'grove_read_latency_seconds',
      'Time from receiving a read to responding, in seconds. In a session, one read at a time is measured, and its latency is also recorded for the reads that overlap it.',
      readSeconds,
    ),
    writesReceivedTotal: counter('grove_writes_received_total', "Number of writes received from this replica's clients."),
    writesTotal: counter('grove_writes_total', 'Number of client writes that this replica has responded to.'),
    writeLatencySeconds: histogram(
      'grove_write_latency_seconds',
      'Time from receiving a write to responding, in seconds. For writes that complete in the same batch, the latency of the oldest write is recorded for each of them.',
      requestSeconds,
    ),
    auditLinesLostTotal: counter('grove_audit_lines_lost_total', 'Number of audit log lines that could not be written.'),
    slowRequestsTotal: counter(
      'grove_slow_requests_total',
      "Number of requests from this replica's clients that took longer than `--slow-request-ms`. The server log reports the cause.",
    ),

    proposalsTotal: counter('grove_proposals_total', 'Number of blocks (batches of log entries) that this replica proposed as leader.'),
    proposedEntriesTotal: counter('grove_proposed_entries_total', 'Number of log entries that this replica proposed as leader.'),
    proposedBytesTotal: counter(
      'grove_proposed_bytes_total',
      'Total size of the log entry batches that this replica proposed as leader, in bytes.',
    ),
    leaderChangesTotal: counter(
      'grove_leader_changes_total',
      'Number of leader changes seen by this replica, excluding the first leader after startup.',
    ),
    leaderTransfersTotal: counter(
      'grove_leader_transfers_total',
      'Number of leader changes in which the previous leader transferred leadership. Only voters count them.',
    ),

    fsyncSeconds: histogram('grove_fsync_seconds', 'Time to write a batch of log entries and sync it to disk, in seconds.', fsyncSeconds),
    logWrittenBytesTotal: counter('grove_log_written_bytes_total', 'Bytes written to the log and synced to disk.'),
    appliedEntriesTotal: counter('grove_applied_entries_total', 'Number of log entries applied to the tree.'),
    applySeconds: histogram(
      'grove_apply_seconds',
      'Time spent applying committed log entries in one event loop iteration, in seconds.',
      applySeconds,
    ),

    snapshotsTotal: counter('grove_snapshots_total', 'Number of snapshots taken by this replica.'),
    snapshotSeconds: histogram('grove_snapshot_seconds', 'Time to take a snapshot in the background, in seconds.', snapshotSeconds),
    snapshotBytes: new Gauge({
      name: 'grove_snapshot_bytes',
      help: 'Size of the latest snapshot taken by this replica, in bytes.',
      registers,
    }),

    watchEventsTotal: counter('grove_watch_events_total', "Number of watch events sent to this replica's clients."),
    sessionsExpiredTotal: counter('grove_sessions_expired_total', 'Number of sessions that this replica expired as leader.'),
    identityDelayedTotal: counter(
      'grove_identity_requests_delayed_total',
      'Number of requests that waited because their identity had used up its window or its rate limit. `grove top` names the identities.',
    ),
    identityRejectedTotal: counter(
      'grove_identity_requests_rejected_total',
      'Number of requests and new sessions that were rejected because of a rate limit or a session limit. `grove top` names the identities.',
    ),
    digestDifferencesTotal: counter(
      'grove_digest_differences_total',
      "Number of times that a peer's state digest differed from this replica's. Any value above 0 means that replicas diverged.",
    ),

    framesReceivedTotal: counter('grove_frames_received_total', 'Number of frames received on Session RPC streams.'),
    framesSentTotal: counter('grove_frames_sent_total', 'Number of frames sent on Session RPC streams.'),
    frameReceivedBytesTotal: counter(
      'grove_frame_received_bytes_total',
      'Total size of the frames received on Session RPC streams, in bytes.',
    ),
    frameSentBytesTotal: counter('grove_frame_sent_bytes_total', 'Total size of the frames sent on Session RPC streams, in bytes.'),

    unaryCallsTotal: new CallCounter({
      name: 'grove_unary_calls_total',
      help: 'Number of completed unary RPCs, by `method` and status `code` (0 means success).',
      registers,
    }),
    unaryCallSeconds: histogram('grove_unary_call_seconds', 'Time from receiving a unary RPC to responding, in seconds.', requestSeconds),
    watchStreams: new Gauge({ name: 'grove_watch_streams', help: 'Number of open Watch RPC streams.', registers }),
    sessionStreams: new Gauge({ name: 'grove_session_streams', help: 'Number of open Session RPC streams.', registers }),

    refusalCounter: refusalCounters(registers),
    ...plaintextMetrics(registers),
    backup: declareBackupMetrics(registers),

    peerMessagesSentTotal: peerCounter(
      'grove_peer_messages_sent_total',
      'Number of messages sent to other replicas, by `channel` (control, append or snapshot).',
      registers,
    ),
    peerSentBytesTotal: peerCounter(
      'grove_peer_sent_bytes_total',
      'Bytes sent to other replicas, by `channel` (control, append or snapshot).',
      registers,
    ),
    peerMessagesReceivedTotal: peerCounter(
      'grove_peer_messages_received_total',
      'Number of messages received from other replicas, by `channel` (control, append or snapshot).',
      registers,
    ),
    peerReceivedBytesTotal: peerCounter(
      'grove_peer_received_bytes_total',
      'Bytes received from other replicas, by `channel` (control, append or snapshot).',
      registers,
    ),
    peerMessagesDroppedTotal: peerCounter(
      'grove_peer_messages_dropped_total',
      'Number of outgoing peer messages that were dropped because the peer was disconnected or was not reading, by `channel` (control, append or snapshot).',
      registers,
    ),
    peerResetsTotal: peerCounter(
      'grove_peer_resets_total',
      'Number of peer connections that failed or were refused, by `channel` (control, append or snapshot).',
      registers,
    ),
    peerConnections: new Gauge({
      name: 'grove_peer_connections',
      help: 'Number of open connections to other replicas, by `channel` (control, append or snapshot).',
      labelNames: ['channel'] as const,
      registers,
    }),

    /** Stops the event loop lag monitor. */
    stop: (): void => lag.stop(),
  };
}

function peerCounter(name: string, help: string, registers: Registry[]): TallyCounter<'channel'> {
  const counter = new TallyCounter({ name, help, registers }, 'channel');
  for (const channel of ['control', 'append', 'snapshot']) counter.add(channel, 0);
  return counter;
}

/** Registers the gauges of the replica's state. They are computed only during a scrape. */
function declareGauges(read: () => ReplicaGauges | null, registers: Registry[]): void {
  const declare = (name: string, help: string, value: (gauges: ReplicaGauges) => number, whileStarting = 0): void => {
    const gauge: Gauge = new Gauge({
      name,
      help,
      registers,
      collect: () => {
        const gauges = read();
        gauge.set(gauges === null ? whileStarting : value(gauges));
      },
    });
  };
  declare('grove_term', 'Current Raft term of this replica.', (g) => g.term);
  declare('grove_is_leader', '1 if this replica is the leader, otherwise 0.', (g) => Number(g.isLeader));
  declare('grove_has_leader', '1 if this replica knows the current leader, otherwise 0.', (g) => Number(g.hasLeader));
  declare('grove_ready', '1 if this replica is ready to serve clients, otherwise 0.', (g) => Number(g.ready));
  declare('grove_commit_index', 'Highest log index that this replica knows to be committed.', (g) => g.commitIndex);
  declare('grove_applied_index', 'Highest log index that this replica has applied to the tree.', (g) => g.appliedIndex);
  declare(
    'grove_history_first_zxid',
    'Oldest zxid (transaction ID) retained in the change history. Watches use this history to resume.',
    (g) => g.historyFirstZxid,
  );
  declare(
    'grove_history_bytes',
    'Size of the change history, in bytes. This is the value that is compared with the history size limit.',
    (g) => g.historyBytes,
  );
  declare('grove_znodes', 'Number of znodes in the tree.', (g) => g.znodes);
  declare(
    'grove_quotas_exceeded',
    'Number of quota limits that are currently exceeded. A hard limit that refuses writes is not exceeded; see grove_quota_used.',
    (g) => g.quotasExceeded,
  );
  declare(
    'grove_disk_free_bytes',
    'Free space on the file system that holds the log, in bytes. NaN if unknown.',
    (g) => g.diskFreeBytes ?? NaN,
    NaN,
  );
  declare(
    'grove_disk_reserve_bytes',
    'Free disk space threshold, in bytes, below which this replica reports that it is low on disk space. 0 if disk space is not monitored; NaN during startup.',
    (g) => g.diskReserveBytes,
    NaN,
  );
  declare(
    'grove_disk_low',
    "1 if this replica's free disk space has fallen to the threshold in `grove_disk_reserve_bytes`, otherwise 0.",
    (g) => Number(g.diskLow),
  );
  declare('grove_memory_bytes', 'Estimated memory used by data, caches, watches and pending requests, in bytes.', (g) => g.memoryBytes);
  declare(
    'grove_memory_max_bytes',
    'Memory limit, in bytes. When estimated memory use reaches this limit, writes that increase the data size are refused. 0 means no limit; NaN during startup.',
    (g) => g.memoryMaxBytes,
    NaN,
  );
  declare(
    'grove_watch_limit_reached',
    '1 if this replica refused a watch in the last five minutes because of `--watches-max-bytes`, otherwise 0.',
    (g) => Number(g.watchLimitReached === true),
  );
  declare(
    'grove_refused_for_memory',
    '1 if the cluster is refusing writes that increase the data size because a replica has reached its memory limit, otherwise 0.',
    (g) => Number(g.refusedForMemory),
  );
  declare(
    'grove_refused_for_disk',
    '1 if the cluster is refusing writes that increase the data size because fewer than a quorum of replicas have enough free disk space, otherwise 0.',
    (g) => Number(g.refusedForDisk),
  );
  declare(
    'grove_disk_waiting_seconds',
    'Time since the disk last made progress on pending log writes, in seconds. 0 if no writes are pending.',
    (g) => g.diskWaitingMs / 1_000,
  );
  declare('grove_watches', 'Number of watches registered on this replica.', (g) => g.watches);
  declare('grove_sessions', 'Number of active sessions in the cluster.', (g) => g.sessions);
  declare('grove_connections', 'Number of Session streams and ZooKeeper connections on this replica.', (g) => g.connections);
  declare('grove_members', 'Number of cluster members, voting and non-voting, known to this replica.', (g) => g.members);
  declare('grove_feature_level', 'Current feature level of the cluster.', (g) => g.featureLevel);
}

function declareEventLoopLag(monitor: EventLoopLagMonitor, registers: Registry[]): void {
  const declare = (statistic: 'mean' | 'p99' | 'max', help: string): void => {
    const gauge: Gauge = new Gauge({
      name: `grove_event_loop_lag_${statistic}_seconds`,
      help,
      registers,
      collect: () => gauge.set(monitor.read()[statistic]),
    });
  };
  declare('mean', 'Mean event loop lag over the last measurement window (at least 5 s), in seconds.');
  declare('p99', '99th percentile of event loop lag over the last measurement window (at least 5 s), in seconds.');
  declare(
    'max',
    'Maximum event loop lag over the last measurement window (at least 5 s), in seconds. Up to 0.02 too low, or 0.25 on an idle replica.',
  );
}
