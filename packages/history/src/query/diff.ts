import { ChangeNumber } from '@grove/tree';
import type { Difference, DiffRequest, DiffResponse, HistoryRange } from '@grove/wire';
import type { QueryContext } from '../history-queries';
import type { HistorySource } from '../history-source';
import { pathEndOf, pathStartOf } from './batch-columns';
import { LaterAcls } from './later-acls';
import { Moments } from './moments';
import { PathScope } from './path-scope';
import { PAUSE_INTERVAL } from './query-budget';
import { badArguments, deniedByAcl } from './query-errors';
import { endOfZxid, QueryState } from './query-state';
import { Replay } from './replay';
import { FIXED_BYTES, ResponsePages, znodeBytes } from './response-pages';
import { treeOrder } from './tree-order';
import { ValueLoader } from './value-loader';
import { hidesDescendants, listAncestors } from './visibility';
import { Flag, Numeric, Word } from './znode-states';
import { holdsQuotaUsage, ifReadable, ZnodeView, type Audience } from './znode-view';

/** Compares two moments. Only the znodes that changed between them, and their ancestors, are reconstructed. */
export async function* diff(
  source: HistorySource,
  request: DiffRequest,
  context: QueryContext,
  audience: Audience,
): AsyncIterable<DiffResponse> {
  const scope = PathScope.of(request.path, request.recursive ? Infinity : 0);
  const query = new QueryState(source, context, true);
  query.authorize(audience === 'restore' ? new PathScope(scope.root, 0) : scope);
  const moments = await Moments.of(source.changes, context);
  const range = { first: await moments.pointOf(request.from), last: await moments.pointOf(request.to) };
  if (range.first.zxid > range.last.zxid) throw badArguments('the first moment is after the second; swap them');
  await moments.requireContinuous(range.first.zxid, range.last.zxid);

  const replayed = audience === 'restore' ? scope.withAncestors() : scope;
  await listChangedPaths(query, scope, range);
  const root = query.paths.add(scope.root, 0, scope.root.length);
  await listAllAncestors(query, replayed);
  query.laterAcls = await LaterAcls.after(query, context, range.first.zxid);
  const replay = await Replay.at(query, range.first.zxid, replayed, 'listed');
  const comparison = new Comparison(query, new ValueLoader(query, replay.base), audience, !request.withoutData);
  if (audience === 'restore') replay.onDeletion = (path, state) => comparison.noteDeletion(path, state);
  await replay.advance(range.last.zxid);
  comparison.authorize(root, range);

  const pages = new ResponsePages<Difference>();
  for await (const differences of comparison.differences(root)) {
    for (const difference of differences) {
      const { path, before, after } = difference;
      const full = pages.add(difference, FIXED_BYTES + Buffer.byteLength(path) + znodeBytes(before) + znodeBytes(after));
      if (full !== null) yield { range, differences: full };
    }
  }
  yield { range, differences: pages.take() };
}

/** Lists the paths that changed in a period, except those that exist at neither end. */
async function listChangedPaths(query: QueryState, scope: PathScope, { first, last }: HistoryRange): Promise<void> {
  const { access, paths } = query;
  // Until the replay begins, the state of a path is only a mark: whether the znode existed at the start of the period.
  const EXISTED = 1;
  const NEW = 2;
  for await (const { batch, start, end } of query.changes(endOfZxid(first.zxid), endOfZxid(last.zxid), 'oldestFirst')) {
    for (let index = scope.nextInSubtree(batch, start, end); index < end; index = scope.nextInSubtree(batch, index + 1, end)) {
      const pathStart = pathStartOf(batch, index);
      const pathEnd = pathEndOf(batch, index);
      if (!scope.includes(batch.paths, pathStart, pathEnd) || !access.maySee(batch.paths, pathStart, pathEnd)) continue;
      const path = paths.add(batch.paths, pathStart, pathEnd);
      const kind = batch.kinds[index];
      if (paths.stateOf(path) === 0) paths.setState(path, kind === ChangeNumber.created ? NEW : EXISTED);
      else if (paths.stateOf(path) === NEW && kind === ChangeNumber.deleted) paths.remove(path);
    }
  }
  for (let path = 1; path < paths.limit; path += 1) paths.setState(path, 0);
}

/** Lists the ancestors of all listed paths, up to the root of a scope. */
async function listAllAncestors(query: QueryState, { root }: PathScope): Promise<void> {
  const { paths, budget } = query;
  for (let path = 1; path < paths.limit; path += 1) {
    if (path % PAUSE_INTERVAL === 0) await budget.pause();
    if (paths.has(path)) listAncestors(query, path, root);
  }
}

/** Compares the states that the listed paths have on construction with those that they have later. */
class Comparison {
  private readonly earlier: Int32Array;
  private readonly view: ZnodeView;
  /** The highest sequence counters with which znodes were deleted, if those exceed the earlier ones. */
  private readonly lastCounters = new Map<number, number>();
  /** The paths whose earlier znodes had another ACL when they were deleted. */
  private readonly deletedWithOtherAcl = new Set<number>();

  constructor(
    private readonly query: QueryState,
    private readonly values: ValueLoader,
    private readonly audience: Audience,
    private readonly withData: boolean,
  ) {
    const { paths, states } = query;
    this.earlier = new Int32Array(paths.limit).map((_, path) => states.pin(paths.stateOf(path)));
    this.view = new ZnodeView(query, values, audience, withData);
  }

