import { isIP } from 'node:net';
import { checkServerIdentity } from 'node:tls';
import type { ConnectionOptions } from 'node:tls';
import { credentials as grpcCredentials } from '@grpc/grpc-js';
import type { ChannelCredentials } from '@grpc/grpc-js';

/** TLS settings. Certificates and keys are PEM-encoded. */
export interface TlsOptions {
  /** The CA bundle for verifying replica certificates. Default: Node.js's trusted CAs. */
  readonly ca?: Uint8Array;
  /** The client certificate, whose subject becomes the `x509` identity. Requires `key`. */
  readonly cert?: Uint8Array;
  /** The private key of `cert`. */
  readonly key?: Uint8Array;
  /** The name to verify replica certificates against. Default: the endpoint's host. */
  readonly serverName?: string;
}

function pem(bytes: Uint8Array | undefined): Buffer | null {
  return bytes === undefined ? null : Buffer.from(bytes);
}

/** The equivalent options for a Node TLS socket. */
export type TlsSettings = Pick<ConnectionOptions, 'ca' | 'cert' | 'key' | 'checkServerIdentity'>;

/**
 * Builds gRPC channel credentials from TLS settings.
 * @throws TypeError if only one of `cert` and `key` is set, or an OpenSSL error if they do not match.
 */
export function tlsCredentials(options: TlsOptions): ChannelCredentials {
  if ((options.cert === undefined) !== (options.key === undefined)) throw new TypeError('cert and key must be set together');
  const { serverName } = options;
  const [ca, cert, key] = [pem(options.ca), pem(options.cert), pem(options.key)];
  const check: TlsSettings['checkServerIdentity'] = (host, certificate) =>
    checkServerIdentity(serverName ?? decodeSniName(host), certificate);
  const created = grpcCredentials.createSsl(ca, key, cert, { checkServerIdentity: check });
  settingsByCredentials.set(created, {
    ...(ca !== null && { ca }),
    ...(cert !== null && { cert }),
    ...(key !== null && { key }),
    checkServerIdentity: check,
  });
  return created;
}

/**
 * Maps the credentials that `tlsCredentials` created to their TLS settings. Only these credentials can decode the placeholder SNI name that
 * `sniNameFor` produces.
 */
const settingsByCredentials = new WeakMap<ChannelCredentials, TlsSettings>();

/**
 * Returns the TLS settings from which the credentials were built. Returns null if `tlsCredentials` did not create them, or if grpc-js's TLS
 * environment variables are set.
 */
export function tlsSettingsOf(credentials: ChannelCredentials): TlsSettings | null {
  const { GRPC_DEFAULT_SSL_ROOTS_FILE_PATH: roots, GRPC_SSL_CIPHER_SUITES: ciphers } = process.env;
  return roots === undefined && ciphers === undefined ? (settingsByCredentials.get(credentials) ?? null) : null;
}
const ENCODED_ADDRESS = /^address-(.+)[.]invalid$/;

/**
 * Returns a placeholder SNI name for an endpoint that is an IP address; otherwise undefined. RFC 6066 forbids IP addresses in SNI and Node
 * 26 rejects them, but grpc-js sends the endpoint's host. The placeholder encodes the address under `.invalid` so that certificate
 * verification can recover it.
 */
export function sniNameFor(endpoint: string, credentials: ChannelCredentials | undefined): string | undefined {
  const host = endpoint.replace(/:\d+$/, '').replace(/^\[|\]$/g, '');
  if (credentials === undefined || !settingsByCredentials.has(credentials) || isIP(host) === 0) return undefined;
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
