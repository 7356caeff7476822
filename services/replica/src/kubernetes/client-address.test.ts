import type { StatefulSet } from '../configuration/stateful-set';
import { TestAuthority } from '../testing/certificates.testkit';
import { ClientAddresses } from './client-address';

const statefulSet: StatefulSet = {
  name: 'grove',
  ordinal: 0,
  service: 'grove-peers',
  forms: true,
  peerPort: 7420,
  clientPort: 7410,
  api: { host: '127.0.0.1', port: 443 },
  accountDir: 'unused',
  intervalMs: 1,
};
const authority = new TestAuthority('CN=Clients');
const short = 'grove-0.grove-peers:7410';
const qualified = 'grove-0.grove-peers.prod.svc:7410';

test.each<[string, string | null, string | null, string, string | null]>([
  ['without TLS', 'prod', null, short, qualified],
  ['that is up to date', 'prod', null, qualified, null],
  ['with a wildcard certificate', 'prod', '*.grove-peers.prod.svc', short, qualified],
  ['with a certificate for the short name', 'prod', 'grove-0.grove-peers', short, null],
  ['that the certificate no longer covers', 'prod', '*.grove-peers.prod.svc.cluster.local', qualified, short],
  ['that an operator chose', 'prod', null, 'grove-0.example.com:7410', null],
  ['with the namespace, if no account is mounted', null, null, qualified, null],
  ['without the namespace, if no account is mounted', null, null, short, null],
])('the replacement of a client address %s', (_name, namespace, certified, stored, expected) => {
  const tls = certified === null ? null : authority.issue('CN=grove', authority.cert, {}, [certified]);
  expect(new ClientAddresses(statefulSet, namespace, tls).replacementOf(1, stored)).toBe(expected);
});
