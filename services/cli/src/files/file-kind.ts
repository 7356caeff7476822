import type { Stat } from '@grove/client';

/**
 * The file in an exported directory that holds the data of the directory's own znode. Znode names cannot contain characters beyond U+FFFF,
 * so this name never collides with a child and no name needs escaping. Older versions reject such a directory before they write anything.
 */
export const DATA_FILE = '\u{1F4C4}data';

/**
 * Maps a znode to a file or a directory using only its stat:
 * - A znode with data and no children is a file.
 * - A znode whose data was never set (empty, version 0) is a directory.
 * - A childless znode with empty data and a version above 0 is an empty file. `import` creates it with a create and a setData in one multi.
 * - A znode with both data and children is a directory whose data is stored in `DATA_FILE`.
 * As a result, `grove create /a` makes a directory, and a file stays a file after it is emptied.
 */
export function kindOf(stat: Stat): 'folder' | 'file' | 'both' {
  if (stat.numChildren > 0) return stat.dataLength > 0 ? 'both' : 'folder';
  return stat.dataLength > 0 || stat.version !== 0 ? 'file' : 'folder';
}
