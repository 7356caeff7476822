import { isWithin } from '@grove/wire/client/znode-path';
import type { Change, HistoryPoint, Stat } from '@grove/wire';

/** Recognizes a recursive deletion that took several writes, as it does with ZooKeeper's clients. */

/** The longest pause between two deletions of one burst. It covers a client's reconnection after a leader change. */
const BURST_PAUSE_MS_MAX = 10_000;
/** Bounds on the search in a busy subtree: the changes that are read before a moment, and the writers whose deletions are followed. */
const SEARCHED_CHANGES_MAX = 10_000;
const SEARCHED_WRITERS_MAX = 20;

/** The parts of a change that the rule reads. */
export interface BurstChange extends Pick<Change, 'zxid' | 'timeMs' | 'type' | 'path' | 'cause' | 'sessionId' | 'identities'> {
  readonly before: { readonly stat: Pick<Stat, 'czxid' | 'kind'> | null } | null;
}

export interface ChangeQuery {
  readonly path: string;
  readonly recursive: boolean;
  readonly since: { readonly zxid: number } | { readonly timeMs: number };
  /** Null for the newest change. */
  readonly untilZxid: number | null;
}

/** Passes the selected changes to `visit`, newest first, until it returns false or the history ends. */
export type ChangeReader<C extends BurstChange = BurstChange> = (query: ChangeQuery, visit: (change: C) => boolean) => Promise<void>;

/** The deletion of a znode, and the deletions of its descendants that the same writer made just before. */
export class DeletionBurst {
  private oldest: HistoryPoint;
  private hasEnded: boolean;

  /** `last` is the deletion of the root. */
  constructor(private readonly last: BurstChange) {
    this.oldest = last;
    this.hasEnded = !isDeletion(last);
  }

  /** Receives the older changes, newest first. Returns true if `change` is part of the burst. Unrelated writes do not end a burst. */
  add(change: BurstChange): boolean {
    this.hasEnded ||= this.oldest.timeMs - change.timeMs > BURST_PAUSE_MS_MAX;
    if (this.hasEnded) return false;
    if (this.matches(change)) {
      this.oldest = change;
      return true;
    }
    // A recursive deletion writes nothing else in its subtree, and does not reach back to an earlier znode with the root's path.
    const { path } = this.last;
    this.hasEnded = (change.path === path && change.type === 'created') || (isWithin(change.path, path) && isSameWriter(change, this.last));
    return false;
  }

  /** Returns true if `change` is one of the deletions that were added. */
  includes(change: BurstChange): boolean {
    return change.zxid >= this.oldest.zxid && change.zxid < this.last.zxid && this.matches(change);
  }

  /** Reads the rest of the burst, from `untilZxid` backwards, and passes each of its deletions to `onDeletion`. */
  async complete<C extends BurstChange>(read: ChangeReader<C>, untilZxid: number, onDeletion: (change: C) => void): Promise<void> {
    if (this.hasEnded) return;
    const visit = (change: C): boolean => {
      if (this.add(change)) onDeletion(change);
      return !this.hasEnded;
    };
    await readBackwards(read, this.last.path, untilZxid, () => this.oldest.timeMs, visit);
  }

  private matches(change: BurstChange): boolean {
    const { last } = this;
    return isDeletion(change) && change.path !== last.path && isWithin(change.path, last.path) && isSameWriter(change, last);
  }
}

/** Deletions just before a moment, which a restore to that moment does not undo. */
export interface EarlierDeletions {
  /** If the moment is in the middle of a burst, the root of that burst. Otherwise null: the deletions may be unrelated. */
  readonly burstRoot: string | null;
  /** The state before the deletions. */
  readonly zxid: number;
  /** The time of the first deletion. */
  readonly timeMs: number;
  /** The znodes that a restore to `zxid` would also bring back, sorted. */
  readonly paths: readonly string[];
}

/** Returns the deletions in the subtree at `path` that lead up to `moment`, or null if there are none. */
export async function findEarlierDeletions(read: ChangeReader, path: string, moment: HistoryPoint): Promise<EarlierDeletions | null> {
  const recent: BurstChange[] = [];
  let searched = 0;
  await read({ path, recursive: true, since: pauseBefore(moment.timeMs), untilZxid: moment.zxid }, (change) => {
    if (isDeletion(change) && !recent.some((newer) => isSameWriter(newer, change))) recent.push(change);
    searched += 1;
    return searched < SEARCHED_CHANGES_MAX && recent.length < SEARCHED_WRITERS_MAX;
  });
  if (recent.length === 0) return null;
  // A burst that spans the moment ends with an ancestor of its writer's latest deletion. The topmost ancestor has the longest burst.
  const roots = new Set(recent.flatMap((change) => ancestorsOf(change.path)).filter((ancestor) => isWithin(ancestor, path)));
  for (const root of [...roots].sort((one, other) => one.length - other.length)) {
    const found = earlierDeletionsOf(root, await burstBefore(read, root, moment.zxid));
    if (found !== null) return found;
  }
  return earlierDeletionsOf(null, await deletionsBefore(read, path, moment));
}

