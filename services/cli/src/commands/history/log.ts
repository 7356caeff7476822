import {
  ErrorCode,
  GroveError,
  type ChangeList,
  type ChangeType,
  type GroveClient,
  type HistoryMoment,
  type ZnodeChange,
} from '@grove/typescript';
import type { Context } from '../../client/context';
import { withHistory } from '../../client/history-client';
import { warnIfPartial } from '../../client/policy-restriction';
import { CliError } from '../../errors/cli-error';
import { checkPath } from '../../input/znode-path';
import { escapeControlsInLine } from '../../output/escape-controls';
import { momentText, outputTimeFormat, pointText } from '../../output/moments';
import { colored } from '../../output/piece';
import { plural } from '../../output/plural';
import { checkOrder } from './period';
import { ZnodeDiffer, aclLines, counterLines, diffPieces, znodeJson } from './znode-diff';

export interface LogOptions {
  readonly recursive?: boolean;
  readonly since?: HistoryMoment;
  readonly until?: HistoryMoment | 'now';
  readonly writer?: string;
  /** 0 for all changes. */
  readonly limit: number;
  readonly diff: boolean;
}

const TYPE_NAMES: Readonly<Record<ChangeType, string>> = {
  created: 'created',
  deleted: 'deleted',
  dataChanged: 'data changed',
  aclChanged: 'ACL changed',
  sequenceAdvanced: 'sequence advanced',
};

/** Implements `grove log`. Changes are printed as they arrive. */
export async function log(context: Context, path: string, options: LogOptions): Promise<void> {
  checkPath(path);
  const { terminal } = context;
  const { since, limit, writer, diff: withData } = options;
  const until = options.until === 'now' ? undefined : options.until;
  checkOrder('--since', since, '--until', until);
  const isJson = context.output === 'json';
  const head = `{"path":${JSON.stringify(path)},"changes":[`;
  const time = outputTimeFormat(terminal);
  const differ = new ZnodeDiffer();
  await withHistory(context, async (client) => {
    if (options.recursive === true) await warnIfPartial(context, client, path);
    const list = client.history.changes(path, {
      recursive: options.recursive === true,
      withData,
      ...(since !== undefined && { since }),
      ...(until !== undefined && { until }),
      ...(writer !== undefined && { writer }),
      ...(limit > 0 && { limit }),
    });
    let count = 0;
    const beginsLater = await forEachChange(list, (change) => {
      if (isJson) terminal.out(`${count === 0 ? head : ','}\n${JSON.stringify(changeJson(change, withData))}`);
      else {
        terminal.out(colored('yellow', `${time(change.timeMs)}  zxid ${change.zxid}`), `  ${headline(change)}\n`);
        if (withData) for (const piece of diffPieces(detailsOf(change, differ))) terminal.out(piece);
      }
      count += 1;
      return terminal.drained();
    });
    if (count === 0 && (await isUnreadable(client, path))) throw new CliError(`NOAUTH: you may not read ${path}; authenticate with --auth`);
    const { range, hasMore } = list;
    const isTruncated = beginsLater && range !== null && !(await wasUnused(client, range.first.zxid));
    if (isJson) terminal.out(`${count === 0 ? head : '\n'}],${JSON.stringify({ range, hasMore, truncated: isTruncated }).slice(1)}\n`);
    const period = [
      writer !== undefined && ` by ${escapeControlsInLine(writer)}`,
      since !== undefined && ` after ${momentText(since)}`,
      until !== undefined && ` up to ${momentText(until)}`,
    ];
    const found = `${hasMore ? 'the newest ' : ''}${hasMore && count === 1 ? 'change' : plural(count, 'change')}${period.filter((part) => part !== false).join('')}`;
    if (isTruncated)
      throw new CliError(`the history begins at ${pointText(range.first)}, so older changes are missing; pass a later --since, or omit it`);
    if (hasMore) terminal.note(`${found}; there are more: raise -n, or use -n 0 for all`);
    else terminal.note(range === null || since !== undefined ? found : `${found}; the history begins at ${pointText(range.first)}`);
    if (count === 0) terminal.note('changes to znodes that you had no permission to read are omitted');
    if (count === 0 && writer?.includes(':') === true)
      terminal.note('an identity matches only on znodes for which you had the admin permission');
    if (count === 0 && options.recursive !== true && !isJson) terminal.note('use -r to include the changes to descendants');
  });
}

/** Uses an ordinary read, so the response reveals nothing that is hidden from the caller, such as whether there are omitted changes. */
async function isUnreadable(client: GroveClient, path: string): Promise<boolean> {
  try {
    await client.getData(path);
    return false;
  } catch (error) {
    if (error instanceof GroveError) return error.code === ErrorCode.NOAUTH;
    throw error;
  }
}

/** Returns true if the tree had never been written at a zxid, as at the beginning of a new cluster's history. */
async function wasUnused({ history }: GroveClient, zxid: number): Promise<boolean> {
  try {
    const { stat } = await history.getData('/', zxid);
    return stat.mzxid === 0 && stat.pzxid === 0;
  } catch (error) {
    if (error instanceof GroveError) return false;
    throw error;
  }
}

/** Returns true if the history begins after the start of the requested period. */
async function forEachChange(list: ChangeList, visit: (change: ZnodeChange) => Promise<void>): Promise<boolean> {
  try {
    for await (const change of list) await visit(change);
    return false;
  } catch (error) {
    if (error instanceof GroveError && error.code === ErrorCode.COMPACTED && error.zxid === list.range?.first.zxid) return true;
    throw error;
  }
}

function headline(change: ZnodeChange): string {
  return escapeControlsInLine(`${TYPE_NAMES[change.type]}  ${change.path}  (${originOf(change)})`);
}

function originOf({ cause, sessionId, identities }: ZnodeChange): string {
  if (cause === 'cluster') return 'by the cluster';
  if (cause !== 'write') return `session ${sessionId} ${cause === 'sessionClosed' ? 'closed' : 'expired'}`;
  return [sessionId === 0 ? 'no session' : `session ${sessionId}`, ...identities.map(({ scheme, id }) => `${scheme}:${id}`)].join(', ');
}

function detailsOf({ type, before, after }: ZnodeChange, differ: ZnodeDiffer): string[] {
  if (type === 'dataChanged') return differ.dataLines(before, after);
  if (type === 'aclChanged') return aclLines(before, after);
  return type === 'sequenceAdvanced' ? counterLines(after) : differ.wholeLines(before, after);
}

function changeJson({ zxid, timeMs, type, path, cause, sessionId, identities, before, after }: ZnodeChange, withData: boolean): object {
  return { zxid, timeMs, type, path, cause, sessionId, identities, before: znodeJson(before, withData), after: znodeJson(after, withData) };
}
