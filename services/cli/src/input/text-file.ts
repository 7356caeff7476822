import { normalizePem } from '@grove/client';
import { decodeTextFile, NOT_TEXT } from '@grove/wire/dist/encoding/text-file';
import { formatError, usageError } from '../errors/cli-error';

/** Decodes a text file. `label` describes the file in error messages. */
export function textOfFile(bytes: Uint8Array, label: string): string {
  const text = decodeTextFile(bytes);
  if (text === null) throw usageError(`${label} ${NOT_TEXT}`);
  return text;
}

/** Normalizes the encoding, line endings and indentation of a PEM file. */
export function pemOfFile(bytes: Uint8Array, label: string): Uint8Array {
  try {
    return normalizePem(bytes, label);
  } catch (error) {
    throw usageError(formatError(error));
  }
}
