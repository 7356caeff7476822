import { LOGIN_LENGTH_MAX, encodeLogin, isLogin, withoutReplacedToken, type Principal, type ReadCaller } from '@grove/tree';
import { CauseMessage, ErrorCode, decodeUtf8, encodeUtf8 } from '@grove/wire';
import type { Caller, Credential, KerberosExchange, StreamOptions } from '../api';
import type { Context } from '../context';
import { fixedLimits } from '../defaults';
import type { TokenClaims, Verdict } from '../ports';
import { SUPER_IDENTITY, authFailure, type CallerResult } from './caller';
import { CertificatesInUse } from './certificates-in-use';
import { SuperuserGuesses } from './superuser-guesses';

const EXPIRED = 'the token has expired; authenticate with a new token';
const REVOKED = {
  login: 'the user was removed, its password was changed, or its sessions were closed',
  certificate: 'the client certificate was revoked; use a certificate with a new key',
};
/** The error that is returned instead of AUTHFAILED if this replica's state may be stale. Clients would not retry after AUTHFAILED. */
const BEHIND: CallerResult = {
  ok: false,
  code: ErrorCode.CONNECTIONLOSS,
  message: 'this replica is behind the leader and cannot verify the credential; retry',
};
const GUESSING: CallerResult = {
  ok: false,
  code: ErrorCode.CONNECTIONLOSS,
  message: 'too many wrong superuser passwords from this address; retry later',
};
const PASSWORD_BYTES_MAX = 1024;
const COLON = 0x3a;
const NO_IDENTITIES: readonly string[] = [];
const DEFAULT_OPTIONS: StreamOptions = {};

type Done = (result: CallerResult) => void;
/** Returns false after the client has gone. If it is absent, the client is assumed to be waiting. */
type IsWaiting = (() => boolean) | undefined;

/** Authenticates credentials, and detects expired or revoked logins. All checks run before anything is written to the Raft log. */
export class Authenticator {
  readonly certificates = new CertificatesInUse();
  /** The sessions whose streams this replica has ended because they stayed anonymous. */
  private readonly overdue = new Set<number>();
  private overdueMax = 0;
  /** The calls with one token share its login, for as long as the verifier caches the token. */
  private readonly tokenLogins = new WeakMap<TokenClaims, string>();
  private readonly guesses = new SuperuserGuesses(this.context.clock);

  constructor(private readonly context: Context) {}

  /** Returns the identities that the transport has authenticated. */
  ofConnection(caller: Caller | undefined): readonly string[] {
    const authenticated = this.context.callers.ofConnection(caller);
    const spiffe = caller?.identities.find((identity) => identity.startsWith('spiffe:'));
    return spiffe !== undefined ? [...authenticated, spiffe] : authenticated;
  }

  /** Authenticates a call from its connection, authorization header and credentials. May call `done` synchronously. */
  ofCall(caller: Caller | undefined, credentials: readonly Credential[] | undefined, done: Done, isWaiting?: IsWaiting): void {
    if (caller?.authenticated !== undefined) done({ ok: true, identities: caller.authenticated });
    else if (credentials !== undefined && credentials.length > fixedLimits.maxIdentities) {
      done({ ok: false, code: ErrorCode.BADARGUMENTS, message: `a call can carry at most ${fixedLimits.maxIdentities} credentials` });
    } else if (this.dependsOnNewerState(caller) && !this.context.lease.allowsLocalReads())
      this.context.unary.catchUp(() => this.authenticate(caller, credentials, done, isWaiting));
    else this.authenticate(caller, credentials, done, isWaiting);
  }

  /**
   * Returns true if the caller presents a credential that this replica currently ignores, but might accept after catching up with the
   * leader.
   */
  private dependsOnNewerState(caller: Caller | undefined): boolean {
    return caller?.authorization?.scheme === 'password' && this.users === undefined;
  }

  private authenticate(caller: Caller | undefined, credentials: readonly Credential[] | undefined, done: Done, isWaiting: IsWaiting): void {
    const connection = this.ofConnection(caller);
    if (caller?.certificate !== undefined) this.certificates.record(caller.certificate, this.context.nowMs());
    const { policy } = this.context.tree.callers;
    if (policy !== null && connection.some((identity) => policy.revokedKeys.has(identity))) {
      this.record('login', { sessionId: 0, identities: connection }, ErrorCode.AUTHFAILED);
      done(authFailure(REVOKED.certificate));
      return;
    }
    const header = caller?.authorization;
    const all = header !== undefined && this.isConfiguredScheme(header) ? [header, ...(credentials ?? [])] : credentials;
    const authenticateFrom = (at: number, identities: readonly string[]): void => {
      const credential = all?.[at];
      if (credential === undefined) {
        done({ ok: true, identities });
        return;
      }
      const next: Done = (result) => {
        if (result.ok) authenticateFrom(at + 1, mergeIdentities(identities, result.identities));
        else done(result);
      };
      this.ofCredential(credential, caller, DEFAULT_OPTIONS, next, isWaiting);
    };
    authenticateFrom(0, connection);
  }

