import { CauseMessage, ErrorCode, OperationField, type OperationView } from '@grove/wire';
import { RecordWriter } from '../memory/record-codec';
import { utf8Bytes } from '../memory/utf8';
import { varintBytes } from '../memory/varint';
import { Field } from '../memory/znode-columns';
import { ANYONE } from '../state/identity';
import type { ZnodeStore } from '../state/znode-store';
import type { AccessChanges } from './access-changes';
import { Permission, type AccessCheck } from './access-check';
import { AclRequest } from './acl-request';
import type { ResponseEncoder } from './response-encoder';
import type { CommandExecutor } from './command-executor';

const VERSION_ANY = -1;
const TAG_PERMISSIONS = 0x08;
const TAG_FIRST = 0x0a;
const TAG_SECOND = 0x12;
const TAG_NO_PERMISSIONS = 0x18;
/** Placeholder that is shown instead of the password hash of a `digest` identity. */
const MASK = 'x';

/** Implements setACL, getACL and whoAmI, with the same order of checks as ZooKeeper 3.9.5. */
export class AccessOperations {
  private readonly request: AclRequest;
  private readonly out = new RecordWriter(1024);
  private readonly part = new RecordWriter(256);

  constructor(
    private readonly store: ZnodeStore,
    private readonly access: AccessCheck,
    private readonly commands: CommandExecutor,
    private readonly encoder: ResponseEncoder,
    private readonly changes: AccessChanges,
  ) {
    this.request = new AclRequest(store.acls, access, commands);
  }

  /**
   * Executes setACL and returns an error code. On success, `commands.row` identifies the changed znode. setACL is not allowed in a multi.
   */
  setAcl(buffer: Uint8Array, operation: OperationView): number {
    const { store, commands } = this;
    const { columns } = store;
    if (!commands.isValidPath(buffer, operation.pathStart, operation.pathEnd, false)) {
      commands.reason = CauseMessage.INVALID_PATH;
      return ErrorCode.BADARGUMENTS;
    }
    if (operation.aclCount === 0) {
      commands.reason = CauseMessage.EMPTY_ACL;
      return ErrorCode.INVALIDACL;
    }
    if (this.request.read(buffer, operation) !== ErrorCode.OK) {
      commands.reason = this.request.reason;
      return ErrorCode.INVALIDACL;
    }
    if (!this.access.rules.allows(buffer, operation.pathStart, operation.pathEnd, Permission.admin)) {
      return ErrorCode.NOAUTH;
    }
    const row = store.index.find(buffer, operation.pathStart, operation.pathEnd, commands.scan.hash);
    if (row === 0) {
      return ErrorCode.NONODE;
    }
    if (!this.access.allows(row, Permission.admin)) {
      return ErrorCode.NOAUTH;
    }
    if (row === this.access.policyZnode.row || this.request.marksPolicy(buffer, operation)) {
      return commands.badArguments('the ACL of the access policy znode can be set only when the znode is created');
    }
    if (operation.version !== VERSION_ANY && operation.version !== columns.get(row, Field.aversion)) {
      return ErrorCode.BADVERSION;
    }
    if (!commands.isExpected(operation, row)) {
      return ErrorCode.BADVERSION;
    }
    const before = columns.get(row, Field.acl);
    commands.replaceAcl(row, this.request.take());
    this.changes.onAclReplaced(commands.zxid, before);
    store.acls.release(before);
    return ErrorCode.OK;
  }

  /** Executes getACL. Writes the result to the encoder, or returns a nonzero error code. */
  getAcl(buffer: Uint8Array, operation: OperationView): number {
    const { encoder, commands } = this;
    if (!commands.isValidPath(buffer, operation.pathStart, operation.pathEnd, false)) {
      return ErrorCode.BADARGUMENTS;
    }
    if (!this.access.rules.allows(buffer, operation.pathStart, operation.pathEnd, Permission.read | Permission.admin)) {
      return ErrorCode.NOAUTH;
    }
    const row = this.store.index.find(buffer, operation.pathStart, operation.pathEnd, commands.scan.hash);
    if (row === 0) {
      return ErrorCode.NONODE;
    }
    if (!this.access.allows(row, Permission.read | Permission.admin)) {
      return ErrorCode.NOAUTH;
    }
    const masked = !this.access.allows(row, Permission.admin) || !this.access.rules.allowsRow(row, Permission.admin);
    const acl = this.store.columns.get(row, Field.acl);
    this.out.length = 0;
    if (acl === 0) {
      this.putEntry(Permission.all, ANYONE);
    } else {
      for (const { rights, identity } of this.store.acls.entries(acl)) {
        this.putEntry(rights, masked ? withoutSecret(identity, `:${MASK}`) : identity);
      }
    }
    encoder.aclResult(OperationField.getAcl, this.out.bytes, this.out.length, row);
    return ErrorCode.OK;
  }

  /**
   * Encodes the caller's distinct identities, starting with the session's identities. A `digest` identity shows only the user name, as in
   * ZooKeeper.
   */
  whoAmI(): void {
    this.out.length = 0;
    for (const identity of this.access.principal.identities) {
      this.putIdentity(withoutSecret(identity, ''));
      this.out.byte(TAG_FIRST);
      this.out.varint(this.part.length);
      this.out.raw(this.part.bytes, this.part.length);
    }
    this.encoder.rawResult(OperationField.whoAmI, this.out.bytes, this.out.length);
  }

  /** Encodes one ACL entry of a GetAclResponse. */
  private putEntry(permissions: number, identity: string): void {
    this.putIdentity(identity);
    const { part, out } = this;
    out.byte(TAG_FIRST);
    // Write the length of the Acl message, which covers `rights`, the identity and, if no permission is granted, the `no_rights` flag.
    out.varint(3 + varintBytes(part.length) + part.length + (permissions === 0 ? 2 : 0));
    out.byte(TAG_PERMISSIONS);
    out.byte(permissions);
    out.byte(TAG_SECOND);
    out.varint(part.length);
    out.raw(part.bytes, part.length);
    if (permissions === 0) {
      out.byte(TAG_NO_PERMISSIONS);
      out.byte(1);
    }
  }

  /** Encodes an Identity message into the scratch buffer `part`. */
  private putIdentity(identity: string): void {
    const colon = identity.indexOf(':');
    this.part.length = 0;
    putString(this.part, TAG_FIRST, colon < 0 ? identity : identity.slice(0, colon));
    putString(this.part, TAG_SECOND, colon < 0 ? '' : identity.slice(colon + 1));
  }
}

function putString(out: RecordWriter, tag: number, text: string): void {
  if (text !== '') {
    const bytes = utf8Bytes(text);
    out.byte(tag);
    out.blob(bytes, 0, bytes.length);
  }
}

/** Turns `digest:user:hash` into `digest:user` followed by `replacement`. */
function withoutSecret(identity: string, replacement: string): string {
  return identity.startsWith('digest:') ? identity.slice(0, identity.lastIndexOf(':')) + replacement : identity;
}
