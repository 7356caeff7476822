import { normalizePem, textEncodingOf } from '@grove/client';
import { formatError, usageError } from '../errors/cli-error';

/** Decodes a text file in UTF-8 or UTF-16, with or without a byte order mark. `label` describes the file in error messages. */
export function textOfFile(bytes: Uint8Array, label: string): string {
  try {
    return new TextDecoder(textEncodingOf(bytes), { fatal: true }).decode(bytes);
  } catch {
    throw usageError(`${label} is not UTF-8 or UTF-16 text; save it as UTF-8`);
  }
}

/** Normalizes the encoding, line endings and indentation of a PEM file. */
export function pemOfFile(bytes: Uint8Array, label: string): Uint8Array {
  try {
    return normalizePem(bytes, label);
  } catch (error) {
    throw usageError(formatError(error));
  }
}
