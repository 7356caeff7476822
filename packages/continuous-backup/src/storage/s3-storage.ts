import { Readable } from 'node:stream';
import { DeleteObjectCommand, GetObjectCommand, PutObjectCommand, S3Client, paginateListObjectsV2 } from '@aws-sdk/client-s3';
import { Upload } from '@aws-sdk/lib-storage';
import type { S3Options } from './location';
import { MissingObjectError } from './object-storage';
import type { ObjectBody, ObjectStorage } from './object-storage';

/** S3 allows 10,000 parts, so a compressed snapshot may have 78 GiB. */
const PART_BYTES = 8 * 1024 * 1024;
const CONCURRENT_PARTS = 2;

/** Stores objects under a prefix of a bucket. Credentials come from the SDK's standard sources. */
export class S3Storage implements ObjectStorage {
  private readonly client: S3Client;
  private readonly prefix: string;

  constructor(
    private readonly bucket: string,
    prefix: string,
    { endpoint, region }: S3Options,
  ) {
    // The SDK's version is fixed, so its notice about the Node.js versions of future releases does not concern users.
    process.env['AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED'] = 'true';
    this.prefix = prefix === '' ? '' : `${prefix}/`;
    this.client = new S3Client({
      region: region === '' ? 'us-east-1' : region,
      ...(endpoint === null ? { followRegionRedirects: true } : { endpoint, forcePathStyle: true }),
      // Many S3-compatible servers reject the SDK's newer checksum headers. Every object carries its own checksums.
      requestChecksumCalculation: 'WHEN_REQUIRED',
      responseChecksumValidation: 'WHEN_REQUIRED',
      requestHandler: { connectionTimeout: 5_000, socketTimeout: 15_000 },
    });
  }

  urlOf(key: string): string {
    return `s3://${this.bucket}/${this.prefix}${key}`;
  }

  async *list(directory: string, after = ''): AsyncGenerator<string> {
    const Prefix = this.prefix + directory;
    const request = { Bucket: this.bucket, Prefix, Delimiter: '/', ...(after !== '' && { StartAfter: Prefix + after }) };
    for await (const { Contents = [], CommonPrefixes = [] } of paginateListObjectsV2({ client: this.client }, request)) {
      const keys = [...Contents.map(({ Key }) => Key), ...CommonPrefixes.map((each) => each.Prefix?.slice(0, -1))];
      yield* keys.map((key = '') => key.slice(Prefix.length)).sort();
    }
  }

  async put(key: string, body: ObjectBody): Promise<void> {
    if (body instanceof Uint8Array) {
      await this.client.send(new PutObjectCommand({ ...this.address(key), Body: body }));
      return;
    }
    const params = { ...this.address(key), Body: Readable.from(body, { objectMode: false }) };
    await new Upload({ client: this.client, params, partSize: PART_BYTES, queueSize: CONCURRENT_PARTS }).done();
  }

  async *get(key: string): AsyncGenerator<Uint8Array> {
    const { Body } = await this.client.send(new GetObjectCommand(this.address(key))).catch((error: unknown) => {
      throw (error as Error).name === 'NoSuchKey' ? new MissingObjectError(this.urlOf(key)) : error;
    });
    yield* Body as AsyncIterable<Uint8Array>;
  }

  async delete(key: string): Promise<void> {
    await this.client.send(new DeleteObjectCommand(this.address(key)));
  }

  close(): void {
    this.client.destroy();
  }

  private address(key: string): { readonly Bucket: string; readonly Key: string } {
    return { Bucket: this.bucket, Key: this.prefix + key };
  }
}
