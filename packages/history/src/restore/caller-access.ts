import { Right } from '@grove/wire';
import type { Acl, Identity } from '@grove/wire';

/** The schemes of identities that do not identify an authenticated caller, so that the `auth` scheme does not expand to them. */
const UNAUTHENTICATED = new Set(['world', 'ip', 'role', 'group']);

/** Decides when a restore needs a temporary ACL in order to create a znode's children or advance its sequence counter. */
export class CallerAccess {
  /** @param identities The result of whoAmI. */
  constructor(private readonly identities: readonly Identity[]) {}

  /** Returns true if the ACL certainly grants the permissions. Digest entries and address ranges cannot be matched against whoAmI. */
  suffices(acl: readonly Acl[], needed: number): boolean {
    const has = (identity: Identity): boolean => this.identities.some(({ scheme, id }) => scheme === identity.scheme && id === identity.id);
    if (this.identities.some(({ scheme }) => scheme === 'super')) return true;
    const granted = acl.reduce((all, { rights, identity }) => (identity.scheme === 'world' || has(identity) ? all | rights : all), 0);
    return (granted & needed) === needed;
  }

  /**
   * Returns an ACL that lets the caller finish restoring a znode, or null if the caller has no identity. It omits digest entries, because
   * ADMIN would let the caller read their hashes.
   */
  temporaryAcl(final: readonly Acl[]): readonly Acl[] | null {
    const isAuthenticated = this.identities.some(({ scheme }) => !UNAUTHENTICATED.has(scheme));
    const identity = isAuthenticated ? { scheme: 'auth', id: '' } : this.identities.find(({ scheme }) => scheme === 'ip');
    if (identity === undefined) return null;
    return [...final.filter((entry) => entry.identity.scheme !== 'digest'), { rights: Right.create | Right.admin, identity }];
  }
}
