import { membershipInConfig } from '../ensemble/membership';
import { configZnode, releaseOf } from './config-znode';

test("/zookeeper/config has the members in ZooKeeper's own format", () => {
  const membership = membershipInConfig('server.2=b:1:2:OBSERVER;b:2181\nserver.1=a:1:2|[::1]:1:2;2181\ngroup.1=1');
  expect(Buffer.from(configZnode('3.5+', membership, 2 ** 32, 5)?.data ?? []).toString()).toBe(
    'server.1=a:1:2|[::1]:1:2:participant;0.0.0.0:2181\nserver.2=b:1:2:observer;b:2181\ngroup.1=1\nweight.1=1\nversion=100000000',
  );
});

test.each(['3.4', '3.5+', 'unknown'] as const)('a snapshot for the release %s proves no more and no less than that', (release) => {
  const znode = () => configZnode(release, null, 0, 5);
  expect([releaseOf({ znode, digestsVerified: 0 }), releaseOf({ znode, digestsVerified: 1 })]).toEqual([release, '3.5+']);
});
