import { Tree, encodeLogin } from '@grove/tree';
import { identityName } from '../fairness/identity-name';
import { ownsIdentity } from './tenant';

const tree = new Tree({ maxDataBytes: 1_000, maxMultiParts: 10, historyMaxBytes: 1_000 });
const proxy = ['ip:10.0.0.1', 'x509:CN=proxy'];
const token = (name: string): string => encodeLogin({ userId: '', expiresAtMs: 0, identities: [`token:${name}`, 'group:all'] });

test.each([
  ['the same certificate', proxy, ['ip:10.0.0.2', 'x509:CN=proxy'], true],
  ['the same token', [token('a')], [...proxy, token('a')], true],
  ['a shared certificate, before the login', [...proxy, token('a')], proxy, false],
  ['a shared certificate and group', [...proxy, token('a')], [...proxy, token('b')], false],
  ["only the proxy's certificate", proxy, [...proxy, token('b')], false],
  ['a shared address', proxy, ['ip:10.0.0.1'], false],
  ['no identity', proxy, [], false],
])('a caller and a client with %s', (_, identities, client, isOwn) => {
  expect(ownsIdentity(tree, { sessionId: 0, identities }, identityName(client))).toBe(isOwn);
});
