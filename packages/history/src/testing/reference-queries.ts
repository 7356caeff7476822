import { deepStrictEqual } from 'node:assert';
import type { SeededRandom } from '@grove/test-kit';
import { grants, identityOf, RIGHT, withoutHash, type ReferenceAcl } from '@grove/tree/testing/reference-access';
import { encodeCursor, ErrorCode, type Change, type Difference, type HistoryRange, type PastZnode } from '@grove/wire';
import { HistoryError } from '../history-error';
import type { HistoryQueries, QueryContext } from '../history-queries';
import { collect } from './memory-history';
import { CALLERS, randomPath } from './random-writes';
import type { ReferenceHistory, ReferenceState, ReferenceZnode } from './reference-history';

/** The number of seeds that the seeded tests run, which GROVE_HISTORY_SEEDS overrides. */
export function seeds(byDefault: number): number[] {
  return Array.from({ length: Number(process.env['GROVE_HISTORY_SEEDS'] ?? byDefault) }, (_, seed) => seed + 1);
}

const parentOf = (path: string): string => path.slice(0, Math.max(1, path.lastIndexOf('/')));
const isQuotaUsage = (path: string): boolean => path.endsWith('/zookeeper_stats');
/** Converts bytes to text, so that results compare quickly and regardless of the type of the array. */
const plain = (value: unknown): unknown =>
  JSON.parse(JSON.stringify(value, (_, field: unknown) => (field instanceof Uint8Array ? Buffer.from(field).toString('hex') : field)));

async function resultOrCode<Result>(result: Promise<Result>): Promise<Result | number> {
  try {
    return await result;
  } catch (error) {
    if (error instanceof HistoryError && error.code !== ErrorCode.COMPACTED) return error.code;
    throw error;
  }
}

/**
 * Runs one random query of each kind within a range, and throws unless each result equals the reference's. Returns the number of items.
 * `retained` are the ranges of the history that is queried.
 * @throws HistoryError COMPACTED if a query is refused.
 */
export async function compareQueries(
  queries: HistoryQueries,
  reference: ReferenceHistory,
  range: HistoryRange,
  nowZxid: number,
  random: SeededRandom,
  retained: readonly HistoryRange[] = [range],
): Promise<number> {
  const randomZxid = (): number => range.first.zxid + random.below(range.last.zxid - range.first.zxid + 1);
  const [from = 0, to = 0] = [randomZxid(), randomZxid()].sort((one, other) => one - other);
  const path = random.pick(['/', '/', randomPath(random), random.pick([...reference.stateAt(from).keys()])]);
  const withoutData = random.below(4) === 0;
  const recursive = random.below(4) > 0;
  // With the smaller limit, data is read twice, and a list of changes takes several windows.
  const { recipeZnodesZxid } = reference.tree;
  const context: QueryContext = {
    nowZxid,
    recipeZnodesZxid,
    identities: random.pick(CALLERS),
    policy: null,
    memoryMaxBytes: random.pick([60_000, 1 << 28]),
  };
  const expected = new ReferenceQueries(reference, context.identities, withoutData, latestAcls(reference, retained, nowZxid));
  let items = 0;
  const compare = async (request: object, actual: Promise<readonly unknown[]>, expected: readonly unknown[] | number): Promise<void> => {
    deepStrictEqual(plain({ request, context, result: await resultOrCode(actual) }), plain({ request, context, result: expected }));
    items += typeof expected === 'number' ? 0 : expected.length;
  };

  const read = { path, at: { zxid: to }, depth: random.pick([-1, -1, 0, 1, 2]), withoutData };
  const znodes = collect(queries.readAt(read, context)).then((all) => all.flatMap((response) => response.znodes));
  await compare(read, znodes, expected.readAt(path, to, read.depth));

  const diff = { path, recursive, from: { zxid: from }, to: { zxid: to }, withoutData };
  const differences = collect(queries.diff(diff, context)).then((all) => all.flatMap((response) => response.differences));
  await compare(diff, differences, expected.diff(path, recursive, from, to));

  const writer =
    random.below(3) > 0
      ? ''
      : random.pick(['digest:ann', 'x509:CN=bob', String(random.pick([0, ...reference.changes.map(({ sessionId }) => sessionId)]) || 1)]);
  const all = expected.changes(path, recursive, from, to).filter(({ sessionId, identities }) => {
    return ['', String(sessionId), ...identities.map(({ scheme, id }) => `${scheme}:${id}`.replace(/:x$/, ''))].includes(writer);
  });
  const skipped = random.below(2) === 0 ? 0 : random.below(all.length + 1);
  const limit = random.pick([0, 0, 1, 5, all.length - skipped]);
  const beforeCursor = all[skipped - 1]?.cursor ?? new Uint8Array(0);
  const list = { path, recursive, since: { zxid: from }, until: { zxid: to }, limit, withoutData, beforeCursor, writer };
  const changes = collect(queries.listChanges(list, context)).then((responses) => [
    ...responses.flatMap((response) => response.changes),
    responses.at(-1)?.hasMore,
  ]);
  const end = limit === 0 ? all.length : skipped + limit;
  await compare(list, changes, [...all.slice(skipped, end), end < all.length]);
  return items;
}

/** By path and creation order, the last ACL of each znode that the history has seen. */
type LatestAcls = ReadonlyMap<string, ReadonlyMap<number, ReferenceAcl>>;

