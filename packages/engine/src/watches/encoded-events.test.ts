import type { ChangeRecord } from '@grove/tree';
import { POLICY_ACL, POLICY_PATH, encodePolicy, rightNames, type AccessRule } from '@grove/access-policy';
import { SessionResponseBuilder } from '@grove/wire';
import { TestClient, create } from '../testing/test-client';
import { TestCluster } from '../testing/test-cluster';
import { SharedEvent } from './encoded-events';

test('the recipients of one change each get only the values that they requested and may read', () => {
  const cluster = TestCluster.started(3, { superuserX509: 'CN=root' });
  const open = (name: string): TestClient => new TestClient(cluster, { identities: [`x509:CN=${name}`] }).open(1, 40_000);
  const rules: AccessRule[] = [
    { path: '/app', who: 'x509:CN=partial', allow: rightNames },
    { path: '/app/child', who: 'x509:CN=partial', deny: rightNames },
    { path: '/app/child', who: 'x509:CN=below', allow: rightNames },
  ];
  const data = encodePolicy({ anonymous: false, users: [], roles: [{ name: 'admin', members: ['x509:CN=root'] }], rules });
  const root = open('root');
  root.do({ type: 'create', path: POLICY_PATH, data, acl: POLICY_ACL, kind: 'persistent', sequential: false });
  const watch = (name: string, withData: boolean): TestClient => {
    const client = open(name);
    expect(client.do({ type: 'addWatch', path: '/app', mode: 'persistentRecursive', withData }).code).toBe(0);
    return client;
  };
  const watchers = [watch('root', true), watch('root', false), watch('partial', true), watch('below', true)];
  root.do({ type: 'create', path: '/app', data: new Uint8Array(3), kind: 'persistent', sequential: false });
  root.do(create('/app/child'));
  root.do({ type: 'setData', path: '/app', data: new Uint8Array(4), version: null });
  cluster.untilConverged();
  expect(watchers.map(({ details }) => details[0]?.data?.length)).toEqual([3, undefined, 3, undefined]);
  expect(watchers.slice(0, 3).map(({ details }) => details.at(-1)?.stat?.numChildren)).toEqual([1, undefined, 0]);
});

test.each([
  [100, 1],
  [1024 * 1024, 0],
])('appending an event with values of %i bytes to a frame makes %i shared copies, and encodes the same bytes', (bytes, copies) => {
  const details = { data: new Uint8Array(bytes).fill(1), previousData: new Uint8Array(bytes).fill(2) };
  const event = new SharedEvent({ zxid: 7, ordinal: 1 } as ChangeRecord, 3, '/a', details);
  const encoded = jest.spyOn(event, 'encoded');
  const [appended, expected] = [new SessionResponseBuilder(), new SessionResponseBuilder()];
  event.appendTo(appended, true);
  expect(encoded).toHaveBeenCalledTimes(copies);
  expected.encodedEvent(event.encoded(true));
  expect(Buffer.compare(appended.take(), expected.take())).toBe(0);
});
