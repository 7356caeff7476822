import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { checkServerIdentity, createSecureContext, type ConnectionOptions, type PeerCertificate } from 'node:tls';
import { credentials as grpcCredentials, type ChannelCredentials } from '@grpc/grpc-js';
import { allowsKeyUsage } from '@grove/platform/key-usage';
import { checkOptions } from './argument-checks';
import { isRenewable, type ConnectOptions } from './client-options';
import { tlsTypes } from './option-types';
import { currentPems, type TlsOptions } from './tls-options';

export type { TlsOptions };

/** The equivalent options for a Node TLS socket. */
export type TlsSettings = Pick<ConnectionOptions, 'ca' | 'cert' | 'key' | 'allowPartialTrustChain' | 'checkServerIdentity'>;

interface LoadedTls {
  readonly credentials: ChannelCredentials;
  readonly settings: TlsSettings;
}

/**
 * Builds gRPC channel credentials from TLS settings. This package rereads the settings' files whenever it connects with these credentials.
 * Other gRPC clients, and credentials that are composed from them, keep the content that the files have now.
 * @throws TypeError if only one of the certificate and the key is set, or an Error if they do not match or a file cannot be read.
 */
export function tlsCredentials(options: TlsOptions): ChannelCredentials {
  checkOptions(options, tlsTypes);
  const { serverName } = options;
  const check: TlsSettings['checkServerIdentity'] = (host, certificate) => checkName(serverName ?? decodeSniName(host), certificate);
  const load = (pems: ReturnType<typeof currentPems>): LoadedTls => {
    const verification = { checkServerIdentity: check };
    if (pems.ca === undefined)
      return { credentials: grpcCredentials.createSsl(null, pems.key, pems.cert, verification), settings: { ...pems, ...verification } };
    // Trust an intermediate CA without its root. Bun and Deno cannot parse the TRUSTED CERTIFICATE blocks that the replica uses for this.
    const trust = { ...pems, allowPartialTrustChain: true };
    const context = createSecureContext({ ...trust, ciphers: process.env['GRPC_SSL_CIPHER_SUITES'] });
    return { credentials: grpcCredentials.createFromSecureContext(context, verification), settings: { ...trust, ...verification } };
  };
  const hasFiles = (options.caFile ?? options.certFile ?? options.keyFile) !== undefined;
  let pems = currentPems(options);
  let loaded = load(pems);
  loaders.set(loaded.credentials, () => {
    const current = hasFiles ? currentPems(options) : pems;
    if (current !== pems) [pems, loaded] = [current, load(current)];
    return loaded;
  });
  if (options.certFile !== undefined) withCertificateFile.add(loaded.credentials);
  return loaded.credentials;
}

/** Like Node's check, whose error for an IP address omits the certificate's DNS names. */
function checkName(name: string, certificate: PeerCertificate): Error | undefined {
  const error = checkServerIdentity(name, certificate);
  if (error === undefined || isIP(name) === 0) return error;
  const { subjectaltname, subject } = certificate as Partial<PeerCertificate>;
  const names = subjectaltname ?? `CN=${String(subject?.CN ?? '')}, without a subjectAltName`;
  error.message = `Hostname/IP does not match certificate's altnames: ${name} is not among its names: ${names}`;
  return error;
}

/**
 * Maps the credentials that `tlsCredentials` created to a function that returns their current form. Only these credentials can decode the
 * placeholder SNI name that `sniNameFor` produces.
 */
const loaders = new WeakMap<ChannelCredentials, () => LoadedTls>();

const withCertificateFile = new WeakSet<ChannelCredentials>();

/**
 * Returns true if a rejected login may succeed later, because a function or a file can supply another credential. A certificate file does
 * not count beside a fixed password or token, which may be the one that was rejected.
 * @internal
 */
export function hasRenewableCredentials({ auth = [], tls, credentials }: Pick<ConnectOptions, 'auth' | 'tls' | 'credentials'>): boolean {
  if (auth.length > 0) return auth.some(isRenewable);
  return credentials === undefined ? tls?.certFile !== undefined : withCertificateFile.has(credentials);
}

/** Returns the credentials for a new connection, which have the current content of any TLS files. */
export function currentCredentials(credentials: ChannelCredentials): ChannelCredentials {
  return loaders.get(credentials)?.().credentials ?? credentials;
}

/**
 * Returns the TLS settings for a new connection. Returns null if `tlsCredentials` did not create the credentials, or if grpc-js's TLS
 * environment variables are set.
 */
export function tlsSettingsOf(credentials: ChannelCredentials): TlsSettings | null {
  const { GRPC_DEFAULT_SSL_ROOTS_FILE_PATH: roots, GRPC_SSL_CIPHER_SUITES: ciphers } = process.env;
  return roots === undefined && ciphers === undefined ? (loaders.get(credentials)?.().settings ?? null) : null;
}

/** Returns true if `tlsCredentials` created the credentials without a client certificate. */
export function lacksCertificate(credentials: ChannelCredentials): boolean {
  const load = loaders.get(credentials);
  return load !== undefined && load().settings.cert === undefined;
}

/** Returns why no replica accepts the client certificate of credentials from `tlsCredentials`, with a remedy, or null if that is unknown. */
export function certificateDefect(credentials: ChannelCredentials): string | null {
  const pem = loaders.get(credentials)?.().settings.cert;
  if (pem === undefined || Array.isArray(pem)) return null;
  const certificate = new X509Certificate(pem);
  const { validFrom, validTo } = certificate;
  if (Date.parse(validTo) <= Date.now()) return `it expired at ${new Date(validTo).toISOString()}, so renew it`;
  if (Date.parse(validFrom) > Date.now()) return `it is not valid until ${new Date(validFrom).toISOString()}, so check the clocks`;
  return allowsKeyUsage(certificate, 'clientAuth') ? null : 'reissue it with the extended key usage clientAuth';
}

const ENCODED_ADDRESS = /^address-(.+)[.]invalid$/;

/**
 * Returns a placeholder SNI name for an endpoint that is an IP address; otherwise undefined. RFC 6066 forbids IP addresses in SNI and Node
 * 26 rejects them, but grpc-js sends the endpoint's host. The placeholder encodes the address under `.invalid` so that certificate
 * verification can recover it.
 */
export function sniNameFor(endpoint: string, credentials: ChannelCredentials | undefined): string | undefined {
  const host = endpoint.replace(/:\d+$/, '').replace(/^\[|\]$/g, '');
  if (credentials === undefined || !loaders.has(credentials) || isIP(host) === 0) return undefined;
  return `address-${host.replace(/:/g, 'x').replace(/[.]/g, '-')}.invalid`;
}

/** Decodes a name produced by `sniNameFor`. Returns other names unchanged. */
export function decodeSniName(host: string): string {
  const address = ENCODED_ADDRESS.exec(host)?.[1];
  return address === undefined ? host : address.replace(/x/g, ':').replace(/-/g, '.');
}

/** Returns the channel credentials for the options, or undefined if the connection is plaintext. */
export function channelCredentials(options: {
  readonly tls?: TlsOptions;
  readonly credentials?: ChannelCredentials;
}): ChannelCredentials | undefined {
  return options.credentials ?? (options.tls === undefined ? undefined : tlsCredentials(options.tls));
}
