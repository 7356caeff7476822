import type { Acl, Stat } from '@grove/wire';
import { isMasked } from '@grove/wire/client/rights';
import { parentOf } from '@grove/wire/client/znode-path';
import { batchesOf } from './batches';
import { SubtreeError, type Cluster } from './cluster';
import { ErrorCode } from './codes';
import { absolutePath, isUnchangedSince, relativePath } from './paths';
import { copyOf, type Znode } from './znode';

export interface Listed {
  readonly path: string;
  /** Null if the caller may not read the znode. A walk does not descend into it. */
  readonly stat: Stat | null;
  readonly data: Uint8Array | null;
}

export interface ReadZnode extends Listed {
  readonly acl?: readonly Acl[] | undefined;
}

const PAGE_ZNODES = 1_000;
const FIRST_PAGE: Uint8Array = new Uint8Array(0);

/** Ends a walk that no longer sees the state in which it began. */
class Changed extends Error {}

/**
 * Lists a subtree without /zookeeper, parents first. The walk holds one batch per level, so its memory does not depend on the size of the
 * subtree. A znode that exists throughout is listed exactly once. Yields nothing if the root does not exist. With `zxid`, it
 * throws `Changed` instead of yielding anything but the state at that zxid.
 */
export async function* walk(cluster: Cluster, root: string, withData: boolean, zxid = Infinity): AsyncGenerator<readonly Listed[]> {
  async function* descend(znodes: readonly Listed[]): AsyncGenerator<readonly Listed[]> {
    if (znodes.some(({ stat }) => stat !== null && !isUnchangedSince(stat, zxid))) throw new Changed();
    yield znodes;
    const parents = znodes.filter(({ stat }) => stat !== null && stat.numChildren > 0);
    const shareOf = ({ stat }: Listed): number => Math.max(stat?.numChildren ?? 0, PAGE_ZNODES / cluster.concurrency);
    for (const group of batchesOf(parents, shareOf, PAGE_ZNODES)) {
      for (let listings = group.map(({ path }) => ({ path, pageToken: FIRST_PAGE })); listings.length > 0;) {
        const pages = await cluster.map(listings, async ({ path, pageToken }) => {
          const request = { type: 'getChildren', path, watch: false, pageSize: PAGE_ZNODES, pageToken, withData, withStat: true } as const;
          const page = await cluster.read(request);
          if ((page?.stat?.pzxid ?? Infinity) > zxid) throw new Changed();
          return { path, page };
        });
        listings = pages.flatMap(({ path, page }) => (page?.nextPageToken === undefined ? [] : { path, pageToken: page.nextPageToken }));
        const children = pages
          .flatMap(({ path, page }) => (page?.entries ?? []).map((child) => listed(absolutePath(path, `/${child.name}`), child)).reverse())
          .filter(({ path }) => isCopied(cluster, root, path));
        if (children.length > 0) yield* descend(children);
      }
    }
  }
  const first = await readOne(cluster, root);
  if (first !== null) yield* descend([first]);
}

function isCopied(cluster: Cluster, root: string, path: string): boolean {
  return !cluster.isReserved(path) || cluster.isReserved(root);
}

/**
 * Reads a subtree as of one zxid, parents first. It reads the tree for as long as the Stats show no later change, and the rest from the
 * history. An ACL change has no zxid in a Stat, so an ACL can be newer, but always is one that the returned data had.
 */
