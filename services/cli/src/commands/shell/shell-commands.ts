import { Argument, Option, type Command } from 'commander';
import type { Context } from '../../client/context';
import { completionScripts } from './scripts';
import type { ShellProgram } from './shell';
import type { WorkingDirectory } from './working-directory';
import type { Terminal } from '../../output/terminal';
import { lazily, type ToAction } from '../declaration';

const complete = lazily(async () => (await import('./complete.ts')).complete);
const changeDirectory = lazily(async () => (await import('./directory.ts')).changeDirectory);
const printDirectory = lazily(async () => (await import('./directory.ts')).printDirectory);
const shell = lazily(async () => (await import('./shell.ts')).shell);

/** Declares `grove shell`, the commands that exist only in the shell, and `grove completion`. */

const shellHelp = `
Commands that exist only in the shell:
  cd [PATH]   change the working directory (default: /); "cd -" returns to the previous one
  pwd         print the working directory

The shell also accepts zkCli's delete, deleteall, getAcl, setAcl, getAllChildrenNumber and getEphemerals, and
its create -t with a number of milliseconds.

Znode arguments can be relative to the working directory and can contain . and .. segments. Local file names, and
the paths inside a file for multi, are not affected.

Ephemeral znodes from create -e and multi last until the shell exits. The shell prints a note if they are lost
because its session expired.

Keys:
  Tab      complete commands, options, znode paths and file names; press twice to list the candidates
  Ctrl-C   interrupt the running command, or discard the current line
  Ctrl-D   leave the shell (or type exit or quit)
  ↑ ↓      browse the history in ~/.grove_history; lines that start with a space are not saved

Ctrl-R (history search) is not supported.

Words are split as in a Unix shell ('two words', "it's", two\\ words), but nothing is expanded. Outside quotes, a
backslash escapes only a space, a quote or #, so CORP\\bob is stored as typed; two in a row are an error. A backslash
at the end of a line continues the command; otherwise, quotes cannot span lines. A JSON object or array needs no
quoting: set /a {"leader": 2} stores it as typed.

A comment is a line that starts with #, or follows a lone # after all of a command's arguments, including the
optional ones. Any other # is part of an argument: put /color #fff # white stores #fff.

An unquoted # at the start of such an argument is an error, which ends a script, in these cases:
  put /a issue #12, set /a # note   the command has too many arguments
  lock /l -- job # note             words follow a lone # in a command with unlimited arguments
  rm /a #old config                 words follow it in rm, and it is not the first path

Global options apply to every command in the shell, for example: grove --auth digest:bob:secret shell

To run a script, use grove shell < FILE. It stops at the first command that fails, including an exists that prints
false, and exits with that command's code. It also fails if its ephemeral znodes are lost. A script can be UTF-8,
or UTF-16 with a byte order mark. Invalid bytes stop a file before its first command, and a pipe when they arrive.`;

const completionHelp = `
Setup:
  bash   eval "$(grove completion bash)"        in ~/.bashrc
  zsh    eval "$(grove completion zsh)"         in ~/.zshrc, after compinit
  fish   grove completion fish | source         in ~/.config/fish/config.fish

Znode paths are completed from the cluster given by --endpoints on the command line, or by GROVE_ENDPOINTS,
and are relative to the chroot.`;

export interface ShellCommandsOptions {
  /** Resolves with a function that returns the context for the global options as they are parsed at the time of the call. */
  readonly loadContext: () => Promise<() => Context>;
  readonly terminal: Terminal;
  readonly shellProgram: ShellProgram;
  readonly end: (exitCode: number) => void;
}

/** Declares `cd` and `pwd`, and makes every command accept relative paths. */
export function addDirectoryCommands(program: Command, toAction: ToAction, directory: WorkingDirectory): void {
  const cd = program
    .command('cd [path]')
    .description('change the working directory (default: /); "-" returns to the previous one')
    .action(toAction((context: Context, path: string | undefined) => changeDirectory(context, directory, path)));
  program
    .command('pwd')
    .description('print the working directory')
    .action(toAction((context: Context) => printDirectory(context, directory), 'offline'));
  program.hook('preAction', (_program, command) => {
    if (command !== cd) directory.resolveArguments(command);
  });
}

export function addShellCommands(program: Command, { loadContext, terminal, shellProgram, end }: ShellCommandsOptions): void {
  program
    .command('shell')
    .description('start an interactive shell with history and tab completion')
    .option('--keep-going', 'continue a script after a failed command other than cd; the exit code is that of the first failure')
    .addHelpText('after', shellHelp)
    .action(async ({ keepGoing }: { readonly keepGoing?: boolean }) =>
      end(await shell(terminal, await loadContext(), shellProgram, keepGoing === true)),
    );
  program
    .command('completion')
    .description('print a completion script for bash, zsh or fish')
    .addArgument(new Argument('<shell>').choices(Object.keys(completionScripts)))
    .addHelpText('after', completionHelp)
    .action((name: keyof typeof completionScripts) => terminal.out(completionScripts[name]));
  program
    .command('complete [words...]', { hidden: true })
    .addOption(new Option('--line <text>', 'complete this command line, as typed, instead of a list of words (used by bash)'))
    .action(async (words: readonly string[], { line }: { readonly line?: string }) => {
      terminal.out(await complete(program, await loadContext(), words, line));
    });
}
