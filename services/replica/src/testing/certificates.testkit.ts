import { createHash, generateKeyPairSync, sign, type KeyObject } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Tls } from '../configuration/tls';

/**
 * Encodes a DER element. Tests generate their certificates (RFC 5280) at run time, so they need no external tools and no stored
 * certificates, which would expire.
 */

function der(tag: number, ...content: readonly Buffer[]): Buffer {
  const body = Buffer.concat(content);
  if (body.length < 0x80) return Buffer.concat([Buffer.of(tag, body.length), body]);
  // DER requires the shortest encoding of the length. Go and BoringSSL reject any other.
  const length = Buffer.from(body.length.toString(16).padStart(body.length < 0x100 ? 2 : 4, '0'), 'hex');
  return Buffer.concat([Buffer.of(tag, 0x80 | length.length), length, body]);
}

const sequence = (...content: readonly Buffer[]): Buffer => der(0x30, ...content);
const oid = (hex: string): Buffer => der(0x06, Buffer.from(hex, 'hex'));
const bits = (bytes: Buffer): Buffer => der(0x03, Buffer.of(0), bytes);
/** Encodes a GeneralizedTime with one-second precision. */
const time = (at: Date): Buffer => der(0x18, Buffer.from(`${at.toISOString().replace(/[-:T]/g, '').slice(0, 14)}Z`));

/** A certificate's validity period. By default, it starts last year and ends in ten years. */
export interface Validity {
  /** If true, the only extended key usage is serverAuth. */
  readonly isServerOnly?: boolean;
  readonly from?: Date;
  readonly until?: Date;
}

const newYear = (offset: number): Date => new Date(Date.UTC(new Date().getUTCFullYear() + offset, 0, 1));

const ecdsaWithSha256 = sequence(oid('2a8648ce3d040302'));
const attributes: Readonly<Record<string, string>> = { CN: '550403', C: '550406', O: '55040a', OU: '55040b' };

/**
 * Encodes a subject such as `C=DE,O=Example,CN=alice`. The attributes are given in the order in which they appear in the certificate, which
 * is the reverse of the RFC 2253 order.
 */
function name(subject: string): Buffer {
  return sequence(
    ...subject.split(',').map((part) => {
      const [key = '', value = ''] = part.split('=');
      return der(0x31, sequence(oid(attributes[key] ?? ''), der(0x0c, Buffer.from(value))));
    }),
  );
}

function extension(id: string, critical: boolean, value: Buffer): Buffer {
  return sequence(oid(id), ...(critical ? [der(0x01, Buffer.of(0xff))] : []), der(0x04, value));
}

function pem(label: string, bytes: Buffer): Buffer {
  return Buffer.from(
    `-----BEGIN ${label}-----\n${(bytes.toString('base64').match(/.{1,64}/g) ?? []).join('\n')}\n-----END ${label}-----\n`,
  );
}

function certificate(
  subject: string,
  key: KeyObject,
  issuer: { readonly name: string; readonly key: KeyObject },
  /** Subject alternative names, or null for a root certificate. */
  hosts: readonly string[] | null,
  { from = newYear(-1), until = newYear(10), isServerOnly = false }: Validity,
): Buffer {
  const spki = key.export({ type: 'spki', format: 'der' });
  const serial = createHash('sha256').update(spki).digest().subarray(0, 8);
  // Serial numbers must be positive.
  serial[0] = ((serial[0] ?? 0) & 0x3f) | 0x40;
  const extensions =
    hosts === null
      ? [extension('551d13', true, sequence(der(0x01, Buffer.of(0xff))))]
      : [extension('551d11', false, sequence(...hosts.map(alternativeName)))];
  if (isServerOnly) extensions.push(extension('551d25', false, sequence(der(0x06, Buffer.from('2b06010505070301', 'hex')))));
  const toBeSigned = sequence(
    der(0xa0, der(0x02, Buffer.of(2))),
    der(0x02, serial),
    ecdsaWithSha256,
    name(issuer.name),
    sequence(time(from), time(until)),
    name(subject),
    spki,
    der(0xa3, sequence(...extensions)),
  );
  return pem('CERTIFICATE', sequence(toBeSigned, ecdsaWithSha256, bits(sign('sha256', toBeSigned, issuer.key))));
}

function alternativeName(host: string): Buffer {
  if (host.includes('://')) return der(0x86, Buffer.from(host));
  if (isIP(host) === 0) return der(0x82, Buffer.from(host));
  if (isIP(host) === 4) return der(0x87, Buffer.from(host.split('.').map(Number)));
  const [before = [], after = []] = host.split('::').map((half) => half.split(':').filter((group) => group !== ''));
  const groups = [...before, ...Array.from({ length: 8 - before.length - after.length }, () => '0'), ...after];
  return der(0x87, Buffer.from(groups.map((group) => group.padStart(4, '0')).join(''), 'hex'));
}

/** A test CA. By default, its certificates are valid for 127.0.0.1 and localhost. */
export class TestAuthority {
  private readonly keys = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  readonly cert: Buffer;

  constructor(
    private readonly subject: string,
    validity: Validity = {},
  ) {
    this.cert = this.reissue(validity);
  }

  /** Reissues the root certificate with the same name and key. */
  reissue(validity: Validity): Buffer {
    return certificate(this.subject, this.keys.publicKey, { name: this.subject, key: this.keys.privateKey }, null, validity);
  }

  /** Issues a certificate and key. `ca` is the bundle for verifying the remote side, and defaults to this CA. */
  issue(
    subject: string,
    ca: Buffer = this.cert,
    validity: Validity = {},
    hosts: readonly string[] = ['127.0.0.1', 'localhost'],
    { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' }),
  ): Tls & { readonly ca: Buffer } {
    return {
      cert: certificate(subject, publicKey, { name: this.subject, key: this.keys.privateKey }, hosts, validity),
      key: Buffer.from(privateKey.export({ type: 'pkcs8', format: 'pem' })),
      ca,
    };
  }
}

/** Writes files to a temporary directory, which `remove` deletes. */
export function writeTempFiles<Name extends string>(contents: { readonly [Key in Name]: Buffer | string }): {
  readonly file: (name: Name) => string;
  remove(): void;
} {
  const directory = mkdtempSync(join(tmpdir(), 'grove-tls-'));
  const file = (each: Name): string => join(directory, each);
  for (const each of Object.keys(contents) as Name[]) writeFileSync(file(each), contents[each], { mode: 0o600 });
  return { file, remove: () => rmSync(directory, { recursive: true }) };
}
