import type { Auth, GroveClient } from '@grove/typescript';
import type { Library } from '../release';

const ALL = ['read', 'write', 'create', 'delete', 'admin'] as const;

/**
 * The users in the recorded access policy. Alice has the role `billing`. Bob has read-only access to `/billing`, and no access to
 * `/billing/keys`.
 */
export const Login = {
  alice: { scheme: 'password', credential: 'alice:first secret' },
  bob: { scheme: 'password', credential: 'bob:second' },
} as const satisfies Record<string, Auth>;

/** Creates an access policy with users, roles, allow rules, a deny rule and a revoked certificate, and the znodes that it protects. */
export async function writeAccessPolicy(library: Library, admin: GroveClient): Promise<void> {
  await admin.create('/billing/keys', 'private', { parents: true });
  await library.createPolicy(admin, {
    anonymous: true,
    users: [await library.newUser('alice', 'first secret'), await library.newUser('bob', 'second', { sasl: true })],
    roles: [
      { name: 'admin', members: ['x509:CN=operator,O=grove'] },
      { name: 'billing', members: ['user:alice', 'group:billing'] },
    ],
    rules: [
      { path: '/kinds', who: 'world:anyone', allow: ALL },
      { path: '/recipes', who: 'world:anyone', allow: ALL },
      { path: '/billing', who: 'role:billing', allow: ALL },
      { path: '/billing', who: 'user:bob', allow: ['read'] },
    ],
  });
  await library.changePolicy(admin, (policy) => ({
    ...policy,
    rules: [...policy.rules, { path: '/billing/keys', who: 'user:bob', deny: ALL }],
    revoked: [{ key: 'ab'.repeat(32), subject: 'CN=leaked' }],
  }));
  await admin.create('/billing/by-role', 'its ACL names a role', {
    acl: [{ rights: library.Right.all, identity: { scheme: 'role', id: 'billing' } }],
  });
}
