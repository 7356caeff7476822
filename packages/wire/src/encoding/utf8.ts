/**
 * UTF-8 encoding without Node's Buffer. Znode paths are short and almost always ASCII, so short ASCII strings take a fast path. Other text
 * uses TextEncoder and TextDecoder.
 */

declare class TextEncoder {
  encodeInto(source: string, destination: Uint8Array): { read: number; written: number };
  encode(source: string): Uint8Array;
}
declare class TextDecoder {
  constructor(label: string, options: { fatal: boolean; ignoreBOM: boolean });
  decode(bytes: Uint8Array): string;
}

const encoder = new TextEncoder();
// `fatal` makes invalid UTF-8 an error, because substituting replacement characters could turn an invalid znode path into a different,
// valid path. `ignoreBOM` keeps a byte order mark as data.
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Above this length in bytes, TextDecoder is faster than decoding ASCII in a JavaScript loop. */
const ASCII_LOOP_MAX = 64;
/**
 * Reusable arrays of character codes, indexed by string length. Strings are built from these arrays instead of with `+=`, because V8 stores
 * a concatenated string as a rope, which uses 32 bytes per character.
 */
const codesByLength = Array.from({ length: ASCII_LOOP_MAX + 1 }, (_, length) => Array.from({ length }, () => 0));
const { fromCharCode } = String;

/** Encodes a string. A lone surrogate becomes U+FFFD. */
export function encodeUtf8(text: string): Uint8Array {
  return encoder.encode(text);
}

/** Encodes a string into `target`, which must have 3 bytes of space per UTF-16 code unit. Returns the number of bytes written. */
export function encodeUtf8Into(text: string, target: Uint8Array, position: number): number {
  return encoder.encodeInto(text, target.subarray(position)).written;
}

/** Decodes bytes[start, end). Returns null if they are not valid UTF-8. */
export function decodeUtf8(bytes: Uint8Array, start = 0, end = bytes.length): string | null {
  const length = end - start;
  if (length === 0) return '';
  const codes = length <= ASCII_LOOP_MAX ? codesByLength[length] : undefined;
  if (codes !== undefined) {
    let position = start;
    for (; position < end; position++) {
      const byte = bytes[position] ?? 0x80;
      if (byte >= 0x80) break;
      codes[position - start] = byte;
    }
    if (position === end) return fromCharCode(...codes);
  }
  try {
    return decoder.decode(bytes.subarray(start, end));
  } catch {
    return null;
  }
}
