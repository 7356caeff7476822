import type { Command } from 'commander';
import type { Context } from './context';
import { inspectBackup, verifyBackup } from './verbs/snapshot-inspect';
import { restoreBackup } from './verbs/snapshot-restore';
import { saveBackup } from './verbs/snapshot-save';

/** Declares `grove snapshot` and its subcommands. */

const saveForm = `
The file holds everything: data, access control lists, password hashes, sessions. Only its owner may read it (mode 0600); keep it like a secret. It
takes the superuser (--superuser-digest of the replicas; here --auth digest:USER:PASSWORD, or GROVE_AUTH, which ps does not show).
  A follower is asked first, so that the leader is not burdened; where one fails the next one is. Writes go on meanwhile, and the file has the
  state of one moment, with every write that was acknowledged before.
  The file appears under its name when it is whole and on the disk. Nothing is left behind by Ctrl-C or an error.
  FILE can be - for standard output; the summary then goes to standard error. Standard output, a FIFO or a character device is written in place,
  so check the exit code: after a failure it holds an incomplete backup. With --force, a symbolic link is kept and its target is replaced.
  With --dir the name has the cluster, the time and the zxid. --keep N then deletes this cluster's older backups, when N newer ones are proved to be whole.
  Other files stay, as do damaged backups and those from before a recovery. Clusters of the same name need folders of their own.
Examples:
  grove snapshot save /backup/before-upgrade
  grove snapshot save - | ssh vault 'cat > grove.backup'
  grove snapshot save --dir /backup --keep 7       every day, by cron or deploy/kubernetes/backup.yaml`;

const inspectForm = `
Without a path it tells when the backup was made, of which cluster, and what is in it; with a path it shows that znode and lists its children with all that
is below them. No cluster is needed. The file is read whole and loaded, which proves it.
Examples:
  grove snapshot inspect FILE
  grove snapshot inspect FILE /app                 before you restore it
  grove snapshot inspect FILE /app/config --data > config.json`;

const restoreForm = `
For a subtree that was deleted or spoilt. PATH is read from the file and made again in the running cluster, at the same place or at TARGET: data, access control
lists, containers, times to live. It says first what it will do.
  If the target exists, nothing is done, unless you choose: --missing-only makes what is not there; --force also overwrites data and lists that differ. Neither
  deletes anything. After an interruption, go on with --missing-only.
  Ephemeral znodes are left out: they belonged to sessions, and clients make them anew. Versions, times and zxids are new.
  Sequential names go on behind those of the backup. Counters are raised by children that one write makes and deletes; watches see them (passing-...). It takes
  about a minute for a million; that is spared where no sequential child is left, and said.
  Act as the superuser, or as somebody whom the restored lists let create children.
Examples:
  grove snapshot restore FILE /app --dry-run       only says what would be done
  grove snapshot restore FILE /app
  grove snapshot restore FILE /app /app-yesterday  beside the present one, to compare
The whole tree into a new cluster, after all replicas have lost their data: grove-replica recover --from FILE.`;

export function addSnapshotCommands(
  parent: Command,
  verb: (work: (context: Context, ...args: never[]) => Promise<unknown>) => (...args: unknown[]) => Promise<void>,
  positiveWholeNumber: (text: string) => number,
): void {
  const snapshot = parent.command('snapshot').description('save the whole cluster to a file, look into one, bring a subtree back');
  snapshot
    .command('save [file]')
    .description('save everything that the running cluster holds')
    .option('--force', 'replace the file if it exists')
    .option('--dir <folder>', 'save into this folder, under a name with cluster, time and zxid')
    .option('--keep <number>', 'with --dir: delete older backups of this cluster, but for so many', positiveWholeNumber)
    .addHelpText('after', saveForm)
    .action(verb(saveBackup));
  snapshot
    .command('inspect <file> [path]')
    .description('tell what is in a backup, or show one of its znodes')
    .option('-R, --recursive', 'list the paths of all below it')
    .option('-d, --data', "print the znode's data alone")
    .addHelpText('after', inspectForm)
    .action(verb(inspectBackup));
  snapshot
    .command('verify <file>')
    .description('prove every checksum of a backup, load its state and compare the digest; exit code 1 if it is not whole')
    .action(verb(verifyBackup));
  snapshot
    .command('restore <file> [path] [target]')
    .description('bring a subtree of a backup into the running cluster')
    .option('--dry-run', 'only say what would be done')
    .option('--missing-only', 'the target may exist: make what is missing, and leave the rest as it is')
    .option('--force', 'the target may exist: overwrite also what differs')
    .addHelpText('after', restoreForm)
    .action(verb(restoreBackup));
}
