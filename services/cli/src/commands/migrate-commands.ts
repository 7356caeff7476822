import { InvalidArgumentError } from 'commander';
import type { Command } from 'commander';
import { durationIn } from '../input/duration';
import { ALLOWABLE_TOPICS } from '../migrate/check/assessment';
import { addClientPortOptions, withClientPort } from './client-port-options';
import { lazily } from './declaration';
import type { Environment, ToAction } from './declaration';

/** Declares `grove migrate` and its subcommands. They are loaded on demand, because they include the state machine. */

const DURATION_MS_MAX = 7 * 86_400_000;

const serversHelp = `
A server is [HOST:]PATH[,LOGDIR]. PATH is its zoo.cfg or its data directory, and LOGDIR is its dataLogDir. List every
server of the ensemble, or at least a majority of the voters. ZooKeeper's files are only read.

For HOST:PATH, Grove must be installed on that host. The --via command, with {} replaced by HOST, starts
"grove migrate serve" there.`;

const checkHelp = `${serversHelp}

Needs no cluster. Exits with code 1 if something blocks the migration.

Examples:
  grove migrate check --via 'ssh {}' zk{1,2,3}:/etc/zookeeper/conf/zoo.cfg
  grove migrate check --config zoo.cfg copy/zk1 copy/zk2 copy/zk3`;

const runHelp = `${serversHelp}

Requires a new, empty cluster and its superuser. The command imports ZooKeeper's state, follows its logs, and prints
"Ready to switch". After you type "switch", it runs --stop-command or waits for you to stop ZooKeeper. Grove accepts
writes only after the servers' ports refuse connections and their logs no longer change.

Exits with code 0 only after the switch. To resume an interrupted run, run the command again. With --json, each line
of the output is an event, such as "ready" or "finished".

Examples:
  grove migrate run --via 'ssh {}' zk{1,2,3}:/etc/zookeeper/conf/zoo.cfg --verify --stop-command ./stop-zookeeper.sh
  grove migrate run --offline --skip-port-check --drop-sessions copy/zk1 copy/zk2 copy/zk3`;

const verifyHelp = `${serversHelp}

Compares data, ACLs, kinds, TTLs, Stats, sequence counters and sessions. Requires the superuser. After the switch,
changes that Grove has made are counted separately, and the fields that they replaced cannot be verified. Before the
switch, or with --from, the command also compares through ZooKeeper's client port.`;

function addSourceOptions(command: Command): Command {
  return command
    .option('--via <command>', "shell command that reaches a HOST, such as 'ssh {}' or 'kubectl exec -i {} --'")
    .option('--remote-grove <command>', 'command that starts grove on a HOST', 'grove')
    .option('--config <file>', 'local zoo.cfg for servers that are named by their data directory');
}

function collectTopic(topic: string, before: readonly string[] | undefined): string[] {
  if (!ALLOWABLE_TOPICS.some((each) => each === topic)) throw new InvalidArgumentError(`Expected one of ${ALLOWABLE_TOPICS.join(', ')}.`);
  return [...(before ?? []), topic];
}

export function addMigrateCommands(parent: Command, toAction: ToAction, environment: Environment): void {
  const migrate = parent.command('migrate').description('replace a ZooKeeper ensemble, keeping its versions, zxids and sessions');
  const check = lazily(async () => (await import('../migrate/check-command.js')).checkMigration);
  const run = lazily(async () => (await import('../migrate/run-command.js')).runMigration);
  const verify = lazily(async () => (await import('../migrate/verify-command.js')).verifyMigration);
  const serve = lazily(async () => (await import('../migrate/serve-command.js')).serveMigration);

  addSourceOptions(migrate.command('check <servers...>'))
    .description("print the Grove settings that match ZooKeeper's, and list what will differ")
    .addHelpText('after', checkHelp)
    .action(toAction(check, 'offline'));
  addClientPortOptions(addSourceOptions(migrate.command('run <servers...>')), environment)
    .description("import ZooKeeper's state, follow it, and switch to Grove")
    .option('--verify', "compare the cluster with ZooKeeper's files and its client port before the switch")
    .option('--stop-command <command>', 'shell command that stops every ZooKeeper server and keeps it from restarting')
    .option('--switch-when-ready', 'run --stop-command without waiting for the line "switch" on standard input')
    .option('--stop-timeout <duration>', 'seconds to wait for ZooKeeper to stop', durationIn({ unit: 's', maxMs: DURATION_MS_MAX }), 120)
    .option('--skip-port-check', "do not require ZooKeeper's ports to refuse connections; requires --stop-command or --offline")
    .option(
      '--watch-restart <duration>',
      'seconds to check after the switch that ZooKeeper stays stopped; 0 also skips the wait for the sessions',
      durationIn({ unit: 's', allowsZero: true }),
      10,
    )
    .option('--offline', 'convert the files of a stopped ZooKeeper, and switch without asking')
    .option('--drop-sessions', 'with --offline: omit the sessions and their ephemeral znodes')
    .option('--force', 'accept files that may lack acknowledged writes, such as those of a minority of the servers')
    .option('--allow <topic>', `migrate despite a blocker: ${ALLOWABLE_TOPICS.join(', ')}; repeatable`, collectTopic)
    .addHelpText('after', runHelp)
    .action(toAction(withClientPort(run, environment)));
  addClientPortOptions(addSourceOptions(migrate.command('verify <servers...>')), environment)
    .description("compare ZooKeeper's files with the cluster; exits with code 1 if they differ")
    .option('--drop-sessions', 'expect no sessions or ephemeral znodes, as after migrate run --drop-sessions')
    .addHelpText('after', verifyHelp)
    .action(toAction(withClientPort(verify, environment)));
  migrate
    .command('serve')
    .description("serve a ZooKeeper server's files, read-only, on standard input and output; started by --via")
    .action(toAction(serve, 'offline'));
}
