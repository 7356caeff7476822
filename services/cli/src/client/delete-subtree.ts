import { ErrorCode, type GroveClient } from '@grove/typescript';
import { inParallel } from '@grove/subtree';
import { hasCode } from '../errors/cli-error';
import type { Progress } from '../output/progress';
import { retryThrottled } from './retry-throttled';
import type { UndoHint } from './undo-hint';
import { joinPath } from './walk-tree';

/** Maximum number of attempts to delete a subtree in which other clients keep creating znodes. */
const ROUNDS = 5;
const DELETES_AT_A_TIME = 500;

/**
 * Deletes a subtree in one write. If the subtree exceeds the server's size limit, deletes its children one by one first. Returns false if
 * other clients create znodes faster than they are deleted.
 */
export async function deleteSubtree(
  client: GroveClient,
  path: string,
  progress: Progress,
  undo: UndoHint,
  breakLocks: boolean,
): Promise<boolean> {
  for (let round = 1; ; round++) {
    try {
      const { deleted, zxid } = await retryThrottled(() => client.delete(path, { subtree: true, breakLocks }), client);
      progress.advance(deleted);
      undo.deleted(zxid);
      undo.reached(progress.done);
      return true;
    } catch (error) {
      // The cluster deletes a container or a TTL znode after its children are gone.
      if (round > 1 && hasCode(error, ErrorCode.NONODE)) return true;
      if (!hasCode(error, ErrorCode.BADARGUMENTS)) throw error;
      // BADARGUMENTS usually means that the subtree is too large for one write. That cannot be the cause if the znode has no children, so
      // in that case the znode cannot be deleted at all.
      if (((await client.exists(path))?.numChildren ?? 0) === 0) throw error;
      if (round === ROUNDS) return false;
    }
    progress.total ??= await client.getAllChildrenNumber(path).then(
      ({ count }) => count + 1,
      () => undefined,
    );
    undo.reached(progress.total ?? 0);
    for await (const { children } of client.getChildrenPages(path)) {
      await inParallel(children, DELETES_AT_A_TIME, async ({ name }) => {
        await deleteSubtree(client, joinPath(path, name), progress, undo, breakLocks).catch((error: unknown) => {
          // NONODE means that another client has already deleted the znode.
          if (!hasCode(error, ErrorCode.NONODE)) throw error;
        });
      });
    }
  }
}
