import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type OutgoingHttpHeaders, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';

/** A delete marker has no body. */
interface Stored {
  readonly key: string;
  readonly id: number;
  readonly body: Buffer | null;
  readonly timeMs: number;
}

interface Reply {
  readonly status?: number;
  readonly headers?: OutgoingHttpHeaders;
  readonly body?: Buffer | string;
}

export type Fault = 'reset' | 'reset in body' | 'unavailable';

const md5 = (body: Buffer, encoding: 'hex' | 'base64'): string => createHash('md5').update(body).digest(encoding);
const xml = (fields: Readonly<Record<string, string | number | boolean>>): string =>
  Object.entries(fields)
    .map(([name, value]) => `<${name}>${String(value)}</${name}>`)
    .join('');
const failure = (status: number, Code: string, Message: string): Reply => ({ status, body: xml({ Error: xml({ Code, Message }) }) });

/** One bucket on loopback, with the documented restrictions of several providers. It checks the access key, but not the signature. */
export class FakeS3 {
  /** Newest first. */
  stored: Stored[] = [];
  /** Each request consumes one. */
  readonly faults: Fault[] = [];
  readonly statuses: number[] = [];
  onFault = (): void => undefined;
  accessKey = 'key';
  nowMs = Date.UTC(2026, 0);
  pageSize = 1_000;
  /** Amazon S3: versioning, the default retention of Object Lock, and a policy without permissions for versions. */
  isVersioned = false;
  lockMs = 0;
  deniesVersions = false;
  /** `r2` and `gcs` allow one write per second per key. R2 names versions but keeps none, and GCS does the opposite. */
  provider: 's3' | 'express' | 'r2' | 'gcs' = 's3';
  private lastId = 0;
  private readonly parts = new Map<string, Buffer>();
  private readonly writtenMs = new Map<string, number>();
  private readonly server = createServer((request, response) => void this.serve(request, response));

  static async start(): Promise<FakeS3> {
    const s3 = new FakeS3();
    await once(s3.server.listen(0, '127.0.0.1'), 'listening');
    return s3;
  }

  get endpoint(): string {
    return `http://127.0.0.1:${(this.server.address() as AddressInfo).port}`;
  }

  close(): void {
    this.server.close();
    this.server.closeAllConnections();
  }

  /** Adds a version, or a delete marker if `body` is null. */
  add(key: string, body: Buffer | null): number {
    if (!this.isVersioned) this.stored = this.stored.filter((other) => other.key !== key);
    if (this.isVersioned || body !== null) this.stored.unshift({ key, id: (this.lastId += 1), body, timeMs: this.nowMs });
    return this.lastId;
  }

  private current(key: string): Stored | undefined {
    return this.stored.find((each) => each.key === key);
  }

