import { type ClientHistory, type History } from '../history';
import { spansOfReliance } from '../reliance';
import type { Report } from '../report';

/** Each lock is an ephemeral znode directly under this path. */
export const LOCKS = '/lock/';

interface Hold {
  readonly client: number;
  readonly path: string;
  readonly from: number;
  readonly to: number;
}

/**
 * Rule "locks": no two clients believe that they hold the same lock at the same time. A client holds a lock from the moment it receives the
 * response to its create. It stops holding the lock when it sends the delete. It does not hold the lock while it is paused, or while the client
 * library reports that the session may have expired.
 */
export function checkLocks(history: History, report: Report): void {
  const holds = [...history.clients.values()].flatMap(holdsOf).sort((a, b) => a.from - b.from);
  const latest = new Map<string, Hold>();
  for (const hold of holds) {
    const before = latest.get(hold.path);
    if (before !== undefined && hold.from < before.to) {
      report(
        'locks',
        `client ${hold.client} acquired ${hold.path} at line ${hold.from + 1}, but client ${before.client} held it until line ${before.to + 1}`,
      );
    }
    if (before === undefined || hold.to > before.to) latest.set(hold.path, hold);
  }
}

function holdsOf(history: ClientHistory): Hold[] {
  const { client, calls } = history;
  const spans = spansOfReliance(history);
  return calls.flatMap((call) => {
    const { operation, answer } = call;
    if (operation.type !== 'create' || operation.kind !== 'ephemeral' || !operation.path.startsWith(LOCKS) || answer?.code !== 0) return [];
    const { path } = operation;
    const released = calls.find((later) => later.position > answer.position && releases(later.operation, path));
    return spans
      .map(({ from, to }) => ({ client, path, from: Math.max(from, answer.position), to: Math.min(to, released?.position ?? Infinity) }))
      .filter(({ from, to }) => from < to);
  });
}

function releases(operation: ClientHistory['calls'][number]['operation'], path: string): boolean {
  return operation.type === 'close' || (operation.type === 'delete' && operation.path === path);
}
