import { text } from 'node:stream/consumers';
import { decodeScript } from './script-input';

const TEXT = 'put /a é😀\ufffd\r\n';
const decoded = (bytes: Buffer): Promise<string> => text(decodeScript([...bytes].map((byte) => Buffer.of(byte))));

test.each([
  ['UTF-8', Buffer.from(`\ufeff${TEXT}`), TEXT],
  ['UTF-16LE', Buffer.from(`\ufeff${TEXT}`, 'utf16le'), TEXT],
  ['UTF-16BE', Buffer.from(`\ufeff${TEXT}`, 'utf16le').swap16(), TEXT],
  ['one character', Buffer.from('a'), 'a'],
])('decodes %s byte by byte', async (_name, bytes, expected) => {
  expect(await decoded(bytes)).toBe(expected);
});

test.each([
  ['UTF-16 without a byte order mark', Buffer.from('ls', 'utf16le')],
  ['Latin-1', Buffer.from('café', 'latin1')],
])('rejects %s', async (_name, bytes) => {
  await expect(decoded(bytes)).rejects.toThrow('save it as UTF-8');
});
