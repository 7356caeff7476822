import { DeleteObjectCommand, ListObjectVersionsCommand, type ListObjectVersionsRequest, type S3Client } from '@aws-sdk/client-s3';
import { messageOf } from './object-storage';
import type { WriterOptions } from './writer-options';

/** Bounds the work for one key. A sweep deletes any further versions. */
const VERSIONS_PER_KEY = 100;
const SWEEP_INTERVAL_MS_MAX = 6 * 3_600_000;
/** After a refusal, it is not reported again, and overwritten versions are left alone, for this long. */
const QUIET_MS = 3_600_000;

const LOCKED = 'Grove deletes it after its lock has expired';
const DENIED =
  'unless Object Lock protects it, grant s3:ListBucketVersions and s3:DeleteObjectVersion, or add a lifecycle rule that expires noncurrent versions';
const UNSUPPORTED = 'this server does not name versions as S3 does; add a lifecycle rule that expires noncurrent versions';

/** A version of an object, or a delete marker. */
interface Version {
  readonly key: string;
  readonly id: string | undefined;
  readonly timeMs: number;
  readonly isCurrent: boolean;
  readonly isMarker: boolean;
}

interface Page {
  readonly versions: readonly Version[];
  readonly next: Pick<ListObjectVersionsRequest, 'KeyMarker' | 'VersionIdMarker'> | null;
}

const statusOf = (error: unknown): number | undefined => (error as { $metadata?: { httpStatusCode?: number } }).$metadata?.httpStatusCode;

/**
 * Frees what a versioned bucket keeps of deleted and overwritten objects. It never deletes a current version. No method rejects: a refusal
 * is a warning, because the object is already gone for readers. See "Versioned buckets" in DESIGN.md.
 */
export class VersionCleaner {
  private overwritesDueMs = -Infinity;
  private sweepDueMs = -Infinity;
  /** By remedy. */
  private readonly warningsDueMs = new Map<string, number>();

  constructor(
    private readonly client: S3Client,
    private readonly bucket: string,
    private readonly writer: Pick<WriterOptions, 'retentionMs' | 'warn'>,
  ) {}

  /** Called after a deletion has left a delete marker. `timeline` is the prefix to sweep. */
  async onDeleted(key: string, timeline: string): Promise<void> {
    await this.clean(key, timeline).catch((error: unknown) => this.report(key, error));
  }

  /** Called after a key was overwritten. `hasVersionId` is true if the server has named the new version. */
  async onOverwritten(key: string, timeline: string, hasVersionId: boolean): Promise<void> {
    if (performance.now() < this.overwritesDueMs) return;
    this.overwritesDueMs = performance.now() + QUIET_MS;
    try {
      if (hasVersionId) {
        await this.clean(key, timeline);
        this.overwritesDueMs = -Infinity;
      } else if ((await this.page({ Prefix: key, MaxKeys: 2 })).versions.some(({ isCurrent }) => !isCurrent)) this.warn(key, UNSUPPORTED);
    } catch (error) {
      if (hasVersionId) this.report(key, error);
    }
  }

  private async clean(key: string, timeline: string): Promise<void> {
    const page = await this.page({ Prefix: key, MaxKeys: VERSIONS_PER_KEY });
    const versions = page.versions.filter((version) => version.key === key);
    // The key was written just now, so its newest version has the server's time.
    this.sweepIfDue(timeline, Math.max(...versions.map(({ timeMs }) => timeMs)));
    for (const version of versions) if (!version.isCurrent) await this.delete(version);
    // Deleting the marker any earlier would bring the object back.
    if (page.next === null) for (const version of versions) if (version.isCurrent && version.isMarker) await this.delete(version);
  }

  private sweepIfDue(timeline: string, serverMs: number): void {
    const { retentionMs } = this.writer;
    if (performance.now() < this.sweepDueMs) return;
    this.sweepDueMs = Infinity;
    void this.sweep(timeline, serverMs - retentionMs)
      .catch((error: unknown) => this.report(timeline, error))
      .finally(() => (this.sweepDueMs = performance.now() + Math.min(SWEEP_INTERVAL_MS_MAX, retentionMs / 4)));
  }

