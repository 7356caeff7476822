import type { Znode } from './znode';

/** The file names of an export. They contain a character that znode names cannot, so they never collide, and names need no escaping. */

declare class TextEncoder {
  encode(text: string): Uint8Array;
}

/** The file in a directory that holds the data of the directory's own znode. */
export const DATA_FILE = '\u{1F4C4}data';
/** The metadata that `grove export` writes into its directory. The dot hides it from wildcards. */
export const METADATA_FILE = '.\u{1F4C4}export.json';
/** The console writes the metadata next to the directory, under the directory's name with this suffix. */
export const METADATA_SUFFIX = '.grove.json';
/** The suffix of the file that holds the real path of a znode that is stored under an alias. */
export const PATH_FILE_SUFFIX = '.path';
const ALIAS_PREFIX = '\u{1F4C4}long-';
const NAME_BYTES_MAX = 255;
/** The most that a layout adds to a location of `bytesMax`: an alias, and a suffix or the data file. */
export const RESERVED_PATH_BYTES = 64;

/** Locations are relative to the exported directory, such as `/a/b`. The empty location is that directory. */
export interface Layout {
  /** Parents precede their children. */
  readonly directories: readonly string[];
  /** The path of the znode whose data each file holds. */
  readonly files: ReadonlyMap<string, string>;
  /** The content of each `.path` file. */
  readonly pathFiles: ReadonlyMap<string, string>;
}

/** Returns the SHA-256 hash of a text's UTF-8 bytes, in lowercase hexadecimal. */
export type Sha256 = (text: string) => string | Promise<string>;

export function isAlias(name: string): boolean {
  return name.startsWith(ALIAS_PREFIX) && /^[0-9a-f]{32}$/.test(name.slice(ALIAS_PREFIX.length));
}

export function isPathFile(name: string): boolean {
  return name.endsWith(PATH_FILE_SUFFIX) && isAlias(name.slice(0, -PATH_FILE_SUFFIX.length));
}

/** Returns the file name for a znode whose name or path is too long. `path` is relative to the directory that contains the file. */
async function aliasOf(path: string, sha256: Sha256): Promise<string> {
  return ALIAS_PREFIX + (await sha256(path)).slice(0, 32);
}

/** Returns the relative znode path for an alias, given the text of its `.path` file. Returns null if that text is not the original. */
export async function resolveAlias(alias: string, pathFileText: string, sha256: Sha256): Promise<string | null> {
  const path = pathFileText.replace(/[\r\n]+$/, '');
  return path.startsWith('/') && (await aliasOf(path, sha256)) === alias ? path : null;
}

/** Returns true if an export has a file for a znode. A leaf stays a file after it is emptied, and `grove create /a` gives a directory. */
export function hasExportedFile({ data, isEmptyFile, children }: Pick<Znode, 'data' | 'isEmptyFile' | 'children'>): boolean {
  return (data?.length ?? 0) > 0 || (isEmptyFile === true && children === 0);
}

/**
 * Assigns files and directories to znodes. `hasFile` has their relative paths, parents first. `needsAlias` selects further names that the
 * destination cannot store.
 */
export async function layOut(
  hasFile: ReadonlyMap<string, boolean>,
  bytesMax: number,
  sha256: Sha256,
  needsAlias: (name: string) => boolean = () => false,
): Promise<Layout> {
  const bytesOf = (text: string): number => new TextEncoder().encode(text).length;
  const parentOf = (path: string): string => path.slice(0, path.lastIndexOf('/'));
  const parents = new Set(['', ...[...hasFile.keys()].map(parentOf)]);
  const [directories, files, pathFiles] = [new Map<string, string>(), new Map<string, string>(), new Map<string, string>()];
  for (const [path, isFile] of hasFile) {
    const parent = directories.get(parentOf(path)) ?? '';
    const name = path.slice(path.lastIndexOf('/') + 1);
    let location = path === '' ? '' : `${parent}/${name}`;
    if (bytesOf(name) > NAME_BYTES_MAX || bytesOf(location) > bytesMax || needsAlias(name)) {
      // If the parent's location is too long already, the subtree continues at the top of the export.
      const [directory, relative] = bytesOf(parent) <= bytesMax ? [parent, `/${name}`] : ['', path];
      location = `${directory}/${await aliasOf(relative, sha256)}`;
      pathFiles.set(location + PATH_FILE_SUFFIX, `${relative}\n`);
    }
    if (parents.has(path) || !isFile) directories.set(path, location);
    if (isFile) files.set(parents.has(path) ? `${location}/${DATA_FILE}` : location, path);
  }
  return { directories: [...directories.values()], files, pathFiles };
}
