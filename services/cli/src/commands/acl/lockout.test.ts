import { digestIdentity } from '@grove/typescript';
import { parseAcl } from '../../input/acl-text';
import { locksOut } from './lockout';

const IDENTITIES = [
  { scheme: 'ip', id: '10.1.2.3' },
  { scheme: 'digest', id: 'bob' },
  { scheme: 'role', id: 'staff' },
  { scheme: 'k8s', id: 'shop/web' },
];

test.each([
  ...['world:anyone', 'auth:', 'ip:10.1.2.3', 'ip:10.0.0.0/8', 'role:staff', 'k8s:shop/*'].map((who) => [who, false] as const),
  ...['ip:10.1.2.4', 'ip:11.0.0.0/8', 'ip:10.0.0.0/99', 'ip:::1', 'user:staff', 'k8s:sho/*'].map((who) => [who, true] as const),
  [`digest:${digestIdentity('bob', 'a:b').id}`, false],
  [`digest:${digestIdentity('bob', 'mistyped').id}`, true],
] as const)('an ACL for %s locks the caller out: %s', (who, expected) => {
  const acl = parseAcl(`${who}:cdrwa`);
  expect(locksOut(acl, IDENTITIES, [{ scheme: 'digest', credential: 'bob:a:b' }])).toBe(expected);
  expect(locksOut(acl, [{ scheme: 'super', id: '' }], [])).toBe(false);
});
