import type { ClientCertificate, EngineApi, EngineStatus } from '@grove/engine';
import type { CertificateExpiry } from '../telemetry';
import type { Finding, QuotaUse, Severity } from '@grove/wire';
import type { BackupHealth } from '../backup/backup-supervisor';
import { byRenewal, expiresImminently, expiresSoon, timeText } from '../tls/certificate-expiry';
import type { Exposure } from '../health/exposure';
import { sharesOf } from '../connections/open-files';
import { staleBackup } from './backup-finding';
import { stalledSeconds, type Buckets, type RecentCounts } from './recent-counts';

/** The inputs to a replica's health checks. */
export interface HealthInputs {
  readonly status: EngineStatus;
  readonly missingInitialMembers: EngineApi['missingInitialMembers'];
  /** Unix time, in milliseconds. */
  readonly nowMs: number;
  readonly recent: RecentCounts;
  /** Number of times since startup that this replica and a peer had different checksums of the replicated state. */
  readonly differences: number;
  /** Event loop lag, 99th percentile. */
  readonly loopLateMs: number;
  /** Number of open files. Both `openFiles` and `openFilesMax` are 0 if unknown. */
  readonly openFiles: number;
  readonly openFilesMax: number;
  readonly diskReserveBytes: number;
  readonly certificates: readonly CertificateExpiry[];
  readonly backup?: BackupHealth | null;
  readonly unboundZooKeeperPorts: readonly number[];
  readonly unfinishedMove?: readonly ReplicaFinding[];
  readonly security?: readonly ReplicaFinding[];
  readonly exposures: readonly Exposure[];
  readonly quotas: readonly QuotaUse[];
  readonly clientCertificates?: readonly ClientCertificate[];
  /** The number of watches of the client that has the most watches. */
  readonly largestWatchCount: number;
  readonly maxWatchesPerSession: number;
  readonly maxSessions: number;
  /** Limit on client connections to this replica. */
  readonly maxConnections: number;
  readonly sinceStart: CountsSinceStart;
}

/**
 * Cumulative counters since startup. The health checks do not use them; they are reported so that clients can compute rates from two
 * samples.
 */
export interface CountsSinceStart {
  readonly uptimeMs: number;
  /** Number of reads by clients connected to this replica. `writes` likewise counts only this replica's clients. */
  readonly reads: number;
  readonly writes: number;
  readonly writeSeconds: Buckets;
}

/** Fraction of a limit above which a warning is reported. */
const warningThreshold = 0.8;
/** The disk is reported as slow if more than this fraction of the fsyncs were slow, and there were at least `slowSyncsMin` slow fsyncs. */
const slowShare = 0.01;
const slowSyncsMin = 5;
const diskHangsMs = 5_000;
/** A disk that has been stalled for this long is unlikely to recover, so the remedy mentions replacing it. */
const diskLostMs = 5 * 60_000;
/** Maximum number of leader changes in five minutes that is not reported as a finding. A rolling restart causes up to three. */
const failoversMax = 3;
/**
 * Maximum number of session expirations in five minutes that is not reported as a finding. A few expirations are normal, because some
 * clients exit without closing their sessions.
 */
const sessionsExpiredMax = 10;
const loopLateMsMax = 250;
const clusterTimeOffsetMsMax = 5_000;
/** Maximum number of quotas or certificates that are reported individually, each in a separate finding. */
const namedMax = 10;

export type ReplicaFinding = Omit<Finding, 'ofCluster'>;

/**
 * Returns this replica's findings, most severe first. Cluster-wide findings are reported only by the leader, or by every replica if there
 * is no leader.
 */
