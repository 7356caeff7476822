import { InvalidArgumentError, type Command } from 'commander';
import { ALLOWABLE_BACK_TOPICS, ALLOWABLE_TOPICS } from '@grove/migration/migrate/topics';
import { durationIn } from '../../input/duration';
import { addClientPortOptions, withClientPort } from './client-port-options';
import { lazily, type Environment, type ToAction } from '../declaration';

/** Declares `grove migrate` and its subcommands. They are loaded on demand, because they include the state machine. */

const DURATION_MS_MAX = 7 * 86_400_000;

const serversHelp = `
A server is [HOST:]PATH[,LOGDIR]. PATH is its zoo.cfg or its data directory, and LOGDIR is its dataLogDir. List every
server of the ensemble.

For HOST:PATH, Grove must be installed on that host. The --via command, with {} replaced by HOST, starts
"grove migrate serve" there.`;

const checkHelp = `${serversHelp}

Needs no cluster. Exits with code 1 if something blocks the migration.

Examples:
  grove migrate check --via 'ssh {}' zk{1,2,3}:/etc/zookeeper/conf/zoo.cfg
  grove migrate check --config zoo.cfg copy/zk1 copy/zk2 copy/zk3`;

const runHelp = `${serversHelp}

Requires a new, empty cluster and its superuser. The command imports ZooKeeper's state, follows its logs, and prints
"Ready to switch". After you type "switch", it fences ZooKeeper, and runs --stop-command or waits for you to stop it.
Grove accepts writes only after the servers' ports refuse connections and their logs no longer change.

Requires --fence or --allow unfenced, except for copies of the files (--offline with --skip-port-check).

Exits with code 0 only after the switch. To resume an interrupted run, run the command again. With --json, each line
of the output is an event, such as "ready" or "finished".

Examples:
  grove migrate run --via 'ssh {}' zk{1,2,3}:/etc/zookeeper/conf/zoo.cfg --verify --fence --stop-command ./stop-zookeeper.sh
  grove migrate run --offline --skip-port-check --drop-sessions copy/zk1 copy/zk2 copy/zk3`;

const rehearseHelp = `${serversHelp}

Takes the options of "grove migrate run --verify", and does everything except the switch: ZooKeeper is neither changed
nor stopped. It prints every blocker and the expected pause, and follows ZooKeeper until Ctrl-C. Meanwhile, clients can
log in and read on the replicas' --zookeeper-rehearsal-port. Exits with code 1 if something blocks the switch.`;

const backHelp = `${serversHelp}

Requires the superuser, and write access to ZooKeeper's directories. The command lists what ZooKeeper cannot represent.
After you type "switch", it freezes Grove, writes its state as ZooKeeper's snapshot, removes the fence, and runs
--start-command or waits for you to start ZooKeeper. Imported sessions continue; sessions opened on Grove expire. It then
compares the tree on every server.

To resume an interrupted run, run the command again.

Examples:
  grove migrate back --via 'ssh {}' zk{1,2,3}:/etc/zookeeper/conf/zoo.cfg --dry-run
  grove migrate back --via 'ssh {}' zk{1,2,3}:/etc/zookeeper/conf/zoo.cfg --start-command ./start-zookeeper.sh`;

const unfenceHelp = `${serversHelp}

Requires the superuser. Refuses if Grove has taken over, and ends a "grove migrate run" that is in progress.`;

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

function addAllowOption(command: Command, topics: readonly string[]): Command {
  return command.option(
    '--allow <topic>',
    `switch despite a blocker: ${topics.join(', ')}; repeatable`,
    (topic, before?: readonly string[]) => {
      if (!topics.includes(topic)) throw new InvalidArgumentError(`Expected one of ${topics.join(', ')}.`);
      return [...(before ?? []), topic];
    },
  );
}

/** Adds the options that `run` and `rehearse` share. */
function addRunOptions(command: Command, environment: Environment): Command {
  addClientPortOptions(addSourceOptions(command), environment)
    .option('--verify', "compare the cluster with ZooKeeper's files and its client port before the switch")
    .option('--fence', 'put a file into each log directory that keeps ZooKeeper from starting again')
    .option('--stop-command <command>', 'shell command that stops every ZooKeeper server')
    .option('--skip-port-check', "do not require ZooKeeper's ports to refuse connections; requires --stop-command or --offline")
    .option('--force', 'accept files that may lack acknowledged writes, such as those of a minority of the servers');
  return addAllowOption(command, ALLOWABLE_TOPICS);
}

