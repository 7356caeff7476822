import { ErrorCode, type Operation } from '@grove/wire';
import { TestClient, create } from '../testing/test-client';
import { TestCluster } from '../testing/test-cluster';

function session(): TestClient {
  const cluster = TestCluster.started(1, { maxDataBytes: 600_000, maxPathBytes: 100, maxMultiParts: 3 });
  const client = new TestClient(cluster).open(1);
  for (const path of ['/a', '/a/b']) client.do(create(path));
  return client;
}

const quota = (path: string): Operation => ({ type: 'setQuota', path, quota: { countHard: 9, countSoft: 0, bytesHard: 0, bytesSoft: 0 } });
const write = (bytes: number): Operation => ({ type: 'setData', path: '/a/b', data: new Uint8Array(bytes), version: null });
const read = { type: 'getData', path: '/a/b', watch: false } as const;

test.each<[string, Operation, number, RegExp]>([
  ['a nested quota', quota('/a/b'), ErrorCode.BADARGUMENTS, /^quotas cannot be nested: .*; find that quota with `grove quota list`/],
  ['a missing quota', { type: 'removeQuota', path: '/a/b' }, ErrorCode.NONODE, /^the path has no quota/],
  ['a missing znode', { type: 'delete', path: '/x', version: null }, ErrorCode.NONODE, /^$/],
  ['a write to an invalid path', create('/a//b'), ErrorCode.BADARGUMENTS, /^invalid path; a path must be absolute/],
  ['a read of an invalid path', { ...read, path: 'a' }, ErrorCode.BADARGUMENTS, /^invalid path; a path must be absolute/],
  ['a watch on an invalid path', { type: 'addWatch', path: 'a', mode: 'persistent' }, ErrorCode.BADARGUMENTS, /must be absolute/],
  ['a long path', create(`/${'n'.repeat(100)}`), ErrorCode.BADARGUMENTS, /^the path has 101 bytes/],
  ['too much data', write(600_001), ErrorCode.DATATOOLARGE, /^the data has 600001 bytes/],
  ['large reads in a multi', { type: 'multi', parts: [read, read] }, ErrorCode.DATATOOLARGE, /^the reads of the multi/],
])('the response to %s has its own cause and remedy', (_name, operation, code, message) => {
  const client = session();
  expect([client.do(quota('/a')).code, client.do(write(600_000)).code]).toEqual([0, 0]);
  expect(client.do(operation)).toMatchObject({ code, message: expect.stringMatching(message) as string });
});

test('pipelined refusals keep their own messages', () => {
  const client = session();
  const many = { type: 'multiRead', parts: [read, read, read, read] } as const;
  const ids = [create(`/${'n'.repeat(100)}`), many, write(600_001), create('/c')].map((operation) => client.add(operation));
  client.do(read);
  expect(ids.map((id) => client.answers.find((response) => response.id === id)?.message.slice(0, 12))).toEqual([
    'the path has',
    'a multi can ',
    'the data has',
    '',
  ]);
});

test.each<[Operation, string]>([
  [create('/a//b'), 'INVALID_PATH'],
  [{ ...read, path: 'a' }, 'INVALID_PATH'],
  [{ type: 'delete', path: '/zookeeper/quota', version: null }, 'RESERVED_ZNODE'],
  [{ type: 'setAcl', path: '/a', acl: [], aversion: null }, 'EMPTY_ACL'],
  [{ type: 'delete', path: '/x', version: null }, ''],
])('the response to %j names the cause %j', (operation, cause) => {
  expect(session().do(operation).cause).toBe(cause);
});
