export type Quote = '"' | "'";

/** A parsed, possibly incomplete, command line. */
export interface TypedLine {
  readonly words: readonly string[];
  /** The quote character that the last word opens but does not close, or null if there is none. */
  readonly quote: Quote | null;
  /** True if no space follows the last word. */
  readonly isInWord: boolean;
  /** True if the line ends with a backslash that joins it to the next line. */
  readonly isContinued: boolean;
  /** The offset of each unquoted `#` that starts a word. */
  readonly hashOffsets: readonly number[];
}

/** Characters that separate words. Other whitespace, such as a no-break space, is part of a word. */
const BLANKS = ' \t\r\n';
const ESCAPED_IN_DOUBLE_QUOTES = '$`"\\';

/** Splits a line like a Unix shell, without variable expansion or globbing. */
export function readLine(line: string): TypedLine {
  const words: string[] = [];
  const hashOffsets: number[] = [];
  let word: string | null = null;
  let quote: Quote | null = null;
  let isContinued = false;
  for (let at = 0; at < line.length; at += 1) {
    const character = line[at] ?? '';
    const next = line[at + 1];
    if (character === '#' && word === null) hashOffsets.push(at);
    const isBackslash = character === '\\' && quote !== "'";
    if (isBackslash && next === undefined) isContinued = true;
    else if (isBackslash && next !== undefined && (quote === null || ESCAPED_IN_DOUBLE_QUOTES.includes(next))) {
      at += 1;
      word = (word ?? '') + next;
    } else if (quote === null && (character === '"' || character === "'")) {
      quote = character;
      word ??= '';
    } else if (character === quote) quote = null;
    else if (quote === null && BLANKS.includes(character)) {
      if (word !== null) words.push(word);
      word = null;
    } else word = (word ?? '') + character;
  }
  if (word !== null) words.push(word);
  return { words, quote, isInWord: word !== null, isContinued, hashOffsets };
}

/** Returns the words of a complete line, or null if a quote is unterminated. */
export function wordsOf(line: string): readonly string[] | null {
  const { words, quote } = readLine(line);
  return quote === null ? words : null;
}

/** Characters that may be special to a Unix shell. */
const SPECIAL = /[^\p{L}\p{M}\p{N}_\-./:=@%+,]/gu;

/**
 * Escapes a word so that `readLine` parses it back unchanged. `quote` is the quote character that is open at this point in the line, or
 * null if none is open.
 */
export function quoted(word: string, quote: Quote | null = null): string {
  if (quote === "'") return word.replaceAll("'", String.raw`'\''`);
  return word.replaceAll(quote === null ? SPECIAL : /["\\$`]/g, String.raw`\$&`);
}
