import { Field, type ZnodeColumns } from '../memory/znode-columns';
import { PolicyZnode } from '../policy/policy-znode';
import type { ResolvedPrincipal } from '../policy/principals';
import { RuleCheck } from '../policy/rule-check';
import type { AclTable } from '../state/acl-table';
import { CONFIG_ROW } from '../state/tree-state';
import type { ZnodeStore } from '../state/znode-store';

/** Permission bits of `Acl.rights`, with ZooKeeper's values. */
export const Permission = { read: 1, write: 2, create: 4, delete: 8, admin: 16, all: 31 } as const;

/**
 * Maximum number of ACL bytes that may be evaluated for one log entry or read. Each distinct ACL counts once per permission checked.
 * Without this limit, checking a subtree of 10,000 znodes with 256 addresses per ACL would block every replica's event loop for seconds.
 */
export const ACL_EVALUATED_BYTES_MAX = 2 * 1024 * 1024;

const NO_IDENTITIES: readonly string[] = [];
const RIGHT_BITS = 5;

/**
 * Checks znode ACLs for the caller of the current log entry or read. `begin` sets the caller. The access policy (`rules`) must also allow
 * the operation. ACLs are not inherited, and a superuser bypasses them. Checking the open ACL takes a single comparison; results for other
 * ACLs are cached for the duration of the operation.
 */
export class AccessCheck {
  /**
   * The caller's `scheme:id` identities. `session` holds the identities of the caller's session, and `caller` holds those of the connection
   * and the individual call.
   */
  session: readonly string[] = NO_IDENTITIES;
  caller: readonly string[] = NO_IDENTITIES;
  /** The most recent `grants` query and its result. Znodes in a subtree usually share an ACL. */
  private lastAcl = 0;
  private lastPermission = 0;
  private granted = false;
  /** Cache of earlier results, keyed by ACL and permission. Used only if an operation makes more than one distinct query. */
  private readonly results = new Map<number, boolean>();
  private bytesEvaluated = 0;

  readonly policyZnode: PolicyZnode;
  readonly rules: RuleCheck;
  private readonly columns: ZnodeColumns;
  private readonly acls: AclTable;

  constructor(store: ZnodeStore) {
    this.columns = store.columns;
    this.acls = store.acls;
    this.policyZnode = new PolicyZnode(store);
    this.rules = new RuleCheck(store);
  }

  get principal(): ResolvedPrincipal {
    return this.policyZnode.principals.of(this.session, this.caller);
  }

  begin(session: readonly string[], caller: readonly string[]): void {
    this.session = session;
    this.caller = caller;
    this.rules.begin(this.policyZnode.policy === null ? null : this.principal.grants);
    this.lastAcl = 0;
    this.bytesEvaluated = 0;
    if (this.results.size > 0) {
      this.results.clear();
    }
  }

  /**
   * True once the operation has exceeded the limit on evaluated ACL bytes. Further ACL checks then fail. The value is the same on every
   * replica.
   */
  get isExhausted(): boolean {
    return this.bytesEvaluated > ACL_EVALUATED_BYTES_MAX;
  }

  /** Returns true if the znode's ACL grants any of the permissions in `right`. */
  allows(row: number, right: number): boolean {
    const acl = this.columns.get(row, Field.acl);
    // Only a configuration entry may write /zookeeper/config. Even a superuser may not.
    return acl === 0 || ((row !== CONFIG_ROW || (right & Permission.read) !== 0) && this.grants(acl, right));
  }

  /** Returns true if the ACL with ID `acl` grants the caller any of the permissions in `right`. */
  grants(acl: number, right: number): boolean {
    if (acl === 0) {
      return true;
    }
    if (acl !== this.lastAcl || right !== this.lastPermission) {
      if (this.lastAcl !== 0) {
        this.results.set((this.lastAcl << RIGHT_BITS) | this.lastPermission, this.granted);
      }
      this.granted = this.results.get((acl << RIGHT_BITS) | right) ?? this.evaluate(acl, right);
      this.lastAcl = acl;
      this.lastPermission = right;
    }
    return this.granted;
  }

  private evaluate(acl: number, right: number): boolean {
    const { isSuperuser, identitySet } = this.principal;
    if (isSuperuser) {
      return true;
    }
    this.bytesEvaluated += this.acls.length(acl);
    if (this.isExhausted) {
      return false;
    }
    for (const entry of this.acls.entries(acl)) {
      if ((entry.rights & right) !== 0 && identitySet.matches(entry)) {
        return true;
      }
    }
    return false;
  }
}
