import { dataDifference } from './data-difference';

const signs = { added: '+', removed: '-', context: ' ', note: '#' };

function difference(before: string | null, after: string | null, timeoutMs = 5_000): readonly string[] {
  const bytesOf = (text: string | null): Uint8Array | null => (text === null ? null : new TextEncoder().encode(text));
  return dataDifference(bytesOf(before), bytesOf(after), timeoutMs).map(({ kind, text }) => `${signs[kind]}${text}`);
}

test.each([
  ['a', 'b', ['-a', '+b']],
  [null, 'a\nb\n', ['+a', '+b']],
  ['a', null, ['-a']],
  [null, '', ['#No data.']],
  ['a', 'a', ['#The data is unchanged.']],
  ['a', 'a\n', ['#The final line break was added.']],
  ['a\r\n', 'a\n', ['-a\r', '+a']],
  ['1\n2\n3\n4\n5', '1\n2\n3\n4\n6', ['#Line 2', ' 2', ' 3', ' 4', '-5', '+6']],
  ['{"a":9007199254740992}', '{"a":9007199254740993}', [' {', '-  "a": 9007199254740992', '+  "a": 9007199254740993', ' }']],
  ['{"a":1}', '{ "a": 1 }', ['#Only the whitespace of the JSON changed.']],
  ['\u0000a', '\u0000b', ['-binary, 2 bytes: 00 61', '+binary, 2 bytes: 00 62', '#The first difference is at offset 1.']],
  [null, '\u0000', ['+binary, 1 byte: 00']],
])('compares %j with %j', (before, after, lines) => {
  expect(difference(before, after)).toEqual(lines);
});

test('shows both versions if matching the lines takes too long', () => {
  const numbers = Array.from({ length: 50_000 }, (_, at) => at);
  const text = (middle: readonly number[]): string => ['first', ...middle, 'last'].join('\n');
  const lines = difference(text(numbers), text(numbers.toReversed()), 10);
  expect([lines[0], lines[1], lines.at(-1), lines.length]).toEqual([expect.stringContaining('from line 2'), '-0', '+0', 100_001]);
});
