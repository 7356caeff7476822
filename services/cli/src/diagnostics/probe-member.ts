import { setTimeout as sleep } from 'node:timers/promises';
import { ErrorCode, GroveError, RelayError, callsTo, localMembers, relayedCalls, type ClusterMember } from '@grove/client';
import type { Context } from '../client/context';
import { CliError } from '../errors/cli-error';
import { TYPICAL_RESPONSE_MS, anonymousOptions, probe, probeFailureOf, type Probe, type Question } from './probe';

/** What the configured endpoints have revealed about the cluster. */
export interface KnownCluster {
  readonly members: readonly ClusterMember[];
  /** The most current of the endpoints that have responded. */
  readonly relay: string;
  /** The probe of each configured endpoint. */
  readonly configured: ReadonlyMap<string, Promise<Probe>>;
}

/**
 * Probes a member that has not responded at a configured endpoint. The request is relayed. Only if that fails or is slow, as in a
 * partition or with TLS only on the client port, is the member's advertised address tried as well.
 */
export async function probeMember(context: Context, question: Question, cluster: KnownCluster, member: ClusterMember): Promise<Probe> {
  const { replica, clientAddress: endpoint } = member;
  const via = cluster.relay;
  const relayed = probe(context, question, relayedCalls(via, replica), { endpoint, replica, via });
  const early = await Promise.race([relayed, sleep(TYPICAL_RESPONSE_MS, null, { ref: false })]);
  if (early?.silence === null) return early;
  const direct = probeAdvertised(context, question, cluster, member);
  const first = await Promise.race([relayed, direct]);
  return first.silence === null ? first : mostInformative(await relayed, await direct, cluster.configured.has(member.clientAddress));
}

/** The advertised address may lead to another cluster from here, so it gets no credentials until it has shown that it does not. */
async function probeAdvertised(context: Context, question: Question, cluster: KnownCluster, member: ClusterMember): Promise<Probe> {
  const { replica, clientAddress: endpoint } = member;
  const failed = { endpoint, replica, status: null, examination: null, clockAheadMs: null };
  const reason = `${endpoint} leads to a different replica or cluster from here`;
  const foreign: Probe = { ...failed, silence: { kind: 'unrelayed', reason }, error: new CliError(reason) };
  const configured = cluster.configured.get(endpoint);
  try {
    if (configured === undefined && !isSameCluster(cluster.members, (await localMembers(endpoint, anonymousOptions(context))).members))
      return foreign;
  } catch (error) {
    const isForeign = error instanceof GroveError && error.code === ErrorCode.WRONGCLUSTER;
    return isForeign ? foreign : { ...failed, silence: probeFailureOf(context, error), error };
  }
  const result = await (configured ?? probe(context, question, callsTo(endpoint), { endpoint, replica }));
  return (result.replica ?? replica) === replica ? { ...result, replica } : foreign;
}

/**
 * Returns true if two member lists come from the same cluster. Names and addresses can be equal in two clusters, but data directory IDs are
 * random. Unlike the cluster ID, they exist at every feature level.
 */
function isSameCluster(one: readonly ClusterMember[], other: readonly ClusterMember[]): boolean {
  return one.some(({ incarnation }) => incarnation !== '' && other.some((member) => member.incarnation === incarnation));
}

/** Prefers an answer. Otherwise prefers the relay's account, because a failure of the advertised address may be local to this machine. */
function mostInformative(relayed: Probe, direct: Probe, isConfigured: boolean): Probe {
  if (relayed.silence === null) return relayed;
  if (direct.status !== null) return direct;
  if (relayed.status !== null || relayed.silence.kind === 'unrelayed') return relayed;
  return relayed.error instanceof RelayError && !(isConfigured && direct.silence?.kind !== 'unrelayed') ? relayed : direct;
}
