import { ErrorCode, GroveError, type GroveClient } from '@grove/typescript';
import { fullPath, isReservedIn } from '../../client/chroot';
import type { Context } from '../../client/context';
import { deleteSubtree } from '../../client/delete-subtree';
import { requireVisibleSubtree } from '../../client/policy-restriction';
import { withClient } from '../../client/session';
import { UndoHint } from '../../client/undo-hint';
import { CliError, formatError, hasCode, usageError } from '../../errors/cli-error';
import { checkPath } from '../../input/znode-path';
import { json } from '../../output/format';
import { colored } from '../../output/piece';
import { Progress } from '../../output/progress';
import { checkUnprotectedLocks, releaseLock } from './release-lock';

const UNDELETABLE: ReadonlySet<string> = new Set(['/zookeeper', '/zookeeper/quota', '/zookeeper/config']);

/** Errors that concern a single path. `rm` reports them and continues with the next path. */
const PATH_ERRORS = [ErrorCode.NONODE, ErrorCode.NOTEMPTY, ErrorCode.NOAUTH, ErrorCode.BADVERSION, ErrorCode.BADARGUMENTS];

export interface RemoveOptions {
  readonly recursive?: boolean;
  readonly force?: boolean;
  readonly breakLocks?: boolean;
  readonly version?: number;
}

interface Deletion {
  readonly deleted: number;
  /** The command that undoes a large delete, if history is being recorded. */
  readonly undo?: string;
}

function checkDeletable(context: Context, path: string): void {
  checkPath(path);
  if (path === '/') throw usageError('the root cannot be deleted; specify a subtree');
  // Reject a reserved path before deleting anything. Otherwise `deleteSubtree` would fall back to deleting the children one by one, and
  // would delete the quotas under the path before it failed on the path itself.
  if (UNDELETABLE.has(fullPath(context, path))) throw usageError(`${path} is reserved by Grove and cannot be deleted`);
}

/** Returns exit code 1 if any of the paths could not be deleted. */
export async function remove(context: Context, paths: readonly string[], options: RemoveOptions): Promise<number> {
  const { terminal } = context;
  const isRecursive = options.recursive === true;
  if (options.version !== undefined && (isRecursive || paths.length > 1)) {
    throw usageError('--version applies to one znode; pass a single path, without --recursive');
  }
  for (const path of paths) {
    checkDeletable(context, path);
    if (isRecursive && isReservedIn(context, path)) {
      throw usageError(`${path} is reserved by Grove; use \`grove quota remove\` or \`grove access remove\``);
    }
  }
  const results: (Deletion & { readonly path: string })[] = [];
  const breakLocks = options.breakLocks === true;
  await withDeletions(context, breakLocks, async (client, deleteTree) => {
    const { version } = options;
    if (isRecursive) for (const path of paths) await requireVisibleSubtree(context, client, path, null);
    for (const path of paths) {
      try {
        if (isRecursive && !breakLocks) await checkUnprotectedLocks(context, client, path);
        if (!breakLocks && (await releaseLock(context, client, path, version))) results.push({ path, deleted: 1 });
        else if (isRecursive) results.push({ path, ...(await deleteTree(path)) });
        else results.push({ path, deleted: (await client.delete(path, version === undefined ? {} : { version })).deleted });
      } catch (error) {
        if (!(error instanceof GroveError) || !hasCode(error, ...PATH_ERRORS)) throw error;
        // A pattern is not expanded, so the znodes that it was meant to match still exist.
        const mayBeGone = options.force === true && !/[*?]/.test(path);
        if (mayBeGone && hasCode(error, ErrorCode.NONODE)) results.push({ path, deleted: 0 });
        else terminal.note(colored('red', 'grove:'), ` ${formatError(error)}`);
      }
    }
  });
  if (context.output === 'json') terminal.out(json(results));
  return results.length === paths.length ? 0 : 1;
}

/** Runs `work` in a session. Afterwards, even after Ctrl-C, prints a note for each subtree that is left partly deleted, and the undo commands. */
async function withDeletions<T>(
  context: Context,
  breakLocks: boolean,
  work: (client: GroveClient, deleteTree: (path: string) => Promise<Deletion>) => Promise<T>,
): Promise<T> {
  const unfinished = new Map<string, Progress>();
  let hints: UndoHint[] = [];
  try {
    return await withClient(context, (client) =>
      work(client, async (path) => {
        const progress = new Progress(context.terminal, 'deleted');
        const hint = new UndoHint(context, client, path);
        unfinished.set(path, progress);
        const included = new Set(hints.filter((earlier) => earlier.path.startsWith(`${path}/`)));
        for (const earlier of included) hint.include(earlier);
        hints = [...hints.filter((earlier) => !included.has(earlier)), hint];
        if (!(await deleteSubtree(client, path, progress, hint, breakLocks))) {
          throw new CliError(`other clients keep creating znodes under ${path}; stop those clients first`);
        }
        unfinished.delete(path);
        progress.end();
        const undo = await hint.command();
        return { deleted: progress.done, ...(undo !== null && { undo }) };
      }),
    );
  } finally {
    for (const [path, { done, total }] of unfinished) {
      if (done === 0 && total === undefined) continue;
      context.terminal.note(`grove: ${path} may be partly deleted (at least ${done} znodes); run the command again to delete the rest`);
    }
    // The last delete is undone first, because it may have removed the parent of an earlier one.
    const commands = (await Promise.all(hints.reverse().map((hint) => hint.command()))).filter((command) => command !== null);
    if (commands.length > 0) context.terminal.note(`to undo, run${context.auth.length > 0 ? ' with the same credentials' : ''}:`);
    for (const command of commands) context.terminal.note(`  ${command}`);
  }
}
