import { ErrorCode, type PastZnode, type ReadAtRequest, type ReadAtResponse } from '@grove/wire';
import { HistoryError } from '../history-error';
import type { QueryContext } from '../history-queries';
import type { HistorySource } from '../history-source';
import { LaterAcls } from './later-acls';
import { Moments, pointText } from './moments';
import { PathScope } from './path-scope';
import { badArguments, deniedByAcl } from './query-errors';
import { QueryState } from './query-state';
import { Replay } from './replay';
import { ResponsePages, znodeBytes } from './response-pages';
import { treeOrder } from './tree-order';
import { ValueLoader } from './value-loader';
import { hidesDescendants } from './visibility';
import { ifReadable, ZnodeView } from './znode-view';

export async function* readAt(source: HistorySource, request: ReadAtRequest, context: QueryContext): AsyncIterable<ReadAtResponse> {
  const { depth, withoutData } = request;
  if (depth < -1) throw badArguments('the depth must be at least 0, or -1 for all levels');
  const scope = PathScope.of(request.path, depth === -1 ? Infinity : depth);
  const query = new QueryState(source, context, !withoutData);
  const { paths } = query;
  query.authorize(scope);
  const at = await (await Moments.of(source.changes, context)).pointOf(request.at);
  const { base } = await Replay.at(query, at.zxid, scope, 'scope');
  query.laterAcls = await LaterAcls.after(query, context, at.zxid);

  const mayList = (path: number): boolean => !hidesDescendants(query, paths.stateOf(path));
  const root = paths.find(scope.root, 0, scope.root.length);
  if (root === 0) throw new HistoryError(ErrorCode.NONODE, `the znode did not exist at ${pointText(at)}`);
  if (!mayList(root)) throw deniedByAcl(at.zxid);
  const order = await treeOrder(query, root, (path) => paths.stateOf(path), mayList);
  const readableStates = (path: number): number[] => [ifReadable(query, paths.stateOf(path))];
  const values = new ValueLoader(query, base);
  await values.completeStats(order, readableStates);

  const view = new ZnodeView(query, values, 'client', !withoutData);
  const pages = new ResponsePages<PastZnode>();
  for await (const run of values.runs(order, withoutData ? () => [] : readableStates)) {
    for (const path of run) {
      const znode = view.znodeOf(paths.stateOf(path), paths.textOf(path));
      const full = pages.add(znode, znodeBytes(znode));
      if (full !== null) yield { at, znodes: full };
    }
  }
  yield { at, znodes: pages.take() };
}
