import { contentOf, znodeAt } from '../znodes.testkit';
import { holdsOtherEnsemble } from './same-ensemble';

const root = znodeAt('/', { czxid: 0, ctimeMs: 0 });
const session = { id: 7n, timeoutMs: 4_000 };
const zooKeeper = contentOf([root, znodeAt('/app'), znodeAt('/app/new', { czxid: 9 })], [session]);

test.each([
  ['an empty cluster', contentOf([root]), 0, false],
  ['an outdated import', contentOf([root, znodeAt('/gone'), znodeAt('/app', { version: 3 })]), 0, false],
  ['an import that has sent only sessions', contentOf([root], [session]), 0, false],
  ['a cluster that has only znodes of its own left', contentOf([root, znodeAt('/app', { czxid: 101 })]), 100, false],
  ['the same path and zxid, created at another time', contentOf([root, znodeAt('/app', { ctimeMs: 2 })]), 0, true],
  ['other sessions', contentOf([root], [{ ...session, id: 8n }]), 0, true],
  ['other znodes after the switch', contentOf([root, znodeAt('/other')]), 100, true],
])('recognizes whether the cluster holds another ensemble: %s', (_name, cluster, finishedZxid, expected) => {
  expect(holdsOtherEnsemble(zooKeeper, cluster, finishedZxid)).toBe(expected);
});
