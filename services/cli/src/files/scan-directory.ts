import { createHash } from 'node:crypto';
import { lstat, readFile, readdir, realpath, stat } from 'node:fs/promises';
import { basename, dirname, join, relative, sep } from 'node:path';
import { grants, relativePath } from '@grove/subtree';
import {
  DATA_FILE,
  METADATA_FILE,
  METADATA_SUFFIX,
  PATH_FILE_SUFFIX,
  isAlias,
  isPathFile,
  resolveAlias,
} from '@grove/subtree/export-layout';
import { parseMetadata, type Metadata } from '@grove/subtree/export-metadata';
import { Right, forbiddenPathCharacter, parentOf, type Acl } from '@grove/wire';
import { CliError } from '../errors/cli-error';
import { GitIgnored } from './git-ignored';
import { textOfFile } from '../input/text-file';

/** A file or directory to import as a znode. */
export interface ScannedEntry {
  /** Path of the file or directory on disk. */
  readonly source: string;
  /** Znode path relative to the scanned directory, such as `/a/b`. Empty for the directory itself. */
  readonly path: string;
  readonly isDirectory: boolean;
  /** True for a `DATA_FILE`, which holds the data of its directory. `path` is then the directory's path. */
  readonly isDirectoryData?: true;
  /** File size at the time of the scan. */
  readonly byteLength: number;
}

/** A znode in the metadata of an export. */
interface Recorded {
  readonly metadataFile: string;
  /** The name of its entry in that file. */
  readonly name: string;
  readonly acl: readonly Acl[];
  readonly sha256: string | undefined;
}

export interface Scan {
  /** The files and directories to import. Each directory precedes its contents. */
  readonly entries: readonly ScannedEntry[];
  /** The entries that cannot be imported, as `FILE: REASON`, by relative znode path. */
  readonly unsupported: ReadonlyMap<string, string>;
  /** The version control data that was skipped, in the same form. */
  readonly versionControl: readonly string[];
  /** The entries that git ignores, like `unsupported`. */
  readonly ignored: ReadonlyMap<string, string>;
  /** The ACLs that the metadata of exports records, by relative znode path. */
  readonly acls: ReadonlyMap<string, readonly Acl[]>;
  /** The private znodes of exports whose files were deleted, or renamed and edited. */
  readonly missing: readonly Recorded[];
}

const VERSION_CONTROL = ['.git', '.hg', '.svn', '.bzr', '.jj', '.sl', '.pijul', '_darcs'];
/** Kubernetes points this link at the current version of a ConfigMap or Secret. Its siblings are only links and other versions. */
const CURRENT_VERSION_LINK = '..data';
const DANGLING_LINK_CODES = ['ENOENT', 'ENOTDIR', 'ELOOP'];

/** Returns the reason why a name is not a valid znode name, or null if it is valid. */
export function nameProblem(name: Buffer): string | null {
  const text = name.toString('utf8');
  if (!Buffer.from(text, 'utf8').equals(name)) return 'it is not valid UTF-8';
  const character = forbiddenPathCharacter(text);
  return character === null ? null : `it contains the character ${character}, which is not allowed in znode names`;
}

/**
 * Scans a directory recursively, following symbolic links. Skips cyclic and dangling links, sockets, pipes and devices. Throws on an
 * invalid znode name, so the import fails before its first write.
 */
