import { ErrorCode, GroveError } from '@grove/client';
import { Argument, Option } from 'commander';
import type { Command } from 'commander';
import { checkPath, withClient } from '../client/context';
import type { Context } from '../client/context';
import { CliError } from '../errors/cli-error';
import { json } from '../output/format';
import { afterWordBreak, candidatesOf, completionOf } from '../shell/completion';
import { localFiles } from '../shell/local-files';
import { completionScripts } from '../shell/scripts';
import { shell } from '../shell/shell';
import type { ShellProgram } from '../shell/shell';
import { readLine } from '../shell/words';
import type { WorkingDirectory } from '../shell/working-directory';
import { ZnodePaths } from '../shell/znode-paths';
import type { Terminal } from '../output/terminal';
import type { ToAction } from './declaration';

/** Declares `grove shell`, the commands that exist only in the shell, and `grove completion`. */

const shellHelp = `
Commands that exist only in the shell:
  cd [PATH]   change the working directory (default: /); "cd -" returns to the previous one
  pwd         print the working directory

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

Words are split as in a Unix shell ('two words', "it's", two\\ words), but nothing is expanded. A backslash at
the end of a line continues the command; otherwise, quotes cannot span lines.

A comment is a line that starts with #, or follows a lone # after all of a command's arguments, including the
optional ones. Any other # is part of an argument: put /color #fff # white stores #fff.

An unquoted # at the start of such an argument is an error, which ends a script, in these cases:
  put /a issue #12, set /a # note   the command has too many arguments
  lock /l -- job # note             words follow a lone # in a command with unlimited arguments
  rm /a #old config                 words follow it in rm, and it is not the first path

Global options apply to every command in the shell, for example: grove --auth digest:bob:secret shell
To run commands from a file, use grove shell < FILE. The exit code is that of the last command. A failed cd
ends the script. The file can be UTF-8 or UTF-16, with any line endings.`;

const completionHelp = `
Setup:
  bash   eval "$(grove completion bash)"        in ~/.bashrc
  zsh    eval "$(grove completion zsh)"         in ~/.zshrc, after compinit
  fish   grove completion fish | source         in ~/.config/fish/config.fish

Znode paths are completed from the cluster given by --endpoints on the command line, or by GROVE_ENDPOINTS,
and are relative to the chroot.`;

export interface ShellCommandsOptions {
  readonly context: () => Context;
  readonly terminal: Terminal;
  readonly shellProgram: ShellProgram;
  readonly end: (exitCode: number) => void;
}

/** Declares `cd` and `pwd`, and makes every command accept relative paths. */
export function addDirectoryCommands(program: Command, toAction: ToAction, directory: WorkingDirectory): void {
  const print = ({ terminal, output }: Context): Promise<void> => {
    terminal.out(output === 'json' ? json({ path: directory.current }) : `${directory.current}\n`);
    return Promise.resolve();
  };
  const change = async (context: Context, pathArgument = '/'): Promise<void> => {
    const path = pathArgument === '-' ? directory.previous : checkPath(directory.resolve(pathArgument));
    if (path === null) throw new CliError('there is no previous directory; use cd PATH');
    if (path !== '/' && (await withClient(context, (client) => client.exists(path))) === null) throw new GroveError(ErrorCode.NONODE, path);
    directory.change(path);
    if (pathArgument === '-') await print(context);
  };
  const cd = program
    .command('cd [path]')
    .description('change the working directory (default: /); "-" returns to the previous one')
    .action(toAction(change));
  program.command('pwd').description('print the working directory').action(toAction(print, 'offline'));
  program.hook('preAction', (_program, command) => {
    if (command !== cd) directory.resolveArguments(command);
  });
}

export function addShellCommands(program: Command, { context, terminal, shellProgram, end }: ShellCommandsOptions): void {
  program
    .command('shell')
    .description('start an interactive shell with history and tab completion')
    .addHelpText('after', shellHelp)
    .action(async () => end(await shell(terminal, context, shellProgram)));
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
      const before = (line === undefined ? words : readLine(line).words).slice(0, -1);
      // Parse the global options in the command line being completed, to find out which cluster to query.
      try {
        program.parseOptions([...before]);
      } catch {
        // Ignore the error, because an invalid option must not break tab completion.
      }
      await using paths = new ZnodePaths(context);
      const sources = { paths: paths.of, files: localFiles };
      const found =
        line === undefined
          ? await candidatesOf(program, words.length === 0 ? [''] : words, sources)
          : afterWordBreak(await completionOf(program, line, sources));
      terminal.out(found.map((each) => `${each}\n`).join(''));
    });
}
