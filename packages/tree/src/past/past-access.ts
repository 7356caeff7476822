import { Right, type Acl, OperationReader } from '@grove/wire';
import { AccessCheck } from '../operations/access-check';
import { CallerViews } from '../operations/caller-views';
import { VISIBLE } from '../policy/grants';
import { Policy } from '../policy/policy';
import type { AclTable } from '../state/acl-table';
import { ANYONE } from '../state/identity';
import { TreeState } from '../state/tree-state';
import { Visibility, type ReadCaller } from '../types';
import { identityOf } from './redaction';
import { READ_ONLY_OPTIONS } from './snapshot-scanner';

const NO_IDENTITIES: readonly string[] = [];
const OPEN_ACL: readonly Acl[] = [{ rights: Right.all, identity: identityOf(ANYONE) }];

/** Evaluates an access policy and past ACLs for one caller, with the same code as the live tree. */
export class PastAccess {
  /** The total encoded size of the interned ACLs. */
  aclBytes = 0;
  private readonly acls: AclTable;
  private readonly check: AccessCheck;
  private readonly views: CallerViews;
  private readonly caller: ReadCaller;
  /** For each interned ACL, the READ and ADMIN permissions that it grants to the caller. */
  private readonly granted: number[] = [Right.read | Right.admin];

  /** `document` is the data of the policy znode, or null if there is no policy. Throws if it is invalid. */
  constructor(identities: readonly string[], document: Uint8Array | null) {
    const { store, sessions } = new TreeState(READ_ONLY_OPTIONS, true);
    const policy = document === null ? null : Policy.of(document, 0);
    if (typeof policy === 'string') throw new Error(`the access policy is invalid: ${policy}`);
    this.acls = store.acls;
    this.caller = { sessionId: 0, identities };
    this.check = new AccessCheck(store);
    this.check.policyZnode.set(0, policy);
    this.check.begin(NO_IDENTITIES, identities);
    this.views = new CallerViews(sessions, this.check, new OperationReader());
  }

  get isSuperuser(): boolean {
    return this.check.principal.isSuperuser;
  }

  /** False if the policy grants the caller everything, or if there is no policy. */
  get isRestricted(): boolean {
    return this.check.principal.grants !== null;
  }

  /** Returns true if the policy lets the caller know that the path bytes[start, end) exists. */
  maySee(bytes: Uint8Array, start: number, end: number): boolean {
    return this.check.rules.allows(bytes, start, end, VISIBLE);
  }

  /** Returns true if the policy grants a permission on the path bytes[start, end). */
  policyGrants(bytes: Uint8Array, start: number, end: number, right: number): boolean {
    return this.check.rules.allows(bytes, start, end, right);
  }

  /** Returns true if the policy lets the caller read a path, and has a rule that hides one of its children. */
  hidesChildrenOf(path: string): boolean {
    return this.views.visibilityOf(path, this.caller) === Visibility.someChildren;
  }

  /** Returns the ID of an ACL in the stored encoding. Equal ACLs have equal IDs. The open ACL is not stored, and has the ID 0. */
  internAcl(encoded: Uint8Array): number {
    const { check } = this;
    const id = this.acls.intern(encoded, encoded.length);
    if (this.granted[id] === undefined) {
      this.aclBytes += encoded.length;
      // Resets the limit on evaluated ACL bytes, which protects the event loop of a replica and does not apply here.
      check.begin(NO_IDENTITIES, this.caller.identities);
      this.granted[id] = (check.grants(id, Right.read) ? Right.read : 0) | (check.grants(id, Right.admin) ? Right.admin : 0);
    }
    return id;
  }

  aclGrants(id: number, right: typeof Right.read | typeof Right.admin): boolean {
    return ((this.granted[id] ?? 0) & right) !== 0;
  }

  /** Returns the entries of an ACL, including credential hashes. */
  aclEntries(id: number): readonly Acl[] {
    return id === 0 ? OPEN_ACL : this.acls.entries(id).map(({ rights, identity }) => ({ rights, identity: identityOf(identity) }));
  }
}
