import type { Json } from '@grove/wire';
import { grantedBy, validateEntry } from './acl-rules';

const entry = (scheme: string, id: string, rights = 31): Json.Acl => ({ rights, identity: { scheme, id }, noRights: false });
const hash = `${'A'.repeat(27)}=`;
const caller = [
  { scheme: 'ip', id: '10.1.2.3' },
  { scheme: 'digest', id: 'bob' },
  { scheme: 'role', id: 'ops' },
];

test.each([
  ['world', 'anyone', 31],
  ['auth', '', 31],
  ['ip', '10.0.0.0/8', 31],
  ['ip', '10.1.2.4', 0],
  ['role', 'ops', 31],
  ['user', 'ops', 0],
  ['digest', `bob:${hash}`, 31],
  ['digest', 'bob:another', 0],
])('an entry for %s:%s is known to grant %d', (scheme, id, granted) => {
  expect(grantedBy([entry(scheme, id)], caller, [entry('digest', `bob:${hash}`)])).toBe(granted);
});

test('a superuser cannot be locked out', () => {
  expect(grantedBy([], [{ scheme: 'super', id: '' }], [])).toBe(31);
});

test('refuses masked hashes, passwords in place of hashes, and entries without permissions', () => {
  expect(validateEntry(entry('digest', 'bob:x'), [entry('digest', 'bob:x')])).toContain('masked');
  expect(validateEntry(entry('digest', 'bob:secret'), [])).toContain('USER:HASH');
  expect(validateEntry(entry('world', 'anyone', 0), [])).toContain('at least one permission');
  expect(validateEntry(entry('digest', `bob:${hash}`), [])).toBeNull();
});
