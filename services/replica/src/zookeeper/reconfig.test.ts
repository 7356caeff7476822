import { zooKeeperConfig } from './config-text';
import { UNSUPPORTED_CHANGE, membershipChangeOf, type Reconfig } from './reconfig';

const DISTANCE = -5229;
const present = [
  { id: 3, voter: true, peerAddress: 'h3:7420', clientAddress: 'h3:7410' },
  { id: 4, voter: false, peerAddress: 'h4:7420', clientAddress: 'h4:7410' },
];
const changeFor = (of: Partial<Reconfig>) =>
  membershipChangeOf({ joining: null, leaving: null, members: null, configId: -1n, ...of }, DISTANCE, present);
const four = { replica: 4, peerAddress: 'h4:7420', clientAddress: 'h4:7410' };
const five = { replica: 5, peerAddress: '[::1]:7421', clientAddress: 'c5:7411' };

test("converts the joining and leaving server lists, and maps ZooKeeper ports to Grove's ports", () => {
  expect(changeFor({ joining: 'server.4=h4:7420:7999:participant;2181', leaving: '2, 3' })).toEqual({
    version: null,
    joining: [four],
    leaving: [2, 3],
    members: null,
  });
  expect(changeFor({ joining: 'server.4=h4:7420:7999;0.0.0.0:2181,server.5=[::1]:7421:1;c5:2182', configId: 0x64n })).toEqual({
    version: 100,
    joining: [four, five],
    leaving: [],
    members: null,
  });
});

test('converts a complete member list in /zookeeper/config format', () => {
  const members = 'server.4=h4:7420:7421:participant;h4:2181\nserver.5=[::1]:7421:7422:participant;c5:2182\nversion=6c';
  expect(changeFor({ members, leaving: '1' })).toEqual({ version: null, joining: [], leaving: [], members: [four, five] });
});

test('accepts the unchanged text of /zookeeper/config while a member is a learner', () => {
  const text = zooKeeperConfig(present, 108, DISTANCE);
  expect(text).toContain('server.4=h4:7420:7421:observer;');
  expect(changeFor({ members: text })).toEqual({
    version: null,
    joining: [],
    leaving: [],
    members: present.map(({ id, peerAddress, clientAddress }) => ({ replica: id, peerAddress, clientAddress })),
  });
});

test('a server added as an observer becomes a permanent observer', () => {
  const joining = 'server.4=h4:7420:7999:observer;2181,server.5=h5:7420:7999;2181';
  expect(changeFor({ joining })).toMatchObject({ joining: [{ replica: 5 }], observing: [{ replica: 4, peerAddress: 'h4:7420' }] });
});

test('an out-of-range version is not treated as "any version"', () => {
  for (const configId of [-2n, 1n << 62n]) expect(changeFor({ leaving: '3', configId })).toMatchObject({ version: -2 });
});

test.each([
  ['a full list that makes a voter an observer', { members: 'server.3=h3:7420:7999:observer;2181' }],
  ['a full list that adds an observer', { members: 'server.5=h5:7420:7999:observer;2181' }],
  ['several addresses', { joining: 'server.4=h4:7420:7999|h5:7420:7999;2181' }],
] satisfies [string, Partial<Reconfig>][])(
  '%s: an unsupported change that ZooKeeper would accept is rejected only after the permission check',
  (_description, of) => {
    expect(changeFor(of)).toBe(UNSUPPORTED_CHANGE);
  },
);

test.each([
  ['no port for clients', { joining: 'server.4=h4:7420:7999' }],
  ['one port for peers', { joining: 'server.4=h4:7420;2181' }],
  ['an invalid role', { joining: 'server.4=h4:7420:7999:leader;2181' }],
  ['no server ID', { joining: 'h4:7420:7999;2181' }],
  ['a non-numeric leaving ID', { leaving: 'server.3' }],
  ['no members', { members: '' }],
] satisfies [string, Partial<Reconfig>][])('%s: returns an error message', (_description, of) => {
  expect(changeFor(of)).toEqual(expect.any(String));
});
