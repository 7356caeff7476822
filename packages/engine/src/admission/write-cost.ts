import { ACL_BYTES_MAX, CREATED_PARENTS_MAX } from '@grove/tree';
import { ByteReader, NodeKindNumber, OperationField, byOperationField, operationTable } from '@grove/wire';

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
const WIRE_BYTES = 2;
const PATH_KEY = 8 + WIRE_BYTES;
const KIND_KEY = operationTable.create.request.kind[0] * 8;
/** The bytes of the scheme `auth`. */
const AUTH = [0x61, 0x75, 0x74, 0x68];
const ACL_FIELDS = byOperationField(({ request }) => request?.['acl']?.[0], 0);
const PARENTS_FIELDS = byOperationField(({ request }) => request?.['parents']?.[0], 0);
/** The operations that write, indexed by their field number in MultiPart. */
const PART_OPERATIONS: readonly number[] = [0, OperationField.create, OperationField.delete, OperationField.setData];
const NO_BYTES = new Uint8Array(0);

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
  private readonly reader = new ByteReader();

  /** Measures the operation in buffer[start, end), including its tag. A malformed operation changes nothing, so its cost is arbitrary. */
  measure(field: number, buffer: Uint8Array, start: number, end: number): void {
    this.bytes = RESULT_BYTES + SIZE_CLASS_FACTOR * (end - start);
    this.changes = this.ephemerals = this.authAcls = this.previousStart = this.previousEnd = 0;
    if (field === OperationField.setData || field === OperationField.delete) return;
    const reader = this.reader.reset(buffer, start, end);
    if (reader.next() && (reader.key & 7) === WIRE_BYTES) {
      reader.enter();
      if (field === OperationField.multi) this.addParts(reader);
      else this.addOperation(field, reader);
    }
    reader.reset(NO_BYTES);
  }

  get usesIdentities(): boolean {
    return this.authAcls > 0;
  }

  addIdentities(identities: readonly string[]): void {
    // A character takes up to three bytes in UTF-8.
    const bytes = identities.reduce((sum, identity) => sum + 3 * identity.length + 8, 0);
    this.bytes += this.authAcls * SIZE_CLASS_FACTOR * Math.min(ACL_BYTES_MAX, bytes);
  }

  private addParts(reader: ByteReader): void {
    while (reader.next()) {
      if ((reader.key & 7) !== WIRE_BYTES) {
        reader.skip();
        continue;
      }
      const partEnd = reader.enter();
      this.bytes += EMPTY_RESULT_BYTES;
      while (reader.next()) {
        const field = (reader.key & 7) === WIRE_BYTES ? (PART_OPERATIONS[reader.key >>> 3] ?? 0) : 0;
        if (field === 0) {
          reader.skip();
          continue;
        }
        const operationEnd = reader.enter();
        this.addOperation(field, reader);
        reader.leave(operationEnd);
      }
      reader.leave(partEnd);
    }
  }

  private addOperation(field: number, reader: ByteReader): void {
    let pathStart = 0;
    let pathEnd = 0;
    let hasParents = field === OperationField.setQuota;
    let authEntries = 0;
    while (reader.next()) {
      if (reader.key === PATH_KEY) {
        const length = reader.length();
        pathStart = reader.position;
        pathEnd = reader.position += length;
      } else if (reader.key === (PARENTS_FIELDS[field] ?? 0) * 8) hasParents = reader.boolean();
      else if (reader.key === (ACL_FIELDS[field] ?? 0) * 8 + WIRE_BYTES) authEntries += containsAuth(reader.bytes()) ? 1 : 0;
      else if (reader.key === KIND_KEY && field === OperationField.create)
        this.ephemerals += reader.unsigned() === NodeKindNumber.ephemeral ? 1 : 0;
      else reader.skip();
    }
    this.authAcls += authEntries;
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
    if (hasParents) this.addParents(reader.buffer, pathStart, pathEnd);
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
