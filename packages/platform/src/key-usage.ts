import type { X509Certificate } from 'node:crypto';

const USAGE_OIDS = { serverAuth: '1.3.6.1.5.5.7.3.1', clientAuth: '1.3.6.1.5.5.7.3.2' };

/** Returns true if the certificate has the extended key usage, or restricts no usage. */
export function allowsKeyUsage(certificate: X509Certificate, usage: keyof typeof USAGE_OIDS): boolean {
  // Despite its name and type, `keyUsage` has the extended key usages, and is undefined without that extension.
  const { keyUsage } = certificate;
  return !Array.isArray(keyUsage) || keyUsage.includes(USAGE_OIDS[usage]);
}
