import type { Json } from '@grove/wire';

const words: readonly (readonly [number, string])[] = [
  [1, 'read'],
  [2, 'write data'],
  [4, 'create children'],
  [8, 'delete children'],
  [16, 'admin'],
];

/** Describes the permissions of an ACL entry. */
export function describePermissions({ rights }: Json.Acl): string {
  if (rights === 31) return 'all permissions';
  const allowed = words.filter(([right]) => (rights & right) !== 0).map(([, word]) => word);
  return allowed.length === 0 ? 'no permissions' : allowed.join(', ');
}

/** Describes the identity of an ACL entry. */
export function describeIdentity({ identity }: Json.Acl): string {
  const { scheme = '', id = '' } = identity ?? {};
  switch (scheme) {
    case 'world':
      return 'Anyone (world:anyone)';
    case 'digest':
      return `User ${id.replace(/:[^:]*$/, '')}`;
    case 'ip':
      return `Clients from ${id}`;
    case 'x509':
      return `Certificate ${id}`;
    default:
      return `${scheme}:${id}`;
  }
}
