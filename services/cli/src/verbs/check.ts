import { setTimeout as sleep } from 'node:timers/promises';
import { behindOf, committedOf, isAnswering, judgeCluster, wholeOf } from '@grove/console';
import type { AskedReplica, ClusterFinding, Lag, WholeCluster } from '@grove/console';
import { unlessInterrupted } from '../context';
import type { Context } from '../context';
import { ANSWER_MS, askEveryReplica, askReplica } from '../every-replica';
import { Failure } from '../failure';
import { json } from '../format';
import { colored } from '../screen/piece';
import type { Piece } from '../screen/piece';

const LOOK_AGAIN_MS = 100;

/** Prints the cluster's health findings. Returns exit code 1 if any has the severity `problem`. */
export async function check(context: Context): Promise<number> {
  const cluster = await unlessInterrupted(context.terminal, look(context));
  const findings = judgeCluster(cluster);
  const isWell = findings.every(({ severity }) => severity !== 'problem');
  if (context.output === 'json') context.terminal.out(json(asJson(cluster, findings, isWell)));
  else context.terminal.out(...findings.flatMap(piecesOf), verdictOf(cluster, findings));
  return isWell ? 0 : 1;
}

/** Throws if no replica returned diagnostics and at least one required the superuser. */
export function refuseUnlessSuperuser(asked: readonly AskedReplica[]): void {
  const refusals = asked.filter(({ silence }) => silence?.kind === 'refuses');
  if (refusals.length === 0 || asked.some(({ examination }) => examination !== null)) return;
  throw new Failure(`${refusals[0]?.silence?.reason ?? ''}; authenticate with --auth digest:USER:PASSWORD or GROVE_AUTH`);
}

/**
 * Probes all replicas. If there is no leader or a replica lags, keeps polling for as long as an election or writes in flight can take in a
 * healthy cluster.
 */
async function look(context: Context): Promise<WholeCluster> {
  let asked = await askEveryReplica(context);
  refuseUnlessSuperuser(asked);
  const committed = committedOf(asked);
  const behind = (): readonly Lag[] => behindOf(asked, committed);
  const again = async (each: AskedReplica): Promise<AskedReplica> =>
    isAnswering(each) ? askReplica(context, each.endpoint, each.replica) : each;
  const untilMs = Date.now() + ANSWER_MS;
  // If a replica failed, always poll again: it may have been the leader, and the others may have elected a new one since.
  let isNew = asked.every(({ silence }) => silence === null);
  while (!isNew || ((wholeOf(asked).leader === 0 || behind().length > 0) && Date.now() < untilMs)) {
    if (isNew) await sleep(LOOK_AGAIN_MS);
    isNew = true;
    asked = await Promise.all(asked.map(again));
  }
  return wholeOf(asked, behind());
}

function whoOf(replicas: readonly number[]): string {
  return replicas.length === 0 ? '' : `replica ${replicas.join(', ')}: `;
}

const SEVERITIES = { problem: colored('red', 'PROBLEM'), warning: colored('yellow', 'warning'), note: colored('cyan', 'note') } as const;

function piecesOf({ severity, name, replicas, problem, remedy }: ClusterFinding): readonly Piece[] {
  return [SEVERITIES[severity], ` ${name}\n  ${whoOf(replicas)}${problem}\n  → ${remedy}\n\n`];
}

function verdictOf(cluster: WholeCluster, findings: readonly ClusterFinding[]): string {
  const { asked, members } = cluster;
  const isCounted = (replica: number | null): boolean => members.length === 0 || members.some((member) => member.replica === replica);
  const answering = asked.filter((each) => isAnswering(each) && isCounted(each.replica));
  const count = members.length || asked.length;
  const leader = cluster.leader === 0 ? 'there is no leader' : `replica ${cluster.leader} is the leader`;
  const verdict = findings.length === 0 ? 'healthy: ' : '';
  return `${verdict}${answering.length} of ${count} replicas are up, ${leader}\n`;
}

function asJson(cluster: WholeCluster, findings: readonly ClusterFinding[], isWell: boolean): unknown {
  return {
    ok: isWell,
    leader: cluster.leader === 0 ? null : cluster.leader,
    findings,
    replicas: cluster.asked.map(({ replica, endpoint, status, examination, silence }) => ({
      replica,
      endpoint,
      error: silence?.reason ?? null,
      role: status?.role ?? null,
      version: status?.version ?? null,
      featureLevel: status?.featureLevel ?? null,
      appliedIndex: status?.appliedIndex ?? null,
      clock: examination === null ? null : new Date(examination.clockMs).toISOString(),
      figures: examination?.figures ?? null,
    })),
  };
}
