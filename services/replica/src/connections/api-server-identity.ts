import type { RequestOptions } from 'node:https';
import { isIP } from 'node:net';
import { checkServerIdentity } from 'node:tls';
import { API_SERVER_NAME } from '../configuration/stateful-set';

/**
 * Returns the request options that verify the Kubernetes API server at `host`. If the host is an IP address, the certificate may match
 * either the API server's in-cluster name or that address. The name is needed because Node.js 24.18 matches no IPv6 address.
 */
export function apiServerIdentity(host: string): RequestOptions {
  if (isIP(host) === 0) return {};
  return {
    // SNI allows only hostnames, not IP addresses.
    servername: '',
    checkServerIdentity: (_name, certificate) =>
      checkServerIdentity(API_SERVER_NAME, certificate) === undefined ? undefined : checkServerIdentity(host, certificate),
  };
}
