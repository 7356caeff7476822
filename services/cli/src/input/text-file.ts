import { readFileSync } from 'node:fs';
import { normalizePem } from '@grove/typescript';
import { decodeTextFile, NOT_TEXT } from '@grove/platform/text-file';
import { asUsageError, formatError, usageError } from '../errors/cli-error';

/** Reads the file given to a command-line option. `option` names the option in errors. */
export function bytesOfFile(option: string, file: string): Uint8Array {
  try {
    return readFileSync(file);
  } catch (error) {
    throw usageError(`${option}: ${formatError(error)}`);
  }
}

/** Decodes a text file. `label` describes the file in error messages. */
export function textOfFile(bytes: Uint8Array, label: string): string {
  const text = decodeTextFile(bytes);
  if (text === null) throw usageError(`${label} ${NOT_TEXT}`);
  return text;
}

/** Normalizes the encoding, line endings and indentation of a PEM file. */
export function pemOfFile(bytes: Uint8Array, label: string): Uint8Array {
  return asUsageError(() => normalizePem(bytes, label));
}
