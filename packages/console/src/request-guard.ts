import { createHash, timingSafeEqual } from 'node:crypto';
import type { IncomingHttpHeaders } from 'node:http';
import type { ErrorResponse } from './error-response';

/**
 * Error name for a missing or invalid access token. The page uses it to distinguish a token failure from errors returned by the cluster.
 */
export const noToken = 'NOTOKEN';

/**
 * Authenticates requests to the console. Listening on a loopback address is not enough, because any website can make the browser send
 * requests to that address. A caller must therefore present the access token, which browsers never send automatically. The Host, Origin and
 * content type checks block cross-site requests even if the token leaks.
 */
export class RequestGuard {
  private readonly hosts: readonly string[];
  private readonly tokenHash: Buffer;

  constructor(port: number, token: string) {
    this.hosts = ['127.0.0.1', 'localhost'].flatMap((name) => (port === 80 ? [name, `${name}:80`] : [`${name}:${port}`]));
    this.tokenHash = hashOf(`Bearer ${token}`);
  }

  /** Checks the Host header of every request, to prevent DNS rebinding. */
  checkHost({ host = '' }: IncomingHttpHeaders): ErrorResponse | null {
    if (this.hosts.includes(host.toLowerCase())) return null;
    return {
      status: 421,
      code: 'permission_denied',
      message: `the console only accepts requests for ${this.hosts[0] ?? ''}; for remote access, use a tunnel with the same port number at both ends`,
    };
  }

  /** Checks the origin, content type and access token of an RPC. */
  checkCall(headers: IncomingHttpHeaders): ErrorResponse | null {
    const { host = '', origin, authorization = '' } = headers;
    if (origin?.toLowerCase() !== `http://${host.toLowerCase()}`) {
      return { status: 403, code: 'permission_denied', message: 'cross-origin requests are not allowed' };
    }
    if (!/^application\/json(; *charset=utf-8)?$/i.test(headers['content-type'] ?? '')) {
      return { status: 415, code: 'invalid_argument', message: 'the content type must be application/json' };
    }
    if (!timingSafeEqual(hashOf(authorization), this.tokenHash)) {
      return {
        status: 401,
        code: 'unauthenticated',
        message: `${noToken}: missing or invalid access token; open the URL that the console printed at startup`,
      };
    }
    return null;
  }
}

function hashOf(text: string): Buffer {
  return createHash('sha256').update(text).digest();
}
