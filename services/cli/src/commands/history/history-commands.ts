import { InvalidArgumentError, Option, type Command } from 'commander';
import { parseMoment, parseMomentOrNow } from '../../input/moment';
import {
  addRecursiveOption,
  ignoreDenialsOption,
  lazily,
  parseInteger,
  parsePositiveInteger,
  skipHiddenOption,
  type ToAction,
} from '../declaration';

const LOG_LIMIT = 20;
const LOG_LIMIT_MAX = 2 ** 31 - 1;

const momentHelp = `
A moment is one of:
  1234, 0x4d2                 a zxid: the state after that write
  2026-01-31T14:30:00         a local time; add Z or an offset such as +01:00 for another zone
  14:30, "yesterday 14:30"    a time today or yesterday; yesterday alone is the start of that day
  "10m ago", "1 week ago"     a duration before now, by this machine's clock`;

const logHelp = `${momentHelp}

Changes are listed newest first. The path need not exist any more. Changes to znodes that you may not read are
omitted, and the writer's identities are shown only if you had the admin permission on the znode. Binary data is
summarized; --json includes it.

Examples:
  grove log /app/config
  grove log -r /app --since "1h ago" --no-diff`;

const diffHelp = `${momentHelp}

Examples:
  grove diff /app --from "1h ago"
  grove diff /app/config --from 1200 --to 1234`;

const restoreHelp = `${momentHelp}

Recreates the znodes that were deleted since the moment, with their data, ACLs and sequence counters. The command
prints a plan first. At a terminal it asks for confirmation; in a script it continues.

  - To undo a write, pass the zxid before it.
  - If the moment is in the middle of a recursive deletion, such as one by a ZooKeeper client, the command offers the
    moment before that deletion. In a script, it restores the given moment, and the exit code is 1, unless you pass --exact.
  - A znode that was changed since the moment is kept, and the exit code is 1, unless you pass --overwrite or
    --missing-only.
  - A znode that changes after the plan was made is always kept, and the exit code is 1.
  - Ephemeral znodes are skipped. Versions, timestamps and zxids are not restored.
  - The restore consists of ordinary writes, and is not atomic. If it is interrupted, run it again with the same zxid.

Examples:
  grove restore /app --at "10m ago" --dry-run               print the plan only
  grove restore /app --at 1234                              recreate deleted znodes
  grove restore /app --at yesterday --to /app-old           copy the earlier state
  grove restore /app --at 1234 --overwrite --delete-newer   undo every change since then`;

const purgeHelp = `
Use this command after deleting a secret. It also removes deleted data from the replicas' logs and snapshots, but not
from backups. If the cluster has a superuser or an access policy, it requires a superuser.

The command waits for every replica that it can reach. It names the others and exits with code 1; they purge when
they catch up.`;

/** Returns the --at option of the commands that read znodes. */
export function atOption(): Option {
  return new Option('--at <moment>', 'read the state at a past zxid or time, such as 1234, 14:30, yesterday or "10m ago"').argParser(
    parseMoment,
  );
}

function parseLimit(text: string): number {
  const limit = parseInteger(text);
  if (limit < 0 || limit > LOG_LIMIT_MAX) throw new InvalidArgumentError(`Expected an integer from 0 to ${LOG_LIMIT_MAX}.`);
  return limit;
}

/** Declares --no-recursive for a command that is recursive by default. Like every other command, it accepts -r and -R. */
function addNoRecursiveOption(command: Command, description: string): Command {
  return command
    .addOption(new Option('-r, --recursive').hideHelp())
    .addOption(new Option('-R').hideHelp())
    .option('--no-recursive', description);
}

export function addHistoryCommands(program: Command, toAction: ToAction): void {
  const log = program.command('log <path>').description('list the past changes to a znode, with their time, writer and diff');
  addRecursiveOption(log, 'also list the changes to all descendants')
    .option('--since <moment>', 'list only the changes after this moment', parseMoment)
    .option('--until <moment>', 'list only the changes up to this moment', parseMomentOrNow)
    .option('--writer <writer>', 'list only the changes by this session ID or identity, such as digest:ann')
    .option('-n, --limit <number>', 'list at most this many changes; 0 lists all', parseLimit, LOG_LIMIT)
    .option('--no-diff', 'print one line per change, without data')
    .addHelpText('after', logHelp)
    .action(toAction(lazily(async () => (await import('./log.ts')).log)));

  const diff = program
    .command('diff <path>')
    .description('show how a subtree differs between two moments')
    .requiredOption('--from <moment>', 'the earlier moment', parseMoment)
    .option('--to <moment>', 'the later moment (default: now)', parseMomentOrNow)
    .option('--no-diff', 'print one line per znode, without data');
  addNoRecursiveOption(diff, 'compare only the znode, without its descendants')
    .addHelpText('after', diffHelp)
    .action(toAction(lazily(async () => (await import('./diff.ts')).diff)));

  const restore = program
    .command('restore <path>')
    .description('return a subtree to its state at a past moment')
    .requiredOption('--at <moment>', 'the moment to return to', parseMoment)
    .addOption(
      new Option('--until <zxid>', 'keep the znodes that were changed after this zxid').argParser(parsePositiveInteger).conflicts('to'),
    )
    .option('--to <path>', 'write the subtree to this path, and leave the original as it is')
    .option('--acl <acl>', 'with --to: use this ACL for every znode; required if the ACLs have digest entries')
    .option(...ignoreDenialsOption)
    .option(...skipHiddenOption)
    .option('--dry-run', 'print the plan without changing anything')
    .option('--overwrite', 'also restore the data and ACL of znodes that were changed since the moment')
    .option('--delete-newer', 'also delete znodes that were created since the moment')
    .option('--missing-only', 'keep znodes that were changed since the moment, and exit with code 0')
    .option('--exact', 'accept a moment in the middle of a recursive deletion')
    .option('-y, --yes', 'do not ask for confirmation');
  addNoRecursiveOption(restore, 'restore only the znode, without its descendants')
    .addHelpText('after', restoreHelp)
    .action(toAction(lazily(async () => (await import('./restore.ts')).restore)));

  const history = program.command('history').description('show or purge the history that the replicas retain');
  history
    .command('status')
    .description('show the period and the disk space that each replica retains')
    .action(toAction(lazily(async () => (await import('./retention.ts')).historyStatus)));
  history
    .command('purge')
    .description('irreversibly delete the history on every replica')
    .option('-y, --yes', 'do not ask for confirmation; required if there is no terminal')
    .addHelpText('after', purgeHelp)
    .action(toAction(lazily(async () => (await import('./retention.ts')).purgeHistory)));
}
