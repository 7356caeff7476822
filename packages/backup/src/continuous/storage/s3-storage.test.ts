import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, request as forward } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import { FakeS3 } from './fake-s3.testkit';
import type { ObjectStorage } from './object-storage';
import { openS3Storage } from './s3-storage';

const DAY_MS = 86_400_000;
const DATA = Buffer.from('data');
const ORIGINAL_ENVIRONMENT = process.env;

jest.setTimeout(60_000);

let s3: FakeS3;
let warnings: string[];
const cleanups: (() => void)[] = [];

beforeEach(async () => {
  process.env = {
    AWS_ACCESS_KEY_ID: 'key',
    AWS_SECRET_ACCESS_KEY: 'secret',
    AWS_CONFIG_FILE: '/dev/null',
    AWS_SHARED_CREDENTIALS_FILE: '/dev/null',
    AWS_EC2_METADATA_DISABLED: 'true',
  };
  s3 = await FakeS3.start();
  warnings = [];
});

afterEach(() => {
  for (const cleanup of cleanups.splice(0)) cleanup();
  s3.close();
  process.env = ORIGINAL_ENVIRONMENT;
});

function open(role: 'reader' | 'writer', { bucket = 'backups', endpoint = s3.endpoint } = {}): ObjectStorage {
  const warn = (_message: string, { url = '', reason = '' }: Readonly<Record<string, string>>): void =>
    void warnings.push(`${url}: ${reason}`);
  const writer = role === 'writer' ? { dataDir: '', retentionMs: 7 * DAY_MS, warn } : null;
  const storage = openS3Storage({ bucket, prefix: 'p' }, { endpoint, region: '' }, writer, 60_000);
  cleanups.push(() => storage.close());
  return storage;
}

const read = async (storage: ObjectStorage, key: string): Promise<Buffer> => Buffer.concat(await Array.fromAsync(storage.get(key)));
const storedKeys = (): string[] => s3.stored.map(({ key, body }) => (body === null ? `${key} (marker)` : key)).sort();

async function until(isDone: () => boolean): Promise<void> {
  while (!isDone()) await pause(5);
}

test('an endpoint that contains the bucket, or has the wrong scheme, is named as the mistake', async () => {
  const list = (endpoint: string): Promise<string[]> => Array.fromAsync(open('writer', { endpoint }).list(''));
  await expect(list(`${s3.endpoint}/backups`)).rejects.toThrow(`the S3 endpoint contains the bucket; use ${s3.endpoint}`);
  await expect(list(s3.endpoint.replace('http', 'https'))).rejects.toThrow('the server does not use TLS; use http://');
});

describe('a versioned bucket', () => {
  beforeEach(() => (s3.isVersioned = true));

  test('keeps nothing of a deleted object, and only the last version of an overwritten one', async () => {
    const storage = open('writer');
    for (const key of ['p/t/a', 'p/t/a', 'p/t/a.age']) s3.add(key, DATA);
    await storage.delete('t/a');
    expect(storedKeys()).toEqual(['p/t/a.age']);
    await storage.put('t/head', Buffer.from('old'));
    await storage.put('t/head', DATA);
    await until(() => s3.stored.length === 2);
    expect(await read(storage, 't/head')).toEqual(DATA);
    expect(warnings).toEqual([]);
  });

  test('without permissions for versions, writes and deletions succeed, and one warning names the permissions', async () => {
    s3.deniesVersions = true;
    const storage = open('writer');
    for (const key of ['t/a', 't/b']) await storage.put(key, DATA).then(() => storage.delete(key));
    expect(await Array.fromAsync(storage.list('t/'))).toEqual([]);
    expect(warnings).toEqual([expect.stringMatching(/^s3:\/\/backups\/p\/t\/a: .*s3:ListBucketVersions and s3:DeleteObjectVersion/)]);
  });

  test('with Object Lock, stores single and multipart objects, and reports a deletion that the lock refuses', async () => {
    s3.lockMs = DAY_MS;
    const storage = open('writer');
    const large = randomBytes(8 * 1024 * 1024 + 1);
    await storage.put('t/small', DATA);
    await storage.put('t/streamed', Readable.from([DATA]));
    await storage.put('t/large', Readable.from([large]));
    expect((await read(storage, 't/large')).equals(large)).toBe(true);
    await storage.delete('t/small');
    expect(await Array.fromAsync(storage.list('t/'))).toEqual(['large', 'streamed']);
    expect(warnings).toEqual([expect.stringMatching(/t\/small: .*protected by object lock; Grove deletes it after its lock has expired/)]);
  });

  test.each([2, 3, 1_000])(
    'with %d versions per page, a sweep deletes only what was deleted more than the retention ago',
    async (pageSize) => {
      s3.pageSize = pageSize;
      s3.lockMs = 10 * DAY_MS;
      for (const key of ['p/t/expired', 'p/t/expired', 'p/t/expired', 'p/t/head', 'p/t/live', 'p/t/mistake', 'p/other/a'])
        s3.add(key, DATA);
      s3.nowMs += 5 * DAY_MS;
      for (const key of ['p/t/locked', 'p/t/head']) s3.add(key, DATA);
      for (const key of ['p/t/expired', 'p/t/locked', 'p/other/a']) s3.add(key, null);
      s3.nowMs += 8 * DAY_MS;
      s3.add('p/t/mistake', null);
      // The sweep reaches this marker last.
      s3.stored.push({ key: 'p/t/z', id: -1, body: null, timeMs: 0 });
      await open('writer').delete('t/a');
      await until(() => !storedKeys().includes('p/t/z (marker)'));
      const hidden = ['p/other/a', 'p/t/locked', 'p/t/mistake'].flatMap((key) => [key, `${key} (marker)`]);
      expect(storedKeys()).toEqual([...hidden, 'p/t/head', 'p/t/live'].sort());
    },
  );

  test('on Google Cloud Storage, a warning asks for a lifecycle rule', async () => {
    s3.provider = 'gcs';
    const storage = open('writer');
    await storage.put('t/head', DATA);
    await storage.put('t/head', DATA);
    await until(() => warnings.length > 0);
    expect(warnings).toEqual([expect.stringContaining('add a lifecycle rule')]);
  });
});

