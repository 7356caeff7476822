import { pemOfFile } from './text-file';

const pem = '-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----\n';
const wide = Buffer.from(`\ufeff${pem}`, 'utf16le');

test.each([
  ['in plain ASCII', Buffer.from(pem)],
  ['with a byte-order mark', Buffer.from(`\ufeff${pem}`)],
  ['in UTF-16', wide],
  ['in UTF-16BE', Buffer.from(wide).swap16()],
  ['indented, as in YAML', Buffer.from(pem.replace(/^(?=.)/gm, '    '))],
  ['with CRLF line endings', Buffer.from(pem.replaceAll('\n', '\r\n'))],
  ['with CR line endings', Buffer.from(pem.replaceAll('\n', '\r'))],
])('reads PEM %s', (_description, bytes) => {
  expect(Buffer.from(pemOfFile(bytes, 'it')).toString()).toBe(pem);
});

test('rejects a file that is not PEM', () => {
  expect(() => pemOfFile(Uint8Array.of(0x30, 0x82, 1), 'ca.der')).toThrow(/^ca\.der is not a PEM file.*openssl pkcs12.*-inform der/);
  expect(() => pemOfFile(Buffer.from('LS0tLS1CRUdJT'), 'ca.crt')).toThrow('base64 -d');
});

test.each([
  ['in UTF-16 without a byte-order mark', wide.subarray(2)],
  ['with a comment in Latin-1', Buffer.from(`M\xfcller\n${pem}`, 'latin1')],
])('rejects PEM %s', (_description, bytes) => {
  expect(() => pemOfFile(bytes, 'ca.pem')).toThrow(/^ca\.pem .*save it as UTF-8/);
});
