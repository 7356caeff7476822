import type { ReplicaStatus } from '@grove/client';
import type { Context } from '../client/context';
import { surveyCluster } from '../diagnostics/probe-replicas';
import { replicaLabel } from '../diagnostics/replica-label';
import { formatError } from '../errors/cli-error';
import { json, table } from '../output/format';
import { colored } from '../output/piece';
import type { Piece } from '../output/piece';

/**
 * Prints the status of every endpoint, followed by that of the other members. Returns exit code 1 if any endpoint did not respond. The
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
  const hasRelayed = rows.some(({ status: found, via }) => found !== null && via !== null);
  const { terminal } = context;
  if (context.output === 'json') {
    terminal.out(json(rows.map(({ endpoint, status: found, error }) => ({ endpoint, status: found, error }))));
  } else {
    const head = [
      'ENDPOINT',
      'REPLICA',
      'ROLE',
      'TERM',
      'LEADER',
      'COMMITTED',
      'APPLIED',
      'ZNODES',
      'SESSIONS',
      'WATCHES',
      'CONNECTIONS',
      'VERSION',
      'DIGEST',
      'LEVEL',
      'CLUSTER',
      ...(hasRelayed ? ['VIA'] : []),
    ];
    const lines = rows.flatMap(({ endpoint, status: found, via }) =>
      found === null
        ? []
        : [
            [
              endpoint,
              String(found.replica),
              roleOf(found),
              String(found.term),
              found.leader === 0 ? '-' : String(found.leader),
              String(found.commitIndex),
              String(found.appliedIndex),
              String(found.znodes),
              String(found.sessions),
              String(found.watches),
              String(found.connections),
              found.version,
              `${found.digest}@${found.digestZxid}`,
              String(found.featureLevel),
              found.clusterId ?? '-',
              ...(hasRelayed ? [via ?? '-'] : []),
            ],
          ],
    );
    if (lines.length > 0) terminal.out(table([head, ...lines]));
  }
  for (const { label, error } of rows) if (error !== null) terminal.note(colored('red', 'grove:'), ` ${label}: ${error}`);
  return endpoints.every(({ silence }) => silence === null) ? 0 : 1;
}

function roleOf({ role, observer }: ReplicaStatus): Piece {
  if (observer === true) return colored('cyan', 'observer');
  if (role === 'leader') return colored('green', role);
  return role === 'follower' ? role : colored('yellow', role);
}
