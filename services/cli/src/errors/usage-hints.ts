/** Adds a remedy to Commander's usage errors, which name only the cause. */
import type { Command } from 'commander';

type Hints = readonly (readonly [pattern: RegExp, hint: string])[];

/** The commands of zkCli, etcdctl, consul and shells, matched against the lowercase name. */
const COMMAND_HINTS: Hints = [
  [/^(rmr|deleteall)$/, 'use `grove rm -r PATH`'],
  [/^(del|delete|remove|rmdir)$/, 'use `grove rm PATH`, with -r for a subtree'],
  [/^(ls2|list|dir|keys)$/, 'use `grove ls PATH`'],
  [/^(cat|read)$/, 'use `grove get PATH`'],
  [/^(mkdir|touch)$/, 'use `grove create -p PATH`'],
  [/^kv$/, 'omit kv, as in `grove put /key value`, `grove get /key` and `grove rm /key`'],
  [/^getacl$/, 'use `grove acl get PATH`'],
  [/^setacl$/, 'use `grove acl set PATH ACL`'],
  [/^getallchildrennumber$/, 'use `grove count PATH`'],
  [/^getephemerals$/, 'use `grove ephemerals`'],
  [/^snapshot$/, 'use `grove backup`'],
  [/^(set|list|del)quota$/, 'use `grove quota set`, `grove quota list` or `grove quota remove`'],
  [/^(addauth|login)$/, 'pass --auth digest:USER:PASSWORD or --auth password:USER:PASSWORD to each command, or set GROVE_AUTH'],
  [/^(addwatch|printwatches|removewatches)$/, 'use `grove watch PATH`'],
  [/^(endpoint|health|alarm|info|ruok|srvr|mntr)$/, 'use `grove check` for the health of the cluster, or `grove status` for its replicas'],
  [/^(members|config|reconfig|operator|join|leave)$/, 'use `grove member list`, `grove member add` or `grove member remove`'],
  [/^move-leader$/, 'use `grove leader transfer`'],
  [/^(user|role|auth)$/, 'users, roles and rules are managed with `grove access`'],
  [/^session list$/, 'use `grove sessions`'],
  [/^txn$/, 'use `grove multi FILE`'],
  [/^lease$/, 'Grove has no leases; use `grove create --ttl DURATION` or `grove create --ephemeral`'],
  [/^(compact|compaction|defrag)$/, 'Grove compacts its storage automatically'],
  [/^(cd|pwd)$/, 'this command exists only in `grove shell`'],
  [/^connect$/, 'pass --endpoints HOST:PORT to each command, or to `grove shell`'],
  [/^(server|serve|agent|run)$/, 'use `grove start` for a local cluster, or `grove-replica` for one replica'],
  [/^stop$/, 'press Ctrl-C in the terminal of `grove start`, or send SIGTERM to the process'],
];

/** Matched against the command's name and the option without its dashes, such as `get prefix`. */
const OPTION_HINTS: Hints = [
  [/^(lock|elect) /, 'put -- before the command to run, as in `grove lock /locks/job -- ls -l`'],
  [/^register /, 'put -- before the command to run, as in `grove register /services/web 10.0.0.5:80 -- ./server -v`'],
  [/ (servers?|endpoint|host|port|addr|address|http-addr|url|zookeeper)$/, 'use --endpoints HOST:PORT'],
  [/ (cacert|ca|ca-file|ca-cert)$/, 'use --tls-ca FILE'],
  [/ (cert|key|cert-file|key-file|client-cert|client-key)$/, 'use --tls-cert FILE and --tls-key FILE'],
  [/ (k|insecure.*|tls-skip-verify)$/, 'certificates are always verified; use --tls-ca FILE and, if needed, --tls-server-name NAME'],
  [/ (u|user|username|password)$/, 'use --auth password:USER:PASSWORD, or --auth digest:USER:PASSWORD'],
  [/ token$/, 'use --token-file FILE or --auth bearer:TOKEN'],
  [/ (o|write-out|format)$/, 'use --json or --output table'],
  [/ (dial|command)-timeout$/, 'use --timeout DURATION'],
  [/^(get|ls|stat) (w|watch)$/, 'use `grove watch PATH`'],
  [/^(get|ls) (prefix|recurse|recursive|r|R|keys|keys-only)$/, 'use `grove ls -R PATH`, or `grove tree --data PATH` to include the data'],
  [/^(rm|watch|cp) (prefix|recurse)$/, 'use -r for a subtree'],
  [/^(put|set) (e|ephemeral|s|sequential|t|ttl|lease)$/, 'only `grove create` makes ephemeral, sequential and TTL znodes'],
  [/^put (v|version|cas)$/, 'use `grove set PATH DATA --version N`'],
  [/^(put|set) (p|parents)$/, '`grove put` creates missing parents without an option'],
  [
    /^restore (data-dir|name|initial-.*)$/,
    'use `grove-replica recover` to create a data directory from a backup (see its --help); this command restores into a running cluster',
  ],
  [/^add peer-urls$/, 'use `grove member add N=HOST:PEERPORT`'],
  [/^grove (v|V)$/, 'use `grove --version`'],
];

