/** Characters that could move the cursor, change colors or reverse the text direction, and so falsify what a terminal shows. */
const UNSAFE = /\r\n|[\p{Cc}\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069]/gu;
const UNSAFE_IN_LINE = new RegExp(UNSAFE.source.replace('\\r\\n|', ''), 'gu');
const NAMED: Readonly<Record<string, string>> = { '\n': String.raw`\n`, '\r': String.raw`\r`, '\t': String.raw`\t` };

/** In latin1-decoded data, matches a valid multi-byte UTF-8 sequence or a single invalid byte. */
const BYTES =
  /(?:[\xc2-\xdf]|\xe0[\xa0-\xbf]|[\xe1-\xec\xee\xef][\x80-\xbf]|\xed[\x80-\x9f]|\xf0[\x90-\xbf][\x80-\xbf]|[\xf1-\xf3][\x80-\xbf]{2}|\xf4[\x80-\x8f][\x80-\xbf])[\x80-\xbf]|[\x80-\xff]/g;

function escaped(character: string): string {
  const number = character.charCodeAt(0);
  return NAMED[character] ?? (number < 0x80 ? `\\x${hex(number, 2)}` : `\\u${hex(number, 4)}`);
}

function hex(number: number, digits: number): string {
  return number.toString(16).padStart(digits, '0');
}

/** Escapes the characters that a terminal would interpret, except newlines and tabs. */
export function escapeControls(text: string): string {
  return text.replace(UNSAFE, (found) => {
    if (found === '\r\n') return '\n';
    return found === '\n' || found === '\t' ? found : escaped(found);
  });
}

/** Like `escapeControls`, but also escapes newlines and tabs. */
export function escapeControlsInLine(text: string): string {
  return text.replace(UNSAFE_IN_LINE, escaped);
}

/** Decodes UTF-8 and escapes invalid bytes as `\xNN`. */
export function textOfBytes(data: Uint8Array): string {
  return Buffer.from(data.buffer, data.byteOffset, data.byteLength)
    .toString('latin1')
    .replace(BYTES, (found) => (found.length > 1 ? Buffer.from(found, 'latin1').toString('utf8') : `\\x${hex(found.charCodeAt(0), 2)}`));
}
