import { copyBytes } from '../memory/byte-arena';
import { invalidReference } from '../memory/invalid-reference';
import { readUtf8, utf8Bytes } from '../memory/utf8';
import type { ChangeKind, ChangeReader, ChangeRecord } from '../types';
import type { AclTable } from './acl-table';

/**
 * The recent changes, oldest first. A record holds the zxid, ordinal, kind and path of a change, the ACLs of the znode and its parent at
 * that time, and the index of the operation, within its log entry, that contains the value. The history cannot be derived from the log
 * alone, because replaying a command requires the state as of the command's zxid.
 *
 * Records are appended to segments of a few thousand records each, and the oldest are dropped first. Records are immutable, so a snapshot
 * can read the segments without copying them.
 */

const SEGMENT_RECORDS = 4096;
const SEGMENT_PATH_BYTES = 128 * 1024;
/** Bytes that each record counts towards the history's size limit, in addition to its path. */
const RECORD_BYTES = 32;
const SLASH = 0x2f;
const SYSTEM_PREFIX = utf8Bytes('/zookeeper/');

const KINDS: readonly ChangeKind[] = ['created', 'deleted', 'dataChanged', 'aclChanged', 'sequenceAdvanced'];
/** Numeric codes of the change kinds, in memory and in snapshots. */
export const ChangeNumber = { created: 0, deleted: 1, dataChanged: 2, aclChanged: 3, sequenceAdvanced: 4 } as const;

export class HistorySegment {
  readonly zxids = new Float64Array(SEGMENT_RECORDS);
  readonly ordinals = new Int32Array(SEGMENT_RECORDS);
  readonly kinds = new Uint8Array(SEGMENT_RECORDS);
  readonly parts = new Int32Array(SEGMENT_RECORDS);
  /** ACL IDs of the znode and its parent at the time of the change. Each retained record holds a reference to both. */
  readonly aclRefs = new Int32Array(SEGMENT_RECORDS);
  readonly parentAclRefs = new Int32Array(SEGMENT_RECORDS);
  readonly pathEnds = new Int32Array(SEGMENT_RECORDS);
  readonly paths: Uint8Array;
  count = 0;

  constructor(
    readonly firstPosition: number,
    pathCapacity: number,
  ) {
    this.paths = new Uint8Array(pathCapacity);
  }

  pathStart(index: number): number {
    return index === 0 ? 0 : (this.pathEnds[index - 1] ?? 0);
  }

  pathEnd(index: number): number {
    return this.pathEnds[index] ?? 0;
  }

  get pathBytes(): number {
    return this.pathStart(this.count);
  }
}

/** The history positions [start, end), which include every change from `firstZxid` on. */
export interface HistoryTail {
  readonly segments: readonly HistorySegment[];
  readonly start: number;
  readonly end: number;
  readonly firstZxid: number;
}

/** The members of the history that may be used outside the tree. */
export type HistoryView = Readonly<
  Pick<
    ChangeHistory,
    | 'firstZxid'
    | 'heldBytes'
    | 'oldestPosition'
    | 'nextPosition'
    | 'at'
    | 'positionAfter'
    | 'hasChangeAfter'
    | 'aclChangesOf'
    | 'setReader'
    | 'drain'
  >
>;

/** A size-limited list of change records, oldest first. */
export class ChangeHistory {
  /**
   * Position of the oldest retained record. The retained records are at positions [oldestPosition, nextPosition), and `nextPosition` is
   * also the number of changes ever recorded.
   */
  oldestPosition = 0;
  nextPosition = 0;
  /** All changes from this zxid on are retained. */
  firstZxid = 1;
  /** Total size of the retained records, as counted against the history's size limit: their path bytes plus RECORD_BYTES each. */
  heldBytes = 0;

  private segments: HistorySegment[] = [];
  /**
   * `shrunkAt` is the value that `nextPosition` had at the previous call to `shrink`. `aclsCheckedAt` is the value it had at the previous
   * search for ACLs that only the history references.
   */
  private shrunkAt = 0;
  private aclsCheckedAt = 0;
  /** The positions of the retained ACL changes, by path. */
  private readonly aclChanges = new Map<string, number[]>();
  private reader: ChangeReader | null = null;
  /** The position of the first record that the reader has not received. */
  private unreadPosition = 0;

