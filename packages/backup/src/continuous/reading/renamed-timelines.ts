import { HEADS, LOGS, SNAPSHOTS, clusterIdOf, parseSnapshotName } from '../format/object-names';
import { StorageError, type ObjectStorage } from '../storage/object-storage';

/** A timeline under a name that readers do not accept. */
export interface RenamedTimeline {
  readonly url: string;
  /** Names the cause and the remedy, without the URL. */
  readonly problem: string;
}

/** Limits the entries that are examined below the top level, because a shared location can hold any number of unrelated objects. */
const LISTINGS_MAX = 500;
const CONCURRENT_LISTINGS = 16;

export const KEEP_NAME = 'a copy must keep the name of its timeline, which is the start of "key" in heads/*.json';

/** Examines the entries under a backup URL that lack a timeline's name. It omits a copy whose original is at least as recent. */
export async function findRenamedTimelines(storage: ObjectStorage, names: readonly string[]): Promise<RenamedTimeline[]> {
  const renamed: RenamedTimeline[] = [];
  const roots = names.filter((each) => !each.endsWith('.backup'));
  for (const name of roots.filter((each) => clusterIdOf(each) === null)) {
    const snapshots = await listIfAllowed(storage, `${name}/${SNAPSHOTS}`);
    if (!snapshots.some((each) => parseSnapshotName(each) !== null)) continue;
    const own = await newestHead(storage, name);
    const original = own !== null && names.includes(own.timeline) ? await newestHead(storage, own.timeline) : null;
    if (own !== null && original !== null && original.index >= own.index) continue;
    const remedy = own === null ? KEEP_NAME : `${original === null ? 'rename it back to' : 'it is newer than'} ${own.timeline}`;
    renamed.push({ url: storage.urlOf(name), problem: `is a renamed timeline; ${remedy}` });
  }
  return names.some((each) => clusterIdOf(each) !== null) ? [...renamed, ...(await findMovedTimelines(storage, names, roots))] : renamed;
}

/**
 * Searches below `roots` for timelines, under any name, that are newer than their cluster's timelines in `names`. Older ones may be archived
 * there, and other clusters may keep their backups there.
 */
async function findMovedTimelines(storage: ObjectStorage, names: readonly string[], roots: readonly string[]): Promise<RenamedTimeline[]> {
  const moved: RenamedTimeline[] = [];
  const relatedTo = (name: string): string[] =>
    names.filter((each) => clusterIdOf(each) !== null && clusterIdOf(each) === clusterIdOf(name));
  // `cost` is the product of the ancestors' sizes, so that a large unrelated directory is searched last.
  const queue = roots.map((path) => ({ path, cost: 1 }));
  const visit = async ({ path, cost }: (typeof queue)[number]): Promise<void> => {
    const children = await listIfAllowed(storage, `${path}/`, LISTINGS_MAX);
    for (const name of children.filter((each) => ![HEADS, LOGS, SNAPSHOTS].includes(`${each}/`) && !each.endsWith('.backup')))
      queue.push({ path: `${path}/${name}`, cost: relatedTo(name).length > 0 ? 1 : cost * (children.length + 1) });
    const own =
      path.includes('/') && children.some((each) => `${each}/` === HEADS) ? await newestHead(storage, path).catch(ignoreRefusal) : null;
    if (own === null) return;
    const others = await Promise.all(relatedTo(own.timeline).map(async (each) => (await newestHead(storage, each))?.index ?? 0));
    if (others.length === 0 || own.index <= Math.max(...others)) return;
    const problem = `is the newest timeline of its cluster, but is in a subdirectory; move it to ${storage.urlOf(own.timeline)}`;
    moved.push({ url: storage.urlOf(path), problem });
  };
  for (let left = roots.length + LISTINGS_MAX; left > 0 && queue.length > 0;) {
    const batch = queue.sort((one, other) => one.cost - other.cost).splice(0, CONCURRENT_LISTINGS);
    left -= batch.length;
    await Promise.all(batch.map(visit));
  }
  return moved;
}

/** Unrelated files and directories, such as lost+found or another user's backup, cannot be read. */
function ignoreRefusal(error: unknown): null {
  if (error instanceof StorageError && error.isRefusal) return null;
  throw error;
}

async function listIfAllowed(storage: ObjectStorage, prefix: string, limit = Infinity): Promise<string[]> {
  const names: string[] = [];
  try {
    for await (const name of storage.list(prefix)) if (names.push(name) >= limit) break;
  } catch (error) {
    ignoreRefusal(error);
  }
  return names;
}

/** Returns the timeline that the newest head in a directory was written for, and its last zxid. Returns null if that is unreadable. */
async function newestHead(storage: ObjectStorage, name: string): Promise<{ readonly timeline: string; readonly index: number } | null> {
  const head = (await Array.fromAsync(storage.list(`${name}/${HEADS}`))).filter((each) => each.endsWith('.json')).at(-1);
  if (head === undefined) return null;
  const text = Buffer.concat(await Array.fromAsync(storage.get(`${name}/${HEADS}${head}`))).toString();
  const [, timeline = '', index] = /"key":"([^/"]+)\/.*"index":(\d+)/.exec(text) ?? [];
  return clusterIdOf(timeline) === null ? null : { timeline, index: Number(index) };
}
