import { digestIdentity } from '@grove/typescript';
import type { OperationOf } from './history';

/** This file models digest authentication for the credentials in recorded histories. */

/** Whether the server must accept an `addAuth`: it uses the digest scheme and has a user and a password. */
export function isValidCredential({ credential }: OperationOf<'addAuth'>): boolean {
  return credential.scheme === 'digest' && /^[^:]+:./.test(credential.credential);
}

/** Returns the digest identity for `user:password`. */
export function digestOf(credential: string): string {
  const colon = credential.indexOf(':');
  return digestIdentity(credential.slice(0, colon), credential.slice(colon + 1)).id;
}
