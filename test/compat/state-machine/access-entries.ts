import { KEY_MARKER_PREFIX, encodeLogin } from '@grove/tree';
import { EntryKind, encodeOperation, type Operation } from '@grove/wire';
import { POLICY_ACL, POLICY_PATH, encodePolicy, rightNames, type AccessPolicy, type AccessRule } from '@grove/access-policy';
import type { SeededRandom } from '@grove/test-kit';
import type { LoggedEntry } from './entry-bytes';

const USER = { name: 'alice', id: '0123456789abcdef', password: `$scrypt$ln=15,r=8,p=3$${'A'.repeat(22)}$${'A'.repeat(43)}` };
/** Subjects for random access rules. `role:missing` names an undefined role, which makes the policy invalid. So does the wildcard, from feature level 8. */
const SUBJECTS = ['world:anyone', 'auth:', 'user:alice', 'group:staff', 'role:team', 'ip:10.0.0.0/29', 'role:missing', 'group:*'];
const PATHS = ['/', '/w', '/w/n1', '/q', '/e', '/k', '/a'];
const REVOKED_KEY = 'ab'.repeat(32);
/** Marks a caller whose certificate some of the policies revoke. */
export const KEY_MARKER = KEY_MARKER_PREFIX + REVOKED_KEY;

/** Returns a password or token login in its log entry encoding. */
export function randomLogin(random: SeededRandom, timeMs: number): string {
  return random.chance(0.5)
    ? encodeLogin({ identities: [`user:${USER.name}`], expiresAtMs: 0, userId: USER.id })
    : encodeLogin({ identities: ['oidc:bob', 'group:staff'], expiresAtMs: timeMs + random.below(5_000), userId: '' });
}

/**
 * Returns an entry that creates, replaces or deletes the access policy. Some of the policies omit the test user, which revokes that user's
 * logins.
 */
export function randomPolicyWrite(random: SeededRandom): LoggedEntry {
  const rule = (): AccessRule => ({
    path: random.pick(PATHS),
    who: random.pick(SUBJECTS),
    [random.chance(0.5) ? 'allow' : 'deny']: rightNames.filter(() => random.chance(0.5)),
  });
  const policy: AccessPolicy = {
    anonymous: random.chance(0.8),
    users: random.chance(0.7) ? [USER] : [],
    roles: [
      { name: 'admin', members: ['x509:CN=admin'] },
      { name: 'team', members: ['group:staff'] },
    ],
    rules: [{ path: '/', who: random.chance(0.7) ? 'world:anyone' : 'auth:', allow: rightNames }, rule(), rule()],
    ...(random.chance(0.2) && { revoked: [{ key: REVOKED_KEY, subject: 'CN=leaked' }] }),
  };
  const [path, data] = [POLICY_PATH, encodePolicy(policy)];
  const operation = random.pick<Operation>([
    { type: 'create', path, data, acl: POLICY_ACL, kind: 'persistent', sequential: false },
    { type: 'setData', path, data, version: null },
    { type: 'delete', path, version: random.below(3) },
  ]);
  return { kind: EntryKind.command, operation: encodeOperation(operation), caller: random.chance(0.9) ? ['super:'] : [] };
}
