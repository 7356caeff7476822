import { request } from 'node:http';
import {
  decodeListMembersRequest,
  decodeListSessionsRequest,
  encodeMembership,
  encodeRelayResponse,
  encodeStatusResponse,
} from '@grove/wire';
import type { ClusterMember, RelayResponse, ReplicaStatus } from '@grove/wire';
import { startConsole, type ConsoleOptions, type RunningConsole } from './start-console';
import { FakeReplica, json, proto, type RecordedRequest } from './replicas.testkit';

/** Stub the web page's files, because esbuild builds them in a separate step. */
jest.mock('./page-files', () => ({ readPage: () => new Map([['/', { type: 'text/html', content: Buffer.from('<p>the page</p>') }]]) }));

const open: { stop(): Promise<void> }[] = [];
afterEach(async () => {
  for (const each of open.splice(0)) await each.stop();
});

async function fakeReplica(respond: Parameters<typeof FakeReplica.start>[0]): Promise<FakeReplica> {
  const replica = await FakeReplica.start(respond);
  open.push(replica);
  return replica;
}

async function consoleFor(replicas: readonly FakeReplica[], options: Partial<ConsoleOptions> = {}): Promise<RunningConsole> {
  const started = await startConsole({ port: 0, endpoints: replicas.map(({ endpoint }) => endpoint), ...options });
  open.unshift({ stop: () => started.close() });
  return started;
}

interface Got {
  readonly status: number;
  readonly text: string;
  readonly replica: string | undefined;
}

const getData = '/grove.v1.CoordinationService/GetData';
const examine = '/grove.v1.DiagnosticsService/Examine';

/** Sends a request as the web page would. `changed` overrides request headers; an empty value omits the header. */
function post(console: RunningConsole, path: string, body: string, changed: Readonly<Record<string, string>> = {}): Promise<Got> {
  const { host, port, hash, origin } = new URL(console.url);
  const all = { host, origin, 'content-type': 'application/json', authorization: `Bearer ${hash.slice(1)}`, ...changed };
  const headers = Object.fromEntries(Object.entries(all).filter(([, value]) => value !== ''));
  return send(Number(port), 'POST', path, headers, body);
}

function send(port: number, method: string, path: string, headers: Readonly<Record<string, string>>, body?: string): Promise<Got> {
  return new Promise((resolve, reject) => {
    const sent = request({ host: '127.0.0.1', port, method, path, headers }, (response) => {
      let text = '';
      response.setEncoding('utf8');
      response.on('data', (piece: string) => (text += piece));
      response.on('end', () =>
        resolve({ status: response.statusCode ?? 0, text, replica: response.headers['grove-replica'] as string | undefined }),
      );
      response.on('error', reject);
    });
    sent.on('error', reject);
    sent.end(body);
  });
}

const value = (_: RecordedRequest, response: Parameters<typeof json>[0]): void => json(response, 200, { data: 'aGVsbG8=' });

function membership(...members: readonly Partial<ClusterMember>[]): Uint8Array {
  const blank = { replica: 1, voter: true, peerAddress: '', clientAddress: '', incarnation: '' };
  return encodeMembership({ members: members.map((member) => ({ ...blank, ...member })), version: 0, featureLevel: 1 });
}

