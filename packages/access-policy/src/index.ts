import { Right, decodeUtf8, encodeUtf8, type Acl } from '@grove/wire';

/**
 * The access policy is a JSON document stored in one znode. Every replica validates the document when it applies a write to that znode, and
 * all replicas must get the same result. The validation rules and the error messages in this file may therefore change only with a new
 * feature level.
 */

export const POLICY_PATH = '/zookeeper/access';
/** The role whose members are superusers. */
export const ADMIN_ROLE = 'admin';
/**
 * The ACL that marks the znode at POLICY_PATH as the access policy. Clusters at a feature level without access policies reject this ACL, so
 * a znode that was created at such a level cannot be mistaken for the policy.
 */
export const POLICY_ACL: readonly Acl[] = [{ rights: Right.all, identity: { scheme: 'role', id: ADMIN_ROLE } }];
/** The realm and server name that ZooKeeper clients use in DIGEST-MD5. */
export const SASL_REALM = 'zk-sasl-md5';

export const RULES_MAX = 10_000;
export const RULE_PATH_LENGTH_MAX = 1_024;
export const RULE_DEPTH_MAX = 32;

export const rightNames = ['read', 'write', 'create', 'delete', 'admin'] as const;
/** The name of a permission in an {@link AccessRule}. */
export type RightName = (typeof rightNames)[number];

/** Grants or denies permissions on a subtree. A denial overrides every grant. */
export interface AccessRule {
  /** The root of the subtree that the rule applies to. */
  readonly path: string;
  /** The identity that the rule applies to, as `scheme:id`. */
  readonly who: string;
  /** The permissions to grant. At least one of `allow` and `deny` is required. */
  readonly allow?: readonly RightName[];
  /** The permissions to deny. */
  readonly deny?: readonly RightName[];
}

/** A named set of identities. */
export interface AccessRole {
  /** The role name: 1 to 128 letters, digits or `_ . @ / -`. */
  readonly name: string;
  /** The members, as `scheme:id`. Roles cannot be nested. */
  readonly members: readonly string[];
}

/** A user in the access policy. Create one with {@link newUser}. */
export interface AccessUser {
  /** The user name: 1 to 128 letters, digits or `_ . @ / -`. */
  readonly name: string;
  /**
   * A random ID for this user. Each login records the ID, so old logins do not become valid again if the user is removed and then recreated
   * with the same name. A new ID ends all logins of the user.
   */
  readonly id: string;
  /** The password hash, as `$scrypt$ln=…,r=8,p=…$SALT$HASH`. */
  readonly password: string;
  /** The hexadecimal MD5 of `name:realm:password`. If absent, the user cannot authenticate with SASL. */
  readonly sasl?: string;
}

/** A client certificate that the cluster refuses, together with every other certificate for the same key. */
export interface RevokedCertificate {
  /** The hexadecimal SHA-256 of the public key, in DER format (SubjectPublicKeyInfo). */
  readonly key: string;
  /** The certificate's subject, for display only. */
  readonly subject: string;
}

/** The cluster's users, roles and path rules. See docs/operations/access-control.md. */
export interface AccessPolicy {
  /** Whether the cluster accepts requests from unauthenticated callers. */
  readonly anonymous: boolean;
  /** The users that can authenticate with a password. */
  readonly users: readonly AccessUser[];
  /** The roles. Members of `admin` are superusers. */
  readonly roles: readonly AccessRole[];
  /** The rules that grant or deny permissions on subtrees. A policy has at most 10,000 rules. */
  readonly rules: readonly AccessRule[];
  /** The revoked client certificates. Requires feature level 8. */
  readonly revoked?: readonly RevokedCertificate[];
}

/**
 * Matches an scrypt password hash and captures the log2 cost, parallelism, salt and hash. The pattern restricts the parameters so that
 * verifying a password needs at most 64 MiB of memory.
 */
export const PASSWORD_HASH = /^\$scrypt\$ln=(1[0-6]),r=8,p=([1-5])\$([A-Za-z0-9+/]{22})\$([A-Za-z0-9+/]{43})$/;
/** The scrypt parameters for new hashes: 32 MiB of memory and three passes. */
export const PASSWORD_COST = { ln: 15, p: 3 } as const;
const NAME = /^[A-Za-z0-9_][A-Za-z0-9_.@/-]{0,127}$/;
const NAME_FORM = 'a name must consist of 1 to 128 letters, digits and the characters _ . @ / -';

class PolicyError extends Error {}

export function encodePolicy(policy: AccessPolicy): Uint8Array {
  return encodeUtf8(JSON.stringify(policy));
}

/**
 * Parses and validates an access policy. Returns the policy, or its first validation error as an ASCII string of under 128 characters. The
 * paths and identities in the policy are validated separately, in packages/tree.
 */
export function decodePolicy(bytes: Uint8Array): AccessPolicy | string {
  let value: unknown;
  try {
    value = JSON.parse(decodeUtf8(bytes) ?? '');
  } catch {
    return 'the policy is not valid UTF-8 JSON';
  }
  return validatePolicy(value);
}

