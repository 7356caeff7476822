import { setTimeout as sleep } from 'node:timers/promises';
import type { Context } from '../context';
import { counted, seconds } from '../wording';
import { Tally } from '../check/data-survey';
import type { ReturningSessions } from './returning-sessions';
import type { RunReport } from './run-report';

const POLL_MS = 250;
/** If at least this many owners of ephemeral znodes expire, and they are the majority, they have not all died just before the switch. */
const SUSPICIOUS_OWNERS = 3;
const REPORTED_PATHS_MAX = 1_000;

export interface SessionWaitDeps {
  readonly context: Context;
  readonly sessions: ReturningSessions;
  /** Every imported session has a lower ID, and every later session a higher one. */
  readonly finishedZxid: number;
  /** The time at which the wait ends. The sessions are listed at least once. */
  readonly deadlineMs: number;
  readonly signal: AbortSignal;
}

/** What shows, besides the sessions themselves, whether clients can reach Grove. */
export interface ReachEvidence {
  /** The connections that the replicas have turned away since the switch. */
  readonly refusedClients: number;
  /** ZooKeeper's client addresses that do not accept connections. */
  readonly closedAddresses: readonly string[];
}

/** Waits until every imported session has returned or expired, or until the deadline or the signal. Returns `refusedClients`. */
export async function awaitSessions({ context, sessions, finishedZxid, deadlineMs, signal }: SessionWaitDeps): Promise<number> {
  let refusedClients = 0;
  while (sessions.counts.pending > 0 && !signal.aborted) {
    const startMs = performance.now();
    const switched = (await context.probeReplicas()).filter(({ examination }) => examination?.status.importPhase === 'finished');
    const refused = switched.reduce((sum, { examination }) => sum + (examination?.figures['zookeeper-refused-clients-count'] ?? 0), 0);
    refusedClients = Math.max(refusedClients, refused);
    const known = await context.listSessions(switched);
    const endMs = performance.now();
    if (known.missing.length < switched.length)
      sessions.update({ sessions: known.sessions.filter(({ sessionId }) => sessionId < finishedZxid), startMs, endMs });
    const { returned, pending, sessions: total } = sessions.counts;
    if (pending === 0 || endMs >= deadlineMs) break;
    const left = seconds(Math.ceil((deadlineMs - endMs) / 1000));
    context.terminal.progress(`${returned} of ${counted(total, 'session')} are back; waiting up to ${left} for ${pending}; Ctrl-C exits …`);
    // A long listing is followed by an equally long pause, because the replicas are busy with the returning clients.
    await sleep(Math.max(POLL_MS, endMs - startMs), undefined, { signal }).catch(() => undefined);
  }
  return refusedClients;
}

/** Prints the event `sessions`. */
export function reportSessions(sessions: ReturningSessions, report: Pick<RunReport, 'event'>): void {
  const { counts, lost } = sessions;
  const lostEphemerals = lost.reduce((sum, { ephemerals }) => sum + ephemerals, 0);
  const lostPaths = lost.flatMap(({ paths }) => paths).slice(0, REPORTED_PATHS_MAX);
  const pendingPaths = sessions.pending.flatMap(({ paths }) => paths).slice(0, REPORTED_PATHS_MAX);
  const text = [`${counts.returned} of ${counted(counts.sessions, 'session')} came back.`];
  if (counts.expired > 0)
    text.push(`${counts.expired} expired, with ${counted(lostEphemerals, 'ephemeral znode')}${examples(lostPaths, lostEphemerals)}.`);
  if (counts.pending > 0) text.push(`${counts.pending} may still return; see \`grove sessions\`.`);
  report.event('sessions', { ...counts, lostEphemerals, lostPaths, pendingPaths }, text.join(' '));
}

/**
 * Returns the evidence that sessions are missing because their clients cannot use Grove, or null. A missing session alone is no evidence,
 * because its client may have died before the switch.
 */
export function whyClientsAreLost(sessions: ReturningSessions, { refusedClients, closedAddresses }: ReachEvidence): string | null {
  const { returned, expired, pending } = sessions.counts;
  if (expired + pending === 0) return null;
  if (refusedClients > 0)
    return `the replicas have refused ${counted(refusedClients, 'connection')} because of a login, TLS or a limit; see the replicas' logs and grove_zookeeper_connections_refused_total`;
  if (returned === 0 && closedAddresses.length > 0)
    return `nothing accepts connections at ${closedAddresses.join(', ')}; point the clients' addresses to the replicas`;
  const lostOwners = [...sessions.lost, ...sessions.pending].filter(({ ephemerals }) => ephemerals > 0).length;
  if (lostOwners >= SUSPICIOUS_OWNERS && lostOwners > sessions.owners / 2)
    return `${lostOwners} of the ${sessions.owners} owners of ephemeral znodes are among them; check the clients' logs, and their route to the replicas`;
  return null;
}

function examples(paths: readonly string[], count: number): string {
  const tally = new Tally();
  for (const path of paths) tally.add(path);
  tally.count = count;
  return count === 0 ? '' : `: ${tally.text}`;
}
