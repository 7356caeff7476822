import { KEY_MARKER_PREFIX } from '@grove/tree';
import { CauseMessage, ErrorCode, decodeUtf8 } from '@grove/wire';
import { sha1 } from '@noble/hashes/legacy.js';
import type { Caller, Credential } from '../api';
import { fixedLimits } from '../defaults';

/** The superuser identity, which bypasses ACL checks. Only the server configuration can grant it. */
export const SUPER_IDENTITY = 'super:';

/** Maximum size of an identity (`scheme:id`) in the replicated state. Credentials have the same limit. */
const IDENTITY_BYTES_MAX = 1024;
const CREDENTIAL_BYTES_MAX = 1024;
/** Size of a digest identity without the user name: `digest:`, a colon and the hash. */
const DIGEST_BYTES = 7 + 1 + 28;

const CONNECTION_SCHEMES = ['ip:', 'x509:', KEY_MARKER_PREFIX];
const NO_IDENTITIES: readonly string[] = [];
const COLON = 0x3a;

/** The ways to authenticate as the superuser. An empty string disables the corresponding method. */
export interface SuperuserOptions {
  /** The superuser's digest credential, in the form `user:base64(SHA-1(user:password))`. */
  readonly superuserDigest: string;
  /** Subject of the superuser's client certificate. */
  readonly superuserX509: string;
}

/** The authenticated identities, each as `scheme:id`, or the authentication error. */
export type CallerResult =
  | { readonly ok: true; readonly identities: readonly string[] }
  | { readonly ok: false; readonly code: number; readonly message: string };

/**
 * Resolves a caller's identities on the replica that the caller is connected to. Only the resulting identities are written to the log and
 * replicated. They contain password hashes, never passwords.
 */
export class CallerIdentities {
  /** The length of the superuser's password, once it has logged in at this replica. */
  superuserPasswordBytes: number | null = null;
  /** Consecutive calls of one connection share their identities, because the tree caches principals by array. */
  private last: { readonly caller: Caller; readonly identities: readonly string[] } | null = null;
  private readonly superDigest: string | null;
  private readonly superX509: string | null;

  constructor(options: SuperuserOptions) {
    this.superDigest = options.superuserDigest === '' ? null : `digest:${options.superuserDigest}`;
    this.superX509 = options.superuserX509 === '' ? null : `x509:${options.superuserX509}`;
  }

  /** The superuser's digest identity, or an empty string if none is configured. */
  get superuser(): string {
    return this.superDigest ?? '';
  }

  /** Returns the connection's identities: its address, its certificate, and `super:` if the certificate is the superuser's. */
  ofConnection(caller: Caller | undefined): readonly string[] {
    if (caller === undefined) return NO_IDENTITIES;
    if (caller !== this.last?.caller) this.last = { caller, identities: this.authenticatedOf(caller) };
    return this.last.identities;
  }

  private authenticatedOf(caller: Caller): readonly string[] {
    // Accept only the schemes that the transport authenticates. Any other identity would be trusted without a credential.
    const authenticated = caller.identities.filter((identity) => CONNECTION_SCHEMES.some((scheme) => identity.startsWith(scheme)));
    return this.superX509 !== null && authenticated.includes(this.superX509) ? [...authenticated, SUPER_IDENTITY] : authenticated;
  }

  /**
   * Returns the identities for one addAuth credential, or AUTHFAILED if the scheme is not `digest` or the credential is not
   * `user:password`. With `takesAnyDigest`, a credential without a colon is treated as a user name.
   *
   * As in ZooKeeper's digest scheme, there is no user database: the identity is derived from the user name and password.
   */
  ofCredential(credential: Credential, takesAnyDigest = false): CallerResult {
    if (credential.scheme !== 'digest') return authFailure(CauseMessage.UNSUPPORTED_SCHEME);
    if (credential.credential.length > CREDENTIAL_BYTES_MAX)
      return authFailure(`the credential is longer than ${CREDENTIAL_BYTES_MAX} bytes`);
    const user = userOf(credential.credential, takesAnyDigest);
    if (user === null) return authFailure('a digest credential must be `user:password` in UTF-8');
    const identity = `digest:${user}:${sha1(credential.credential).toBase64()}`;
    if (identity !== this.superDigest) return { ok: true, identities: [identity] };
    this.superuserPasswordBytes = credential.credential.length - credential.credential.indexOf(COLON) - 1;
    return { ok: true, identities: [identity, SUPER_IDENTITY] };
  }

  /** Returns the deduplicated identities of the connection and of one call's credentials. */
  ofCall(caller: Caller | undefined, credentials: readonly Credential[] = []): CallerResult {
    const connection = this.ofConnection(caller);
    if (credentials.length === 0) return { ok: true, identities: connection };
    if (credentials.length > fixedLimits.maxIdentities) {
      return { ok: false, code: ErrorCode.BADARGUMENTS, message: `a call can carry at most ${fixedLimits.maxIdentities} credentials` };
    }
    const all = new Set(connection);
    for (const credential of credentials) {
      const result = this.ofCredential(credential);
      if (!result.ok) return result;
      for (const identity of result.identities) all.add(identity);
    }
    return { ok: true, identities: [...all] };
  }
}

/** Estimates the memory that a call's `authorization` header keeps: its text, its bytes, and their share of a pooled buffer. */
export function headerBytes(authorization: Credential | undefined): number {
  return Math.ceil(2.5 * (authorization?.credential.length ?? 0));
}

export function authFailure(message: string): CallerResult {
  return { ok: false, code: ErrorCode.AUTHFAILED, message };
}

/**
 * Returns the user name, which is the text before the first colon, or null if the name is too long. Unless `takesAny` is set, also returns
 * null if the colon or the name is missing.
 */
function userOf(credential: Uint8Array, takesAny: boolean): string | null {
  const text = decodeUtf8(credential, 0, credential.length);
  if (text === null) return null;
  const colon = text.includes(':') || !takesAny ? text.indexOf(':') : text.length;
  if (colon < (takesAny ? 0 : 1)) return null;
  const userBytes = credential.includes(COLON) ? credential.indexOf(COLON) : credential.length;
  return userBytes + DIGEST_BYTES > IDENTITY_BYTES_MAX ? null : text.slice(0, colon);
}