  /** A restored znode must not repeat the numbers that it issued between the moment and its deletion, nor silently lose a later ACL. */
  noteDeletion(path: number, state: number): void {
    const { states } = this.query;
    const before = this.before(path);
    if (before === 0) return;
    if (states.compareCreation(before, state) === 0 && states.word(before, Word.acl) !== states.word(state, Word.acl))
      this.deletedWithOtherAcl.add(path);
    const counter = states.word(state, Word.creations);
    if (counter > (this.lastCounters.get(path) ?? states.word(before, Word.creations))) this.lastCounters.set(path, counter);
  }

  /** Throws NOAUTH if the root's ACL denies READ whenever the root exists or, for a restore, at either moment. */
  authorize(root: number, { first, last }: HistoryRange): void {
    const [before, after] = this.statesOf(root);
    const deniedBefore = hidesDescendants(this.query, before);
    const deniedAfter = hidesDescendants(this.query, after);
    const isReadable = (before !== 0 && !deniedBefore) || (after !== 0 && !deniedAfter);
    if ((deniedBefore || deniedAfter) && (this.audience === 'restore' || !isReadable)) {
      throw deniedByAcl(deniedBefore ? first.zxid : last.zxid);
    }
  }

  async *differences(root: number): AsyncIterable<Iterable<Difference>> {
    const { query, values } = this;
    // The names of children are revealed only if the caller could list them at both moments.
    const mayList = (path: number): boolean => !this.statesOf(path).some((state) => hidesDescendants(query, state));
    const subtree = await treeOrder(query, root, (path) => this.before(path) || query.paths.stateOf(path), mayList);
    const order = this.deletedAncestors(root);
    await query.budget.forEach(subtree, (path) => {
      if (this.mayDiffer(path)) order.push(path);
    });
    await values.completeStats(order, (path) => this.readableStatesOf(path));
    const needingData = (path: number): readonly number[] =>
      this.withData || this.mustCompareData(path) ? this.readableStatesOf(path) : [];
    for await (const run of values.runs(order, needingData)) yield this.differencesOf(run);
  }

  private *differencesOf(order: readonly number[]): Iterable<Difference> {
    const { view, query } = this;
    for (const id of order) {
      const [before, after] = this.statesOf(id);
      const existsAtBoth = before !== 0 && after !== 0;
      const dataDiffers = this.dataDiffers(id);
      const isSameZnode = existsAtBoth && query.states.compareCreation(before, after) === 0;
      const aclDiffers = this.audience === 'restore' && !isSameZnode ? this.deletedWithOtherAcl.has(id) : this.aclDiffers(id);
      if (isSameZnode && !dataDiffers && !aclDiffers && ifReadable(query, before) !== 0) continue;
      const path = query.paths.textOf(id);
      let earlier = view.optionalZnodeOf(before, path);
      const counter = this.lastCounters.get(id);
      if (counter !== undefined && earlier !== null && earlier.stat !== null) {
        earlier = { ...earlier, stat: { ...earlier.stat, cversion: (2 * counter - earlier.stat.numChildren) | 0 } };
      }
      yield { path, before: earlier, after: view.optionalZnodeOf(after, path), dataDiffers, aclDiffers };
    }
  }

  /** For a restore, returns the ancestors that must be recreated together with the root, from the top down. */
  private deletedAncestors(root: number): number[] {
    const { paths } = this.query;
    const ancestors: number[] = [];
    if (this.before(root) === 0) return ancestors;
    for (let path = paths.parentOf(root); path !== 0 && paths.stateOf(path) === 0; path = paths.parentOf(path)) ancestors.push(path);
    return ancestors.reverse();
  }

  /** Returns false if the caller can see no difference, without reading any data. */
  private mayDiffer(path: number): boolean {
    const { states } = this.query;
    const [before, after] = this.statesOf(path);
    if (before === 0 || after === 0) return true;
    // A restore must report that it cannot examine a subtree in which something has changed.
    if (this.readableStatesOf(path).every((state) => state === 0)) return this.audience === 'restore';
    return states.compareCreation(before, after) !== 0 || this.aclDiffers(path) || !this.isSameWrite(before, after);
  }

  private aclDiffers(path: number): boolean {
    const { states } = this.query;
    const [before, after] = this.statesOf(path);
    if (before === 0 || after === 0 || states.word(before, Word.acl) === states.word(after, Word.acl)) return false;
    return this.readableStatesOf(path).some((state) => state !== 0);
  }

  private dataDiffers(path: number): boolean {
    const { states } = this.query;
    const [before, after] = this.readableStatesOf(path);
    if (before === 0 || after === 0 || holdsQuotaUsage(this.query, path)) return false;
    if (this.mustCompareData(path)) return Buffer.compare(this.values.dataOf(before), this.values.dataOf(after)) !== 0;
    return (
      states.word(before, Word.dataLength) !== states.word(after, Word.dataLength) ||
      states.hasFlag(before, Flag.noData) !== states.hasFlag(after, Flag.noData)
    );
  }

  /** Returns true if only the bytes can show whether the data differs. */
  private mustCompareData(path: number): boolean {
    const { states } = this.query;
    const [before, after] = this.readableStatesOf(path);
    if (before === 0 || after === 0 || this.isSameWrite(before, after)) return false;
    const length = states.word(before, Word.dataLength);
    return length > 0 && length === states.word(after, Word.dataLength);
  }

  private isSameWrite(before: number, after: number): boolean {
    const { states } = this.query;
    return states.number(before, Numeric.mzxid) === states.number(after, Numeric.mzxid);
  }

  private before(path: number): number {
    return this.earlier[path] ?? 0;
  }

  private statesOf(path: number): readonly [number, number] {
    return [this.before(path), this.query.paths.stateOf(path)];
  }

  private readableStatesOf(path: number): readonly [number, number] {
    return [ifReadable(this.query, this.before(path)), ifReadable(this.query, this.query.paths.stateOf(path))];
  }
}
