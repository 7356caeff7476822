import type { Stat } from '@grove/wire';
import { parentOf } from '@grove/wire/dist/client/znode-path';
import { batchesOf } from './batches';
import { SubtreeError, type Cluster } from './cluster';
import { ErrorCode } from './codes';
import { absolutePath, relativePath } from './paths';
import { copyOf, type Znode } from './znode';

export interface Listed {
  readonly path: string;
  /** Null if the caller may not read the znode. A walk does not descend into it. */
  readonly stat: Stat | null;
  readonly data: Uint8Array | null;
}

const PAGE_ZNODES = 1_000;
const FIRST_PAGE: Uint8Array = new Uint8Array(0);

/**
 * Lists a subtree without /zookeeper, parents first. The walk holds one batch per level, so its memory does not depend on the size of the
 * subtree. A znode that exists throughout is listed exactly once. Yields nothing if the root does not exist.
 */
export async function* walk(cluster: Cluster, root: string, withData: boolean): AsyncGenerator<readonly Listed[]> {
  async function* descend(znodes: readonly Listed[]): AsyncGenerator<readonly Listed[]> {
    yield znodes;
    const parents = znodes.filter(({ stat }) => stat !== null && stat.numChildren > 0);
    const shareOf = ({ stat }: Listed): number => Math.max(stat?.numChildren ?? 0, PAGE_ZNODES / cluster.concurrency);
    for (const group of batchesOf(parents, shareOf, PAGE_ZNODES)) {
      for (let listings = group.map(({ path }) => ({ path, pageToken: FIRST_PAGE })); listings.length > 0;) {
        const pages = await cluster.map(listings, async ({ path, pageToken }) => {
          const request = { type: 'getChildren', path, watch: false, pageSize: PAGE_ZNODES, pageToken, withData, withStat: true } as const;
          return { path, page: await cluster.read(request) };
        });
        listings = pages.flatMap(({ path, page }) => (page?.nextPageToken === undefined ? [] : { path, pageToken: page.nextPageToken }));
        const children = pages
          .flatMap(({ path, page }) => (page?.entries ?? []).map((child) => listed(absolutePath(path, `/${child.name}`), child)).reverse())
          .filter(({ path }) => !cluster.isReserved(path));
        if (children.length > 0) yield* descend(children);
      }
    }
  }
  const first = await readOne(cluster, root);
  if (first !== null) yield* descend([first]);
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

/** Reads the znodes of a copy, with their paths in the destination. They include every write that was acknowledged before the call. */
export async function* readSource(cluster: Cluster, options: Source): AsyncGenerator<Znode[]> {
  const { source, destination, withAcls } = options;
  const read = async (znode: Listed | null): Promise<Znode | null> => {
    const stat = znode === null ? null : copiedStat(options, znode);
    if (znode === null || stat === null) return null;
    const { path, data } = znode;
    const acl = withAcls ? await cluster.aclOf(path, stat) : undefined;
    // A newer ACL could expose the older data.
    if (acl === 'changed') return read(await readOne(cluster, path));
    if (acl === null) return null;
    const copy = copyOf(absolutePath(destination, relativePath(source, path) ?? ''), stat, data, acl);
    return { ...copy, isEmptyFile: data?.length === 0 && stat.version !== 0, origin: { path, stat } };
  };
  await cluster.read({ type: 'sync', path: '/' });
  // A znode that was deleted after it was listed takes its descendants with it, even if they have been created again.
  const omitted = new Set<string>();
  let isEmpty = true;
  for await (const batch of walk(cluster, source, true)) {
    const znodes = await cluster.map(batch, (znode) => read(omitted.has(parentOf(znode.path)) ? null : znode));
    for (const [index, { path, stat }] of batch.entries()) if (znodes[index] === null && stat?.numChildren !== 0) omitted.add(path);
    const found = znodes.filter((znode) => znode !== null);
    isEmpty &&= found.length === 0;
    if (found.length > 0) yield found;
  }
  if (isEmpty) throw new SubtreeError(ErrorCode.NONODE, source, 'the znode does not exist');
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
