import { Readable } from 'node:stream';
import { ScriptInput } from './script-input';

const TEXT = 'put /a é😀\ufffd\r\n';

test.each([
  ['UTF-8', Buffer.from(`\ufeff${TEXT}`), TEXT, false],
  ['UTF-16LE', Buffer.from(`\ufeff${TEXT}`, 'utf16le'), TEXT, false],
  ['UTF-16BE', Buffer.from(`\ufeff${TEXT}`, 'utf16le').swap16(), TEXT, false],
  ['UTF-16 without a byte order mark', Buffer.from('ls', 'utf16le'), 'l\0s\0', true],
  ['one character', Buffer.from('a'), 'a', false],
  ['Latin-1', Buffer.from('café', 'latin1'), 'caf\ufffd', true],
])('decodes %s byte by byte', async (_name, bytes, expected, isCorrupted) => {
  const script = new ScriptInput();
  let text = '';
  for await (const part of script.decode(Readable.from([...bytes].map((byte) => Buffer.of(byte))))) text += part;
  expect([text, script.isCorrupted(text)]).toEqual([expected, isCorrupted]);
});
