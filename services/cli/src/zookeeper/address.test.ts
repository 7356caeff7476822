import { kindOf } from '@grove/migration/copy/zookeeper-side';
import { parseZooKeeperAddress } from './address';

test.each([
  ['zookeeper://h1', [['h1', 2181]], '/'],
  [
    'zookeeper://h1:2182,10.0.0.1:1,[::1]:3/a/b',
    [
      ['h1', 2182],
      ['10.0.0.1', 1],
      ['::1', 3],
    ],
    '/a/b',
  ],
  ['zookeeper://h1:2181/', [['h1', 2181]], '/'],
  ['zookeeper://h1:1,/a', [['h1', 1]], '/a'],
  ['zookeeper://, h1 ,, /a', [['h1', 2181]], '/a'],
  [' h1:1/a\r\n', [['h1', 1]], '/a'],
  ['h1:/a ', [['h1', 2181]], '/a '],
  ['[::1]', [['::1', 2181]], '/'],
  ['[fe80::1%eth0]:5', [['fe80::1%eth0', 5]], '/'],
  ['0:0:0:0:0:0:0:1:2182', [['0:0:0:0:0:0:0:1', 2182]], '/'],
])('parses %j', (text, servers, path) => {
  expect(parseZooKeeperAddress(text)).toEqual({ servers: servers.map(([host, port]) => ({ host, port })), path });
});

test.each([
  ['conf/a', 'expected zookeeper://'],
  ['http://h1:2181/a', 'expected zookeeper://'],
  ['zookeeper://,/a', 'expected zookeeper://'],
  ['zookeeper:///a', 'expected zookeeper://'],
  ['zookeeper://h1:0', 'expected HOST:PORT'],
  ['zookeeper://h1:70000/a', 'expected HOST:PORT'],
  ['zookeeper://h1;h2/a', 'with commas'],
  ['h1:1 h2:2', 'with commas'],
  ['zookeeper://::1', 'expected HOST:PORT'],
  ['h1:1//a', 'the path must not contain'],
  ['h1:1/a/../b', 'the path must not contain'],
  ['zk://bob:secret@h1/a', 'must not contain credentials'],
  ['zookeeper://bob:secret@h1/a', 'must not contain credentials'],
  ['zookeeper://h1/a/', 'must not end with /'],
  ['zookeeper://h1/zookeeper/quota', 'is reserved by ZooKeeper'],
])('rejects %s', (text, reason) => {
  expect(() => parseZooKeeperAddress(text)).toThrow(reason);
});

test.each([
  [0, 'persistent', 0],
  [-(2n ** 63n), 'container', 0],
  [BigInt.asIntN(64, 0xff000000000003e8n), 'ttl', 1000],
  [0x100000123450000n, 'ephemeral', 0],
  [77, 'ephemeral', 0],
])('ephemeralOwner %s means the znode kind %s', (ephemeralOwner, kind, ttlMs) => {
  expect(kindOf({ ephemeralOwner })).toEqual({ kind, ttlMs });
});
