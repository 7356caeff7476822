/** Implements `grove import --delete` for a directory. */
import { ErrorCode, SubtreeError, byDepth, deletePart, walk, type Cluster } from '@grove/subtree';
import { parentOf, type Stat } from '@grove/wire';
import { hashOf } from '../../files/scan-directory';
import type { Progress } from '../../output/progress';

export interface Surplus {
  readonly path: string;
  readonly stat: Stat;
}

/**
 * Lists the znodes under `root` that are not `wanted`, parents first. It omits the `protectedRoots` with their descendants, and ephemeral
 * znodes, which belong to running clients. It also omits the ancestors of both.
 */
export async function surplusZnodes(
  cluster: Cluster,
  root: string,
  wanted: ReadonlyMap<string, unknown>,
  protectedRoots: ReadonlySet<string>,
): Promise<Surplus[]> {
  const surplus = new Map<string, Stat>();
  const protectedPaths = new Set(protectedRoots);
  for await (const znodes of walk(cluster, root, false)) {
    for (const { path, stat } of znodes) {
      if (wanted.has(path)) continue;
      if (protectedPaths.has(parentOf(path))) protectedPaths.add(path);
      if (protectedPaths.has(path) || stat?.kind === 'ephemeral') {
        for (let ancestor = parentOf(path); surplus.delete(ancestor);) ancestor = parentOf(ancestor);
      } else if (stat === null) throw new SubtreeError(ErrorCode.NOAUTH, path, 'the znode cannot be read, so --delete cannot delete it');
      else surplus.set(path, stat);
    }
  }
  return [...surplus].map(([path, stat]) => ({ path, stat }));
}

/** Returns the znodes that an export would write as files of the given sizes, by the hash of their data. */
export async function valuesOf(cluster: Cluster, znodes: readonly Surplus[], sizes: ReadonlySet<number>): Promise<Map<string, Surplus[]>> {
  const values = new Map<string, Surplus[]>();
  const files = znodes.filter(
    ({ stat }) => sizes.has(stat.dataLength) && (stat.dataLength > 0 || (stat.numChildren === 0 && stat.version !== 0)),
  );
  const hashes = await cluster.map(files, async ({ path }) =>
    hashOf((await cluster.read({ type: 'getData', path, watch: false }))?.data ?? ''),
  );
  for (const [index, znode] of files.entries()) values.getOrInsert(hashes[index] ?? '', []).push(znode);
  return values;
}

/** Deletes the znodes, children first. Throws at the first one that has changed since it was listed, or that may not be deleted. */
export async function deleteUnchanged(cluster: Cluster, znodes: readonly Surplus[], progress: Progress): Promise<void> {
  for (const level of byDepth(znodes).reverse()) {
    for await (const batch of cluster.writeAll(level.map(({ path, stat }) => ({ path, parts: [deletePart(path, stat)] })))) {
      for (const [{ path }, outcome] of batch) {
        if (typeof outcome === 'number' || outcome.code === ErrorCode.NONODE) continue;
        const cause = outcome.action === 'failed' ? outcome.reason : 'another client has changed it';
        throw new SubtreeError(outcome.code, path, `the files were imported, but this znode could not be deleted: ${cause}`);
      }
      progress.advance(batch.length);
    }
  }
}
