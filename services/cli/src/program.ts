import { startUsage } from '@grove/local-cluster/start-options';
import { Command, CommanderError, Help } from 'commander';
import { addAccessCommands } from './commands/access/access-commands';
import { addAclCommands } from './commands/acl/acl-commands';
import { addBackupCommands } from './commands/backup/backup-commands';
import { addCopyCommands } from './commands/copy/copy-commands';
import { lazily, type Environment, type ToAction } from './commands/declaration';
import { addGlobalOptions } from './commands/global-options';
import { addHistoryCommands } from './commands/history/history-commands';
import { addMemberCommands } from './commands/member/member-commands';
import { addMigrateCommands } from './commands/migrate/migrate-commands';
import { addQueueCommands } from './commands/queue/queue-commands';
import { addQuotaCommands } from './commands/quota/quota-commands';
import { addTlsCommands } from './commands/tls/tls-commands';
import { addZnodeReadCommands, addZnodeWriteCommands } from './commands/znode/znode-commands';
import { addZkCliCommands } from './commands/zkcli-commands';
import { addConsoleCommand } from './commands/console/console-command';
import { addDiagnosisCommands } from './commands/diagnosis/diagnosis-commands';
import { fullName, withUsageHint } from './errors/usage-hints';
import { addLockCommands } from './commands/lock/lock-commands';
import type * as Runner from './commands/run-action';
import { addDirectoryCommands, addShellCommands } from './commands/shell/shell-commands';
import type { Terminal } from './output/terminal';
import { version } from './version';

/** Declaring the commands and printing their help needs neither the client library nor any implementation. */
const loadRunner = (): Promise<typeof Runner> => import('./commands/run-action.ts');
const startAtTerminal = lazily(async () => (await import('@grove/local-cluster')).startAtTerminal);
const prepareSecurity = lazily(async () => (await import('./tls/secure-start.ts')).prepareSecurity);

const programHelp = `
Examples:
  grove start                        run a local cluster; use another shell for the commands below
  grove put /app hello               create or update a znode
  grove get /app                     print its data
  grove set /app world -v 0          replace the data if the version is still 0
  grove tree                         print the whole tree
  grove watch -r /app                print every change under /app
  grove log /app                     list its past changes
  grove restore /app --at "5m ago"   recreate what was deleted since then
  grove lock /locks/job -- ./job.sh  run a command while holding a lock
  grove import ./conf /conf          import a directory
  grove import --from zookeeper://h1:2181,h2:2181/app /app
                                     copy a subtree from ZooKeeper and follow its changes
  grove --auth digest:bob:secret create /mine x --acl auth::cdrwa
                                     create a znode that only bob can access
  grove check                        check cluster health
  grove member add 4=h4:7420         add replica 4
  grove backup save FILE             back up the cluster

Global options can appear before or after the command. Other users can see --auth in the process list, so use
GROVE_AUTH or --auth-file in scripts.

Durations take the units ms, s, m, h and d, as in 500ms or 1h30m.

Exit codes: 0 success; 1 the operation failed; 2 usage error; 130 interrupted.`;

/** The inputs and the result of one run of the CLI. */
interface Invocation extends Runner.ContextInputs {
  readonly args: readonly string[];
  readonly setExitCode: (code: number) => void;
}

/** Runs the command line and returns the exit code. */
export function run(args: readonly string[], environment: Environment, terminal: Terminal): Promise<number> {
  return invoke({ args, environment, terminal });
}

async function invoke(invocation: Omit<Invocation, 'setExitCode'>): Promise<number> {
  const { args, terminal } = invocation;
  // Handle `grove --version` here instead of declaring it as a global option, because several subcommands use `--version` for the version
  // of a znode.
  if (args.length === 1 && args[0] === '--version') {
    terminal.out(`${version()}\n`);
    return 0;
  }
  let exitCode = 0;
  const program = createProgram({ ...invocation, setExitCode: (code) => (exitCode = code) });
  try {
    await program.parseAsync([...args], { from: 'user' });
    terminal.progress('');
    return exitCode;
  } catch (error) {
    terminal.progress('');
    // Commander has already printed its own errors.
    if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : 2;
    return (await loadRunner()).reportError(error, terminal);
  }
}

/** Returns the declared program, as the CLI reference shows it. Runs nothing and ignores the environment. */
export function describeProgram(variant: Pick<Invocation, 'shell'> = {}): Command {
  const ignore = (): void => undefined;
  const terminal: Terminal = {
    out: ignore,
    note: ignore,
    progress: ignore,
    isInteractive: false,
    readStdin: () => Promise.resolve(new Uint8Array(0)),
    interrupted: new Promise(ignore),
  };
  return createProgram({ args: [], environment: {}, terminal, setExitCode: ignore, ...variant });
}