describe('a limit of one write per second per key', () => {
  beforeEach(() => (s3.provider = 'r2'));

  test('is never exceeded by one writer', async () => {
    const storage = open('writer');
    await Promise.all([storage.put('t/head', Buffer.from('old')), storage.put('t/head', DATA)]);
    await until(() => s3.statuses.includes(501));
    expect(await read(storage, 't/head')).toEqual(DATA);
    expect(s3.statuses).not.toContain(429);
    expect(warnings).toEqual([]);
  });

  test('is survived if another process has just written the key', async () => {
    await open('writer').put('t/head', Buffer.from('old'));
    await open('writer').put('t/head', DATA);
    expect(s3.stored).toMatchObject([{ body: DATA }]);
  });
});

test.each([
  ['s3', 'backups'],
  ['express', 'backups--use1-az4--x-s3'],
] as const)('a listing is sorted across pages, and starts after a name (%s)', async (provider, bucket) => {
  s3.provider = provider;
  s3.pageSize = 2;
  const storage = open('writer', { bucket });
  for (const name of ['2', '5', '1', '4/a', '4/b', '3']) await storage.put(`t/${name}`, DATA);
  expect(await Array.fromAsync(storage.list('t/'))).toEqual(['1', '2', '3', '4', '5']);
  expect(await Array.fromAsync(storage.list('t/', '2'))).toEqual(['3', '4', '5']);
});

describe('a reader', () => {
  const large = randomBytes(2 * 1024 * 1024);

  test('lists through resets and repeated 503', async () => {
    s3.add('p/a', DATA);
    s3.faults.push('reset', 'unavailable', 'unavailable', 'reset in body');
    expect(await Array.fromAsync(open('reader').list(''))).toEqual(['a']);
  });

  test('resumes a download that is interrupted repeatedly', async () => {
    s3.add('p/a', large);
    s3.faults.push('reset in body', 'unavailable', 'reset in body', 'reset');
    expect((await read(open('reader'), 'a')).equals(large)).toBe(true);
    expect(s3.statuses).toContain(206);
  });

  test('never joins parts of two versions', async () => {
    s3.onFault = () => s3.add('p/a', Buffer.from('replaced'));
    s3.add('p/a', DATA);
    s3.faults.push('reset in body');
    expect(String(await read(open('reader'), 'a'))).toBe('replaced');
    s3.add('p/a', large);
    s3.faults.push('reset in body');
    await expect(read(open('reader'), 'a')).rejects.toThrow('the object was replaced during the download');
  });

  test('does not retry a missing object, and stops retrying when it is closed', async () => {
    const storage = open('reader');
    await expect(read(storage, 'a')).rejects.toThrow('s3://backups/p/a is missing');
    expect(s3.statuses).toEqual([404]);
    s3.faults.push(...Array<'unavailable'>(100).fill('unavailable'));
    const listing = Array.fromAsync(storage.list(''));
    await until(() => s3.statuses.includes(503));
    storage.close();
    const sent = s3.statuses.length;
    // The response may still be in transit when the connection closes.
    await expect(listing).rejects.toThrow(/^cannot list s3:\/\/backups\/p\/: .*(HTTP status 503|socket hang up|ECONNRESET|aborted)/);
    expect(s3.statuses.length).toBeLessThanOrEqual(sent + 1);
  });
});