const hintFor = (hints: Hints, text: string): string | undefined => hints.find(([pattern]) => pattern.test(text))?.[1];

/** Returns the name of a command, preceded by the names of its parent commands, such as `grove member add`. */
export function fullName(command: Command): string {
  return command.parent === null ? command.name() : `${fullName(command.parent)} ${command.name()}`;
}

/** Returns Commander's error `text` for `command` with a remedy. A known equivalent replaces Commander's guess from the spelling. */
export function withUsageHint(command: Command, text: string): string {
  const [cause = '', guess] = text.trimEnd().split('\n');
  const [, kind, word = ''] = /^error: unknown (command|option) '(.*)'$/.exec(cause) ?? [];
  const help = command.createHelp();
  const subcommands = help.visibleCommands(command).flatMap((each) => (each.name() === 'help' ? [] : [each.name()]));
  const listed = command.parent !== null && subcommands.length > 0 ? `the subcommands are ${subcommands.join(', ')}` : undefined;
  let hint: string | undefined;
  if (kind === 'command') hint = hintFor(COMMAND_HINTS, `${fullName(command)} ${word}`.replace(/^grove /, '').toLowerCase()) ?? listed;
  else if (kind === 'option') hint = optionHint(command, word, guess);
  else if (/^error: (too many arguments|missing required argument)/.test(cause)) hint = listed ?? argumentsHint(command, cause);
  return hint === undefined ? text : `${cause.replace(/\.$/, '')}; ${hint}\n`;
}

function optionHint(command: Command, option: string, guess: string | undefined): string | undefined {
  const name = option.replace(/^-+|=.*/gs, '');
  const known = hintFor(OPTION_HINTS, `${command.name()} ${name}`);
  const isRunner = ['lock', 'elect', 'register'].includes(command.name());
  if (known !== undefined) return isRunner && guess !== undefined ? `${known} ${guess}` : known;
  if (guess !== undefined || command.parent === null) return undefined;
  const flags = command
    .createHelp()
    .visibleOptions(command)
    .flatMap(({ long }) => (long === undefined || long === '--help' ? [] : [long]));
  const own = flags.length === 0 ? 'this command has only the global options' : `this command's options are ${flags.join(', ')}`;
  return takesData(command) ? `${own}; put -- before data that starts with a dash` : own;
}

function takesData(command: Command): boolean {
  return command.registeredArguments.at(-1)?.name() === 'data';
}

function argumentsHint(command: Command, cause: string): string {
  const usage = `usage: ${fullName(command)} ${command.usage()}`;
  if (!cause.includes('too many') || !takesData(command)) return usage;
  // zkCli accepts the version and the ACL as a third argument.
  const last = command.args.at(-1) ?? '';
  if (command.name() === 'set' && /^-?\d+$/.test(last)) return 'pass a version with --version, and quote data that contains spaces';
  if (command.name() !== 'set' && /:.*:[cdrwa]+$/.test(last)) return 'pass an ACL with --acl, and quote data that contains spaces';
  return `quote data that contains spaces; ${usage}`;
}
