import { messageCodec } from './message-codec';

const bytes = (hex: string) => Uint8Array.from(Buffer.from(hex.replaceAll(' ', ''), 'hex'));

test.each([
  ['invalid UTF-8', 'HoldRequest', '0a 01 ff'],
  ['a truncated string', 'HoldRequest', '0a 02 2f'],
  ['an integer of 2^53', 'HoldRequest', '38 8080808080808010'],
  ['a negative fencing token', 'HoldRequest', '38 ffffffffffffffffff01'],
  ['a field that extends beyond its message', 'ReadAtRequest', '12 01 08 1801'],
  ['a truncated packed list', 'ChangeMembersRequest', '1a 01 80'],
  ['a group', 'GetServerInfoRequest', '0b 0c'],
  ['an unknown value of a named enum', 'HoldResponse', '08 09'],
  ['an absent named enum', 'HoldResponse', ''],
  ['an invalid earlier occurrence of a field', 'peer.Probe', '12 01 ff 12 01 61'],
  ['an unknown earlier value of a named enum', 'ImportedZnode', '2009 2001'],
  ['an unknown value in a packed list of a named enum', 'AddWatchRequest', '1001 1a 02 0109'],
  ['a truncated fixed-width integer', 'ImportedSession', '09 01020304'],
] as const)('rejects %s', (_, name, hex) => {
  expect(messageCodec.decode(name, bytes(hex))).toBeNull();
});

test.each([
  ['skips an unknown field', 'HistoryPoint', '1a 01 ff 0805', { zxid: 5, timeMs: 0 }],
  ['skips a field with the wrong wire type', 'HistoryPoint', '0a 01 07 1005', { zxid: 0, timeMs: 5 }],
  ['keeps only the last member of a oneof', 'Moment', '0805 1000', { zxid: null, timeMs: 0 }],
  ['accepts a negative value in a signed field', 'Moment', '10 ffffffffffffffffff01', { zxid: null, timeMs: -1 }],
  ['decodes only the last occurrence in a method', 'GetHistoryInfoRequest', '0a 01 ff 0a 01 61', expect.objectContaining({ path: 'a' })],
  ['decodes version -1 as null', 'CheckRequest', '10 ffffffffffffffffff01', { path: '', version: null }],
  ['omits an unspecified enum value that is valid', 'CheckWatchesRequest', '1000', { path: '' }],
  ['keeps an optional field that is zero', 'SetAclRequest', '2000', { path: '', acl: [], aversion: null, expectedCzxid: 0 }],
  ['decodes a signed 64-bit session ID', 'ImportedSession', '09 feffffffffffffff', { id: -2n, timeoutMs: 0 }],
] as const)('%s', (_, name, hex, expected) => {
  expect(messageCodec.decode(name, bytes(hex))).toEqual(expected);
});

test('truncates the lists of a membership change', () => {
  const message = messageCodec.decode('ChangeMembersRequest', bytes(`${'1200 1801'.repeat(120)} 3a 78 ${'01'.repeat(120)}`));
  expect([message?.joining.length, message?.leaving.length, message?.promoting?.length]).toEqual([100, 100, 100]);
});

test('writes lists unpacked, and writes zero only in lists and optional fields', () => {
  expect(messageCodec.encode('ChangeMembersRequest', { version: 0, leaving: [0, 2], featureLevel: 0 })).toEqual(bytes('0800 1800 1802'));
});

test('writes the lists of a log payload packed', () => {
  expect(messageCodec.encode('peer.SessionsExpired', { sessionIds: [1, 2], generations: [] })).toEqual(bytes('0a 02 0102'));
});

test.each([
  ['an ACL', 'SetAclRequest', { path: '/a' }, TypeError],
  ['a limit', 'SetQuotaRequest', { path: '/a', quota: { countHard: 1, countSoft: 1, bytesHard: 1 } }, RangeError],
] as const)('refuses to encode an operation without %s', (_, name, request, error) => {
  expect(() => messageCodec.encode(name, request)).toThrow(error);
});
