import { existsSync } from 'node:fs';
import type { Command } from 'commander';
import type { Context } from '../../client/context';
import { durationIn } from '../../input/duration';
import { aclHelp } from '../acl/acl-commands';
import { rawArgumentsOf } from '../child-command';
import { addRecursiveOption, lazily, parseInteger, parsePositiveInteger, type ToAction } from '../declaration';
import { atOption } from '../history/history-commands';
import { addSubtreeCommands } from '../subtree/subtree-commands';
import { addWatchCommand } from '../watch/watch-command';

const list = lazily(async () => (await import('./list.ts')).list);
const multi = lazily(async () => (await import('./multi.ts')).multi);
const countDescendants = lazily(async () => (await import('./subtree.ts')).countDescendants);
const listEphemerals = lazily(async () => (await import('./subtree.ts')).listEphemerals);
const tree = lazily(async () => (await import('./tree.ts')).tree);
const create = lazily(async () => (await import('./znode.ts')).create);
const exists = lazily(async () => (await import('./znode.ts')).exists);
const get = lazily(async () => (await import('./znode.ts')).get);
const put = lazily(async () => (await import('./znode.ts')).put);
const set = lazily(async () => (await import('./znode.ts')).set);
const stat = lazily(async () => (await import('./znode.ts')).stat);
const sync = lazily(async () => (await import('./znode.ts')).sync);

const TTL_MS_MAX = 2 ** 40 - 1;

const listHelp = `
Children are sorted by name. With -l, a listing that is too large for one response is instead printed as it
arrives, with the newest children first.`;

const treeHelp = `
Children are sorted by name, and control characters are escaped. With --json, the output is one object with nested
"children" arrays, and --data includes the complete data. If a znode is unreadable, the command marks it, prints
the rest and exits with code 1.`;

const putHelp = `
Missing parents are created as empty persistent znodes. An existing znode keeps its kind and its ACL.

Examples:
  grove put /app/config/port 8080
  grove put /app/config/tls --file cert.pem
  date | grove put /app/deployed -`;

const ephemeralsHelp = `
Unlike ZooKeeper's getEphemerals, this command lists the ephemeral znodes of all sessions, because each grove
command opens a new session that does not own any znodes.`;

const multiHelp = `
The file contains a JSON array of operations:
  [{"op": "create", "path": "/a", "data": "text"}, {"op": "check", "path": "/b", "version": 3}]

"op" and "path" are required, and so is the "data" of a set. The operations and their further fields are:
  create            data, sequential, acl (a string), parents, and one of ephemeral, container or ttlMs
  set               data, version
  delete            version, subtree
  check             version; without it, checks that the znode exists
  checkNotExists    checks that the znode does not exist
  get, ls, exists   read the znode, including the effects of earlier operations

Ephemeral znodes can be created only in grove shell, because they would end with this command's session.

Add "encoding": "base64" for binary data. Any other field is rejected, except for annotations ("comment",
"description", "id", "x-...") and values that have no effect ("version": -1, false, null).`;

export function addZnodeReadCommands(program: Command, toAction: ToAction): void {
  const add = (name: string, description: string): Command => program.command(name).description(description);
  addRecursiveOption(add('ls [path]', "list a znode's children (default: /)"), 'list the paths of all descendants', '-R')
    .option('-l, --long', 'show the version, size, number of children, kind, owning session and modification time')
    .option('-s, --stat', "also print the znode's metadata")
    .addOption(atOption())
    .addHelpText('after', listHelp)
    .action(toAction(list));
  add('tree [path]', 'print a subtree as a tree (default: /)')
    .option('-L, --depth <number>', 'show at most this many levels below the path', parsePositiveInteger)
    .option('-d, --data', "show the beginning of each znode's data")
    .addOption(atOption())
    .addHelpText('after', treeHelp)
    .action(toAction(tree));
  add('get <path>', "print a znode's data")
    .option('-s, --stat', "also print the znode's metadata")
    .addOption(atOption())
    .action(toAction(get));
  add('stat <path>', "print a znode's metadata: zxids, timestamps, versions and sizes").addOption(atOption()).action(toAction(stat));
  add('exists <path>', 'check whether a znode exists; prints true (exit code 0) or false (exit code 1)').action(toAction(exists));
  addWatchCommand(program, toAction);
  add('count <path>', "count a znode's descendants").action(toAction(countDescendants));
  add('ephemerals [path]', 'list the ephemeral znodes in a subtree, with their sessions')
    .option('--session <id>', 'list only the znodes of this session', parseInteger)
    .addHelpText('after', ephemeralsHelp)
    .action(toAction(listEphemerals));
  add('sync [path]', "wait until the replica has applied all acknowledged writes, and print the replica's zxid").action(
    toAction(async (context: Context, path: string | undefined) => sync(context, path ?? '/')),
  );
}

/** consul and curl read the data `@FILE` from the file. */
export function refuseFileReference(command: Command): void {
  const file = /^@(.+)/.exec(command.args[1] ?? '')?.[1];
  if (file !== undefined && existsSync(file) && !rawArgumentsOf(command).includes('--'))
    command.error(`error: @${file} names a file; use --file ${file} to store its content, or put -- before the data to store this text`);
}

export function addZnodeWriteCommands(program: Command, toAction: ToAction, isInShell: boolean): void {
  const add = (name: string, description: string): Command =>
    program.command(name).description(description).hook('preAction', refuseFileReference);
  add('put <path> [data]', `create a znode or replace its data; "-" reads the data from stdin`)
    .option('-f, --file <file>', 'read the data from a file')
    .option('-a, --acl <list>', 'ACL of the znodes that are created (default: world:anyone:cdrwa); fail if the znode has another ACL')
    .addHelpText('after', putHelp)
    .action(toAction(put));
  const createCommand = add('create <path> [data]', 'create a znode and print its path; "-" reads the data from stdin')
    .option(
      '-e, --ephemeral',
      'create an ephemeral znode, and keep its session open until Ctrl-C or, in grove shell, until the shell exits',
    )
    .option('-s, --sequential', 'append a 10-digit sequence number to the name')
    .option(
      '-c, --container',
      'create a container znode, which the cluster deletes automatically some time after its last child is deleted',
    )
    .option(
      isInShell ? '--ttl <duration>' : '-t, --ttl <duration>',
      'create a TTL znode, which is deleted if it has no children and is not modified for this long, such as 30s or 1h30m',
      durationIn({ unit: 'ms', maxMs: TTL_MS_MAX, requiresUnit: true }),
    )
    .option('-a, --acl <list>', 'ACL of the new znode (default: world:anyone:cdrwa)')
    .option('-p, --parents', 'create missing parents')
    .option('-f, --file <file>', 'read the data from a file')
    .addHelpText('after', aclHelp)
    .action(toAction(create));
  if (isInShell)
    createCommand.option(
      '-t <duration>',
      'like --ttl, but a bare number is milliseconds, as in zkCli',
      durationIn({ unit: 'ms', maxMs: TTL_MS_MAX }),
    );
  add('set <path> [data]', `replace a znode's data; "-" reads the data from stdin`)
    .option('-v, --version <number>', 'fail unless the znode has this version', parseInteger)
    .option('-f, --file <file>', 'read the data from a file')
    .action(toAction(set));
  addSubtreeCommands(program, toAction);
  add('multi <file>', 'run the operations in a JSON file as one atomic transaction; "-" reads the file from stdin')
    .addHelpText('after', multiHelp)
    .action(toAction(multi));
}
