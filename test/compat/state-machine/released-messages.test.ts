import * as tree from '@grove/tree';
import { decodeAnswer } from '@grove/tree/testing/tree-driver';
import * as wire from '@grove/wire';
import { EntryKind, encodeOperation, encodeUtf8, type Operation, encodeMessage } from '@grove/wire';
import { POLICY_ACL, POLICY_PATH } from '@grove/access-policy';
import { ReleasedFile, releasedProgram } from '../release';
import { appendTo, encodeBlock, encodeWithNoData, type LoggedEntry } from './entry-bytes';

const current = { tree, wire };
// eslint-disable-next-line @typescript-eslint/no-require-imports -- the released program is unpacked on demand
const released = require(releasedProgram(ReleasedFile.stateMachine)) as typeof current;

const data = new Uint8Array(0);
const identity = 'x509:CN=ann';
const admins = { name: 'admin', members: ['x509:CN=boss'] };
const user = { name: 'ann', id: '0'.repeat(16), password: `$scrypt$ln=15,r=8,p=3$${'A'.repeat(22)}$${'A'.repeat(43)}` };
const rule = { path: '/a', who: identity, allow: ['read'] };
const noLimits = { countHard: -1, countSoft: -1, bytesHard: -1, bytesSoft: -1 };
const check = { type: 'check', path: '/', version: null } as const;

const command = (operation: Operation, fields: Partial<LoggedEntry> = {}): LoggedEntry => ({
  kind: EntryKind.command,
  operation: encodeOperation(operation),
  caller: ['super:'],
  ...fields,
});
const create = (path: string, more: object = {}, fields: Partial<LoggedEntry> = {}) =>
  command({ type: 'create', path, data, kind: 'persistent', sequential: false, ...more }, fields);
const policyData = (change: object) => encodeUtf8(JSON.stringify({ anonymous: true, roles: [admins], ...change }));
const policy = (change: object = {}, more: object = {}, path = POLICY_PATH) =>
  create(path, { data: policyData(change), acl: POLICY_ACL, ...more });
const acl = (rights: number, scheme: string, id: string) => ({ acl: [{ rights, identity: { scheme, id } }] });
const quota = (path: string, countHard = 100) => command({ type: 'setQuota', path, quota: { ...noLimits, countHard } });
const multi = (...parts: object[]) => ({ type: 'multi', parts }) as Operation;
const repeatedRead = command(multi({ type: 'getData', path: '/' }), { caller: [identity], requestId: new Uint8Array(16).fill(1) });
const many = <Item>(count: number, itemOf: (n: number) => Item): Item[] => Array.from({ length: count }, (_, n) => itemOf(n));
/** A multi with one getChildren, in which the Boolean field with the number `flag` is set. `encodeOperation` omits such fields. */
const getChildrenInMulti = ({ flag }: { flag: number }): LoggedEntry => {
  const entry = command(multi({ type: 'getChildren', path: '/' }));
  return { ...entry, operation: appendTo(entry.operation, [19, 1, 7], Uint8Array.of(flag << 3, 1)) };
};
/** A create of /a whose only ACL entry has permissions but no identity. */
const aclWithoutIdentity = (): LoggedEntry => {
  const entry = create('/a', acl(1, 'world', 'anyone'));
  const operation = Buffer.from(entry.operation);
  // Change the identity's field number to an unknown one, which the decoder skips.
  operation[operation.indexOf('world') - 4] = (15 << 3) | 2;
  return { ...entry, operation };
};

/** Applies the entries to a new tree and returns the error message of the last entry, with the tree's state checksum. */
function apply(version: typeof current, level: number, entries: readonly LoggedEntry[]): { message: string; digest: string } {
  const state = new version.tree.Tree({ maxDataBytes: 1 << 20, maxMultiParts: 5_000, historyMaxBytes: 1 << 22 });
  const outcome: tree.Outcome = { disposition: 'applied', code: 0, answer: data, repeated: false };
  for (const entry of [{ kind: EntryKind.feature, operation: encodeMessage('peer.FeatureLevelRaised', { level }) }, ...entries]) {
    version.wire.visitBlockBody(encodeBlock(1_000, { replica: 1, epoch: 1, number: state.appliedZxid + 1 }, entry), 1, {
      onTime: () => undefined,
      onEntry: (origin, view) => state.apply(state.appliedZxid + 1, 1_000, origin, view, outcome),
    });
  }
  return { message: decodeAnswer(outcome.answer).message, digest: state.digest() };
}

