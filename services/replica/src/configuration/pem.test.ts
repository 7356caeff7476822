import { TestAuthority } from '../testing/certificates.testkit';
import { parseCertificates, isTruncated, normalizePem } from './pem';

const pem = Buffer.concat([new TestAuthority('CN=One').cert, new TestAuthority('CN=Two').cert]);
const text = pem.toString();
const wide = Buffer.from(`\ufeff${text}`, 'utf16le');

describe('PEM normalization', () => {
  test.each<[string, Buffer | string]>([
    ['as OpenSSL writes it', pem],
    ['with a byte-order mark', `\ufeff${text}`],
    ['in UTF-16', wide],
    ['in big-endian UTF-16', Buffer.from(wide).swap16()],
    ['with CRLF line endings', text.replaceAll('\n', '\r\n')],
    ['with CR line endings', text.replaceAll('\n', '\r')],
    ['with blank lines', text.replaceAll('\n', '\n\n')],
    ['indented, as copied from YAML', text.replace(/^/gm, '    ')],
    ['with trailing whitespace', text.replaceAll('\n', ' \t\n')],
    ['in lines of 76 characters', text.replace(/([^-])\n(?!-)/g, '$1').replace(/[^-\n]{76}/g, '$&\n')],
    ['without a final newline', text.trimEnd()],
  ])('preserves every block: %s', (_description, file) => {
    expect(normalizePem(Buffer.from(file))?.toString()).toBe(text);
  });

  test('leaves text between blocks and commented-out blocks unchanged', () => {
    const file = `subject=CN = One\n${text}${text.replace(/^(?=.)/gm, '# ')}`;
    expect(normalizePem(Buffer.from(file))?.toString()).toBe(file);
  });

  test('leaves a key with header lines unchanged', () => {
    const file = '-----BEGIN RSA PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\n\nAAAA\n-----END RSA PRIVATE KEY-----\n';
    expect(normalizePem(Buffer.from(file))?.toString()).toBe(file);
  });
});

test('detects a file truncated anywhere inside a block', () => {
  expect([isTruncated(pem), parseCertificates(pem).length]).toEqual([false, 2]);
  const second = text.lastIndexOf('-----BEGIN');
  for (const length of [second + 12, second + 40, text.length - 20, text.length - 3]) {
    expect(isTruncated(pem.subarray(0, length))).toBe(true);
  }
});
