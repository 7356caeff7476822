import { decodeOperation } from '@grove/wire';
import type { Credential } from '../api';

/** Returns the credential of the addAuth operation in buffer[start, end), or null if the operation is malformed. */
export function decodeCredential(buffer: Uint8Array, start: number, end: number): Credential | null {
  const operation = decodeOperation(buffer, start, end);
  return operation?.type === 'addAuth' ? operation.credential : null;
}
