import type { Command, Option } from 'commander';
import type { Completer } from './completer';
import { quoted, readLine, type Dialect } from './words';
import { ZNODE_ARGUMENTS } from './working-directory';

export interface CompletionSources {
  /** Completes znode paths. */
  readonly paths: Completer;
  /** Completes the names of local files and directories. Directory names end with a slash. */
  readonly files: Completer;
  /** True if `paths` also completes relative paths. */
  readonly hasRelativePaths?: boolean;
  /** Default: 'posix'. Such a shell itself closes an open quote after the only matching znode. */
  readonly dialect?: Dialect;
}

/** Names of the command arguments, as shown in the help, that are completed as a local file. */
const FILES: ReadonlySet<string> = new Set(['file', 'dir', 'folder', 'backup']);

/** Returns the completions of the last word. `words` excludes the program name, and its last element may be empty. */
export async function candidatesOf(program: Command, words: readonly string[], sources: CompletionSources): Promise<string[]> {
  const { paths, files, hasRelativePaths = false } = sources;
  const last = words[words.length - 1] ?? '';
  const before = words.slice(words[0] === 'help' && words.length > 1 ? 1 : 0, -1);
  const { command, option, position } = positionAfter(program, before);
  const { registeredArguments: declared } = command;
  const argument = declared[position] ?? declared.filter(({ variadic }) => variadic).pop();
  const [name, choices] =
    option === null ? [argument?.name(), argument?.argChoices] : [/[<[](\w+)/.exec(option.flags)?.[1], option.argChoices];
  const matching = (names: readonly string[]): string[] => [...new Set(names)].filter((each) => each.startsWith(last)).sort();
  if (choices !== undefined) return matching(choices);
  if (option === null && last.startsWith('-'))
    return matching(
      optionsOf(program, command)
        .filter(({ hidden }) => !hidden)
        .flatMap(({ long, short }) => [long ?? '', short ?? '']),
    );
  if (option === null && position === 0 && command.commands.length > 0 && !last.startsWith('/')) {
    return matching(
      program
        .createHelp()
        .visibleCommands(command)
        .map((each) => each.name()),
    );
  }
  if (name !== undefined && FILES.has(name)) return (await files(last)).toSorted();
  if (name === undefined || !ZNODE_ARGUMENTS.has(name)) return [];
  return last === '' && !hasRelativePaths ? ['/'] : (await paths(last)).toSorted();
}

/** Describes whether the next word is the value of an option or an argument of a command. */
interface WordPosition {
  readonly command: Command;
  readonly option: Option | null;
  readonly position: number;
}

export function positionAfter(program: Command, words: readonly string[]): WordPosition {
  let command = program;
  let option: Option | null = null;
  let position = 0;
  for (const word of words) {
    if (option !== null) option = null;
    else if (word.startsWith('-') && word !== '-') {
      option = optionsOf(program, command).find(({ long, short, required }) => required && (long === word || short === word)) ?? null;
    } else {
      const below = position === 0 ? command.commands.find((each) => each.name() === word) : undefined;
      if (below === undefined) position += 1;
      command = below ?? command;
    }
  }
  return { command, option, position };
}

/**
 * Returns the options that a subcommand accepts. The subcommand's own options come first, so that they take precedence over global options.
 */
function optionsOf(program: Command, command: Command): readonly Option[] {
  return command === program ? program.options : [...command.options, ...program.options];
}

/** The word being typed and its completions, both with shell quoting. */
export interface Completion {
  readonly typed: string;
  readonly found: readonly string[];
  readonly isQuoted: boolean;
}

/** Returns the completions for the word at the cursor. `line` is the text before the cursor, without the program name. */
export async function completionOf(program: Command, line: string, sources: CompletionSources): Promise<Completion> {
  const { dialect = 'posix' } = sources;
  const { words, quote, isInWord } = readLine(line, dialect);
  const all = isInWord ? words : [...words, ''];
  const znodes = new Set<string>();
  const paths: Completer = async (prefix) => {
    const matches = await sources.paths(prefix);
    for (const match of matches) znodes.add(match);
    return matches;
  };
  const found = await candidatesOf(program, all, { ...sources, paths });
  // Do not append a space to a completed znode path or directory, because the user may want to continue the path.
  const pathEnd = (word: string): string => (dialect === 'grove' && found.length === 1 && !word.endsWith('/') ? (quote ?? '') : '');
  const end = (word: string): string => (znodes.has(word) || /^\/|\/$/.test(word) ? pathEnd(word) : `${quote ?? ''} `);
  return {
    typed: quoted(all[all.length - 1] ?? '', quote, dialect),
    found: found.map((each) => `${quoted(each, quote, dialect)}${end(each)}`),
    isQuoted: quote !== null,
  };
}

/** Strips the text up to the last `:` or `=` from each completion, because outside quotes bash treats these characters as word breaks. */
export function afterWordBreak({ typed, found, isQuoted }: Completion): readonly string[] {
  const start = isQuoted ? 0 : Math.max(typed.lastIndexOf(':'), typed.lastIndexOf('=')) + 1;
  return found.map((each) => each.slice(start));
}

/** Strips the directory that the user has already typed from each completion, for display in a list of candidates. */
export function afterLastSlash({ typed, found }: Completion): { readonly typed: string; readonly found: string[] } {
  const start = typed.lastIndexOf('/') + 1;
  return { typed: typed.slice(start), found: found.map((each) => each.slice(start)) };
}
