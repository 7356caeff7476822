import { setTimeout as sleep } from 'node:timers/promises';
import { ErrorCode, GroveError, historyInfo, type HistoryInfo } from '@grove/typescript';
import type { ProbedReplica } from '@grove/diagnosis';
import type { Context } from '../../client/context';
import { withHistory } from '../../client/history-client';
import { probeFailureOf, probeOptions } from '../../diagnostics/probe';
import { probeAllReplicas } from '../../diagnostics/probe-replicas';
import { callProbed } from '../../diagnostics/replica-calls';
import { replicaLabel } from '../../diagnostics/replica-label';
import { hasCode, usageError } from '../../errors/cli-error';
import { duration } from '../../locks/lock-queue';
import { json, megabytes, table } from '../../output/format';
import { unlessInterrupted } from '../../output/interrupt';
import { outputTimeFormat, pointText, type TimeFormat } from '../../output/moments';
import { colored } from '../../output/piece';
import { confirm } from './confirm';

/** Implements `grove history status` and `grove history purge`. */

const POLL_MS = 200;

interface ReplicaHistory {
  readonly replica: number | null;
  readonly endpoint: string;
  readonly history: HistoryInfo | null;
  readonly error: string | null;
}

async function queryReplica(context: Context, probed: ProbedReplica): Promise<ReplicaHistory> {
  const { replica, endpoint, via, status, silence } = probed;
  const failure = (error: string): ReplicaHistory => ({ replica, endpoint, history: null, error });
  if (status === null) return failure(silence?.reason ?? 'no response');
  const { clusterId } = status;
  if (clusterId === undefined) return failure('the replica has no cluster ID yet; `grove check` shows why');
  const options = { ...probeOptions(context), clusterId };
  try {
    const history = await callProbed(probed, (calls) => calls.historyInfo(options)).catch((error: unknown) => {
      // If the request cannot be relayed, try the advertised address. Another cluster at that address refuses the cluster ID.
      if (via === undefined || !hasCode(error, ErrorCode.UNIMPLEMENTED)) throw error;
      return historyInfo(endpoint, options);
    });
    return history.replica === replica ? { replica, endpoint, history, error: null } : failure('the address leads to another replica');
  } catch (error) {
    return failure(probeFailureOf(context, error).reason);
  }
}

function problemLine({ replica, endpoint }: ReplicaHistory, problem: string): string {
  return `${replicaLabel({ replica, endpoint })}: ${problem}`;
}

/** Names the copies of earlier data that a replica has, or returns null. */
function copiesProblem({ history }: ReplicaHistory): string | null {
  const copies = history?.dataCopies ?? [];
  if (copies.length === 0) return null;
  return `deleted data remains in ${copies.join(', ')}; delete that from the replica's data directory once you no longer need it for a recovery`;
}

/** Returns exit code 1 if an endpoint did not report its history. As in `grove status`, the other members do not affect the exit code. */
export async function historyStatus(context: Context): Promise<number> {
  const { terminal } = context;
  const pendingHistories = probeAllReplicas(context, 'status').then((probed) =>
    Promise.all(probed.map((each) => queryReplica(context, each))),
  );
  const replicas = await unlessInterrupted(terminal, pendingHistories);
  if (context.output === 'json') terminal.out(json(replicas));
  else {
    const rows = replicas.flatMap(({ history }) => (history === null ? [] : rowsOf(history, outputTimeFormat(terminal))));
    if (rows.length > 0) terminal.out(table([['REPLICA', 'STATE', 'SIZE', 'LIMIT', 'RETENTION', 'FROM', 'TO'], ...rows]));
    for (const each of replicas) {
      const problem = each.error ?? each.history?.inactiveReason ?? '';
      if (problem !== '') terminal.note(problemLine(each, problem));
      const copies = copiesProblem(each);
      if (copies !== null) terminal.note(problemLine(each, copies));
    }
  }
  return replicas.some(({ error, endpoint }) => error !== null && context.endpoints.includes(endpoint)) ? 1 : 0;
}

/** Returns one row for each retained period. */
function rowsOf({ replica, ranges, bytes, maxBytes, retentionMs, inactiveReason }: HistoryInfo, time: TimeFormat): string[][] {
  const state = inactiveReason === '' ? 'recording' : 'not recording';
  const cells = [String(replica), state, megabytes(bytes), megabytes(maxBytes), duration(retentionMs)];
  if (ranges.length === 0) return [[...cells, '-', '-']];
  return ranges.map(({ first, last }, index) => [
    ...cells.map((cell) => (index === 0 ? cell : '')),
    pointText(first, time),
    pointText(last, time),
  ]);
}

/** Returns exit code 1 unless every replica has confirmed the purge and has no copy of earlier data. */
export async function purgeHistory(context: Context, options: { readonly yes?: boolean }): Promise<number> {
  const { terminal } = context;
  const effect = 'deletes the history on every replica, so that no earlier change can be listed or undone';
  if (options.yes !== true && terminal.ask === undefined) throw usageError(`this ${effect}; add --yes to confirm`);
  const { zxid } = await withHistory(context, async (client) => {
    if (options.yes !== true) await confirm(context, `This ${effect}. Purge?`);
    terminal.progress('purging …');
    return client.history.purge().catch((error: unknown) => {
      // The purge has taken effect. The remaining copies are reported below, for all replicas.
      if (error instanceof GroveError && error.code === ErrorCode.NOTEMPTY) return { zxid: error.zxid };
      throw error;
    });
  });
  terminal.progress('waiting for the other replicas …');
  const deadlineMs = performance.now() + context.timeoutMs;
  const isPurged = ({ history }: ReplicaHistory): boolean => history !== null && history.purgedZxid >= zxid;
  const awaitPurge = async (probed: ProbedReplica): Promise<ReplicaHistory> => {
    for (; ; await sleep(POLL_MS)) {
      const found = await queryReplica(context, probed);
      if (found.history === null || isPurged(found) || performance.now() >= deadlineMs) return found;
    }
  };
  const waiting = probeAllReplicas(context, 'status').then((probed) => Promise.all(probed.map(awaitPurge)));
  const replicas = await unlessInterrupted(terminal, waiting).catch((error: unknown) => {
    terminal.note(`grove: the purge at zxid ${zxid} continues; \`grove history status --json\` shows each replica's purgedZxid`);
    throw error;
  });
  const isClean = (each: ReplicaHistory): boolean => isPurged(each) && copiesProblem(each) === null;
  const pending = replicas.filter((each) => !isClean(each));
  if (context.output === 'json') {
    const states = replicas.map((each) => ({
      replica: each.replica,
      endpoint: each.endpoint,
      purged: isClean(each),
      error: each.error ?? copiesProblem(each),
    }));
    terminal.out(json({ zxid, replicas: states }));
  } else terminal.out(`purged the history up to zxid ${zxid} on ${replicas.length - pending.length} of ${replicas.length} replicas\n`);
  for (const each of pending) {
    const unconfirmed = `the purge is not confirmed (${each.error ?? 'still in progress after --timeout'}); the replica purges when it catches up`;
    for (const problem of [isPurged(each) ? null : unconfirmed, copiesProblem(each)])
      if (problem !== null) terminal.note(colored('red', 'grove:'), ` ${problemLine(each, problem)}`);
  }
  return pending.length === 0 ? 0 : 1;
}
