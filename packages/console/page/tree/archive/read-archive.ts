import { pathProblem } from '@grove/subtree';
import {
  DATA_FILE,
  METADATA_FILE,
  METADATA_SUFFIX,
  PATH_FILE_SUFFIX,
  isAlias,
  isPathFile,
  resolveAlias,
} from '@grove/subtree/export-layout';
import { parseMetadata, type Metadata, type ZnodeMetadata } from '@grove/subtree/export-metadata';
import { decodeTextFile, NOT_TEXT } from '@grove/platform/text-file';
import { sha256, toHex } from '../bytes';
import { compareNames } from '../natural-order';
import type { Notice } from '../transfer/notice';
import { checkLimits, parentRecordOf, type ZnodeRecord } from '../transfer/znode-record';
import { readZip, zipBytesMax, type ZipEntry } from './zip-entries';

export interface Archive {
  /** Parents precede their children. */
  readonly records: readonly ZnodeRecord[];
  readonly notices: readonly Notice[];
  /** For an export, the path that was exported. Otherwise `/`. */
  readonly source: string;
}

/** Files by location, such as `/a/b`. The content of a directory is null. */
type Files = ReadonlyMap<string, Uint8Array | null>;

/** The files that macOS and Windows add to directories. A znode can have such a name too, so the content must also match. */
const systemFiles: readonly (readonly [location: RegExp, content: RegExp])[] = [
  [/\/\.DS_Store$/, /^00000001427564/],
  [/\/\._[^/]*$/, /^00051607/],
  [/\/Thumbs\.db$/, /^d0cf11e0/],
  [/\/desktop\.ini$/, /^(fffe|(0d0a)?5b2e5368656c6c)/],
];
const signatureBytes = 16;
const pathLengthMax = 16_384;
/** The number of unexpected files that an error names. */
const namesListed = 3;

/**
 * Reads a zip file of a directory, by the rules of `grove import`, and applies the metadata if it is an export. If `unwraps`
 * is true and the file contains a single directory, that directory is the root. The directory of an export is always the root.
 */
export async function readArchive(file: File, unwraps: boolean): Promise<Archive> {
  checkLimits(file.name, 0, file.size > zipBytesMax ? Infinity : 0);
  const entries = readZip(new Uint8Array(await file.arrayBuffer()), file.name);
  const files = filesOf(entries.filter(({ isLink }) => !isLink));
  const { directory, metadata } = findContent(files);
  const root = unwraps || metadata !== null ? directory : '';
  const skipped: string[] = [];
  const contents = new Map<string, Uint8Array | null>();
  const metadataOf = (path: string): ZnodeMetadata | undefined => metadata?.znodes.get(path);
  for (const [location, content] of files) {
    if (location === `${root}/${METADATA_FILE}` || isPathFile(location.slice(location.lastIndexOf('/') + 1))) continue;
    const isInside = location.startsWith(`${root}/`);
    if (isSystemFile(location, content) && !(isInside && metadataOf(location.slice(root.length)) !== undefined)) {
      if (content !== null) skipped.push(location.slice(1));
    } else if (isInside) {
      const isDirectoryData = content !== null && location.endsWith(`/${DATA_FILE}`);
      const path = await pathOf(isDirectoryData ? parentRecordOf(location) : location, root, files);
      if (content !== null && (contents.get(path) ?? null) !== null)
        throw new Error(`Two files contain data for ${path}. Remove one of them.`);
      contents.set(path, content ?? contents.get(path) ?? null);
    }
  }
  if (contents.size === 0 && metadata === null) throw new Error(`${file.name} contains nothing to import.`);
  addParents(contents, file.name);
  const children = new Map<string, number>();
  for (const path of contents.keys()) if (path !== '') children.set(parentRecordOf(path), (children.get(parentRecordOf(path)) ?? 0) + 1);
  const records = [...contents.keys()]
    .sort(compareNames)
    .map((path) => recordOf(path, contents.get(path) ?? null, children.get(path) ?? 0, metadataOf(path)));
  const notices: Notice[] = [
    { text: 'Operating system files are skipped', paths: skipped },
    { text: 'Symbolic links are skipped', paths: entries.filter(({ isLink }) => isLink).map(({ name }) => name), isOmission: true },
    {
      text: 'Listed in the metadata, but missing from the directory',
      paths: [...(metadata?.znodes.keys() ?? [])].filter((path) => !contents.has(path)),
      isOmission: true,
    },
  ];
  return { records, notices, source: metadata === null ? '/' : (metadata.root ?? directory.slice(directory.lastIndexOf('/'))) };
}

function isSystemFile(location: string, content: Uint8Array | null): boolean {
  if (/^\/__MACOSX(\/|$)/.test(location)) return true;
  const signature = systemFiles.find(([name]) => name.test(location))?.[1];
  return signature?.test(toHex(content?.slice(0, signatureBytes) ?? new Uint8Array()).replace(/\s/g, '')) === true;
}

function recordOf(path: string, content: Uint8Array | null, children: number, metadata: ZnodeMetadata | undefined): ZnodeRecord {
  const isEmptyFile = content?.length === 0;
  if (metadata === undefined) return { path, data: content ?? undefined, isEmptyFile, children };
  const { noData, lifetime, acl, counter = 0 } = metadata;
  const data = content ?? new Uint8Array();
  return { path, data: noData && data.length === 0 ? null : data, isEmptyFile, children, lifetime, acl, ...(counter > 0 && { counter }) };
}

