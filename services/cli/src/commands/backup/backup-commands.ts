import type { Command } from 'commander';
import { durationIn } from '../../input/duration';
import { addRecursiveOption, ignoreDenialsOption, lazily, parsePositiveInteger, type ToAction } from '../declaration';

const drillBackup = lazily(async () => (await import('./backup-drill.ts')).drillBackup);
const inspectBackup = lazily(async () => (await import('./backup-inspect.ts')).inspectBackup);
const exportMoment = lazily(async () => (await import('./backup-read.ts')).exportMoment);
const listPeriods = lazily(async () => (await import('./backup-read.ts')).listPeriods);
const verifyBackup = lazily(async () => (await import('./backup-read.ts')).verifyBackup);
const saveBackup = lazily(async () => (await import('./backup-save.ts')).saveBackup);
const restoreBackup = lazily(async () => (await import('./backup-restore.ts')).restoreBackup);

/** Declares `grove backup` and its subcommands. */

const backupHelp = `
BACKUP is a backup file or the URL of a continuous backup. URL is the replicas' --backup-url: a directory or
s3://BUCKET/PREFIX. Each cluster, and each recovery of a cluster, has its own timeline under that URL. To select one
timeline, use the URL that grove backup list prints for it. S3 credentials come from the standard AWS variables and files.

Only save and restore need a running cluster. To recover a whole cluster, use grove-replica recover --from BACKUP.`;

const saveHelp = `
The backup contains all data, ACLs, password hashes and sessions. It is created with mode 0600; treat it as a
secret. Requires a superuser's certificate (--tls-cert) or credential (--auth, or GROVE_AUTH to keep the password
out of the process list).

The backup is a consistent snapshot that includes every write acknowledged before the command started. The
cluster keeps accepting writes during the backup. To keep load off the leader, the command tries followers first.
If a replica fails, the command tries the next one.

The file appears only after it is complete and synced to disk, so Ctrl-C or an error leaves nothing behind.
If FILE is a symbolic link, --force keeps the link and replaces the file that it points to.

If FILE is - or another name of standard output, the summary goes to standard error. Standard output, FIFOs and
character devices are written in place, so check the exit code: after a failure, the backup is incomplete.

With --dir, the file name contains the cluster name, time and zxid. With --keep N, the command then verifies the
N newest backups of this cluster and deletes the older ones. It never deletes other files, corrupted backups, or
backups that were taken before the cluster was recovered (grove-replica recover).

With --dir, the command also verifies the new file and then reports the success to the replicas. If they have
--scheduled-backup-max-age-hours and receive no report for that long, grove check fails and an alert fires.

Examples:
  grove backup save /backup/before-upgrade
  grove backup save - | ssh vault 'cat > grove.backup'
  grove backup save --dir /backup --keep 7         run daily from cron or deploy/kubernetes/backup.yaml`;

const inspectHelp = `
Without a path, shows when and from which cluster the backup was taken, and a summary of its contents. With a
path, shows that znode and the size of each child's subtree. The command loads and verifies the whole backup, and
does not need a running cluster.

Examples:
  grove backup inspect FILE
  grove backup inspect FILE /app                   check a subtree before restoring it
  grove backup inspect FILE /app/config --data > config.json`;

const restoreHelp = `
Recreates the subtree at PATH in the running cluster, at the same path or at TARGET, with its data, ACLs, znode
kinds and TTLs. Prints the plan before writing. Run the command as the superuser, or as an identity that has the
create permission in the restored ACLs.

  - If the target exists, the command fails unless you pass --missing-only or --force. Neither deletes anything.
    To resume an interrupted restore, use --missing-only.
  - Ephemeral znodes are skipped; the clients that own them must recreate them.
  - Versions, timestamps and zxids are not preserved.
  - Sequence numbers that were issued after the backup are unknown. A znode that was deleted since then therefore
    skips at least a million numbers, as in a recovery, unless you pass --keep-sequences or another TARGET.
    Advancing the counter of an existing znode can require the admin permission.

To restore the whole tree into a new cluster after all replicas lost their data, use
grove-replica recover --from FILE.

Examples:
  grove backup restore FILE /app --dry-run         print the plan only
  grove backup restore URL /app --at "yesterday 14:30"
  grove backup restore FILE /app /app-yesterday    restore to another path, for comparison`;

const exportHelp = `
The file has the format of grove backup save, and is not encrypted. If FILE is -, it goes to standard output. The
command fails if the moment cannot be recovered.

Example:
  grove backup export s3://backups/grove grove.backup --at 2026-03-01T14:30:00Z`;

