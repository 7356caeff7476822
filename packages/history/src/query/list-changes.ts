import { ChangeNumber } from '@grove/tree';
import {
  Right,
  decodeCursor,
  encodeCursor,
  isWrittenBy,
  type Change,
  type ChangeType,
  type HistoryRange,
  type ListChangesRequest,
  type ListChangesResponse,
} from '@grove/wire';
import type { QueryContext } from '../history-queries';
import type { ChangeBatch, HistorySource } from '../history-source';
import { kindOf, pathEndOf, pathStartOf, type Position } from './batch-columns';
import { ChangeAuthors, type ChangeAuthor } from './change-author';
import { ChangeWindow, WINDOW_GROWTH } from './change-window';
import { checkWriter } from './check-writer';
import { LaterAcls } from './later-acls';
import { Moments } from './moments';
import { PathScope } from './path-scope';
import { badArguments } from './query-errors';
import { endOfZxid, QueryState } from './query-state';
import { FIXED_BYTES, identityBytes, ResponsePages, znodeBytes } from './response-pages';
import { listAncestors } from './visibility';
import { Numeric } from './znode-states';
import { ifReadable, isGranted, ZnodeView } from './znode-view';

/** The size of the first window of a list without a limit. */
const FIRST_LISTED_CHANGES = 8192;

interface Details {
  readonly type: ChangeType;
  readonly timeMs: number;
  readonly author: ChangeAuthor;
}
interface Filter {
  readonly writer: string;
  readonly zxids: ReadonlySet<number> | undefined;
}
type Window = ChangeWindow<Details>;
type WindowChange = Window['changes'][number];

/** If `zxids` is given, only the changes of those writes are listed. */
export async function* listChanges(
  source: HistorySource,
  request: ListChangesRequest,
  context: QueryContext,
  zxids?: ReadonlySet<number>,
): AsyncIterable<ListChangesResponse> {
  const { limit, withoutData, writer = '' } = request;
  if (limit < 0) throw badArguments('the limit must not be negative; use 0 for all changes');
  checkWriter(writer);
  const scope = PathScope.of(request.path, request.recursive ? Infinity : 0);
  let query = new QueryState(source, context, !withoutData);
  query.authorize(scope);
  const period = await periodOf(await Moments.of(source.changes, context), request);
  const { range } = period;
  let { upTo } = period;
  const pages = new ResponsePages<Change>();
  let left = limit === 0 ? Infinity : limit;
  // One more change than the limit shows whether there are more.
  for (let size = limit === 0 ? FIRST_LISTED_CHANGES : limit + 1; ; size *= WINDOW_GROWTH) {
    const window = new ChangeWindow<Details>(query, scope, size);
    const isLast = await fill(window, scope, { writer, zxids }, endOfZxid(range.first.zxid), upTo);
    const oldest = window.changes.at(-1);
    if (oldest === undefined) break;
    query.laterAcls = await LaterAcls.after(query, context, oldest.zxid - 1);
    const values = await window.replay('newestFirst');
    const readableStates = ({ before, after }: WindowChange): number[] => [before, after].map((state) => ifReadable(window.query, state));
    const visible = window.changes.filter(
      (change) =>
        !change.isHidden && readableStates(change).some((state) => state !== 0) && isWrittenBy(authorOf(window.query, change), writer),
    );
    const listed = visible.slice(0, left);
    await values.completeStats(listed, readableStates);
    const view = new ZnodeView(query, values, 'client', !withoutData);
    for await (const run of values.runs(listed, withoutData ? () => [] : readableStates)) {
      for (const captured of run) {
        const change = changeOf(query, view, captured);
        const full = pages.add(change, changeBytes(change));
        if (full !== null) yield { changes: full, range, hasMore: false };
      }
    }
    left -= visible.length;
    if (isLast || left < 0) break;
    upTo = positionBefore(oldest);
    query = new QueryState(source, context, !withoutData);
  }
  yield { changes: pages.take(), range, hasMore: left < 0 };
}

function positionBefore({ zxid, ordinal }: Position): Position {
  return ordinal === 0 ? endOfZxid(zxid - 1) : { zxid, ordinal: ordinal - 1 };
}

