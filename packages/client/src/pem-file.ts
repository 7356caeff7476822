/** Byte order marks. */
const marks = [
  { encoding: 'utf-8', bytes: [0xef, 0xbb, 0xbf] },
  { encoding: 'utf-16le', bytes: [0xff, 0xfe] },
  { encoding: 'utf-16be', bytes: [0xfe, 0xff] },
] as const;

export const PEM_START = '-----BEGIN ';

/**
 * Normalizes the encoding, line endings and indentation of a PEM file. Text around the PEM blocks may be in any encoding. `label` describes
 * the file in error messages.
 * @internal
 */
export function normalizePem(bytes: Uint8Array, label: string): Buffer {
  const encoding = textEncodingOf(bytes);
  const text = encoding === 'utf-8' ? Buffer.from(bytes).toString('latin1') : new TextDecoder(encoding).decode(bytes);
  const start = text.indexOf(PEM_START);
  if (start < 0)
    throw new Error(
      `${label} is not a PEM file: "${PEM_START}" is missing. To convert a DER certificate, run \`openssl x509 -inform der -in FILE\`; to decode a Kubernetes Secret's value, run \`base64 -d FILE\``,
    );
  return Buffer.from(text.slice(start).replace(/[ \t]*(?:\r\n?|\n)[ \t]*/g, '\n'), 'latin1');
}

/**
 * Detects whether a file that starts with an ASCII character or a byte order mark is UTF-8 or UTF-16.
 * @internal
 */
export function textEncodingOf(bytes: Uint8Array): string {
  const marked = marks.find((mark) => mark.bytes.every((byte, at) => bytes[at] === byte));
  if (marked !== undefined) return marked.encoding;
  // In UTF-16, one of an ASCII character's two bytes is 0.
  const [first, second] = bytes;
  if (first === 0 && second !== undefined && second !== 0) return 'utf-16be';
  return second === 0 && first !== undefined && first !== 0 ? 'utf-16le' : 'utf-8';
}
