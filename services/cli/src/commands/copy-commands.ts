import type { Command, Option } from 'commander';
import type { Context } from '../client/context';
import { usageError } from '../errors/cli-error';
import { DATA_FILE } from '../files/file-kind';
import { exportDirectory } from '../actions/export';
import { importDirectory } from '../actions/import';
import { exportToZooKeeper, importFromZooKeeper } from '../actions/mirror';
import type { MirrorCommandOptions } from '../actions/mirror';
import type { Environment, ToAction } from './declaration';
import { credentialsOption } from './global-options';

const zooKeeperHelp = `
Copying between ZooKeeper and Grove:
  The command copies the data, ACL and kind of each znode, then follows changes until Ctrl-C. If you omit the
  Grove path, it is the same as the path in the URL. If the URL lists several ZooKeeper servers, the command
  switches to another server when one fails.

  - Ephemeral znodes are not copied. The clients that own them must recreate them after migrating.
  - Versions, timestamps and zxids are not preserved.
  - New sequential znodes in the target continue the numbering of the source. To advance a parent's sequence
    number, the command creates and deletes temporary children whose names start with "passing-". Recursive
    watches receive events for these children.
  - Containers and TTL znodes that are copied from ZooKeeper become persistent znodes, because the ZooKeeper
    protocol does not identify them. Those that are copied from Grove keep their kind.
  - The /zookeeper subtree, which holds the quotas, is never copied. Set the quotas again in the target.
  - The first pass overwrites only the znodes that differ. After that, a znode is written only if it changes in
    the source.
  - Znodes that exist only in the target are kept unless you pass --delete. Deletions in the source during the
    run are copied.
  - ACL changes are not followed, because watches do not report them. To copy them, run the command again, for
    example with --once at the end of the migration.
  - Each znode is created with its own ACL, so you need credentials that satisfy those ACLs on both sides: --auth
    for Grove, and --from-auth or --to-auth for ZooKeeper.
  - Following changes in ZooKeeper requires version 3.6 or later. The connection to ZooKeeper supports auth
    schemes such as digest, but not TLS or SASL.`;

const importHelp = `
Importing a directory:
  - A file becomes a znode with the file's content, and a directory becomes a znode without data. An empty file
    becomes an empty znode with version 1, to distinguish it from a directory.
  - A file named ${DATA_FILE} holds the data of its directory. grove export writes this file for a znode that has
    both data and children. The file name is not a valid znode name, so it cannot conflict with a child.
  - Symbolic links are followed. Dangling and cyclic links are skipped with a note.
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
${zooKeeperHelp}`;

interface CopyOptions extends MirrorCommandOptions {
  readonly force?: boolean;
}

interface ImportOptions extends CopyOptions {
  readonly from?: string;
  readonly fromAuth: readonly string[];
}

interface ExportOptions extends CopyOptions {
  readonly to?: string;
  readonly toAuth: readonly string[];
}

export function addCopyCommands(program: Command, toAction: ToAction, environment: Environment): void {
  const zooKeeperAuth = (flags: string, variable: string): Option =>
    credentialsOption(flags, 'authenticate to ZooKeeper with digest:USER:PASSWORD', variable, environment);

  const importing = program
    .command('import [dir] [path]')
    .description('import a directory as znodes, or copy from a running ZooKeeper (--from)')
    .option('--force', 'import into a non-empty znode, overwriting data')
    .option(
      '--from <zookeeper://host:port,.../path>',
      'copy this ZooKeeper subtree to Grove and keep copying its changes (usage: import --from URL [path])',
    )
    .addOption(zooKeeperAuth('--from-auth <scheme:credential>', 'GROVE_FROM_AUTH'))
    .addHelpText('after', importHelp)
    .action(toAction(runImport));
  addMirrorOptions(importing, '--from');

  const exporting = program
    .command('export [path] [dir]')
    .description('export a subtree to a directory, or copy it to a running ZooKeeper (--to)')
    .option('--force', 'export into a non-empty directory, overwriting files')
    .option(
      '--to <zookeeper://host:port,.../path>',
      'copy a Grove subtree to this ZooKeeper path and keep copying its changes (usage: export --to URL [path])',
    )
    .addOption(zooKeeperAuth('--to-auth <scheme:credential>', 'GROVE_TO_AUTH'))
    .addHelpText('after', exportHelp)
    .action(toAction(runExport));
  addMirrorOptions(exporting, '--to');
}

function addMirrorOptions(command: Command, flag: string): void {
  command
    .option('--once', `with ${flag}: exit when the target is in sync, instead of following changes`)
    .option('--delete', `with ${flag}: also delete znodes that exist only in the target`)
    .option('-a, --acl <list>', `with ${flag}: give every copied znode this ACL instead of the ACL that it has in the source`);
}

async function runImport(context: Context, first: string | undefined, second: string | undefined, options: ImportOptions): Promise<void> {
  if (options.from !== undefined) {
    checkMirrorArguments(second, options);
    return importFromZooKeeper(context, options.from, first, options.fromAuth, options);
  }
  const syntax = 'import DIR PATH, or import --from zookeeper://HOST:PORT/PATH [PATH]';
  const [directory, path] = checkDirectoryArguments(first, second, options, syntax);
  return importDirectory(context, directory, path, options);
}

async function runExport(context: Context, first: string | undefined, second: string | undefined, options: ExportOptions): Promise<void> {
  if (options.to !== undefined) {
    checkMirrorArguments(second, options);
    return exportToZooKeeper(context, options.to, first, options.toAuth, options);
  }
  const syntax = 'export PATH DIR, or export --to zookeeper://HOST:PORT/PATH [PATH]';
  const [path, directory] = checkDirectoryArguments(first, second, options, syntax);
  return exportDirectory(context, path, directory, options);
}

function checkMirrorArguments(second: string | undefined, options: CopyOptions): void {
  if (second !== undefined) throw usageError('with --from or --to, specify at most one path, which is the path in Grove');
  if (options.force === true) throw usageError('--force applies only to directories; a ZooKeeper copy always overwrites differences');
}

function checkDirectoryArguments(
  first: string | undefined,
  second: string | undefined,
  options: CopyOptions,
  syntax: string,
): readonly [string, string] {
  if (first === undefined || second === undefined) throw usageError(`missing argument: ${syntax}`);
  if (options.once === true || options.delete === true || options.acl !== undefined) {
    throw usageError('--once, --delete and --acl require --from or --to');
  }
  return [first, second];
}
