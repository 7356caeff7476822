import { setTimeout as sleep } from 'node:timers/promises';
import { ErrorCode, GroveError, terminateSession } from '@grove/typescript';
import { awaitSessionsEnd, refuseSession, type SessionCloser } from '@grove/diagnosis';
import { inParallel } from '@grove/subtree';
import { unlessInterrupted } from '../output/interrupt';
import { probeAllReplicas } from './probe-replicas';
import { CliError } from '../errors/cli-error';
import type { Context } from '../client/context';

const CLOSE_TIMEOUT_MS = 5_000;
const CONCURRENT_CLOSES = 16;

/** Closes sessions, and shows the wait until they have ended. Returns how many of them existed. */
export async function closeSessions(context: Context, endpoint: string, ids: readonly number[], force: boolean): Promise<number> {
  const { terminal, auth, connection, timeoutMs } = context;
  /** Null after a failed poll, so that the next poll follows a leader change. */
  let leader: string | null = endpoint;
  const closer: SessionCloser = {
    terminate: async (id, isForced) => {
      const target = leader ?? (await leaderEndpoint(context).catch(() => null));
      if (target === null) throw new GroveError(ErrorCode.CONNECTIONLOSS, '');
      leader = target;
      const options = { timeoutMs: Math.min(CLOSE_TIMEOUT_MS, timeoutMs), auth, ...connection, force: isForced, noWait: true };
      return terminateSession(target, id, options);
    },
    codeNameOf: (error) => (error instanceof GroveError ? error.name : null),
  };
  const closing: number[] = [];
  let existing = 0;
  let longestMs = 0;
  await inParallel(ids, CONCURRENT_CLOSES, async (id) => {
    const waitMs = await refuseSession(closer, id, force);
    if (waitMs === null) return;
    existing += 1;
    if (waitMs > 0) closing.push(id);
    longestMs = Math.max(longestMs, waitMs);
  });
  if (closing.length === 0) return existing;
  const subject = closing.length === 1 ? `session ${closing.join()} is` : `${closing.length} sessions are`;
  terminal.note(
    `grove: ${subject} refused from now on; waiting about ${Math.ceil(longestMs / 1_000)} s until no lock is valid (--force does not wait, and Ctrl-C does not undo the close)`,
  );
  await awaitSessionsEnd(closer, closing.toReversed(), longestMs, {
    nowMs: () => performance.now(),
    sleep: (ms) => unlessInterrupted(terminal, sleep(ms)),
    onWait: (secondsLeft, id) => terminal.progress(`waiting for session ${id} to end, about ${secondsLeft} s left`),
    onOutage: (outageMs, id) => {
      if (outageMs > timeoutMs)
        throw new CliError(`no leader is reachable; session ${id} stays refused, and ends after a leader returns; run \`grove check\``);
      leader = null;
    },
  }).finally(() => terminal.progress(''));
  return existing;
}

/** Returns the leader, or else a replica that forwards requests to it. */
export async function leaderEndpoint(context: Context): Promise<string> {
  const replicas = await probeAllReplicas(context, 'status');
  const usable = replicas.filter(({ status, via }) => status !== null && status.leader !== 0 && via === undefined);
  const target = usable.find(({ status }) => status?.role === 'leader') ?? usable[0];
  if (target === undefined) throw new CliError('no leader is reachable, so no session was closed; run `grove check`');
  return target.endpoint;
}