export function addMigrateCommands(parent: Command, toAction: ToAction, environment: Environment): void {
  const migrate = parent.command('migrate').description('replace a ZooKeeper ensemble, keeping its versions, zxids and sessions');
  const check = lazily(async () => (await import('./check.ts')).check);
  const run = lazily(async () => (await import('./run.ts')).run);
  const rehearse = lazily(async () => (await import('./run.ts')).rehearse);
  const back = lazily(async () => (await import('./back.ts')).back);
  const unfence = lazily(async () => (await import('./unfence.ts')).unfence);
  const verify = lazily(async () => (await import('./verify.ts')).verify);
  const serve = lazily(async () => (await import('./serve.ts')).serve);

  addSourceOptions(migrate.command('check <servers...>'))
    .description("print the Grove settings that match ZooKeeper's, and list what will differ")
    .addHelpText('after', checkHelp)
    .action(toAction(check, 'offline'));
  addRunOptions(migrate.command('rehearse <servers...>'), environment)
    .description('do everything except the switch, beside the running ensemble')
    .option(
      '--follow <duration>',
      'seconds to keep following ZooKeeper (default: until Ctrl-C)',
      durationIn({ unit: 's', allowsZero: true, maxMs: DURATION_MS_MAX }),
    )
    .addHelpText('after', rehearseHelp)
    .action(toAction(withClientPort(rehearse, environment)));
  addRunOptions(migrate.command('run <servers...>'), environment)
    .description("import ZooKeeper's state, follow it, and switch to Grove")
    .option('--switch-when-ready', 'run --stop-command without waiting for the line "switch" on standard input')
    .option('--stop-timeout <duration>', 'seconds to wait for ZooKeeper to stop', durationIn({ unit: 's', maxMs: DURATION_MS_MAX }), 120)
    .option(
      '--watch-restart <duration>',
      'seconds to check after the switch that ZooKeeper stays stopped; 0 also skips the wait for the sessions',
      durationIn({ unit: 's', allowsZero: true }),
      10,
    )
    .option('--offline', 'convert the files of a stopped ZooKeeper, and switch without asking')
    .option('--drop-sessions', 'with --offline: omit the sessions and their ephemeral znodes')
    .addHelpText('after', runHelp)
    .action(toAction(withClientPort(run, environment)));
  addClientPortOptions(addSourceOptions(migrate.command('verify <servers...>')), environment)
    .description("compare ZooKeeper's files with the cluster; exits with code 1 if they differ")
    .option('--drop-sessions', 'expect no sessions or ephemeral znodes, as after migrate run --drop-sessions')
    .addHelpText('after', verifyHelp)
    .action(toAction(withClientPort(verify, environment)));
  addAllowOption(addClientPortOptions(addSourceOptions(migrate.command('back [servers...]')), environment, 'to'), ALLOWABLE_BACK_TOPICS)
    .description('return to ZooKeeper, keeping versions, zxids and imported sessions')
    .option('--dry-run', 'only list what blocks the return, and predict the pause')
    .option('--start-command <command>', 'shell command that starts every ZooKeeper server')
    .option('--switch-when-ready', 'return without waiting for the line "switch" on standard input')
    .option('--start-timeout <duration>', 'seconds to wait for ZooKeeper to start', durationIn({ unit: 's', maxMs: DURATION_MS_MAX }), 120)
    .option(
      '--watch-sessions <duration>',
      'maximum seconds to check that the sessions come back',
      durationIn({ unit: 's', allowsZero: true }),
      60,
    )
    .option('--skip-port-check', "do not probe ZooKeeper's ports")
    .option('--cancel', 'make Grove accept writes again after an interrupted return; needs no servers')
    .addHelpText('after', backHelp)
    .action(toAction(withClientPort(back, environment, 'to')));
  addSourceOptions(migrate.command('unfence <servers...>'))
    .description('let ZooKeeper start again after an interrupted migration')
    .option('--force', 'do not ask the cluster; only if it has been deleted')
    .addHelpText('after', unfenceHelp)
    .action(toAction(unfence));
  migrate
    .command('serve')
    .description("serve a ZooKeeper server's files on standard input and output; started by --via")
    .option('--writable', 'also accept a fence and a snapshot')
    .action(toAction(serve, 'offline'));
}
