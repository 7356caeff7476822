import { setTimeout as sleep } from 'node:timers/promises';
import {
  diagnoseCluster,
  highestCommitIndex,
  isPartial,
  isResponding,
  isUp,
  laggingReplicas,
  overviewOf,
  replicaCountText,
  type ClusterFinding,
  type ClusterOverview,
  type ProbedReplica,
} from '@grove/diagnosis';
import type { Context } from '../../client/context';
import { PROBE_TIMEOUT_MS } from '../../diagnostics/probe';
import { probeAgain, probeAllReplicas } from '../../diagnostics/probe-replicas';
import { CliError, LOGIN_HINT } from '../../errors/cli-error';
import { json } from '../../output/format';
import { unlessInterrupted } from '../../output/interrupt';
import { colored, type Piece } from '../../output/piece';

const POLL_INTERVAL_MS = 100;
/** These findings describe the configuration, which may be deliberate, and not the cluster's health. */
const CONFIGURATION_FINDINGS: ReadonlySet<string> = new Set([
  ...['no-tls', 'plaintext-allowed', 'no-access-control', 'anonymous-allowed', 'no-isolation', 'rule-ineffective'],
  ...['no-superuser', 'superuser-password-weak', 'no-audit-log', 'no-quotas', 'no-backup', 'backup-unencrypted'],
]);

/** Prints the cluster's health findings. Returns exit code 1 if any finding has the severity `problem`. */
export async function check(context: Context): Promise<number> {
  const cluster = await unlessInterrupted(context.terminal, pollCluster(context));
  const findings = diagnoseCluster(cluster);
  const isHealthy = findings.every(({ severity }) => severity !== 'problem');
  if (context.output === 'json') context.terminal.out(json(asJson(cluster, findings, isHealthy)));
  else context.terminal.out(...findings.flatMap(piecesOf), summaryLine(cluster, findings));
  if (isPartial(cluster))
    context.terminal.note('grove: you are not a superuser, so only availability, your quotas and your certificates were checked');
  return isHealthy ? 0 : 1;
}

/** Throws if no replica returned diagnostics and at least one replica denied the request, or could not verify the credential. */
export function requireSuperuser({ auth, connection }: Pick<Context, 'auth' | 'connection'>, probed: readonly ProbedReplica[]): void {
  if (probed.some(({ examination }) => examination !== null)) return;
  const [refusal, delay] = ['refuses', 'unverified'].map((kind) => probed.find(({ silence }) => silence?.kind === kind)?.silence?.reason);
  if (refusal === undefined) {
    if (delay === undefined) return;
    throw new CliError(`${delay}; retry later, and if you use a token, check that the replicas can reach its issuer`);
  }
  const remedy =
    auth.length === 0 && connection.tls?.certFile === undefined
      ? LOGIN_HINT
      : "the given credential was not accepted as the superuser's; `grove whoami` shows your identities";
  throw new CliError(`${refusal}; ${remedy}`);
}

/**
 * Probes all replicas. If there is no leader or a replica is not up, keeps polling for a short time, so that a normal election or writes in
 * flight are not reported as problems.
 */
async function pollCluster(context: Context): Promise<ClusterOverview> {
  let probed = await probeAllReplicas(context, 'check');
  requireSuperuser(context, probed);
  const committed = highestCommitIndex(probed);
  const overview = (): ClusterOverview => overviewOf(probed, laggingReplicas(probed, committed));
  const isSettled = (cluster: ClusterOverview): boolean =>
    cluster.leader !== 0 && probed.filter(isResponding).every((each) => isUp(cluster, each));
  // A replica that was still starting at the first poll may have become the leader since.
  const again = async (each: ProbedReplica): Promise<ProbedReplica> =>
    isResponding(each) || (each.replica === overviewOf(probed).leader && each.silence?.kind === 'down') ? probeAgain(context, each) : each;
  const untilMs = Date.now() + Math.min(PROBE_TIMEOUT_MS, context.timeoutMs);
  // If any replica failed to respond, poll at least once more. That replica may have been the leader, and the remaining replicas may have
  // elected a new leader since the first poll.
  let isNew = probed.every(({ silence }) => silence === null);
  while (!isNew || (!isSettled(overview()) && Date.now() < untilMs)) {
    if (isNew) await sleep(POLL_INTERVAL_MS);
    isNew = true;
    probed = await Promise.all(probed.map(again));
  }
  return overview();
}

function replicaPrefix(replicas: readonly number[]): string {
  return replicas.length === 0 ? '' : `replica ${replicas.join(', ')}: `;
}

const SEVERITIES = { problem: colored('red', 'PROBLEM'), warning: colored('yellow', 'warning'), note: colored('cyan', 'note') } as const;

function piecesOf({ severity, name, replicas, problem, remedy }: ClusterFinding): readonly Piece[] {
  return [SEVERITIES[severity], ` ${name}\n  ${replicaPrefix(replicas)}${problem}\n  → ${remedy}\n\n`];
}

function summaryLine(cluster: ClusterOverview, findings: readonly ClusterFinding[]): string {
  const leader = cluster.leader === 0 ? 'there is no leader' : `replica ${cluster.leader} is the leader`;
  const verdict = findings.every(({ name }) => CONFIGURATION_FINDINGS.has(name)) ? 'healthy: ' : '';
  return `${verdict}${replicaCountText(cluster)}, ${leader}\n`;
}

function asJson(cluster: ClusterOverview, findings: readonly ClusterFinding[], isHealthy: boolean): unknown {
  return {
    ok: isHealthy,
    ...(isPartial(cluster) && { partial: true }),
    leader: cluster.leader === 0 ? null : cluster.leader,
    findings,
    replicas: cluster.probed.map(({ replica, endpoint, via, status, examination, silence, clientPortFailure }) => ({
      replica,
      endpoint,
      via: via ?? null,
      error: (silence ?? clientPortFailure)?.reason ?? null,
      role: status?.role ?? null,
      version: status?.version ?? null,
      featureLevel: status?.featureLevel ?? null,
      appliedIndex: status?.appliedIndex ?? null,
      clock: examination === null ? null : new Date(examination.clockMs).toISOString(),
      figures: examination?.figures ?? null,
    })),
  };
}
