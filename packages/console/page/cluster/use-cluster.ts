import {
  diagnoseCluster,
  highestCommitIndex,
  isPartial,
  isResponding,
  laggingReplicas,
  overviewOf,
  type ClusterFinding,
  type ClusterOverview,
  type ProbedReplica,
} from '@grove/diagnosis';
import { CallError } from '../calls';
import { Store } from '../store';
import { ActivityLog, type Activity } from './activity';
import { queryReplica, clusterMembers } from './query-replicas';
import { usePolling } from './use-polling';

const POLL_INTERVAL_MS = 2_000;
/** Poll interval while the user is looking at a view other than the Cluster view. */
const BACKGROUND_POLL_INTERVAL_MS = 5_000;
/** Wait this long for an election to finish before reporting that there is no leader. */
const ELECTION_MS = 600;

export interface ClusterPoll {
  readonly atMs: number;
  readonly cluster: ClusterOverview;
  readonly findings: readonly ClusterFinding[];
  /**
   * True if the replicas denied the diagnostics request because the caller is not the superuser. In that case only the basic status of each
   * replica is available.
   */
  readonly isRefused: boolean;
  /** Load samples of the last few minutes. */
  readonly activity: readonly Activity[];
  /**
   * For each unresponsive replica, the time at which it first failed a poll. The time is null if the replica was already down when polling
   * began.
   */
  readonly missedSinceMs: ReadonlyMap<number, number | null>;
}

/** The history of load samples. It is shared by all views for the lifetime of the page. */
const log = new ActivityLog();

/** The latest poll, or null if there is none or it failed. `error` is set if the member list could not be loaded. */
export const clusterState = new Store<{ readonly poll: ClusterPoll | null; readonly error: unknown }>({ poll: null, error: null });

/** Keeps `clusterState` current. It polls in every view, for the header and so that the charts have history when the Cluster view opens. */
export function useClusterPolling(isEnabled: boolean, isViewOpen: boolean): void {
  usePolling(
    isViewOpen ? POLL_INTERVAL_MS : BACKGROUND_POLL_INTERVAL_MS,
    async (signal) => {
      if (!isEnabled) return;
      const before = clusterState.get().poll;
      try {
        const poll = await pollCluster(before);
        if (!signal.aborted) clusterState.set({ poll, error: null });
      } catch (error) {
        // A failure of the console server says nothing about the replicas.
        const isConsole = error instanceof CallError && error.reason === 'NOCONSOLE';
        if (!signal.aborted) clusterState.set({ poll: null, error: isConsole ? null : error });
      }
    },
    [isEnabled, isViewOpen],
  );
}

async function pollCluster(before: ClusterPoll | null): Promise<ClusterPoll> {
  let probed = await examineAll();
  if (overviewOf(probed).leader === 0 && before?.cluster.leader !== 0 && probed.some(isResponding)) {
    await new Promise((resolve) => setTimeout(resolve, ELECTION_MS));
    // Poll again, but only the replicas that responded the first time. An unresponsive replica is unlikely to have recovered yet.
    probed = await Promise.all(probed.map(async (each) => (isResponding(each) ? examine(each.replica, each.endpoint) : each)));
  }
  const atMs = Date.now();
  // A replica is lagging if it has not applied what was already committed at the previous poll.
  const cluster = overviewOf(probed, before === null ? [] : laggingReplicas(probed, highestCommitIndex(before.cluster.probed)));
  const examinations = probed.flatMap(({ examination }) => (examination === null || examination.partial === true ? [] : examination));
  const isRefused = examinations.length === 0 && (isPartial(cluster) || probed.some(({ silence }) => silence?.kind === 'refuses'));
  return {
    atMs,
    cluster,
    findings: diagnoseCluster(cluster).filter(({ name }) => !isRefused || name !== 'superuser-differs'),
    isRefused,
    activity: log.add(atMs, examinations),
    missedSinceMs: missedSince(probed, atMs, before),
  };
}

function missedSince(probed: readonly ProbedReplica[], atMs: number, before: ClusterPoll | null): ClusterPoll['missedSinceMs'] {
  const since = (replica: number): number | null => {
    if (before === null) return null;
    return before.missedSinceMs.has(replica) ? (before.missedSinceMs.get(replica) ?? null) : atMs;
  };
  return new Map(
    probed.flatMap(({ replica, status }) => (replica === null || status !== null ? [] : [[replica, since(replica)] as const])),
  );
}

async function examineAll(): Promise<readonly ProbedReplica[]> {
  const members = await clusterMembers();
  return Promise.all(members.map(({ replica, clientAddress }) => examine(replica, clientAddress)));
}

async function examine(replica: number, endpoint: string): Promise<ProbedReplica> {
  const { sentMs, answer: examination, silence } = await queryReplica(replica, 'Examine', { allowPartial: true }, 'DiagnosticsService');
  if (examination !== null) {
    const clockAheadMs = { min: examination.clockMs - Date.now(), max: examination.clockMs - sentMs };
    return { endpoint, replica, status: examination.status, examination, silence, clockAheadMs };
  }
  const isReachable = silence.kind !== 'down' && silence.kind !== 'hangs';
  const status = isReachable ? (await queryReplica(replica, 'Status', {}, 'MaintenanceService')).answer : null;
  return { endpoint, replica, status, examination: null, silence, clockAheadMs: null };
}
