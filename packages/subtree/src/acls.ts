import type { Acl, Identity } from '@grove/wire';
import { isMasked } from '@grove/wire/client/rights';
import { Right } from './codes';

/** An ACL cannot be empty, so this entry stands for no permissions at all. */
const NOBODY: Acl = { rights: 0, identity: { scheme: 'world', id: 'anyone' } };
/** The schemes of the identities to which the `auth` scheme does not expand. */
const UNAUTHENTICATED = new Set(['world', 'ip', 'role', 'group']);
/** A temporary ACL grants all permissions in these two overlapping entries. A later run recognizes it by that unusual form. */
const TEMPORARY_PERMISSIONS = [Right.admin | Right.read | Right.write, Right.admin | Right.create | Right.delete] as const;

export function isSameIdentity(one: Identity, other: Identity): boolean {
  return one.scheme === other.scheme && one.id === other.id;
}

/** Compares two ACLs, ignoring order and duplicates. If `other` has masked hashes, digest entries are compared by user name only. */
export function isSameAcl(one: readonly Acl[], other: readonly Acl[]): boolean {
  const masks = other.some(isMasked);
  const keyOf = ({ rights, identity: { scheme, id } }: Acl): string =>
    `${rights} ${scheme}:${masks && scheme === 'digest' ? id.replace(/:[^:]*$/, '') : id}`;
  const textOf = (acl: readonly Acl[]): string => JSON.stringify([...new Set(acl.map(keyOf))].sort());
  return textOf(one) === textOf(other);
}

/** Returns true if the ACL certainly grants the `needed` permissions to a caller. Address ranges are not evaluated. */
export function grants(acl: readonly Acl[], caller: readonly Identity[], needed: number): boolean {
  if (caller.some(({ scheme }) => scheme === 'super')) return true;
  const isCaller = (identity: Identity): boolean =>
    identity.scheme === 'world' || identity.scheme === 'auth' || caller.some((own) => isSameIdentity(own, identity));
  return (acl.reduce((sum, { rights, identity }) => (isCaller(identity) ? sum | rights : sum), 0) & needed) === needed;
}

/** Returns true if an ACL restricts nobody, like that of a znode that was created without one. */
export function isOpen(acl: readonly Acl[]): boolean {
  return acl.some(({ rights, identity }) => identity.scheme === 'world' && rights === Right.all);
}

/**
 * Returns an ACL that grants nobody more than either ACL does. Data and ACL cannot be changed in one write, so this ACL applies while the
 * data changes: the new data must not be readable under the old ACL, nor the old data under the new ACL.
 */
export function commonAcl(one: readonly Acl[], other: readonly Acl[]): Acl[] {
  const limit = (acl: readonly Acl[], by: readonly Acl[]): Acl[] =>
    acl.map(({ rights, identity }) => {
      const matching = by.filter((each) => each.identity.scheme === 'world' || isSameIdentity(each.identity, identity));
      return { rights: rights & matching.reduce((sum, each) => sum | each.rights, 0), identity };
    });
  const entries = [...limit(one, other), ...limit(other, one)].filter(({ rights }) => rights !== 0);
  const distinct = new Map(entries.map((entry) => [`${entry.rights} ${entry.identity.scheme}:${entry.identity.id}`, entry]));
  return distinct.size === 0 ? [NOBODY] : [...distinct.values()];
}

/**
 * Returns `acl` with additional permissions for the caller, or null if they would expose the znode to others. Digest entries are omitted,
 * because the admin permission would let the caller read their hashes.
 */
export function withCaller(acl: readonly Acl[], caller: readonly Identity[], permissions: readonly number[]): Acl[] | null {
  // Several clients can share an address, so it is used only if the znode is readable without a login.
  const isPublic = acl.some((entry) => (entry.rights & Right.read) !== 0 && ['world', 'ip'].includes(entry.identity.scheme));
  const isAuthenticated = caller.some(({ scheme }) => !UNAUTHENTICATED.has(scheme));
  const identity = isAuthenticated ? { scheme: 'auth', id: '' } : caller.find(({ scheme }) => isPublic && scheme === 'ip');
  if (identity === undefined) return null;
  return [...acl.filter((entry) => entry.identity.scheme !== 'digest'), ...permissions.map((each) => ({ rights: each, identity }))];
}

/** Returns the ACL under which the caller can create the children of a znode whose final ACL forbids that. */
export function temporaryAcl(final: readonly Acl[], caller: readonly Identity[]): Acl[] | null {
  return withCaller(final, caller, TEMPORARY_PERMISSIONS);
}

export function isTemporaryAcl(acl: readonly Acl[]): boolean {
  const [first, second] = TEMPORARY_PERMISSIONS;
  return acl.some(
    (one) => one.rights === first && acl.some((other) => other.rights === second && isSameIdentity(one.identity, other.identity)),
  );
}
