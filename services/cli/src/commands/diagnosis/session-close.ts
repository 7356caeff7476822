import { ErrorCode, GroveError, terminateSession } from '@grove/client';
import { unlessInterrupted } from '../../client/context';
import type { Context } from '../../client/context';
import { probeAllReplicas } from '../../diagnostics/probe-replicas';
import { CliError } from '../../errors/cli-error';
import { json } from '../../output/format';
import { FENCING_WARNING } from '../../output/help-constants';

const CLOSE_TIMEOUT_MS = 5_000;

/** Closes another client's session. */
export async function closeSession(context: Context, sessionId: number): Promise<void> {
  const { terminal, auth, connection, output } = context;
  const timeoutMs = Math.min(CLOSE_TIMEOUT_MS, context.timeoutMs);
  const replicas = await unlessInterrupted(terminal, probeAllReplicas(context, 'status'));
  // Any replica that has a leader forwards the request to it.
  const usable = replicas.filter(({ status, via }) => status !== null && status.leader !== 0 && via === undefined);
  const target = usable.find(({ status }) => status?.role === 'leader') ?? usable[0];
  if (target === undefined) throw new CliError('no leader is reachable, so the session was not closed; run `grove check`');
  try {
    await unlessInterrupted(terminal, terminateSession(target.endpoint, sessionId, { timeoutMs, auth, ...connection }));
  } catch (error) {
    if (!(error instanceof GroveError && error.code === ErrorCode.SESSIONEXPIRED)) throw error;
    throw new CliError(`session ${sessionId} does not exist; list the open sessions with \`grove sessions\``);
  }
  terminal.out(output === 'json' ? json({ session: sessionId, closed: true }) : `closed session ${sessionId}\n`);
  terminal.note(`grove: warning: ${FENCING_WARNING}`);
}
