import { ACL_BYTES_MAX, CREATED_PARENTS_MAX } from '@grove/tree';
import { ByteReader, NodeKindNumber, OperationField, type OperationReader, type OperationView } from '@grove/wire';
import { isWrite } from './admission';

/** A znode's row, its share of the path index, and the record of its ACL. */
const ZNODE_BYTES = 320;
/** A stored result without its path: a Stat, or the record of a request ID. The arrays that hold results grow by doubling. */
const RESULT_BYTES = 240;
/** The stored result of a part that returns nothing or only a count. */
const EMPTY_RESULT_BYTES = 32;
/** A created path is also in the stored result. */
const RESULT_COPIES = 2;
/** Paths, data and ACLs are stored in size classes, which waste up to a fifth of a block. */
const SIZE_CLASS_FACTOR = 1.25;
/** A quota is two znodes under its path, below `/zookeeper/quota`. */
const QUOTA_ZNODES = 4;
const QUOTA_TEXT_BYTES = 128;

const SLASH = 0x2f;
/** The bytes of the scheme `auth`. */
const AUTH = [0x61, 0x75, 0x74, 0x68];

/**
 * Computes the most that one write can add to the replicated state, whatever that state is when the write is applied. The results of the
 * reads in a multi are the exception: the write's log entry carries a limit for them.
 */
export class WriteCost {
  bytes = 0;
  /** The znodes that the write can create or change. Deletions are several times cheaper, and other limits bound their number. */
  changes = 0;
  ephemerals = 0;
  /** The number of ACLs that contain `auth`. Each also costs the size of the caller's identities. */
  private authAcls = 0;
  /** The path of the previous create with parents. The parents that it shares with the next create exist by then. */
  private previousStart = 0;
  private previousEnd = 0;

  /** Measures a write of `length` bytes that has been read from `buffer`. A malformed write changes nothing, so its cost is arbitrary. */
  measure(buffer: Uint8Array, length: number, write: OperationReader): void {
    const { field } = write.operation;
    this.bytes = RESULT_BYTES + SIZE_CLASS_FACTOR * length + write.partCount * EMPTY_RESULT_BYTES;
    this.changes = this.ephemerals = this.authAcls = this.previousStart = this.previousEnd = 0;
    if (field === OperationField.multi) {
      for (const part of write.eachPart()) if (isWrite(part.field)) this.addOperation(buffer, part);
    } else if (field !== OperationField.setData) this.addOperation(buffer, write.operation);
  }

  get usesIdentities(): boolean {
    return this.authAcls > 0;
  }

  addIdentities(identities: readonly string[]): void {
    // A character takes up to three bytes in UTF-8.
    const bytes = identities.reduce((sum, identity) => sum + 3 * identity.length + 8, 0);
    this.bytes += this.authAcls * SIZE_CLASS_FACTOR * Math.min(ACL_BYTES_MAX, bytes);
  }

  private addOperation(buffer: Uint8Array, operation: OperationView): void {
    const { field, pathStart, pathEnd } = operation;
    if (operation.kind === NodeKindNumber.ephemeral) this.ephemerals += 1;
    if (operation.aclCount > 0) {
      const reader = new ByteReader(buffer, operation.messageStart, operation.messageEnd);
      while (reader.seek(operation.aclKey)) if (containsAuth(reader.bytes())) this.authAcls += 1;
    }
    if (field === OperationField.delete) {
      // The next create may have to add the deleted znode again.
      this.previousEnd = this.previousStart;
      return;
    }
    this.changes += 1;
    this.bytes += RESULT_BYTES;
    if (field === OperationField.setData) return;
    this.bytes += ZNODE_BYTES + RESULT_COPIES * (pathEnd - pathStart);
    if (field === OperationField.setQuota)
      this.bytes += QUOTA_ZNODES * (ZNODE_BYTES + SIZE_CLASS_FACTOR * (pathEnd - pathStart + QUOTA_TEXT_BYTES));
    if (operation.parents || field === OperationField.setQuota) this.addParents(buffer, pathStart, pathEnd);
  }

  /** Each parent stores its whole path, so a deep path costs many times its length. */
  private addParents(buffer: Uint8Array, start: number, end: number): void {
    let shared = 0;
    const sharedMax = Math.min(end - start, this.previousEnd - this.previousStart);
    while (shared < sharedMax && buffer[start + shared] === buffer[this.previousStart + shared]) shared += 1;
    for (let at = end - 1, parents = 0; at >= start + Math.max(1, shared) && parents < CREATED_PARENTS_MAX; at -= 1) {
      if (buffer[at] !== SLASH) continue;
      parents += 1;
      this.changes += 1;
      this.bytes += ZNODE_BYTES + SIZE_CLASS_FACTOR * (at - start);
    }
    this.previousStart = start;
    this.previousEnd = end;
  }
}

/** Returns true if an encoded ACL entry may have the scheme `auth`, which is preceded by its length. */
function containsAuth(entry: Uint8Array): boolean {
  return entry.some((byte, at) => byte === AUTH.length && AUTH.every((letter, offset) => entry[at + 1 + offset] === letter));
}
