import type { Acl } from '@grove/wire';
import { Feature } from '../feature-level';

/** A simple implementation of ACLs for the reference model. Identities are `scheme:id` strings. */

export const RIGHT = { read: 1, write: 2, create: 4, delete: 8, admin: 16, all: 31 } as const;

/** A stored ACL, with `auth` expanded and duplicates removed. */
export type ReferenceAcl = readonly { readonly rights: number; readonly identity: string }[];

export const OPEN_ACL: ReferenceAcl = [{ rights: RIGHT.all, identity: 'world:anyone' }];
export const READ_ONLY_ACL: ReferenceAcl = [{ rights: RIGHT.read, identity: 'world:anyone' }];

/** A caller's identities: those of its session, and those of its connection and call. */
export interface ReferenceCaller {
  readonly session: readonly string[];
  readonly call: readonly string[];
}

export const ANONYMOUS: ReferenceCaller = { session: [], call: [] };

/** Returns the ACL with `auth` entries expanded and duplicates removed, or null if the ACL is invalid (INVALIDACL). */
export function expandAcl(acl: readonly Acl[], caller: ReferenceCaller, featureLevel: number): ReferenceAcl | null {
  const kept: { rights: number; identity: string }[] = [];
  const add = (permissions: number, identity: string): void => {
    if (!kept.some((entry) => entry.rights === permissions && entry.identity === identity)) kept.push({ rights: permissions, identity });
  };
  for (const { rights, identity } of acl) {
    if (rights < (featureLevel >= Feature.emptyPermissions ? 0 : 1) || rights > RIGHT.all || identity.scheme.includes(':')) return null;
    if (identity.scheme === 'auth') {
      const authenticated = [...caller.session, ...caller.call].filter((each) => each.startsWith('digest:') || each.startsWith('x509:'));
      if (authenticated.length === 0) return null;
      for (const each of authenticated) add(rights, each);
      continue;
    }
    if (!isWellFormed(identity.scheme, identity.id)) return null;
    add(rights, `${identity.scheme}:${identity.id}`);
  }
  return kept;
}

export function grants(acl: ReferenceAcl, right: number, caller: ReferenceCaller): boolean {
  const own = [...caller.session, ...caller.call];
  if (own.some((identity) => identity === 'super' || identity.startsWith('super:'))) return true;
  return acl.some(
    (entry) =>
      (entry.rights & right) !== 0 &&
      (entry.identity === 'world:anyone' || own.some((identity) => identityMatches(entry.identity, identity))),
  );
}

/** Replaces the password hash of a digest identity. */
export function withoutHash(identity: string, replacement: string): string {
  return identity.startsWith('digest:') ? identity.slice(0, identity.lastIndexOf(':')) + replacement : identity;
}

export function identityOf(text: string): Acl['identity'] {
  const colon = text.indexOf(':');
  return colon < 0 ? { scheme: text, id: '' } : { scheme: text.slice(0, colon), id: text.slice(colon + 1) };
}

function isWellFormed(scheme: string, id: string): boolean {
  if (scheme === 'world') return id === 'anyone';
  if (scheme === 'digest') return /^[^:]+:[^:]+$/.test(id);
  if (scheme === 'x509') return id !== '';
  return scheme === 'ip' && bitsOf(id) !== null;
}

function identityMatches(granted: string, identity: string): boolean {
  if (!granted.startsWith('ip:') || !identity.startsWith('ip:')) return granted === identity;
  const [block, address] = [bitsOf(granted.slice(3)), bitsOf(identity.slice(3))];
  return block !== null && address !== null && address.startsWith(block);
}

/** Returns the prefix bits of an IPv4 address or CIDR block as a binary string. */
function bitsOf(text: string): string | null {
  const match = /^(\d{1,3})\.(\d{1,3})\.(\d{1,3})\.(\d{1,3})(?:\/(\d{1,2}))?$/.exec(text);
  if (match === null) return null;
  const [, ...numbers] = match.map((part) => (part === undefined ? 32 : Number(part)));
  const bits = numbers.slice(0, 4).map((byte) => byte.toString(2).padStart(8, '0'));
  const length = match[5] === undefined ? 32 : Number(match[5]);
  return bits.some((byte) => byte.length > 8) || length > 32 ? null : bits.join('').slice(0, length);
}
