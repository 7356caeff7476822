import type { Command } from 'commander';
import { addSnapshotAliases } from './backup/backup-commands';
import { parseInteger, lazily } from './declaration';
import type { Handler, ToAction } from './declaration';

const getAcl = lazily(async () => (await import('./acl/acl.js')).getAcl);
const setAcl = lazily(async () => (await import('./acl/acl.js')).setAcl);
const removeQuota = lazily(async () => (await import('./quota/quota.js')).removeQuota);
const deleteAll = lazily(async () => (await import('./subtree/remove.js')).deleteAll);
const sessions = lazily(async () => (await import('./diagnosis/sessions.js')).sessions);
const countDescendants = lazily(async () => (await import('./znode/subtree.js')).countDescendants);
const listEphemerals = lazily(async () => (await import('./znode/subtree.js')).listEphemerals);
const deleteZnode = lazily(async () => (await import('./znode/znode.js')).deleteZnode);

/** Each entry has an alias, the command whose arguments and options it shares, and that command's handler. */
const ALIASES: readonly (readonly [string, string, Handler])[] = [
  ['getAcl', 'acl get', getAcl],
  ['setAcl', 'acl set', setAcl],
  ['getAllChildrenNumber', 'count', countDescendants],
  ['getEphemerals', 'ephemerals', listEphemerals],
  ['quota del', 'quota remove', removeQuota],
  ['session list', 'sessions', sessions],
];

/** Declares other names for commands, including every name of an earlier release. Help and completion do not list them. */
export function addAliasCommands(program: Command, toAction: ToAction): void {
  const find = (names: readonly string[]): Command =>
    names.reduce((parent, name) => {
      const found = parent.commands.find((each) => each.name() === name);
      if (found === undefined) throw new Error(`grove ${names.join(' ')} is not declared`);
      return found;
    }, program);
  for (const [name, targetName, handler] of ALIASES) {
    const words = name.split(' ');
    const target = find(targetName.split(' '));
    const alias = find(words.slice(0, -1))
      .command(words.at(-1) ?? '', { hidden: true })
      .description(`alias of "grove ${targetName}": ${target.description()}`)
      .action(toAction(handler));
    for (const argument of target.registeredArguments) alias.addArgument(argument);
    for (const option of target.options) alias.addOption(option);
  }
  addSnapshotAliases(program, toAction);
  // These two have their own handlers, because they take a single path and their JSON output differs from that of `rm`.
  program
    .command('delete <path>', { hidden: true })
    .description('earlier form of "grove rm": delete a znode that has no children')
    .option('-v, --version <number>', 'fail unless the znode has this version', parseInteger)
    .action(toAction(deleteZnode));
  program
    .command('deleteall <path>', { hidden: true })
    .description('earlier form of "grove rm -r": delete a znode and all its descendants')
    .action(toAction(deleteAll));
}
