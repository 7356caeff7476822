import { randomUUID } from 'node:crypto';
import { explainQueue, itemLists, type ItemList, type QueueDescription, type QueueItem } from '@grove/diagnosis';
import { ErrorCode, type GroveClient } from '@grove/typescript';
import type { FieldsOf, Method } from '@grove/typescript/stubs';
import type { Context } from '../../client/context';
import { retryThrottled } from '../../client/retry-throttled';
import { withClient } from '../../client/session';
import { CliError, hasCode, usageError } from '../../errors/cli-error';
import { checkPath } from '../../input/znode-path';
import { duration } from '../../locks/lock-queue';
import { escapeControlsInLine, textOfBytes } from '../../output/escape-controls';
import { json, jsonData, table } from '../../output/format';
import { plural } from '../../output/plural';
import { truncateToWidth } from '../../output/text-width';
import { confirm } from '../history/confirm';
import { dataFrom } from '../znode/znode';

/** Implements `grove queue`, and the part of `grove holders` that concerns queues. */

/** The largest `limit` of DescribeQueue. */
const LIMIT_MAX = 1_000;
const DATA_COLUMNS = 40;
/** From this usage, `show` mentions a quota, because a limit in bytes refuses items before it is reached exactly. */
const QUOTA_PERCENT_MIN = 90;

/** Calls an idempotent RPC of the queue at `path`, in the client's session and chroot, and fails over between the replicas. */
async function callQueue<M extends Method>(client: GroveClient, method: M, path: string, request: Omit<FieldsOf<M>, 'path'>) {
  const fields = () => ({ ...request, path: client.streamCalls.toServer(path) }) as unknown as FieldsOf<M>;
  const call = { method, path, fields, signal: undefined, isWrite: method !== 'DescribeQueue' };
  return (await retryThrottled(() => client.streamCalls.all(call), client))[0];
}

export async function showQueue(context: Context, path: string): Promise<void> {
  checkPath(path);
  const read = (client: GroveClient) => Promise.all([callQueue(client, 'DescribeQueue', path, {}), explainQuotas(client, path)]);
  const [queue, quotas] = await withClient(context, read);
  const { ready, delayed, active, dead, waiting, oldestAgeMs } = queue;
  const summary = { path, ready, delayed, active, dead, waiting, oldestAgeMs, explanation: [...explainQueue(queue), ...quotas] };
  const lists = (['activeItems', 'failedItems', 'deadLetters'] as const).map((name) => [name, queue[name].map(jsonItem)] as const);
  if (context.output === 'json') return context.terminal.out(json({ ...summary, ...Object.fromEntries(lists) }));
  const counts = [ready, delayed, active, dead, oldestAgeMs === 0 ? '-' : duration(oldestAgeMs), waiting].map(String);
  context.terminal.out(table([['READY', 'DELAYED', 'ACTIVE', 'DEAD', 'OLDEST', 'IDLE WORKERS'], counts]));
  if (summary.explanation.length > 0) context.terminal.out(`\n${summary.explanation.join('\n')}\n`);
  for (const list of Object.values(listsOf(queue))) if (list.items.length > 0) context.terminal.out(`\n${list.title}:\n`, tableOf(list));
}

/** Names the quotas that are about to refuse items. A caller who may not list quotas gets no such sentence. */
async function explainQuotas(client: GroveClient, path: string): Promise<string[]> {
  return ((await unless([ErrorCode.NOAUTH], client.listQuotas(path))) ?? []).flatMap(({ path: root, quota, count, bytes }) => {
    // A limit that is not set is negative.
    const percent = Math.floor(100 * Math.max(count / quota.countHard, bytes / quota.bytesHard));
    const sentence = `The quota on ${root} is ${percent}% full. A put that would exceed it fails, but workers can still take items.`;
    return percent >= QUOTA_PERCENT_MIN ? sentence : [];
  });
}

/**
 * Returns the output of `grove holders` for a queue. In JSON, a worker has the fields of a lock's holder. Returns null if the path is not a
 * queue or cannot be one (the root), or if the replica is too old to tell.
 */
export async function listWorkers(client: GroveClient, path: string) {
  const notQueue = [ErrorCode.NONODE, ErrorCode.BADARGUMENTS, ErrorCode.UNIMPLEMENTED];
  const queue = await unless(notQueue, callQueue(client, 'DescribeQueue', path, { limit: LIMIT_MAX }));
  if (queue === null) return null;
  const headline = `${path} is a queue with ${plural(queue.active, 'active item')}; \`grove queue show\` explains its state\n`;
  const fixed = { holds: true, kind: 'item', address: null, token: null, znode: null, clientName: null };
  const holders = queue.activeItems.map(jsonItem).map((it) => ({ ...fixed, name: it.worker ?? '', since: it.since, session: it.session }));
  return { holders, text: queue.active === 0 ? [headline] : [headline, tableOf(listsOf(queue).active)] };
}

