import { transferLeadership } from '@grove/client';
import { unlessInterrupted } from '../client/context';
import type { Context } from '../client/context';
import { probeAllReplicas } from '../diagnostics/probe-replicas';
import { CliError } from '../errors/cli-error';
import { json } from '../output/format';

/** Timeout for a leadership transfer, long enough for the new leader to catch up and win the election. */
const TRANSFER_MS = 10_000;

/** Prints the current leader. */
export async function leader(context: Context): Promise<void> {
  const { replica, endpoint } = await unlessInterrupted(context.terminal, leaderOf(context));
  context.terminal.out(
    context.output === 'json' ? json({ leader: replica, endpoint }) : `replica ${replica} is the leader, at ${endpoint}\n`,
  );
}

/** Transfers leadership to replica `to`, or by default to the most up-to-date voter. */
export async function transferLeader(context: Context, to: number | undefined): Promise<void> {
  const { terminal, auth, connection, output } = context;
  const { replica, endpoint } = await unlessInterrupted(terminal, leaderOf(context));
  const now = await transferLeadership(endpoint, to ?? 0, { timeoutMs: TRANSFER_MS, auth, ...connection });
  if (to !== undefined && now !== to)
    throw new CliError(`the transfer to replica ${to} failed, and replica ${now} is the leader; run \`grove check\``);
  if (output === 'json') terminal.out(json({ leader: now, before: replica }));
  else
    terminal.out(
      now === replica ? `replica ${now} is already the leader\n` : `replica ${now} is now the leader (previously replica ${replica})\n`,
    );
}

async function leaderOf(context: Context): Promise<{ readonly replica: number; readonly endpoint: string }> {
  const probed = await probeAllReplicas(context);
  const found = probed.find(({ status }) => status?.role === 'leader');
  if (found?.status === undefined || found.status === null)
    throw new CliError('there is no leader, or the leader is unreachable; run `grove check`');
  return { replica: found.status.replica, endpoint: found.endpoint };
}
