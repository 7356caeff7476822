import { join } from 'node:path';
import { DATA_FILE, METADATA_FILE } from '@grove/subtree/export-layout';
import type { Command } from 'commander';
import type { Context } from '../../client/context';
import { usageError } from '../../errors/cli-error';
import { homeDirectory } from '../../files/home-directory';
import type { DirectoryImportOptions } from './import';
import type { CopyCommandOptions } from './run-copy';
import { addZooKeeperOptions, zooKeeperOptionsOf, type Direction } from '../zookeeper-options';
import { lazily, skipHiddenOption, type Environment, type ToAction } from '../declaration';

const exportDirectory = lazily(async () => (await import('./export.ts')).exportDirectory);
const importDirectory = lazily(async () => (await import('./import.ts')).importDirectory);
const copyWithZooKeeper = lazily(async () => (await import('./run-copy.ts')).copyWithZooKeeper);

const readSecurity = lazily(async () => (await import('../../zookeeper/security.ts')).readSecurity);

const zooKeeperHelp = `
Copying between ZooKeeper and Grove:
  WARNING: The copy gets new versions, timestamps and zxids. This breaks fencing tokens, and conditional writes
  that use a stored version. To replace a ZooKeeper ensemble and keep them, use grove migrate.

  The command copies the data, ACL and kind of each znode, then follows changes until Ctrl-C. If you omit the
  Grove path, it is the same as the path in the URL. If the URL lists several ZooKeeper servers, the command
  switches to another server when one fails.

  - Ephemeral znodes are not copied. The clients that own them must recreate them after migrating.
  - The command prints "in sync" when it has caught up, and again whenever it has caught up with later changes.
  - New sequential znodes in the target continue the numbering of the source. In ZooKeeper, or without the admin
    permission, the command advances a parent's sequence number by creating and deleting temporary children whose
    names start with "passing-". Recursive watches receive events for these children.
  - Containers and TTL znodes that are copied from ZooKeeper become persistent znodes, because the ZooKeeper
    protocol does not identify them. Those that are copied from Grove keep their kind.
  - The /zookeeper subtree, which holds the quotas, is never copied. Set the quotas again in the target.
  - The first pass overwrites only the znodes that differ. After that, a znode is written only if it changes in
    the source, so other clients' writes to the target are preserved. After Ctrl-C, the command fails if
    copied znodes are missing or different in the target. Running it again overwrites them.
  - Znodes that exist only in the target are kept unless you pass --delete, which has the same limit as for a
    directory, with the target's leaves as values. Deletions in the source during the run are copied.
  - Watches do not report ACL changes, so these are copied by a final comparison after Ctrl-C.
  - If a znode's ACL would keep the command from writing, the ACL has an extra entry until the copy has finished.
    Only this copy can use the entry. Changing such a znode in a later run can require a superuser of the target.
  - Following changes in ZooKeeper requires version 3.6 or later.`;

const importHelp = `
Importing a directory:
  - A file becomes a znode with the file's content, and a directory becomes a znode without data. An empty file
    becomes an empty znode with version 1, to distinguish it from a directory.
  - A file named ${DATA_FILE} holds the data of its directory. grove export writes this file for a znode that has
    both data and children. The file name is not a valid znode name, so it cannot conflict with a child.
  - Version control directories, such as .git, and the files that git ignores are skipped, because they can contain
    credentials. If git ignores the directory itself, all its files are imported.
  - Symbolic links are followed, unless git ignores their target. Dangling links, cyclic links and special files
    are errors.
  - A mounted Kubernetes ConfigMap or Secret is imported as its keys.
  - --delete makes the subtree equal to the directory, but keeps ephemeral znodes, the znodes of ignored files, and
    their ancestors. It fails if it would delete more of the target's values (leaves, and znodes with data) than it
    keeps or renames, or a child of the cluster's root. --expect and --allow-bulk-delete accept such a plan.
  - --dry-run fails if a permission or a quota would stop the import.
  - All changes are one transaction if they fit in a multi. Otherwise, permissions and quotas are checked first,
    deletions come last, and repeating the command completes an interrupted import.
  - A new znode gets the ACL that the export has recorded for it. Otherwise, a renamed file keeps its ACL, and any
    other file gets that of its nearest exported directory. This also applies to a subdirectory of an export.
  - If a private file of an export is missing, a new file may be its edited copy. The import then fails, unless
    the new file gets the same ACL. Rename or delete the missing file's entry in ${METADATA_FILE}.
  - Existing znodes keep their kind, TTL and ACL. An import never writes into an ephemeral znode, or into a znode
    that everybody may read if it was private in the export.
  - The import fails before its first write if a name is not valid UTF-8 or contains a character that paths do
    not allow (control characters, private use characters, emoji).
  - The import survives replica failures, including the leader's, and creates each znode exactly once.
${zooKeeperHelp}`;

const exportHelp = `
Exporting to a directory:
  - A znode with data becomes a file. A znode without data becomes a directory, or an empty file if it has no
    children and its data has been set at least once.
  - A znode with both data and children becomes a directory, with the data in a file named ${DATA_FILE}, which
    grove import reads back. The file name is not a valid znode name, so it cannot conflict with a child.
  - A name or path that is too long for the file system is replaced by a hash. The original name is stored in an
    adjacent .path file, from which grove import restores it.
  - The subtree is read as of one zxid. If it changes in the meantime, that state is read from the history.
  - Only you can read the files. ${METADATA_FILE} records the ACLs, including their password hashes, and the files.
  - Exporting the same path into the same directory again updates those files, deletes the ones of deleted znodes,
    and keeps all others. It requires --force if it would discard an edit.
  - For any other directory, --force fails if it has files that the subtree lacks, other than version control data,
    because an import would add them. --allow-partial keeps them.
  - An export of / omits /zookeeper, which holds the cluster's own settings.
${zooKeeperHelp}`;

