import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ErrorCode, GroveError } from '@grove/client';
import type { GroveClient } from '@grove/client';
import { POLICY_PATH } from '@grove/wire';
import { inParallel } from '@grove/subtree';
import { fullPath, isReservedIn } from '../../client/chroot';
import { checkPath, withClient } from '../../client/context';
import type { Context } from '../../client/context';
import { requireVisibleSubtree } from '../../client/policy-restriction';
import { CliError, usageError } from '../../errors/cli-error';
import { DATA_FILE, kindOf } from '../../files/file-kind';
import { json } from '../../output/format';
import { ExportLayout } from '../../files/long-names';
import { surplusFiles } from '../../files/surplus-files';
import { pathList } from '../../output/path-lists';
import { plural } from '../../output/plural';
import { Progress } from '../../output/progress';
import { walkTree } from '../../client/walk-tree';

/** Number of files exported in parallel. */
const FILES_AT_A_TIME = 64;

/** Writes a subtree as directories and files. The inverse of `importDirectory`. */
export async function exportDirectory(
  context: Context,
  path: string,
  directory: string,
  options: { readonly force?: boolean; readonly skipHidden?: boolean; readonly allowPartial?: boolean },
): Promise<void> {
  checkPath(path);
  const { terminal } = context;
  if (directory === '-') throw usageError('an export is a directory and cannot go to standard output; use `grove backup save -`');
  await checkDirectory(directory, options.force === true);
  const counts = await withClient(context, async (client) => {
    // Sync first, because the replica may not have applied all acknowledged writes yet. Skip the sync in read-only mode, because a replica
    // without a leader cannot sync.
    if (client.state !== 'CONNECTED_READ_ONLY') await client.sync();
    const layout = new ExportLayout(directory);
    const { folders, files } = await plan(context, client, path, layout);
    await requireVisibleSubtree(context, client, path, options.skipHidden);
    await mkdir(directory, { recursive: true });
    const written = new Set([...files.map(({ file }) => file), ...layout.pathFiles.keys()]);
    const surplus = options.allowPartial === true ? [] : await surplusFiles(directory, new Set(folders), written);
    if (surplus.length > 0) {
      throw new CliError(
        `${directory} has files that are not in ${path}, which an import would add to it: ${pathList(surplus)}. Nothing was written. ` +
          'Delete them, or pass --allow-partial to keep them',
      );
    }
    for (const each of folders) await mkdir(join(directory, each), { recursive: true });
    await inParallel(layout.pathFiles, FILES_AT_A_TIME, ([file, content]) => writeFile(join(directory, file), content));
    const progress = new Progress(terminal, 'exported', { total: files.length });
    let bytes = 0;
    await inParallel(files, FILES_AT_A_TIME, async ({ file, znode }) => {
      const data = await dataOf(client, path === '/' ? znode || '/' : path + znode);
      if (data === null) return;
      await writeFile(join(directory, file), data);
      bytes += data.length;
      progress.advance();
    });
    return { files: progress.done, folders: folders.length, bytes };
  });
  terminal.progress('');
  if (context.output === 'json') terminal.out(json({ path, folder: directory, ...counts }));
  else
    terminal.out(
      `exported ${plural(counts.files, 'file')} and ${plural(counts.folders, 'directory', 'directories')} (${plural(counts.bytes, 'byte')}) to ${directory}\n`,
    );
}

async function checkDirectory(directory: string, isForced: boolean): Promise<void> {
  let names: string[];
  try {
    names = await readdir(directory);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return;
    throw new CliError(`${directory} is not a writable directory; specify a new or empty directory that you can write to`);
  }
  if (names.length > 0 && !isForced)
    throw new CliError(`${directory} is not empty; choose another directory, or use --force to write into it`);
}

/**
 * A znode that has data, and the file to write the data to. The znode path is relative to the exported subtree, and the file path is
 * relative to the output directory.
 */
interface ExportedFile {
  readonly znode: string;
  readonly file: string;
}

/**
 * Lists the directories and files to write for the subtree at `path`. Parent directories come first, and the empty path stands for the
 * output directory itself.
 */
async function plan(
  context: Context,
  client: GroveClient,
  path: string,
  layout: ExportLayout,
): Promise<{ folders: string[]; files: ExportedFile[] }> {
  const directories: string[] = [];
  const files: ExportedFile[] = [];
  await walkTree(client, path, ({ path: each, stat }) => {
    // Skip the access policy, which contains password hashes that do not belong in an export.
    if (fullPath(context, each) === POLICY_PATH && stat.numChildren === 0) return;
    // An import could not write these znodes back.
    if (isReservedIn(context, each) && !isReservedIn(context, path)) return;
    const below = each.slice(path === '/' ? 0 : path.length);
    const znode = below === '/' ? '' : below;
    const kind = znode === '' && stat.dataLength === 0 ? 'folder' : kindOf(stat);
    const location = layout.assignPath(znode);
    if (kind !== 'file') directories.push(location);
    if (kind === 'file') files.push({ znode, file: location });
    else if (kind === 'both') files.push({ znode, file: `${location}/${DATA_FILE}` });
  });
  if (files.some(({ file }) => file === ''))
    throw new CliError(
      `${path} is a single file (a znode without children) and cannot be exported as a directory; use \`grove get ${path} > FILE\` instead`,
    );
  directories.sort();
  return { folders: directories, files };
}

/** Returns the data of a znode, or null if the znode has been deleted since the subtree was listed. */
async function dataOf(client: GroveClient, path: string): Promise<Uint8Array | null> {
  try {
    return (await client.getData(path)).data;
  } catch (error) {
    if (error instanceof GroveError && error.code === ErrorCode.NONODE) return null;
    throw error;
  }
}
