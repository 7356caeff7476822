import { ErrorCode, GroveError } from '@grove/client';
import type { Child, GroveClient } from '@grove/client';
import { checkPath, withClient } from '../client/context';
import type { Context } from '../client/context';
import { CliError } from '../errors/cli-error';
import { json, table } from '../output/format';
import { Progress } from '../output/progress';
import { joinPath, walkTree } from '../client/walk-tree';

/** Implements `grove deleteall`, `getAllChildrenNumber` and `getEphemerals`. */

/** Maximum number of attempts to delete a subtree in which other clients keep creating znodes. */
const DELETE_ROUNDS = 5;

const RESERVED_PATHS: ReadonlySet<string> = new Set(['/zookeeper', '/zookeeper/quota', '/zookeeper/config']);

export async function deleteAll(context: Context, path: string): Promise<void> {
  checkPath(path);
  if (path === '/') throw new CliError('the root cannot be deleted; specify a subtree', 2);
  // Reject a reserved path before deleting anything. Otherwise `deleteSubtree` would fall back to deleting the children one by one, and
  // would delete the quotas under the path before it failed on the path itself.
  if (RESERVED_PATHS.has(path)) throw new CliError(`${path} is reserved by Grove and cannot be deleted`, 2);
  const progress = new Progress(context.terminal, 'deleted');
  await withClient(context, (client) => deleteSubtree(client, path, progress));
  progress.end();
  if (context.output === 'json') context.terminal.out(json({ path, deleted: progress.done }));
}

function isError(error: unknown, code: number): boolean {
  return error instanceof GroveError && error.code === code;
}

/** Deletes a subtree in one write. If the subtree exceeds the server's size limit, deletes its children one by one instead. */
async function deleteSubtree(client: GroveClient, path: string, progress: Progress): Promise<void> {
  for (let round = 1; ; round++) {
    try {
      progress.advance((await client.delete(path, { subtree: true })).deleted);
      return;
    } catch (error) {
      if (!isError(error, ErrorCode.BADARGUMENTS)) throw error;
      const { stat } = await client.getChildren(path).catch(() => ({ stat: null }));
      // BADARGUMENTS usually means that the subtree is too large for one write. That cannot be the cause if the znode has no children, so
      // in that case the znode cannot be deleted at all.
      if (stat?.numChildren === 0) throw error;
      if (round === DELETE_ROUNDS)
        throw new CliError(
          `${path} was only partly deleted because other clients keep creating znodes in this subtree; stop those clients, then run the command again`,
        );
    }
    progress.total ??= await client.getAllChildrenNumber(path).then(
      ({ count }) => count + 1,
      () => undefined,
    );
    for await (const { children } of client.getChildrenPages(path, { withStat: true })) {
      await Promise.all(children.map((child) => deleteChild(client, path, child, progress)));
    }
  }
}

async function deleteChild(client: GroveClient, parent: string, child: Child, progress: Progress): Promise<void> {
  const path = joinPath(parent, child.name);
  try {
    if (child.stat?.numChildren === 0) progress.advance((await client.delete(path, { subtree: true })).deleted);
    else await deleteSubtree(client, path, progress);
  } catch (error) {
    // Ignore NONODE, which means that another client has already deleted the znode.
    if (!isError(error, ErrorCode.NONODE)) throw error;
  }
}

export async function getAllChildrenNumber(context: Context, path: string): Promise<void> {
  checkPath(path);
  const { count } = await withClient(context, (client) => client.getAllChildrenNumber(path));
  context.terminal.out(context.output === 'json' ? json({ path, count }) : `${count}\n`);
}

/**
 * Lists the ephemeral znodes of all sessions, or only those of `options.session`. Listing the ephemeral znodes of the command's own session
 * would be useless, because that session has none.
 */
export async function getEphemerals(context: Context, path = '/', options: { readonly session?: number }): Promise<void> {
  checkPath(path);
  const found: { path: string; session: number }[] = [];
  await withClient(context, (client) =>
    walkTree(client, path, ({ path: each, stat }) => {
      const session = stat.ownerSessionId;
      if (stat.kind === 'ephemeral' && (options.session ?? session) === session) found.push({ path: each, session });
    }),
  );
  found.sort((a, b) => (a.path < b.path ? -1 : 1));
  if (context.output === 'json') context.terminal.out(json(found));
  else context.terminal.out(table(found.map((each) => [String(each.session), each.path])));
}
