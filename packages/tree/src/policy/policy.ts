import { ADMIN_ROLE, POLICY_PATH, bitsOf, decodePolicy, type AccessPolicy, type AccessUser } from '@grove/access-policy';
import { Right } from '@grove/wire';
import { FEATURE_LEVEL_NEWEST, Feature } from '../feature-level';
import { PathScan } from '../memory/path-scan';
import { utf8Bytes } from '../memory/utf8';
import { ANYONE, IdentitySet, parseAnyIdentity, type AclIdentity } from '../state/identity';
import { QUOTA_ROOT } from '../state/quota-znodes';
import { KEY_MARKER_PREFIX } from '../state/session-markers';
import { Grants, type CompiledRule } from './grants';
import { RulePaths } from './rule-paths';

/** The special subject that matches every authenticated caller. It can be used in a rule or as a member of a role. */
export const AUTHENTICATED = 'auth:';
export const ADMIN = `role:${ADMIN_ROLE}`;
const GRANTS_CACHE_SIZE = 1_024;

/** The access policy, indexed for lookup by caller. Instances are immutable; each write to the policy creates a new instance. */
export class Policy {
  readonly admitsAnonymous: boolean;
  readonly users: ReadonlyMap<string, AccessUser>;
  /** The key markers of the revoked certificates. */
  readonly revokedKeys: ReadonlySet<string>;
  private readonly paths = new RulePaths();
  private readonly rulesOf = new Map<string, CompiledRule[]>();
  private readonly rolesOf = new Map<string, string[]>();
  private readonly blocks: AclIdentity[];
  private readonly grants = new Map<string, Grants>();
  /**
   * A built-in rule that keeps /zookeeper/config readable, because ZooKeeper clients automatically read the cluster membership from that
   * znode.
   */
  private readonly showsConfig = { pathIndex: this.paths.add('/zookeeper/config'), allow: Right.read, deny: 0 };
  private readonly hidesPolicy = { pathIndex: this.paths.add(POLICY_PATH), allow: 0, deny: Right.all };
  /** A built-in rule that hides the quota znodes, because they reveal names and sizes from the entire tree. */
  private readonly hidesQuotas = { pathIndex: this.paths.add(QUOTA_ROOT), allow: 0, deny: Right.all };
  /** An empty set of grants, for callers that have no access. */
  readonly noGrants: Grants;

  private constructor(
    readonly document: AccessPolicy,
    /** zxid of the write that set this policy. */
    readonly zxid: number,
  ) {
    this.admitsAnonymous = document.anonymous;
    this.users = new Map(document.users.map((user) => [user.name, user]));
    this.revokedKeys = new Set(document.revoked?.map(({ key }) => KEY_MARKER_PREFIX + key));
    for (const { name, members } of document.roles) for (const member of members) this.rolesOf.getOrInsert(member, []).push(`role:${name}`);
    for (const { path, who, allow, deny } of document.rules) {
      this.rulesOf.getOrInsert(who, []).push({ pathIndex: this.paths.add(path), allow: bitsOf(allow), deny: bitsOf(deny) });
    }
    const named = new Set([...this.rolesOf.keys(), ...this.rulesOf.keys()]);
    this.blocks = [...named].flatMap((subject) => (subject.startsWith('ip:') ? (parseAnyIdentity(subject) ?? []) : []));
    this.noGrants = new Grants(this.paths, []);
  }

  /** Parses and validates a policy. Returns the policy or the first error message. */
  static of(data: Uint8Array, zxid: number, featureLevel = FEATURE_LEVEL_NEWEST): Policy | string {
    const document = decodePolicy(data);
    return typeof document === 'string' ? document : (validatePolicy(document, featureLevel) ?? new Policy(document, zxid));
  }

  /** False in the first policy of a closed cluster, which relies on the replicas' configured superuser. */
  get hasAdmin(): boolean {
    return this.document.roles.some(({ name, members }) => name === ADMIN_ROLE && members.length > 0);
  }

