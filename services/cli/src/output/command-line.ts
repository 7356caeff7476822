import { escapeControlsInLine } from './escape-controls';

/** Joins words into a command for a POSIX shell. */
export function commandLine(words: readonly string[]): string {
  return words.map(shellWord).join(' ');
}

function shellWord(word: string): string {
  if (/^[\w\-./:=@%+,]+$/.test(word)) return word;
  if (escapeControlsInLine(word) === word) return `'${word.replaceAll("'", String.raw`'\''`)}'`;
  // A terminal must not receive these characters, so the word is spelled in bytes.
  const bytes = Buffer.from(word).toString('latin1');
  return `$'${bytes.replace(/[^\w\-./ ]/g, (byte) => `\\${byte.charCodeAt(0).toString(8).padStart(3, '0')}`)}'`;
}