describe('request authentication', () => {
  test('forwards an RPC without the headers that authenticate the page', async () => {
    const replica = await fakeReplica(value);
    const console = await consoleFor([replica]);
    expect(await post(console, getData, '{"path":"/a"}')).toEqual({
      status: 200,
      text: '{"data":"aGVsbG8="}',
      replica: replica.endpoint,
    });
    expect(replica.requests).toMatchObject([{ url: getData, body: { path: '/a' } }]);
    const headers = replica.requests[0]?.headers ?? {};
    expect([headers.origin, headers.authorization, headers.cookie]).toEqual([undefined, undefined, undefined]);
  });

  test.each([
    ['without the token', { authorization: '' }, 401],
    ['with another token', { authorization: 'Bearer guess' }, 401],
    ['from another origin', { origin: 'http://evil.example' }, 403],
    ['from another port of this machine', { origin: 'http://127.0.0.1:1' }, 403],
    ['from a sandboxed frame', { origin: 'null' }, 403],
    ['without an Origin header', { origin: '' }, 403],
    ['with the content type of a form', { 'content-type': 'text/plain' }, 415],
    ['through DNS rebinding', { host: 'evil.example:7480', origin: 'http://evil.example:7480' }, 421],
  ])('rejects a call %s without contacting a replica', async (_, changed, status) => {
    const replica = await fakeReplica(value);
    const console = await consoleFor([replica]);
    expect(await post(console, getData, '{}', changed)).toMatchObject({ status });
    expect(replica.requests).toEqual([]);
  });

  test('serves the page only for its own host names, with security headers', async () => {
    const console = await consoleFor([await fakeReplica(value)]);
    const { port } = new URL(console.url);
    expect(await send(Number(port), 'GET', '/', { host: `localhost:${port}` })).toMatchObject({ status: 200, text: '<p>the page</p>' });
    expect(await send(Number(port), 'GET', '/', { host: `evil.example:${port}` })).toMatchObject({ status: 421 });
    expect(await send(Number(port), 'OPTIONS', getData, { host: `localhost:${port}` })).toMatchObject({ status: 405 });
    const response = await fetch(console.url);
    expect(response.headers.get('content-security-policy')).toContain("default-src 'none'; script-src 'self'");
    expect(response.headers.get('access-control-allow-origin')).toBeNull();
  });

  test.each(['[]', 'null', '{', ''])('rejects the body %j with an explanation', async (body) => {
    const console = await consoleFor([await fakeReplica(value)]);
    expect(await post(console, getData, body)).toMatchObject({ status: 400, text: expect.stringContaining('JSON object') as string });
  });
});

