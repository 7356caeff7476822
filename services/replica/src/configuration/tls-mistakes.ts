/** Rejects TLS files that are well-formed, but would give away access. */
import { existsSync } from 'node:fs';
import { dirname, join, parse, resolve } from 'node:path';
import { rootCertificates } from 'node:tls';
import { ConfigurationError } from './configuration-error';
import { hasSigned, parseCertificates } from './pem';
import type { TlsFiles } from './tls';

/** Takes the contents of --client-tls-ca and --peer-tls-ca. */
export function validateAuthorities(clientPem: Buffer | null, peerPem: Buffer | null): void {
  const remedy = 'List only a dedicated CA in that file, as `grove tls init` does.';
  if (hasPublicCa(clientPem))
    throw new ConfigurationError(`--client-tls-ca includes a public CA, so its customers would count as authenticated clients. ${remedy}`);
  if (hasPublicCa(peerPem))
    throw new ConfigurationError(`--peer-tls-ca includes a public CA, so its customers could act as replicas. ${remedy}`);
  if (peerPem === null || clientPem === null) return;
  const peerCas = parseCertificates(peerPem);
  if (parseCertificates(clientPem).some((ca) => peerCas.some((peerCa) => peerCa.publicKey.equals(ca.publicKey) || hasSigned(peerCa, ca))))
    throw new ConfigurationError(`--peer-tls-ca trusts a CA of --client-tls-ca, so each client could act as a replica. ${remedy}`);
}

function hasPublicCa(pem: Buffer | null): boolean {
  const text = pem?.toString('latin1').replace(/\s/g, '') ?? '';
  return text !== '' && rootCertificates.some((root) => text.includes(root.replace(/\s/g, '')));
}

/** Looks for a CA's key where `grove tls` and OpenSSL's usual commands put it, relative to the CA files. */
export function rejectAuthorityKeys(sides: readonly TlsFiles[]): void {
  const found = sides
    .flatMap(({ ca }) => (ca === '' ? [] : ['.', 'ca', '../../ca'].map((place) => join(dirname(ca), place, `${parse(ca).name}.key`))))
    .find((path) => existsSync(path) && !sides.some(({ key }) => resolve(key) === resolve(path)));
  if (found !== undefined)
    throw new ConfigurationError(
      `'${found}' is a CA's private key, with which an intruder could issue any certificate. Move it off this host.`,
    );
}
