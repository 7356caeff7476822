import { setTimeout as sleep } from 'node:timers/promises';
import { ErrorCode, GroveError, callsTo, localMembers, relayedCalls, type ClusterMember } from '@grove/typescript';
import { TYPICAL_RESPONSE_MS, isResponding, type ProbedReplica } from '@grove/diagnosis';
import { describeMistake } from '../client/connection-error';
import type { Context } from '../client/context';
import { CliError } from '../errors/cli-error';
import { anonymousOptions, probe, type Probe, type Question } from './probe';
import { probeMember } from './probe-member';

export interface Survey {
  /** The result for each configured endpoint, in order. */
  readonly endpoints: readonly Probe[];
  /** The results for the members that did not respond at a configured endpoint, by replica ID. */
  readonly others: readonly Probe[];
}

/** Probes all endpoints in parallel, and also the cluster members that do not respond at any of them. */
export async function surveyCluster(context: Context, question: Question): Promise<Survey> {
  const answered: Probe[] = [];
  const probeEndpoint = async (endpoint: string): Promise<Probe> => {
    const result = await probe(context, question, callsTo(endpoint), { endpoint, replica: null });
    if (isResponding(result)) answered.push(result);
    const reason = result.status === null && result.silence?.kind !== 'hangs' ? await describeMistake(context, endpoint) : null;
    if (reason === null || !(result.error instanceof GroveError)) return result;
    return { ...result, silence: { kind: 'down', reason, isMistake: true }, error: new CliError(`${result.error.name}: ${reason}`) };
  };
  const configured = new Map([...new Set(context.endpoints)].map((endpoint) => [endpoint, probeEndpoint(endpoint)]));
  const all = Promise.all(context.endpoints.flatMap((endpoint) => configured.get(endpoint) ?? []));
  const shortlyAfterResponse = async (pendingProbe: Promise<Probe>): Promise<unknown> =>
    isResponding(await pendingProbe) ? sleep(TYPICAL_RESPONSE_MS, null, { ref: false }) : all;
  await Promise.race([all, ...[...configured.values()].map(shortlyAfterResponse)]);

  const relays = answered.toSorted(byFreshness);
  const members = await membersOf(context, relays);
  const isReached = ({ replica }: { readonly replica: number | null }): boolean => answered.some((each) => each.replica === replica);
  const cluster = { members, relay: relays[0]?.endpoint ?? '', configured };
  const others = await Promise.all(members.filter((each) => !isReached(each)).map((each) => probeMember(context, question, cluster, each)));
  const endpoints = await all;
  const foreign = endpoints.find(({ error }) => error instanceof GroveError && error.code === ErrorCode.WRONGCLUSTER);
  if (foreign !== undefined) throw foreign.error;
  return { endpoints, others: others.filter((each) => !isReached(each)) };
}

/** Sorts replicas that have a leader first, and then by how much of the log they have applied. */
function byFreshness({ status: one }: Probe, { status: other }: Probe): number {
  return Number(other?.leader !== 0) - Number(one?.leader !== 0) || (other?.appliedIndex ?? 0) - (one?.appliedIndex ?? 0);
}

async function membersOf(context: Context, answered: readonly Probe[]): Promise<readonly ClusterMember[]> {
  for (const { endpoint, examination } of answered) {
    const members = (examination ?? (await localMembers(endpoint, anonymousOptions(context)).catch(() => null)))?.members ?? [];
    if (members.length > 0) return members;
  }
  return [];
}

/** Returns one result per replica, sorted by replica ID, followed by the endpoints at which no known replica responds. */
export async function probeAllReplicas(context: Context, question: Question = 'examine'): Promise<readonly ProbedReplica[]> {
  const { endpoints, others } = await surveyCluster(context, question);
  const unidentified = endpoints.filter(({ replica }) => replica === null);
  const members = others.map((each): ProbedReplica => {
    const failure = unidentified.find(({ endpoint }) => endpoint === each.endpoint)?.silence ?? null;
    return failure === null || each.status === null ? each : { ...each, clientPortFailure: failure };
  });
  const retainedEndpoints = endpoints.filter(
    ({ replica, endpoint }) => replica !== null || others.every((each) => each.endpoint !== endpoint),
  );
  return deduplicate([...retainedEndpoints, ...members]);
}

/** Examines a replica again, by the route on which it has responded. */
export async function probeAgain(context: Context, { endpoint, replica, via, clientPortFailure }: ProbedReplica): Promise<ProbedReplica> {
  const calls = via === undefined || replica === null ? callsTo(endpoint) : relayedCalls(via, replica);
  const result = await probe(context, 'check', calls, { endpoint, replica, ...(via !== undefined && { via }) });
  return clientPortFailure === undefined ? result : { ...result, clientPortFailure };
}

/** Removes duplicate responses. If a replica was reached at several addresses, only its most complete response is kept. */
function deduplicate(probed: readonly ProbedReplica[]): ProbedReplica[] {
  const best = new Map<number | string, ProbedReplica>();
  const detailScore = ({ status, examination }: ProbedReplica): number => Number(status !== null) + Number(examination !== null);
  for (const each of probed) {
    const id = each.replica ?? each.endpoint;
    const other = best.get(id);
    if (other === undefined || detailScore(other) < detailScore(each)) best.set(id, each);
  }
  return [...best.values()].sort(
    (one, other) => (one.replica ?? Infinity) - (other.replica ?? Infinity) || one.endpoint.localeCompare(other.endpoint),
  );
}
