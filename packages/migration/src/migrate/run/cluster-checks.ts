import { ErrorCode, GroveError, readPolicy, status, type ReplicaStatus } from '@grove/typescript';
import type { Examination, ImportPhase } from '@grove/wire';
import type { Context } from '../context';
import { OperatorError } from '../../operator-error';
import { megabytes } from '../wording';
import type { DataSurvey } from '../check/data-survey';
import { downloadState } from '../cluster/download-state';
import type { ImportRun } from '../cluster/import-run';
import type { ReplicaSettings, Target } from './replica-settings';
import type { RunReport } from './run-report';

const CALL_TIMEOUT_MS = 3_000;
const BUILT_IN_PATHS: readonly string[] = ['/', '/zookeeper', '/zookeeper/quota'];
/** A cluster with more znodes is refused without downloading its state. */
const DOWNLOADED_ZNODES_MAX = 100;

interface CallOptions extends Readonly<Context['connection']> {
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

/** Calls every endpoint, and returns the results of those that respond. */
async function queryAllReplicas<T>(
  context: Context,
  signal: AbortSignal,
  call: (endpoint: string, options: CallOptions) => Promise<T>,
): Promise<T[]> {
  const options = { timeoutMs: Math.min(context.timeoutMs, CALL_TIMEOUT_MS), signal, ...context.connection };
  const results = await Promise.allSettled(context.endpoints.map((endpoint) => call(endpoint, options)));
  signal.throwIfAborted();
  return results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
}

/**
 * Checks that the cluster can take an import from this caller, and returns the phase that it was in. Unless that is `finished`,
 * ZooKeeper is authoritative. Changes nothing unless an earlier run has begun.
 */
export async function claimCluster(context: Context, run: ImportRun, report: RunReport, signal: AbortSignal): Promise<ImportPhase> {
  // Opening a session waits for a leader within --timeout, and explains a failure to connect.
  await context.withClient(() => Promise.resolve());
  const [latest] = (await queryAllReplicas<ReplicaStatus>(context, signal, status)).sort(
    (one, other) => other.appliedIndex - one.appliedIndex,
  );
  if (latest === undefined) throw new OperatorError('no replica reported its status; check the cluster with `grove check`');
  let phase: ImportPhase = latest.importPhase ?? 'none';
  if (phase === 'none') {
    const notEmpty = new OperatorError(
      'the cluster is not empty; migrate into a new cluster, or copy a subtree with `grove import --from`',
    );
    if (latest.znodes > DOWNLOADED_ZNODES_MAX) throw notEmpty;
    const { imports } = await downloadState(context, signal);
    phase = imports.phase;
    if (phase === 'none' && [...imports.znodes()].some(({ path }) => !BUILT_IN_PATHS.includes(path))) throw notEmpty;
  }
  // An earlier run's finish may still be in flight. After this run's first batch, the cluster rejects it.
  if (phase === 'importing') await run.commit();
  if (phase === 'exporting')
    throw new OperatorError('the cluster is returning to ZooKeeper; finish that with `grove migrate back`, or cancel it with --cancel');
  report.stage = phase === 'finished' ? 'finished' : 'importing';
  return phase;
}

export type ExaminedReplica = ReplicaSettings & Pick<Examination, 'figures'>;

/** Returns the settings of every member, whether or not it is among the endpoints. */
export async function examineReplicas(
  context: Context,
  signal: AbortSignal,
): Promise<{ readonly replicas: readonly ExaminedReplica[]; readonly unread: Target['unread'] }> {
  let probed = await context.probeReplicas();
  // A replica that is busy with the import may miss the short deadline of a probe.
  if (probed.some(({ silence }) => silence?.kind === 'hangs')) probed = await context.probeReplicas();
  signal.throwIfAborted();
  const replicas: ExaminedReplica[] = [];
  const unread: Target['unread'][number][] = [];
  for (const { endpoint, replica, examination, silence } of probed) {
    if (examination?.settings === undefined) {
      unread.push({ endpoint, reason: silence?.reason ?? 'no response' });
      continue;
    }
    const member = examination.members.find((each) => each.replica === replica);
    const addresses = member === undefined ? [] : [member.peerAddress, member.clientAddress];
    const hosts = addresses.map((address) => address.replace(/^\[?(.*?)\]?:\d+$/, '$1').toLowerCase());
    replicas.push({ endpoint, hosts, settings: examination.settings, figures: examination.figures });
  }
  return { replicas, unread };
}

/** Returns everything about the cluster that decides whether ZooKeeper's clients can use it. */
export async function examineTarget(
  context: Context,
  signal: AbortSignal,
): Promise<Target & { readonly replicas: readonly ExaminedReplica[] }> {
  const policy = await context.withClient((client) =>
    readPolicy(client).then(
      (found) => found.policy,
      (error: unknown) => {
        if (error instanceof GroveError && error.code === ErrorCode.NONODE) return null;
        throw error;
      },
    ),
  );
  return { ...(await examineReplicas(context, signal)), policy };
}

/** Returns the reasons why the replicas' limits do not admit the data. */
export function exceededLimits(replicas: readonly ExaminedReplica[], survey: DataSurvey): string[] {
  const { largest, sessions, memoryBytes, longestPathBytes } = survey;
  const reasons = new Set<string>();
  for (const { settings, figures } of replicas) {
    if (largest.bytes > Number(settings['data-max-bytes']))
      reasons.add(
        `${largest.path} has ${largest.bytes} bytes of data; restart the replicas with --data-max-bytes ${largest.bytes} or more`,
      );
    if (sessions >= (figures['sessions-max-count'] ?? Infinity))
      reasons.add(`ZooKeeper has ${sessions} sessions; restart the replicas with a higher --sessions-max`);
    if (longestPathBytes > (figures['path-max-bytes'] ?? Infinity))
      reasons.add(`a path has ${longestPathBytes} bytes; restart the replicas with --path-max-bytes ${longestPathBytes} or more`);
    const limit = figures['memory-max-bytes'] ?? 0;
    if (limit > 0 && memoryBytes > limit)
      reasons.add(`the data takes about ${megabytes(memoryBytes)}, which exceeds --memory-max-bytes; give the replicas more memory`);
  }
  return [...reasons];
}

/** Returns the endpoints that do not respond or have not applied `zxid`. Their clients could not reconnect at once after a switch. */
export async function laggingEndpoints(context: Context, zxid: number, signal: AbortSignal): Promise<string[]> {
  const current = await queryAllReplicas(context, signal, async (endpoint, options) =>
    (await status(endpoint, options)).appliedIndex >= zxid ? endpoint : null,
  );
  return context.endpoints.filter((endpoint) => !current.includes(endpoint));
}

export interface ReplicaProblem {
  /** True if ZooKeeper's clients could not use the replica at all. */
  readonly isFatal: boolean;
  readonly message: string;
}

/** Returns what keeps ZooKeeper's clients from reaching each member after the finish. A member that does not respond is omitted. */
export async function unreachablePorts(context: Context, signal: AbortSignal): Promise<ReplicaProblem[]> {
  const probed = await context.probeReplicas();
  signal.throwIfAborted();
  return probed.flatMap(({ endpoint, examination }): ReplicaProblem[] => {
    if (examination === null) return [];
    if (examination.status.importPhase !== 'finished') return [{ isFatal: false, message: `${endpoint} has not applied the switch yet` }];
    return examination.findings
      .filter(({ name }) => name === 'zookeeper-port-unbound')
      .map(({ problem, remedy }) => ({ isFatal: true, message: `${endpoint}: ${problem}; ${remedy}` }));
  });
}

/** Returns the addresses of the endpoints' rehearsal ports. */
export async function rehearsalAddresses(context: Context, signal: AbortSignal): Promise<string[]> {
  return (await examineReplicas(context, signal)).replicas.flatMap(({ endpoint, figures }) => {
    const port = figures['zookeeper-rehearsal-port-number'];
    return port === undefined ? [] : [endpoint.replace(/\d+$/, String(port))];
  });
}

/** Returns the zxid of the snapshot with which the cluster has returned its state, or 0. `zxid` is that of a batch in the phase `importing`. */
export async function returnedZxidAt(context: Context, zxid: number, signal: AbortSignal): Promise<number> {
  const current = (await queryAllReplicas<ReplicaStatus>(context, signal, status)).find(({ appliedIndex }) => appliedIndex >= zxid);
  if (current === undefined) throw new OperatorError('no current replica reported its status; check the cluster with `grove check`');
  return current.returnedZxid ?? 0;
}
