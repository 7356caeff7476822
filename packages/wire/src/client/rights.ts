import type { Identity } from '../generated/messages';

/** The permission bits of an {@link Acl}, with ZooKeeper's values. Combine them with `|`. */
export const Right = { read: 1, write: 2, create: 4, delete: 8, admin: 16, all: 31 } as const;

/** Returns true if a server has replaced the entry's password hash with `x`, as it does for a caller without the admin permission. */
export function isMasked({ identity }: { readonly identity?: Partial<Identity> }): boolean {
  return identity?.scheme === 'digest' && identity.id?.endsWith(':x') === true;
}
