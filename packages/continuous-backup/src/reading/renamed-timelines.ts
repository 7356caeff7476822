import { HEADS, SNAPSHOTS, clusterIdOf, parseSnapshotName } from '../format/object-names';
import { StorageError, collect } from '../storage/object-storage';
import type { ObjectStorage } from '../storage/object-storage';

/** A timeline under a name that readers do not accept. */
export interface RenamedTimeline {
  readonly url: string;
  /** Names the cause and the remedy, without the URL. */
  readonly problem: string;
}

export const KEEP_NAME = 'a copy must keep the name of its timeline, which is the start of "key" in heads/*.json';

/** Examines the entries under a backup URL that lack a timeline's name. It omits a copy whose original is at least as recent. */
export async function findRenamedTimelines(storage: ObjectStorage, names: readonly string[]): Promise<RenamedTimeline[]> {
  const renamed: RenamedTimeline[] = [];
  for (const name of names.filter((each) => clusterIdOf(each) === null && !each.endsWith('.backup'))) {
    const snapshots = await listIfAllowed(storage, `${name}/${SNAPSHOTS}`);
    if (!snapshots.some((each) => parseSnapshotName(each) !== null)) {
      renamed.push(...(await findMovedTimelines(storage, names, name)));
      continue;
    }
    const own = await newestHead(storage, name);
    const original = own !== null && names.includes(own.timeline) ? await newestHead(storage, own.timeline) : null;
    if (own !== null && original !== null && original.index >= own.index) continue;
    const remedy = own === null ? KEEP_NAME : `${original === null ? 'rename it back to' : 'it is newer than'} ${own.timeline}`;
    renamed.push({ url: storage.urlOf(name), problem: `is a renamed timeline; ${remedy}` });
  }
  return renamed;
}

/** Returns the timelines in a subdirectory that are newer than their cluster's timelines in `names`. Others may be archived there. */
async function findMovedTimelines(storage: ObjectStorage, names: readonly string[], directory: string): Promise<RenamedTimeline[]> {
  const moved: RenamedTimeline[] = [];
  for (const name of await listIfAllowed(storage, `${directory}/`)) {
    const related = clusterIdOf(name) === null ? [] : names.filter((each) => clusterIdOf(each) === clusterIdOf(name));
    if (related.length === 0) continue;
    const path = `${directory}/${name}`;
    const [own, ...others] = await Promise.all([path, ...related].map(async (each) => (await newestHead(storage, each))?.index ?? 0));
    if ((own ?? 0) > Math.max(...others))
      moved.push({
        url: storage.urlOf(path),
        problem: 'is the newest timeline of its cluster, but is in a subdirectory; move it up one level',
      });
  }
  return moved;
}

function listIfAllowed(storage: ObjectStorage, prefix: string): Promise<string[]> {
  return collect(storage.list(prefix)).catch((error: unknown) => {
    // Unrelated files and directories, such as lost+found, cannot be listed.
    if (error instanceof StorageError && error.isRefusal) return [];
    throw error;
  });
}

/** Returns the timeline that the newest head in a directory was written for, and its last zxid. Returns null if that is unreadable. */
async function newestHead(storage: ObjectStorage, name: string): Promise<{ readonly timeline: string; readonly index: number } | null> {
  const head = (await collect(storage.list(`${name}/${HEADS}`))).filter((each) => each.endsWith('.json')).at(-1);
  if (head === undefined) return null;
  const text = Buffer.concat(await collect(storage.get(`${name}/${HEADS}${head}`))).toString();
  const [, timeline = '', index] = /"key":"([^/"]+)\/.*"index":(\d+)/.exec(text) ?? [];
  return clusterIdOf(timeline) === null ? null : { timeline, index: Number(index) };
}