/** Returns the deletions up to `zxid` that belong to the first deletion of `root` after `zxid`. */
async function burstBefore(read: ChangeReader, root: string, zxid: number): Promise<BurstChange[]> {
  const rootDeletions: BurstChange[] = [];
  await read({ path: root, recursive: false, since: { zxid }, untilZxid: null }, (change) => {
    if (change.type === 'deleted') rootDeletions[0] = change;
    return true;
  });
  const [last] = rootDeletions;
  const deletions: BurstChange[] = [];
  if (last === undefined) return deletions;
  await new DeletionBurst(last).complete(read, last.zxid - 1, (change) => {
    if (change.zxid <= zxid) deletions.push(change);
  });
  return deletions;
}

/** Returns the deletions by any writer that precede `moment` without a pause, back to the oldest state in which all these znodes existed. */
async function deletionsBefore(read: ChangeReader, path: string, moment: HistoryPoint): Promise<BurstChange[]> {
  const deletions: BurstChange[] = [];
  const oldestMs = (): number => (deletions.at(-1) ?? moment).timeMs;
  const recreated = new Set<string>();
  let createdZxid = 0;
  let searched = 0;
  await readBackwards(read, path, moment.zxid, oldestMs, (change) => {
    if (change.zxid <= createdZxid) return false;
    if (change.type === 'created') recreated.add(change.path);
    if (isDeletion(change) && isRestorable(change) && !recreated.has(change.path)) {
      deletions.push(change);
      createdZxid = Math.max(createdZxid, change.before?.stat?.czxid ?? 0);
    }
    searched += 1;
    return searched < SEARCHED_CHANGES_MAX;
  });
  return deletions;
}

function earlierDeletionsOf(burstRoot: string | null, deletions: readonly BurstChange[]): EarlierDeletions | null {
  const first = deletions.at(-1);
  if (first === undefined) return null;
  const paths = deletions.filter((each) => isRestorable(each) && (each.before?.stat?.czxid ?? 0) < first.zxid).map(({ path }) => path);
  return paths.length === 0 ? null : { burstRoot, zxid: first.zxid - 1, timeMs: first.timeMs, paths: paths.sort() };
}

/**
 * Reads a subtree's changes back to one pause before `oldestMs()`, which moves as `visit` finds deletions. Each query has a start, because
 * a replica would otherwise search its whole history for the next change.
 */
async function readBackwards<C extends BurstChange>(
  read: ChangeReader<C>,
  path: string,
  untilZxid: number,
  oldestMs: () => number,
  visit: (change: C) => boolean,
): Promise<void> {
  const state = { untilZxid, wantsMore: true };
  for (let searchedMs = Infinity; state.wantsMore && oldestMs() < searchedMs;) {
    searchedMs = oldestMs();
    await read({ path, recursive: true, since: pauseBefore(searchedMs), untilZxid: state.untilZxid }, (change) => {
      state.untilZxid = change.zxid - 1;
      state.wantsMore = visit(change);
      return state.wantsMore;
    });
  }
}

function pauseBefore(timeMs: number): { readonly timeMs: number } {
  return { timeMs: Math.max(0, timeMs - BURST_PAUSE_MS_MAX - 1) };
}

function isDeletion({ type, cause }: BurstChange): boolean {
  return type === 'deleted' && cause === 'write';
}

function isRestorable({ before }: BurstChange): boolean {
  return before?.stat?.kind !== 'ephemeral';
}

/** Writes without a session are compared by their identities, which are hidden for znodes on which the caller lacked ADMIN. */
function isSameWriter(one: BurstChange, other: BurstChange): boolean {
  if (one.cause !== other.cause || one.sessionId !== other.sessionId) return false;
  if (one.sessionId !== 0 || one.identities.length === 0 || other.identities.length === 0) return true;
  return JSON.stringify(one.identities) === JSON.stringify(other.identities);
}

/** Omits the root of the tree, which cannot be deleted. */
function ancestorsOf(path: string): string[] {
  const names = path.split('/');
  return names.slice(2).map((_, at) => names.slice(0, at + 2).join('/'));
}
