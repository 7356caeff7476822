import type { Command } from 'commander';
import { positionAfter } from './completion';
import { readLine } from './words';
import { ZNODE_ARGUMENTS } from './working-directory';

/**
 * Removes the comment from a line, by the rule in `grove shell --help`. Returns null if the line is ambiguous. A `#` never begins a comment
 * in place of an argument, because existing scripts rely on `put /color #fff`.
 */
export function withoutComment(program: Command, line: string): string | null {
  const { words, hashOffsets } = readLine(line);
  let hasHashArgument = false;
  const unlessAmbiguous = (code: string): string | null => (hasHashArgument && hasExcessArguments(program, code) ? null : code);
  for (const offset of hashOffsets) {
    const code = line.slice(0, offset);
    const before = readLine(code).words;
    const { command, option, position } = positionAfter(program, before);
    if (option === null) {
      if (command === program) return code;
      const isAlone = words[before.length] === '#';
      const isAfterArguments = position >= command.registeredArguments.length;
      const list = command.registeredArguments.find(({ variadic }) => variadic);
      if (list === undefined) {
        if (isAlone && isAfterArguments) return unlessAmbiguous(code);
      } else if (words.length > before.length + 1) {
        // `rm /a #old config` must not delete the relative path `config`.
        if (isAlone || (isAfterArguments && ZNODE_ARGUMENTS.has(list.name()))) return null;
      }
    }
    hasHashArgument = true;
  }
  return unlessAmbiguous(line);
}

function hasExcessArguments(program: Command, line: string): boolean {
  const { command, position } = positionAfter(program, readLine(line).words);
  return position > command.registeredArguments.length && !command.registeredArguments.some(({ variadic }) => variadic);
}
