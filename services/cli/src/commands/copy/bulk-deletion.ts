import { parentOf } from '@grove/wire';
import { fullPath } from '../../client/chroot';
import type { Context } from '../../client/context';
import { CliError } from '../../errors/cli-error';
import { pathList } from '../../output/path-lists';
import { plural } from '../../output/plural';

/** What --delete does to the existing znodes of a target. The counts omit znodes that are only parents. */
export interface Deletions {
  readonly paths: readonly string[];
  readonly lost: number;
  readonly kept: number;
}

/**
 * Throws if --delete would remove more than it keeps. Such a source is usually incomplete or unrelated, or the target is too wide, so new
 * znodes do not count. The cluster's root is shared, and may lose no child.
 */
export function refuseBulkDeletion(context: Context, root: string, { paths, lost, kept }: Deletions, remedy = ''): void {
  const shared = fullPath(context, root) === '/' ? paths.filter((path) => path !== '/' && parentOf(path) === '/') : [];
  if (shared.length === 0 && lost <= kept) return;
  const cause =
    shared.length > 0
      ? `${plural(shared.length, 'znode')} under /, which all clients share: ${pathList(shared.sort())}`
      : `${plural(lost, 'value')} under ${root} and keep ${kept}: ${pathList(paths.toSorted())}`;
  throw new CliError(
    `--delete would delete ${cause}. Nothing was changed. Check the source and the target, then ${remedy}pass --allow-bulk-delete`,
  );
}
