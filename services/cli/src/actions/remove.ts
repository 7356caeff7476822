import { ErrorCode, GroveError } from '@grove/client';
import type { GroveClient } from '@grove/client';
import { checkPath, withClient } from '../client/context';
import type { Context } from '../client/context';
import { deleteSubtree } from '../client/delete-subtree';
import { CliError, WILDCARD_HINT, formatError, hasCode, hasWildcard, usageError } from '../errors/cli-error';
import { json } from '../output/format';
import { colored } from '../output/piece';
import { Progress } from '../output/progress';
import { isReserved } from '../zookeeper/address';

/** Implements `grove rm` and `deleteall`. */

const UNDELETABLE: ReadonlySet<string> = new Set(['/zookeeper', '/zookeeper/quota', '/zookeeper/config']);

/** Errors that concern a single path. `rm` reports them and continues with the next path. */
const PATH_ERRORS = [ErrorCode.NONODE, ErrorCode.NOTEMPTY, ErrorCode.NOAUTH, ErrorCode.BADVERSION, ErrorCode.BADARGUMENTS];

export interface RemoveOptions {
  readonly recursive?: boolean;
  readonly force?: boolean;
  readonly version?: number;
}

function checkDeletable(path: string): void {
  checkPath(path);
  if (path === '/') throw usageError('the root cannot be deleted; specify a subtree');
  // Reject a reserved path before deleting anything. Otherwise `deleteSubtree` would fall back to deleting the children one by one, and
  // would delete the quotas under the path before it failed on the path itself.
  if (UNDELETABLE.has(path)) throw usageError(`${path} is reserved by Grove and cannot be deleted`);
}

/** Returns exit code 1 if any of the paths could not be deleted. */
export async function remove(context: Context, paths: readonly string[], options: RemoveOptions): Promise<number> {
  const { terminal } = context;
  const isRecursive = options.recursive === true;
  if (options.version !== undefined && (isRecursive || paths.length > 1)) {
    throw usageError('--version applies to one znode; pass a single path, without --recursive');
  }
  for (const path of paths) {
    checkDeletable(path);
    if (isRecursive && isReserved(path)) {
      throw usageError(`${path} is reserved by Grove; use \`grove quota remove\` or \`grove access remove\``);
    }
  }
  const results: { readonly path: string; readonly deleted: number }[] = [];
  await withDeletions(context, async (client, deleteTree) => {
    const { version } = options;
    for (const path of paths) {
      try {
        const deleted = isRecursive
          ? await deleteTree(path)
          : (await client.delete(path, version === undefined ? {} : { version })).deleted;
        results.push({ path, deleted });
      } catch (error) {
        if (!(error instanceof GroveError) || !hasCode(error, ...PATH_ERRORS)) throw error;
        if (options.force === true && hasCode(error, ErrorCode.NONODE)) {
          results.push({ path, deleted: 0 });
          if (hasWildcard(path)) terminal.note(`grove: ${path} does not exist, and ${WILDCARD_HINT}`);
        } else terminal.note(colored('red', 'grove:'), ` ${formatError(error)}`);
      }
    }
  });
  if (context.output === 'json') terminal.out(json(results));
  return results.length === paths.length ? 0 : 1;
}

export async function deleteAll(context: Context, path: string): Promise<void> {
  checkDeletable(path);
  const deleted = await withDeletions(context, (_client, deleteTree) => deleteTree(path));
  if (context.output === 'json') context.terminal.out(json({ path, deleted }));
}

/** Runs `work` in a session. Afterwards, even after Ctrl-C, prints a note for each subtree that is left partly deleted. */
async function withDeletions<T>(
  context: Context,
  work: (client: GroveClient, deleteTree: (path: string) => Promise<number>) => Promise<T>,
): Promise<T> {
  const unfinished = new Map<string, Progress>();
  try {
    return await withClient(context, (client) =>
      work(client, async (path) => {
        const progress = new Progress(context.terminal, 'deleted');
        unfinished.set(path, progress);
        if (!(await deleteSubtree(client, path, progress))) {
          throw new CliError(`other clients keep creating znodes under ${path}; stop those clients first`);
        }
        unfinished.delete(path);
        progress.end();
        return progress.done;
      }),
    );
  } finally {
    for (const [path, { done, total }] of unfinished) {
      if (done === 0 && total === undefined) continue;
      context.terminal.note(`grove: ${path} may be partly deleted (at least ${done} znodes); run the command again to delete the rest`);
    }
  }
}
