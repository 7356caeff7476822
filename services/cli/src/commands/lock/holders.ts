import { ErrorCode, GroveError, type GroveClient } from '@grove/typescript';
import type { Context } from '../../client/context';
import { withClient } from '../../client/session';
import { CLIENT_NAME_HEADING, clientNameCell } from '../../diagnostics/client-name-column';
import { checkPath } from '../../input/znode-path';
import { json, table } from '../../output/format';
import { HolderClients } from '../../locks/holder-clients';
import { duration, readQueue, shownName, type QueueEntry } from '../../locks/lock-queue';
import { colored } from '../../output/piece';
import type { Table } from '../../output/table';

/**
 * Interval at which the lock's queue is read again even if no watch event arrives. Without these reads, the command would not notice that
 * its session has expired, because it learns of the expiry only when a request fails.
 */
const POLL_INTERVAL_MS = 5_000;

/** Prints a lock's holders and waiters. With `follow`, prints them again after every change until Ctrl-C. */
export async function holders(context: Context, path: string, options: { readonly follow?: boolean }): Promise<void> {
  checkPath(path);
  const clients = new HolderClients(context, path);
  if (options.follow !== true) {
    const queue = await withClient(context, (client) => readHolders(client, path, clients));
    if (context.output === 'json') context.terminal.out(json(queue.map(jsonHolder)));
    else context.terminal.out(textOf(context, queue));
    return;
  }
  const printed = { last: '' };
  for (;;) {
    try {
      const work = (client: GroveClient): Promise<void> =>
        Promise.race([follow(context, client, path, clients, printed), context.terminal.interrupted]);
      await withClient(context, work, 'work');
      return;
    } catch (error) {
      // If the session expired, continue with a new one.
      if (!(error instanceof GroveError && error.code === ErrorCode.SESSIONEXPIRED)) throw error;
    }
  }
}

/** A holder or waiter of a lock, with the address and name of its client. The address is empty if it is unknown. */
type Holder = QueueEntry & { readonly address: string; readonly clientName: string | undefined };

async function readHolders(client: GroveClient, path: string, clients: HolderClients): Promise<readonly Holder[]> {
  const queue = await readQueue(client, path);
  const known = await clients.of(queue);
  return queue.map((entry) => {
    const { address = '', clientName } = known.get(entry.sessionId ?? 0) ?? {};
    return { ...entry, address, clientName };
  });
}

async function follow(
  context: Context,
  client: GroveClient,
  path: string,
  clients: HolderClients,
  printed: { last: string },
): Promise<never> {
  let wake = (): void => undefined;
  let hasChanged = false;
  const changed = (): void => {
    hasChanged = true;
    wake();
  };
  await client.addWatch(path, changed, { recursive: true, onLost: changed });
  for (;;) {
    hasChanged = false;
    const queue = await readHolders(client, path, clients);
    const state = JSON.stringify(queue.map(jsonHolder));
    if (state !== printed.last) {
      if (context.output === 'json') context.terminal.out(`${state}\n`);
      else context.terminal.out(printed.last === '' ? '' : '\n', textOf(context, queue));
    }
    printed.last = state;
    await context.terminal.drained();
    await new Promise<void>((resolve) => {
      const timer = setTimeout(resolve, POLL_INTERVAL_MS);
      wake = () => {
        clearTimeout(timer);
        resolve();
      };
      if (hasChanged) wake();
    });
  }
}

function textOf(context: Context, queue: readonly Holder[]): string | Table {
  if (queue.length === 0) return 'no holders or waiters\n';
  const rows = queue.map((entry) => [
    entry.holds ? colored('green', 'holds') : 'waits',
    shownName(entry),
    entry.address || '-',
    entry.sinceMs === null ? '-' : `${new Date(entry.sinceMs).toISOString().slice(0, 19)}Z (${duration(Date.now() - entry.sinceMs)})`,
    String(entry.token ?? '-'),
    String(entry.sessionId ?? '-'),
    ...clientNameCell(context, entry.clientName),
  ]);
  return table([['STATE', 'NAME', 'ADDRESS', 'SINCE', 'TOKEN', 'SESSION', ...clientNameCell(context, CLIENT_NAME_HEADING)], ...rows]);
}

function jsonHolder({ holds, name, address, kind, sinceMs, token, sessionId, znode, clientName }: Holder): unknown {
  const since = sinceMs === null ? null : new Date(sinceMs).toISOString();
  return { holds, name, address: address || null, kind, since, token, session: sessionId, znode, clientName: clientName ?? null };
}