/** Like `decodePolicy`, for JSON that is already parsed. */
export function validatePolicy(value: unknown): AccessPolicy | string {
  try {
    const names = ['anonymous', 'users', 'roles', 'rules', 'revoked'] as const;
    const { anonymous, users = [], roles, rules = [], revoked } = fields(value, 'the policy', names);
    if (typeof anonymous !== 'boolean') return 'anonymous: expected true or false';
    const policy = {
      anonymous,
      users: list(users, 'users', userOf),
      roles: list(roles, 'roles', roleOf),
      rules: list(rules, 'rules', ruleOf),
      ...(revoked !== undefined && { revoked: list(revoked, 'revoked', revokedOf) }),
    };
    if (policy.rules.length > RULES_MAX) return `rules: a policy can have at most ${RULES_MAX} rules`;
    for (const key of ['users', 'roles'] as const) {
      if (new Set(policy[key].map(({ name }) => name)).size < policy[key].length) return `${key}: a name is used twice`;
    }
    return policy;
  } catch (error) {
    if (error instanceof PolicyError) return error.message;
    throw error;
  }
}

function userOf(value: unknown, at: string): AccessUser {
  const { name, id, password, sasl } = fields(value, at, ['name', 'id', 'password', 'sasl']);
  return {
    name: text(name, `${at}.name`, NAME, NAME_FORM),
    id: text(id, `${at}.id`, /^[0-9a-f]{16}$/, 'expected 16 hexadecimal digits'),
    password: text(password, `${at}.password`, PASSWORD_HASH, 'expected a password hash created by `grove access user add`'),
    ...(sasl !== undefined && { sasl: text(sasl, `${at}.sasl`, /^[0-9a-f]{32}$/, 'expected 32 hexadecimal digits') }),
  };
}

function roleOf(value: unknown, at: string): AccessRole {
  const { name, members } = fields(value, at, ['name', 'members']);
  return { name: text(name, `${at}.name`, NAME, NAME_FORM), members: list(members, `${at}.members`, identityOf) };
}

function ruleOf(value: unknown, at: string): AccessRule {
  const { path, who, allow, deny } = fields(value, at, ['path', 'who', 'allow', 'deny']);
  if (typeof path !== 'string' || path.length > RULE_PATH_LENGTH_MAX || path.split('/').length > RULE_DEPTH_MAX + 1) {
    throw new PolicyError(`${at}.path: expected a path of at most ${RULE_PATH_LENGTH_MAX} characters and ${RULE_DEPTH_MAX} levels`);
  }
  if (allow === undefined && deny === undefined) throw new PolicyError(`${at}: a rule must have allow or deny`);
  return {
    path,
    who: identityOf(who, `${at}.who`),
    ...(allow !== undefined && { allow: list(allow, `${at}.allow`, rightOf) }),
    ...(deny !== undefined && { deny: list(deny, `${at}.deny`, rightOf) }),
  };
}

function revokedOf(value: unknown, at: string): RevokedCertificate {
  const { key, subject } = fields(value, at, ['key', 'subject']);
  return {
    key: text(key, `${at}.key`, /^[0-9a-f]{64}$/, 'expected 64 hexadecimal digits'),
    subject: text(subject, `${at}.subject`, /^[^\n\r]{0,1024}$/, 'expected one line of at most 1024 characters'),
  };
}

function identityOf(value: unknown, at: string): string {
  return text(value, at, /^[a-z0-9]{1,16}:(?! )[^\n\r]{0,1000}(?<! )$/, 'expected SCHEME:ID, without spaces around the ID');
}

function rightOf(value: unknown, at: string): RightName {
  const right = rightNames.find((name) => name === value);
  if (right === undefined) throw new PolicyError(`${at}: expected one of ${rightNames.join(', ')}`);
  return right;
}

/** Returns the fields of a JSON object. Rejects unknown fields, so that a misspelled `deny` is not silently ignored. */
function fields<Name extends string>(value: unknown, at: string, names: readonly Name[]): Partial<Record<Name, unknown>> {
  const isObject = typeof value === 'object' && value !== null && !Array.isArray(value);
  if (isObject && Object.keys(value).every((key) => names.some((name) => name === key))) return value;
  throw new PolicyError(`${at}: expected an object with only these fields: ${names.join(', ')}`);
}

function list<Item>(value: unknown, at: string, itemOf: (item: unknown, at: string) => Item): Item[] {
  if (!Array.isArray(value)) throw new PolicyError(`${at}: expected an array`);
  return value.map((item, index) => itemOf(item, `${at}[${index}]`));
}

function text(value: unknown, at: string, form: RegExp, requirement: string): string {
  if (typeof value === 'string' && form.test(value)) return value;
  throw new PolicyError(`${at}: ${requirement}`);
}

/** Returns the bit mask of the named permissions. */
export function bitsOf(names: readonly RightName[] = []): number {
  return names.reduce((bits, name) => bits | Right[name], 0);
}
