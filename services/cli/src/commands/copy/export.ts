import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { ErrorCode, GroveError } from '@grove/typescript';
import { readState, relativePath } from '@grove/subtree';
import { METADATA_FILE, hasExportedFile } from '@grove/subtree/export-layout';
import { POLICY_PATH } from '@grove/access-policy';
import { isMasked } from '@grove/wire/client/rights';
import { fullPath } from '../../client/chroot';
import type { Context } from '../../client/context';
import { requireVisibleSubtree } from '../../client/policy-restriction';
import { withCluster } from '../../client/subtree-cluster';
import { CliError, usageError } from '../../errors/cli-error';
import { readMetadata } from '../../files/scan-directory';
import { writeExport, type ExportedZnode } from '../../files/write-export';
import { checkPath } from '../../input/znode-path';
import { json } from '../../output/format';
import { plural } from '../../output/plural';
import { Progress } from '../../output/progress';

/** Writes a subtree as directories and files. The inverse of `importDirectory`. */
export async function exportDirectory(
  context: Context,
  path: string,
  directory: string,
  { force = false, skipHidden = false, allowPartial = false },
): Promise<void> {
  const root = fullPath(context, checkPath(path));
  const { terminal } = context;
  if (directory === '-') throw usageError('an export is a directory and cannot go to standard output; use `grove backup save -`');
  const isEmpty = await isEmptyDirectory(directory);
  const metadata = await readMetadata(join(directory, METADATA_FILE));
  const earlier = metadata?.root === root ? metadata.znodes : null;
  if (!isEmpty && earlier === null && !force)
    throw new CliError(`${directory} is not empty; choose another directory, or use --force to write into it`);
  const znodes = await readZnodes(context, path, skipHidden);
  if (znodes.length === 1 && znodes[0]?.file !== undefined)
    throw new CliError(
      `${path} is a single file (a znode without children) and cannot be exported as a directory; use \`grove get ${path} > FILE\` instead`,
    );
  const counts = await writeExport(directory, root, znodes, {
    earlier,
    force,
    keepsOtherFiles: isEmpty || earlier !== null || allowPartial,
  });
  terminal.progress('');
  if (znodes.some(({ acl }) => acl?.some(isMasked) === true))
    terminal.note(
      'grove: some ACLs have masked password hashes, so an import cannot create their znodes; export with the admin permission',
    );
  if (context.output === 'json') terminal.out(json({ path, folder: directory, ...counts }));
  else
    terminal.out(
      `exported ${plural(counts.files, 'file')} and ${plural(counts.folders, 'directory', 'directories')} (${plural(counts.bytes, 'byte')}) to ${directory}\n`,
    );
}

async function isEmptyDirectory(directory: string): Promise<boolean> {
  try {
    return (await readdir(directory)).length === 0;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return true;
    throw new CliError(`${directory} is not a writable directory; specify a new or empty directory that you can write to`);
  }
}

function readZnodes(context: Context, root: string, skipHidden: boolean): Promise<ExportedZnode[]> {
  return withCluster(context, async (cluster, client) => {
    // A sync fails if the cluster's state is not authoritative. A replica without a leader cannot sync.
    if (client.state !== 'CONNECTED_READ_ONLY') await client.sync();
    await requireVisibleSubtree(context, client, root, skipHidden);
    const znodes: ExportedZnode[] = [];
    const progress = new Progress(context.terminal, 'read');
    for await (const batch of readState(cluster, root, true)) {
      for (const { path, stat, data, acl } of batch) {
        // The access policy contains password hashes.
        if (fullPath(context, path) === POLICY_PATH) continue;
        if (stat === null) throw new GroveError(ErrorCode.NOAUTH, path);
        const hasFile = hasExportedFile({ data, isEmptyFile: stat.version !== 0 && path !== root, children: stat.numChildren });
        znodes.push({ path: relativePath(root, path) ?? '', acl, file: hasFile ? (data ?? new Uint8Array(0)) : undefined });
      }
      progress.advance(batch.length);
    }
    return znodes.sort((one, other) => (one.path < other.path ? -1 : 1));
  });
}
