import { decodeTextFile } from './text-file';

const TEXT = 'é😀\ufffd\r\n';
const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');

test.each([
  ['UTF-8', Buffer.from(TEXT)],
  ['UTF-8 with a byte order mark', Buffer.from(`\ufeff${TEXT}`)],
  ['UTF-16LE with a byte order mark', utf16(`\ufeff${TEXT}`)],
  ['UTF-16BE with a byte order mark', utf16(`\ufeff${TEXT}`).swap16()],
])('decodes %s', (_, bytes) => expect(decodeTextFile(bytes)).toBe(TEXT));

test.each([
  ['Latin-1', Buffer.from('café', 'latin1')],
  ['UTF-16LE without a byte order mark', utf16('password')],
  ['UTF-16BE without a byte order mark', utf16('password').swap16()],
  ['truncated UTF-16', utf16('\ufeffab').subarray(0, -1)],
  ['an unpaired surrogate', utf16('\ufeffa\ud800b')],
  ['UTF-32', Buffer.from('fffe000061000000', 'hex')],
])('rejects %s', (_, bytes) => expect(decodeTextFile(bytes)).toBeNull());
