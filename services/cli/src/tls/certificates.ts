/** Creates keys and X.509 certificates. This is the only module that loads the X.509 library. */
import 'reflect-metadata';
import {
  X509Certificate as NodeCertificate,
  createHash,
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  webcrypto,
} from 'node:crypto';
import { isIP } from 'node:net';
import {
  AuthorityKeyIdentifierExtension,
  BasicConstraintsExtension,
  ExtendedKeyUsage,
  ExtendedKeyUsageExtension,
  KeyUsageFlags,
  KeyUsagesExtension,
  PublicKey,
  SubjectAlternativeNameExtension,
  SubjectKeyIdentifierExtension,
  X509Certificate,
  X509CertificateGenerator,
  type Extension,
  type Name,
} from '@peculiar/x509';

/** Every TLS library that Grove's and ZooKeeper's clients use supports this curve. */
const KEY_ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256' } as const;
export const DAY_MS = 86_400_000;
/** Certificates are valid from this long before they are issued, because the hosts' clocks may be behind. */
const BACKDATING_MS = 3_600_000;
export const AUTHORITY_DAYS = 3_650;

/** A certificate and its private key, in PEM format. */
export interface KeyPair {
  readonly cert: string;
  readonly key: string;
}

export type Usage = 'serverAuth' | 'clientAuth';

export interface CertificateRequest {
  readonly commonName: string;
  /** Host names and IP addresses. */
  readonly names: readonly string[];
  readonly usages: readonly Usage[];
  readonly days: number;
}

export async function createAuthority(commonName: string): Promise<KeyPair> {
  const key = newKey();
  const extensions = [
    new BasicConstraintsExtension(true, 0, true),
    new KeyUsagesExtension(KeyUsageFlags.keyCertSign | KeyUsageFlags.cRLSign, true),
  ];
  const publicKey = publicKeyOf(key);
  // A unique name lets a bundle hold the old and the new CA during a rotation.
  const keyId = await SubjectKeyIdentifierExtension.create(publicKey);
  const subject = `CN=${commonName} ${keyId.keyId.slice(0, 8)}`;
  const notAfter = new Date(Date.now() + AUTHORITY_DAYS * DAY_MS);
  return { key, cert: await sign(key, { subject, issuer: subject, publicKey, notAfter, extensions: [...extensions, keyId] }) };
}

/** Returns the CA with a new validity period. It keeps its key and name, so the old and the new CA certificate verify the same certificates. */
export async function renewAuthority({ cert, key }: KeyPair): Promise<KeyPair> {
  const { subjectName: subject, publicKey, extensions } = new X509Certificate(cert);
  const notAfter = new Date(Date.now() + AUTHORITY_DAYS * DAY_MS);
  return { key, cert: await sign(key, { subject, issuer: subject, publicKey, notAfter, extensions }) };
}

export async function issue(authority: KeyPair, { commonName, names, usages, days }: CertificateRequest): Promise<KeyPair> {
  const key = newKey();
  const publicKey = publicKeyOf(key);
  const extensions = [
    new BasicConstraintsExtension(false, undefined, true),
    new KeyUsagesExtension(KeyUsageFlags.digitalSignature, true),
    new ExtendedKeyUsageExtension(usages.map((usage) => ExtendedKeyUsage[usage])),
    await SubjectKeyIdentifierExtension.create(publicKey),
    ...nameExtensions(names),
  ];
  return { key, cert: await signWith(authority, { subject: `CN=${commonName}`, publicKey, extensions }, days) };
}

/** Returns a certificate with the same key, names and usages, a new validity period, and any of `addedNames` that it lacks. */
export function renew(authority: KeyPair, cert: string, days: number, addedNames: readonly string[]): Promise<string> {
  const { subjectName: subject, publicKey, extensions } = new X509Certificate(cert);
  const kept = extensions.filter(
    (extension) => !(extension instanceof AuthorityKeyIdentifierExtension || extension instanceof SubjectAlternativeNameExtension),
  );
  return signWith(authority, { subject, publicKey, extensions: [...kept, ...nameExtensions([...namesOf(cert), ...addedNames])] }, days);
}

function nameExtensions(names: readonly string[]): Extension[] {
  const entries = [...new Set(names)].map((value) => ({ type: isIP(value) === 0 ? ('dns' as const) : ('ip' as const), value }));
  return entries.length === 0 ? [] : [new SubjectAlternativeNameExtension(entries)];
}

export function lifetimeDaysOf(cert: string): number {
  const { notBefore, notAfter } = new X509Certificate(cert);
  return Math.round((notAfter.getTime() - notBefore.getTime()) / DAY_MS);
}

export function namesOf(cert: string): string[] {
  return new X509Certificate(cert).getExtension(SubjectAlternativeNameExtension)?.names.items.map(({ value }) => value) ?? [];
}

export function expiryOf(cert: string): Date {
  return new Date(new NodeCertificate(cert).validTo);
}

/** Returns the hash by which the access policy revokes a certificate. */
export function keyHashOf({ publicKey }: NodeCertificate): string {
  return createHash('sha256')
    .update(publicKey.export({ type: 'spki', format: 'der' }))
    .digest('hex');
}

interface Content {
  readonly subject: string | Name;
  readonly publicKey: PublicKey;
  readonly extensions: Extension[];
}

/** A certificate never outlasts its CA. */
async function signWith(authority: KeyPair, content: Content, days: number): Promise<string> {
  const issuer = new X509Certificate(authority.cert);
  const notAfter = new Date(Math.min(Date.now() + days * DAY_MS, issuer.notAfter.getTime()));
  const extensions = [...content.extensions, await AuthorityKeyIdentifierExtension.create(issuer.publicKey)];
  return sign(authority.key, { ...content, issuer: issuer.subjectName, notAfter, extensions });
}

async function sign(key: string, content: Content & { readonly issuer: string | Name; readonly notAfter: Date }): Promise<string> {
  const der = createPrivateKey(key).export({ type: 'pkcs8', format: 'der' });
  const certificate = await X509CertificateGenerator.create({
    ...content,
    notBefore: new Date(Date.now() - BACKDATING_MS),
    signingKey: await webcrypto.subtle.importKey('pkcs8', der, KEY_ALGORITHM, false, ['sign']),
    signingAlgorithm: { name: 'ECDSA', hash: 'SHA-256' },
  });
  return `${certificate.toString('pem')}\n`;
}

function newKey(): string {
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: KEY_ALGORITHM.namedCurve });
  return privateKey.export({ type: 'pkcs8', format: 'pem' });
}

function publicKeyOf(key: string): PublicKey {
  return new PublicKey(createPublicKey(key).export({ type: 'spki', format: 'pem' }));
}