  /** Authenticates one credential. Fails with AUTHFAILED if it is invalid, or CONNECTIONLOSS if it cannot be verified now. */
  ofCredential(credential: Credential, caller: Caller | undefined, streamOptions: StreamOptions, done: Done, isWaiting?: IsWaiting): void {
    const { scheme, credential: payload } = credential;
    const address = caller?.identities[0] ?? '';
    const settle = (result: CallerResult, user = ''): void => {
      // Write the user name to the audit log only if the user exists: an unknown name may be a password typed into the wrong field.
      const name = this.users?.has(user) === true ? user : '';
      if (!result.ok)
        this.record(name === '' ? 'login' : `login ${name}`, { sessionId: 0, identities: this.ofConnection(caller) }, result.code);
      done(result);
    };
    if (scheme === 'bearer') this.ofToken(payload, address, settle);
    else if (scheme === 'password') this.ofPassword(payload, address, true, settle, isWaiting);
    else if (scheme === 'sasl' && streamOptions.checkSasl !== undefined) this.ofSasl(payload, streamOptions.checkSasl, settle);
    else if (scheme === 'kerberos' && streamOptions.kerberos !== undefined) this.ofKerberos(payload, streamOptions.kerberos, settle);
    else this.ofDigest(this.context.callers.ofCredential(credential, streamOptions.takesAnyDigest), caller, settle);
  }

  /** As in ZooKeeper, any `digest` password yields an identity. A wrong one for the superuser's name is also delayed and audited. */
  private ofDigest(result: CallerResult, caller: Caller | undefined, done: Done): void {
    const { superuser } = this.context.callers;
    const [identity = ''] = result.ok ? result.identities : [];
    const prefix = superuser.slice(0, superuser.lastIndexOf(':') + 1);
    if (superuser === '' || !identity.startsWith(prefix)) return done(result);
    const isWrong = identity !== superuser;
    if (isWrong) this.record(`login ${prefix.slice(0, -1)}`, { sessionId: 0, identities: this.ofConnection(caller) }, ErrorCode.AUTHFAILED);
    this.guesses.admit(caller?.identities[0] ?? '', isWrong ? identity : null, (isAdmitted) => done(isAdmitted ? result : GUESSING));
  }

  /** Returns the reason why one of the principal's credentials has expired or was revoked, or null if all are valid. */
  expiryReasonOf({ revoked, expiresAtMs }: Principal): string | null {
    if (revoked !== null) return REVOKED[revoked];
    return expiresAtMs !== Infinity && expiresAtMs <= this.context.clock.wallMs() ? EXPIRED : null;
  }

  /**
   * Returns the reason why the session must not be renewed, or null if it may be. `identities` are those of the connection that is
   * attaching to the session or renewing it.
   */
  renewalRefusalOf(sessionId: number, identities: readonly string[] = NO_IDENTITIES): string | null {
    const principal = this.context.tree.callers.principalOf({ sessionId, identities });
    return this.expiryReasonOf(principal) ?? (!principal.isAdmitted && this.overdue.has(sessionId) ? CauseMessage.ANONYMOUS_DENIED : null);
  }

  /** Records that a session has used up its time to authenticate. Otherwise, its client could keep it alive by reconnecting. */
  markOverdue(sessionId: number): void {
    if (this.overdue.size >= this.overdueMax) {
      for (const id of this.overdue) if (this.context.tree.session(id) === undefined) this.overdue.delete(id);
      this.overdueMax = 2 * this.overdue.size;
    }
    this.overdue.add(sessionId);
  }

  /** If the caller must be rejected with AUTHFAILED, writes an audit record and returns the reason. Otherwise returns null. */
  refusalOf(caller: ReadCaller): string | null {
    const { callers } = this.context.tree;
    if (callers.policy === null && caller.sessionId === 0 && !caller.identities.some(isLogin)) return null;
    const principal = callers.principalOf(caller);
    const refusal = this.expiryReasonOf(principal) ?? (principal.isAdmitted ? null : CauseMessage.ANONYMOUS_DENIED);
    if (refusal !== null) this.record('login', caller, ErrorCode.AUTHFAILED);
    return refusal;
  }

  /** Writes an audit record for an event that the tree does not audit itself. */
  record(operation: string, caller: ReadCaller, code: number, path = ''): void {
    const { audit } = this.context.ports;
    if (audit === undefined) return;
    const { callers, appliedZxid: zxid } = this.context.tree;
    const buffer = encodeUtf8(path);
    const principal = callers.principalOf(caller);
    audit.record({
      principal,
      sessionId: caller.sessionId,
      zxid,
      timeMs: 0,
      operation,
      code,
      buffer,
      pathStart: 0,
      pathEnd: buffer.length,
    });
  }

  private refusedByState(reason: string): CallerResult {
    return this.context.lease.allowsLocalReads() ? authFailure(reason) : BEHIND;
  }

  private get users() {
    return this.context.tree.callers.policy?.users;
  }

