import { createPrivateKey, type X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createSecureContext, type SecureContextOptions, type TlsOptions } from 'node:tls';
import { allowsKeyUsage } from '@grove/platform/key-usage';
import { secretFileMistake } from '@grove/platform/secret-file';
import { trustAnchors } from '@grove/platform/trust-anchors';
import { NOT_PEM_TEXT } from '@grove/platform/text-file';
import { ConfigurationError } from './configuration-error';
import { unreadableFileError } from './file-errors';
import { parseCertificates, normalizePem } from './pem';

/**
 * TLS certificates and key in PEM format. They can be reloaded at run time (`tls/reloading-tls.ts`), so read these fields again for
 * each new connection.
 */
export interface Tls {
  /** The certificate chain, starting with the leaf. */
  readonly cert: Buffer;
  readonly key: Buffer;
  /** CA bundle for verifying the remote side, or null if no certificate is requested. */
  readonly ca: Buffer | null;
  /** The files that the certificates and key were read from. Absent if they did not come from files. */
  readonly origin?: TlsOrigin | undefined;
}

export interface TlsOrigin {
  /** The prefix of the flags that name the files: `client-tls` or `peer-tls`. */
  readonly name: string;
  readonly files: TlsFiles;
}

/** Whether a listener requests client certificates, and whether they are mandatory. */
export type ClientCertificate = 'none' | 'asked' | 'required';

/** The values of `--NAME-cert`, `--NAME-key` and `--NAME-ca`. Unset flags are empty strings. */
export interface TlsFiles {
  readonly cert: string;
  readonly key: string;
  readonly ca: string;
}

/**
 * Reads and validates the `client-tls` or `peer-tls` files. Returns null if none are configured. Throws a ConfigurationError that names the
 * flag and the file but never quotes the content.
 */
export function readTls(name: string, files: TlsFiles): Tls | null {
  if (files.cert === '' && files.key === '') {
    if (files.ca === '') return null;
    throw new ConfigurationError(`--${name}-ca requires --${name}-cert and --${name}-key.`);
  }
  if (files.cert === '' || files.key === '') throw new ConfigurationError(`--${name}-cert and --${name}-key must be set together.`);
  const cert = read(`--${name}-cert`, files.cert);
  const key = read(`--${name}-key`, files.key);
  const ca = files.ca === '' ? null : read(`--${name}-ca`, files.ca);
  return validateTls({ name, files }, cert, key, ca);
}

/** Verifies that the certificates are valid and that the private key matches the certificate. Throws a ConfigurationError otherwise. */
export function validateTls(origin: TlsOrigin, cert: Buffer, key: Buffer, ca: Buffer | null): Tls {
  const { name, files } = origin;
  const [own, ...issuers] = certificates(`--${name}-cert`, files.cert, cert);
  if (ca !== null) certificates(`--${name}-ca`, files.ca, ca);
  const privateKey = attempt(`--${name}-key: '${files.key}' does not contain an unencrypted private key`, keyRemedy(name, key), () =>
    createPrivateKey(key),
  );
  if (own?.checkPrivateKey(privateKey) !== true) {
    const remedy = issuers.some((each) => each.checkPrivateKey(privateKey))
      ? "Put the replica's own certificate first in that file, before those of the CAs"
      : 'Use the key with which that certificate was requested';
    throw new ConfigurationError(`--${name}-key: '${files.key}' does not match the certificate in '${files.cert}'. ${remedy}.`);
  }
  // A replica both accepts and opens peer connections.
  const usages = name === 'peer-tls' ? (['serverAuth', 'clientAuth'] as const) : (['serverAuth'] as const);
  if (!usages.every((usage) => allowsKeyUsage(own, usage)))
    throw new ConfigurationError(
      `--${name}-cert: the certificate in '${files.cert}' lacks a key usage that its connections need; reissue it with the extended key usage ${usages.join(' and ')}.`,
    );
  const exposure = secretFileMistake(files.key);
  if (exposure !== null) throw new ConfigurationError(`--${name}-key: ${exposure}.`);
  // Let OpenSSL apply its own checks, such as key length and signature strength.
  attempt(
    `--${name}-cert: '${files.cert}' was rejected by OpenSSL`,
    'Issue a certificate with an EC key or an RSA key of at least 2048 bits, signed with SHA-256',
    () => createSecureContext(secureOptions({ cert, key, ca })),
  );
  return { cert, key, ca, origin };
}

