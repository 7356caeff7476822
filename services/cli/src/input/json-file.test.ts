import { parseJsonFile } from './json-file';

const text = '[{"op": "create", "path": "/ä", "data": "x"}]\r\n';
const value: unknown = JSON.parse(text);
const bigEndian = (bytes: Buffer): Buffer => Buffer.from(bytes).swap16();
const utf16 = Buffer.from(text, 'utf16le');

test.each<[string, Buffer]>([
  ['UTF-8', Buffer.from(text)],
  ['UTF-8 with a byte-order mark', Buffer.from(`\ufeff${text}`)],
  ['UTF-16LE with a byte-order mark', Buffer.from(`\ufeff${text}`, 'utf16le')],
  ['UTF-16BE with a byte-order mark', bigEndian(Buffer.from(`\ufeff${text}`, 'utf16le'))],
])('parses %s', (_, bytes) => {
  expect(parseJsonFile(bytes, 'parts.json')).toEqual(value);
});

test.each<[string, Buffer, string]>([
  ['a trailing comma', Buffer.from('[\n  {"op": "create"},\n]\n'), 'parts.json is not valid JSON: line 3, column 1, in "]"'],
  ['a missing colon', Buffer.from('[{"op" "create"}]'), 'parts.json is not valid JSON: line 1, column 8, in "[{\\"op\\" \\"create\\"}]"'],
  ['a duplicate key', Buffer.from('[{"version": 3,\n"\\u0076ersion": -1}]'), 'parts.json, line 2: the key "version" appears twice'],
  ['an empty file', Buffer.from('\ufeff\r\n'), 'parts.json is empty'],
  ['Latin-1 text', Buffer.from('[{"path": "/\xe4"}]', 'latin1'), 'parts.json is not UTF-8 text'],
  ['UTF-16 without a byte-order mark', utf16, 'parts.json is not UTF-8 text'],
])('%s: the error gives the position or a remedy', (_, bytes, message) => {
  expect(() => parseJsonFile(bytes, 'parts.json')).toThrow(message);
});

test('accepts duplicate comment keys, and duplicate keys that have the same value', () => {
  expect(parseJsonFile(Buffer.from('{"//": "a", "//": "b", "op": 1, "op": 1}'), 'parts.json')).toEqual({ '//': 'b', op: 1 });
});
