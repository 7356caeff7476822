import { CallError } from '../../calls';
import { batchesOf, commit, isConflict } from './multi-batches';
import { listSubtree, type SourceRecord } from './read-subtree';
import type { Task } from './task';
import type { WritePlan } from './write-plan';
import { parentRecordOf, pathIn } from './znode-record';

/** The subtree that a move deletes, as it was when it was copied. */
export interface MoveSource {
  readonly path: string;
  readonly records: readonly SourceRecord[];
}

/** Returns true if both reads of a source found the same znodes, with the same data and ACLs. Null stands for a copy or an import. */
export function isSameSource(one: MoveSource | null, other: MoveSource | null): boolean {
  const statesOf = (source: MoveSource | null): string[] =>
    (source?.records ?? []).map(({ path, stat }) => `${stat.mzxid ?? 0} ${stat.aversion ?? 0} ${path}`);
  const seen = new Set(statesOf(one));
  const states = statesOf(other);
  return states.length === seen.size && states.every((state) => seen.has(state));
}

/** The feature level from which a delete can be conditional on the mzxid. */
const mzxidCheckLevel = 4;

/** Returns an operation that deletes a source znode only if it has no children and still has the data that was copied. */
export function deleteUnchanged(source: MoveSource, { path, stat }: SourceRecord, { limits }: WritePlan): object {
  const { version = 0, mzxid = '0' } = stat;
  return { delete: { path: source.path + path, version, ...(limits.featureLevel >= mzxidCheckLevel && { expectedMzxid: mzxid }) } };
}

/**
 * Throws if the root of a subtree cannot be deleted. The server also denies that delete if the access policy hides or protects a
 * descendant, which no listing shows. A multi that deletes one znode twice always fails, so it changes nothing.
 */
export async function checkDeletable(path: string): Promise<void> {
  try {
    await commit([{ parts: [{ delete: { path } }, { delete: { path } }] }]);
  } catch (error) {
    if (error instanceof CallError && error.reason === 'NOAUTH') {
      const cause = `Moving ${path} requires the delete permission on its parent, and that the access policy hides or protects none of its znodes.`;
      throw new CallError(error.code, error.reason, cause);
    }
    if (!isConflict(error)) throw error;
  }
}

/**
 * Deletes the source znodes that have a copy and have not changed since, children first. Other znodes and their ancestors remain. Adds the
 * path of each deleted record to `deleted`.
 */
export async function deleteMoved(source: MoveSource, plan: WritePlan, task: Task, deleted: Set<string>): Promise<void> {
  // A delete cannot be conditional on the ACL version, so the source is listed again.
  const current = new Map<string, string>();
  for await (const nodes of listSubtree(source.path, true, task.signal)) {
    for (const { path, stat } of nodes) current.set(path, `${stat?.mzxid ?? 0} ${stat?.aversion ?? 0}`);
  }
  const deletions = source.records
    .filter(({ path, stat }) => current.get(source.path + path) === `${stat.mzxid ?? 0} ${stat.aversion ?? 0}`)
    .map((record) => ({
      path: record.path,
      parts: [{ check: { path: pathIn(plan.destination, record.path) } }, deleteUnchanged(source, record, plan)],
    }))
    .reverse();
  const attempt = async (batch: typeof deletions): Promise<void> => {
    task.signal.throwIfAborted();
    try {
      await commit(batch);
      for (const { path } of batch) deleted.add(path);
      task.report({ label: 'Deleting the source', done: deleted.size, total: deletions.length });
    } catch (error) {
      if (!isConflict(error)) throw error;
      if (batch.length === 1) return;
      await attempt(batch.slice(0, batch.length >>> 1));
      await attempt(batch.slice(batch.length >>> 1));
    }
  };
  for (const batch of batchesOf(deletions, plan.limits)) await attempt(batch);
}

export interface Leftovers {
  /** The znodes that are still in the source, other than those that remain only as their ancestors. */
  readonly kept: readonly string[];
  /** The copies of znodes that another client deleted from the source during the move. */
  readonly stale: readonly string[];
}

export async function findLeftovers(source: MoveSource, destination: string, deleted: ReadonlySet<string>, task: Task): Promise<Leftovers> {
  const remaining = new Set<string>();
  for await (const nodes of listSubtree(source.path, true, task.signal)) for (const { path } of nodes) remaining.add(path);
  const parents = new Set([...remaining].map(parentRecordOf));
  // The cluster itself may delete a container or a TTL znode after the move has deleted its children.
  const stale = source.records.filter(
    ({ path, lifetime }) => lifetime?.kind === 'persistent' && !deleted.has(path) && !remaining.has(source.path + path),
  );
  return { kept: [...remaining].filter((path) => !parents.has(path)), stale: stale.map(({ path }) => pathIn(destination, path)) };
}