function latestAcls(reference: ReferenceHistory, retained: readonly HistoryRange[], nowZxid: number): LatestAcls {
  const latest = new Map<string, Map<number, ReferenceAcl>>();
  const note = (path: string, znode: ReferenceZnode | null): void => {
    if (znode !== null) latest.set(path, (latest.get(path) ?? new Map<number, ReferenceAcl>()).set(znode.creationOrder, znode.acl));
  };
  for (const { first, last } of retained.filter((range) => range.first.zxid <= nowZxid)) {
    for (const [path, znode] of reference.stateAt(first.zxid)) note(path, znode);
    for (const { zxid, path, after } of reference.changes) if (zxid > first.zxid && zxid <= Math.min(last.zxid, nowZxid)) note(path, after);
  }
  return latest;
}

/** The specification of the queries without an access policy, computed from full copies of the states. */
class ReferenceQueries {
  constructor(
    private readonly reference: ReferenceHistory,
    private readonly identities: readonly string[],
    private readonly withoutData: boolean,
    private readonly latest: LatestAcls,
  ) {}

  readAt(root: string, zxid: number, depth: number): PastZnode[] | number {
    const state = this.reference.stateAt(zxid);
    if (!state.has(root)) return ErrorCode.NONODE;
    if (!this.mayRead(root, state.get(root))) return ErrorCode.NOAUTH;
    const visit = (path: string, levels: number): PastZnode[] => {
      const children = levels === 0 || !this.mayRead(path, state.get(path)) ? [] : childrenOf(path, state);
      return [this.view(path, state.get(path)) ?? [], children.flatMap((child) => visit(child, levels - 1))].flat();
    };
    return visit(root, depth);
  }

  diff(root: string, recursive: boolean, from: number, to: number): Difference[] | number {
    const [earlier, later] = [this.reference.stateAt(from), this.reference.stateAt(to)];
    const either = new Map([...later, ...earlier]);
    if (!either.has(root)) return [];
    if (!this.mayRead(root, earlier.get(root)) && !this.mayRead(root, later.get(root))) return ErrorCode.NOAUTH;
    const visit = (path: string): Difference[] => {
      const [before, after] = [earlier.get(path), later.get(path)];
      const existing = [before, after].filter((znode) => znode !== undefined);
      const readable = existing.filter((znode) => this.mayRead(path, znode)).length;
      const dataDiffers = readable === 2 && before?.data !== after?.data && !isQuotaUsage(path);
      const aclDiffers = existing.length === 2 && readable > 0 && JSON.stringify(before?.acl) !== JSON.stringify(after?.acl);
      const differs =
        existing.length === 1 || dataDiffers || aclDiffers || (readable > 0 && before?.creationOrder !== after?.creationOrder);
      const own = { path, before: this.view(path, before), after: this.view(path, after), dataDiffers, aclDiffers };
      return [...(differs ? [own] : []), ...(recursive && readable === existing.length ? childrenOf(path, either).flatMap(visit) : [])];
    };
    return visit(root);
  }

  changes(root: string, recursive: boolean, from: number, to: number): Change[] {
    const isBelow = (path: string): boolean => recursive && (root === '/' || path.startsWith(`${root}/`));
    return this.reference.changes
      .filter(({ zxid, path, before, after }) => zxid > from && zxid <= to && (this.mayRead(path, before) || this.mayRead(path, after)))
      .filter(({ path }) => path === root || isBelow(path))
      .filter(({ ancestors }) => [...ancestors].every(([path, znode]) => path.length < root.length || this.mayRead(path, znode)))
      .reverse()
      .map(({ zxid, ordinal, timeMs, type, path, cause, sessionId, identities, before, after }) => {
        const isAdmin = [before, after].some((znode) => znode !== null && this.grants(path, znode, RIGHT.admin));
        const shown = isAdmin ? [...new Set(identities)].map((identity) => identityOf(withoutHash(identity, ':x'))) : [];
        const cursor = encodeCursor(zxid, ordinal);
        return {
          zxid,
          timeMs,
          type,
          path,
          cause,
          sessionId,
          identities: shown,
          before: this.view(path, before),
          after: this.view(path, after),
          cursor,
        };
      });
  }

  private view(path: string, znode: ReferenceZnode | null | undefined): PastZnode | null {
    if (znode === null || znode === undefined) return null;
    if (!this.mayRead(path, znode)) return { path, data: new Uint8Array(0), noData: false, stat: null, acl: [] };
    const text = isQuotaUsage(path) ? null : znode.data;
    return {
      path,
      data: new Uint8Array(Buffer.from(this.withoutData ? '' : (text ?? ''), 'latin1')),
      noData: !this.withoutData && text === null,
      stat: { ...znode.stat, dataLength: text?.length ?? 0 },
      acl: znode.acl.map(({ rights, identity }) => ({ rights, identity: identityOf(withoutHash(identity, ':x')) })),
    };
  }

  private mayRead(path: string, znode: ReferenceZnode | null | undefined): boolean {
    return znode !== null && znode !== undefined && this.grants(path, znode, RIGHT.read);
  }

  private grants(path: string, znode: ReferenceZnode, right: number): boolean {
    const later = [...(this.latest.get(path) ?? [])].filter(([order]) => order >= znode.creationOrder).map(([, acl]) => acl);
    return [znode.acl, ...later].every((acl) => grants(acl, right, { session: [], call: this.identities }));
  }
}

/** Returns the paths of a znode's children, in creation order. */
function childrenOf(parent: string, state: ReferenceState): string[] {
  return [...state]
    .filter(([path]) => path !== '/' && parentOf(path) === parent)
    .sort(([, one], [, other]) => one.creationOrder - other.creationOrder)
    .map(([path]) => path);
}
