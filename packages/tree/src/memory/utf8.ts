import { decodeUtf8 } from '@grove/wire';

/**
 * UTF-8 conversion for paths and other short strings. Unlike `encodeUtf8` in packages/wire, this module encodes a lone surrogate as three
 * bytes, so that path validation rejects it. Replacing the surrogate with U+FFFD would produce a different, valid path.
 */

// Cache the functions in local constants, because global lookups are slow in Jest's sandbox.
const { fromCharCode, fromCodePoint } = String;

/** Writes the string at `position` and returns the end position. The target needs 3 bytes per UTF-16 code unit. */
export function writeUtf8(text: string, target: Uint8Array, position: number): number {
  for (let i = 0; i < text.length; i += 1) {
    const unit = text.charCodeAt(i);
    if (unit < 0x80) {
      target[position++] = unit;
    } else if (unit < 0x800) {
      target[position++] = 0xc0 | (unit >> 6);
      target[position++] = 0x80 | (unit & 0x3f);
    } else {
      const point = text.codePointAt(i) ?? unit;
      if (point > 0xffff) {
        i += 1;
        target[position++] = 0xf0 | (point >> 18);
        target[position++] = 0x80 | ((point >> 12) & 0x3f);
      } else {
        target[position++] = 0xe0 | (point >> 12);
      }
      target[position++] = 0x80 | ((point >> 6) & 0x3f);
      target[position++] = 0x80 | (point & 0x3f);
    }
  }
  return position;
}

/** Saves an allocation for short strings. V8 allocates arrays of more than 64 bytes outside its heap, which is slow. */
const scratch = new Uint8Array(3 * 1024);

export function utf8Bytes(text: string): Uint8Array {
  const target = text.length * 3 <= scratch.length ? scratch : new Uint8Array(text.length * 3);
  return target.slice(0, writeUtf8(text, target, 0));
}

/** Decodes bytes that are known to be valid UTF-8, such as stored paths (see path-scan.ts). */
export function readUtf8(source: Uint8Array, start: number, end: number): string {
  return decodeUtf8(source, start, end) ?? readLeniently(source, start, end);
}

/** A slower decoder that also accepts lone surrogates. V8 stores the result as a rope, which takes much more memory than a flat string. */
function readLeniently(source: Uint8Array, start: number, end: number): string {
  let text = '';
  let position = start;
  while (position < end) {
    const lead = source[position++] ?? 0;
    if (lead < 0x80) {
      text += fromCharCode(lead);
    } else if (lead < 0xe0) {
      text += fromCharCode(((lead & 0x1f) << 6) | ((source[position++] ?? 0) & 0x3f));
    } else if (lead < 0xf0) {
      const high = (source[position++] ?? 0) & 0x3f;
      text += fromCharCode(((lead & 0x0f) << 12) | (high << 6) | ((source[position++] ?? 0) & 0x3f));
    } else {
      const first = (source[position++] ?? 0) & 0x3f;
      const second = (source[position++] ?? 0) & 0x3f;
      const code = ((lead & 0x07) << 18) | (first << 12) | (second << 6) | ((source[position++] ?? 0) & 0x3f);
      // An out-of-range code point can come only from a corrupted or crafted snapshot.
      if (code > 0x10ffff) throw new Error(`invalid UTF-8: code point ${code.toString(16)} is out of range`);
      text += fromCodePoint(code);
    }
  }
  return text;
}
