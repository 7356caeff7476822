import { setMaxListeners } from 'node:events';
import { Readable } from 'node:stream';
import {
  DeleteObjectCommand,
  GetObjectCommand,
  PutObjectCommand,
  paginateListObjectsV2,
  type GetObjectCommandOutput,
  type S3Client,
} from '@aws-sdk/client-s3';
import { Upload } from '@aws-sdk/lib-storage';
import { GuardedStorage } from './guarded-storage';
import type { S3Options } from './location';
import { MissingObjectError, type ObjectBody, type ObjectStorage } from './object-storage';
import { createClient, isDirectoryBucket } from './s3-client';
import { Attempts, S3Retries } from './s3-retries';
import { VersionCleaner } from './s3-versions';
import { WritePacer } from './write-pacer';
import type { WriterOptions } from './writer-options';

/** Guards a storage that lists in no particular order and cannot start after a name. The time limit applies to each page. */
class SortingStorage extends GuardedStorage {
  override async *list(directory: string, after = ''): AsyncGenerator<string> {
    const names = new Set<string>();
    // Copy each name, because a substring keeps its whole page in memory.
    for await (const name of super.list(directory)) if (name > after) names.add(Buffer.from(name).toString());
    yield* [...names].sort();
  }
}

/** S3 allows 10,000 parts, so a compressed snapshot may have 78 GiB. */
const PART_BYTES = 8 * 1024 * 1024;
const CONCURRENT_PARTS = 2;
/** An object up to this size is read completely before it is yielded. A head may change between two attempts, so it cannot be resumed. */
const SMALL_OBJECT_BYTES = 1024 * 1024;
const READER_RETRY_MS = 30_000;
/** A shipper reports a failure soon, and then tries again itself. */
const WRITER_RETRY_MS = 3_000;

interface BucketPrefix {
  readonly bucket: string;
  readonly prefix: string;
}

export function openS3Storage(location: BucketPrefix, options: S3Options, writer: WriterOptions | null, stallMs: number): ObjectStorage {
  const storage = new S3Storage(location, options, writer);
  const Guard = isDirectoryBucket(location.bucket) ? SortingStorage : GuardedStorage;
  return new Guard(storage, stallMs, { bucket: location.bucket, endpoint: options.endpoint });
}

/** Stores objects under a prefix of a bucket. Credentials come from the SDK's standard sources. */
class S3Storage implements ObjectStorage {
  private readonly bucket: string;
  private readonly prefix: string;
  private readonly closing = new AbortController();
  private readonly pacer = new WritePacer();
  private readonly retries: S3Retries;
  private readonly client: S3Client;
  private readonly versions: VersionCleaner | null;

  constructor({ bucket, prefix }: BucketPrefix, options: S3Options, writer: WriterOptions | null) {
    this.bucket = bucket;
    this.prefix = prefix === '' ? '' : `${prefix}/`;
    // Every request that waits for a retry is a listener.
    setMaxListeners(Infinity, this.closing.signal);
    this.retries = new S3Retries(writer === null ? READER_RETRY_MS : WRITER_RETRY_MS, this.closing.signal);
    this.client = createClient(bucket, options, this.retries);
    // Closing breaks the requests of a cleanup in progress, which says nothing about the bucket.
    const warn: WriterOptions['warn'] = (message, fields) => {
      if (!this.closing.signal.aborted) writer?.warn(message, fields);
    };
    this.versions = writer === null || isDirectoryBucket(bucket) ? null : new VersionCleaner(this.client, bucket, { ...writer, warn });
  }

  urlOf(key: string): string {
    return `s3://${this.bucket}/${this.prefix}${key}`;
  }

  async *list(directory: string, after = ''): AsyncGenerator<string> {
    const Prefix = this.prefix + directory;
    const request = { Bucket: this.bucket, Prefix, Delimiter: '/', ...(after !== '' && { StartAfter: Prefix + after }) };
    for await (const { Contents = [], CommonPrefixes = [] } of paginateListObjectsV2({ client: this.client }, request)) {
      const keys = [...Contents.map(({ Key }) => Key), ...CommonPrefixes.map((each) => each.Prefix?.slice(0, -1))];
      const names = keys.map((key = '') => key.slice(Prefix.length));
      yield* names.filter((name) => name > after).sort();
    }
  }

  async put(key: string, body: ObjectBody): Promise<void> {
    const { client, pacer } = this;
    const address = this.address(key);
    const isOverwrite = pacer.hasWritten(key);
    const { VersionId = 'null' } = await pacer.pace<{ readonly VersionId?: string | undefined }>(key, () => {
      if (body instanceof Uint8Array) return client.send(new PutObjectCommand({ ...address, Body: body }));
      const params = { ...address, Body: Readable.from(body, { objectMode: false }) };
      return new Upload({ client, params, partSize: PART_BYTES, queueSize: CONCURRENT_PARTS }).done();
    });
    // Do not wait, because the age of the backup depends on this call.
    if (isOverwrite) void this.versions?.onOverwritten(address.Key, this.timelineOf(key), VersionId !== 'null');
  }

  /** The SDK retries a request only until the response starts. If its body fails, this resumes at the same offset. */
  async *get(key: string): AsyncGenerator<Uint8Array> {
    let first: GetObjectCommandOutput | null = null;
    let attempts: Attempts | null = null;
    for (let offset = 0; ;) {
      const response: GetObjectCommandOutput = await this.download(key, offset, first?.ETag);
      if (first === null || offset === 0) first = response;
      const body = response.Body as AsyncIterable<Uint8Array>;
      const size: number = first.ContentLength ?? Infinity;
      try {
        for await (const piece of size <= SMALL_OBJECT_BYTES ? await Array.fromAsync(body) : body) {
          offset += piece.length;
          attempts = null;
          yield piece;
        }
        return;
      } catch (error) {
        if (offset === size) return;
        if (!(await this.retries.backOff((attempts ??= new Attempts())))) throw error;
      }
    }
  }

  async delete(key: string): Promise<void> {
    const address = this.address(key);
    const { DeleteMarker } = await this.client.send(new DeleteObjectCommand(address));
    if (DeleteMarker === true) await this.versions?.onDeleted(address.Key, this.timelineOf(key));
  }

  close(): void {
    this.closing.abort();
    this.client.destroy();
  }

  private async download(key: string, offset: number, etag: string | undefined): Promise<GetObjectCommandOutput> {
    const request = { ...this.address(key), ...(offset > 0 && { Range: `bytes=${offset}-`, IfMatch: etag }) };
    const response = await this.client.send(new GetObjectCommand(request)).catch((error: unknown) => {
      if ((error as Error).name === 'PreconditionFailed') throw new Error('the object was replaced during the download; try again');
      throw (error as Error).name === 'NoSuchKey' ? new MissingObjectError(this.urlOf(key)) : error;
    });
    if (offset === 0 || response.ContentRange?.startsWith(`bytes ${offset}-`) === true) return response;
    (response.Body as Readable).destroy();
    throw new Error('the download was interrupted, and the server cannot resume it; try again');
  }

  /** Returns the full prefix of the top-level directory that contains a key. */
  private timelineOf(key: string): string {
    return this.prefix + key.replace(/\/.*/, '/');
  }

  private address(key: string): { readonly Bucket: string; readonly Key: string } {
    return { Bucket: this.bucket, Key: this.prefix + key };
  }
}
