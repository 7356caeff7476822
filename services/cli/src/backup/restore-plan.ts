import type { SavedState, SavedZnode } from '@grove/backup';
import type { GroveClient, Stat } from '@grove/client';
import { CliError } from '../errors/cli-error';
import { inParallel } from '../client/in-parallel';
import { absolutePath, isSameAcl, isSameData, relativePath } from '../mirror/side';
import type { TargetCheck } from '../client/overwrite-data';
import { canAdvanceSequence } from '../client/advance-sequence';
import { retryThrottled } from '../client/retry-throttled';
import { walkTree } from '../client/walk-tree';
import { isReserved } from '../zookeeper/address';
import { counterOf } from './sequence-counter';

/**
 * How a restore treats znodes that already exist. `new`: the target path must not exist. `missing`: existing znodes are kept. `force`:
 * existing znodes that differ from the backup are overwritten.
 */
export type RestoreMode = 'new' | 'missing' | 'force';

/** A znode that already exists in the cluster, and whether its data and ACL differ from the backup. */
export interface Difference {
  readonly path: string;
  readonly data: boolean;
  readonly acl: boolean;
}

/** The changes that a restore will make. Unless stated otherwise, paths are paths in the backup, not in the cluster. */
export interface RestorePlan {
  /** Znodes to create, parents before children. */
  readonly missing: readonly string[];
  /** Total data size of the znodes to create. */
  readonly missingBytes: number;
  readonly different: readonly Difference[];
  /** Number of existing znodes that stay unchanged. */
  readonly kept: number;
  readonly ephemerals: number;
  /** Paths in the cluster at which an ephemeral znode exists. The restore skips the subtrees at these paths. */
  readonly occupied: readonly string[];
  /**
   * Parent znodes whose sequence counter must be raised to the value in the backup. The sequence counter is the suffix that the next
   * sequential child receives.
   */
  readonly parents: readonly string[];
  /** Parent znodes whose sequence counter is so large that only AdvanceSequence can restore it. */
  readonly largeCounters: readonly string[];
  /** Number of parent znodes whose sequence counter is not restored, because raising it would take too long (see sequence-counter.ts). */
  readonly countersGivenUp: number;
}

/** Number of znodes compared in parallel. */
const COMPARED_AT_A_TIME = 256;

export interface RestoreRequest {
  readonly state: SavedState;
  /** Root of the subtree in the backup. */
  readonly path: string;
  /** Destination path in the cluster. */
  readonly target: string;
  readonly mode: RestoreMode;
}

/** Maps a backup path to its cluster path. Ancestors of the restored subtree keep their paths. */
export function targetOf({ path, target }: Pick<RestoreRequest, 'path' | 'target'>, each: string): string {
  const relative = relativePath(path, each);
  return relative === null ? each : absolutePath(target, relative);
}

/**
 * Returns a function that checks whether an existing znode may be overwritten. The function rejects a znode that the cluster could delete
 * automatically (ephemeral, container or TTL), unless the znode at `path` in the backup has the same kind.
 */
export function kindCheck({ state }: RestoreRequest, path: string): TargetCheck {
  return (target, { kind }) =>
    kind === 'persistent' || kind === state.stat(path)?.kind
      ? null
      : new CliError(
          `${target} is of kind ${kind} in the cluster but has a different kind in the backup, so the cluster could delete the restored data automatically. Delete that znode, then run the command again`,
        );
}

/** Compares the backup with the cluster. Writes nothing. */
export async function planRestore(client: GroveClient, restoration: RestoreRequest): Promise<RestorePlan> {
  const { state, path, target, mode } = restoration;
  const present = await presentBelow(client, target);
  if (mode === 'new' && present.size > 0) {
    throw new CliError(
      `${target} already exists. Use --missing-only to create only missing znodes, use --force to also overwrite znodes that differ, or add a different target path after ${path}`,
    );
  }
  const missing: string[] = [];
  const same: string[] = [];
  const parents: string[] = [];
  const occupied: string[] = [];
  const skipped = new Set<string>();
  let missingBytes = 0;
  let ephemerals = 0;
  const largeCounters: string[] = [];
  const planZnode = ({ path: each, stat }: SavedZnode, isPresent: boolean): void => {
    if (isReserved(each)) return;
    if (stat.kind === 'ephemeral') {
      ephemerals += 1;
      return;
    }
    // If an ephemeral znode exists at the target path, skip the whole subtree from the backup, because an ephemeral znode cannot have
    // children.
    const eachTarget = targetOf(restoration, each);
    const isOccupied = present.get(eachTarget) === 'ephemeral';
    if (skipped.has(each.slice(0, each.lastIndexOf('/')))) {
      skipped.add(each);
      return;
    }
    if (isOccupied) {
      skipped.add(each);
      occupied.push(eachTarget);
      same.push(each);
      return;
    }
    const counter = counterOf(state, each);
    if (counter.isSkipped) largeCounters.push(each);
    else if (counter.count > 0) parents.push(each);
    if (isPresent) {
      same.push(each);
      return;
    }
    missing.push(each);
    missingBytes += stat.dataLength;
  };
  for (const above of await missingAbove(client, restoration)) planZnode(above, false);
  for (const each of state.walk(path)) planZnode(each, present.has(targetOf(restoration, each.path)));
  const different = mode === 'force' ? await differences(client, restoration, same) : [];
  return {
    missing,
    missingBytes,
    different,
    kept: same.length - different.length,
    ephemerals,
    occupied,
    parents,
    largeCounters: canAdvanceSequence(client) ? largeCounters : [],
    countersGivenUp: canAdvanceSequence(client) ? 0 : largeCounters.length,
  };
}

async function presentBelow(client: GroveClient, target: string): Promise<ReadonlyMap<string, Stat['kind']>> {
  const present = new Map<string, Stat['kind']>();
  if ((await client.exists(target)) === null) return present;
  await walkTree(client, target, ({ path, stat }) => void present.set(path, stat.kind));
  return present;
}

/**
 * Returns the ancestors of the target that do not exist in the cluster, so that they can be restored from the backup. Throws if an ancestor
 * is missing and the subtree is not being restored to its original path.
 */
async function missingAbove(client: GroveClient, { state, path, target }: RestoreRequest): Promise<readonly SavedZnode[]> {
  const missing: SavedZnode[] = [];
  for (let end = target.indexOf('/', 1); end > 0; end = target.indexOf('/', end + 1)) {
    const above = target.slice(0, end);
    if ((await client.exists(above)) !== null) continue;
    const stat = target === path ? state.stat(above) : null;
    if (stat === null) throw new CliError(`${above} does not exist; create it first (grove create -p ${above})`);
    missing.push({ path: above, stat });
  }
  return missing;
}

async function differences(client: GroveClient, restoration: RestoreRequest, paths: readonly string[]): Promise<readonly Difference[]> {
  const { state } = restoration;
  const found: Difference[] = [];
  await inParallel(paths, COMPARED_AT_A_TIME, async (path) => {
    const target = targetOf(restoration, path);
    const [{ data, noData, stat }, { acl }] = await Promise.all([
      retryThrottled(() => client.getData(target), client),
      retryThrottled(() => client.getAcl(target), client),
    ]);
    const failure = kindCheck(restoration, path)(target, stat);
    if (failure !== null) throw failure;
    const difference = { path, data: !isSameData(state.data(path), noData === true ? null : data), acl: !isSameAcl(state.acl(path), acl) };
    if (difference.data || difference.acl) found.push(difference);
  });
  return found;
}
