import { relativePath } from '@grove/subtree';
import { parentOf } from '@grove/wire';
import { fullPath } from '../../client/chroot';
import type { Context } from '../../client/context';
import { CliError } from '../../errors/cli-error';
import { pathList } from '../../output/path-lists';
import { plural } from '../../output/plural';

/**
 * Throws if --delete would remove more znodes from any directory than the source has files there. Both counts include subdirectories.
 * Such a source is usually incomplete, or the target is too wide. The cluster's root is shared, so no file justifies a deletion in it.
 */
export function refuseBulkDeletion(
  context: Context,
  root: string,
  deleted: readonly string[],
  files: readonly string[],
  remedy = '',
): void {
  const [losses, kept] = [countByDirectory(root, deleted), countByDirectory(root, files)];
  if (fullPath(context, root) === '/' && deleted.some((path) => parentOf(path) === '/')) kept.delete('/');
  // The first match in this order has no matching ancestor.
  const directory = [...losses.keys()].sort().find((path) => (losses.get(path) ?? 0) > (kept.get(path) ?? 0));
  if (directory === undefined) return;
  const paths = deleted.filter((path) => relativePath(directory, path) !== null).sort();
  const cause =
    fullPath(context, directory) === '/' ? 'which all clients share' : `where the source has ${plural(kept.get(directory) ?? 0, 'file')}`;
  throw new CliError(
    `--delete would delete ${plural(paths.length, 'znode')} under ${directory}, ${cause}: ${pathList(paths)}. Nothing was changed. ` +
      `Check the source and the target, then ${remedy}pass --allow-bulk-delete`,
  );
}

function countByDirectory(root: string, paths: readonly string[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (let path of paths) {
    while (path !== root) {
      path = parentOf(path);
      counts.set(path, (counts.get(path) ?? 0) + 1);
    }
  }
  return counts;
}
