import type { ClusterMember } from '@grove/wire';
import { missingBackup, overdueScheduledBackup, unconfiguredContinuousBackup } from './backup-findings';
import { isResponding, type ProbedReplica } from './probed-replica';
import { isBootstrapping, isPartial, isUp, type ClusterFinding, type ClusterOverview } from './cluster-overview';
import { LASTING_OUTAGE_MS, explainNoLeader } from './lost-quorum';

/** Clock skew that triggers a warning. Znode timestamps and certificate expiry depend on wall clocks; sessions and elections do not. */
const CLOCK_SKEW_WARNING_MS = 2_000;

/** Findings that expect the replica to catch up or the upgrade to proceed. Neither happens if its version is too old for the cluster. */
const TRANSIENT_FINDINGS = ['catching-up', 'replica-behind', 'versions-mixed'];

/** Findings that are only symptoms if a replica waits for a higher feature level, and whose remedies would do harm. */
const SYMPTOMS_OF_LOW_LEVEL = ['no-leader', 'cut-off', 'versions-mixed', 'level-not-raised'];

const CAUSES_OF_NOT_UP = ['level-too-low', 'state-differs', 'disk-hangs'];

const order = ['problem', 'warning', 'note'];

/**
 * Returns the cluster's health findings, most severe first. The list combines the findings that each replica reports about itself with the
 * results of checks that compare replicas.
 */
export function diagnoseCluster(cluster: ClusterOverview): readonly ClusterFinding[] {
  const unsupported = [...unsupportedLevel(cluster)];
  const tooOld = unsupported.flatMap(({ replicas }) => replicas);
  const isMisleading = ({ name, replicas }: ClusterFinding): boolean =>
    tooOld.length > 0 && TRANSIENT_FINDINGS.includes(name) && replicas.every((replica) => tooOld.includes(replica));
  const found = [
    ...unsupported,
    ...splitBrain(cluster),
    ...leadership(cluster),
    ...unreachableReplicas(cluster),
    ...faultTolerance(cluster),
    ...ownFindings(cluster),
    ...missingBackup(cluster),
    ...overdueScheduledBackup(cluster),
    ...unconfiguredContinuousBackup(cluster),
    ...notUp(cluster),
    ...lag(cluster),
    ...clockSkew(cluster),
    ...versions(cluster),
    ...notExamined(cluster),
  ];
  const isLevelTooLow = found.some(({ name }) => name === 'level-too-low');
  return found
    .filter((finding) => !isMisleading(finding) && !(isLevelTooLow && SYMPTOMS_OF_LOW_LEVEL.includes(finding.name)))
    .sort((one, other) => order.indexOf(one.severity) - order.indexOf(other.severity));
}

function majority({ members }: ClusterOverview): { voters: readonly ClusterMember[]; needed: number } {
  const voters = members.filter(({ voter }) => voter);
  return { voters, needed: Math.floor(voters.length / 2) + 1 };
}

/** A deposed leader may not have noticed yet, but it shares data directories with its successor. Leaders across a recovery share none. */
function* splitBrain({ probed }: ClusterOverview): Iterable<ClusterFinding> {
  const leaders = probed
    .filter(isResponding)
    .filter(({ status }) => status.role === 'leader')
    .sort((one, other) => other.status.appliedIndex - one.status.appliedIndex)
    .map(({ replica, examination }) => ({ replica, incarnations: examination?.members.flatMap((each) => each.incarnation || []) ?? [] }));
  const [newest, ...others] = leaders.filter(({ incarnations }) => incarnations.length > 0);
  const older = others.find(({ incarnations }) => !incarnations.some((each) => newest?.incarnations.includes(each)));
  if (newest === undefined || older === undefined) return;
  yield {
    severity: 'problem',
    name: 'split-brain',
    problem: `these replicas lead two separate clusters, which both accept writes and grant locks. Replica ${newest.replica} has the most recent recovery`,
    remedy:
      'stop the replicas of the cluster that you do not want to keep, move their data aside, and restart them with empty data directories',
    replicas: [newest.replica, older.replica].sort((one, other) => one - other),
  };
}

const MISTAKE_REMEDY =
  'the replica is running; correct the port in --endpoints (GROVE_ENDPOINTS) or the TLS settings, as reported for the endpoint';

