import { CallError } from '../calls';
import { callInOrder } from './in-order';
import { childOf } from './paths';
import type { ChildrenPage } from './znode';

/** Maximum number of children deleted in one write. */
const childrenAtOnce = 500;
/** Maximum number of attempts to delete a subtree. A limit is needed because other clients may keep creating znodes in the subtree. */
const roundsMax = 5;

interface Deleted {
  readonly deleted?: number;
  readonly zxid?: string;
}

interface MultiResponse {
  readonly results?: readonly { readonly delete?: Deleted }[];
  readonly zxid?: string;
}

interface Deletion {
  readonly signal: AbortSignal;
  /** Called after each write with the number of znodes that the write deleted. */
  readonly onDeleted: (count: number) => void;
}

/**
 * Deletes a znode and its descendants in one write, or in several writes if the subtree exceeds the cluster's limit on deletions per write.
 * A failure can leave the subtree partially deleted. A `version` of -1 matches any version.
 */
export async function deleteSubtree(path: string, deletion: Deletion, version = -1): Promise<void> {
  const { signal, onDeleted } = deletion;
  for (let round = 1; ; round += 1) {
    try {
      const { deleted = 1 } = await callInOrder<Deleted>('Delete', { path, version, subtree: true }, signal);
      onDeleted(deleted);
      return;
    } catch (error) {
      if (!isOneOf(error, 'BADARGUMENTS') || round > roundsMax || !(await deleteChildren(path, deletion))) throw error;
    }
  }
}

/** Deletes the children of a znode and their descendants. Returns true if the znode had any children. */
async function deleteChildren(parent: string, deletion: Deletion): Promise<boolean> {
  for (let hadAny = false; ; hadAny = true) {
    const page = { path: parent, pageSize: childrenAtOnce };
    const { children = [] } = await callInOrder<ChildrenPage>('GetChildren', page, deletion.signal);
    if (children.length === 0) return hadAny;
    await deleteAll(
      children.map((name) => childOf(parent, name)),
      deletion,
    );
  }
}

/** Deletes the subtrees in as few writes as possible. Splits the batch in half if it is too large or one of its znodes no longer exists. */
async function deleteAll(paths: readonly string[], deletion: Deletion): Promise<void> {
  const [only = ''] = paths;
  try {
    if (paths.length === 1) {
      await deleteSubtree(only, deletion);
      return;
    }
    const parts = paths.map((path) => ({ delete: { path, subtree: true } }));
    const { results = [] } = await callInOrder<MultiResponse>('Multi', { parts }, deletion.signal);
    deletion.onDeleted(results.reduce((sum, result) => sum + (result.delete?.deleted ?? 1), 0));
  } catch (error) {
    if (paths.length === 1 && isOneOf(error, 'NONODE')) return;
    if (paths.length === 1 || !isOneOf(error, 'BADARGUMENTS', 'NONODE')) throw error;
    const half = paths.length >>> 1;
    await deleteAll(paths.slice(0, half), deletion);
    await deleteAll(paths.slice(half), deletion);
  }
}

function isOneOf(error: unknown, ...reasons: readonly string[]): boolean {
  return error instanceof CallError && reasons.includes(error.reason);
}