function filesOf(entries: readonly ZipEntry[]): Files {
  // Some Windows tools separate names with backslashes. Otherwise, a backslash is part of a name.
  const usesBackslashes = !entries.some(({ name }) => name.includes('/'));
  const files = new Map<string, Uint8Array | null>();
  for (const { name, content } of entries) {
    const slashed = `/${(usesBackslashes ? name.replaceAll('\\', '/') : name).replace(/^\.?\//, '')}`;
    const location = slashed.replace(/\/$/, '');
    if (/\/\.\.(\/|$)/.test(location)) throw new Error(`${name} is outside the directory of the zip file. Create it again without "..".`);
    if (location.length > pathLengthMax) throw new Error(`The path ${location.slice(1, 60)}… is too long. Shorten it.`);
    if (files.has(location)) throw new Error(`The zip file contains ${name} twice. Remove one of them.`);
    if (location !== '') files.set(location, slashed.endsWith('/') ? null : content);
  }
  return files;
}

/** Finds the directory that holds the content. An export that was extracted and zipped again may be wrapped in one more directory. */
function findContent(files: Files): { readonly directory: string; readonly metadata: Metadata | null } {
  const locations = [...files.keys()].filter((location) => !isSystemFile(location, files.get(location) ?? null));
  const childrenOf = (parent: string): string[] => [
    ...new Set(
      locations
        .filter((each) => each.startsWith(`${parent}/`))
        .map((each) => `${parent}/${each.slice(parent.length + 1).split('/', 1)[0] ?? ''}`),
    ),
  ];
  const isDirectory = (location: string): boolean => (files.get(location) ?? null) === null;
  const listOf = (found: readonly string[]): string => {
    const names = found.slice(0, namesListed).map((each) => each.slice(1) + (isDirectory(each) ? '/' : ''));
    return (names.join(', ') || 'nothing') + (found.length > namesListed ? ` and ${found.length - namesListed} more` : '');
  };
  const [only, second] = childrenOf('');
  const wrapper = only !== undefined && second === undefined && isDirectory(only) && !isAlias(only.slice(1)) ? only : '';
  const inner = files.get(`${wrapper}/${METADATA_FILE}`) ?? null;
  if (inner !== null) return { directory: wrapper, metadata: parseMetadata(textOfFile(inner, METADATA_FILE), METADATA_FILE) };
  const siblings = childrenOf(wrapper);
  const location = siblings.find((each) => each.endsWith(METADATA_SUFFIX) && !isDirectory(each));
  if (location === undefined) return { directory: wrapper, metadata: null };
  const directory = location.slice(0, -METADATA_SUFFIX.length);
  const name = location.slice(1);
  const others = siblings.filter((each) => each !== location && each !== directory);
  // Ignoring the metadata would drop the ACLs and import the password hashes in it as data.
  if (!siblings.includes(directory) || !isDirectory(directory)) {
    const found = siblings.filter((each) => each !== location);
    const [renamed, another] = found.filter(isDirectory);
    const remedy =
      renamed !== undefined && another === undefined
        ? `Rename ${name} to ${renamed.slice(1)}${METADATA_SUFFIX}, or rename the directory back.`
        : 'Add that directory, or give the metadata file the name of the exported directory.';
    throw new Error(`${name} describes the directory ${directory.slice(1)}/, but the zip file has ${listOf(found)} next to it. ${remedy}`);
  }
  if (others.length > 0) {
    throw new Error(
      `The zip file has ${listOf(others)} outside the exported directory ${directory.slice(1)}/. Remove ${others.length === 1 ? 'it, or move it' : 'them, or move them'} into that directory.`,
    );
  }
  return { directory, metadata: parseMetadata(textOfFile(files.get(location) ?? new Uint8Array(), name), name) };
}

/** Returns the record path of a location below `root`, with aliases resolved. */
async function pathOf(location: string, root: string, files: Files): Promise<string> {
  let path = '';
  let at = root;
  for (const name of location.slice(root.length).split('/').slice(1)) {
    at += `/${name}`;
    path += isAlias(name) ? await pathOfAlias(name, at + PATH_FILE_SUFFIX, files) : `/${name}`;
  }
  const problem = path === '' ? null : path.length > pathLengthMax ? 'it is too long' : pathProblem(path);
  if (problem !== null) throw new Error(`${location.slice(1)} is not a valid znode path: ${problem}. Rename it.`);
  return path;
}

async function pathOfAlias(alias: string, pathFile: string, files: Files): Promise<string> {
  const path = await resolveAlias(alias, textOfFile(files.get(pathFile) ?? new Uint8Array(), pathFile.slice(1)), sha256);
  if (path !== null) return path;
  throw new Error(`${pathFile.slice(1)} is missing or was modified, so the znode's name is unknown. Export the subtree again.`);
}

/** Adds the directories that have no entry of their own, including the root. The loop also visits the paths that it adds. */
function addParents(contents: Map<string, Uint8Array | null>, file: string): void {
  if (!contents.has('')) contents.set('', null);
  for (const path of contents.keys()) {
    if (path !== '' && !contents.has(parentRecordOf(path))) contents.set(parentRecordOf(path), null);
    checkLimits(file, contents.size, 0);
  }
}

function textOfFile(bytes: Uint8Array, name: string): string {
  const text = decodeTextFile(bytes);
  if (text === null) throw new Error(`${name} ${NOT_TEXT}.`);
  return text;
}
