import { execFile, spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { createFileRegistry, fromBinary, type DescService, type FileRegistry } from '@bufbuild/protobuf';
import { FileDescriptorSetSchema } from '@bufbuild/protobuf/wkt';
import { Code, ConnectError, createClient } from '@connectrpc/connect';
import { createConnectTransport, createGrpcWebTransport } from '@connectrpc/connect-node';
import { TestAuthority } from '@grove/replica/testing/certificates.testkit';
import type { GroveCluster } from '../../cluster/grove-cluster';
import { repositoryRoot } from '../../cluster/repository';
import { until } from '../../cluster/until';
import { shareCluster, withCluster } from '../../cluster/with-cluster';
import { readExamples } from '../../docs/examples';

const withReplica = shareCluster({ name: 'json-calls', replicas: 1 });

const run = promisify(execFile);
const hasCurl = spawnSync('curl', ['--version']).status === 0;
const testWithCurl = hasCurl ? test : test.skip;
const needs = hasCurl ? '' : ' (needs curl)';
const examples = readExamples('docs/guides/http.md');

function exampleUnder(heading: string): string {
  const example = examples.find((each) => each.heading === heading);
  if (example === undefined) throw new Error(`the HTTP guide has no example under "${heading}"`);
  return example.code;
}

testWithCurl(
  `the HTTP guide's curl examples write, read and watch a znode${needs}`,
  async () => {
    await withReplica(async (cluster) => {
      const here = (code: string): string => code.replaceAll('127.0.0.1:7411', cluster.endpoint(1));
      const watch = spawn('bash', ['-c', `exec ${here(exampleUnder('Watch for changes'))}`], { stdio: ['ignore', 'pipe', 'ignore'] });
      try {
        let lines = '';
        watch.stdout.on('data', (bytes: Buffer) => (lines += bytes.toString()));
        await until('the watch is live', 10_000, () => lines.includes('\n'));

        const { stdout } = await run('bash', ['-c', here(exampleUnder('JSON calls'))]);
        const responses = stdout.trimEnd().split('\n');
        expect(responses).toHaveLength(4);
        expect(JSON.parse(responses[1] ?? '')).toMatchObject({
          data: Buffer.from('one').toString('base64'),
          stat: { version: 0, dataLength: 3 },
        });
        await until('all events are received', 10_000, () => lines.includes('NODE_DELETED'));
        const events = lines
          .trimEnd()
          .split('\n')
          .flatMap((line) => (JSON.parse(line) as { events: { type: string }[] }).events.map(({ type }) => type));
        expect(events).toEqual(['EVENT_TYPE_NODE_CREATED', 'EVENT_TYPE_NODE_DATA_CHANGED', 'EVENT_TYPE_NODE_DELETED']);

        const failed = await run('bash', ['-c', here(exampleUnder('Errors of JSON calls'))]);
        expect(JSON.parse(failed.stdout)).toMatchObject({ code: 'not_found', details: [{ debug: { reason: 'NONODE' } }] });
      } finally {
        watch.kill();
      }
    });
  },
  60_000,
);

type Calls = Readonly<
  Record<string, (request: object, options?: { timeoutMs?: number; signal?: AbortSignal }) => Promise<Record<string, unknown>>>
>;
type Streams = Readonly<Record<string, (request: object, options?: { signal?: AbortSignal }) => AsyncIterable<Record<string, unknown>>>>;

const registry: FileRegistry = createFileRegistry(
  fromBinary(FileDescriptorSetSchema, readFileSync(join(repositoryRoot, 'proto', 'grove', 'v1', 'descriptors.binpb'))),
);
const coordination = registry.getService('grove.v1.CoordinationService') as DescService;

const transports = {
  'Connect, JSON, HTTP/1.1': (baseUrl: string) => createConnectTransport({ httpVersion: '1.1', baseUrl, useBinaryFormat: false }),
  'Connect, binary, HTTP/2': (baseUrl: string) => createConnectTransport({ httpVersion: '2', baseUrl }),
  'Connect, JSON, HTTP/2': (baseUrl: string) => createConnectTransport({ httpVersion: '2', baseUrl, useBinaryFormat: false }),
  'gRPC-Web, HTTP/1.1': (baseUrl: string) => createGrpcWebTransport({ httpVersion: '1.1', baseUrl }),
};

test('the Connect client can call, watch and receive errors over every transport', async () => {
  await withReplica(async (cluster) => {
    for (const [name, transport] of Object.entries(transports)) {
      const client = createClient(coordination, transport(`http://${cluster.endpoint(1)}`)) as unknown as Calls & Streams;
      const path = `/${name.replaceAll(/\W/g, '')}`;
      const stop = new AbortController();
      const events: unknown[] = [];
      const watched = (async () => {
        for await (const response of (client as Streams)['watch']?.({ path }, { signal: stop.signal }) ?? [])
          events.push(response['events']);
      })().catch((error: unknown) => ConnectError.from(error).code);
      await until('the watch is live', 10_000, () => events.length === 1);

      const large = Buffer.alloc(900_000, name);
      await (client as Calls)['create']?.({ path, data: large });
      const read = await (client as Calls)['getData']?.({ path });
      expect(Buffer.from(read?.['data'] as Uint8Array).equals(large)).toBe(true);
      await until('the event is received', 10_000, () => events.flat().length === 1);
      stop.abort();
      expect(await watched).toBe(Code.Canceled);

      const mirrored: unknown[] = [];
      for await (const response of (client as Streams)['watch']?.({ path, initialState: true }) ?? []) {
        mirrored.push(response);
        if (response['consistent'] === true) break;
      }
      expect(mirrored).toMatchObject([{ clearPrefixes: ['/'] }, { events: [{ path, stat: { dataLength: large.length } }] }]);

      const error = await (client as Calls)['create']?.({ path }).catch((reason: unknown) => ConnectError.from(reason));
      expect(error).toMatchObject({ code: Code.AlreadyExists, rawMessage: `NODEEXISTS: ${path}` });
    }
  });
}, 60_000);

testWithCurl(
  `a client certificate authenticates over HTTP/1.1 and HTTP/2, and a graceful shutdown ends open streams${needs}`,
  async () => {
    const directory = mkdtempSync(join(tmpdir(), 'grove-json-'));
    const authority = new TestAuthority('CN=Root');
    const file = (name: string, content: Buffer): string => {
      writeFileSync(join(directory, name), content);
      return join(directory, name);
    };
    const server = authority.issue('CN=server');
    const alice = authority.issue('CN=alice');
    const ca = file('ca.crt', authority.cert);
    const flags = {
      'client-tls-cert': file('server.crt', server.cert),
      'client-tls-key': file('server.key', server.key),
      'client-tls-ca': ca,
    };
    const curl = ['--silent', '--show-error', '--cacert', ca, '--header', 'Content-Type: application/json'];
    const own = ['--cert', file('alice.crt', alice.cert), '--key', file('alice.key', alice.key)];
    const url = (cluster: GroveCluster, method: string): string => `https://${cluster.endpoint(1)}/grove.v1.CoordinationService/${method}`;
    await withCluster({ name: 'json-tls', replicas: 1, flags }, async (cluster) => {
      for (const version of ['--http1.1', '--http2']) {
        const { stdout } = await run('curl', [...curl, ...own, version, '--data', '{}', url(cluster, 'WhoAmI')]);
        expect(stdout).toContain('"id":"CN=alice"');
        expect((await run('curl', [...curl, version, '--data', '{}', url(cluster, 'WhoAmI')])).stdout).not.toContain('alice');
      }
      const watches = ['--http1.1', '--http2'].map((version) => {
        const watch = spawn('curl', [...curl, '--no-buffer', version, '--data', '{"path":"/"}', url(cluster, 'Watch')]);
        let text = '';
        watch.stdout.on('data', (bytes: Buffer) => (text += bytes.toString()));
        return { text: () => text, ended: new Promise((resolve) => watch.once('exit', resolve)) };
      });
      await until('both watches are live', 10_000, () => watches.every(({ text }) => text().includes('\n')));
      expect(await cluster.stopReplica(1)).toEqual({ code: 0, signal: null });
      for (const { text, ended } of watches) {
        expect(await ended).toBe(0);
        expect(text()).toMatch(/\{"error":\{"code":"unavailable","message":".*\}\}\n$/);
      }
    });
    rmSync(directory, { recursive: true });
  },
  60_000,
);

test('a watch with the initial state works with plain JSON', async () => {
  await withReplica(async (cluster) => {
    const call = (method: string, request: object) =>
      fetch(`http://${cluster.endpoint(1)}/grove.v1.CoordinationService/${method}`, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify(request),
      });
    expect((await call('Create', { path: '/mirrored/a', data: 'MQ==', parents: true })).status).toBe(200);
    const request = { path: '/mirrored', recursive: true, initialState: true, call: { consistency: 'CONSISTENCY_LINEARIZABLE' } };
    let text = '';
    for await (const bytes of (await call('Watch', request)).body ?? []) {
      text += Buffer.from(bytes as Uint8Array).toString();
      if (/"consistent":true.*\n/.test(text)) break;
    }
    expect(text.split('\n', 2).map((line): unknown => JSON.parse(line))).toMatchObject([
      { clearPrefixes: ['/'], consistent: false },
      { events: [{ path: '/mirrored' }, { path: '/mirrored/a', data: 'MQ==' }], consistent: true },
    ]);
  });
});

test('invalid base64 returns 400 and stores nothing; unpadded, URL-safe and line-wrapped base64 are stored exactly', async () => {
  await withReplica(async (cluster) => {
    const call = async (method: string, request: object) => {
      const url = `http://${cluster.endpoint(1)}/grove.v1.CoordinationService/${method}`;
      const response = await fetch(url, { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(request) });
      return { status: response.status, body: await response.json() };
    };
    const refused = { status: 400, body: { code: 'invalid_argument', message: expect.stringContaining('base64') as string } };
    for (const data of ['hello world', 'aGk=aGk=', 'a', '{"a":1}', 'héllo']) {
      expect({ data, ...(await call('Create', { path: '/invalid', data })) }).toMatchObject({ data, ...refused });
    }
    expect((await call('GetData', { path: '/invalid' })).status).toBe(404);

    const bytes = Buffer.alloc(100, 0xfb);
    const padded = bytes.toString('base64');
    const wrapped = (end: string): string => padded.replace(/.{1,76}/g, `$&${end}`);
    const valid = {
      padded,
      unpadded: padded.replaceAll('=', ''),
      url: bytes.toString('base64url'),
      lf: wrapped('\n'),
      crlf: wrapped('\r\n'),
    };
    for (const [name, data] of Object.entries(valid)) {
      expect({ name, ...(await call('Create', { path: `/${name}`, data })) }).toMatchObject({ name, status: 200 });
      expect(await call('GetData', { path: `/${name}` })).toMatchObject({ body: { data: padded } });
    }
  });
}, 60_000);