export async function* readState(cluster: Cluster, root: string, withAcls: boolean): AsyncGenerator<readonly ReadZnode[]> {
  const zxid = await cluster.zxidAt(root);
  const done = new Set<string>();
  try {
    for await (const batch of walk(cluster, root, true, zxid)) {
      yield await cluster.map(batch, async (znode) => {
        const acl = withAcls && znode.stat !== null ? await cluster.aclOf(znode.path, znode.stat) : undefined;
        if (acl === null || acl === 'changed') throw new Changed();
        return { ...znode, acl };
      });
      for (const { path } of batch) done.add(path);
    }
    if (done.size === 0) throw new SubtreeError(ErrorCode.NONODE, root, 'the znode does not exist');
    return;
  } catch (error) {
    if (!(error instanceof Changed)) throw error;
  }
  const changed = (path: string, cause: string): SubtreeError =>
    new SubtreeError(
      ErrorCode.BADVERSION,
      path,
      `it changed while it was being read, and ${cause}; try again while no client writes to it`,
    );
  const past = await cluster.readAt(root, zxid).catch((error: unknown) => {
    throw changed(root, `the history cannot supply its earlier state (${error instanceof Error ? error.message : String(error)})`);
  });
  const remaining = past.filter(({ path }) => !done.has(path) && isCopied(cluster, root, path));
  for (const batch of batchesOf(remaining, () => 1, PAGE_ZNODES)) {
    yield await cluster.map(batch, async (znode) => {
      const { path, stat } = znode;
      const lacksHashes = withAcls && stat !== null && stat.kind !== 'ephemeral' && znode.acl.some(isMasked);
      const acl = lacksHashes ? await cluster.aclOf(path, stat) : znode.acl;
      if (acl === null || acl === 'changed') throw changed(path, 'the history omits the password hashes of its ACL');
      return { ...listed(path, znode), acl: withAcls ? acl : undefined };
    });
  }
}

export interface Source {
  readonly source: string;
  /** The path that the source's root gets. */
  readonly destination: string;
  readonly isMove: boolean;
  readonly withAcls: boolean;
  readonly onEphemeral?: (path: string) => void;
}

/** Returns the Stat of a znode to copy, or null for an ephemeral znode, which is skipped. Throws if the znode prevents the copy. */
export function copiedStat({ source, isMove, onEphemeral }: Source, { path, stat }: Listed): Stat | null {
  if (stat === null) throw new SubtreeError(ErrorCode.NOAUTH, path, 'the znode cannot be read');
  if (stat.kind !== 'ephemeral') return stat;
  if (isMove || path === source) {
    const remedy = isMove ? 'moved; stop its client or delete the znode' : 'copied; copy its data instead';
    throw new Error(`${path} is ephemeral and belongs to session ${stat.ownerSessionId}, so it cannot be ${remedy}`);
  }
  onEphemeral?.(path);
  return null;
}

/** Reads the znodes of a copy as of one zxid, with their paths in the destination. They include every acknowledged write. */
export async function* readSource(cluster: Cluster, options: Source): AsyncGenerator<Znode[]> {
  const { source, destination, withAcls } = options;
  await cluster.read({ type: 'sync', path: '/' });
  for await (const batch of readState(cluster, source, withAcls)) {
    yield batch.flatMap((znode) => {
      const { path, data, acl } = znode;
      const stat = copiedStat(options, znode);
      if (stat === null) return [];
      const copy = copyOf(absolutePath(destination, relativePath(source, path) ?? ''), stat, data, acl);
      return { ...copy, isEmptyFile: data?.length === 0 && stat.version !== 0, origin: { path, stat } };
    });
  }
}

/** Returns the ancestors of a path that do not exist, from the top down. Creating a child needs no permission to read its parent. */
export async function missingAncestors(cluster: Cluster, path: string): Promise<string[]> {
  const parent = parentOf(path);
  if (parent === '/') return [];
  const found = await cluster.read({ type: 'exists', path: parent, watch: false }).catch((error: unknown) => {
    if (error instanceof SubtreeError && error.code === ErrorCode.NOAUTH) return 'unreadable' as const;
    throw error;
  });
  return found === 'unreadable' || (found?.stat ?? null) !== null ? [] : [...(await missingAncestors(cluster, parent)), parent];
}

export async function readOne(cluster: Cluster, path: string): Promise<Listed | null> {
  const found = await cluster.read({ type: 'getData', path, watch: false });
  return found === null ? null : listed(path, found);
}

function listed(path: string, found: { readonly stat: Stat | null; readonly data: Uint8Array; readonly noData?: boolean }): Listed {
  return { path, stat: found.stat, data: found.noData === true ? null : found.data };
}