  constructor(
    private readonly maxBytes: number,
    private readonly acls: AclTable,
  ) {}

  record(
    zxid: number,
    ordinal: number,
    kind: number,
    part: number,
    acl: number,
    parentAcl: number,
    paths: Uint8Array,
    pathStart: number,
    pathLength: number,
  ): void {
    const segment = this.segmentWithSpace(pathLength);
    const index = segment.count;
    const start = segment.pathBytes;
    copyBytes(paths, pathStart, pathStart + pathLength, segment.paths, start);
    segment.zxids[index] = zxid;
    segment.ordinals[index] = ordinal;
    segment.kinds[index] = kind;
    segment.parts[index] = part;
    segment.aclRefs[index] = acl;
    segment.parentAclRefs[index] = parentAcl;
    this.acls.retain(acl);
    this.acls.retain(parentAcl);
    segment.pathEnds[index] = start + pathLength;
    segment.count = index + 1;
    if (kind === ChangeNumber.aclChanged) {
      const path = readUtf8(paths, pathStart, pathStart + pathLength);
      if (this.aclChanges.get(path)?.push(this.nextPosition) === undefined) this.aclChanges.set(path, [this.nextPosition]);
    }
    this.nextPosition += 1;
    this.heldBytes += RECORD_BYTES + pathLength;
    if (
      this.reader !== null &&
      isSystemPath(paths, pathStart, pathLength) &&
      (kind === ChangeNumber.created || kind === ChangeNumber.dataChanged)
    ) {
      this.reader.onSystemData(this.nextPosition - 1, readUtf8(paths, pathStart, pathStart + pathLength));
    }
    while (this.heldBytes > this.maxBytes) {
      this.dropOldest();
    }
  }

  aclChangesOf(path: string): readonly number[] {
    return this.aclChanges.get(path) ?? [];
  }

  /** Sets the reader of all later records, or removes it. A record is passed to the reader by `drain`, or else before it is dropped. */
  setReader(reader: ChangeReader | null): void {
    this.reader = reader;
    this.unreadPosition = this.nextPosition;
  }

  /** Passes the records that the reader has not received yet. */
  drain(): void {
    while (this.reader !== null && this.unreadPosition < this.nextPosition) {
      const segment = this.segmentOf(this.unreadPosition);
      const start = this.unreadPosition - segment.firstPosition;
      this.unreadPosition = segment.firstPosition + segment.count;
      this.reader.read(segment, start, segment.count, this.copyAcl);
    }
  }

  private readonly copyAcl = (id: number): Uint8Array => {
    const copy = new Uint8Array(this.acls.length(id));
    this.acls.bytes(id, (bytes, start, end) => {
      copy.set(bytes.subarray(start, end));
    });
    return copy;
  };

  /** Returns the record at a position. This allocates strings, so call it only if there are watchers. */
  at(position: number): ChangeRecord {
    const segment = this.segmentOf(position);
    const index = position - segment.firstPosition;
    return {
      zxid: segment.zxids[index] ?? 0,
      ordinal: segment.ordinals[index] ?? 0,
      kind: KINDS[segment.kinds[index] ?? 0] ?? 'created',
      path: readUtf8(segment.paths, segment.pathStart(index), segment.pathEnd(index)),
      acl: segment.aclRefs[index] ?? 0,
      parentAcl: segment.parentAclRefs[index] ?? 0,
    };
  }

