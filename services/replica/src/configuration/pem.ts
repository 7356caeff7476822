import { X509Certificate } from 'node:crypto';

const block = /^-----BEGIN ([A-Z0-9 ]+)-----([A-Za-z0-9+/=\s]*)-----END \1-----\n*/gm;
const lineLetters = /.{1,64}/g;

/**
 * Normalizes a PEM file that has a byte-order mark, UTF-16 encoding, extra whitespace or unusual line endings. OpenSSL silently skips PEM
 * blocks with these defects, which could drop a CA from a bundle.
 */
export function normalizePem(file: Buffer): Buffer {
  const lines = textOf(file)
    .split(/\r\n?|\n/)
    .map((line) => line.trim());
  const written = lines.join('\n').replace(block, (_, label: string, base64: string) => {
    const content = base64.replace(/\s+/g, '').match(lineLetters) ?? [];
    return [`-----BEGIN ${label}-----`, ...content, `-----END ${label}-----`, ''].join('\n');
  });
  return Buffer.from(written, 'latin1');
}

/** Decodes a PEM file to text. Non-ASCII characters may be garbled, which is harmless because PEM blocks contain only ASCII. */
function textOf(file: Buffer): string {
  if (file[0] === 0xef && file[1] === 0xbb && file[2] === 0xbf) return file.toString('latin1', 3);
  const firstDash = file.indexOf('-');
  const isWide = (file[0] === 0xff && file[1] === 0xfe) || (file[0] === 0xfe && file[1] === 0xff) || file.includes('-\0-\0-');
  if (!isWide) return file.toString('latin1');
  // The file is UTF-16, so keep only the byte of each code unit that holds the ASCII value. Whether that byte comes first or second depends
  // on the byte order.
  const ascii = file.filter((_, index) => index % 2 === firstDash % 2);
  return Buffer.from(ascii)
    .toString('latin1')
    .replace(/^[\xfe\xff]/, '');
}

/** Parses all certificates in a PEM file. Throws if any is invalid. */
export function parseCertificates(pem: Buffer): X509Certificate[] {
  const blocks = pem.toString('latin1').match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [];
  return blocks.map((each) => new X509Certificate(each));
}

/** Returns true if the file ends inside a PEM block, for example because it is still being written. */
export function isTruncated(pem: Buffer): boolean {
  const text = pem.toString('latin1');
  return (text.match(/-----BEGIN /g) ?? []).length !== (text.match(/-----END [A-Z0-9 ]+-----/g) ?? []).length;
}
