import { Socket } from 'node:net';
import { callerOf, distinguishedName, normalizeAddress, formatRemoteAddress } from './caller-identity';

test.each([
  ['10.0.0.7', '10.0.0.7'],
  ['::1', '::1'],
  ['::ffff:10.0.0.7', '10.0.0.7'],
  ['::FFFF:10.0.0.7', '10.0.0.7'],
  ['fe80::1%eth0', 'fe80::1'],
  ['unknown', null],
])('normalizes the remote address %s to %s', (peer, address) => {
  expect(normalizeAddress(peer)).toBe(address);
});

test.each([
  ['10.0.0.7', '10.0.0.7:90'],
  ['::ffff:10.0.0.7', '10.0.0.7:90'],
  ['::1', '[::1]:90'],
])('formats the remote address %s as %s', (remoteAddress, printed) => {
  expect(
    formatRemoteAddress(Object.defineProperties(new Socket(), { remoteAddress: { value: remoteAddress }, remotePort: { value: 90 } })),
  ).toBe(printed);
});

test('a closed connection has no identities', () => {
  expect(callerOf(new Socket())).toEqual({ identities: [] });
});

test.each([
  ['CN=alice', 'CN=alice'],
  ['C=DE\nO=Example Org\nOU=dev\nCN=alice', 'CN=alice,OU=dev,O=Example Org,C=DE'],
  ['O=Example\\, Inc.\nCN=a\\+b', 'CN=a\\+b,O=Example\\, Inc.'],
  ['O=Example\nCN=alice + UID=7', 'CN=alice+UID=7,O=Example'],
  ['', null],
  [`CN=${'x'.repeat(2_000)}`, null],
])('formats the subject %j as %j', (subject, name) => {
  expect(distinguishedName(subject)).toBe(name);
});
