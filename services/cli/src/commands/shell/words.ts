export type Quote = '"' | "'";

/** Outside quotes, a backslash escapes every character in a POSIX shell. In `grove shell`, it is usually data, as in zkCli. */
export type Dialect = 'grove' | 'posix';

/** A parsed, possibly incomplete, command line. */
export interface TypedLine {
  readonly words: readonly string[];
  /** The quote character that the last word opens but does not close, or null if there is none. */
  readonly quote: Quote | null;
  /** True if no space follows the last word. */
  readonly isInWord: boolean;
  /** True if the line ends with a backslash that joins it to the next line. */
  readonly isContinued: boolean;
  /** True if the line has `\\` outside quotes, which is one backslash in a POSIX shell and two in zkCli. */
  readonly hasDoubleBackslash: boolean;
  /** The offset of each unquoted `#` that starts a word. */
  readonly hashOffsets: readonly number[];
}

/** Characters that separate words. Other whitespace, such as a no-break space, is part of a word. */
const BLANKS = ' \t\r\n';
/** `[` followed by a space is the shell's test command, as in `lock /l -- [ -f x ]`. */
const JSON_START = /^(\{|\[\S)/;
const ESCAPED_IN_DOUBLE_QUOTES = '$`"\\';
const ESCAPED_OUTSIDE_QUOTES = `${BLANKS}'"#\\`;

/** Splits a line like a Unix shell, without variable expansion or globbing. Quotes inside braces or brackets, as in JSON, are kept. */
export function readLine(line: string, dialect: Dialect = 'grove'): TypedLine {
  const words: string[] = [];
  const hashOffsets: number[] = [];
  let word: string | null = null;
  let quote: Quote | null = null;
  let isContinued = false;
  let hasDoubleBackslash = false;
  let wordStart = 0;
  // JSON with spaces is looked for only until that fails once, so that the time stays linear.
  let seeksJson = true;
  for (let at = 0; at < line.length; at += 1) {
    const character = line[at] ?? '';
    const next = line[at + 1];
    if (word === null) wordStart = at;
    if (word === null && seeksJson && JSON_START.test(line.slice(at, at + 2))) {
      const json = jsonAt(line, at);
      seeksJson = json !== null;
      if (json !== null) {
        word = json;
        at += json.length - 1;
        continue;
      }
    }
    if (character === '#' && word === null) hashOffsets.push(at);
    const isBackslash = character === '\\' && quote !== "'";
    const isEscaped = (each: string): boolean =>
      quote === null ? dialect === 'posix' || ESCAPED_OUTSIDE_QUOTES.includes(each) : ESCAPED_IN_DOUBLE_QUOTES.includes(each);
    if (isBackslash && next === undefined) isContinued = true;
    else if (isBackslash && next !== undefined && isEscaped(next)) {
      hasDoubleBackslash ||= quote === null && next === '\\';
      at += 1;
      word = (word ?? '') + next;
    } else if (quote === null && (character === '"' || character === "'")) {
      quote = character;
      word ??= '';
    } else if (character === quote) quote = null;
    else if (quote === null && BLANKS.includes(character)) {
      if (word !== null) words.push(wordValue(line.slice(wordStart, at), word));
      word = null;
    } else word = (word ?? '') + character;
  }
  if (word !== null) words.push(wordValue(line.slice(wordStart), word));
  return { words, quote, isInWord: word !== null, isContinued, hasDoubleBackslash, hashOffsets };
}

/** Returns the JSON object or array that begins at `start`, or null if there is none or if it does not end the word. */
function jsonAt(line: string, start: number): string | null {
  let depth = 0;
  let isInString = false;
  for (let at = start; at < line.length; at += 1) {
    const character = line[at] ?? '';
    if (character === '"') isInString = !isInString;
    else if (isInString) at += character === '\\' ? 1 : 0;
    else if ('{['.includes(character)) depth += 1;
    else if ('}]'.includes(character) && (depth -= 1) === 0) {
      const text = line.slice(start, at + 1);
      return BLANKS.includes(line[at + 1] ?? ' ') && isJson(text) ? text : null;
    }
  }
  return null;
}

/** Chooses between a word as it was typed and without its quoting. Quoting that begins with a backslash or yields JSON is deliberate. */
function wordValue(typed: string, unquoted: string): string {
  const beforeQuote = /^[^'"\\]*(?=['"])/.exec(typed)?.[0] ?? '';
  const isInBrackets = '{['.includes(beforeQuote.replace(/[^{}[\]]/g, '').at(-1) ?? ' ');
  return isInBrackets && (isJson(typed) || !isJson(unquoted)) ? typed : unquoted;
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** Characters that may be special to a Unix shell. */
const SPECIAL = /[^\p{L}\p{M}\p{N}_\-./:=@%+,]/gu;

/**
 * Escapes a word so that `readLine` parses it back unchanged. `quote` is the quote character that is open at this point in the line, or
 * null if none is open.
 */
export function quoted(word: string, quote: Quote | null = null, dialect: Dialect = 'grove'): string {
  if (quote === null && dialect === 'grove') return word.replaceAll(/[ \t'"#\\]/g, (each) => (each === '\\' ? `'\\'` : `\\${each}`));
  if (quote === "'") return word.replaceAll("'", String.raw`'\''`);
  return word.replaceAll(quote === null ? SPECIAL : /["\\$`]/g, String.raw`\$&`);
}
