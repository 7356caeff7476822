import type { Stat } from '@grove/client';

/**
 * Name of the file in an exported directory that holds the data of the directory's own znode. The name contains a character beyond U+FFFF,
 * which is not allowed in znode names. The name therefore never collides with the name of a child, and child names need no escaping.
 */
export const DATA_FILE = '\u{1F4C4}data';

/**
 * Decides whether a znode is exported as a file or as a directory, using only its stat:
 * - A znode with data and no children is a file.
 * - A znode whose data was never set (empty, version 0) is a directory.
 * - A childless znode with empty data and a version above 0 is an empty file. `grove import` creates such a znode with a create and a
 *   setData in one multi.
 * - A znode with both data and children is a directory whose data is stored in `DATA_FILE`.
 * As a result, the znode from `grove create /a` is exported as a directory, and a file stays a file after it is emptied.
 */
export function kindOf(stat: Stat): 'folder' | 'file' | 'both' {
  if (stat.numChildren > 0) return stat.dataLength > 0 ? 'both' : 'folder';
  return stat.dataLength > 0 || stat.version !== 0 ? 'file' : 'folder';
}
