import type { Context } from '../../client/context';
import { surveyCluster } from '../../diagnostics/probe-replicas';
import { replicaLabel } from '../../diagnostics/replica-label';
import { formatError } from '../../errors/cli-error';
import { json } from '../../output/format';
import { colored } from '../../output/piece';
import { narrowStatus, wideStatus } from '../../output/status-tables';

/**
 * Prints the status of every endpoint, followed by that of the other members. Returns exit code 1 if any endpoint is not up. The
 * other members affect neither the exit code nor the JSON output, because scripts use this command to test specific endpoints.
 */
export async function status(context: Context): Promise<number> {
  const { endpoints, others } = await surveyCluster(context, 'status');
  const listed = context.output === 'json' ? [] : others;
  const added = listed.filter((each) => each.status !== null || !context.endpoints.includes(each.endpoint));
  const rows = [...endpoints, ...added].map(({ endpoint, replica, status: found, error, silence, via }) => ({
    endpoint,
    label: replicaLabel({ endpoint, replica, ...(via !== undefined && { via }) }),
    status: found,
    error: found !== null ? null : via === undefined ? formatError(error) : (silence?.reason ?? ''),
    via: via ?? null,
  }));
  const { terminal } = context;
  const responses = rows.flatMap(({ endpoint, status: found, via }) => (found === null ? [] : [{ ...found, endpoint, via }]));
  if (context.output === 'json') terminal.out(json(rows.map(({ endpoint, status: found, error }) => ({ endpoint, status: found, error }))));
  else if (responses.length > 0) terminal.out(...(terminal.isInteractive ? narrowStatus(responses) : [wideStatus(responses)]));
  for (const { label, error } of rows) if (error !== null) terminal.note(colored('red', 'grove:'), ` ${label}: ${error}`);
  for (const reason of new Set(responses.flatMap(({ notUpReason }) => notUpReason ?? []))) {
    const ids = responses.filter(({ notUpReason }) => notUpReason === reason).map(({ replica }) => replica);
    terminal.note(colored('red', 'grove:'), ` replica ${ids.join(', ')}: not up: ${reason}`);
  }
  return endpoints.every(({ silence, status: found }) => silence === null && found?.notUpReason === undefined) ? 0 : 1;
}