export async function scanDirectory(directory: string, includesVersionControl = false): Promise<Scan> {
  const entries: ScannedEntry[] = [{ source: directory, path: '', isDirectory: true, byteLength: 0 }];
  const unsupported = new Map<string, string>();
  const versionControl: string[] = [];
  const ignored = new Map<string, string>();
  const records = new Map<string, Recorded>();
  const git = new GitIgnored();
  const root = await realpath(directory);
  const visit = async (source: string, path: string, above: readonly string[]): Promise<void> => {
    const names = await readdir(source, { encoding: 'buffer' });
    const link = join(source, CURRENT_VERSION_LINK);
    if (names.some((name) => name.toString() === CURRENT_VERSION_LINK) && (await lstat(link)).isSymbolicLink()) {
      const current = await realpath(link);
      if (!above.includes(current)) return visit(current, path, [...above, current]);
    }
    const location = above.at(-1) ?? root;
    if (!includesVersionControl) await git.enter(location, location === root);
    await readRecords(records, location, path, location === root);
    names.sort((a, b) => a.compare(b));
    for (const name of names) {
      const text = name.toString('utf8');
      const directoryData = text === DATA_FILE ? await fileAt(join(source, text)) : null;
      if (directoryData !== null) {
        entries.push({ source: join(source, text), path, isDirectory: false, isDirectoryData: true, byteLength: directoryData.size });
        continue;
      }
      if (text === METADATA_FILE || isPathFile(text)) continue;
      if (text.endsWith(METADATA_SUFFIX) && names.some((each) => each.toString() + METADATA_SUFFIX === text)) continue;
      const ignore = (): void =>
        void ignored.set(`${path}/${text}`, `${join(source, text)}: ignored by git; use --include-vcs to import it`);
      if (git.has(join(location, text))) {
        ignore();
        continue;
      }
      const problem = isAlias(text) ? null : nameProblem(name);
      if (problem !== null)
        throw new CliError(
          `${JSON.stringify(join(source, text))} is not a valid znode name: ${problem}. Nothing was imported; rename the file or directory first`,
        );
      const child = join(source, text);
      const childPath = path + (isAlias(text) ? await pathOfAlias(child, text) : `/${text}`);
      const skip = (reason: string): void => void unsupported.set(childPath, `${child}: ${reason}`);
      let found;
      try {
        found = await stat(child);
      } catch (error) {
        if (!DANGLING_LINK_CODES.includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
        skip('dangling symbolic link');
        continue;
      }
      const real = await realpath(child);
      const isLink = real !== join(location, text);
      if (!includesVersionControl && (await isVersionControl(text, real, root))) {
        versionControl.push(`${child}: version control data; use --include-vcs to import it`);
      } else if (!includesVersionControl && isLink && (await git.hasTarget(real, root))) {
        ignore();
      } else if (found.isFile()) {
        if (isLink && !records.has(childPath)) await readRecords(records, real, childPath, true);
        entries.push({ source: child, path: childPath, isDirectory: false, byteLength: found.size });
      } else if (found.isDirectory()) {
        if (above.includes(real)) {
          skip('symbolic link to a parent directory');
          continue;
        }
        entries.push({ source: child, path: childPath, isDirectory: true, byteLength: 0 });
        if (isLink && !records.has(childPath)) await readRecords(records, real, childPath, true);
        await visit(child, childPath, [...above, real]);
      } else {
        skip('not a regular file or directory');
      }
    }
  };
  await visit(directory, '', [root]);
  // Sort by depth, because a znode that was exported under a hashed name can be scanned before its parent.
  const depthOf = ({ path }: ScannedEntry): number => path.split('/').length;
  if (entries.some(({ source }) => isAlias(basename(source)))) entries.sort((one, other) => depthOf(one) - depthOf(other));
  return { entries, unsupported, versionControl, ignored, ...(await aclsOf(records, entries, [...ignored.keys(), ...unsupported.keys()])) };
}

/** Adds what an export has recorded for `location`, which is imported as `path`. With `searchesUp`, the export can begin in an ancestor. */
async function readRecords(records: Map<string, Recorded>, location: string, path: string, searchesUp: boolean): Promise<void> {
  for (let top = location, inner = ''; ; top = dirname(top)) {
    for (const metadataFile of [join(top, METADATA_FILE), top + METADATA_SUFFIX]) {
      const znodes = (await readMetadata(metadataFile))?.znodes;
      if (znodes === undefined) continue;
      // A directory that was added to the export gets the ACL of its nearest exported ancestor.
      let nearest = inner;
      while (nearest !== '' && !znodes.has(nearest)) nearest = parentOf(nearest).replace(/^\/$/, '');
      for (const [name, { acl, sha256 }] of znodes) {
        const below = name === nearest ? '' : relativePath(inner, name);
        if (below !== null && acl !== undefined) records.set(path + below, { metadataFile, name, acl, sha256 });
      }
      return;
    }
    if (!searchesUp || dirname(top) === top) return;
    const name = basename(top);
    if (name !== DATA_FILE) inner = (isAlias(name) ? await pathOfAlias(top, name) : `/${name}`) + inner;
  }
}

/** A new file with the content of a missing private one gets its ACL. */
async function aclsOf(
  records: ReadonlyMap<string, Recorded>,
  entries: readonly ScannedEntry[],
  skipped: readonly string[],
): Promise<Pick<Scan, 'acls' | 'missing'>> {
  const acls = new Map([...records].map(([path, { acl }]) => [path, acl]));
  const present = new Set(entries.map(({ path }) => path));
  const isMissing = (path: string): boolean => !present.has(path) && skipped.every((each) => relativePath(each, path) === null);
  const missing = new Set([...records].flatMap(([path, record]) => (isMissing(path) && !grants(record.acl, [], Right.read) ? record : [])));
  const byHash = new Map<string | undefined, Recorded[]>([...missing].map(({ sha256 }) => [sha256, []]));
  for (const record of missing) byHash.get(record.sha256)?.push(record);
  for (const { path, source, isDirectory } of missing.size === 0 ? [] : entries) {
    const originals = isDirectory || records.has(path) ? undefined : byHash.get(hashOf(await readFile(source)));
    const original = originals?.length === 1 ? originals[0] : originals?.shift();
    if (original === undefined) continue;
    acls.set(path, original.acl);
    missing.delete(original);
  }
  return { acls, missing: [...missing] };
}

/** Returns null if the file does not exist. */
export async function readMetadata(file: string): Promise<Metadata | null> {
  return (await fileAt(file)) === null ? null : parseMetadata(textOfFile(await readFile(file), file), file);
}

/** `real` is the entry's path without symbolic links, because a link can lead into such a directory. */
export async function isVersionControl(name: string, real: string, root: string): Promise<boolean> {
  if (name === 'CVS') return (await fileAt(join(real, 'Root'))) !== null;
  return [name, ...relative(root, real).split(sep)].some((each) => VERSION_CONTROL.includes(each));
}

/**
 * Returns the relative znode path of a file or directory that `grove export` wrote under an alias (a short hashed name that replaces a long
 * path).
 */
async function pathOfAlias(source: string, alias: string): Promise<string> {
  const file = source + PATH_FILE_SUFFIX;
  const path = (await fileAt(file)) === null ? null : await resolveAlias(alias, textOfFile(await readFile(file), file), hashOf);
  if (path !== null) return path;
  throw new CliError(`${file} is missing or was modified, so the znode's name is unknown. Nothing was imported; export the subtree again`);
}

/** Returns the size of the regular file at `path`, or null if there is no regular file at that path. */
async function fileAt(path: string): Promise<{ readonly size: number } | null> {
  const found = await stat(path).catch(() => null);
  return found?.isFile() === true ? found : null;
}

export function hashOf(data: Uint8Array | string): string {
  return createHash('sha256').update(data).digest('hex');
}
