import { createHash } from 'node:crypto';
import { resolve } from 'node:path';

/**
 * Supports exporting znodes whose name or path is too long for the file system. Such a znode is written as `📄long-HASH`, and the sibling
 * file `📄long-HASH.path` holds the znode's path relative to that directory. These file names cannot collide with other znodes, because 📄
 * is not allowed in a znode name.
 */

const PREFIX = '\u{1F4C4}long-';
export const PATH_FILE_SUFFIX = '.path';
const ALIAS = new RegExp(`^${PREFIX}[0-9a-f]{32}$`, 'u');

const NAME_BYTES_MAX = 255;
const PATH_BYTES_MAX = process.platform === 'linux' ? 4095 : 1023;
/**
 * Number of bytes of path length that are reserved below every exported directory, so that the extra files that the export adds always fit.
 */
const RESERVED_BYTES = Buffer.byteLength(`/${aliasOf('')}${PATH_FILE_SUFFIX}`);

/**
 * Returns the file name that replaces a path that is too long. The hash in the name also lets import detect a truncated or edited .path
 * file.
 */
export function aliasOf(relativePath: string): string {
  return PREFIX + createHash('sha256').update(relativePath).digest('hex').slice(0, 32);
}

export function isAlias(name: string): boolean {
  return ALIAS.test(name);
}

/** Chooses the location of each exported znode. All paths are relative: '' or '/a/b'. */
export class ExportLayout {
  /**
   * The content of each `.path` file (a file that records the real path of a znode exported under an alias), keyed by the file's location.
   */
  readonly pathFiles = new Map<string, string>();
  private readonly locations = new Map([['', '']]);
  private readonly bytesMax: number;

  constructor(directory: string) {
    this.bytesMax = PATH_BYTES_MAX - RESERVED_BYTES - Buffer.byteLength(resolve(directory));
  }

  /** Assigns a location in the export to a znode and returns it. Must be called for a parent before its children. */
  place(znode: string): string {
    if (znode === '') return '';
    const cut = znode.lastIndexOf('/');
    const parent = this.locations.get(znode.slice(0, cut)) ?? '';
    const name = znode.slice(cut + 1);
    const fits = (location: string): boolean => Buffer.byteLength(location) <= this.bytesMax;
    let location = `${parent}/${name}`;
    if (Buffer.byteLength(name) > NAME_BYTES_MAX || !fits(location)) {
      // If even the alias would make the path too long, put the znode in the top-level directory of the export.
      const [directory, relativePath] = fits(`${parent}/${aliasOf('')}`) ? [parent, `/${name}`] : ['', znode];
      location = `${directory}/${aliasOf(relativePath)}`;
      this.pathFiles.set(location + PATH_FILE_SUFFIX, `${relativePath}\n`);
    }
    this.locations.set(znode, location);
    return location;
  }
}