describe('replica selection', () => {
  const notReady = (_: RecordedRequest, response: Parameters<typeof json>[0]): void =>
    json(response, 503, { code: 'unavailable', message: 'CONNECTIONLOSS: no leader' });

  test('fails over from a replica that is down or not ready, and sends later calls to the new replica', async () => {
    const [down, waiting, good] = [await fakeReplica(value), await fakeReplica(notReady), await fakeReplica(value)];
    await down.stop();
    open.splice(open.indexOf(down), 1);
    const console = await consoleFor([down, waiting, good]);
    expect(await post(console, getData, '{}')).toMatchObject({ status: 200, replica: good.endpoint });
    expect(await post(console, getData, '{}')).toMatchObject({ status: 200, replica: good.endpoint });
    expect(waiting.requests).toHaveLength(1);
  });

  test('retries a write with the same request ID if its response was lost', async () => {
    const lost = await fakeReplica((_, response) => response.destroy());
    const good = await fakeReplica(value);
    const console = await consoleFor([lost, good]);
    expect(await post(console, '/grove.v1.CoordinationService/SetData', '{"path":"/a"}')).toMatchObject({ status: 200 });
    const ids = [lost, good].map(({ requests }) => (requests[0]?.body['call'] as { requestId: string }).requestId);
    expect(Buffer.from(ids[0] ?? '', 'base64')).toHaveLength(16);
    expect(ids[1]).toBe(ids[0]);
  });

  test('does not retry a non-idempotent call that may have been executed', async () => {
    const lost = await fakeReplica((_, response) => response.destroy());
    const other = await fakeReplica(value);
    const console = await consoleFor([lost, other]);
    expect(await post(console, '/grove.v1.MaintenanceService/TransferLeadership', '{}')).toMatchObject({
      status: 500,
      text: expect.stringContaining('OUTCOMEUNKNOWN') as string,
    });
    expect(other.requests).toEqual([]);
  });

  test('reports OUTCOMEUNKNOWN if any replica may have accepted the write', async () => {
    const unknown = (_: RecordedRequest, response: Parameters<typeof json>[0]): void =>
      json(response, 500, { code: 'unknown', message: 'OUTCOMEUNKNOWN: no leader answered in time' });
    const lostAtFirst = (): Parameters<typeof FakeReplica.start>[0] => {
      let requestCount = 0;
      return (question, response) => {
        requestCount += 1;
        if (requestCount === 1) response.destroy();
        else notReady(question, response);
      };
    };
    const outcomeOf = async (method: string, respond: Parameters<typeof FakeReplica.start>[0]): Promise<string> =>
      (await post(await consoleFor([await fakeReplica(respond)]), `/grove.v1.CoordinationService/${method}`, '{}')).text;
    const texts = await Promise.all([
      outcomeOf('SetData', lostAtFirst()),
      outcomeOf('SetData', unknown),
      outcomeOf('SetData', (_, response) => json(response, 504, { code: 'deadline_exceeded', message: 'OPERATIONTIMEOUT' })),
      outcomeOf('SetData', notReady),
      outcomeOf('GetData', lostAtFirst()),
    ]);
    expect(texts.map((text) => /[A-Z]{6,}/.exec(text)?.[0])).toEqual([
      'OUTCOMEUNKNOWN',
      'OUTCOMEUNKNOWN',
      'OUTCOMEUNKNOWN',
      'CONNECTIONLOSS',
      'CONNECTIONLOSS',
    ]);
  }, 20_000);

  test.each([
    ['its own cluster', 'one', 200, ['ListMembers', 'Examine']],
    ['another cluster', 'foreign', 502, ['ListMembers']],
  ])('if the endpoint cannot relay, checks an advertised address that leads to %s', async (_, incarnation, status, calls) => {
    const second = await fakeReplica(({ url }, response) =>
      proto(response, url === examine ? new Uint8Array(0) : membership({ incarnation })),
    );
    const members = membership({ incarnation: 'one' }, { replica: 2, clientAddress: second.endpoint });
    const first = await fakeReplica(({ url }, response) =>
      url.endsWith('/Relay') ? json(response, 501, { code: 'unimplemented' }) : proto(response, members),
    );
    const console = await consoleFor([first], { auth: [{ scheme: 'digest', credential: 'bob:secret' }] });
    expect(await post(console, `/replica/2${examine}`, '{}')).toMatchObject({ status, replica: second.endpoint });
    expect(second.requests.map(({ url }) => url.split('/').at(-1))).toEqual(calls);
    expect(decodeListMembersRequest(second.requests[0]?.bytes ?? Buffer.of())).toMatchObject({ allowReadOnly: true, credentials: [] });
    expect(await post(console, `/replica/3${examine}`, '{}')).toMatchObject({
      status: 503,
      text: expect.stringContaining('no replica 3') as string,
    });
  });

  test.each<[string, RelayResponse, number, string]>([
    ['response', { method: 'Examine', response: Uint8Array.of(0x18, 7) }, 200, '"clockMs":7'],
    ['absence', { failure: { kind: 'unreachable', reason: 'why' } }, 503, 'CONNECTIONLOSS: why'],
    ['timeout', { failure: { kind: 'timeout', reason: 'why' } }, 504, 'OPERATIONTIMEOUT: why'],
    ['old version', { failure: { kind: 'unsupported', reason: 'why' } }, 502, 'NOTRELAYED: why'],
  ])("reports a member's %s as the relay saw it", async (_, outcome, status, text) => {
    const unreachable = await fakeReplica((__, response) => response.destroy());
    const members = membership({}, { replica: 2, clientAddress: unreachable.endpoint });
    const relay = await fakeReplica(({ url }, response) =>
      proto(response, url.endsWith('/Relay') ? encodeRelayResponse(outcome) : members),
    );
    expect(await post(await consoleFor([relay]), `/replica/2${examine}`, '{}')).toMatchObject({
      status,
      text: expect.stringContaining(text) as string,
    });
  });

  test('fails over from a replica whose response cannot be decoded', async () => {
    const truncated = await fakeReplica((_, response) => proto(response, membership({}).subarray(0, 3)));
    const good = await fakeReplica((_, response) => proto(response, membership({})));
    const console = await consoleFor([truncated, good]);
    expect(await post(console, '/grove.v1.MaintenanceService/ListMembers', '{}')).toMatchObject({ status: 200, replica: good.endpoint });
  });

  test('pins the first cluster ID that a replica reports, even if the cluster had none at first', async () => {
    const ids = ['', 'first', 'second'];
    const replica = await fakeReplica((_, response) =>
      proto(response, encodeStatusResponse({ role: 'leader', clusterId: ids.shift() } as ReplicaStatus)),
    );
    const console = await consoleFor([replica]);
    for (let call = 0; call < 4; call += 1) await post(console, '/grove.v1.MaintenanceService/Status', '{}');
    expect(replica.requests.map(({ headers }) => headers['grove-cluster-id'])).toEqual([undefined, undefined, 'first', 'first']);
  });
});

