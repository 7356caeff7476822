import { identitiesIn } from './encryption';

const KEY = 'AGE-SECRET-KEY-1ABC';
const text = `# created: 2026-03-01\n# AGE-SECRET-KEY-1RETIRED\n${KEY}\n`;

test.each([
  ['as age-keygen writes it', Buffer.from(text)],
  ['with a BOM, CRLF and spaces', Buffer.from(`\ufeff${text.replaceAll('\n', ' \r\n\t')}`)],
  ['with CR', Buffer.from(text.replaceAll('\n', '\r'))],
  ['in UTF-16LE', Buffer.from(`\ufeff${text}`, 'utf16le')],
  ['in UTF-16BE', Buffer.from(`\ufeff${text}`, 'utf16le').swap16()],
])('reads an identity file %s', (_, bytes) => {
  expect(identitiesIn(bytes, 'key.txt')).toEqual([KEY]);
});

test.each([
  ['age1publickey\n', 'contains no age secret key'],
  ['# Recipient: age1yubikey1abc\nAGE-PLUGIN-YUBIKEY-1ABC\n', 'is the identity of an age plugin'],
  ['\ufeffAGE-PLUGIN-TPM-1ABC', 'is the identity of an age plugin'],
  ['-----BEGIN OPENSSH PRIVATE KEY-----', 'contains no age secret key'],
  ['', 'contains no age secret key'],
  ['age-encryption.org/v1\n-> scrypt', 'is encrypted; decrypt it first'],
])('refuses the identity file %j', (content, message) => {
  expect(() => identitiesIn(Buffer.from(content), 'key.txt')).toThrow(message);
});