  private async serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const content = await buffer(request);
    const fault = this.faults.shift();
    if (fault === 'reset') return void request.socket.resetAndDestroy();
    const reply = fault === 'unavailable' ? { status: 503, body: '<html><h1>Unavailable</html>' } : this.reply(request, content);
    const { status = 200, headers, body = '' } = reply;
    this.statuses.push(status);
    response.writeHead(status, { ...headers, 'content-length': body.length });
    if (fault !== 'reset in body') return void response.end(body);
    this.onFault();
    response.write(Buffer.from(body).subarray(0, body.length / 2), () => request.socket.destroy());
  }

  private reply({ method, url = '', headers }: IncomingMessage, body: Buffer): Reply {
    const { pathname, searchParams: query } = new URL(url, this.endpoint);
    const key = decodeURIComponent(pathname.replace(/^\/[^/]*\/*/, ''));
    if (headers.authorization?.includes(`Credential=${this.accessKey}/`) !== true) return failure(403, 'InvalidAccessKeyId', 'Unknown key');
    if (query.has('session')) {
      const session = { AccessKeyId: this.accessKey, SecretAccessKey: 's', SessionToken: 't', Expiration: '2999-01-01T00:00:00Z' };
      return { body: xml({ CreateSessionResult: xml({ Credentials: xml(session) }) }) };
    }
    if (query.has('versions') || query.has('versionId')) {
      if (this.provider === 'r2' || this.provider === 'express') return failure(501, 'NotImplemented', 'Not implemented');
      if (this.deniesVersions) return failure(403, 'AccessDenied', 'Access Denied');
      return method === 'GET' ? this.listVersions(query) : this.deleteVersion(Number(query.get('versionId')));
    }
    if (method === 'GET') return key === '' ? this.list(query) : this.read(key, headers.range, headers['if-match']);
    if (method === 'DELETE') {
      this.add(key, null);
      return { status: 204, headers: this.isVersioned && this.provider === 's3' ? { 'x-amz-delete-marker': 'true' } : {} };
    }
    if (query.has('uploads')) return { body: xml({ InitiateMultipartUploadResult: xml({ UploadId: 'upload' }) }) };
    if (method === 'POST') {
      const parts = [...body.toString().matchAll(/<PartNumber>(\d+)/g)].flatMap(([, n = '']) => this.parts.get(n) ?? []);
      return { ...this.write(key, Buffer.concat(parts)), body: xml({ CompleteMultipartUploadResult: xml({ Key: key }) }) };
    }
    const digest = headers['content-md5'];
    if (digest === undefined && this.lockMs > 0) return failure(400, 'InvalidRequest', 'Object Lock requires Content-MD5');
    if (digest !== undefined && this.provider === 'express') return failure(501, 'NotImplemented', 'Content-MD5 is not supported');
    if (digest !== undefined && digest !== md5(body, 'base64')) return failure(400, 'BadDigest', 'Wrong Content-MD5');
    const part = query.get('partNumber');
    if (part === null) return this.write(key, body);
    this.parts.set(part, body);
    return { headers: { etag: part } };
  }

  private write(key: string, body: Buffer): Reply {
    const { provider } = this;
    if ((provider === 'r2' || provider === 'gcs') && performance.now() - (this.writtenMs.get(key) ?? -Infinity) < 1_000)
      return failure(429, provider === 'r2' ? 'TooManyRequests' : 'SlowDown', 'Reduce the rate of writes to this object');
    this.writtenMs.set(key, performance.now());
    const id = this.add(key, body);
    return { headers: provider === 'r2' || (provider === 's3' && this.isVersioned) ? { 'x-amz-version-id': id } : {} };
  }

  private read(key: string, range: string | undefined, expected: string | undefined): Reply {
    const body = this.current(key)?.body ?? null;
    if (body === null) return failure(404, 'NoSuchKey', 'No such key');
    const etag = `"${md5(body, 'hex')}"`;
    if (expected !== undefined && expected !== etag) return failure(412, 'PreconditionFailed', 'Precondition failed');
    if (range === undefined) return { headers: { etag }, body };
    const start = Number(/\d+/.exec(range)?.[0]);
    const headers = { etag, 'content-range': `bytes ${start}-${body.length - 1}/${body.length}` };
    return { status: 206, headers, body: body.subarray(start) };
  }

  private list(query: URLSearchParams): Reply {
    const prefix = query.get('prefix') ?? '';
    const after = query.get('start-after') ?? '';
    if (this.provider === 'express' && (after !== '' || !/(^|\/)$/.test(prefix))) return failure(501, 'NotImplemented', 'Not implemented');
    const keys = this.stored.filter((each) => each.body !== null && each === this.current(each.key)).map(({ key }) => key);
    const names = keys.filter((key) => key.startsWith(prefix) && key > after).map((key) => key.slice(prefix.length).replace(/\/.*/, '/'));
    const all = [...new Set(this.provider === 'express' ? names : names.sort())];
    const start = Number(query.get('continuation-token'));
    const end = start + this.pageSize;
    const entries = all
      .slice(start, end)
      .map((name) =>
        xml(name.endsWith('/') ? { CommonPrefixes: xml({ Prefix: prefix + name }) } : { Contents: xml({ Key: prefix + name }) }),
      );
    const pagination = end < all.length ? xml({ IsTruncated: true, NextContinuationToken: end }) : '';
    return { body: xml({ ListBucketResult: entries.join('') + pagination }) };
  }

  private listVersions(query: URLSearchParams): Reply {
    const all = this.stored.filter(({ key }) => key.startsWith(query.get('prefix') ?? '')).sort((a, b) => a.key.localeCompare(b.key));
    const start = all.findIndex(({ id }) => String(id) === query.get('version-id-marker')) + 1;
    if (query.has('version-id-marker') && start === 0) return failure(400, 'InvalidArgument', 'Invalid version ID');
    const page = all.slice(start, start + Math.min(this.pageSize, Number(query.get('max-keys') ?? Infinity)));
    const entries = page.map((each) => {
      const fields = { Key: each.key, IsLatest: each === this.current(each.key), LastModified: new Date(each.timeMs).toISOString() };
      return xml({ [each.body === null ? 'DeleteMarker' : 'Version']: xml({ ...fields, VersionId: each.id }) });
    });
    const last = page.at(-1);
    const pagination = last && last !== all.at(-1) ? xml({ IsTruncated: true, NextKeyMarker: last.key, NextVersionIdMarker: last.id }) : '';
    return { body: xml({ ListVersionsResult: entries.join('') + pagination }) };
  }

  private deleteVersion(versionId: number): Reply {
    if (this.stored.some(({ id, body, timeMs }) => id === versionId && body !== null && this.nowMs < timeMs + this.lockMs))
      return failure(403, 'AccessDenied', 'Access Denied because object protected by object lock.');
    this.stored = this.stored.filter(({ id }) => id !== versionId);
    return { status: 204 };
  }
}
