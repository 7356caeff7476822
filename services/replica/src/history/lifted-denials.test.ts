import { Right } from '@grove/wire';
import { encodePolicy, rightNames, type AccessRule } from '@grove/access-policy';
import { liftedDenials } from './lifted-denials';

const [ann, bob] = ['x509:CN=ann', 'x509:CN=bob'];
const deny = (path: string, who = bob): AccessRule => ({ path, who, deny: ['read'] });

test.each<[name: string, source: string, destination: string, rules: AccessRule[], lifted: number]>([
  ['a denial on the source', '/app/keys', '/app/keys-old', [deny('/app/keys')], Right.read],
  ['a denial above the source', '/app/keys/a', '/app/a', [deny('/app/keys')], Right.read],
  ['a denial below the source', '/app/a', '/app/b', [deny('/app/a/keys')], Right.read],
  ['a denial of writes', '/app/a', '/app/b', [{ path: '/app/a', who: bob, deny: ['write'] }], Right.write],
  ['a denial for another identity at the destination', '/app/a', '/app/b', [deny('/app/a'), deny('/app/b', 'group:x')], Right.read],
  ['a grant below the destination', '/app/a', '/b', [deny('/app/a'), { path: '/b/c', who: bob, allow: ['read'] }], Right.read],
  ['a move within the denial', '/app/keys/a', '/app/keys/b', [deny('/app/keys')], 0],
  ['the same denial at the destination', '/app/a', '/app/b', [deny('/app/a/keys'), deny('/app/b/keys')], 0],
  ['a denial for everyone above the destination', '/app/a', '/app/b/c', [deny('/app/a'), deny('/app/b', 'world:anyone')], 0],
  ['a destination without grants', '/app/a', '/vault', [deny('/app/a')], 0],
  ['a sibling with a longer name', '/app/key', '/app/b', [deny('/app/keys')], 0],
  ['a part that the caller cannot read', '/app/a', '/app/b', [deny('/app/a/keys', ann)], 0],
  ['a source that the caller cannot read', '/other', '/app/b', [deny('/other')], 0],
])('%s', (_name, source, destination, rules, lifted) => {
  const roles = [{ name: 'admin', members: ['x509:CN=boss'] }];
  const policy = encodePolicy({ anonymous: false, users: [], roles, rules: [{ path: '/app', who: 'auth:', allow: rightNames }, ...rules] });
  expect(liftedDenials(source, destination, { identities: [ann], policy })).toBe(lifted);
});