function* leadership(cluster: ClusterOverview): Iterable<ClusterFinding> {
  const { probed, members, leader } = cluster;
  const responding = probed.filter(isResponding);
  if (responding.length === 0) {
    const places = probed.map(({ endpoint, silence }) => (silence?.isMistake === true ? `${endpoint} (${silence.reason})` : endpoint));
    yield {
      severity: 'problem',
      name: 'nobody-answers',
      problem: `no replica responds at ${places.join(', ')}`,
      remedy: probed.some(({ silence }) => silence?.isMistake === true)
        ? MISTAKE_REMEDY
        : 'check that the cluster is running and that --endpoints (GROVE_ENDPOINTS) and --tls are correct. To start a local cluster, run `grove start`',
      replicas: [],
    };
    return;
  }
  if (leader === 0) {
    yield { severity: 'problem', name: 'no-leader', ...explainNoLeader(cluster), replicas: [] };
    return;
  }
  for (const { replica, status } of responding) {
    if (status.leader !== 0) continue;
    const isMember = members.length === 0 || members.some((member) => member.replica === replica);
    yield isMember
      ? {
          severity: 'problem',
          name: 'cut-off',
          problem: `this replica has no leader and cannot serve writes, although other replicas follow replica ${leader}`,
          remedy: `check this replica's log to see why it cannot reach ${peerOf(members, leader)} (network, firewall or peer certificate). If the replica has been replaced by one on another machine, stop it`,
          replicas: [replica],
        }
      : {
          severity: 'warning',
          name: 'no-member',
          problem: 'this replica is running but is not a member of the cluster',
          remedy: `stop it, or add it with \`grove member add ${replica}=HOST:PEERPORT\``,
          replicas: [replica],
        };
  }
}

function peerOf(members: readonly ClusterMember[], replica: number): string {
  return members.find((member) => member.replica === replica)?.peerAddress ?? `replica ${replica}`;
}

/** Reports members that do not respond, and endpoints at which no replica responds. */
function* unreachableReplicas(cluster: ClusterOverview): Iterable<ClusterFinding> {
  const { probed, members, leader, caughtUp } = cluster;
  const leaderReport = probed.find(({ replica }) => replica === leader)?.examination ?? null;
  for (const each of probed) {
    const { replica, endpoint, via } = each;
    const silence = each.status === null ? each.silence : (each.clientPortFailure ?? null);
    if (silence === null) continue;
    const replicas = replica === null ? [] : [replica];
    const isRelayFailure = via !== undefined && each.status === null;
    const where = replica === null ? endpoint : isRelayFailure ? `this replica (queried through ${via})` : `the client port (${endpoint})`;
    const isAwaited = members.some((member) => member.replica === replica && !member.voter && member.incarnation === '');
    if (isAwaited && replica !== leader) {
      yield {
        severity: 'warning',
        name: 'member-awaited',
        problem: 'this replica was added as a member but has never joined',
        remedy: `start it with an empty --data-dir, or remove it with \`grove member remove ${replica}\``,
        replicas,
      };
    } else if (replica !== null && (caughtUp.includes(replica) || each.status !== null)) {
      yield {
        severity: 'warning',
        name: 'not-reached',
        problem: `${where} is unreachable from here, although ${caughtUp.includes(replica) ? 'the leader is in contact with the replica' : 'the replica is running'}: ${silence.reason}`,
        remedy:
          'check the firewall, DNS name and TLS settings for that port, or pass an address that is reachable from here in --endpoints',
        replicas,
      };
    } else if (silence.kind === 'unrelayed' && leaderReport === null) {
      yield {
        severity: 'warning',
        name: 'not-reached',
        problem: `this replica could not be queried, so its state is unknown: ${silence.reason}`,
        remedy: 'pass an address that is reachable from here in --endpoints',
        replicas,
      };
    } else if (replica === null && leader !== 0 && members.length > 0) {
      yield {
        severity: 'warning',
        name: 'endpoint-dead',
        problem: `no replica responds at endpoint ${endpoint}: ${silence.reason}`,
        remedy:
          'all members were found at other addresses; remove this endpoint from --endpoints (GROVE_ENDPOINTS) and from client configurations',
        replicas,
      };
    } else if (silence.kind === 'hangs') {
      yield {
        severity: 'problem',
        name: 'replica-hangs',
        problem: `${where} timed out: ${silence.reason}`,
        remedy:
          'check whether the process is suspended or the machine is hung (`ps`, `dmesg`), then restart the replica with its data directory, which loses no acknowledged write',
        replicas,
      };
    } else {
      const absentMs = leaderReport?.figures[`member-${replica ?? 0}-absent-ms`] ?? 0;
      const moveHint =
        absentMs < LASTING_OUTAGE_MS
          ? ''
          : `. It has been absent for ${Math.floor(absentMs / 60_000)} minutes; if its machine is lost, move the replica to another machine with \`grove member move ${replica}=HOST:PEERPORT\``;
      yield {
        severity: 'problem',
        name: 'replica-down',
        problem: `${where} is unreachable: ${silence.reason}`,
        remedy:
          silence.isMistake === true
            ? MISTAKE_REMEDY
            : replica === leader
              ? 'the other replicas still follow it, so check the network path from here. If it has just stopped, check again after the election'
              : replica === null || isBootstrapping(cluster)
                ? 'start the replica, or correct the address. If the replica was started and has exited, its log shows why'
                : `restart the replica, unless it is already restarting; its log shows why it exited${moveHint}`,
        replicas,
      };
    }
  }
}