export function evaluateFindings(facts: HealthInputs): readonly Finding[] {
  const reportsClusterFindings = facts.status.role === 'leader' || facts.status.leader === 0;
  const own = [
    bootstrap,
    serving,
    state,
    disk,
    processor,
    certificates,
    clientCertificates,
    exposure,
    unboundPorts,
    clients,
    memory,
  ].flatMap((check) => [...check(facts)]);
  own.push(...(facts.unfinishedMove ?? []), ...(facts.security ?? []));
  const ofAll = reportsClusterFindings
    ? [elections, clusterTime, refusedWrites, unfinishedImport, sessions, quotas, staleBackup].flatMap((check) => [...check(facts)])
    : [];
  const found = [...own.map((each) => ({ ...each, ofCluster: false })), ...ofAll.map((each) => ({ ...each, ofCluster: true }))];
  const order: readonly Severity[] = ['problem', 'warning', 'note'];
  return found.sort((one, other) => order.indexOf(one.severity) - order.indexOf(other.severity));
}

/** Returns the findings for a caller that is no superuser. `facts` must have only the quotas and certificates that it may see. */
export function evaluateOwnFindings(facts: Pick<HealthInputs, 'status' | 'nowMs' | 'quotas' | 'clientCertificates'>): readonly Finding[] {
  const ofAll = facts.status.role === 'leader' ? [...refusedWrites(facts), ...quotas(facts)] : [];
  return [
    ...ofAll.map((each) => ({ ...each, ofCluster: true })),
    ...clientCertificates(facts).map((each) => ({ ...each, ofCluster: false })),
  ];
}

function bootstrap({ missingInitialMembers }: HealthInputs): Iterable<ReplicaFinding> {
  return missingInitialMembers.map(({ id, peerAddress }) => ({
    severity: 'warning',
    name: 'bootstrap-waiting',
    problem: `waiting for replica ${id} (${peerAddress}), because a new cluster needs all of its initial members`,
    remedy: `start replica ${id} with the same --members. If it is running, check its log and the network between the peer ports`,
  }));
}

/** Yields the lasting reasons why this replica serves no clients. `grove check` takes any other from its status. */
function* serving({ status }: HealthInputs): Iterable<ReplicaFinding> {
  if (status.levelProblem !== undefined) {
    yield {
      severity: 'problem',
      name: 'level-too-low',
      problem: "this replica serves no clients, because its version does not support the cluster's feature level",
      remedy: status.levelProblem,
    };
  }
  if (status.diverged) {
    yield {
      severity: 'problem',
      name: 'state-differs',
      problem: "this replica's state is corrupted or differs from the majority's; it serves no clients until it is rebuilt",
      remedy: "restart the replica so that its state is rebuilt; keep its logs, and test the machine's memory",
    };
  }
}

function* state({ differences, status }: HealthInputs): Iterable<ReplicaFinding> {
  if (differences === 0 || status.diverged) return;
  yield {
    severity: 'problem',
    name: 'replicas-differ',
    problem:
      'since startup, this replica has seen a peer with different data at the same zxid, so either this replica or the peer is corrupted',
    remedy:
      'compare the state checksums (digests) in `grove status`. A replica whose state differs from the majority exits and is rebuilt at its next start. If neither replica exits, keep the logs of both replicas for investigation',
  };
}

function* elections({ recent, status }: HealthInputs): Iterable<ReplicaFinding> {
  const failovers = recent.leaderChanges - recent.leaderTransfers;
  // A learner receives no vote requests, so it cannot tell a transfer from a failover.
  if (failovers <= failoversMax || status.role === 'learner') return;
  yield {
    severity: 'warning',
    name: 'leader-unstable',
    problem: `the leader changed ${failovers} times in the last five minutes, not counting transfers; each change delays writes`,
    remedy: 'check the former leaders for a slow disk, high CPU load or packet loss; their logs show when they lost leadership',
  };
}

function* clusterTime({ status: { clusterTimeOffsetMs: offsetMs = 0 } }: HealthInputs): Iterable<ReplicaFinding> {
  if (Math.abs(offsetMs) <= clusterTimeOffsetMsMax) return;
  yield {
    severity: 'warning',
    name: 'cluster-time-offset',
    problem: `cluster time is ${Math.round(Math.abs(offsetMs) / 1_000)} s ${offsetMs > 0 ? 'ahead of' : 'behind'} the replicas' clocks: znode timestamps are wrong`,
    remedy:
      "check that the replicas' clocks are correct (`timedatectl`); the next write will reset cluster time to match the clocks of a majority of replicas",
  };
}

