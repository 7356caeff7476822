import { OperationField } from '@grove/wire';

/** Field numbers of the check operations, which can appear only inside a multi. */
export const CHECK_FIELD = 4;
export const CHECK_NOT_EXISTS_FIELD = 5;

export function isRead(field: number): boolean {
  return field >= OperationField.exists;
}

/** The Operation property into which a field is decoded. */
export const Slot = {
  none: 0,
  path: 1,
  data: 2,
  version: 3,
  kind: 4,
  sequential: 5,
  watch: 6,
  ttlMs: 7,
  acl: 8,
  parents: 9,
  subtree: 10,
  pageSize: 11,
  pageToken: 12,
  withData: 13,
  withStat: 14,
  noData: 15,
  expectedMzxid: 16,
  withoutData: 17,
  maxDepth: 18,
  nextSequence: 19,
  expectedAversion: 20,
  expectedCzxid: 21,
  asOwner: 22,
  ephemeralOnly: 23,
  forRecipe: 24,
  breakLocks: 25,
} as const;

/** The slot of each request field, by its name in the operation table. */
export const SLOT_BY_NAME = {
  ...Slot,
  prefix: Slot.path,
  quota: Slot.data,
  skipTag: Slot.data,
  aversion: Slot.version,
  next: Slot.nextSequence,
};

/** A decoded operation, either standalone or inside a multi or multiRead. Instances are reused. */
export class Operation {
  /** The type of the operation, as a protobuf field number: an OperationField value, CHECK_FIELD or CHECK_NOT_EXISTS_FIELD. */
  field = 0;
  /** Byte range of the operation's encoded message. */
  messageStart = 0;
  messageEnd = 0;
  /** Byte range of the path, or of the prefix for getEphemerals. */
  pathStart = 0;
  pathEnd = 0;
  /** Byte range of the data, of the encoded limits for setQuota, or of the skipped tag for getChildren. */
  dataStart = 0;
  dataEnd = 0;
  /** Expected version, or -1 for any. For setACL, this is the aversion. */
  version = -1;
  kind = 0;
  sequential = false;
  watch = false;
  /** The TTL in milliseconds, or -1 if the request has a negative TTL. Values above 2^53 lose precision. */
  ttlMs = 0;
  /** Field number of the message's repeated `Acl` field, or 0 if the message has no ACL entries. */
  aclField = 0;
  parents = false;
  subtree = false;
  pageSize = 0;
  pageTokenStart = 0;
  pageTokenEnd = 0;
  withData = false;
  withStat = false;
  /** True if the request asks for null data rather than empty data. */
  noData = false;
  /** The expected mzxid, or null for any. Any value below -1 is stored as -2. Values above 2^53 lose precision. */
  expectedMzxid: number | null = null;
  withoutData = false;
  maxDepth = 0;
  nextSequence = 0;
  /** For a check or a delete, or -1 for any. */
  expectedAversion = -1;
  expectedCzxid: number | null = null;
  asOwner = false;
  ephemeralOnly = false;
  forRecipe = false;
  breakLocks = false;

  reset(field: number): void {
    this.field = field;
    this.messageStart = 0;
    this.messageEnd = 0;
    this.pathStart = 0;
    this.pathEnd = 0;
    this.dataStart = 0;
    this.dataEnd = 0;
    this.version = -1;
    this.kind = 0;
    this.sequential = false;
    this.watch = false;
    this.ttlMs = 0;
    this.aclField = 0;
    this.parents = false;
    this.subtree = false;
    this.pageSize = 0;
    this.pageTokenStart = 0;
    this.pageTokenEnd = 0;
    this.withData = false;
    this.withStat = false;
    this.noData = false;
    this.expectedMzxid = null;
    this.withoutData = false;
    this.maxDepth = 0;
    this.nextSequence = 0;
    this.expectedAversion = -1;
    this.expectedCzxid = null;
    this.asOwner = false;
    this.ephemeralOnly = false;
    this.forRecipe = false;
    this.breakLocks = false;
  }
}