/** Warns if the cluster cannot tolerate another failure. */
function* faultTolerance(cluster: ClusterOverview): Iterable<ClusterFinding> {
  const { probed, leader, caughtUp } = cluster;
  const { voters, needed } = majority(cluster);
  if (leader === 0 || voters.length === 0) return;
  const follows = (replica: number): boolean => {
    const responding = probed.find((each) => each.replica === replica && isResponding(each));
    return responding === undefined ? caughtUp.includes(replica) : isUp(cluster, responding);
  };
  const hasLeaderReport = probed.some(({ replica, examination }) => replica === leader && examination !== null);
  const isUnknown = (replica: number): boolean =>
    !hasLeaderReport && probed.some((each) => each.replica === replica && each.status === null && each.silence?.kind === 'unrelayed');
  const working = voters.filter(({ replica }) => follows(replica) || isUnknown(replica)).length;
  const awaitVoters = joiningVotersRemedy(cluster);
  if (voters.length === 1) {
    yield {
      severity: 'note',
      name: 'single-replica',
      problem: 'the cluster has a single voter, so it has no fault tolerance and only one copy of the data',
      remedy:
        awaitVoters ??
        'this is fine for development. For production, add two replicas with unused IDs: `grove member add N=HOST:PEERPORT M=HOST:PEERPORT`',
      replicas: [],
    };
  } else if (working <= needed) {
    yield {
      severity: 'warning',
      name: 'no-spare',
      problem: `${working} of ${voters.length} voters are up, and a quorum needs ${needed}. If one more fails, the cluster loses quorum`,
      remedy:
        working < voters.length
          ? 'bring the missing voters back up, and do not restart any other voter until they are up'
          : (awaitVoters ??
            'add a voter with `grove member add N=HOST:PEERPORT`. Three voters tolerate one failure, and five tolerate two'),
      replicas: [],
    };
  }
}

/** Returns the remedy for too few voters if members are already due to become voters, and null otherwise. */
function joiningVotersRemedy({ members, probed, leader, caughtUp }: ClusterOverview): string | null {
  const joining = members.filter(({ voter, observer }) => !voter && observer !== true).map(({ replica }) => replica);
  if (joining.length === 0) return null;
  const running = [leader, ...caughtUp, ...probed.filter(isResponding).map(({ replica }) => replica)];
  const absent = joining.filter((replica) => !running.includes(replica));
  if (absent.length === 0) return 'wait until the membership change has finished; `grove member list` shows its state';
  return `start replica ${absent.join(', ')}, or wait if it is running. A new member needs an empty --data-dir, and becomes a voter after it has caught up`;
}

/** Collects the findings that each replica reports about itself, and merges identical findings. */
function ownFindings({ probed }: ClusterOverview): ClusterFinding[] {
  const merged = new Map<string, ClusterFinding>();
  for (const { replica, examination } of probed) {
    for (const { ofCluster, ...finding } of examination?.findings ?? []) {
      const id = `${finding.severity} ${finding.name} ${finding.problem}`;
      merged.set(id, { ...finding, replicas: [...(merged.get(id)?.replicas ?? []), ...(replica === null || ofCluster ? [] : [replica])] });
    }
  }
  return [...merged.values()];
}

/** Reports the replicas that follow a leader but are not up, unless one of their own findings gives the cause. */
function* notUp({ probed }: ClusterOverview): Iterable<ClusterFinding> {
  for (const { replica, status, examination } of probed.filter(isResponding)) {
    if (status.leader === 0 || status.notUpReason === undefined) continue;
    if (examination?.findings.some(({ name }) => CAUSES_OF_NOT_UP.includes(name)) === true) continue;
    yield {
      severity: 'problem',
      name: 'catching-up',
      problem: `this replica is running, but is not up: ${status.notUpReason}`,
      remedy:
        "stop no other replica until it is up. If the APPLIED column of `grove status` does not increase, check the replica's disk, its CPU and the network between replicas",
      replicas: [replica],
    };
  }
}

function lag({ behind }: ClusterOverview): ClusterFinding[] {
  return behind.map(({ replica, entries }) => ({
    severity: 'problem',
    name: 'replica-behind',
    problem: `this replica is ${entries} entries behind what the cluster had committed a few seconds ago, so it cannot serve clients and adds no fault tolerance`,
    remedy:
      'check whether the replica is catching up (the APPLIED column of `grove status`). If it is not, its disk, CPU or network is too slow',
    replicas: [replica],
  }));
}

