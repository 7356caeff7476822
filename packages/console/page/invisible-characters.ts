/** Escapes the characters of user text that are invisible or that reorder the text around them, such as the right-to-left override. */

/** An emoji, including the joiners and variation selectors that are part of its glyph. */
const emoji = String.raw`\p{Extended_Pictographic}[\ufe0f\p{Emoji_Modifier}]?(?:\u200d\p{Extended_Pictographic}[\ufe0f\p{Emoji_Modifier}]?)*`;
const invisible = String.raw`[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}]`;
/** In a name, a space other than U+0020 is also escaped, because two names could otherwise look the same. */
const inLine = new RegExp(String.raw`${emoji}|(${invisible}|(?! )[\p{Zs}\u2800])`, 'gu');
const inBlock = new RegExp(String.raw`${emoji}|\r\n|[\n\t]|(${invisible})`, 'gu');

/** Matches one invisible character other than a line feed or a tab. */
export const invisibleInText = new RegExp(String.raw`(?![\n\t])${invisible}`, 'u');

const named: Readonly<Record<string, string>> = { '\n': String.raw`\n`, '\r': String.raw`\r`, '\t': String.raw`\t` };

export interface TextRun {
  readonly text: string;
  /** True if `text` consists of escape sequences that replace invisible characters. */
  readonly isEscape: boolean;
}

/** Returns the escape sequence of one character, such as `\u202e`. */
export function escapeSequenceOf(character: string): string {
  const code = character.codePointAt(0) ?? 0;
  const digits = code.toString(16);
  return named[character] ?? (code > 0xffff ? `\\u{${digits}}` : `\\u${digits.padStart(4, '0')}`);
}

/** Splits text into ordinary runs and escape sequences. If `isMultiline` is true, line breaks and tabs are ordinary. */
export function runsOf(text: string, isMultiline = false): readonly TextRun[] {
  const runs: TextRun[] = [];
  let from = 0;
  for (const { 1: found, index } of text.matchAll(isMultiline ? inBlock : inLine)) {
    if (found === undefined) continue;
    if (index > from) runs.push({ text: text.slice(from, index), isEscape: false });
    const before = index === from ? (runs.pop()?.text ?? '') : '';
    runs.push({ text: before + escapeSequenceOf(found), isEscape: true });
    from = index + found.length;
  }
  if (from < text.length) runs.push({ text: text.slice(from), isEscape: false });
  return runs;
}

/** Returns the text with invisible characters escaped. It is for attributes and other plain strings; elements use `UserText`. */
export function escapeInvisible(text: string, isMultiline = false): string {
  return runsOf(text, isMultiline)
    .map((run) => run.text)
    .join('');
}
