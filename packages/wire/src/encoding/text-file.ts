// @ts-expect-error The library is an ES module. bundle.mjs inlines it into the compiled file.
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';

declare class TextDecoder {
  constructor(label: string, options: { fatal: boolean });
  decode(bytes: Uint8Array): string;
}

/** Returns the encoding that the WHATWG "decode" algorithm selects: that of the byte order mark, and otherwise UTF-8. */
export const textEncodingOf = (start: Uint8Array): string => getBOMEncoding(start) ?? 'utf-8';

export const NOT_TEXT = 'is not UTF-8 text, or UTF-16 text with a byte order mark; save it as UTF-8';

/** Returns the text of a file without its byte order mark, or null if the file has invalid bytes or a NUL character. */
export function decodeTextFile(bytes: Uint8Array): string | null {
  try {
    const text = new TextDecoder(textEncodingOf(bytes), { fatal: true }).decode(bytes);
    // UTF-16 without a byte order mark can be valid UTF-8, in which every other character is NUL.
    return text.includes('\0') ? null : text;
  } catch {
    return null;
  }
}
