import { execFile, spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect as connectTls } from 'node:tls';
import { TestAuthority } from '@grove/replica/testing/certificates.testkit';
import { GroveCluster } from '../../cluster/grove-cluster';
import { grove, type CommandResult } from '../../cluster/grove-command';
import { superuser } from '../../cluster/superuser';
import { until } from '../../cluster/until';
import { readExamples } from '../../docs/examples';
import { exchange, plain, portOf } from './plaintext-probes';

interface Answer {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Buffer;
  readonly text: string;
  readonly etag: string;
}

const DATA_BYTES_MAX = 1024 * 1024 - 1;
const hasCurl = spawnSync('curl', ['--version']).status === 0;

jest.setTimeout(60_000);

(hasCurl ? describe : describe.skip).each([
  { name: 'without TLS or workers', isTls: false, http2: '--http2-prior-knowledge' },
  { name: 'with TLS and a client worker', isTls: true, http2: '--http2' },
])(`/v1/nodes $name${hasCurl ? '' : ' (needs curl)'}`, ({ isTls, http2 }) => {
  const versions = ['--http1.1', http2];
  let directory: string;
  let cluster: GroveCluster;
  let origin: string;
  let trust: readonly string[] = [];
  let alice: readonly string[] = [];

  function file(name: string, content: Buffer | string): string {
    writeFileSync(join(directory, name), content);
    return join(directory, name);
  }

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'grove-nodes-'));
    const flags: Record<string, string | number> = { ...superuser.flags, 'client-workers': isTls ? 1 : 0, 'client-streams-max': 2 };
    if (isTls) {
      const authority = new TestAuthority('CN=Root');
      const [server, client] = [authority.issue('CN=server'), authority.issue('CN=alice')];
      const ca = file('ca.crt', authority.cert);
      flags['client-tls-ca'] = ca;
      flags['client-tls-cert'] = file('server.crt', server.cert);
      flags['client-tls-key'] = file('server.key', server.key);
      trust = ['--cacert', ca];
      alice = ['--cert', file('alice.crt', client.cert), '--key', file('alice.key', client.key)];
    }
    cluster = await GroveCluster.start({ name: 'nodes-api', replicas: 1, flags });
    origin = `${isTls ? 'https' : 'http'}://${cluster.endpoint(1)}`;
  });
  afterAll(async () => {
    await cluster.close();
    rmSync(directory, { recursive: true });
  });

  function send(url: string, args: readonly string[]): Promise<Answer> {
    const all = ['-sS', '--path-as-is', '-w', '%{stderr}%{http_code}%{header_json}', ...trust, ...args, url];
    return new Promise((resolve, reject) => {
      execFile('curl', all, { encoding: 'buffer', maxBuffer: Infinity }, (error, body, stderr) => {
        if (error !== null) return reject(new Error(error.message));
        const fields = JSON.parse(stderr.toString().slice(3)) as Record<string, string[]>;
        const headers = Object.fromEntries(Object.entries(fields).map(([name, values]) => [name, values.join().trim()]));
        resolve({ status: Number(stderr.toString().slice(0, 3)), headers, body, text: body.toString(), etag: headers['etag'] ?? '' });
      });
    });
  }
  const get = (path: string, ...args: readonly string[]): Promise<Answer> => send(`${origin}/v1/nodes${path}`, args);
  const put = (path: string, data: string, ...args: readonly string[]): Promise<Answer> =>
    get(path, '-X', 'PUT', '--data-binary', data, ...args);
  const remove = (path: string, ...args: readonly string[]): Promise<Answer> => get(path, '-X', 'DELETE', ...args);
  const ifMatch = (etag: string): string[] => ['-H', `If-Match: ${etag}`];
  const ifNoneMatch = (etag: string): string[] => ['-H', `If-None-Match: ${etag}`];
  const linesOf = ({ text }: Answer): string[] => text.split('\n').slice(0, -1).sort();

  async function call(method: string, request: object): Promise<void> {
    const args = ['--json', `@${file('call.json', JSON.stringify(request))}`];
    expect((await send(`${origin}/grove.v1.CoordinationService/${method}`, args)).status).toBe(200);
  }

  function administer(...args: readonly string[]): Promise<CommandResult> {
    return grove(cluster.endpoints(), ...(isTls ? ['--tls-ca', join(directory, 'ca.crt')] : []), ...superuser.args, ...args);
  }

  async function untilWaiting(count: number): Promise<void> {
    await until(`${count} requests are waiting`, 10_000, async () =>
      (await (await fetch(cluster.httpUrl(1, '/metrics'))).text()).includes(`\ngrove_watch_streams ${count}\n`),
    );
  }

  /** Returns the response to a request that was waiting when `change` ran. */
  async function afterChange(path: string, args: readonly string[], change: () => Promise<unknown>): Promise<Answer> {
    await untilWaiting(0);
    const waiting = get(path, ...args);
    await untilWaiting(1);
    await change();
    return waiting;
  }

  test.each(versions)('GET returns the bytes that PUT stored, with %s', async (version) => {
    const everyByte = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte));
    const path = `/bytes/${version}`;
    const cases: [Buffer, string][] = [
      [everyByte, 'Content-Type: application/grpc'],
      [Buffer.alloc(0), 'Content-Type: text/html'],
      [Buffer.alloc(DATA_BYTES_MAX, everyByte), 'Expect: 100-continue'],
      [Buffer.alloc(100_000, everyByte), 'Transfer-Encoding: chunked'],
    ];
    for (const [index, [data, header]] of cases.entries()) {
      const written = await put(path, `@${file('data', data)}`, version, '-H', header);
      const read = await get(path, version);
      expect([written.status, read.status, read.body.equals(data)]).toEqual([index === 0 ? 201 : 204, 200, true]);
      expect(read.headers).toMatchObject({
        etag: `"${written.headers['grove-zxid']}"`,
        'grove-version': String(index),
        'content-type': 'application/octet-stream',
        'x-content-type-options': 'nosniff',
        'cache-control': 'no-store',
      });
    }
    for (const bytes of [DATA_BYTES_MAX + 1, 10 * DATA_BYTES_MAX]) {
      const { status, text } = await put(path, `@${file('data', Buffer.alloc(bytes))}`, version);
      expect([status, text]).toEqual([413, expect.stringMatching(/^DATATOOLARGE: .* the limit is 1048575 /)]);
    }
    expect((await get(`${path}?stale`, version, '--head')).headers).toMatchObject({ 'content-length': '100000', 'grove-version': '3' });
    expect((await get('/missing', version, '--head')).status).toBe(404);
  });

  test('preconditions also detect a znode that was deleted and created again', async () => {
    expect((await put('/cas', 'a', ...ifMatch('*'))).status).toBe(412);
    const { etag, status } = await put('/cas', 'a', ...ifMatch((await get('/cas')).etag));
    expect(status).toBe(201);
    expect((await put('/cas', 'b', ...ifNoneMatch('*'))).status).toBe(412);
    expect(await get('/cas', ...ifNoneMatch(`"1", W/${etag}`))).toMatchObject({ status: 304, etag, text: '' });
    expect((await remove('/cas', ...ifMatch(etag))).status).toBe(204);
    expect((await put('/cas', 'b', ...ifMatch(etag))).status).toBe(412);
    expect((await put('/cas', 'c', ...ifNoneMatch('*'))).status).toBe(201);
    expect((await put('/cas', 'd', ...ifMatch(etag))).status).toBe(412);
    expect((await remove('/cas', ...ifMatch(etag))).status).toBe(412);
    expect((await get('/cas', ...ifNoneMatch(etag))).text).toBe('c');
    expect((await put('/cas', 'e', ...ifMatch('*'))).status).toBe(204);
  });

  test.each(versions)('a read evaluates If-Match first, and ignores dates and ranges, with %s', async (version) => {
    const { etag } = await put('/read', 'data');
    const cases: [string[], number][] = [
      [ifMatch(`"1", ${etag}`), 200],
      [[...ifMatch('"1"'), ...ifMatch(etag), ...ifMatch('"2"')], 200],
      [ifMatch(`W/${etag}`), 412],
      [[...ifMatch('"1"'), ...ifNoneMatch(etag)], 412],
      [[...ifMatch('*'), ...ifNoneMatch(etag), '-z', '1 Jan 2000'], 304],
      [['-z', '1 Jan 2100'], 200],
      [['-z', '-1 Jan 2000'], 200],
      [['--range', '1-2', '-H', `If-Range: ${etag}`], 200],
    ];
    for (const [args, status] of cases)
      expect([args, await get('/read', version, ...args)]).toMatchObject([args, { status, ...(status === 200 && { text: 'data' }) }]);
    expect((await get('/missing', version, ...ifMatch(etag))).status).toBe(404);
  });

  test('a write accepts lists of ETags, and stays atomic and idempotent', async () => {
    const first = await put('/lists', 'a', ...ifNoneMatch('"1"'));
    expect(first.status).toBe(201);
    expect((await put('/lists', 'b', ...ifNoneMatch(`"1", W/${first.etag}`))).status).toBe(412);
    expect((await put('/lists', 'b', ...ifMatch(`W/${first.etag}`))).text).toContain('remove the W/');
    const keyed = [...ifMatch(`"1", ${first.etag}, "absent"`), '-H', 'Idempotency-Key: lists'];
    const { etag } = await put('/lists', 'b', ...keyed);
    const racing = await Promise.all(['c', 'd', 'e'].map((data) => put('/lists', data, ...ifMatch(`${first.etag}, ${etag}`))));
    expect(racing.map(({ status }) => status).sort()).toEqual([204, 412, 412]);
    expect((await remove('/lists', ...ifNoneMatch('*'))).status).toBe(412);
    expect((await remove('/lists', ...ifNoneMatch(etag))).status).toBe(204);
    expect(await put('/lists', 'b', ...keyed)).toMatchObject({ status: 204, etag });
    expect((await get('/lists')).status).toBe(404);
  });

  test.each(versions)('OPTIONS lists the methods, and Expect gets an interim response, with %s', async (version) => {
    const headers = { allow: 'GET, HEAD, PUT, DELETE, OPTIONS' };
    expect(await get('/a', version, '-X', 'OPTIONS')).toMatchObject({ status: 204, headers });
    expect(await get('/a', version, '-X', 'PROPFIND')).toMatchObject({ status: 405, headers });
    expect((await send(origin, [version, '-X', 'OPTIONS', '--request-target', '*'])).status).toBe(204);
    expect((await put('/expect', 'a', version, '--include', '-H', 'Expect: 100-continue')).text).toMatch(/^HTTP\S+ 100 [^]*HTTP\S+ 20/);
  });

  test('a write succeeds if it offers an upgrade to HTTP/2', async () => {
    await put('/upgrade', 'a', '--http2');
    expect((await get('/upgrade')).text).toBe('a');
  });

  /** Sends text to the client port, half-closes the connection, and returns the responses. */
  function halfClosed(requests: string): Promise<string> {
    const port = portOf(cluster.endpoint(1));
    const socket = isTls ? connectTls({ port, host: '127.0.0.1', ca: readFileSync(join(directory, 'ca.crt')) }) : plain(port);
    const responses = exchange(socket, requests);
    socket.end();
    return responses;
  }
  const raw = (line: string, body = ''): string =>
    `${line} HTTP/1.1\r\nHost: a\r\nContent-Type: application/json\r\nContent-Length: ${body.length}\r\n\r\n${body}`;

  test('a client that half-closes gets a response to every complete request', async () => {
    const service = 'POST /grove.v1.CoordinationService';
    const cases: [string, RegExp][] = [
      [raw('PUT /v1/nodes/half', 'one') + raw('GET /v1/nodes/half'), /201 Created[^]*200 OK[^]*one$/],
      [raw('PUT /v1/nodes/half', 'two').slice(0, -1), /400 Bad Request/],
      [raw('GET /v1/nodes/half?wait=10m'), /200 OK[^]*one$/],
      [raw(`${service}/GetData`, '{"path":"/half"}'), /200 OK[^]*"b25l"/],
      [raw(`${service}/Watch`, '{"path":"/half"}'), /keep the connection open/],
      ['GET /v1/nodes/half HTTP/1.1\r\nHost: a\r\nHost: b\r\n\r\n', /400 Bad Request/],
    ];
    for (const [request, response] of cases) expect(await halfClosed(request)).toMatch(response);
    // In a burst, connections half-close while they are still queued.
    const burst = await Promise.all(Array.from({ length: 50 }, () => halfClosed('GET /v1/nodes/half HTTP/1.0\r\n\r\n')));
    for (const response of burst) expect(response).toMatch(/200 OK[^]*one$/);
    await untilWaiting(0);
  });

  test('a target in absolute form overrides Host, but neither claims TLS nor is normalized', async () => {
    await put('/absolute', 'a');
    const at = (target: string): Promise<Answer> => send(origin, ['--http1.1', '--compressed', '--request-target', target]);
    expect((await at('HTTP://grove:7410/v1/nodes/absolute?stale')).text).toBe('a');
    expect((await at('http://grove/v1/nodes/a/../absolute')).status).toBe(400);
    expect((await at('https://grove.example/v1/nodes/absolute')).status).toBe(isTls ? 200 : 403);
  });

  test('a retry with the same Idempotency-Key does not write again', async () => {
    const key = ['-H', 'Idempotency-Key: first'];
    const { etag } = await put('/once', 'a', ...key);
    await put('/once', 'b');
    expect(await put('/once', 'a', ...key)).toMatchObject({ status: 201, etag });
    expect((await put('/once', 'c', ...key)).status).toBe(422);
    expect((await get('/once')).text).toBe('b');
  });

  test('a rejected request names its error and changes nothing', async () => {
    await put('/kept/child', 'x');
    const { etag } = await get('/kept?recursive');
    const otherCluster = 'Grove-Cluster-Id: 00000000-0000-4000-8000-000000000000';
    const cases: [() => Promise<Answer>, number, string][] = [
      [() => put('/kept?cas=1', 'y'), 400, 'BADARGUMENTS'],
      [() => put('/kept/a%0Ab%1B', 'y'), 400, 'BADARGUMENTS'],
      [() => put('/kept', 'y', ...ifMatch('1')), 400, 'BADARGUMENTS'],
      [() => put('/kept', 'y', '-H', 'Content-Range: bytes 0-0/5'), 400, 'BADARGUMENTS'],
      [() => put('/kept', 'y', '-H', 'Content-Encoding: gzip'), 415, 'BADARGUMENTS'],
      [() => put('/kept', 'y', '-H', 'Origin: https://other.example'), 403, 'NOAUTH'],
      [() => put('/kept', 'y', '-H', otherCluster), 421, 'WRONGCLUSTER'],
      [() => get('/kept', '--data', 'y'), 405, 'BADARGUMENTS'],
      [() => remove('/kept'), 409, 'NOTEMPTY'],
      [() => remove('/kept/?recursive'), 400, 'BADARGUMENTS'],
      [() => remove('/?recursive'), 400, 'BADARGUMENTS'],
      [() => remove('/missing'), 404, 'NONODE'],
      [() => get('/missing?recursive'), 404, 'NONODE'],
    ];
    for (const [request, status, name] of cases) {
      const line = expect.stringMatching(new RegExp(`^${name}: \\P{Cc}+\\n$`, 'u')) as string;
      expect(await request()).toMatchObject({ status, text: line, headers: { 'grove-error': name } });
    }
    expect((await get('/kept?recursive')).etag).toBe(etag);
  });

  test("ACLs apply to the connection's identities", async () => {
    const owner = isTls ? { scheme: 'x509', id: 'CN=alice' } : { scheme: 'ip', id: '127.0.0.2' };
    const own = isTls ? alice : ['--interface', '127.0.0.2'];
    await put('/acl', '');
    await call('Create', { path: '/acl/own', acl: [{ identity: owner, rights: 31 }] });
    expect([(await put('/acl/own', 'a', ...own)).status, (await get('/acl/own', ...own)).text]).toEqual([204, 'a']);
    expect([(await put('/acl/own', 'b')).status, (await get('/acl/own?wait=1m')).status]).toEqual([403, 403]);
    expect(JSON.parse((await get('/acl?recursive&format=json')).text)).toContainEqual({ path: '/acl/own', unreadable: true });
  });

  test('an error states its remedy', async () => {
    await put('/hints/a', '');
    await call('Create', { path: '/hints/closed', acl: [{ identity: { scheme: 'world', id: 'anyone' }, rights: 1 }] });
    expect((await put('/hints/closed', 'x')).text).toContain('grove acl get');
    expect((await remove('/hints')).text).toContain('add ?recursive');
    expect((await administer('quota', 'set', '/hints', '--count', '3')).code).toBe(0);
    expect(await put('/hints/b', '')).toMatchObject({ status: 507, text: expect.stringContaining('grove quota list') as string });
  });

  test('listings keep odd names intact', async () => {
    const name = ' é"%?#+\\';
    const { etag } = await put(`/odd/${encodeURIComponent(name)}`, 'x');
    expect(linesOf(await get('/odd/?children'))).toEqual([name]);
    expect(linesOf(await get('/odd?recursive&format=url'))).toEqual(['/odd', `/odd/${encodeURIComponent(name)}`]);
    expect(JSON.parse((await get('/odd?children&format=json')).text)).toEqual([name]);
    expect(JSON.parse((await get('/odd?recursive&format=json')).text)).toContainEqual({
      path: `/odd/${name}`,
      data: 'eA==',
      etag,
      version: 0,
    });
    expect((await get(`/odd/${encodeURIComponent(name)}?children&format=json`)).text).toBe('[]\n');
    expect(linesOf(await get('?children'))).toContain('odd');
    expect((await remove('/odd?recursive')).status).toBe(204);
  });

  test('a listing of several pages is complete, and its ETag covers every page', async () => {
    const names = Array.from({ length: 300 }, (_, index) => String(index).padEnd(4_000, 'x')).sort();
    await put('/long', '');
    await call('Multi', { parts: names.map((name) => ({ create: { path: `/long/${name}` } })) });
    for (const version of versions) {
      const children = await get('/long?children', version);
      expect([children.headers['content-length'], linesOf(children)]).toEqual([undefined, names]);
      expect(JSON.parse((await get('/long?recursive&format=json', version)).text)).toHaveLength(301);
    }
    const { etag, text } = await get('/long?recursive');
    await put('/elsewhere', '');
    expect((await get('/long?recursive', ...ifNoneMatch(etag))).status).toBe(304);
    await put(text.trimEnd().split('\n').at(-1) ?? '', 'changed');
    expect((await get('/long?recursive', ...ifNoneMatch(etag))).status).toBe(200);
    expect((await get('/long?recursive', '--http1.0', '--no-alpn')).status).toBe(505);
  });

  test('a wait ends with a creation, a change, a deletion or its duration', async () => {
    const absent = ifNoneMatch('"absent"');
    expect((await get('/w?wait=20ms', ...absent)).status).toBe(404);
    const created = await afterChange('/w?wait=1m', absent, () => put('/w', 'a'));
    expect(created.text).toBe('a');
    expect((await get('/w?wait=20ms', ...ifNoneMatch(created.etag))).status).toBe(304);
    expect((await get('/w?wait=20ms')).text).toBe('a');
    expect((await afterChange('/w?wait=1m', [http2], () => put('/w/child', '').then(() => put('/w', 'b')))).text).toBe('b');
    expect((await get('/w?wait=1m', ...ifNoneMatch(created.etag))).text).toBe('b');

    const children = await afterChange('/w?children&wait=1m', [], () => put('/w/child', 'x').then(() => put('/w/new', '')));
    expect(linesOf(children)).toEqual(['child', 'new']);
    const subtree = await afterChange('/w?recursive&format=json&wait=1m', [], () => put('/w/child', 'y'));
    expect(subtree.text).toContain('"eQ=="');
    expect((await afterChange('/w?wait=1m', ifNoneMatch('*'), () => remove('/w?recursive'))).status).toBe(404);
  });

  test('waits count as streams, and end when the client disconnects', async () => {
    await untilWaiting(0);
    const clients = versions.map((version) => spawn('curl', ['-s', version, ...trust, `${origin}/v1/nodes/never?wait=10m`]));
    try {
      await untilWaiting(2);
      expect(await get('/never?wait=1m')).toMatchObject({ status: 429, headers: { 'retry-after': '1' } });
    } finally {
      for (const client of clients) client.kill();
    }
    await untilWaiting(0);
  });

  if (!isTls) {
    test("the HTTP guide's loop prints each state of a znode once", async () => {
      const example = readExamples('docs/guides/http.md').find(({ heading }) => heading === 'Wait for a change');
      const script = `trap 'exit' TERM\n${example?.code.replace('127.0.0.1:7411', cluster.endpoint(1)) ?? ''}`;
      const loop = spawn('bash', ['-c', script], { cwd: directory });
      const exited = new Promise((resolve) => loop.once('exit', resolve));
      let output = '';
      loop.stdout.on('data', (bytes: Buffer) => (output += bytes.toString()));
      const printed = (text: string): Promise<unknown> => until(`the loop prints ${text}`, 10_000, () => output === text);
      try {
        await printed('missing\n');
        await put('/app/config', 'a');
        await printed('missing\nchanged: a\n');
        await remove('/app/config');
        await printed('missing\nchanged: a\nmissing\n');
      } finally {
        // The shell handles the signal after its current request, which this write ends.
        loop.kill();
        await put('/app/config', 'b');
        await exited;
      }
    });
  }

  test('a password authenticates, and only clients other than browsers get a Basic challenge', async () => {
    const { out } = await administer('access', 'init', 'bob', '--open');
    const bob = ['-u', `bob:${out.trim()}`];
    expect([(await put('/by-bob', 'a', ...bob)).status, (await get('/by-bob', ...bob)).text]).toEqual([201, 'a']);
    const challenge = 'Basic realm="grove", Bearer realm="grove"';
    expect(await put('/by-bob', 'b', '-u', 'bob:wrong')).toMatchObject({ status: 401, headers: { 'www-authenticate': challenge } });
    expect((await get('/by-bob', '-u', 'bob:wrong', '-A', 'Mozilla/5.0')).headers['www-authenticate']).toBe('Bearer realm="grove"');
  });

  test('the access policy limits a recursive listing, and removing a user ends the wait of that user', async () => {
    const carol = ['-u', `carol:${(await administer('access', 'user', 'add', 'carol')).out.trim()}`];
    for (const name of ['public', 'secret']) await put(`/policy/a/${name}`, name);
    expect((await administer('access', 'deny', '/policy/a/secret', 'user:carol', 'read')).code).toBe(0);
    for (const version of versions) expect(linesOf(await get('/policy?recursive', version, ...carol))).toContain('/policy/a/public');
    const listed = JSON.parse((await get('/policy?recursive&format=json', ...carol)).text) as { path: string; data?: string }[];
    expect(listed.filter(({ data }) => data !== undefined).map(({ path }) => path)).toEqual(['/policy', '/policy/a', '/policy/a/public']);
    const ended = await afterChange('/policy/a/public?wait=10m', carol, () => administer('access', 'user', 'remove', 'carol'));
    expect(ended).toMatchObject({ status: 401, headers: { 'grove-error': 'AUTHFAILED' } });
  });

  test('a graceful shutdown ends waits with 503', async () => {
    await untilWaiting(0);
    const waits = Promise.all(versions.map((version) => get('/never?wait=10m', version)));
    await untilWaiting(2);
    expect(await cluster.stopReplica(1)).toEqual({ code: 0, signal: null });
    for (const answer of await waits) expect(answer).toMatchObject({ status: 503, headers: { 'retry-after': '1' } });
  });
});
