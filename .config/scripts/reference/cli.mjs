import { code, codeBlock, page } from './markdown.mjs';

const WIDTH = 120;

function* sectionsOf(command, parents) {
  const names = [...parents, command.name()];
  let help = '';
  command.configureOutput({ writeOut: (text) => (help += text), getOutHelpWidth: () => WIDTH, getOutHasColors: () => false }).outputHelp();
  yield `${parents.length < 2 ? '##' : '###'} ${code(names.join(' '))}\n\n${codeBlock('text', help)}`;
  for (const subcommand of command.commands) yield* sectionsOf(subcommand, names);
}

export function cliPage(load) {
  const { describeProgram } = load('@grove/cli/internal/program');
  return page(
    'Command line',
    'This page is the `--help` of every `grove` subcommand. For an introduction, see the [guide](../guides/cli.md).',
    [...sectionsOf(describeProgram(), [])],
  );
}
