import { IdentitySet, SUPER_SCHEME, isSuper, authenticatedNames } from '../state/identity';
import { decodeLogin, isLogin, withoutReplacedToken } from '../state/login';
import { isMarker } from '../state/session-markers';
import { parseOpenerMarker } from '../state/session-opener';
import type { Principal } from '../types';
import type { Grants } from './grants';
import { ADMIN, type Policy } from './policy';

export interface ResolvedPrincipal extends Principal {
  /** The permissions that the access policy grants to this principal, or null if no rules restrict the principal. */
  readonly grants: Grants | null;
  readonly identitySet: IdentitySet;
}

const NO_IDENTITIES: readonly string[] = [];
/** Maximum total length of the keys in the principal cache. */
const CACHE_KEY_LENGTH_MAX = 1024 * 1024;

/**
 * Resolves identities to principals for one access policy (or for no policy). A new instance, with empty caches, is created when the policy
 * changes.
 */
export class Principals {
  /**
   * Cache of resolved principals, keyed by the identity array object rather than by its contents. Sessions and streams reuse their identity
   * arrays, so a lookup does not need to read the elements.
   */
  private readonly byList = new WeakMap<
    readonly string[],
    { readonly session: readonly string[]; readonly principal: ResolvedPrincipal }
  >();
  private readonly byText = new Map<string, ResolvedPrincipal>();
  private keyLength = 0;
  private lastSession = NO_IDENTITIES;
  private lastCaller = NO_IDENTITIES;
  private last: ResolvedPrincipal;

  constructor(readonly policy: Policy | null) {
    this.last = principalOf(NO_IDENTITIES, policy);
  }

  /** Returns the principal for a session's identities plus those of the call. Neither array may be modified afterwards. */
  of(session: readonly string[], caller: readonly string[]): ResolvedPrincipal {
    if (session !== this.lastSession || caller !== this.lastCaller) {
      this.last = this.lookUp(session, caller);
      this.lastSession = session;
      this.lastCaller = caller;
    }
    return this.last;
  }

  private lookUp(session: readonly string[], caller: readonly string[]): ResolvedPrincipal {
    const list = caller.length === 0 ? session : caller;
    const known = this.byList.get(list);
    if (known?.session === session) return known.principal;
    const credentials = [...withoutReplacedToken(session, caller), ...caller];
    const key = JSON.stringify(credentials);
    let principal = this.byText.get(key);
    if (principal === undefined) {
      principal = principalOf(credentials, this.policy);
      this.keyLength += key.length;
      if (this.keyLength > CACHE_KEY_LENGTH_MAX) {
        this.byText.clear();
        this.keyLength = key.length;
      }
      this.byText.set(key, principal);
    }
    this.byList.set(list, { session, principal });
    return principal;
  }
}

function principalOf(credentials: readonly string[], policy: Policy | null): ResolvedPrincipal {
  const identities = new Set<string>();
  /** The `sasl` identities of Kerberos logins. They match only ACLs, because in the policy `sasl:NAME` means the policy's user. */
  const forAclsOnly = new Set<string>();
  let expiresAtMs = Infinity;
  // A revoked certificate voids the caller's other credentials too, so that it cannot remain a superuser.
  const hasRevokedKey = credentials.some((credential) => policy?.revokedKeys.has(credential) === true);
  let isRevoked = hasRevokedKey;
  /** This affects no permission, so it is checked only before an entry is logged. */
  let isOpenerRevoked = false;
  let isAnonymous = true;
  for (const credential of hasRevokedKey ? NO_IDENTITIES : credentials) {
    if (isMarker(credential)) continue;
    const opener = parseOpenerMarker(credential);
    if (opener !== null) {
      isOpenerRevoked ||= opener.user !== null && policy?.users.get(opener.user.name)?.id !== opener.user.id;
      continue;
    }
    if (!isLogin(credential)) {
      identities.add(credential);
      // The `digest` scheme produces an identity for any password without verifying it. Such an identity therefore counts as authenticated
      // only if the policy gives it a role or an allow rule.
      if (/^(x509|spiffe|super):/.test(credential) || (credential.startsWith('digest:') && policy?.admits(credential) === true))
        isAnonymous = false;
      continue;
    }
    const login = decodeLogin(credential);
    const [name = ''] = login.identities;
    if (login.userId !== '' && policy?.users.get(name.slice(name.indexOf(':') + 1))?.id !== login.userId) {
      isRevoked = true;
      continue;
    }
    for (const identity of login.identities) (login.userId === '' && identity.startsWith('sasl:') ? forAclsOnly : identities).add(identity);
    if (login.expiresAtMs !== 0) expiresAtMs = Math.min(expiresAtMs, login.expiresAtMs);
    isAnonymous = false;
  }
  const isAdmitted = !isRevoked && (!isAnonymous || (policy?.admitsAnonymous ?? true));
  const subjects = isAdmitted ? (policy?.subjectsOf([...identities], isAnonymous) ?? []) : [];
  for (const identity of forAclsOnly) identities.add(identity);
  for (const subject of subjects) if (subject.startsWith('role:')) identities.add(subject);
  if (subjects.includes(ADMIN)) identities.add(`${SUPER_SCHEME}:`);
  const isSuperuser = [...identities].some(isSuper);
  const grants = policy === null || isSuperuser ? null : isAdmitted ? policy.grantsOf(subjects) : policy.noGrants;
  const address =
    credentials
      .filter((credential) => credential.startsWith('ip:'))
      .pop()
      ?.slice('ip:'.length) ?? '';
  const names = [...new Set([...authenticatedNames(credentials), ...credentials.filter((credential) => credential.startsWith('spiffe:'))])];
  return {
    identities: [...identities],
    identitySet: new IdentitySet([...identities]),
    names,
    address,
    isSuperuser,
    isAdmitted,
    revoked: hasRevokedKey ? 'certificate' : isRevoked || isOpenerRevoked ? 'login' : null,
    expiresAtMs,
    grants,
  };
}
