import { status as fetchStatus } from '@grove/client';
import type { ReplicaStatus } from '@grove/client';
import type { Context } from '../client/context';
import { formatError } from '../errors/cli-error';
import { json, table } from '../output/format';
import { colored } from '../output/piece';
import type { Piece } from '../output/piece';

/** Prints the status of every endpoint. Returns exit code 1 if any endpoint did not respond. */
export async function status(context: Context): Promise<number> {
  const rows = await Promise.all(
    context.endpoints.map(async (endpoint): Promise<{ endpoint: string; status: ReplicaStatus | null; error: string | null }> => {
      try {
        return {
          endpoint,
          status: await fetchStatus(endpoint, { timeoutMs: Math.min(context.timeoutMs, 3_000), ...context.connection }),
          error: null,
        };
      } catch (error) {
        return { endpoint, status: null, error: formatError(error) };
      }
    }),
  );
  const { terminal } = context;
  if (context.output === 'json') {
    terminal.out(json(rows));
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
    ];
    const lines = rows.flatMap(({ endpoint, status: found }) =>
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
            ],
          ],
    );
    if (lines.length > 0) terminal.out(table([head, ...lines]));
  }
  for (const { endpoint, error } of rows) if (error !== null) terminal.note(colored('red', 'grove:'), ` ${endpoint}: ${error}`);
  return rows.every(({ error }) => error === null) ? 0 : 1;
}

function roleOf({ role, observer }: ReplicaStatus): Piece {
  if (observer === true) return colored('cyan', 'observer');
  if (role === 'leader') return colored('green', role);
  return role === 'follower' ? role : colored('yellow', role);
}
