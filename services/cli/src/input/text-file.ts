import { usageError } from '../errors/cli-error';

/** Byte order marks. */
const marks = [
  { encoding: 'utf-8', bytes: [0xef, 0xbb, 0xbf] },
  { encoding: 'utf-16le', bytes: [0xff, 0xfe] },
  { encoding: 'utf-16be', bytes: [0xfe, 0xff] },
] as const;

/** Decodes a text file in UTF-8 or UTF-16, with or without a byte order mark. `label` describes the file in error messages. */
export function textOfFile(bytes: Uint8Array, label: string): string {
  try {
    return new TextDecoder(encodingOf(bytes), { fatal: true }).decode(bytes);
  } catch {
    throw usageError(`${label} is not UTF-8 or UTF-16 text; save it as UTF-8`);
  }
}

const PEM_START = '-----BEGIN ';

/** Normalizes the encoding, line endings and indentation of a PEM file. Text around the PEM blocks may be in any encoding. */
export function pemOfFile(bytes: Uint8Array, label: string): Uint8Array {
  const encoding = encodingOf(bytes);
  const text = encoding === 'utf-8' ? Buffer.from(bytes).toString('latin1') : new TextDecoder(encoding).decode(bytes);
  const start = text.indexOf(PEM_START);
  if (start < 0)
    throw usageError(
      `${label} is not a PEM file: "${PEM_START}" is missing. To convert a DER certificate, run \`openssl x509 -inform der -in FILE\``,
    );
  return Buffer.from(text.slice(start).replace(/[ \t]*(?:\r\n?|\n)[ \t]*/g, '\n'), 'latin1');
}

function encodingOf(bytes: Uint8Array): string {
  const marked = marks.find((mark) => mark.bytes.every((byte, at) => bytes[at] === byte));
  if (marked !== undefined) return marked.encoding;
  // Detect UTF-16 that has no byte order mark. The files that the CLI reads start with an ASCII character, and in UTF-16 one of that
  // character's two bytes is 0.
  const [first, second] = bytes;
  if (first === 0 && second !== undefined && second !== 0) return 'utf-16be';
  return second === 0 && first !== undefined && first !== 0 ? 'utf-16le' : 'utf-8';
}