interface CopyOptions extends CopyCommandOptions {
  readonly force?: boolean;
}

interface ImportOptions extends CopyOptions, DirectoryImportOptions {
  readonly from?: string;
}

interface ExportOptions extends CopyOptions {
  readonly to?: string;
}

export function addCopyCommands(program: Command, toAction: ToAction, environment: Environment): void {
  const importing = program
    .command('import [dir] [path]')
    .description('import a directory as znodes, or copy from a running ZooKeeper (--from)')
    .option('--force', 'import into a non-empty znode, overwriting data')
    .option('--dry-run', 'print the changes as a diff, with a digest for --expect, and change nothing')
    .option('--no-diff', 'with --dry-run: print no values')
    .option('--expect <digest>', 'apply exactly the plan of a dry run, or fail if its files or znodes have changed; implies --force')
    .option('--allow-empty', 'import a directory that contains no files')
    .option('--include-vcs', 'also import version control directories, and the files that git ignores')
    .option(
      '--from <zookeeper://host:port,.../path>',
      'copy this ZooKeeper subtree to Grove and keep copying its changes (usage: import --from URL [path])',
    )
    .addHelpText('after', importHelp)
    .action(
      toAction((context: Context, first: string | undefined, second: string | undefined, options: ImportOptions) =>
        options.from === undefined
          ? runImport(context, first, second, options)
          : runCopy(context, { direction: 'from', url: options.from, environment }, first, second, options),
      ),
    );
  addZooKeeperOptions(importing, 'from', environment);
  addCopyOptions(importing, '--from', 'also delete znodes that exist only in the target; for a directory, implies --force');

  const exporting = program
    .command('export [path] [dir]')
    .description('export a subtree to a directory, or copy it to a running ZooKeeper (--to)')
    .option('--force', 'overwrite files that an earlier export did not write, or that were edited')
    .option(
      '--to <zookeeper://host:port,.../path>',
      'copy a Grove subtree to this ZooKeeper path and keep copying its changes (usage: export --to URL [path])',
    )
    .addHelpText('after', exportHelp)
    .action(
      toAction((context: Context, first: string | undefined, second: string | undefined, options: ExportOptions) =>
        options.to === undefined
          ? runExport(context, first, second, options)
          : runCopy(context, { direction: 'to', url: options.to, environment }, first, second, options),
      ),
    );
  addZooKeeperOptions(exporting, 'to', environment);
  addCopyOptions(exporting, '--to', 'with --to: also delete znodes that exist only in the target');
}

function addCopyOptions(command: Command, flag: string, deleteHelp: string): void {
  command
    .option('--once', `with ${flag}: exit when the target is in sync, instead of following changes`)
    .option('--delete', deleteHelp)
    .option('--allow-bulk-delete', 'with --delete: allow the target to lose more values than it keeps')
    .option('--allow-partial', 'exit with code 0 even if files or sequence counters cannot be copied, or the target has changed')
    .option(...skipHiddenOption)
    .option('-a, --acl <list>', `with ${flag}: give every copied znode this ACL instead of the ACL that it has in the source`);
}

async function runImport(context: Context, first: string | undefined, second: string | undefined, options: ImportOptions): Promise<void> {
  const syntax = 'import DIR PATH, or import --from zookeeper://HOST:PORT/PATH [PATH]';
  const [directory, path] = checkDirectoryArguments(first, second, options, syntax);
  return importDirectory(context, directory, path, options);
}

async function runExport(context: Context, first: string | undefined, second: string | undefined, options: ExportOptions): Promise<void> {
  const syntax = 'export PATH DIR, or export --to zookeeper://HOST:PORT/PATH [PATH]';
  const [path, directory] = checkDirectoryArguments(first, second, options, syntax);
  if (options.delete === true) throw usageError('--delete requires --to');
  return exportDirectory(context, path, directory, options);
}

async function runCopy(
  context: Context,
  { direction, url, environment }: { readonly direction: Direction; readonly url: string; readonly environment: Environment },
  path: string | undefined,
  second: string | undefined,
  options: CopyOptions & DirectoryImportOptions,
): Promise<void> {
  if (second !== undefined) throw usageError('with --from or --to, specify at most one path, which is the path in Grove');
  if (options.force === true) throw usageError('--force applies only to directories; a ZooKeeper copy always overwrites differences');
  if (options.dryRun === true || options.expect !== undefined || options.includeVcs === true || options.allowEmpty === true)
    throw usageError('--dry-run, --expect, --allow-empty and --include-vcs apply only to directories');
  const security = await readSecurity(`--${direction}`, zooKeeperOptionsOf(options, direction, environment));
  return copyWithZooKeeper(context, { url, security }, path, stateDirectoryOf(environment), options);
}

function stateDirectoryOf({ XDG_STATE_HOME: stateHome }: Environment): string {
  if (stateHome) return join(stateHome, 'grove');
  const home = homeDirectory();
  if (home === null)
    throw usageError('this user has no home directory for the state of the copy; set XDG_STATE_HOME to a writable directory');
  return join(home, '.local', 'state', 'grove');
}

function checkDirectoryArguments(
  first: string | undefined,
  second: string | undefined,
  options: CopyOptions,
  syntax: string,
): readonly [string, string] {
  if (first === undefined || second === undefined) throw usageError(`missing argument: ${syntax}`);
  if (options.once === true || options.acl !== undefined) throw usageError('--once and --acl require --from or --to');
  return [first, second];
}
