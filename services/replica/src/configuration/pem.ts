import { X509Certificate } from 'node:crypto';
import { decodeTextFile } from '@grove/platform/text-file';

const block = /^-----BEGIN ([A-Z0-9 ]+)-----([A-Za-z0-9+/=\s]*)-----END \1-----\n*/gm;
const lineLetters = /.{1,64}/g;

/**
 * Normalizes a PEM file that has a byte-order mark, UTF-16 encoding, extra whitespace or unusual line endings. OpenSSL silently skips PEM
 * blocks with these defects, which could drop a CA from a bundle. Returns null if the file is not text.
 */
export function normalizePem(file: Buffer): Buffer | null {
  const text = decodeTextFile(file);
  if (text === null) return null;
  const lines = text.split(/\r\n?|\n/).map((line) => line.trim());
  const written = lines.join('\n').replace(block, (_, label: string, base64: string) => {
    const content = base64.replace(/\s+/g, '').match(lineLetters) ?? [];
    return [`-----BEGIN ${label}-----`, ...content, `-----END ${label}-----`, ''].join('\n');
  });
  return Buffer.from(written);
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

export function hasSigned(authority: X509Certificate, certificate: X509Certificate): boolean {
  try {
    return certificate.checkIssued(authority) && certificate.verify(authority.publicKey);
  } catch {
    // This Node.js version does not support the key type.
    return false;
  }
}
