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
] as const)('rejects %s', (_, name, hex) => {
  expect(messageCodec.decode(name, bytes(hex))).toBeNull();
});

test.each([
  ['skips an unknown field', 'HistoryPoint', '1a 01 ff 0805', { zxid: 5, timeMs: 0 }],
  ['skips a field with the wrong wire type', 'HistoryPoint', '0a 01 07 1005', { zxid: 0, timeMs: 5 }],
  ['keeps only the last member of a oneof', 'Moment', '0805 1000', { zxid: null, timeMs: 0 }],
  ['accepts a negative value in a signed field', 'Moment', '10 ffffffffffffffffff01', { zxid: null, timeMs: -1 }],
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
