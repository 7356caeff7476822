import { X509Certificate, createPrivateKey } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { createSecureContext } from 'node:tls';
import { PEM_START, normalizePem } from './pem-file';

/**
 * TLS settings. Certificates and keys are PEM-encoded, and are given as bytes or as files.
 *
 * Files are read again for every new connection, so a renewed certificate needs no restart. If a file is unreadable or incomplete, or the
 * key does not match the certificate, the last valid set that was read through this object stays in use. At the first use, such a file
 * causes an error. Files can be UTF-8, or UTF-16 with a byte order mark, and can have any line endings.
 */
export interface TlsOptions {
  /** The CA bundle for verifying replica certificates. Default: Node.js's trusted CAs. */
  readonly ca?: Uint8Array;
  /** The client certificate, whose subject becomes the `x509` identity. Requires `key` or `keyFile`. */
  readonly cert?: Uint8Array;
  /** The private key of the client certificate. */
  readonly key?: Uint8Array;
  /** The path of the CA bundle, instead of `ca`. */
  readonly caFile?: string;
  /** The path of the client certificate, instead of `cert`. */
  readonly certFile?: string;
  /** The path of the private key, instead of `key`. */
  readonly keyFile?: string;
  /** The name to verify replica certificates against. Default: the endpoint's host. */
  readonly serverName?: string;
}

/** The key types and curves for which Node.js offers a TLS signature algorithm. */
const KEY_TYPES = /^(rsa|rsa-pss|ed25519|prime256v1|secp384r1|secp521r1|ml-dsa-65|ml-dsa-87)$/;

const parts = ['ca', 'cert', 'key'] as const;
type Part = (typeof parts)[number];
type Pems = Partial<Record<Part, Buffer>>;

/** The last valid set of each options object, and the working directory at its first use, against which relative paths are resolved. */
const lastValid = new WeakMap<TlsOptions, { readonly directory: string; readonly pems: Pems }>();

/**
 * Returns the current certificates and key. With files, returns the same object until their content changes. `optionOf` names the options
 * in errors.
 * @internal
 */
export function currentPems(options: TlsOptions, optionOf = (part: Part): string => `${part}File`): Readonly<Pems> {
  const pems = pemsInMemory(options);
  const files = parts.flatMap((part) => {
    const file = options[`${part}File`];
    return file === undefined ? [] : [{ part, file, label: `${optionOf(part)}: ${file}` }];
  });
  if (files.length === 0) {
    checkPems(pems, (part) => part);
    return pems;
  }
  const last = lastValid.get(options);
  const directory = last?.directory ?? process.cwd();
  try {
    for (const { part, file, label } of files) {
      const path = resolve(directory, file);
      // A pipe, such as a shell's process substitution, can be read only once.
      const kept = last !== undefined && !statSync(path).isFile() ? last.pems[part] : undefined;
      const bytes = kept ?? labeled(optionOf(part), () => readFileSync(path));
      pems[part] = completePem(normalizePem(bytes, label), label);
    }
    if (last !== undefined && files.every(({ part }) => pems[part]?.toString() === last.pems[part]?.toString())) return last.pems;
    checkPems(pems, (part) => files.find((each) => each.part === part)?.label ?? part);
  } catch (error) {
    if (last === undefined) throw error;
    return last.pems;
  }
  lastValid.set(options, { directory, pems });
  return pems;
}

function pemsInMemory(options: TlsOptions): Pems {
  const pems: Pems = {};
  for (const part of parts) {
    const bytes = options[part];
    if (bytes === undefined) continue;
    if (options[`${part}File`] !== undefined) throw new TypeError(`set either ${part} or ${part}File, not both`);
    pems[part] = Buffer.from(bytes);
  }
  if (((options.cert ?? options.certFile) === undefined) !== ((options.key ?? options.keyFile) === undefined))
    throw new TypeError('cert and key must be set together, as bytes or with certFile and keyFile');
  return pems;
}

/** Rejects a partly written file. OpenSSL would ignore the incomplete last block of a CA bundle. */
function completePem(pem: Buffer, label: string): Buffer {
  const text = pem.toString('latin1');
  if (/-----END [^\n]+-----/.test(text.slice(text.lastIndexOf(PEM_START)))) return pem;
  throw new Error(`${label} is incomplete: its last PEM block has no "-----END" line`);
}

function checkPems(pems: Pems, labelOf: (part: Part) => string): void {
  const { ca, cert, key } = pems;
  const has = (pem: Buffer, text: string): boolean => pem.toString('latin1').includes(text);
  const isOnlyKey = (pem: Buffer): boolean => has(pem, 'PRIVATE KEY-----') && !has(pem, 'CERTIFICATE-----');
  if (ca !== undefined && isOnlyKey(ca)) throw new Error(`${labelOf('ca')} is a private key; use the CA's certificate`);
  if (cert === undefined || key === undefined) return;
  if (isOnlyKey(cert))
    throw new Error(`${labelOf('cert')} is not a certificate, but a private key; check whether the certificate and the key are swapped`);
  if (!has(key, 'PRIVATE KEY-----'))
    throw new Error(`${labelOf('key')} is not an unencrypted private key; use the file that contains "BEGIN PRIVATE KEY"`);
  if (/BEGIN ENCRYPTED PRIVATE KEY|Proc-Type: 4,ENCRYPTED/.test(key.toString('latin1')))
    throw new Error(
      `${labelOf('key')} is not an unencrypted private key; remove its passphrase with \`openssl pkey -in FILE -out NEWFILE\``,
    );
  const certificate = labeled(`${labelOf('cert')} is not a certificate`, () => new X509Certificate(cert));
  const privateKey = labeled(`${labelOf('key')} is not an unencrypted private key`, () => createPrivateKey(key));
  // OpenSSL would load another key, find no signature algorithm for it, and connect without the certificate.
  const keyType = privateKey.asymmetricKeyDetails?.namedCurve ?? privateKey.asymmetricKeyType ?? 'unknown';
  if (!KEY_TYPES.test(keyType))
    throw new Error(`${labelOf('key')} has the unsupported key type ${keyType}; use RSA, Ed25519, or ECDSA with P-256, P-384 or P-521`);
  // A secure context would accept a key of another type than the certificate's.
  if (!certificate.checkPrivateKey(privateKey))
    throw new Error(`${labelOf('key')} does not match ${labelOf('cert')}; use the key that this certificate was issued for`);
  labeled(labelOf('cert'), () => createSecureContext({ cert, key }));
}

function labeled<T>(label: string, work: () => T): T {
  try {
    return work();
  } catch (cause) {
    throw new Error(`${label}: ${(cause as Error).message}`, { cause });
  }
}