test('adds the command-line credentials to every call that accepts them', async () => {
  const replica = await fakeReplica(value);
  const console = await consoleFor([replica], { auth: [{ scheme: 'digest', credential: 'bob:secret' }] });
  await post(console, getData, '{"path":"/a","call":{"minZxid":"7"}}');
  await post(console, '/grove.v1.CoordinationService/GetServerInfo', '{}');
  const credentials = [{ scheme: 'digest', credential: Buffer.from('bob:secret').toString('base64') }];
  expect(replica.requests.map(({ body }) => body)).toEqual([{ path: '/a', call: { minZxid: '7', credentials } }, {}]);
});

test('sends an administrative call as protobuf, with the credentials', async () => {
  const replica = await fakeReplica((_, response) => proto(response, new Uint8Array(0)));
  const console = await consoleFor([replica], { auth: [{ scheme: 'digest', credential: 'bob:secret' }] });
  const query = { owningBelow: '/é', afterSessionId: Number.MAX_SAFE_INTEGER };
  const { text } = await post(console, '/grove.v1.DiagnosticsService/ListSessions', JSON.stringify(query));
  expect(JSON.parse(text)).toEqual({ sessions: [], nextAfter: 0 });
  const request = decodeListSessionsRequest(replica.requests[0]?.bytes ?? Buffer.of());
  expect(request?.query).toMatchObject(query);
  expect(request?.call.credentials.map(({ scheme, credential }) => `${scheme} ${Buffer.from(credential).toString()}`)).toEqual([
    'digest bob:secret',
  ]);
});

test('fails over after a replica rejects a stream', async () => {
  const refuses = await fakeReplica((_, response) => {
    response.writeHead(200, { 'content-type': 'application/x-ndjson' });
    response.end('{"error":{"code":"unavailable","message":"CONNECTIONLOSS: no leader"}}\n');
  });
  const good = await fakeReplica(value);
  const console = await consoleFor([refuses, good]);
  expect(await post(console, '/grove.v1.CoordinationService/Watch', '{}')).toMatchObject({ replica: refuses.endpoint });
  expect(await post(console, getData, '{}')).toMatchObject({ replica: good.endpoint });
});

test('forwards a stream message by message and aborts it if the replica disconnects', async () => {
  const stream: { response?: Parameters<typeof json>[0] } = {};
  const replica = await fakeReplica((_, response) => {
    response.writeHead(200, { 'content-type': 'application/x-ndjson' });
    response.write('{"zxid":"1"}\n');
    stream.response = response;
  });
  const console = await consoleFor([replica]);
  const { origin, hash } = new URL(console.url);
  const watchResponse = await fetch(`${origin}/grove.v1.CoordinationService/Watch`, {
    method: 'POST',
    headers: { origin, 'content-type': 'application/json', authorization: `Bearer ${hash.slice(1)}` },
    body: '{"path":"/"}',
  });
  const reader = watchResponse.body?.getReader();
  expect(Buffer.from((await reader?.read())?.value as Uint8Array).toString()).toBe('{"zxid":"1"}\n');
  stream.response?.destroy();
  await expect(reader?.read()).rejects.toThrow();
});