/** A disk that needs seconds per fsync completes few of them, so one is enough, even if it has not finished. */
function describeSlowSyncs({ syncs, slowSyncs, stalledSyncs }: RecentCounts, waitingMs: number): string | null {
  if (stalledSyncs > 0) return `${stalledSyncs} of ${syncs} log fsyncs took over ${stalledSeconds} s in the last five minutes`;
  if (waitingMs > 1_000 * stalledSeconds) return `a log fsync has been running for ${Math.floor(waitingMs / 1_000)} s`;
  if (slowSyncs < slowSyncsMin || slowSyncs <= slowShare * syncs) return null;
  return `${slowSyncs} of ${syncs} log fsyncs took over 100 ms in the last five minutes`;
}

function* disk({ status, recent, diskReserveBytes }: HealthInputs): Iterable<ReplicaFinding> {
  const { diskWaitingMs, diskFreeBytes, diskLow, memoryBytes } = status;
  const slowness = describeSlowSyncs(recent, diskWaitingMs);
  if (diskWaitingMs >= diskHangsMs) {
    yield {
      severity: 'problem',
      name: 'disk-hangs',
      problem: `disk writes have been stalled for ${Math.round(diskWaitingMs / 1_000)} s; this replica cannot acknowledge writes`,
      remedy: `check the disk and the kernel log (\`dmesg\`)${diskWaitingMs < diskLostMs ? '' : ', or move the replica to another disk (see `grove member move --help`)'}`,
    };
  } else if (slowness !== null) {
    yield {
      severity: 'warning',
      name: 'disk-slow',
      problem: `${slowness}; writes wait for this disk if another replica is slow or down`,
      remedy: 'check for other load on the disk (`iostat -x 1`), or use a faster disk',
    };
  }
  if (diskFreeBytes === null) return;
  const freeText = sizeText(diskFreeBytes);
  if (diskLow) {
    yield {
      severity: 'problem',
      name: 'disk-full',
      problem: `the data disk has ${freeText} free, less than --disk-reserve-bytes (${sizeText(diskReserveBytes)})`,
      remedy: 'enlarge the disk or delete other files on it (`df -h`, `du -xh`); the replica recovers automatically',
    };
  } else if (diskFreeBytes < 2 * diskReserveBytes + memoryBytes) {
    yield {
      severity: 'warning',
      name: 'disk-filling',
      problem: `the data disk has only ${freeText} free, which is close to the space needed for the next snapshot plus --disk-reserve-bytes (${sizeText(diskReserveBytes)})`,
      remedy: 'enlarge the disk or delete other files on it (`df -h`, `du -xh`)',
    };
  }
}

function* processor({ loopLateMs }: HealthInputs): Iterable<ReplicaFinding> {
  if (loopLateMs < loopLateMsMax) return;
  yield {
    severity: 'warning',
    name: 'processor-busy',
    problem: `event loop lag is ${Math.round(loopLateMs)} ms (p99); responses are slow, and a leader may lose leadership`,
    remedy: "check for other CPU load (`top`), and raise the container's CPU limit if it has one",
  };
}

function* certificates({ certificates: expiries, nowMs }: HealthInputs): Iterable<ReplicaFinding> {
  for (const validity of expiries) {
    if (!expiresSoon(validity, nowMs)) continue;
    const { certificate, endMs } = validity;
    const refused = certificate === 'client' ? 'new client connections fail' : 'restarted replicas cannot reconnect';
    yield {
      severity: expiresImminently(validity, nowMs) ? 'problem' : 'warning',
      name: 'certificate-ends',
      problem: `the ${certificate} certificate ${endMs <= nowMs ? 'expired' : 'expires'} at ${timeText(endMs)}; after that, ${refused}`,
      remedy: `replace the --${certificate}-tls-cert and --${certificate}-tls-key files; the replica reloads them within seconds, without a restart`,
    };
  }
}

