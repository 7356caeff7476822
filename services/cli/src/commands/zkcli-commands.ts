import type { Command } from 'commander';
import type { Context } from '../client/context';
import { lazily, parseInteger, type Handler, type ToAction } from './declaration';
import type { RemoveOptions } from './subtree/remove';

const remove = lazily(async () => (await import('./subtree/remove.ts')).remove);

/** Each entry has zkCli's name, the command whose arguments and options it shares, and that command's handler. */
const EQUIVALENTS: readonly (readonly [string, string, Handler])[] = [
  ['getAcl', 'acl get', lazily(async () => (await import('./acl/acl.ts')).getAcl)],
  ['setAcl', 'acl set', lazily(async () => (await import('./acl/acl.ts')).setAcl)],
  ['getAllChildrenNumber', 'count', lazily(async () => (await import('./znode/subtree.ts')).countDescendants)],
  ['getEphemerals', 'ephemerals', lazily(async () => (await import('./znode/subtree.ts')).listEphemerals)],
];

/** Declares zkCli's names for commands, which only `grove shell` accepts. Completion does not offer them. */
export function addZkCliCommands(program: Command, toAction: ToAction): void {
  for (const [name, targetName, handler] of EQUIVALENTS) {
    const target = targetName
      .split(' ')
      .reduce<Command | undefined>((parent, word) => parent?.commands.find((each) => each.name() === word), program);
    if (target === undefined) throw new Error(`grove ${targetName} is not declared`);
    const command = program.command(name, { hidden: true }).description(target.description()).action(toAction(handler));
    for (const argument of target.registeredArguments) command.addArgument(argument);
    for (const option of target.options) command.addOption(option);
  }
  program
    .command('delete <path>', { hidden: true })
    .description('delete a znode that has no children')
    .option('-v, --version <number>', 'fail unless the znode has this version', parseInteger)
    .action(toAction((context: Context, path: string, options: RemoveOptions) => remove(context, [path], options)));
  program
    .command('deleteall <path>', { hidden: true })
    .description('delete a znode and all its descendants')
    .action(toAction((context: Context, path: string) => remove(context, [path], { recursive: true })));
}
