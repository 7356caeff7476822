import { escapeInvisible, runsOf } from './invisible-characters';

test.each([
  ['a\u202eb', String.raw`a\u202eb`],
  ['\u2066a\u2069', String.raw`\u2066a\u2069`],
  ['a\u200b\u00ad\ufeff\u3164', String.raw`a\u200b\u00ad\ufeff\u3164`],
  ['a b\u00a0c', String.raw`a b\u00a0c`],
  ['a\n\t\u001b', String.raw`a\n\t\u001b`],
  ['a\u{e0041}\ud800', String.raw`a\u{e0041}\ud800`],
  ['שלום 日本 é', 'שלום 日本 é'],
  ['❤\ufe0f👩\u200d💻\u200d', '❤\ufe0f👩\u200d💻\\u200d'],
])('escapes %j as %j', (text, escaped) => {
  expect(escapeInvisible(text)).toBe(escaped);
});

test('multiline text keeps line breaks and tabs', () => {
  expect(escapeInvisible('a\r\n\tb\n\rc\u202e', true)).toBe('a\r\n\tb\n\\rc\\u202e');
});

test('adjacent escape sequences form one run', () => {
  expect(runsOf('a\u202e\u200bb').map(({ isEscape }) => isEscape)).toEqual([false, true, false]);
});
