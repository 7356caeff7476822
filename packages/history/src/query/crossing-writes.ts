import { ChangeNumber } from '@grove/tree';
import type { DiffRequest, ListChangesResponse } from '@grove/wire';
import type { QueryContext } from '../history-queries';
import type { HistorySource } from '../history-source';
import { pathEndOf, pathStartOf } from './batch-columns';
import { listChanges } from './list-changes';
import { Moments } from './moments';
import { PathScope } from './path-scope';
import { endOfZxid, QueryState } from './query-state';

/** The memory that a zxid takes in a Set. */
const ZXID_BYTES = 32;

/** Finds the writes in the change records alone, so that a period without any costs no replay. */
export async function* crossingWrites(
  source: HistorySource,
  request: DiffRequest,
  context: QueryContext,
): AsyncIterable<ListChangesResponse> {
  const scope = PathScope.of(request.path, request.recursive ? Infinity : 0);
  const query = new QueryState(source, context, false);
  query.authorize(scope);
  const moments = await Moments.of(source.changes, context);
  const range = { first: await moments.pointOf(request.from), last: await moments.pointOf(request.to) };
  await moments.requireContinuous(range.first.zxid, range.last.zxid);

  const zxids = new Set<number>();
  let [storedZxid, deletedZxid] = [0, 0];
  for await (const { batch, start, end } of query.changes(endOfZxid(range.first.zxid), endOfZxid(range.last.zxid), 'oldestFirst')) {
    for (let index = start; index < end; index += 1) {
      const kind = batch.kinds[index];
      const isInside = scope.includes(batch.paths, pathStartOf(batch, index), pathEndOf(batch, index));
      if (isInside && (kind === ChangeNumber.created || kind === ChangeNumber.dataChanged)) storedZxid = batch.zxids[index] ?? 0;
      else if (!isInside && kind === ChangeNumber.deleted) deletedZxid = batch.zxids[index] ?? 0;
      if (storedZxid === 0 || storedZxid !== deletedZxid || zxids.has(storedZxid)) continue;
      query.budget.charge(ZXID_BYTES);
      zxids.add(storedZxid);
    }
  }
  const period = { since: { zxid: range.first.zxid }, until: { zxid: range.last.zxid }, beforeCursor: new Uint8Array(0) };
  if (zxids.size === 0) yield { changes: [], range, hasMore: false };
  else yield* listChanges(source, { path: '/', recursive: true, limit: 0, withoutData: request.withoutData, ...period }, context, zxids);
}
