import type { HoldRequest, HoldResponse } from '@grove/recipes';
import { decodeMessage, encodeMessage } from '@grove/wire';

export function encodeHoldRequest({ credentials, session, zxidBeforeFirstAttempt, ...fields }: HoldRequest): Uint8Array {
  return encodeMessage('HoldRequest', { ...fields, call: { ...session, credentials, zxidBeforeFirstAttempt } });
}

export function decodeHoldResponse(bytes: Uint8Array): HoldResponse | null {
  return decodeMessage('HoldResponse', bytes);
}