  /** Returns the first position whose (zxid, ordinal) is greater than the given pair. */
  positionAfter(zxid: number, ordinal: number): number {
    let low = this.oldestPosition;
    let high = this.nextPosition;
    while (low < high) {
      const middle = Math.floor((low + high) / 2);
      const segment = this.segmentOf(middle);
      const index = middle - segment.firstPosition;
      const at = segment.zxids[index] ?? 0;
      if (at > zxid || (at === zxid && (segment.ordinals[index] ?? 0) > ordinal)) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  /**
   * Returns true if a retained change after `zxid` concerns a path or its descendants down to `depth` levels, or creates or deletes a znode
   * one level further down. With `isStructural`, only creations and deletions count.
   */
  hasChangeAfter(zxid: number, path: string, depth: number, isStructural: boolean): boolean {
    const root = utf8Bytes(path === '/' ? '' : path);
    for (let position = this.positionAfter(zxid, Infinity); position < this.nextPosition;) {
      const segment = this.segmentOf(position);
      for (let index = position - segment.firstPosition; index < segment.count; index += 1) {
        const isDataOrAcl = (segment.kinds[index] ?? 0) > ChangeNumber.deleted;
        if (isDataOrAcl && isStructural) continue;
        const level = levelBelow(root, segment.paths, segment.pathStart(index), segment.pathEnd(index));
        if (level >= 0 && level <= depth + (isDataOrAcl ? 0 : 1)) return true;
      }
      position = segment.firstPosition + segment.count;
    }
    return false;
  }

  /**
   * Returns the range of the newest history segments that add up to at least `maxBytes`, or the whole history if it is smaller. A snapshot
   * stores this range.
   */
  tail(maxBytes: number): HistoryTail {
    let first = this.segments.length;
    let bytes = 0;
    do {
      first -= 1;
      const segment = this.segments[first];
      if (segment === undefined) break;
      bytes += segment.count * RECORD_BYTES + segment.pathBytes;
    } while (first > 0 && bytes < maxBytes);
    const before = this.segments[first - 1];
    const start = this.segments[first];
    if (before === undefined || start === undefined) {
      return { segments: this.segments.slice(), start: this.oldestPosition, end: this.nextPosition, firstZxid: this.firstZxid };
    }
    const firstZxid = (before.zxids[before.count - 1] ?? 0) + 1;
    return { segments: this.segments.slice(first), start: start.firstPosition, end: this.nextPosition, firstZxid };
  }

  /** Calls `visit` once for each ACL reference held by a record. */
  forEachAcl(visit: (acl: number) => void): void {
    for (let position = this.oldestPosition; position < this.nextPosition; position += 1) {
      const { acl, parentAcl } = this.at(position);
      [acl, parentAcl].filter((ref) => ref !== 0).forEach(visit);
    }
  }

  /**
   * Drops the oldest records until the history takes at most `maxBytes` and the ACLs referenced only by the history take at most
   * `maxAclBytes`. Records added since the previous call are kept, because their watch events may not have been sent yet.
   */
  shrink(maxBytes: number, maxAclBytes: number): void {
    const end = Math.min(this.shrunkAt, this.nextPosition);
    this.shrunkAt = this.nextPosition;
    while (this.heldBytes > maxBytes && this.oldestPosition < end) this.dropOldest();
    if (maxAclBytes === Infinity || this.aclsCheckedAt === end || this.acls.size === 0) return;
    this.aclsCheckedAt = end;
    const first = Math.min(end, this.firstPositionWithin(maxAclBytes));
    while (this.oldestPosition < first) this.dropOldest();
  }

  /** Returns the oldest history position that can be kept while limiting the ACLs that only the history references to `maxAclBytes`. */
  private firstPositionWithin(maxAclBytes: number): number {
    // For each ACL, the number of history records that reference it and the position of the newest such record. The most recently
    // referenced ACL comes first.
    const uses = new Map<number, { count: number; readonly lastPosition: number }>();
    const count = (acl: number, position: number): void => {
      if (acl === 0) return;
      const use = uses.get(acl);
      if (use === undefined) uses.set(acl, { count: 1, lastPosition: position });
      else use.count += 1;
    };
    for (const { firstPosition, count: records, aclRefs, parentAclRefs } of this.segments.slice().reverse()) {
      for (let index = records - 1; index >= 0 && firstPosition + index >= this.oldestPosition; index -= 1) {
        count(aclRefs[index] ?? 0, firstPosition + index);
        count(parentAclRefs[index] ?? 0, firstPosition + index);
      }
    }
    let bytes = 0;
    for (const [acl, use] of uses) {
      if (use.count === this.acls.refCount(acl)) bytes += this.acls.length(acl);
      if (bytes > maxAclBytes) return use.lastPosition + 1;
    }
    return this.oldestPosition;
  }

  /** Drops the records before `position`, which must be the first position after `zxid`. */
  dropUpTo(zxid: number, position: number): void {
    while (this.oldestPosition < position) this.dropOldest();
    this.firstZxid = Math.max(this.firstZxid, zxid + 1);
  }

  /** Drops all records. The history restarts at `firstZxid`. */
  clear(firstZxid: number): void {
    while (this.oldestPosition < this.nextPosition) this.dropOldest();
    this.firstZxid = firstZxid;
    this.reader?.onCleared();
  }

  /** Starts an empty history at the position of the oldest history record in a snapshot. */
  restoreStart(oldestPosition: number, firstZxid: number): void {
    this.segments = [];
    this.aclChanges.clear();
    this.oldestPosition = oldestPosition;
    this.nextPosition = oldestPosition;
    this.firstZxid = firstZxid;
    this.heldBytes = 0;
  }

  private segmentWithSpace(pathLength: number): HistorySegment {
    const last = this.segments[this.segments.length - 1];
    if (last !== undefined && last.count < SEGMENT_RECORDS && last.pathBytes + pathLength <= last.paths.length) {
      return last;
    }
    const segment = new HistorySegment(this.nextPosition, Math.max(SEGMENT_PATH_BYTES, pathLength));
    this.segments.push(segment);
    return segment;
  }

  private dropOldest(): void {
    if (this.oldestPosition >= this.unreadPosition) this.drain();
    const segment = this.segments[0];
    if (segment === undefined) throw invalidReference('history position', this.oldestPosition);
    const index = this.oldestPosition - segment.firstPosition;
    this.heldBytes -= RECORD_BYTES + segment.pathEnd(index) - segment.pathStart(index);
    this.firstZxid = (segment.zxids[index] ?? 0) + 1;
    this.acls.release(segment.aclRefs[index] ?? 0);
    this.acls.release(segment.parentAclRefs[index] ?? 0);
    if (segment.kinds[index] === ChangeNumber.aclChanged) {
      const path = readUtf8(segment.paths, segment.pathStart(index), segment.pathEnd(index));
      const positions = this.aclChanges.get(path);
      positions?.shift();
      if (positions?.length === 0) this.aclChanges.delete(path);
    }
    this.oldestPosition += 1;
    if (index + 1 === segment.count) {
      this.segments.shift();
    }
  }

  segmentOf(position: number): HistorySegment {
    let low = 0;
    let high = this.segments.length - 1;
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      const segment = this.segments[middle];
      if (segment !== undefined && segment.firstPosition <= position) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    const found = this.segments[low];
    if (found === undefined || position < this.oldestPosition || position >= this.nextPosition) {
      throw invalidReference('history position', position);
    }
    return found;
  }
}

function isSystemPath(bytes: Uint8Array, start: number, length: number): boolean {
  if (length <= SYSTEM_PREFIX.length) return false;
  for (let i = 1; i < SYSTEM_PREFIX.length; i += 1) if (bytes[start + i] !== SYSTEM_PREFIX[i]) return false;
  return true;
}

/** Returns the number of levels by which paths[start, end) is below `root`, or -1 if it is outside. The tree's root is the empty `root`. */
function levelBelow(root: Uint8Array, paths: Uint8Array, start: number, end: number): number {
  const rest = start + root.length;
  if (rest > end || (rest < end && paths[rest] !== SLASH)) return -1;
  for (let at = root.length - 1; at >= 0; at -= 1) if (paths[start + at] !== root[at]) return -1;
  let level = 0;
  for (let at = rest; at < end - 1; at += 1) if (paths[at] === SLASH) level += 1;
  return level;
}
