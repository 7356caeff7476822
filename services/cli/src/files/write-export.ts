import { mkdir, readFile, rmdir, unlink, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { inParallel } from '@grove/subtree';
import { METADATA_FILE, RESERVED_PATH_BYTES, layOut } from '@grove/subtree/export-layout';
import { formatMetadata, type Metadata } from '@grove/subtree/export-metadata';
import type { Acl } from '@grove/wire';
import { CliError } from '../errors/cli-error';
import { pathList } from '../output/path-lists';
import { hashOf } from './scan-directory';
import { surplusFiles } from './surplus-files';

const FILES_AT_A_TIME = 64;
const PATH_BYTES_MAX = process.platform === 'linux' ? 4095 : 1023;

export interface ExportedZnode {
  /** Relative to the exported znode. */
  readonly path: string;
  readonly acl: readonly Acl[] | undefined;
  /** Undefined for a znode that is only a directory. */
  readonly file: Uint8Array | undefined;
}

interface ExportOptions {
  /** What an earlier export of the same path wrote into the directory. */
  readonly earlier: Metadata['znodes'] | null;
  readonly force: boolean;
  readonly keepsOtherFiles: boolean;
}

/** Writes znodes, parents first, as files that only their owner can read. It deletes only what the earlier export wrote. */
export async function writeExport(
  directory: string,
  root: string,
  znodes: readonly ExportedZnode[],
  { earlier, force, keepsOtherFiles }: ExportOptions,
): Promise<{ files: number; folders: number; bytes: number }> {
  const bytesMax = PATH_BYTES_MAX - RESERVED_PATH_BYTES - Buffer.byteLength(resolve(directory));
  const records = new Map(znodes.map((znode) => [znode.path, { ...znode, data: undefined, sha256: znode.file && hashOf(znode.file) }]));
  const hasFile = (all: Iterable<readonly [string, { readonly sha256?: string | undefined }]>): Map<string, boolean> =>
    new Map([...all].map(([path, { sha256 }]) => [path, sha256 !== undefined]));
  const [now, old] = [await layOut(hasFile(records), bytesMax, hashOf), await layOut(hasFile(earlier ?? []), bytesMax, hashOf)];
  const contents = new Map<string, Uint8Array | string>(now.pathFiles);
  for (const [location, path] of now.files) contents.set(location, records.get(path)?.file ?? '');
  const directories = new Set(now.directories);

  const others = keepsOtherFiles ? [] : await surplusFiles(directory, directories, new Set([...contents.keys(), `/${METADATA_FILE}`]));
  if (others.length > 0) {
    throw new CliError(
      `${directory} has files that are not in ${root}, which an import would add to it: ${pathList(others)}. Nothing was written. ` +
        'Delete them, or pass --allow-partial to keep them',
    );
  }
  const edited: string[] = [];
  await inParallel(
    force || earlier === null ? [] : new Set([...old.files.keys(), ...now.files.keys()]),
    FILES_AT_A_TIME,
    async (location) => {
      const hash = await readFile(join(directory, location)).then(hashOf, ignoring('ENOENT', 'EISDIR', 'ENOTDIR'));
      const known = [earlier?.get(old.files.get(location) ?? '/')?.sha256, records.get(now.files.get(location) ?? '/')?.sha256];
      if (hash !== undefined && !known.includes(hash)) edited.push(join(directory, location));
    },
  );
  if (edited.length > 0)
    throw new CliError(`files have changed since the last export: ${pathList(edited.sort())}. Nothing was written; --force discards them`);

  const stale = [...old.files.keys(), ...old.pathFiles.keys()].filter((location) => !contents.has(location));
  await inParallel(stale, FILES_AT_A_TIME, (location) => unlink(join(directory, location)).catch(ignoring('ENOENT', 'EISDIR', 'ENOTDIR')));
  for (const location of old.directories.filter((each) => !directories.has(each)).reverse())
    await rmdir(join(directory, location)).catch(ignoring('ENOENT', 'ENOTEMPTY', 'ENOTDIR'));
  for (const location of directories) await mkdir(join(directory, location), { recursive: true, mode: 0o700 });
  // The ACLs come first, so that an import of an interrupted export exposes nothing.
  await replaceFile(join(directory, METADATA_FILE), formatMetadata(root, [...records.values()]));
  await inParallel(contents, FILES_AT_A_TIME, ([location, content]) => replaceFile(join(directory, location), content));
  return { files: now.files.size, folders: directories.size, bytes: znodes.reduce((sum, { file }) => sum + (file?.length ?? 0), 0) };
}

/** An existing file would keep its mode, and a link would lead out of the directory. */
async function replaceFile(file: string, content: Uint8Array | string): Promise<void> {
  await unlink(file).catch(ignoring('ENOENT'));
  await writeFile(file, content, { flag: 'wx', mode: 0o600 });
}

function ignoring(...codes: readonly string[]): (error: unknown) => undefined {
  return (error) => {
    if (!codes.includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
  };
}
