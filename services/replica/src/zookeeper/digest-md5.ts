import { createHash, randomBytes, timingSafeEqual } from 'node:crypto';
import { SASL_REALM } from '@grove/access-policy';

/** Maximum size of the client's digest response (RFC 2831, section 2.1.2). */
const RESPONSE_BYTES_MAX = 4_096;
const FIRST_USE = '00000001';
const DIRECTIVE = /\s*([\w-]+)\s*=\s*(?:"((?:[^"\\]|\\.)*)"|([^\s",]+))\s*(?:,|$)/gy;

/**
 * The server side of one DIGEST-MD5 exchange (RFC 2831). As in ZooKeeper, it provides only authentication, without integrity protection or
 * encryption.
 */
export class DigestMd5 {
  /** The `rspauth` value that authenticates the server to the client. Null until a response has been accepted. */
  confirmation: Uint8Array | null = null;
  private hasResponse = false;

  constructor(
    private readonly realm = SASL_REALM,
    private readonly uri = `zookeeper/${SASL_REALM}`,
    private readonly nonce = randomBytes(24).toString('base64'),
  ) {}

  get challenge(): Uint8Array {
    return Buffer.from(`realm="${this.realm}",nonce="${this.nonce}",qop="auth",charset=utf-8,algorithm=md5-sess`);
  }

  /**
   * Authenticates a response and returns the user name, or null on failure. `secretOf` returns the hexadecimal MD5 of
   * `user:realm:password`. Only one response per challenge is accepted.
   */
  check(response: Uint8Array, secretOf: (user: string) => string | undefined): string | null {
    const directives =
      this.hasResponse || response.length > RESPONSE_BYTES_MAX ? null : directivesOf(Buffer.from(response).toString('latin1'));
    this.hasResponse = true;
    const user = directives?.get('username');
    const cnonce = directives?.get('cnonce');
    if (directives === null || user === undefined || cnonce === undefined) return null;
    const secret = secretOf(user);
    const actsFor = directives.get('authzid');
    // Compute the expected digest from the server's own nonce, count, qop and URI, so that a response computed from other values does not
    // match.
    const key = md5(Buffer.from(secret ?? '', 'hex'), `:${this.nonce}:${cnonce}${actsFor === undefined ? '' : `:${actsFor}`}`);
    const digestFor = (method: string): string => md5(`${key}:${this.nonce}:${FIRST_USE}:${cnonce}:auth:${md5(`${method}:${this.uri}`)}`);
    const expected = Buffer.from(digestFor('AUTHENTICATE'));
    const clientDigest = Buffer.from(directives.get('response') ?? '');
    const matches = clientDigest.length === expected.length && timingSafeEqual(clientDigest, expected);
    if (!matches || secret === undefined || (actsFor ?? user) !== user) return null;
    this.confirmation = Buffer.from(`rspauth=${digestFor('')}`);
    return user;
  }
}

/** Parses a list of directives. Returns null if it is malformed or contains a duplicate. */
function directivesOf(text: string): Map<string, string> | null {
  const directives = new Map<string, string>();
  let length = 0;
  for (const [matched, name = '', quoted, plain = ''] of text.matchAll(DIRECTIVE)) {
    if (directives.has(name.toLowerCase())) return null;
    directives.set(name.toLowerCase(), quoted?.replace(/\\(.)/g, '$1') ?? plain);
    length += matched.length;
  }
  return length === text.length ? directives : null;
}

function md5(...parts: readonly (string | Uint8Array)[]): string {
  return parts
    .reduce((hash, part) => hash.update(typeof part === 'string' ? Buffer.from(part, 'latin1') : part), createHash('md5'))
    .digest('hex');
}
