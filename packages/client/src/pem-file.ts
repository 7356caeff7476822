import { decodeTextFile, NOT_TEXT } from '@grove/wire/dist/encoding/text-file';

export const PEM_START = '-----BEGIN ';

/**
 * Normalizes the encoding, line endings and indentation of a PEM file. `label` describes the file in error messages.
 * @internal
 */
export function normalizePem(bytes: Uint8Array, label: string): Buffer {
  const text = decodeTextFile(bytes);
  if (text?.includes(PEM_START) !== true)
    throw new Error(
      `${label} is not a PEM file: ${text === null ? `it ${NOT_TEXT}` : `"${PEM_START}" is missing`}. To convert a DER certificate, run \`openssl x509 -inform der -in FILE\`; to decode a Kubernetes Secret's value, run \`base64 -d FILE\``,
    );
  return Buffer.from(text.slice(text.indexOf(PEM_START)).replace(/[ \t]*(?:\r\n?|\n)[ \t]*/g, '\n'));
}