  /**
   * Returns false if the scheme of the `authorization` header is not configured. Such a header is ignored because it may be intended for a
   * proxy.
   */
  private isConfiguredScheme({ scheme }: Credential): boolean {
    return scheme === 'bearer' ? this.context.ports.verifier?.takesTokens === true : this.users !== undefined;
  }

  private ofToken(token: Uint8Array, address: string, done: Done): void {
    const { verifier, clock } = this.context.ports;
    if (verifier?.takesTokens !== true)
      done(authFailure('token authentication is not configured on this replica; set --token-issuer or --token-kubernetes'));
    else {
      verifier.token(token, address, (verdict) => {
        if (verdict.type !== 'valid') {
          done(failureOf(verdict));
          return;
        }
        const login = this.tokenLogins.getOrInsertComputed(verdict.verified, (claims) => encodeLogin({ ...claims, userId: '' }));
        if (verdict.verified.expiresAtMs <= clock.wallMs()) done(authFailure(EXPIRED));
        else if (login.length > LOGIN_LENGTH_MAX)
          done(
            authFailure(
              `the token has too many groups: its subject and group names must fit in ${LOGIN_LENGTH_MAX} characters, including 7 characters of overhead per group; configure the issuer to send fewer groups`,
            ),
          );
        else done({ ok: true, identities: [login] });
      });
    }
  }

  private ofPassword(
    secret: Uint8Array,
    address: string,
    mayBeBehind: boolean,
    done: (result: CallerResult, user?: string) => void,
    isWaiting: IsWaiting,
  ): void {
    const { verifier } = this.context.ports;
    const colon = secret.indexOf(COLON);
    const name = colon > 0 && secret.length <= PASSWORD_BYTES_MAX ? decodeUtf8(secret, 0, colon) : null;
    if (name === null || verifier === undefined) {
      done(authFailure(`a password credential must be \`user:password\` in UTF-8, at most ${PASSWORD_BYTES_MAX} bytes long`));
      return;
    }
    const user = this.users?.get(name);
    const onVerdict = (verdict: Verdict): void => {
      if (verdict.type === 'valid' && user !== undefined) done({ ok: true, identities: [passwordLogin(name, user.id)] });
      else if (verdict.type === 'unavailable') done(failureOf(verdict), name);
      else if (!mayBeBehind) done(authFailure(CauseMessage.WRONG_PASSWORD), name);
      else {
        // Catch up with the leader first, because this replica may not yet have applied the write that created the user or changed the
        // password.
        this.context.unary.catchUp(() => {
          if (this.users?.get(name)?.password === user?.password) done(this.refusedByState(CauseMessage.WRONG_PASSWORD), name);
          else this.ofPassword(secret, address, false, done, isWaiting);
        });
      }
    };
    verifier.password(secret.subarray(colon + 1), user?.password ?? null, address, onVerdict, isWaiting);
  }

  /** Handles one token of a Kerberos handshake. Until the last token, the result has no identities. */
  private ofKerberos(token: Uint8Array, exchange: KerberosExchange, done: Done): void {
    exchange.step(token, (step) => {
      if (step.type === 'continue') done({ ok: true, identities: NO_IDENTITIES });
      else if (step.type === 'authenticated') {
        // The login does not expire with the ticket, as in ZooKeeper.
        const login = encodeLogin({ identities: [`sasl:${step.name}`, `kerberos:${step.name}`], expiresAtMs: 0, userId: '' });
        done({ ok: true, identities: step.isSuperuser ? [login, SUPER_IDENTITY] : [login] });
      } else done(failureOf(step));
    });
  }

  private ofSasl(
    secret: Uint8Array,
    check: NonNullable<StreamOptions['checkSasl']>,
    done: (result: CallerResult, user: string) => void,
  ): void {
    let claimed = '';
    const name = check(secret, (userName) => {
      claimed = userName;
      return this.users?.get(userName)?.sasl;
    });
    const user = name === null ? undefined : this.users?.get(name);
    done(
      user === undefined ? authFailure(CauseMessage.WRONG_PASSWORD) : userLogin([`sasl:${user.name}`, `user:${user.name}`], user.id),
      claimed,
    );
  }
}

/** Merges two identity lists without duplicates. A newer token replaces an older one. */
export function mergeIdentities(identities: readonly string[], newer: readonly string[]): readonly string[] {
  return [...new Set([...withoutReplacedToken(identities, newer), ...newer])];
}

/** Returns the login that a user's password grants. */
export function passwordLogin(name: string, userId: string): string {
  return encodeLogin({ identities: [`user:${name}`, `sasl:${name}`], expiresAtMs: 0, userId });
}

function userLogin(identities: readonly string[], userId: string): CallerResult {
  return { ok: true, identities: [encodeLogin({ identities, expiresAtMs: 0, userId })] };
}

function failureOf({ type, reason }: { readonly type: string; readonly reason: string }): CallerResult {
  return type === 'refused' ? authFailure(reason) : { ok: false, code: ErrorCode.CONNECTIONLOSS, message: reason };
}