function clientCertificates({
  clientCertificates: inUse = [],
  nowMs,
}: Pick<HealthInputs, 'clientCertificates' | 'nowMs'>): ReplicaFinding[] {
  const due = byRenewal(inUse).filter((each) => expiresSoon(each, nowMs));
  return due.slice(0, namedMax).map(({ identity, endMs }) => ({
    severity: 'warning',
    name: 'client-certificate-ends',
    problem: `a client uses a certificate for ${identity} that ${endMs <= nowMs ? 'expired' : 'expires'} at ${timeText(endMs)}; after that, it cannot connect again`,
    remedy:
      "have the CA's holder renew the certificate with `grove tls renew`, copy it to the client, and restart the client so that it connects with the new one",
  }));
}

function exposure({ exposures }: HealthInputs): Iterable<ReplicaFinding> {
  return exposures.map((each) => ({ severity: 'warning', ...each }));
}

function* clients(facts: HealthInputs): Iterable<ReplicaFinding> {
  const { status, maxConnections, openFiles, openFilesMax, largestWatchCount, maxWatchesPerSession } = facts;
  if (status.connections > warningThreshold * maxConnections) {
    yield {
      severity: 'warning',
      name: 'connections-near-limit',
      problem: `${status.connections} clients are connected; the limit is ${maxConnections}`,
      remedy: 'identify the clients with `grove sessions`, or raise --client-connections-max and --client-streams-max',
    };
  }
  if (openFilesMax > 0 && openFiles > warningThreshold * sharesOf(openFilesMax).client) {
    yield {
      severity: 'warning',
      name: 'files-near-limit',
      problem: `${openFiles} files and sockets are open; the open-file limit is ${openFilesMax}, which allows at most ${sharesOf(openFilesMax).client} client connections`,
      remedy: "raise the process's open-file limit (`ulimit -n`, or LimitNOFILE in systemd)",
    };
  }
  if (status.watchLimitReached === true) {
    yield {
      severity: 'warning',
      name: 'watch-limit-reached',
      problem:
        'watches were refused in the last five minutes because the memory limit for watches was reached; a ZooKeeper client is disconnected if its watch is refused',
      remedy:
        "find the client with the most watches in the WATCHES column of `grove sessions` and replace its watches with a recursive watch, or raise --watches-max-bytes. For Watch streams and waiting calls, the replica's log names the identity",
    };
  }
  if (largestWatchCount > warningThreshold * maxWatchesPerSession) {
    yield {
      severity: 'warning',
      name: 'watches-near-limit',
      problem: `one client has ${largestWatchCount} watches; the limit is ${maxWatchesPerSession}`,
      remedy:
        'find the client in the WATCHES column of `grove sessions` and replace its watches with a recursive watch, or raise --session-watches-max',
    };
  }
}

function* refusedWrites({ status }: Pick<HealthInputs, 'status'>): Iterable<ReplicaFinding> {
  const { refusedForDisk, refusedForMemory, shortReplicas } = status;
  if (!refusedForDisk && !refusedForMemory) return;
  const reason = refusedForDisk
    ? 'too few replicas have enough free disk space'
    : `the data has reached the memory limit${usageOf(status)}`;
  yield {
    severity: 'problem',
    name: 'writes-refused',
    problem: `the cluster is rejecting writes that add data: ${reason} (replica ${shortReplicas.join(', ')})`,
    remedy: `delete unneeded znodes (\`grove rm -r PATH\`) or ${refusedForDisk ? 'enlarge the disks' : 'give all replicas more memory'}; writes resume automatically`,
  };
}

function* unfinishedImport({ status }: HealthInputs): Iterable<ReplicaFinding> {
  if (status.importPhase === 'exporting')
    yield {
      severity: 'problem',
      name: 'export-unfinished',
      problem: 'the return to ZooKeeper has begun but not finished, so neither system accepts writes',
      remedy: 'if `grove migrate back` has exited, run it again, or run `grove migrate back --cancel` to resume service in Grove',
    };
  if (status.importPhase !== 'importing') return;
  yield {
    severity: 'warning',
    name: 'import-unfinished',
    problem: 'ZooKeeper is authoritative, so the cluster rejects writes and its data may be incomplete or outdated',
    remedy:
      'this is expected during a migration, after a rehearsal and after a return to ZooKeeper. To switch to Grove, use `grove migrate run`',
  };
}