const drillHelp = `
BACKUP can also be a directory of *.backup files. The command recovers the newest backup into a temporary replica
on this machine, compares its znodes with the backup, and writes to it. It then deletes the replica, also after
Ctrl-C. It changes neither the backup nor a running cluster.

The exit code is 1 if the newest backup cannot be recovered, is empty or is older than --max-age. If BACKUP has
backups of several clusters, select one with --cluster-id. An idle cluster renews the date of its continuous backup
every 30 s, so use a --max-age of at least 1m.

The drill needs memory for two copies of the tree, and space in TMPDIR for one. While it runs, the replica serves
the backup's data on a loopback port, under the backup's ACLs and access policy.

Examples:
  grove backup drill /backup
  grove backup drill s3://backups/grove --identity grove-backup.key --max-age 5m`;

export function addBackupCommands(parent: Command, toAction: ToAction): void {
  const backup = parent.command('backup').description('save, check and restore backups').addHelpText('after', backupHelp);
  addSaveCommand(backup, toAction);
  addStorageOptions(backup.command('list <url>'))
    .description('show the recoverable periods of a continuous backup; exits with code 1 if an object is missing')
    .action(toAction(listPeriods, 'offline'));
  addSourceCommands(backup, toAction);
  addMomentOptions(backup.command('export <url> <file>'))
    .description('write a moment of a continuous backup as a backup file')
    .option('--force', 'overwrite the file if it exists')
    .addHelpText('after', exportHelp)
    .action(toAction(exportMoment, 'offline'));
  addReadOptions(backup.command('drill <backup>'))
    .description('restore the newest backup into a scratch replica and verify it; exits with code 1 if it is too old')
    .option(
      '--max-age <duration>',
      'the greatest acceptable age (default: 25h for a backup file, 10m for a continuous backup)',
      (text) => durationIn({ unit: 's' })(text) * 1000,
    )
    .option('--allow-empty', 'accept a backup that has only the built-in znodes')
    .addHelpText('after', drillHelp)
    .action(toAction(drillBackup, 'offline'));
}

function addSaveCommand(parent: Command, toAction: ToAction): void {
  parent
    .command('save [file]')
    .description('save a backup file of the running cluster')
    .option('--force', 'overwrite the file if it exists')
    .option('--dir <dir>', 'save the backup in this directory, with a generated file name')
    .option('--keep <number>', 'with --dir: keep this many backups of the cluster and delete older ones', parsePositiveInteger)
    .addHelpText('after', saveHelp)
    .action(toAction(saveBackup));
}

function addSourceCommands(parent: Command, toAction: ToAction): void {
  const inspect = parent.command('inspect <backup> [path]').description('summarize a backup or show one of its znodes');
  addRecursiveOption(inspect, 'list the paths of all descendants').option('-d, --data', "print only the znode's data");
  addMomentOptions(inspect).addHelpText('after', inspectHelp).action(toAction(inspectBackup, 'offline'));
  addReadOptions(parent.command('verify <backup>'))
    .description('read a whole backup and verify its checksums; exits with code 1 if a part is missing or corrupted')
    .option('--allow-outdated', 'accept a state from a time when ZooKeeper was authoritative, which cannot be restored')
    .action(toAction(verifyBackup, 'offline'));
  const restore = parent
    .command('restore <backup> [path] [target]')
    .description('restore a subtree from a backup into the running cluster')
    .option('--dry-run', 'print the plan without changing anything')
    .option(...ignoreDenialsOption)
    .option('--keep-sequences', 'continue the sequence numbers of the backup, although later ones can then repeat')
    .option('--missing-only', 'create missing znodes and leave existing ones unchanged')
    .option('--force', 'create missing znodes and overwrite data and ACLs that differ');
  addMomentOptions(restore).addHelpText('after', restoreHelp).action(toAction(restoreBackup));
}

function addMomentOptions(command: Command): Command {
  const description = 'moment of a continuous backup: a zxid, or a time such as "yesterday 14:30" or "2h ago" (default: the latest)';
  return addReadOptions(command.option('--at <moment>', description));
}

function addReadOptions(command: Command): Command {
  const collect = (file: string, files: readonly string[] | undefined): readonly string[] => [...(files ?? []), file];
  return addStorageOptions(
    command.option('--identity <file>', 'age identity file for an encrypted continuous backup; repeatable', collect),
  );
}

function addStorageOptions(command: Command): Command {
  return command
    .option('--s3-endpoint <url>', 'URL of an S3-compatible server (default: GROVE_BACKUP_S3_ENDPOINT, AWS_ENDPOINT_URL or Amazon S3)')
    .option('--s3-region <region>', 'region of the bucket (default: GROVE_BACKUP_S3_REGION, AWS_REGION or us-east-1)');
}