  /** Deletes objects that were deleted before a time, and overwritten versions that were written before it. */
  private async sweep(Prefix: string, beforeMs: number): Promise<void> {
    /** The current delete markers. Only that of the last key outlives a page. */
    const markers = new Map<string, Version>();
    const kept = new Set<string>();
    for (let page: Page | null = await this.page({ Prefix }); page !== null;) {
      const { versions, next }: Page = page;
      // Request the next page first, because its position is a version in this page.
      page = next === null ? null : await this.page({ Prefix, ...next });
      for (const version of versions) if (version.isCurrent && version.isMarker) markers.set(version.key, version);
      let isRefused = false;
      // Locks expire in this order, so one refusal ends the page.
      for (const version of versions.filter(({ isCurrent }) => !isCurrent).sort((one, other) => one.timeMs - other.timeMs)) {
        const isDue = (markers.get(version.key) ?? version).timeMs < beforeMs;
        if (isDue) isRefused ||= !(await this.tryDelete(version));
        if (!isDue || isRefused) kept.add(version.key);
      }
      const continued = page?.versions.map(({ key }) => key) ?? [];
      for (const [key, marker] of markers) {
        if (continued.includes(key)) continue;
        if (!kept.has(key) && marker.timeMs < beforeMs) await this.delete(marker);
        markers.delete(key);
      }
      for (const key of kept) if (!markers.has(key)) kept.delete(key);
    }
  }

  private async page(request: Omit<ListObjectVersionsRequest, 'Bucket'>): Promise<Page> {
    const listed = await this.client.send(new ListObjectVersionsCommand({ Bucket: this.bucket, ...request }));
    const { Versions = [], DeleteMarkers = [], IsTruncated, NextKeyMarker: KeyMarker, NextVersionIdMarker: VersionIdMarker } = listed;
    const versions = [...Versions, ...DeleteMarkers].map(({ Key = '', VersionId, LastModified, IsLatest }, n) => ({
      key: Key,
      id: VersionId,
      timeMs: LastModified?.getTime() ?? NaN,
      isCurrent: IsLatest !== false,
      isMarker: n >= Versions.length,
    }));
    if (IsTruncated === true && KeyMarker === undefined && request.MaxKeys === undefined) throw new Error('the listing is incomplete');
    return { versions, next: IsTruncated === true ? { KeyMarker, VersionIdMarker } : null };
  }

  private async delete({ key, id = '' }: Version): Promise<void> {
    // Without an ID, the request would delete the current version.
    if (id === '') throw new Error('the server lists a version without an ID');
    await this.client.send(new DeleteObjectCommand({ Bucket: this.bucket, Key: key, VersionId: id })).catch((error: unknown) => {
      if (statusOf(error) !== 404) throw error;
    });
  }

  private async tryDelete(version: Version): Promise<boolean> {
    try {
      await this.delete(version);
      return true;
    } catch (error) {
      this.report(version.key, error);
      return false;
    }
  }

  private report(key: string, error: unknown): void {
    // R2 names versions, but keeps none and cannot list them.
    if (statusOf(error) === 501) return;
    const cause = messageOf(error).replace(/\.$/, '');
    if (/object lock|WORM/i.test(cause)) this.warn(key, LOCKED, cause);
    else this.warn(key, statusOf(error) === 403 ? DENIED : 'Grove tries again later', cause);
  }

  private warn(key: string, remedy: string, cause?: string): void {
    if (performance.now() < (this.warningsDueMs.get(remedy) ?? 0)) return;
    this.warningsDueMs.set(remedy, performance.now() + QUIET_MS);
    const reason = cause === undefined ? remedy : `${cause}; ${remedy}`;
    this.writer.warn('the bucket still holds deleted data of the continuous backup', { url: `s3://${this.bucket}/${key}`, reason });
  }
}
