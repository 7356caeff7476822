import { expectsScheduledBackup } from '@grove/diagnosis';
import type { Context } from '../../client/context';
import { probeAllReplicas } from '../../diagnostics/probe-replicas';
import { callProbed } from '../../diagnostics/replica-calls';
import { formatError } from '../../errors/cli-error';

/**
 * Reports a successful backup to every reachable replica that expects scheduled backups. One record is enough; the others outlast the loss
 * of a replica. A failure is only a warning, because the backup itself is intact.
 */
export async function reportBackup(context: Context): Promise<void> {
  const { auth, connection, timeoutMs, terminal } = context;
  try {
    const probed = await probeAllReplicas(context);
    if (probed.every(({ silence }) => silence !== null)) throw new Error(probed[0]?.silence?.reason);
    const results = await Promise.allSettled(
      probed
        .filter(expectsScheduledBackup)
        .map((each) => callProbed(each, (calls) => calls.recordBackup({ auth, timeoutMs, ...connection }))),
    );
    if (results.length > 0 && results.every((result) => result.status === 'rejected')) throw results[0]?.reason;
  } catch (error) {
    terminal.note(`the backup is intact, but no replica recorded it, so \`grove check\` may report it as overdue: ${formatError(error)}`);
  }
}