test.each<[string, LoggedEntry[]]>([
  [
    'the ACL of the access policy znode can be set only when the znode is created',
    [policy(), command({ type: 'setAcl', path: POLICY_PATH, acl: POLICY_ACL, aversion: null })],
  ],
  [
    'ACL permissions must be a sum of 1 (read), 2 (write), 4 (create), 8 (delete) and 16 (admin)',
    [create('/a', acl(32, 'world', 'anyone'))],
  ],
  ['an ACL entry has no identity', [aclWithoutIdentity()]],
  ['an ACL with the auth scheme requires an authenticated caller', [create('/a', acl(1, 'auth', ''), { caller: [] })]],
  ['the identity has an unknown scheme, or an ID that is invalid for its scheme', [create('/a', acl(1, 'ip', '1.2.3'))]],
  [
    'the multi requires too many access rule checks; split it into smaller requests',
    [
      create('/a'),
      policy({ rules: [{ ...rule, path: '/' }, ...many(2_000, (n) => ({ path: `/a/${n}`, who: identity, deny: ['read'] }))] }),
      command(multi(...many(2_000, () => ({ type: 'getChildren', path: '/a' }))), { caller: [identity] }),
    ],
  ],
  [
    'the request contains data but also sets no_data',
    [{ ...create('/a'), operation: encodeWithNoData({ type: 'setData', path: '/', data: Uint8Array.of(1), version: null }) }],
  ],
  ['a read inside a multi cannot set a watch or use pagination', [getChildrenInMulti({ flag: 2 })]],
  ['getChildren inside a multi returns only names; do not set with_data or with_stat', [getChildrenInMulti({ flag: 5 })]],
  ['the multi contains too many operations', [command(multi(...many(5_001, () => check)))]],
  ['each quota limit must be -1 (unlimited) or at least 0, and at least one limit must be set', [quota('/', -1)]],
  ['a quota cannot be set on /zookeeper or its descendants', [quota('/zookeeper')]],
  [
    'cannot remove the quota: its zookeeper_limits znode has children',
    [create('/a'), quota('/a'), create('/zookeeper/quota/a/zookeeper_limits/x'), command({ type: 'removeQuota', path: '/a' })],
  ],
  ['quotas cannot be nested: an ancestor or descendant already has a quota', [create('/a'), create('/a/b'), quota('/a'), quota('/a/b')]],
  [
    'a zookeeper_limits znode cannot be created implicitly as a parent',
    [create('/zookeeper/quota/a/zookeeper_limits/x', { parents: true })],
  ],
  ['the access policy znode cannot be created implicitly as a parent', [policy({}, { parents: true }, `${POLICY_PATH}/x`)]],
  ['the access policy znode must be persistent and not sequential', [policy({}, { kind: 'container' })]],
  ['deleting the access policy requires its expected version', [policy(), command({ type: 'delete', path: POLICY_PATH, version: null })]],
  [
    'cannot create the znode: one of its ancestors is ephemeral',
    [
      {
        kind: EntryKind.sessionOpen,
        operation: wire.encodeMessage('peer.SessionOpened', { timeoutMs: 10_000, secretHash: new Uint8Array(32) }),
      },
      create('/a'),
      create('/zookeeper/quota/a', { kind: 'ephemeral' }, { sessionId: 2 }),
      quota('/a'),
    ],
  ],
  ['the TTL must be from 1 to 1099511627775 ms', [create('/a', { kind: 'ttl' })]],
  ['only a TTL znode can have a TTL', [create('/a', { ttlMs: 1 })]],
  ['a container znode cannot be sequential', [create('/a', { kind: 'container', sequential: true })]],
  [
    '10001 znodes would be deleted, but the limit per request is 10000',
    [create('/a'), ...many(10_000, (n) => create(`/a/${n}`)), command({ type: 'delete', path: '/a', version: null, subtree: true })],
  ],
  [
    'the write was applied, but its response contains data that the caller may no longer read',
    [repeatedRead, policy({ anonymous: false }), repeatedRead],
  ],
  ['a request ID must be 16 bytes long', [create('/a', {}, { requestId: new Uint8Array(3) })]],
  ['the role admin cannot have members with the world, auth or ip scheme', [policy({ roles: [{ ...admins, members: ['world:anyone'] }] })]],
  ['roles[0].members[0]: a role cannot be a member of another role', [policy({ roles: [{ ...admins, members: ['role:admin'] }] })]],
  [
    'roles[0].members[0]: the identity has an unknown scheme, or an ID that is invalid for its scheme',
    [policy({ roles: [{ ...admins, members: ['ip:1'] }] })],
  ],
  [
    'users[0].name: a name must consist of 1 to 128 letters, digits and the characters _ . @ / -',
    [policy({ users: [{ ...user, name: ' ' }] })],
  ],
  ['the policy is not valid UTF-8 JSON', [policy({}, { data: Uint8Array.of(1) })]],
  ['anonymous: expected true or false', [policy({ anonymous: 'no' })]],
  ['rules: a policy can have at most 10000 rules', [policy({ rules: many(10_001, () => rule) })]],
  ['users[0].id: expected 16 hexadecimal digits', [policy({ users: [{ ...user, id: '' }] })]],
  ['users[0].sasl: expected 32 hexadecimal digits', [policy({ users: [{ ...user, sasl: '' }] })]],
  ['users[0].password: expected a password hash created by `grove access user add`', [policy({ users: [{ ...user, password: '' }] })]],
  ['rules[0].path: expected a path of at most 1024 characters and 32 levels', [policy({ rules: [{ ...rule, path: 1 }] })]],
  ['rules[0]: a rule must have allow or deny', [policy({ rules: [{ ...rule, allow: undefined }] })]],
  ['rules[0].who: expected SCHEME:ID, without spaces around the ID', [policy({ rules: [{ ...rule, who: 'ann' }] })]],
  ['rules[0].allow[0]: expected one of read, write, create, delete, admin', [policy({ rules: [{ ...rule, allow: ['all'] }] })]],
  ['rules[0]: expected an object with only these fields: path, who, allow, deny', [policy({ rules: [{ ...rule, denny: [] }] })]],
  ['rules: expected an array', [policy({ rules: 1 })]],
])('the message "%s" appears at feature level 4; at level 3, the response matches the latest release', (message, entries) => {
  expect(apply(current, 4, entries).message).toBe(message);
  expect(apply(current, 3, entries)).toEqual(apply(released, 3, entries));
});
