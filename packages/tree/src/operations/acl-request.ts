import { AclView, ByteReader, CauseMessage, ErrorCode, IdentityView, decodeUtf8, type OperationView } from '@grove/wire';
import { Feature } from '../feature-level';
import { ADMIN } from '../policy/policy';
import { isPolicyPath } from '../policy/policy-znode';
import { ACL_BYTES_MAX, ACL_ENTRIES_MAX, ACL_ENTRY_HEAD_BYTES, writeAclEntry, type AclTable } from '../state/acl-table';
import { ANYONE, IDENTITY_BYTES_MAX, parseAnyIdentity, authenticatedNames } from '../state/identity';
import type { AccessCheck } from './access-check';

const ALL_PERMISSIONS = 31;

/**
 * Parses the ACL of a create or setACL like ZooKeeper's fixupACL: duplicates are removed, `auth` expands to the caller's authenticated
 * identities, and every other entry must have a known scheme and a valid ID.
 */
export class AclRequest {
  /** The reason why the ACL is invalid. This text is part of the replicated response and must not change. */
  reason = '';
  private readonly acl = new AclView();
  private readonly identity = new IdentityView();
  private bytes = new Uint8Array(1024);
  private length = 0;
  private readonly seen = new Set<string>();
  private open = false;

  constructor(
    private readonly acls: AclTable,
    private readonly access: AccessCheck,
    /** The tree state, from which the current feature level is read. */
    private readonly state: { readonly featureLevel: number },
  ) {}

  /** Parses the ACL and returns OK or INVALIDACL. If the result is OK, call `take` to store the ACL. A missing ACL means the open ACL. */
  read(buffer: Uint8Array, operation: OperationView): number {
    this.open = operation.aclCount === 0;
    if (this.open) {
      return ErrorCode.OK;
    }
    this.seen.clear();
    this.length = 0;
    this.reason = '';
    const entries: Uint8Array[] = [];
    const reader = new ByteReader(buffer, operation.messageStart, operation.messageEnd);
    while (reader.next()) {
      if (reader.key === operation.aclKey) entries.push(reader.bytes());
      else if (reader.key >>> 3 !== operation.aclKey >>> 3) reader.skip();
      else {
        // An entry of the wrong wire type counts as an empty one, and ends the list.
        entries.push(new Uint8Array(0));
        break;
      }
      if (entries.length > ACL_ENTRIES_MAX) break;
    }
    if (entries.length > ACL_ENTRIES_MAX) return this.invalid(CauseMessage.ACL_TOO_LONG);
    if (!entries.every((entry) => this.entry(entry))) return ErrorCode.INVALIDACL;
    if (this.seen.size > ACL_ENTRIES_MAX || this.length > ACL_BYTES_MAX) {
      return this.invalid(CauseMessage.ACL_TOO_LONG);
    }
    this.open = this.seen.size === 1 && this.seen.has(`${ALL_PERMISSIONS} ${ANYONE}`);
    return ErrorCode.OK;
  }

  /** Returns true if the path and the parsed ACL together identify the znode as the access policy znode. */
  marksPolicy(buffer: Uint8Array, { pathStart, pathEnd }: Pick<OperationView, 'pathStart' | 'pathEnd'>): boolean {
    return !this.open && isPolicyPath(buffer, pathStart, pathEnd) && this.seen.size === 1 && this.seen.has(`${ALL_PERMISSIONS} ${ADMIN}`);
  }

  /** Returns true if the stored ACL with this ID has the parsed entries, in any order. */
  equals(id: number): boolean {
    if (this.open || id === 0) return this.open && id === 0;
    const stored = new Set(this.acls.entries(id).map(({ rights, identity }) => `${rights} ${identity}`));
    return stored.size === this.seen.size && stored.isSubsetOf(this.seen);
  }

  /** Returns the ID of the parsed ACL and increments its reference count. */
  take(): number {
    return this.open ? 0 : this.acls.intern(this.bytes, this.length);
  }

  private entry(bytes: Uint8Array): boolean {
    const reader = new ByteReader(bytes);
    const { rights: permissions, noRights: noPermissions, identityStart, identityEnd } = this.acl.read(reader);
    const permissionsMin = noPermissions && this.state.featureLevel >= Feature.emptyPermissions ? 0 : 1;
    if (reader.failed || permissions < permissionsMin || permissions > ALL_PERMISSIONS) {
      return this.refuse('ACL permissions must be a sum of 1 (read), 2 (write), 4 (create), 8 (delete) and 16 (admin)');
    }
    if (identityEnd === 0) {
      return this.refuse('an ACL entry has no identity');
    }
    const { schemeStart, schemeEnd, idStart, idEnd } = this.identity.read(reader.reset(bytes, identityStart, identityEnd));
    const scheme = decodeUtf8(bytes, schemeStart, schemeEnd);
    const id = decodeUtf8(bytes, idStart, idEnd);
    if (reader.failed || scheme === null || id === null || scheme.includes(':')) {
      return this.refuse('an identity is malformed');
    }
    if (scheme === 'auth') {
      return this.expand(permissions);
    }
    const text = `${scheme}:${id}`;
    if (parseAnyIdentity(text, this.state.featureLevel) === null) {
      return this.refuse(CauseMessage.INVALID_IDENTITY);
    }
    return this.add(permissions, text);
  }

  /** Expands an `auth` entry. Its ID is ignored, as in ZooKeeper. */
  private expand(permissions: number): boolean {
    let found = false;
    for (const identities of [this.access.session, this.access.caller]) {
      for (const identity of authenticatedNames(identities)) {
        found = true;
        if (!this.add(permissions, identity)) {
          return false;
        }
      }
    }
    return found || this.refuse(CauseMessage.ACL_NEEDS_LOGIN);
  }

  private add(permissions: number, identity: string): boolean {
    const key = `${permissions} ${identity}`;
    if (this.seen.has(key)) {
      return true;
    }
    this.seen.add(key);
    const requiredBytes = this.length + ACL_ENTRY_HEAD_BYTES + identity.length * 3;
    if (requiredBytes > this.bytes.length) {
      const larger = new Uint8Array(requiredBytes * 2);
      larger.set(this.bytes.subarray(0, this.length));
      this.bytes = larger;
    }
    const end = writeAclEntry(this.bytes, this.length, permissions, identity);
    if (end - this.length - ACL_ENTRY_HEAD_BYTES > IDENTITY_BYTES_MAX) {
      return this.refuse(CauseMessage.IDENTITY_TOO_LONG);
    }
    this.length = end;
    return true;
  }

  private refuse(reason: string): false {
    this.reason = reason;
    return false;
  }

  private invalid(reason: string): number {
    this.reason = reason;
    return ErrorCode.INVALIDACL;
  }
}
