import { setTimeout as sleep } from 'node:timers/promises';
import { ErrorCode, GroveError, RelayError, callsTo, localMembers, relayedCalls, type ClusterMember } from '@grove/typescript';
import { foreignAddressReason, isSameCluster, reachMember } from '@grove/diagnosis';
import type { Context } from '../client/context';
import { CliError } from '../errors/cli-error';
import { anonymousOptions, probe, probeFailureOf, type Probe, type Question } from './probe';

/** What the configured endpoints have revealed about the cluster. */
export interface KnownCluster {
  readonly members: readonly ClusterMember[];
  /** The most current of the endpoints that have responded. */
  readonly relay: string;
  /** The probe of each configured endpoint. */
  readonly configured: ReadonlyMap<string, Promise<Probe>>;
}

/** Probes a member that has not responded at a configured endpoint. */
export function probeMember(context: Context, question: Question, cluster: KnownCluster, member: ClusterMember): Promise<Probe> {
  const { replica, clientAddress: endpoint } = member;
  const via = cluster.relay;
  const relayed = probe(context, question, relayedCalls(via, replica), { endpoint, replica, via });
  let direct: Promise<Probe> | undefined;
  const probeDirectly = (): Promise<Probe> => (direct ??= probeAdvertised(context, question, cluster, member));
  return reachMember({
    relay: () => relayed.then(requireResponse),
    dial: () => probeDirectly().then(requireResponse),
    afterRelayFailure: async () => mostInformative(await relayed, await probeDirectly(), cluster.configured.has(endpoint)),
    sleep: (ms) => sleep(ms, null, { ref: false }),
  });
}

function requireResponse(result: Probe): Probe {
  if (result.silence !== null) throw result.error;
  return result;
}

/** The advertised address may lead to another cluster from here, so it gets no credentials until it has shown that it does not. */
async function probeAdvertised(context: Context, question: Question, cluster: KnownCluster, member: ClusterMember): Promise<Probe> {
  const { replica, clientAddress: endpoint } = member;
  const failed = { endpoint, replica, status: null, examination: null, clockAheadMs: null };
  const reason = foreignAddressReason(endpoint);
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

/** Prefers a response. Otherwise prefers the relay's account, because a failure of the advertised address may be local to this machine. */
function mostInformative(relayed: Probe, direct: Probe, isConfigured: boolean): Probe {
  if (direct.status !== null) return direct;
  if (relayed.status !== null || relayed.silence?.kind === 'unrelayed') return relayed;
  return relayed.error instanceof RelayError && !(isConfigured && direct.silence?.kind !== 'unrelayed') ? relayed : direct;
}
