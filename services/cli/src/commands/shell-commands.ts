import { Argument, Option } from 'commander';
import type { Command } from 'commander';
import type { Context } from '../client/context';
import { afterWordBreak, candidatesOf, completionOf } from '../shell/completion';
import { localFiles } from '../shell/local-files';
import { completionScripts } from '../shell/scripts';
import { shell } from '../shell/shell';
import type { RunLine } from '../shell/shell';
import { readLine } from '../shell/words';
import { ZnodePaths } from '../shell/znode-paths';
import type { Terminal } from '../output/terminal';

/** Declares `grove shell` and `grove completion`. */

const shellHelp = `
Keys:
  Tab      complete commands, options, znode paths and file names; press twice to list the candidates
  Ctrl-C   interrupt the running command, or discard the current line
  Ctrl-D   leave the shell (or type exit or quit)
  ↑ ↓      browse the history in ~/.grove_history; lines that start with a space are not saved

Ctrl-R (history search) is not supported.

Words are split as in a Unix shell ('two words', "it's", two\\ words), but nothing is expanded. A backslash at
the end of a line continues the command; otherwise, quotes cannot span lines.

Global options apply to every command in the shell, for example: grove --auth digest:bob:secret shell
To run commands from a file, use grove shell < FILE. The exit code is that of the last command.`;

const completionHelp = `
Setup:
  bash   eval "$(grove completion bash)"        in ~/.bashrc
  zsh    eval "$(grove completion zsh)"         in ~/.zshrc, after compinit
  fish   grove completion fish | source         in ~/.config/fish/config.fish

Znode paths are completed from the cluster given by --endpoints on the command line, or by GROVE_ENDPOINTS.`;

export interface ShellCommandsOptions {
  readonly context: () => Context;
  readonly terminal: Terminal;
  /** Runs one command line from the shell, with the global options that were given to `grove shell`. */
  readonly runLine: RunLine;
  readonly end: (exitCode: number) => void;
}

export function addShellCommands(program: Command, { context, terminal, runLine, end }: ShellCommandsOptions): void {
  program
    .command('shell')
    .description('start an interactive shell with history and tab completion')
    .addHelpText('after', shellHelp)
    .action(async () => end(await shell(terminal, context, program, runLine)));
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
