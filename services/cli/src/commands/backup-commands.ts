import { Option } from 'commander';
import type { Command } from 'commander';
import { exportMoment, listPeriods, verifyObjects } from '../actions/backup-read';
import type { Environment, ToAction } from './declaration';

/** Declares `grove backup` and its subcommands. */

const backupHelp = `
URL is the replicas' --backup-url: a directory or s3://BUCKET/PREFIX. Each cluster, and each recovery of a cluster,
has its own timeline under that URL. To select one timeline, use the URL that grove backup list prints for it.

These commands need no running cluster. S3 credentials come from the standard AWS variables and files.
To recover a whole cluster, use grove-replica recover --from URL.`;

const exportHelp = `
The file has the format of grove snapshot save, and is not encrypted. --at takes a zxid, a date and time (local
unless it has a zone), or a duration before now. The command fails if that moment cannot be recovered.

Examples:
  grove backup export s3://backups/grove grove.backup --at 2026-03-01T14:30:00Z
  grove snapshot restore grove.backup /app`;

export function addBackupCommands(parent: Command, toAction: ToAction, environment: Environment): void {
  const backup = parent.command('backup').description('list, verify and export a continuous backup').addHelpText('after', backupHelp);
  const declare = (usage: string, description: string): Command =>
    backup
      .command(usage)
      .description(description)
      .option('--s3-endpoint <url>', 'URL of an S3-compatible server (default: GROVE_BACKUP_S3_ENDPOINT, AWS_ENDPOINT_URL or Amazon S3)')
      .option('--s3-region <region>', 'region of the bucket (default: GROVE_BACKUP_S3_REGION, AWS_REGION or us-east-1)');
  const identity = (): Option =>
    new Option('--identity <file>', 'age identity file for an encrypted backup; repeatable').argParser(
      (file, files: readonly string[] | undefined) => [...(files ?? []), file],
    );
  declare('list <url>', 'show the recoverable periods; exits with code 1 if an object is missing').action(
    toAction(listPeriods(environment), 'offline'),
  );
  declare('verify <url>', 'read and verify every object; exits with code 1 if one is missing or corrupted')
    .addOption(identity())
    .action(toAction(verifyObjects(environment), 'offline'));
  declare('export <url> <file>', 'write the state at a moment as a backup file, for grove snapshot restore')
    .option('--at <time|zxid>', 'the moment to export (default: the latest)')
    .option('--force', 'overwrite the file if it exists')
    .addOption(identity())
    .addHelpText('after', exportHelp)
    .action(toAction(exportMoment(environment), 'offline'));
}