describe('credentials', () => {
  function useFile(): string {
    const directory = mkdtempSync(join(tmpdir(), 'grove-credentials-'));
    cleanups.push(() => rmSync(directory, { recursive: true }));
    const file = join(directory, 'credentials');
    Object.assign(process.env, { AWS_ACCESS_KEY_ID: '', AWS_SECRET_ACCESS_KEY: '', AWS_SHARED_CREDENTIALS_FILE: `"${file}"\n` });
    return file;
  }
  const profile = (key: string): string => `\ufeff[default]\r\naws_access_key_id = "${key}"\r\naws_secret_access_key = secret \r\n`;

  test('are read again after their file is rotated', async () => {
    const file = useFile();
    const storage = open('writer');
    for (const key of ['first', 'other']) {
      s3.accessKey = key;
      writeFileSync(file, profile(key));
      await storage.put(key, DATA);
    }
    expect(s3.statuses).toEqual([200, 200]);
  });

  test('in UTF-16 are refused, with the name of their file', async () => {
    const file = useFile();
    writeFileSync(file, profile('key'), 'utf16le');
    await expect(open('writer').put('a', DATA)).rejects.toThrow(`${file} is not in UTF-8`);
  });

  test.each(['key\n', ' key\r\n', '\ufeffkey', '"key"', "'key' "])('%j is cleaned', async (text) => {
    Object.assign(process.env, { AWS_ACCESS_KEY_ID: text, AWS_SESSION_TOKEN: text });
    await open('writer').put('a', DATA);
    expect(storedKeys()).toEqual(['p/a']);
  });

  test('the variables that only the SDK reads are cleaned', () => {
    Object.assign(process.env, { AWS_ROLE_SESSION_NAME: '"grove"\r\n', AWS_ROLE_ARN: '""' });
    open('reader');
    expect([process.env['AWS_ROLE_SESSION_NAME'], process.env['AWS_ROLE_ARN']]).toEqual(['grove', undefined]);
  });

  test('a blank secret key is named', async () => {
    process.env['AWS_SECRET_ACCESS_KEY'] = '""\n';
    await expect(open('writer').put('a', DATA)).rejects.toThrow(/AWS_SECRET_ACCESS_KEY .* is blank/);
  });

  test.each(['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY', 'AWS_SESSION_TOKEN'])('a line break inside %s is named', async (name) => {
    process.env[name] = 'one\ntwo';
    await expect(open('writer').put('a', DATA)).rejects.toThrow(new RegExp(`: ${name} .* contains a line break(?!.*two)`));
  });
});

describe('a proxy', () => {
  /** Starts a proxy that requires a login, forwards only to the fake, and refuses tunnels. Returns its address and its requests. */
  async function startProxy(failure = 407): Promise<{ readonly address: string; readonly requests: string[] }> {
    const requests: string[] = [];
    const server = createServer((request, response) => {
      const { method = '', url = '', headers } = request;
      requests.push(`${method} ${url.replace(/\?.*/, '')}`);
      if (headers['proxy-authorization'] !== `Basic ${btoa('ann:a@b')}` || !url.startsWith(s3.endpoint)) response.writeHead(failure).end();
      else request.pipe(forward(url, { method, headers }, (reply) => reply.pipe(response.writeHead(reply.statusCode ?? 0, reply.headers))));
    }).on('connect', ({ url = '' }, socket) => {
      requests.push(`CONNECT ${url}`);
      socket.end('HTTP/1.1 403 Forbidden\r\n\r\n');
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    cleanups.push(() => server.close().closeAllConnections());
    return { address: `127.0.0.1:${(server.address() as AddressInfo).port}`, requests };
  }

  test('in HTTP_PROXY is used, except for a host in NO_PROXY', async () => {
    const { address, requests } = await startProxy();
    const storage = open('writer');
    process.env['HTTP_PROXY'] = `http://${address}`;
    await expect(storage.put('a', DATA)).rejects.toThrow(`HTTP status 407 (through the proxy ${address}`);
    process.env['HTTP_PROXY'] = `http://ann:a%40b@${address}`;
    await storage.put('b', DATA);
    process.env['NO_PROXY'] = '127.0.0.0/8';
    expect(await read(storage, 'b')).toEqual(DATA);
    expect(requests).toEqual(['a', 'b'].map((name) => `PUT ${s3.endpoint}/backups/p/${name}`));
  });

  test('that cannot reach the server is not bypassed, and the error names NO_PROXY', async () => {
    const { address, requests } = await startProxy(502);
    process.env['HTTP_PROXY'] = `http://${address}`;
    const storage = open('writer');
    await expect(storage.put('a', DATA)).rejects.toThrow(/502 .* NO_PROXY/);
    expect(requests).not.toEqual([]);
  });

  test('in HTTPS_PROXY is asked for a tunnel, and its refusal is reported', async () => {
    const { address, requests } = await startProxy();
    process.env['HTTPS_PROXY'] = address;
    const storage = open('reader', { endpoint: s3.endpoint.replace('http', 'https') });
    await expect(read(storage, 'a')).rejects.toThrow(
      `HTTP status 403 (through the proxy ${address}; to bypass it, add 127.0.0.1 to NO_PROXY)`,
    );
    expect(requests).toEqual([`CONNECT ${new URL(s3.endpoint).host}`]);
  });
});