/** Reports clock skew between replicas, but only if the skew is too large to be explained by request latency. */
function* clockSkew({ probed }: ClusterOverview): Iterable<ClusterFinding> {
  const known = probed.flatMap(({ replica, clockAheadMs }) =>
    replica === null || clockAheadMs === null ? [] : [{ replica, ...clockAheadMs }],
  );
  const [first] = [...known].sort((one, other) => other.min - one.min);
  const [last] = [...known].sort((one, other) => one.max - other.max);
  if (first === undefined || last === undefined || first.min - last.max < CLOCK_SKEW_WARNING_MS) return;
  yield {
    severity: 'warning',
    name: 'clocks-apart',
    problem: `the clock of replica ${first.replica} is ${Math.round((first.min - last.max) / 1_000)} s ahead of replica ${last.replica}. Cluster time follows the majority, but each replica validates tokens and certificates against its own clock`,
    remedy: 'synchronize both clocks with NTP; check with `timedatectl` or `chronyc tracking` on each machine',
    replicas: [first.replica, last.replica].sort((one, other) => one - other),
  };
}

function* unsupportedLevel({ probed }: ClusterOverview): Iterable<ClusterFinding> {
  const responding = probed.filter(isResponding);
  const level = Math.max(...responding.map(({ status }) => status.featureLevel));
  for (const { status, examination } of responding) {
    if (examination === null || examination.featureLevelSupported >= level) continue;
    yield {
      severity: 'problem',
      name: 'level-unsupported',
      problem: `this replica cannot catch up: its version ${status.version} supports feature levels up to ${examination.featureLevelSupported}, but the cluster is at level ${level}`,
      remedy: 'install the version that the other replicas run; the feature level cannot be lowered',
      replicas: [status.replica],
    };
  }
}

function* versions({ probed, leader }: ClusterOverview): Iterable<ClusterFinding> {
  const responding = probed.filter(isResponding);
  const known = [...new Set(responding.map(({ status }) => status.version))];
  if (known.length > 1) {
    const each = known.map((version) => `${version} on ${numbersOf(responding.filter(({ status }) => status.version === version))}`);
    yield {
      severity: 'note',
      name: 'versions-mixed',
      problem: `the replicas run different versions: ${each.join(', ')}`,
      remedy: 'this is expected during a rolling upgrade; finish upgrading one replica at a time',
      replicas: [],
    };
    return;
  }
  const level = Math.max(...responding.map(({ status }) => status.featureLevel));
  const supported = Math.min(...responding.map(({ examination, status }) => examination?.featureLevelSupported ?? status.featureLevel));
  // Raising the level needs a leader, and a cluster that is not bootstrapped yet has no level.
  if (leader === 0 || supported <= level) return;
  yield {
    severity: 'note',
    name: 'level-not-raised',
    problem: `the cluster is at feature level ${level}, but all replicas support level ${supported}`,
    remedy: 'once you are sure that you will not downgrade Grove, raise the feature level with `grove member raise`',
    replicas: [],
  };
}

function* notExamined(cluster: ClusterOverview): Iterable<ClusterFinding> {
  const notChecked = 'its disk, memory, clock and certificates were not checked';
  for (const { replica, status, silence, examination } of cluster.probed) {
    if (replica === null) continue;
    if (silence?.kind === 'refuses' || (examination?.partial === true && !isPartial(cluster))) {
      yield {
        severity: 'warning',
        name: 'superuser-differs',
        problem: `this replica rejects superuser credentials that the other replicas accept, so ${notChecked}`,
        remedy:
          'configure this replica with the same --superuser-digest, or the same --superuser-x509 and --client-tls-ca, as the other replicas',
        replicas: [replica],
      };
    } else if (silence?.kind === 'unverified') {
      yield {
        severity: 'warning',
        name: 'not-examined',
        problem: `only this replica's status is available, so ${notChecked}: ${silence.reason}`,
        remedy: 'retry later, because the replica may be verifying many logins; if you use a token, check that it can reach the issuer',
        replicas: [replica],
      };
    } else if (silence?.kind === 'unrelayed' && status !== null) {
      yield {
        severity: 'note',
        name: 'not-examined',
        problem: `only this replica's status is available, so ${notChecked}: ${silence.reason}`,
        remedy: 'enable TLS on the peer port, or pass an address that is reachable from here in --endpoints',
        replicas: [replica],
      };
    }
  }
}

function numbersOf(replicas: readonly ProbedReplica[]): string {
  return `replica ${replicas.map(({ replica }) => String(replica)).join(', ')}`;
}
