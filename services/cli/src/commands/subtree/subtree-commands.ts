import type { Command } from 'commander';
import { UNDO_HINT_ZNODES_MIN } from '../../output/help-constants';
import { addRecursiveOption, ignoreDenialsOption, lazily, parseInteger, skipHiddenOption, type ToAction } from '../declaration';

const copy = lazily(async () => (await import('./copy.ts')).copy);
const move = lazily(async () => (await import('./copy.ts')).move);
const remove = lazily(async () => (await import('./remove.ts')).remove);

/** Declares `grove rm`, `cp` and `mv`. */

const removeHelp = `
With -r, a subtree of up to 10,000 znodes is deleted atomically. A larger subtree is deleted in several writes; if
the command is interrupted, run it again. The root, the subtrees under /zookeeper, and a subtree of which the access
policy can hide a part from you are refused.

A subtree that contains a live lock node is refused; stop the lock's clients first. If you name a lock node itself,
its owner's session is closed, as by grove session close. That takes about one session timeout, and needs the same
permission. With --break-locks, lock nodes are deleted at once, and a lock passes to the next waiter while its holder
may still be running.

After deleting ${UNDO_HINT_ZNODES_MIN} or more znodes of a subtree, the command prints the grove restore command that undoes this, if
the cluster records history.

If a path cannot be deleted, the command continues with the next path and exits with code 1.`;

const sharedHelp = `
DESTINATION is the new path. If it ends with /, the name of SOURCE is appended.

  - The source is read as of one zxid. If it changes in the meantime, that state is read from the history.
  - Data (including null data), ACLs, kinds and TTLs are preserved. A TTL starts again at the destination.
  - Versions, timestamps, zxids, quotas and the rules of the access policy are not preserved.
  - The command fails if the destination lacks a denial that protects the source. For cp, only reading counts.
  - A parent continues its numbering, unless it is an empty container.
  - If the ACL of a source znode denies reading, the command fails before its first write.
  - A znode whose ACL does not let you create its children has a temporary ACL until the command ends.
  - --force overwrites data, and keeps znodes that exist only in the destination. It refuses a znode whose kind
    or ACL differs from the source.`;

const copyHelp = `${sharedHelp}
  - Ephemeral znodes are skipped, with a note.
  - If the access policy can hide a part of the source from you, the command fails before its first write.
  - A copy that fits in one transaction appears atomically. A larger copy is written in batches; if it is
    interrupted, run it again with --force.

Examples:
  grove cp -r /app/config /app/config-backup
  grove cp /app/config/db /staging/       create /staging/db`;

const moveHelp = `${sharedHelp}
  - A subtree that contains an ephemeral znode, or a znode that the access policy hides from you, is refused.
  - A move that fits in one transaction (by default, about 5,000 znodes and 4 MiB) is atomic. It fails without
    any effect if the source changes in the meantime.
  - A larger subtree is copied first and then deleted. Znodes that change during the move stay in the source, and
    the command exits with code 1. To continue after that or after an interruption, run it again with --force.
  - If a znode is deleted from the source after it was copied, the command names the copy and exits with code 1.

Examples:
  grove mv /app/old-name /app/new-name
  grove mv /jobs/17 /archive/             move to /archive/17`;

export function addSubtreeCommands(program: Command, toAction: ToAction): void {
  addRecursiveOption(program.command('rm <path...>').description('delete znodes or subtrees'), 'also delete all descendants')
    .option('-f, --force', 'ignore paths that do not exist, unless they contain * or ?')
    .option('--break-locks', 'delete live lock nodes at once, although their holders may still be running')
    .option('-v, --version <number>', 'fail unless the znode has this version', parseInteger)
    .addHelpText('after', removeHelp)
    .action(toAction(remove));
  const transfer = (name: string, description: string): Command =>
    program
      .command(`${name} <source> <destination>`)
      .description(description)
      .option('-f, --force', 'overwrite an existing destination')
      .option('-p, --parents', 'create missing parents of the destination')
      .option('-a, --acl <list>', 'give every znode this ACL instead of the ACL that it has in the source')
      .option('--allow-partial', 'succeed even if a sequence counter cannot be copied')
      .option(...ignoreDenialsOption);
  addRecursiveOption(transfer('cp', 'copy a znode or a subtree'), 'also copy all descendants')
    .option(...skipHiddenOption)
    .addHelpText('after', copyHelp)
    .action(toAction(copy));
  transfer('mv', 'move or rename a znode and its descendants')
    .option('--ignore-quotas', 'move a subtree that has a quota, which stays behind')
    .addHelpText('after', moveHelp)
    .action(toAction(move));
}
