import { startCpuTimer } from '@grove/test-kit';
import { fromBase64, fromHex, gzip, isGzip, toBase64, toHex, type Bytes } from './bytes';
import { bytesOf, draftOf } from './editing/draft';
import { formatJson } from './format-json';
import { displayOf } from './data-display';
import { describeIdentity, describePermissions } from './acl-text';

const utf8 = (text: string): Bytes => new TextEncoder().encode(text);

test.each([
  ['', 'empty', '', ''],
  ['hello\nworld', 'text', 'hello\nworld', ''],
  ['<script>alert(1)</script>', 'text', '<script>alert(1)</script>', ''],
  ['{"a":[1,{}]}', 'JSON', '{\n  "a": [\n    1,\n    {}\n  ]\n}', ''],
  ['{"a":', 'text', '{"a":', ''],
  ['42', 'number', '42', ''],
  ['1766400000', 'number', '1766400000', 'as a timestamp: 2025-12-22T10:40:00.000Z'],
  ['1766400000000', 'number', '1766400000000', 'as a timestamp: 2025-12-22T10:40:00.000Z'],
])('displays %j as %s', (data, kind, text, annotation) => {
  expect(displayOf(utf8(data))).toEqual({ kind, text, annotation });
});

test('displays binary data as hex, with its integer value', () => {
  expect(displayOf(Uint8Array.of(0, 0, 0, 42))).toEqual({
    kind: 'binary',
    text: `000000  00 00 00 2a${' '.repeat(39)}···*`,
    annotation: 'as an integer: 42',
  });
  expect(displayOf(Uint8Array.of(255, 255, 255, 255, 255, 255, 255, 254)).annotation).toBe('as an integer: -2');
});

test('formatting JSON changes only whitespace', () => {
  const text = '{"n":12345678901234567890,"n":1.0e0,"s":"a\\"{,}\\\\ b"}';
  expect(formatJson(text)).toBe('{\n  "n": 12345678901234567890,\n  "n": 1.0e0,\n  "s": "a\\"{,}\\\\ b"\n}');
});

test('formats large and deeply nested JSON quickly', () => {
  const wide = JSON.stringify(Array.from({ length: 40_000 }, (_, index) => ({ name: `n${index}`, of: [] })));
  const deep = '['.repeat(5_000) + ']'.repeat(5_000);
  expect(wide.length).toBeGreaterThan(1_000_000);
  const cpuMs = startCpuTimer();
  const texts = [wide, deep].map(formatJson);
  expect(cpuMs()).toBeLessThan(1_000);
  expect(texts.map((text) => text?.replace(/\s/g, ''))).toEqual([wide, deep]);
});

test.each(['', 'a', 'a\nb\n', 'a\r\nb\r\n', 'a\r\nb\n', 'a\rb', '\ufeffa', 'ü€', '\u0000'])(
  'an unmodified draft of %j round-trips byte for byte',
  async (text) => {
    expect(await bytesOf(await draftOf(utf8(text)))).toEqual(utf8(text));
  },
);

test('decompresses gzip data for editing and compresses it on save', async () => {
  const draft = await draftOf(await gzip(utf8('one')));
  expect(draft).toMatchObject({ form: 'text', text: 'one', isGzip: true });
  const packed = (await bytesOf({ ...draft, text: 'two' })) ?? new Uint8Array();
  expect(isGzip(packed)).toBe(true);
  expect((await draftOf(packed)).text).toBe('two');
});

test('bytes round-trip through base64 and hex', () => {
  const bytes = Uint8Array.from({ length: 20_000 }, (_, index) => index % 256);
  expect(fromBase64(toBase64(bytes))).toEqual(bytes);
  expect(fromHex(toHex(bytes))).toEqual(bytes);
  expect([fromHex('abc'), fromHex('xy')]).toEqual([null, null]);
});

test('describes ACL entries in words', () => {
  const words = (rights: number, scheme: string, id: string): string => {
    const entry = { rights, identity: { scheme, id }, noRights: false };
    return `${describeIdentity(entry)}: ${describePermissions(entry)}`;
  };
  expect(words(31, 'world', 'anyone')).toBe('Anyone (world:anyone): all permissions');
  expect(words(5, 'digest', 'bob:x')).toBe('User bob: read, create children');
  expect(words(0, 'ip', '10.0.0.0/8')).toBe('Clients from 10.0.0.0/8: no permissions');
});