type PutOptions = Readonly<{ file?: string; priority?: number; delay?: number }>;

export async function putItem(context: Context, path: string, argument: string | undefined, options: PutOptions): Promise<void> {
  checkPath(path);
  const { file, delay: delayMs = 0, ...priority } = options;
  const request = { id: randomUUID(), data: await dataFrom(context, argument, file), delayMs, ...priority };
  const { zxid } = await withClient(context, (client) => callQueue(client, 'PutItem', path, request));
  if (context.output === 'json') context.terminal.out(json({ path, zxid }));
}

/** Describes a queue with the dead letters of all pages. These go from new to old, so items that die meanwhile do not prolong the listing. */
async function readAllPages(client: GroveClient, path: string): Promise<QueueDescription> {
  const pages = [await callQueue(client, 'DescribeQueue', path, { limit: LIMIT_MAX })] as [QueueDescription];
  for (let pageToken; (pageToken = pages.at(-1)?.nextPageToken);)
    pages.push(await callQueue(client, 'DescribeQueue', path, { limit: LIMIT_MAX, pageToken }));
  return { ...pages[0], deadLetters: pages.flatMap(({ deadLetters }) => deadLetters) };
}

export async function listDeadLetters(context: Context, path: string): Promise<void> {
  checkPath(path);
  const { dead } = listsOf(await withClient(context, (client) => readAllPages(client, path)));
  if (context.output === 'json') context.terminal.out(json(dead.items.map(jsonItem)));
  else context.terminal.out(dead.items.length === 0 ? 'no dead letters\n' : tableOf(dead));
}

type RemoveOptions = Readonly<{ retry: boolean; all?: boolean; yes?: boolean }>;

/** With `all`, the items are listed before the first write, so the command ends even if the retried items die again. */
export async function removeDeadLetters(context: Context, path: string, named: string[], options: RemoveOptions): Promise<void> {
  checkPath(path);
  const [{ terminal }, { retry, all = false, yes = false }] = [context, options];
  if (all ? named.length > 0 : named.length === 0) throw usageError('specify either items from `grove queue dead list`, or --all');
  if (all && !retry && !yes && !terminal.ask) throw usageError(`this deletes all dead letters of ${path}; add --yes to confirm`);
  const [removed, missing]: [string[], string[]] = [[], []];
  await withClient(context, async (client) => {
    const items = all ? (await readAllPages(client, path)).deadLetters.map(({ item }) => item).reverse() : [...new Set(named)];
    const question = `${retry ? 'Retry' : 'Delete'} ${plural(items.length, 'dead letter')} of ${path}?`;
    if (all && !yes && items.length > 0) await confirm(context, question);
    // One call at a time, so that retried items keep their order.
    for (const [index, item] of items.entries()) {
      terminal.progress(`${index} of ${items.length} dead letters …`);
      const { found } = await callQueue(client, 'RemoveDeadLetter', path, { item, retry });
      (found ? removed : missing).push(item);
    }
  });
  terminal.progress('');
  const done = retry ? 'retried' : 'deleted';
  terminal.out(context.output === 'json' ? json({ path, [done]: removed, missing }) : `${done} ${plural(removed.length, 'dead letter')}\n`);
  if (!all && missing.length > 0) throw new CliError(`${path} has no dead letter ${missing.join(', ')}; see \`grove queue dead list\``);
}

/** Resolves to null if the call fails with one of the codes. */
function unless<T>(codes: readonly number[], call: Promise<T>): Promise<T | null> {
  return call.catch((error: unknown) => (hasCode(error, ...codes) ? null : call));
}

function listsOf(queue: QueueDescription): ReturnType<typeof itemLists> {
  const relative = (ms: number): string => (ms > 0 ? `in ${duration(ms)}` : `${duration(-ms)} ago`);
  const time = (ms: number): string => `${new Date(ms).toISOString().slice(0, 19)}Z (${relative(ms - queue.nowMs)})`;
  return itemLists(queue, time, ({ dataPrefix }) => truncateToWidth(escapeControlsInLine(textOfBytes(dataPrefix)), DATA_COLUMNS));
}

/** The cells are escaped even for a pipe, so that each item is one line. */
function tableOf({ columns, items }: ItemList): ReturnType<typeof table> {
  const rows = items.map((item) => columns.map(([, textOf]) => escapeControlsInLine(textOf(item)) || '-'));
  return table([columns.map(([heading]) => heading.toUpperCase()), ...rows]);
}

function jsonItem({ dataPrefix, error, sinceMs, untilMs, worker, sessionId, ...unchanged }: QueueItem) {
  const { data, encoding } = jsonData(dataPrefix);
  const [since, until] = [sinceMs, untilMs].map((ms) => (ms === 0 ? null : new Date(ms).toISOString()));
  const optional = { error: error || null, since, until, worker: worker || null, session: sessionId || null };
  return { ...unchanged, dataPrefix: data, encoding, ...optional };
}
