import type { Command } from 'commander';
import { addRecursiveOption, parsePositiveInteger } from './declaration';
import type { ToAction } from './declaration';
import { inspectBackup, verifyBackup } from '../actions/snapshot-inspect';
import { restoreBackup } from '../actions/snapshot-restore';
import { saveBackup } from '../actions/snapshot-save';

/** Declares `grove snapshot` and its subcommands. */

const saveHelp = `
The backup contains all data, ACLs, password hashes and sessions. It is created with mode 0600; treat it as a
secret. Requires the superuser (--superuser-digest on the replicas): pass --auth digest:USER:PASSWORD, or set
GROVE_AUTH to keep the password out of the process list.

The backup is a consistent snapshot that includes every write acknowledged before the command started. The
cluster keeps accepting writes during the backup. To keep load off the leader, the command tries followers first.
If a replica fails, the command tries the next one.

The file appears only after it is complete and synced to disk, so Ctrl-C or an error leaves nothing behind.
If FILE is a symbolic link, --force keeps the link and replaces the file that it points to.

If FILE is -, the backup goes to standard output and the summary to standard error. Standard output, FIFOs and
character devices are written in place, so check the exit code: after a failure, the backup is incomplete.

With --dir, the file name contains the cluster name, time and zxid. With --keep N, the command then verifies the
N newest backups of this cluster and deletes the older ones. It never deletes other files, corrupted backups, or
backups that were taken before the cluster was recovered (grove-replica recover). Use separate directories for
clusters that have the same name.

Examples:
  grove snapshot save /backup/before-upgrade
  grove snapshot save - | ssh vault 'cat > grove.backup'
  grove snapshot save --dir /backup --keep 7       run daily from cron or deploy/kubernetes/backup.yaml`;

const inspectHelp = `
Without a path, shows when and from which cluster the backup was taken, and a summary of its contents. With a
path, shows that znode and the size of each child's subtree. The command loads and verifies the whole file, and
does not need a running cluster.

Examples:
  grove snapshot inspect FILE
  grove snapshot inspect FILE /app                 check a subtree before restoring it
  grove snapshot inspect FILE /app/config --data > config.json`;

const restoreHelp = `
Recreates the subtree at PATH in the running cluster, at the same path or at TARGET, with its data, ACLs, znode
kinds and TTLs. Prints the plan before writing. Run the command as the superuser, or as an identity that has the
create permission in the restored ACLs.

  - If the target exists, the command fails unless you pass --missing-only or --force. Neither deletes anything.
    To resume an interrupted restore, use --missing-only.
  - Ephemeral znodes are skipped; the clients that own them must recreate them.
  - Versions, timestamps and zxids are not preserved.
  - New sequential znodes continue the numbering of the backup, so sequence numbers are not reused. To advance a
    parent's sequence number, the command creates and deletes temporary children whose names start with
    "passing-". Watches receive events for these children.
  - With feature level 4 and the admin permission, a large increase takes a single write. Otherwise, an increase
    of a million takes about a minute, so the command skips a parent that has no sequential children in the backup
    and would need to advance by more than 10,000. It reports how many parents are skipped.

To restore the whole tree into a new cluster after all replicas lost their data, use
grove-replica recover --from FILE.

Examples:
  grove snapshot restore FILE /app --dry-run       print the plan only
  grove snapshot restore FILE /app
  grove snapshot restore FILE /app /app-yesterday  restore to another path, for comparison`;

export function addSnapshotCommands(parent: Command, toAction: ToAction): void {
  const snapshot = parent.command('snapshot').description('save, inspect, verify and restore backups');
  snapshot
    .command('save [file]')
    .description('save a backup of the running cluster')
    .option('--force', 'overwrite the file if it exists')
    .option('--dir <dir>', 'save the backup in this directory, with a generated file name')
    .option('--keep <number>', 'with --dir: keep this many backups of the cluster and delete older ones', parsePositiveInteger)
    .addHelpText('after', saveHelp)
    .action(toAction(saveBackup));
  const inspect = snapshot.command('inspect <file> [path]').description('summarize a backup or show one of its znodes');
  addRecursiveOption(inspect, 'list the paths of all descendants')
    .option('-d, --data', "print only the znode's data")
    .addHelpText('after', inspectHelp)
    .action(toAction(inspectBackup, 'offline'));
  snapshot
    .command('verify <file>')
    .description('verify the checksums of a backup and of the znodes in it; exits with code 1 if the backup is corrupted')
    .action(toAction(verifyBackup, 'offline'));
  snapshot
    .command('restore <file> [path] [target]')
    .description('restore a subtree from a backup into the running cluster')
    .option('--dry-run', 'print the plan without changing anything')
    .option('--missing-only', 'create missing znodes and leave existing ones unchanged')
    .option('--force', 'create missing znodes and overwrite data and ACLs that differ')
    .addHelpText('after', restoreHelp)
    .action(toAction(restoreBackup));
}
