import { Policy } from '@grove/tree/internal/policy/policy';
import { encodePolicy, rightNames, type AccessRule } from '@grove/access-policy';
import { exposuresOf, type ListenerSettings } from './exposure';

const plain: ListenerSettings = { listenHost: '::', client: { tls: null, tlsRequire: false }, peer: { tls: null } };
const tls = { client: { tls: {}, tlsRequire: false }, peer: { tls: {} } };

function policyOf(anonymous: boolean, rules: AccessRule[]): Policy {
  const roles = [
    { name: 'admin', members: ['oidc:boss'] },
    { name: 'all', members: ['world:anyone'] },
  ];
  return Policy.of(encodePolicy({ anonymous, users: [], roles, rules }), 1) as Policy;
}
const closed = policyOf(false, []);

test.each<[string, Partial<ListenerSettings>, boolean, string[]]>([
  ['all interfaces, no protection', {}, true, ['no-tls', 'no-access-control']],
  ['a host name', { listenHost: '127.example' }, true, ['no-tls', 'no-access-control']],
  ['a closed policy without TLS', { listenHost: '10.0.0.7' }, false, ['no-tls']],
  ['client TLS only', { client: tls.client }, false, ['no-tls']],
  ['TLS without a policy', tls, true, ['no-access-control']],
  ['TLS and a closed policy', tls, false, []],
  ['required client certificates', { ...tls, client: { tls: {}, tlsRequire: true } }, true, ['no-isolation']],
  [
    'certificates that plaintext clients bypass',
    { ...tls, client: { tls: {}, tlsRequire: true, allowsPlaintext: true } },
    true,
    ['plaintext-allowed', 'no-access-control'],
  ],
  [
    'certificates that plaintext ZooKeeper clients bypass',
    { ...tls, client: { tls: {}, tlsRequire: true }, zooKeeper: { allowsPlaintext: true } },
    true,
    ['plaintext-allowed', 'no-access-control'],
  ],
  ['plaintext peers on loopback', { listenHost: '::1', peer: { tls: {}, allowsPlaintext: true } }, true, ['plaintext-allowed']],
])('%s', (_name, settings, isOpen, expected) => {
  expect(exposuresOf({ ...plain, ...settings }, isOpen ? null : closed).map(({ name }) => name)).toEqual(expected);
});

test.each(['127.0.0.1', '127.0.42.3', '::1', '[::1]', 'localhost', '::ffff:127.0.0.1'])('%s is not exposed', (listenHost) => {
  expect(exposuresOf({ ...plain, listenHost }, null)).toEqual([]);
});

test('the remedy names only the missing group of settings', () => {
  expect(exposuresOf({ ...plain, client: tls.client }, closed)[0]?.remedy).toMatch(/^enable TLS with the --peer-tls-\* settings /);
});

const grant = (path: string, who: string, ...allow: (typeof rightNames)[number][]): AccessRule => ({ path, who, allow });

test.each<[boolean, AccessRule[], RegExp]>([
  [true, [grant('/', 'world:anyone', ...rightNames)], /^no-access-control .* write under \/$/],
  [true, [grant('/a/b', 'role:all', 'delete'), grant('/c', 'ip:0.0.0.0/0', 'admin')], /^no-access-control .* under \/a\/b, \/c$/],
  [true, [grant('/a', 'world:anyone', 'read'), grant('/b', 'auth:', 'write')], /^anonymous-allowed .* read \/a$/],
  [false, [grant('/', 'world:anyone', ...rightNames)], /^no-isolation .* write under/],
  [false, [grant('/', 'auth:', 'read')], /^no-isolation .* read under/],
  [false, [grant('/locks', 'auth:', ...rightNames), grant('/', 'oidc:ann', 'read')], /^$/],
])('a policy with anonymous: %s and the rules %j', (anonymous, rules, expected) => {
  const found = exposuresOf({ ...plain, ...tls }, policyOf(anonymous, rules));
  expect(found.map(({ name, problem }) => `${name} ${problem}`).join()).toMatch(expected);
});
