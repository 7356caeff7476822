import { PathScan } from '../memory/path-scan';
import { Field, HASHED_START, STRIDE } from '../memory/znode-columns';
import { DigestSum, ItemHasher, ItemSeed } from '../state/digest';
import { hashRecord, type RequestIdSegment } from '../state/request-ids';
import type { Session } from '../state/session-table';
import type { ZnodeStore } from '../state/znode-store';

/** The state in memory no longer matches its own checksums or links. It must not be served or stored. */
export class CorruptedStateError extends Error {}

/**
 * Recomputes the hashes of single items from their bytes, and compares them with the hashes that were cached when the items last changed.
 * The digest is built from the cached hashes, so it does not reveal a later change to the bytes.
 */
export class ItemVerifier {
  /** Describes the first corrupted item, or is null. It contains no path or data, because it is logged. */
  defect: string | null = null;
  /** The result of scanning the path of the last verified znode. */
  readonly scan = new PathScan();
  /** The sum of the hashes of the verified items, minus the expected sum. */
  private readonly sum = new DigestSum();
  private readonly hasher = new ItemHasher();

  constructor(private readonly store: ZnodeStore) {}

  /** Begins a visit to all items, whose hashes must add up to `sum`. */
  expectSum({ low, high }: DigestSum): void {
    this.sum.low = -low | 0;
    this.sum.high = -high | 0;
  }

  row(row: number): void {
    const { hasher, scan } = this;
    const { columns, arena, acls } = this.store;
    const words = columns.words(row);
    const base = columns.base(row);
    const pathRef = (words[base + Field.pathRef] ?? 0) >>> 0;
    const start = arena.offsetOf(pathRef);
    const isValid = scan.scan(arena.bytesOf(pathRef), start, start + (words[base + Field.pathLength] ?? 0), false);
    if (!isValid || scan.hash !== words[base + Field.pathHash] || scan.hashSecond !== words[base + Field.pathHashSecond]) {
      this.defect ??= `the path of the znode in row ${row} does not match its checksum`;
    }
    if (!this.store.isDataIntact(row)) {
      this.defect ??= `the data of the znode in row ${row} does not match its checksum`;
    }
    hasher.begin(ItemSeed.znode);
    hasher.words(words, base + HASHED_START, base + STRIDE);
    const acl = words[base + Field.acl] ?? 0;
    if (acl !== 0) hasher.word(acls.has(acl) ? acls.hash(acl) : 0);
    hasher.finish();
    if (!this.addIfEqual(words[base + Field.itemLow], words[base + Field.itemHigh])) {
      this.defect ??= `the metadata of the znode in row ${row} does not match its checksum`;
    }
  }

  acl(acl: number): void {
    const { acls } = this.store;
    if (acls.recomputeHash(acl) !== acls.hash(acl)) this.defect ??= `ACL ${acl} does not match its checksum`;
  }

  /** The fields of a session that has changed since the last digest have no cached hash yet, and are left to the digest. */
  session(session: Session): void {
    const { hasher } = this;
    session.hashInto(hasher);
    const isIntact =
      (session.dirty || this.addIfEqual(session.itemLow, session.itemHigh)) &&
      session.areCredentialsIntact(hasher) &&
      session.answers.verify(session.id, hasher, this.sum);
    if (!isIntact) this.defect ??= `session ${session.id} does not match its checksum`;
  }

  requestId(segment: RequestIdSegment, index: number): void {
    hashRecord(this.hasher, segment, index);
    if (!this.addIfEqual(segment.itemLow[index], segment.itemHigh[index])) {
      this.defect ??= `the request ID at position ${segment.firstPosition + index} does not match its checksum`;
    }
  }

  throwIfCorrupted(): void {
    if (this.defect !== null) throw new CorruptedStateError(this.defect);
  }

  /** Must be called after all items have been verified. */
  throwUnlessComplete(): void {
    if (this.sum.low !== 0 || this.sum.high !== 0) this.defect ??= 'the sum of the items does not match the digest';
    this.throwIfCorrupted();
  }

  private addIfEqual(low: number | undefined, high: number | undefined): boolean {
    const { hasher } = this;
    this.sum.add(hasher.low, hasher.high);
    return hasher.low === low && hasher.high === high;
  }
}
