import { setTimeout as sleep } from 'node:timers/promises';
import { ErrorCode, terminateSession } from '@grove/client';
import { inParallel } from '@grove/subtree';
import { unlessInterrupted } from '../output/interrupt';
import { probeAllReplicas } from './probe-replicas';
import { CliError, hasCode } from '../errors/cli-error';
import type { Context } from '../client/context';

const CLOSE_TIMEOUT_MS = 5_000;
const CONCURRENT_CLOSES = 16;
const POLL_MS = 500;
const TRANSIENT_ERRORS = [ErrorCode.CONNECTIONLOSS, ErrorCode.OPERATIONTIMEOUT, ErrorCode.OUTCOMEUNKNOWN];

/** Closes sessions, and shows the wait until they have ended. Returns how many of them existed. */
export async function closeSessions(context: Context, endpoint: string, ids: readonly number[], force: boolean): Promise<number> {
  const { terminal } = context;
  const closing: number[] = [];
  let existing = 0;
  let longestMs = 0;
  await inParallel(ids, CONCURRENT_CLOSES, async (id) => {
    const waitMs = await terminate(context, endpoint, id, force);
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
  try {
    await awaitEnd(context, endpoint, closing, performance.now() + longestMs);
  } finally {
    terminal.progress('');
  }
  return existing;
}

/** Polls one session at a time, and follows leader changes. */
async function awaitEnd(context: Context, firstEndpoint: string, ids: number[], endMs: number): Promise<void> {
  const { terminal } = context;
  let endpoint: string | null = firstEndpoint;
  let answeredMs = performance.now();
  for (let id = ids.at(-1); id !== undefined; id = ids.at(-1)) {
    try {
      endpoint ??= await leaderEndpoint(context);
      const waitMs = await terminate(context, endpoint, id, false);
      answeredMs = performance.now();
      if (waitMs === null || waitMs === 0) {
        ids.pop();
        continue;
      }
    } catch (error) {
      if (endpoint !== null && !hasCode(error, ...TRANSIENT_ERRORS)) throw error;
      if (performance.now() - answeredMs > context.timeoutMs)
        throw new CliError(`no leader is reachable; session ${id} stays refused, and ends after a leader returns; run \`grove check\``);
      endpoint = null;
    }
    terminal.progress(`waiting for session ${id} to end, about ${Math.max(1, Math.ceil((endMs - performance.now()) / 1_000))} s left`);
    await unlessInterrupted(terminal, sleep(POLL_MS));
  }
}

/** Returns the leader, or else a replica that forwards requests to it. */
export async function leaderEndpoint(context: Context): Promise<string> {
  const replicas = await probeAllReplicas(context, 'status');
  const usable = replicas.filter(({ status, via }) => status !== null && status.leader !== 0 && via === undefined);
  const target = usable.find(({ status }) => status?.role === 'leader') ?? usable[0];
  if (target === undefined) throw new CliError('no leader is reachable, so no session was closed; run `grove check`');
  return target.endpoint;
}

/** Returns about how long the session can still exist, or null if it does not exist. */
async function terminate({ auth, connection, timeoutMs }: Context, endpoint: string, id: number, force: boolean): Promise<number | null> {
  try {
    const options = { timeoutMs: Math.min(CLOSE_TIMEOUT_MS, timeoutMs), auth, ...connection, force, noWait: true };
    return (await terminateSession(endpoint, id, options)).waitMs;
  } catch (error) {
    if (hasCode(error, ErrorCode.SESSIONEXPIRED)) return null;
    throw error;
  }
}
