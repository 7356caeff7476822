import type { AccessRule } from './index';
import { policyMistakes } from './policy-mistakes';

const mistakesOf = (rules: AccessRule[], members: string[] = []): string[] =>
  policyMistakes({
    roles: [
      { name: 'admin', members: ['user:root'] },
      { name: 'team', members },
    ],
    rules,
  }).map(({ summary, message }) => {
    expect(summary).toMatch(/^[ -~]{1,120}$/);
    return message;
  });
const deny = (path: string, who = 'user:bob'): AccessRule => ({ path, who, deny: ['read'] });

test.each<[AccessRule[], RegExp]>([
  [[deny('/app/keys/*')], /a rule for \/app\/keys covers/],
  [[deny('/app/**/keys')], /a rule for \/app covers/],
  [[deny('/{a,b}')], /a rule for \/ covers/],
  [[deny('/a', 'group:interns-*')], /^group:interns-\* matches only that exact name/],
  [[deny('/a', 'k8s:team-*/*')], /matches only that exact name/],
  [[deny('/a', 'x509:CN=*')], /matches only that exact name/],
  [[deny('/a', 'digest:bob:secret')], /^no login can match digest:bob:HASH/],
  [[deny('/a', 'user:root')], /no rule restricts the admin role/],
  [[deny('/a', 'world:anyone'), { path: '/a/b', who: 'user:bob', allow: ['read'] }], /the denial at \/a overrides it/],
])('reports %j', (rules, mistake) => {
  expect(mistakesOf(rules)).toEqual([expect.stringMatching(mistake)]);
});

test('reports a pattern among the members of a role', () => {
  expect(mistakesOf([], ['spiffe://example.org/ns/*'])).toHaveLength(1);
});

test('accepts rules that work', () => {
  const partlyDenied: AccessRule = { path: '/a/b', who: 'user:bob', allow: ['read', 'write'] };
  expect(mistakesOf([deny('/a'), partlyDenied, deny('/b', 'k8s:team/*'), deny('/c', 'x509:CN=*.example.com')])).toEqual([]);
});

test('reports only the mistakes that a change adds', () => {
  const grant: AccessRule = { path: '/b/c', who: 'user:bob', allow: ['read'] };
  const before = { roles: [{ name: 'admin', members: ['x509:root'] }], rules: [deny('/a/*'), deny('/a', 'group:a*'), grant] };
  const added = (...rules: AccessRule[]): string[] =>
    policyMistakes({ ...before, rules: [...before.rules, ...rules] }, before).map(({ summary }) => summary.split(';')[0] ?? '');
  expect(added(deny('/b'))).toEqual([]);
  expect(added(deny('/a/*', 'user:eve'))).toEqual(['rules[3]: paths have no wildcards']);
  expect(added(deny('/b', 'group:a*'))).toEqual(['rules[3]: no client can have this identity']);
  expect(added(deny('/b'), { ...grant, path: '/b/d' })).toEqual(['rules[4]: a denial overrides this grant']);
  expect(policyMistakes({ ...before, roles: [{ name: 'admin', members: ['user:bob'] }] }, before)).toHaveLength(1);
});
