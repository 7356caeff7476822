import { encodeUtf8 } from '@grove/wire';
import { decodeTextFile, NOT_PEM_TEXT } from '@grove/platform/text-file';

export const PEM_START = '-----BEGIN ';

/**
 * Normalizes the encoding, line endings and indentation of a PEM file. `label` describes the file in error messages.
 * @internal
 */
export function normalizePem(bytes: Uint8Array, label: string): Buffer {
  const text = decodeTextFile(bytes);
  if (text === null) throw new Error(`${label} ${NOT_PEM_TEXT}`);
  if (!text.includes(PEM_START))
    throw new Error(`${label} is not a PEM file: "${PEM_START}" is missing. To decode a Kubernetes Secret's value, run \`base64 -d FILE\``);
  return Buffer.from(encodeUtf8(text.slice(text.indexOf(PEM_START)).replace(/[ \t]*(?:\r\n?|\n)[ \t]*/g, '\n')));
}