  openPaths(audience: 'anonymous' | 'authenticated', permissions: number): string[] {
    if (audience === 'anonymous' && !this.admitsAnonymous) return [];
    const everyAddress = this.blocks.map(({ identity }) => identity).filter((identity) => identity.endsWith('/0'));
    const grants = this.grantsOf(this.subjectsOf(everyAddress, audience === 'anonymous'));
    const isOpen = (index: number): boolean => (grants.atMatchKey(2 * index) & permissions) !== 0;
    const isTopmost = (index: number, parent: number): boolean => index === 0 || (index !== this.showsConfig.pathIndex && !isOpen(parent));
    return this.paths.entries.flatMap(({ path, parent }, index) => (isOpen(index) && isTopmost(index, parent) ? path : []));
  }

  /** Returns true if the identity is a member of a role or is named by an allow rule. Being named only in deny rules is not enough. */
  admits(identity: string): boolean {
    return this.rolesOf.has(identity) || this.rulesOf.get(identity)?.some(({ allow }) => allow !== 0) === true;
  }

  /** Returns all subjects, including roles, whose rules apply to a caller with these identities. */
  subjectsOf(identities: readonly string[], isAnonymous: boolean): string[] {
    const caller = new IdentitySet(identities);
    const blocks = this.blocks.filter((block) => caller.matches(block));
    const own = [ANYONE, ...(isAnonymous ? [] : [AUTHENTICATED]), ...identities, ...blocks.map(({ identity }) => identity)];
    return [...new Set([...own, ...own.flatMap((subject) => this.rolesOf.get(subject) ?? [])])];
  }

  /** Returns the grants for these subjects. Callers with the same applicable rules share one instance. */
  grantsOf(subjects: readonly string[]): Grants {
    const subjectsWithRules = subjects.filter((subject) => this.rulesOf.has(subject));
    const key = subjectsWithRules.join('\n');
    let grants = this.grants.get(key);
    if (grants === undefined) {
      const rules = subjectsWithRules.flatMap((subject) => this.rulesOf.get(subject) ?? []);
      const readsAll =
        rules.some(({ pathIndex, allow }) => pathIndex === 0 && allow & Right.read) && !rules.some(({ deny }) => deny & Right.read);
      grants = new Grants(this.paths, [...rules, this.showsConfig, this.hidesPolicy, ...(readsAll ? [] : [this.hidesQuotas])]);
      if (this.grants.size >= GRANTS_CACHE_SIZE) this.grants.clear();
      this.grants.set(key, grants);
    }
    return grants;
  }
}

/**
 * Returns the first validation error, or null. Referenced users and roles must exist, because a deny rule with a misspelled name would
 * silently deny nothing.
 */
function validatePolicy({ users, roles, rules, revoked }: AccessPolicy, featureLevel: number): string | null {
  if (revoked !== undefined && featureLevel < Feature.revokedCertificates)
    return `revoking a certificate requires feature level ${Feature.revokedCertificates}; run \`grove member raise\``;
  const known = new Set([...users.flatMap(({ name }) => [`user:${name}`, `sasl:${name}`]), ...roles.map(({ name }) => `role:${name}`)]);
  const validateSubject = (subject: string): string | null => {
    if (subject !== AUTHENTICATED && parseAnyIdentity(subject, featureLevel) === null)
      return 'the identity has an unknown scheme, or an ID that is invalid for its scheme';
    return /^(user|sasl|role):/.test(subject) && !known.has(subject)
      ? `there is no such ${subject.startsWith('role:') ? 'role' : 'user'}`
      : null;
  };
  for (const [at, { members }] of roles.entries()) {
    for (const [index, member] of members.entries()) {
      const fault = member.startsWith('role:') ? 'a role cannot be a member of another role' : validateSubject(member);
      if (fault !== null) return `roles[${at}].members[${index}]: ${fault}`;
    }
  }
  const scan = new PathScan();
  for (const [at, { path, who }] of rules.entries()) {
    const bytes = utf8Bytes(path);
    const fault = scan.scan(bytes, 0, bytes.length, false) ? validateSubject(who) : 'invalid path';
    if (fault !== null) return `rules[${at}]: ${fault}`;
  }
  const admins = roles.find(({ name }) => name === ADMIN_ROLE)?.members ?? [];
  return admins.some((subject) => /^(world|auth|ip):/.test(subject))
    ? `the role ${ADMIN_ROLE} cannot have members with the world, auth or ip scheme`
    : null;
}
