import { encodePolicy } from '@grove/access-policy';
import { Policy } from './policy';
import { Principals } from './principals';

const key = 'a'.repeat(64);
const roles = [{ name: 'admin', members: ['x509:CN=root'] }];
const document = encodePolicy({ anonymous: true, users: [], roles, rules: [], revoked: [{ key, subject: 'CN=root' }] });

test('a policy with revocations is invalid below feature level 8, as it is for the previous release', () => {
  expect(Policy.of(document, 1, 7)).toContain('requires feature level 8');
});

test('a write that was logged with a revoked certificate is applied without any identity', () => {
  const principals = new Principals(Policy.of(document, 1) as Policy);
  const withKey = (hash: string) => principals.of([], ['x509:CN=root', `key:${hash}`, 'super:']);
  expect(withKey(key)).toMatchObject({ identities: [], isSuperuser: false, isAdmitted: false, revoked: 'certificate' });
  expect(withKey('b'.repeat(64))).toMatchObject({ identities: ['x509:CN=root', 'super:', 'role:admin'], revoked: null });
});
