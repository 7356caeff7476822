import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { TestAuthority } from '@grove/replica/testing/certificates.testkit';

/** The paths of PEM files. */
export interface CertificateFiles {
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}

/** Writes a new CA, and a certificate from it that is valid for loopback servers and for clients. */
export function writeCertificates(directory: string, subject: string): CertificateFiles {
  const authority = new TestAuthority('CN=Test CA');
  const { cert, key } = authority.issue(subject);
  const files = { ca: join(directory, 'ca.pem'), cert: join(directory, 'cert.pem'), key: join(directory, 'key.pem') };
  mkdirSync(directory, { recursive: true });
  writeFileSync(files.ca, authority.cert);
  writeFileSync(files.cert, cert);
  writeFileSync(files.key, key);
  return files;
}