function createProgram(invocation: Invocation): Command {
  const { environment, terminal } = invocation;
  const program = new Command('grove')
    .description('Command-line client for Grove, a coordination service with the data model of ZooKeeper.')
    .configureHelp({ formatHelp })
    .addHelpText('after', programHelp)
    .showHelpAfterError('(run grove --help for a list of commands, or grove COMMAND --help for details)');
  addGlobalOptions(program, environment);
  addSubcommands(program, invocation);

  const subcommands = descendantsOf(program);
  for (const command of subcommands) command.showHelpAfterError(`(run ${fullName(command)} --help for usage)`);
  for (const command of [program, ...subcommands]) {
    command.exitOverride().configureOutput({
      writeOut: (text) => terminal.out(text),
      writeErr: (text) => terminal.note(text.trimEnd()),
      outputError: (text, write) => write(withUsageHint(command, text)),
    });
  }
  return program;
}

/** Declares the subcommands in the order and under the headings that `grove --help` shows. */
function addSubcommands(program: Command, invocation: Invocation): void {
  const { args, environment, terminal, setExitCode, shell } = invocation;
  const toAction: ToAction =
    (handler, mode) =>
    async (...received) => {
      const code = await (await loadRunner()).runAction(program, invocation, handler, mode, received);
      if (typeof code === 'number') setExitCode(code);
    };

  program.commandsGroup('Getting started:');
  addStartCommand(program, invocation);
  addConsoleCommand(program, toAction);
  addShellCommands(program, {
    loadContext: () =>
      loadRunner().then(
        ({ contextOf }) =>
          () =>
            contextOf(program, invocation),
      ),
    terminal,
    shellProgram: {
      describe: (state) => createProgram({ ...invocation, shell: state }),
      run: (words, lineTerminal, state) =>
        invoke({
          args: [...args.filter((arg) => arg !== 'shell' && arg !== '--keep-going'), ...words],
          environment,
          terminal: lineTerminal,
          shell: state,
        }),
    },
    end: setExitCode,
  });
  if (shell !== undefined) addDirectoryCommands(program, toAction, shell.directory);

  program.commandsGroup('Reading znodes:');
  addZnodeReadCommands(program, toAction);

  program.commandsGroup('Writing znodes:');
  addZnodeWriteCommands(program, toAction, shell !== undefined);

  program.commandsGroup('History and undo:');
  addHistoryCommands(program, toAction);

  program.commandsGroup('Locks, elections, services and queues:');
  addLockCommands(program, toAction);
  addQueueCommands(program, toAction);

  program.commandsGroup('Import, export and backup:');
  addCopyCommands(program, toAction, environment);
  addMigrateCommands(program, toAction, environment);
  addBackupCommands(program, toAction);

  program.commandsGroup('Security and quotas:');
  addTlsCommands(program, toAction);
  addAccessCommands(program, toAction);
  addAclCommands(program, toAction);
  addQuotaCommands(program, toAction);

  program.commandsGroup('Cluster operations:');
  addDiagnosisCommands(program, toAction);
  addMemberCommands(program, toAction);

  if (shell !== undefined) addZkCliCommands(program, toAction);

  // Declare the help command last. Otherwise, subcommands created later would inherit the help command and its 'Help:' heading.
  program.commandsGroup('Help:').helpCommand(true);
}

function addStartCommand(program: Command, { terminal, setExitCode }: Invocation): void {
  const start = program
    .command('start')
    .description('run a local cluster for development and evaluation')
    // Accept any option here. This subcommand has the same options as `npm start`, and `startAtTerminal` parses them.
    .allowUnknownOption()
    .allowExcessArguments()
    .action(async () => {
      terminal.hangUpOnClosedPipe?.();
      setExitCode(await startAtTerminal(start.args, { command: 'grove start', directory: process.cwd(), prepareSecurity }, terminal));
    });
  start.helpInformation = () => startUsage('grove start');
}

function descendantsOf(command: Command): Command[] {
  return command.commands.flatMap((each) => [each, ...descendantsOf(each)]);
}

/** Formats help like Commander, but lists the subcommands before the options. */
function formatHelp(command: Command, help: Help): string {
  const withoutOptions = Object.create(help, { visibleOptions: { value: () => [] } }) as Help;
  const width = help.padWidth(command, help);
  const defaultHeading = command.parent === null ? 'Global options:' : 'Options:';
  const groups = help.groupItems([...command.options], help.visibleOptions(command), (option) => option.helpGroupHeading ?? defaultHeading);
  const optionLines = [...groups].flatMap(([heading, options]) =>
    help.formatItemList(
      heading,
      options.map((option) => help.formatItem(help.optionTerm(option), width, help.optionDescription(option), help)),
      help,
    ),
  );
  return [Help.prototype.formatHelp.call(withoutOptions, command, withoutOptions), ...optionLines].join('\n');
}
