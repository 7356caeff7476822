import { decodeMessage, encodeMessage } from './message';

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
  ['a multi part without an operation', 'MultiRequest', '0a 00'],
  ['an examination without a status', 'ExamineResponse', ''],
  ['an unknown value in a packed list of a named enum', 'AddWatchRequest', '1001 1a 02 0109'],
  ['a truncated fixed-width integer', 'ImportedSession', '09 01020304'],
] as const)('rejects %s', (_, name, hex) => {
  expect(decodeMessage(name, bytes(hex))).toBeNull();
});

test.each([
  ['skips an unknown field', 'HistoryPoint', '1a 01 ff 0805', { zxid: 5, timeMs: 0 }],
  ['skips a field with the wrong wire type', 'HistoryPoint', '0a 01 07 1005', { zxid: 0, timeMs: 5 }],
  ['keeps only the last member of a oneof', 'Moment', '0805 1000', { timeMs: 0 }],
  ['accepts a negative value in a signed field', 'Moment', '10 ffffffffffffffffff01', { timeMs: -1 }],
  ['decodes an empty oneof as null', 'ReadAtRequest', '12 00', expect.objectContaining({ at: null })],
  ['has a default kind of lock', 'HoldRequest', '', expect.objectContaining({ kind: 'exclusive', data: null })],
  ['decodes an unknown kind of lock as null', 'HoldRequest', '18 63', expect.objectContaining({ kind: null })],
  ['treats an unknown severity as a problem', 'Finding', '08 09', expect.objectContaining({ severity: 'problem' })],
  ['decodes version -1 as null', 'CheckRequest', '10 ffffffffffffffffff01', { type: 'check', path: '', version: null }],
  ['omits an unspecified enum value that is valid', 'CheckWatchesRequest', '1000', { type: 'checkWatches', path: '' }],
  [
    'keeps an optional field that is zero',
    'SetAclRequest',
    '2000',
    { type: 'setAcl', path: '', acl: [], aversion: null, expectedCzxid: 0 },
  ],
  ['decodes a signed 64-bit session ID', 'ImportedSession', '09 feffffffffffffff', { id: -2n, timeoutMs: 0 }],
] as const)('%s', (_, name, hex, expected) => {
  expect(decodeMessage(name, bytes(hex))).toEqual(expected);
});

test('truncates the lists of a membership change', () => {
  const message = decodeMessage('ChangeMembersRequest', bytes(`${'1200 1801'.repeat(120)} 3a 78 ${'01'.repeat(120)}`));
  expect([message?.joining.length, message?.leaving.length, message?.promoting?.length]).toEqual([100, 100, 100]);
});

test('packs lists, and writes zero only in lists and optional fields', () => {
  expect(encodeMessage('ChangeMembersRequest', { version: 0, leaving: [0, 2], featureLevel: 0 })).toEqual(bytes('0800 1a 02 0002'));
});

test('derives the flags that repeat another field', () => {
  expect(encodeMessage('Acl', { rights: 0, identity: { scheme: '', id: '' } })).toEqual(bytes('1200 1801'));
  expect(encodeMessage('PastZnode', { stat: null })).toEqual(bytes('3001'));
});

test.each([
  ['an ACL', 'SetAclRequest', { path: '/a' }, TypeError],
  ['a limit', 'SetQuotaRequest', { path: '/a', quota: { countHard: 1, countSoft: 1, bytesHard: 1 } }, RangeError],
] as const)('refuses to encode an operation without %s', (_, name, request, error) => {
  expect(() => encodeMessage(name, request)).toThrow(error);
});
