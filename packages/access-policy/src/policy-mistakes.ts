/**
 * Finds parts of an access policy that are valid, but cannot have the effect that their author intends. Replicas reject them when they
 * apply a write, so what counts as a mistake may change only with a new feature level.
 */
import { subjectMistake } from './certificate-subject';
import { ADMIN_ROLE, type AccessPolicy, type AccessRule } from './index';
import { parentOf } from '@grove/wire/client/znode-path';

/** The base64 form of a SHA-1 hash. */
const SHA1_HASH = /^[A-Za-z0-9+/]{27}=$/;
/** The base64 form of a hash of 224 to 512 bits, which ZooKeeper uses if its `digestAlg` is set. */
const LONGER_HASH = /^[A-Za-z0-9+/]{38,86}={0,2}$/;
const PATTERN = /[*?]|\{[^/{]*\}/;
/** The asterisks that have a meaning: a Kubernetes namespace, and the common name of a wildcard certificate. */
const MEANINGFUL_ASTERISK = /(?<=^k8s:[^/]+\/)\*$|(?<=^x509:(.*,)?CN=)\*(?=\.)/;

export interface PolicyMistake {
  /** The position in the document and the cause, in under 128 ASCII characters, as a replica's response requires. */
  readonly summary: string;
  /** The cause and the remedy. */
  readonly message: string;
}

const UNMATCHED = 'no client can have this identity; use no wildcard, an RFC 2253 subject or a base64 hash';
const EMPTY: Pick<AccessPolicy, 'roles' | 'rules'> = { roles: [], rules: [] };

/**
 * Returns the mistakes that `policy` adds to `before`. Those that it keeps are omitted, so that a stored policy with mistakes never
 * prevents a repair, a denial or the removal of a user. For the same reason, a new denial may override an existing grant.
 */
export function policyMistakes(policy: typeof EMPTY, before = EMPTY): PolicyMistake[] {
  const mistakes: PolicyMistake[] = [];
  const add = (summary: string, message: string | null): void => {
    if (message !== null) mistakes.push({ summary, message });
  };
  const membersBefore = new Map(before.roles.map(({ name, members }) => [name, new Set(members)]));
  for (const [at, { name, members }] of policy.roles.entries())
    for (const [index, member] of members.entries())
      if (membersBefore.get(name)?.has(member) !== true) add(`roles[${at}].members[${index}]: ${UNMATCHED}`, identityMistake(member));
  const [superusers, superusersBefore] = [superusersOf(policy), superusersOf(before)];
  const [denials, denialsBefore, grantsBefore] = [
    permissionsOf(policy, 'deny'),
    permissionsOf(before, 'deny'),
    permissionsOf(before, 'allow'),
  ];
  for (const [at, rule] of policy.rules.entries()) {
    const { who, path } = rule;
    const allow = (rule.allow ?? []).filter((right) => grantsBefore.get(`${who}\n${path}`)?.has(right) !== true);
    const deny = (rule.deny ?? []).filter((right) => denialsBefore.get(`${who}\n${path}`)?.has(right) !== true);
    if (allow.length + deny.length > 0) {
      add(`rules[${at}]: ${UNMATCHED}`, identityMistake(who));
      add(`rules[${at}]: paths have no wildcards; name the root of the subtree`, pathMistake(rule));
      add(`rules[${at}]: a denial overrides this grant; remove one of them`, overriddenGrant({ who, path, allow }, denials));
    }
    if (deny.length > 0 || !superusersBefore.has(who))
      add(`rules[${at}]: no denial restricts the ${ADMIN_ROLE} role; use an identity outside it`, superuserMistake(rule, superusers));
  }
  return mistakes;
}

function superusersOf({ roles }: typeof EMPTY): Set<string> {
  const members = roles.find(({ name }) => name === ADMIN_ROLE)?.members;
  return new Set(members === undefined ? [] : [`role:${ADMIN_ROLE}`, ...members]);
}

/** Returns the granted or the denied permissions by identity and path. */
function permissionsOf({ rules }: typeof EMPTY, effect: 'allow' | 'deny'): Map<string, ReadonlySet<string>> {
  const permissions = new Map<string, ReadonlySet<string>>();
  for (const { who, path, [effect]: own = [] } of rules)
    permissions.set(`${who}\n${path}`, new Set([...(permissions.get(`${who}\n${path}`) ?? []), ...own]));
  return permissions;
}

/** Explains why no client can have an identity, or returns null. */
export function identityMistake(identity: string, isForZooKeeper = false): string | null {
  const id = identity.slice(identity.indexOf(':') + 1);
  if (identity.startsWith('digest:')) return digestMistake(id, isForZooKeeper) ?? patternMistake(shown(identity));
  return (identity.startsWith('x509:') ? x509Mistake(id) : null) ?? patternMistake(identity);
}

function patternMistake(identity: string): string | null {
  if (!identity.replace(MEANINGFUL_ASTERISK, '').includes('*')) return null;
  return `${identity} matches only that exact name, because identities have no wildcards; name each identity, or add them to a role`;
}

function pathMistake({ path }: AccessRule): string | null {
  const at = path.search(PATTERN);
  if (at < 0) return null;
  const parent = parentOf(path.slice(0, at + 1));
  return `a rule for ${path} applies only to a znode with exactly that name, because paths have no wildcards; a rule for ${parent} covers everything under it`;
}

function superuserMistake({ who, path, deny = [] }: AccessRule, superusers: ReadonlySet<string>): string | null {
  if (deny.length === 0 || !superusers.has(who)) return null;
  return `denying ${shown(who)} at ${path} has no effect, because no rule restricts the ${ADMIN_ROLE} role; remove the denial, or the identity from that role`;
}

/** `denials` holds the denied permissions by identity and path. */
function overriddenGrant({ who, path, allow = [] }: AccessRule, denials: ReadonlyMap<string, ReadonlySet<string>>): string | null {
  const denied = new Set<string>();
  for (let at = path; allow.length > 0; at = parentOf(at)) {
    for (const subject of [who, 'world:anyone']) for (const right of denials.get(`${subject}\n${at}`) ?? []) denied.add(right);
    if (allow.every((right) => denied.has(right)))
      return `the grant to ${shown(who)} at ${path} has no effect, because the denial at ${at} overrides it; lift that denial with \`grove access undeny\`, and grant only what is needed`;
    if (at.length <= 1) break;
  }
  return null;
}

function shown(identity: string): string {
  return identity.replace(/^(digest:[^:]*:).*/s, '$1HASH');
}

function x509Mistake(subject: string): string | null {
  const mistake = subjectMistake(subject);
  return mistake === null ? null : `the x509 ID ${mistake}`;
}

/** The message omits the hash, because it is probably a password. */
function digestMistake(id: string, isForZooKeeper: boolean): string | null {
  const [, user = 'USER', hash = ''] = /^([^:]*):(.*)$/s.exec(id) ?? [];
  if (SHA1_HASH.test(hash) || (isForZooKeeper && LONGER_HASH.test(hash))) return null;
  const cause =
    hash === 'x'
      ? 'x is the placeholder for a hash that you may not read'
      : 'HASH must be the base64-encoded SHA-1 of USER:PASSWORD, not the password';
  return (
    `no login can match digest:${user}:HASH, because ${cause}. Compute HASH with ` +
    `\`printf %s '${user}:PASSWORD' | openssl dgst -binary -sha1 | openssl base64\`. In a znode's ACL, you can instead write auth::cdrwa and pass --auth digest:${user}:PASSWORD`
  );
}
