import { Argument, Option } from 'commander';
import type { Command } from 'commander';
import type { Context } from './context';
import { behindBreaks, candidatesOf, completionOf } from './shell/completion';
import { localFiles } from './shell/local-files';
import { completionScripts } from './shell/scripts';
import { shell } from './shell/shell';
import type { RunLine } from './shell/shell';
import { readLine } from './shell/words';
import { ZnodePaths } from './shell/znode-paths';
import type { Terminal } from './terminal';

/** Declares `grove shell` and `grove completion`. */

const shellForm = `
  Tab      completes verbs, options, paths of znodes and names of files; twice: shows them
  Ctrl-C   ends what a line does, or drops the line; Ctrl-D, exit and quit end the shell
  ↑ ↓      earlier lines, from ~/.grove_history; Ctrl-R is not there. A line that begins with a space is not kept
Words are split as in a Unix shell: 'two words', "it's", two\\ words. Options of \`grove shell\` hold for each line: grove --auth digest:bob:secret shell.
Nothing is expanded. A backslash at the end of a line continues the command; quotes cannot span lines otherwise.
Lines can come from a file, too: grove shell < FILE. The exit code is that of the last one.`;

const completionForm = `
  bash   eval "$(grove completion bash)"        in ~/.bashrc
  zsh    eval "$(grove completion zsh)"         in ~/.zshrc, behind compinit
  fish   grove completion fish | source         in ~/.config/fish/config.fish
Paths come from the cluster that --endpoints in the line or GROVE_ENDPOINTS names.`;

export interface ShellCommandsOptions {
  readonly context: () => Context;
  readonly terminal: Terminal;
  /** Runs one line with the global options that were given to `grove shell`. */
  readonly runLine: RunLine;
  readonly end: (exitCode: number) => void;
}

export function addShellCommands(program: Command, { context, terminal, runLine, end }: ShellCommandsOptions): void {
  program
    .command('shell')
    .description('type verbs at a prompt, with history and completion (Tab)')
    .addHelpText('after', shellForm)
    .action(async () => end(await shell(terminal, context, program, runLine)));
  program
    .command('completion')
    .description('print what makes your shell complete the verbs, options and paths of grove')
    .addArgument(new Argument('<shell>').choices(Object.keys(completionScripts)))
    .addHelpText('after', completionForm)
    .action((name: keyof typeof completionScripts) => terminal.out(completionScripts[name]));
  program
    .command('complete [words...]', { hidden: true })
    .addOption(new Option('--line <text>', 'instead of the words: the line as it was typed, for bash'))
    .action(async (words: readonly string[], { line }: { readonly line?: string }) => {
      const before = (line === undefined ? words : readLine(line).words).slice(0, -1);
      // Parse the global options in the line to find the cluster.
      try {
        program.parseOptions([...before]);
      } catch {
        // An invalid option must not break completion.
      }
      await using paths = new ZnodePaths(context);
      const sources = { paths: paths.of, files: localFiles };
      const found =
        line === undefined
          ? await candidatesOf(program, words.length === 0 ? [''] : words, sources)
          : behindBreaks(await completionOf(program, line, sources));
      terminal.out(found.map((each) => `${each}\n`).join(''));
    });
}
