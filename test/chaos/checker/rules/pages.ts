import { describe, type Call, type History, type OperationOf } from '../history';
import { writeStatusOf } from '../outcome';
import { namesOf } from '../page';
import type { ReplayResult } from '../replay';
import type { Report } from '../report';

/** The zxid range in which a child exists, from its creation to its deletion. A child that is recreated has several such ranges. */
interface ChildLifetime {
  readonly name: string;
  readonly from: number;
  to: number;
}

/**
 * Rule "pages": in a paginated listing, no child appears twice, and every child that exists for the whole duration of the listing appears
 * once.
 */
export function checkPages(history: History, replayed: ReplayResult, report: Report): void {
  for (const pages of listingsOf(history)) {
    const [first, last] = [pages[0], pages[pages.length - 1]];
    if (first === undefined || last?.answer?.outcome.nextPageToken !== undefined) continue;
    const zxids = pages.map(({ answer }) => answer?.zxid ?? 0);
    for (const { name, from, to } of childLifetimes((first.operation as OperationOf<'getChildren'>).path, replayed)) {
      const pagesWithChild = pages.filter(
        ({ answer }, at) => answer !== null && namesOf(answer.outcome).includes(name) && isWithin(zxids[at] ?? 0, from, to),
      );
      if (pagesWithChild.length > 1) report('pages', `'${name}' appeared on two pages: ${pagesWithChild.map(describe).join(', ')}`);
      // Check that the child existed at the zxid of every page. The zxids need not increase, because a unary call may reach a replica that
      // is behind the replica that served the previous page.
      const stays = zxids.every((zxid) => isWithin(zxid, from, to));
      if (stays && pagesWithChild.length === 0)
        report('pages', `'${name}' existed but is missing from all ${pages.length} pages starting at ${describe(first)}`);
    }
  }
}

/** Returns the pages of each listing, in order. */
function listingsOf(history: History): readonly (readonly Call[])[] {
  const lists: Call[][] = [];
  /** Listings that are waiting for their next page. Several listings can have the same page token. */
  const waiting = new Map<string, Call[][]>();
  for (const call of history.calls) {
    const { operation, answer } = call;
    if (operation.type !== 'getChildren' || operation.pageSize === undefined || writeStatusOf(call) !== 'applied') continue;
    if (answer?.code !== 0) continue;
    const list = operation.pageToken === undefined ? [] : waiting.get(`${call.client} ${operation.pageToken}`)?.shift();
    if (list === undefined) continue;
    if (operation.pageToken === undefined) lists.push(list);
    list.push(call);
    if (answer.outcome.nextPageToken === undefined) continue;
    const key = `${call.client} ${answer.outcome.nextPageToken}`;
    waiting.getOrInsert(key, []).push(list);
  }
  return lists;
}

function childLifetimes(path: string, { changes }: ReplayResult): readonly ChildLifetime[] {
  const lifetimes: ChildLifetime[] = [];
  const alive = new Map<string, ChildLifetime>();
  for (const { kind, path: changed, zxid } of changes) {
    const slash = changed.lastIndexOf('/');
    if ((changed.slice(0, slash) || '/') !== path || kind === 'dataChanged') continue;
    const name = changed.slice(slash + 1);
    if (kind === 'created') {
      const lifetime = { name, from: zxid, to: Infinity };
      lifetimes.push(lifetime);
      alive.set(name, lifetime);
    } else {
      const lifetime = alive.get(name);
      if (lifetime !== undefined) lifetime.to = zxid;
    }
  }
  return lifetimes;
}

/** Whether `zxid` is in [from, to). The range excludes `to`, which is the zxid of the child's deletion. */
function isWithin(zxid: number, from: number, to: number): boolean {
  return zxid >= from && zxid < to;
}
