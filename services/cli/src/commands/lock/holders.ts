import { ErrorCode, type GroveClient } from '@grove/typescript';
import type { Context } from '../../client/context';
import { withClient } from '../../client/session';
import { CLIENT_NAME_HEADING, clientNameCell } from '../../diagnostics/client-name-column';
import { hasCode } from '../../errors/cli-error';
import { checkPath } from '../../input/znode-path';
import { json, table } from '../../output/format';
import { HolderClients } from '../../locks/holder-clients';
import { duration, followQueue, readQueue, shownName, type QueueEntry } from '../../locks/lock-queue';
import { colored } from '../../output/piece';
import type { Table } from '../../output/table';
import { listWorkers } from '../queue/queue';

/** Prints a lock's holders and waiters, or a queue's workers. With `follow`, prints them again after every change until Ctrl-C. */
export async function holders(context: Context, path: string, options: { readonly follow?: boolean }): Promise<void> {
  checkPath(path);
  const { terminal, output } = context;
  const clients = new HolderClients(context, path);
  const list = async (client: GroveClient, entries: readonly QueueEntry[]) => {
    const queue = await withClients(entries, clients);
    const workers = queue.length === 0 ? await listWorkers(client, path) : null;
    return workers ?? { holders: queue.map(jsonHolder), text: [textOf(context, queue)] };
  };
  if (options.follow !== true) {
    const { holders, text } = await withClient(context, async (client) => list(client, await readQueue(client, path)));
    terminal.out(...(output === 'json' ? [json(holders)] : text));
    return;
  }
  let printed = '';
  const follow = async (client: GroveClient, progress: { isEstablished: boolean }): Promise<void> => {
    for await (const entries of followQueue(client, path)) {
      progress.isEstablished = true;
      const { holders, text } = await list(client, entries);
      const state = JSON.stringify(holders);
      if (state === printed) continue;
      if (output === 'json') terminal.out(`${state}\n`);
      else terminal.out(printed === '' ? '' : '\n', ...text);
      printed = state;
      await terminal.drained();
    }
  };
  for (;;) {
    const progress = { isEstablished: false };
    try {
      await withClient(context, (client) => Promise.race([follow(client, progress), terminal.interrupted]), 'work');
      return;
    } catch (error) {
      // After the session or the token has expired, continue with a new one.
      if (!progress.isEstablished || !hasCode(error, ErrorCode.SESSIONEXPIRED, ErrorCode.AUTHFAILED)) throw error;
    }
  }
}

/** A holder or waiter of a lock, with the address and name of its client. The address is empty if it is unknown. */
type Holder = QueueEntry & { readonly address: string; readonly clientName: string | undefined };

async function withClients(queue: readonly QueueEntry[], clients: HolderClients): Promise<readonly Holder[]> {
  const known = await clients.of(queue);
  return queue.map((entry) => {
    const { address = '', clientName } = known.get(entry.sessionId ?? 0) ?? {};
    return { ...entry, address, clientName };
  });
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
