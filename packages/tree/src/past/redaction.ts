import { decodePolicy, encodePolicy } from '@grove/access-policy';
import { type Acl, type Identity } from '@grove/wire';
import { decodeLogin, isLogin } from '../state/login';
import { isMarker } from '../state/session-markers';
import { parseOpenerMarker } from '../state/session-opener';

/** Removes credential hashes and internal encodings from past values. */

/** The text that replaces a hash. */
const MASK = 'x';

/** Splits a `scheme:id` string. */
export function identityOf(text: string): Identity {
  const colon = text.indexOf(':');
  return colon < 0 ? { scheme: text, id: '' } : { scheme: text.slice(0, colon), id: text.slice(colon + 1) };
}

function redactIdentity(identity: Identity): Identity {
  const { scheme, id } = identity;
  return scheme === 'digest' ? { scheme, id: `${id.split(':', 1)[0] ?? ''}:${MASK}` } : identity;
}

function redactSubject(subject: string): string {
  const { scheme, id } = redactIdentity(identityOf(subject));
  return `${scheme}:${id}`;
}

export function redactAcl(acl: readonly Acl[]): readonly Acl[] {
  return acl.map(({ rights, identity }) => ({ rights, identity: redactIdentity(identity) }));
}

/** Returns the distinct identities in the credentials of a session or call. Logins are expanded, and session markers are omitted. */
export function redactCredentials(credentials: readonly string[]): readonly Identity[] {
  const subjects = credentials
    .filter((credential) => parseOpenerMarker(credential) === null && !isMarker(credential))
    .flatMap((credential) => (isLogin(credential) ? decodeLogin(credential).identities : credential));
  return [...new Set(subjects.map(redactSubject))].map(identityOf);
}

/** Returns the names of a session as `scheme:id` strings. A login appears under its first identity, without its groups. */
export function redactSessionNames(credentials: readonly string[]): readonly string[] {
  const names = credentials
    .filter((credential) => !isMarker(credential))
    .map((credential) => {
      const opener = parseOpenerMarker(credential);
      if (opener !== null) return opener.identity;
      return isLogin(credential) ? (decodeLogin(credential).identities[0] ?? '') : credential;
    });
  return [...new Set(names.map(redactSubject))];
}

/** Returns an access policy document without its hashes. Data that is not a policy is returned unchanged. */
export function redactPolicy(data: Uint8Array): Uint8Array {
  const policy = decodePolicy(data);
  if (typeof policy === 'string') return data;
  return encodePolicy({
    ...policy,
    users: policy.users.map((user) => ({ ...user, password: MASK, ...(user.sasl !== undefined && { sasl: MASK }) })),
    roles: policy.roles.map((role) => ({ ...role, members: role.members.map(redactSubject) })),
    rules: policy.rules.map((rule) => ({ ...rule, who: redactSubject(rule.who) })),
  });
}