function read(flag: string, file: string): Buffer {
  try {
    return pemOf(flag, file, readFileSync(file));
  } catch (error) {
    throw unreadableFileError(flag, file, error);
  }
}

/** Returns the normalized content of a PEM file. Throws a ConfigurationError if it is not text. */
export function pemOf(flag: string, file: string, bytes: Buffer): Buffer {
  const pem = normalizePem(bytes);
  if (pem !== null) return pem;
  throw new ConfigurationError(`${flag}: '${file}' ${NOT_PEM_TEXT}.`);
}

/** Parses a PEM file. Throws unless it contains at least one certificate. */
function certificates(flag: string, file: string, pem: Buffer): readonly X509Certificate[] {
  const found = attempt(`${flag}: '${file}' contains an invalid certificate`, 'Copy the file again from its source', () =>
    parseCertificates(pem),
  );
  if (found.length === 0) throw new ConfigurationError(`${flag}: '${file}' contains no PEM certificate. ${certificateRemedy(flag, pem)}.`);
  return found;
}

function certificateRemedy(flag: string, pem: Buffer): string {
  if (pem.includes('PRIVATE KEY'))
    return `It holds a private key, which belongs in ${flag.replace(/\w+$/, 'key')}; name the certificate here`;
  if (pem.includes('CERTIFICATE REQUEST')) return 'It holds a signing request; use the certificate that the CA issued for it';
  return formatRemedy(pem);
}

function keyRemedy(name: string, pem: Buffer): string {
  if (pem.includes('ENCRYPTED')) return 'The key has a passphrase; remove it with `openssl pkey -in FILE -out NEW`';
  if (!pem.includes('PRIVATE KEY') && /CERTIFICATE|PUBLIC KEY/.test(pem.toString('latin1')))
    return `It holds a certificate or a public key; name the private key of --${name}-cert here`;
  return formatRemedy(pem);
}

function formatRemedy(pem: Buffer): string {
  if (pem.toString('latin1').trim() === '') return 'The file is empty; copy it again from its source';
  if (pem.includes('-----BEGIN')) return 'The file is incomplete or holds another kind of PEM block; copy it again from its source';
  if (pem.includes('LS0tLS1CRUdJT')) return 'The file is base64-encoded; decode it with `base64 -d`';
  return `The file ${NOT_PEM_TEXT}`;
}

/**
 * Runs an OpenSSL operation and, if it fails, throws a ConfigurationError with the given message. OpenSSL's own message is not used,
 * because it can span several lines and does not name the file.
 */
function attempt<T>(errorMessage: string, remedy: string, make: () => T): T {
  try {
    return make();
  } catch (error) {
    throw new ConfigurationError(`${errorMessage}${codeOf(error)}. ${remedy}.`);
  }
}

function codeOf(error: unknown): string {
  return typeof error === 'object' && error !== null && 'code' in error ? ` (${String(error.code)})` : '';
}

/** Returns the Node.js TLS options shared by clients and servers. */
export function secureOptions(tls: Tls): SecureContextOptions {
  return { cert: tls.cert, key: tls.key, minVersion: 'TLSv1.2', ...(tls.ca === null ? {} : { ca: trustAnchors(tls.ca) }) };
}

/** Options for a TLS listener whose certificates can be reloaded. */
export interface ListenerOptions extends TlsOptions {
  /** The listener's current certificates. They can be reloaded, so read this field again for each connection. */
  readonly own: Tls;
}

/** Returns a listener's TLS options. In 'asked' mode, a client without a valid certificate is accepted but gets no certificate identity. */
export function listenerOptions(tls: Tls, clientCertificate: ClientCertificate): ListenerOptions {
  const clientAuthOptions = { requestCert: clientCertificate !== 'none', rejectUnauthorized: clientCertificate === 'required' };
  return { ...secureOptions(tls), ...clientAuthOptions, own: tls };
}