function* unboundPorts({ unboundZooKeeperPorts }: HealthInputs): Iterable<ReplicaFinding> {
  if (unboundZooKeeperPorts.length === 0) return;
  yield {
    severity: 'problem',
    name: 'zookeeper-port-unbound',
    problem: `the replica cannot listen for ZooKeeper clients on port ${unboundZooKeeperPorts.join(' and ')}`,
    remedy: "stop the process that uses the port; the replica keeps trying. If the port is free, see the replica's log",
  };
}

function usageOf({ memoryUsage }: HealthInputs['status']): string {
  return memoryUsage === undefined ? '' : `, with ${memoryUsage}`;
}

function* memory({ status }: HealthInputs): Iterable<ReplicaFinding> {
  const { memoryBytes, memoryMaxBytes, refusedForMemory } = status;
  if (memoryMaxBytes === 0 || refusedForMemory || memoryBytes <= warningThreshold * memoryMaxBytes) return;
  yield {
    severity: 'warning',
    name: 'memory-filling',
    problem: `the data uses ${sizeText(memoryBytes)} of the ${sizeText(memoryMaxBytes)} memory limit${usageOf(status)}; at the limit, the cluster rejects writes that add data`,
    remedy: 'delete unneeded znodes (`grove rm -r PATH`), or give all replicas more memory',
  };
}

function* sessions({ status, maxSessions, recent: { sessionsExpired } }: HealthInputs): Iterable<ReplicaFinding> {
  if (sessionsExpired > sessionsExpiredMax) {
    yield {
      severity: 'note',
      name: 'sessions-expired',
      problem: `${sessionsExpired} sessions expired in the last five minutes, releasing their locks and ephemeral znodes`,
      remedy:
        'check whether the clients of the expired sessions exited or could not reach any replica; `grove sessions` shows which clients are currently unresponsive',
    };
  }
  if (status.sessions <= warningThreshold * maxSessions) return;
  yield {
    severity: 'warning',
    name: 'sessions-near-limit',
    problem: `the cluster has ${status.sessions} sessions; the limit is ${maxSessions}`,
    remedy: 'identify the clients with `grove sessions` (each client needs only one session), or raise --sessions-max',
  };
}

function* quotas({ quotas: usages }: Pick<HealthInputs, 'quotas'>): Iterable<ReplicaFinding> {
  const tight = usages.flatMap(({ path, quota, count, bytes }) => [
    ...quotaWarnings(path, 'znodes', count, quota.countHard, quota.countSoft),
    ...quotaWarnings(path, 'bytes', bytes, quota.bytesHard, quota.bytesSoft),
  ]);
  tight.sort((one, other) => other.share - one.share);
  for (const { path, problem } of tight.slice(0, namedMax)) {
    yield {
      severity: 'warning',
      name: 'quota-near-limit',
      problem,
      remedy: `delete unneeded znodes under this path, or have an administrator raise the quota (see \`grove quota set ${path} --help\`)`,
    };
  }
  if (tight.length > namedMax) {
    yield {
      severity: 'warning',
      name: 'quota-near-limit',
      problem: `${tight.length - namedMax} more quotas are near their limits`,
      remedy: 'list all quotas with `grove quota list`',
    };
  }
}

function quotaWarnings(
  path: string,
  unit: string,
  used: number,
  hard: number,
  soft: number,
): { path: string; share: number; problem: string }[] {
  if (hard >= 0 && used > warningThreshold * hard) {
    const full = used >= hard ? '; writes that exceed the quota are rejected' : '';
    return [{ path, share: used / hard, problem: `${path} has ${used} ${unit}; its hard quota is ${hard}${full}` }];
  }
  return soft >= 0 && used > soft
    ? [{ path, share: used / soft, problem: `${path} has ${used} ${unit}, above its soft quota of ${soft}` }]
    : [];
}

function sizeText(bytes: number): string {
  const [unit, size] = bytes >= 1024 ** 3 ? ['GiB', 1024 ** 3] : ['MiB', 1024 ** 2];
  return `${(bytes / size).toFixed(1)} ${unit}`;
}
