import { hash } from 'node:crypto';
import type { Cluster } from '@grove/subtree';
import { isWithin, type ListChangesResponse, type RestoreRequest, type RestoreResponse } from '@grove/wire';

/** The znodes with the same data that one write deleted outside the restored subtree, and stored inside it. */
interface Move {
  readonly zxid: number;
  readonly digest: string;
  readonly sources: string[];
  readonly copies: string[];
}

/**
 * A restore must not undo only the destination of a move, because it would remove the only copy of data that existed at its moment.
 * Returns the reason for refusing such a restore, or null. A move is a write that deletes a znode and stores its data at another path.
 * `writes` is the result of `HistoryQueries.crossingWrites`, and `plan` is a dry run of the restore.
 */
export async function findSplitMove(
  cluster: Cluster,
  request: RestoreRequest,
  writes: AsyncIterable<ListChangesResponse>,
  plan: AsyncIterable<RestoreResponse>,
): Promise<string | null> {
  const moves = await movesByCopy(request, writes);
  if (moves.size === 0) return null;
  const holds = async (path: string, digest: string): Promise<boolean> => {
    const znode = await cluster.read({ type: 'getData', path, watch: false });
    return znode !== null && digestOf(znode.data) === digest;
  };
  let found: { readonly source: string; readonly copy: string; readonly zxid: number } | null = null;
  for await (const { steps } of plan) {
    for (const { path: copy, action } of steps) {
      const move = moves.get(copy);
      // The message names the shortest paths, which are the roots of the move.
      if (move === undefined || (found !== null && found.copy.length <= copy.length)) continue;
      if (action !== 'delete' && !(action === 'overwrite' && (await holds(copy, move.digest)))) continue;
      const { sources, digest, zxid } = move;
      while (sources[0] !== undefined && (await holds(sources[0], digest))) sources.shift();
      if (sources[0] !== undefined) found = { source: sources[0], copy, zxid };
    }
  }
  if (found === null) return null;
  const { source, copy, zxid } = found;
  return `${source} was moved to ${copy} at zxid ${zxid}, and this restore would remove the only copy, so nothing was changed; first restore ${source} to zxid ${zxid - 1}, or restore a path that contains both`;
}

/** Returns the newest move to each path. Changes are listed newest first, so a deleted parent precedes its children in `sources`. */
async function movesByCopy(
  { path: root, withoutDescendants }: RestoreRequest,
  writes: AsyncIterable<ListChangesResponse>,
): Promise<ReadonlyMap<string, Move>> {
  const moves = new Map<string, Move>();
  for await (const { changes, range } of writes) {
    for (const { zxid, type, path, before, after } of changes) {
      const isInside = withoutDescendants ? path === root : isWithin(path, root);
      const { stat = null, data } = (isInside ? after : before) ?? {};
      if (stat === null || data === undefined || stat.kind === 'ephemeral') continue;
      if (isInside ? type !== 'created' && type !== 'dataChanged' : type !== 'deleted' || stat.czxid > range.first.zxid) continue;
      const digest = digestOf(data);
      const key = `${zxid} ${digest}`;
      const move = moves.getOrInsert(key, { zxid, digest, sources: [], copies: [] });
      (isInside ? move.copies : move.sources).push(path);
    }
  }
  const oldestFirst = [...moves.values()].filter(({ sources }) => sources.length > 0).reverse();
  return new Map(oldestFirst.flatMap((move) => move.copies.map((copy) => [copy, move])));
}

function digestOf(data: Uint8Array): string {
  return hash('sha256', data, 'base64');
}