/** Returns the period to search, and the position of the newest change that may be listed. */
async function periodOf(moments: Moments, request: ListChangesRequest): Promise<{ range: HistoryRange; upTo: Position }> {
  const { since, until, beforeCursor } = request;
  const cursor = beforeCursor.length === 0 ? undefined : decodeCursor(beforeCursor);
  if (cursor === null) throw badArguments('the cursor is not valid; pass the cursor of a listed change');
  const untilPoint = await moments.pointOf(until);
  const sinceZxid = since === null ? null : await moments.zxidOf(since);
  const sinceIsLater =
    sinceZxid === null ? since !== null && 'timeMs' in since && since.timeMs > untilPoint.timeMs : sinceZxid > untilPoint.zxid;
  if (sinceIsLater) throw badArguments('the start of the period is after its end; swap them');
  const followsCursor = cursor !== undefined && cursor.zxid <= untilPoint.zxid;
  const last = followsCursor ? await moments.pointOf({ zxid: cursor.zxid }) : untilPoint;
  const oldest = moments.rangeOf(last.zxid).first;
  const first = sinceZxid === null || sinceZxid <= oldest.zxid ? oldest : await moments.pointOf({ zxid: Math.min(sinceZxid, last.zxid) });
  return { range: { first, last }, upTo: followsCursor ? positionBefore(cursor) : endOfZxid(last.zxid) };
}

/** Adds the newest changes in (after, upTo] that the caller may be allowed to read. Returns true if there are no others. */
async function fill(window: Window, scope: PathScope, { writer, zxids }: Filter, after: Position, upTo: Position): Promise<boolean> {
  const { query } = window;
  const authors = new ChangeAuthors(query);
  for await (const { batch, start, end } of query.changes(after, upTo, 'newestFirst')) {
    const previous = (index: number): number => scope.nextInSubtree(batch, index - 1, start - 1);
    for (let index = previous(end); index >= start; index = previous(index)) {
      const zxid = batch.zxids[index] ?? 0;
      if (zxids?.has(zxid) === false || !isCandidate(query, scope, batch, index)) continue;
      if (!query.log.has(zxid)) await query.log.load(zxid);
      const author = authors.authorAt(batch, zxid);
      // The session of an expiry is known only after the replay.
      if (author.cause !== 'sessionExpired' && !isWrittenBy(author, writer)) continue;
      query.log.keep(zxid);
      listAncestors(query, window.add(batch, index, { type: kindOf(batch, index), timeMs: batch.timeOf(zxid), author }), scope.root);
      if (window.isFull) return false;
    }
  }
  return true;
}

function isCandidate(query: QueryState, scope: PathScope, batch: ChangeBatch, index: number): boolean {
  const { access } = query;
  const start = pathStartOf(batch, index);
  const end = pathEndOf(batch, index);
  if (!scope.includes(batch.paths, start, end) || !access.policyGrants(batch.paths, start, end, Right.read)) return false;
  // This spares the replay most changes that an ancestor hides.
  if (end - start > scope.root.length && !access.aclGrants(query.aclOf(batch, batch.parentAcls[index]), Right.read)) return false;
  // The record of an ACL change has only the new ACL, and the previous one may have granted READ.
  return batch.kinds[index] === ChangeNumber.aclChanged || access.aclGrants(query.aclOf(batch, batch.acls[index]), Right.read);
}

/** Returns what the caller may know about the author of a change. A filter sees no more than this, so it cannot reveal a hidden writer. */
function authorOf(query: QueryState, { before, after, details: { author } }: WindowChange): ChangeAuthor {
  const isAdmin = isGranted(query, before, Right.admin) || isGranted(query, after, Right.admin);
  return {
    cause: author.cause,
    sessionId: author.cause === 'sessionExpired' ? query.states.number(before, Numeric.owner) : author.sessionId,
    identities: isAdmin ? author.identities : [],
  };
}

function changeOf(query: QueryState, view: ZnodeView, change: WindowChange): Change {
  const { zxid, before, after } = change;
  const { type, timeMs } = change.details;
  const path = query.paths.textOf(change.path);
  return {
    zxid,
    timeMs,
    type,
    path,
    ...authorOf(query, change),
    before: view.optionalZnodeOf(before, path),
    after: view.optionalZnodeOf(after, path),
    cursor: encodeCursor(zxid, change.ordinal),
  };
}

function changeBytes({ path, before, after, identities }: Change): number {
  const bytes = FIXED_BYTES + Buffer.byteLength(path) + znodeBytes(before) + znodeBytes(after);
  return identities.reduce((sum, identity) => sum + identityBytes(identity), bytes);
}
