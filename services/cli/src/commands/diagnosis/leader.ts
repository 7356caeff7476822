import type { ProbedReplica } from '@grove/diagnosis';
import type { Context } from '../../client/context';
import { probeAllReplicas } from '../../diagnostics/probe-replicas';
import { callProbed } from '../../diagnostics/replica-calls';
import { CliError } from '../../errors/cli-error';
import { json } from '../../output/format';
import { unlessInterrupted } from '../../output/interrupt';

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
  const current = await unlessInterrupted(terminal, leaderOf(context));
  const { replica } = current;
  const clusterId = connection.clusterId ?? current.status?.clusterId;
  const options = {
    timeoutMs: Math.min(TRANSFER_MS, context.timeoutMs),
    auth,
    ...connection,
    ...(clusterId !== undefined && { clusterId }),
  };
  const now = await callProbed(current, (calls) => calls.transferLeadership(to ?? 0, options));
  if (to !== undefined && now !== to)
    throw new CliError(`the transfer to replica ${to} failed, and replica ${now} is the leader; run \`grove check\``);
  if (output === 'json') terminal.out(json({ leader: now, before: replica }));
  else
    terminal.out(
      now === replica ? `replica ${now} is already the leader\n` : `replica ${now} is now the leader (previously replica ${replica})\n`,
    );
}

async function leaderOf(context: Context): Promise<ProbedReplica> {
  const probed = await probeAllReplicas(context, 'status');
  if (probed.every(({ status }) => status === null)) {
    const reasons = probed.map(({ endpoint, silence }) => `${endpoint}: ${silence?.reason ?? 'no response'}`).join('; ');
    throw new CliError(
      `there is no leader among the endpoints, because none responded (${reasons}); check --endpoints and the TLS options`,
    );
  }
  const leaders = probed.filter(({ status }) => status?.role === 'leader');
  // A deposed leader may not have noticed yet.
  const [found] = leaders.sort((one, other) => (other.status?.term ?? 0) - (one.status?.term ?? 0));
  if (found === undefined) throw new CliError('there is no leader, or the leader is unreachable; run `grove check`');
  return found;
}
