import { request } from 'node:http';
import { Metadata } from '@grpc/grpc-js';
import { ErrorCode, ErrorTrailer, encodeMessage, type ClusterMember, type RelayResponse } from '@grove/wire';
import type * as Console from './start-console';
import { FakeReplica, answers, disconnects, fails, type Reply, type Respond } from './replicas.testkit';

/** Stub the web page's files, because esbuild builds them in a separate step. */
jest.mock('./page-files', () => ({ readPage: () => new Map([['/', { type: 'text/html', content: Buffer.from('<p>the page</p>') }]]) }));
const { startConsole } = jest.requireActual<typeof Console>('./start-console');

const open: { stop(): Promise<void> | void }[] = [];
afterEach(async () => {
  for (const each of open.splice(0)) await each.stop();
});

async function fakeReplica(respond: Respond): Promise<FakeReplica> {
  const replica = await FakeReplica.start(respond);
  open.push(replica);
  return replica;
}

async function consoleFor(
  replicas: readonly FakeReplica[],
  options: Partial<Console.ConsoleOptions> = {},
): Promise<Console.RunningConsole> {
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
function post(console: Console.RunningConsole, path: string, body: string, changed: Readonly<Record<string, string>> = {}): Promise<Got> {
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

const value = answers({ data: 'aGVsbG8=' });
const examination = encodeMessage('ExamineResponse', { status: { role: 'leader' }, clockMs: 7 });

function membership(...members: readonly Partial<ClusterMember>[]): Uint8Array {
  const blank = { replica: 1, voter: true, peerAddress: '', clientAddress: '', incarnation: '' };
  return encodeMessage('ChangeMembersResponse', {
    members: members.map((member) => ({ ...blank, ...member })),
    version: 0,
    featureLevel: 1,
  });
}

describe('request authentication', () => {
  test('forwards an RPC without the headers that authenticate the page', async () => {
    const replica = await fakeReplica(value);
    const console = await consoleFor([replica]);
    expect(await post(console, getData, '{"path":"/a"}')).toEqual({
      status: 200,
      text: expect.stringContaining('"data":"aGVsbG8="') as string,
      replica: replica.endpoint,
    });
    expect(replica.requests).toMatchObject([{ method: 'GetData', body: { path: '/a' } }]);
    const headers = replica.requests[0]?.headers ?? {};
    expect([headers['origin'], headers['authorization'], headers['cookie']]).toEqual([undefined, undefined, undefined]);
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

const notReady = fails(ErrorCode.CONNECTIONLOSS, 'no leader');
const auth = [{ scheme: 'digest', credential: 'bob:secret' }];
const credentials = [{ scheme: 'digest', credential: Buffer.from('bob:secret').toString('base64') }];
const reasonOf = ({ text }: Got): string | undefined => /"message":"([A-Z]+)/.exec(text)?.[1];

describe('replica selection', () => {
  test('fails over from a replica that is down or not ready, and sends later calls to the new replica', async () => {
    const [down, waiting, good] = [await fakeReplica(value), await fakeReplica(notReady), await fakeReplica(value)];
    down.stop();
    const console = await consoleFor([down, waiting, good]);
    expect(await post(console, getData, '{}')).toMatchObject({ status: 200, replica: good.endpoint });
    expect(await post(console, getData, '{}')).toMatchObject({ status: 200, replica: good.endpoint });
    expect(waiting.requests).toHaveLength(1);
  });

  test('retries a write with the same request ID if its response was lost', async () => {
    const [lost, good] = [await fakeReplica(disconnects), await fakeReplica(answers({}))];
    const console = await consoleFor([lost, good]);
    expect(await post(console, '/grove.v1.CoordinationService/SetData', '{"path":"/a"}')).toMatchObject({ status: 200 });
    const ids = [lost, good].map(({ requests }) => (requests[0]?.body['call'] as { requestId: string }).requestId);
    expect(Buffer.from(ids[0] ?? '', 'base64')).toHaveLength(16);
    expect(ids[1]).toBe(ids[0]);
  });

  test('repeats a non-idempotent call only if it was not sent', async () => {
    const [down, lost, other] = [await fakeReplica(value), await fakeReplica(disconnects), await fakeReplica(value)];
    down.stop();
    const console = await consoleFor([down, lost, other]);
    expect(reasonOf(await post(console, '/grove.v1.MaintenanceService/TransferLeadership', '{}'))).toBe('OUTCOMEUNKNOWN');
    expect([lost.requests.length, other.requests.length]).toEqual([1, 0]);
  });

  test('does not repeat a write if the replica forbids it', async () => {
    const metadata = new Metadata();
    metadata.set(ErrorTrailer.name, 'OUTCOMEUNKNOWN');
    const [final, other] = [await fakeReplica((reply) => void reply.emit('error', { code: 2, metadata })), await fakeReplica(value)];
    expect(reasonOf(await post(await consoleFor([final, other]), '/grove.v1.CoordinationService/SetData', '{}'))).toBe('OUTCOMEUNKNOWN');
    expect(other.requests).toEqual([]);
  });

  test('reports OUTCOMEUNKNOWN if any replica may have accepted the write', async () => {
    const lostAtFirst = (): Respond => {
      let requestCount = 0;
      return (reply, received) => ((requestCount += 1) === 1 ? disconnects : notReady)(reply, received);
    };
    const outcomeOf = async (method: string, respond: Respond): Promise<string | undefined> =>
      reasonOf(await post(await consoleFor([await fakeReplica(respond)]), `/grove.v1.CoordinationService/${method}`, '{}'));
    const reasons = await Promise.all([
      outcomeOf('SetData', lostAtFirst()),
      outcomeOf('SetData', fails(ErrorCode.OUTCOMEUNKNOWN)),
      outcomeOf('SetData', fails(ErrorCode.OPERATIONTIMEOUT)),
      outcomeOf('SetData', notReady),
      outcomeOf('GetData', lostAtFirst()),
    ]);
    expect(reasons).toEqual(['OUTCOMEUNKNOWN', 'OUTCOMEUNKNOWN', 'OUTCOMEUNKNOWN', 'CONNECTIONLOSS', 'CONNECTIONLOSS']);
  }, 20_000);

  test.each([
    ['its own cluster', 'one', undefined, ['ListMembers', 'Examine']],
    ['another cluster', 'foreign', 'UNIMPLEMENTED', ['ListMembers']],
  ])('if the endpoint cannot relay, checks an advertised address that leads to %s', async (_, incarnation, reason, calls) => {
    const second = await fakeReplica((reply, received) =>
      answers(received.method === 'Examine' ? examination : membership({ incarnation }))(reply, received),
    );
    const members = membership({ incarnation: 'one' }, { replica: 2, clientAddress: second.endpoint });
    const first = await fakeReplica((reply, received) =>
      (received.method === 'Relay' ? fails(ErrorCode.UNIMPLEMENTED) : answers(members))(reply, received),
    );
    const console = await consoleFor([first], { auth });
    expect(reasonOf(await post(console, `/replica/2${examine}`, '{}'))).toBe(reason);
    expect(second.requests.map(({ method }) => method)).toEqual(calls);
    expect(second.requests[0]?.body).toMatchObject({ call: { allowReadOnly: true, credentials: [] } });
    expect((await post(console, `/replica/3${examine}`, '{}')).text).toContain('no replica 3');
  });

  test.each<[string, RelayResponse, string]>([
    ['response', { examine: examination }, '"clockMs":7'],
    ['absence', { failure: { kind: 'unreachable', reason: 'why' } }, 'CONNECTIONLOSS: why'],
    ['timeout', { failure: { kind: 'timeout', reason: 'why' } }, 'OPERATIONTIMEOUT: why'],
    ['old version', { failure: { kind: 'unsupported', reason: 'why' } }, 'UNIMPLEMENTED: why'],
  ])("reports a member's %s as the relay saw it", async (_, outcome, text) => {
    const unreachable = await fakeReplica(disconnects);
    const members = membership({}, { replica: 2, clientAddress: unreachable.endpoint });
    const relay = await fakeReplica((reply, received) =>
      answers(received.method === 'Relay' ? encodeMessage('RelayResponse', outcome) : members)(reply, received),
    );
    expect((await post(await consoleFor([relay]), `/replica/2${examine}`, '{}')).text).toContain(text);
  });

  test('pins the first cluster ID that a replica reports, even if the cluster had none at first', async () => {
    const [first, second] = ['0f8fad5b-d9cb-469f-a165-70867728950e', '1f8fad5b-d9cb-469f-a165-70867728950e'];
    const ids = ['', first, second];
    const replica = await fakeReplica((reply, received) =>
      answers(encodeMessage('StatusResponse', { role: 'leader', clusterId: ids.shift() }))(reply, received),
    );
    const console = await consoleFor([replica]);
    for (let call = 0; call < 4; call += 1) await post(console, '/grove.v1.MaintenanceService/Status', '{}');
    expect(replica.requests.map(({ headers }) => headers['grove-cluster-id'])).toEqual([undefined, undefined, first, first]);
  });
});

test('adds the command-line credentials to the call options of the page', async () => {
  const replica = await fakeReplica(value);
  await post(await consoleFor([replica], { auth }), getData, '{"path":"/a","call":{"minZxid":"7"}}');
  expect(replica.requests).toMatchObject([{ body: { path: '/a', call: { minZxid: '7', credentials } } }]);
});

test('responds in proto3 JSON, which omits an absent message', async () => {
  const replica = await fakeReplica(answers({ zxid: '9007199254740993' }));
  const { text } = await post(await consoleFor([replica]), '/grove.v1.CoordinationService/Exists', '{}');
  expect(JSON.parse(text)).toEqual({ zxid: '9007199254740993' });
});

test("an administrative response has the CLI's types", async () => {
  const replica = await fakeReplica(answers({ sessions: [{ sessionId: '5' }] }));
  const query = { owningBelow: '/é', afterSessionId: Number.MAX_SAFE_INTEGER };
  const { text } = await post(await consoleFor([replica], { auth }), '/grove.v1.DiagnosticsService/ListSessions', JSON.stringify(query));
  expect(JSON.parse(text)).toMatchObject({ sessions: [{ sessionId: 5, silentMs: null }], nextAfter: 0 });
  expect(replica.requests).toMatchObject([{ body: { ...query, afterSessionId: String(query.afterSessionId), call: { credentials } } }]);
});

test.each(['CoordinationService/Session', 'CoordinationService/constructor', 'NoService/GetData'])('refuses %s', async (path) => {
  expect(reasonOf(await post(await consoleFor([await fakeReplica(value)]), `/grove.v1.${path}`, '{}'))).toBe('UNIMPLEMENTED');
});

/** Opens a stream, and returns the reader of its lines. */
async function openStream(console: Console.RunningConsole, path: string): Promise<ReadableStreamDefaultReader<string> | undefined> {
  const { origin, hash } = new URL(console.url);
  const headers = { origin, 'content-type': 'application/json', authorization: `Bearer ${hash.slice(1)}` };
  const { body } = await fetch(`${origin}/grove.v1.${path}`, { method: 'POST', headers, body: '{}' });
  return body?.pipeThrough(new TextDecoderStream()).getReader();
}

test('forwards a stream message by message, ends it with its error, and then leaves that replica', async () => {
  let fail = (): void => undefined;
  const breaks = await fakeReplica((reply, received) => {
    if (received.method !== 'Watch') return value(reply, received);
    reply.write({ zxid: '1' });
    fail = () => disconnects(reply, received);
  });
  const good = await fakeReplica(value);
  const console = await consoleFor([await fakeReplica(notReady), breaks, good]);
  const reader = await openStream(console, 'CoordinationService/Watch');
  expect((await reader?.read())?.value).toMatch(/^{.*"zxid":"1".*}\n$/);
  fail();
  expect((await reader?.read())?.value).toMatch(/^{"error":{"code":"unavailable","message":"CONNECTIONLOSS/);
  expect(await post(console, getData, '{}')).toMatchObject({ replica: good.endpoint });
});

describe('history', () => {
  const succeeds = answers({});
  /** Starts a replica whose history begins at `zxid`. `respond` serves the streaming RPCs. */
  const replica = (zxid: number, respond: Respond): Promise<FakeReplica> =>
    fakeReplica((reply, received) =>
      (received.method.endsWith('Info') ? answers({ ranges: [{}, { first: { zxid } }] }) : respond)(reply, received),
    );
  const send = async (replicas: readonly FakeReplica[], method: string, body = {}): Promise<Got> =>
    post(await consoleFor(replicas, { auth }), `/grove.v1.HistoryService/${method}`, JSON.stringify(body));
  const callsTo = ({ requests }: FakeReplica): typeof requests => requests.filter(({ method }) => !method.endsWith('Info'));

  test('sends a query, with the credentials, to the replica whose continuous history is longest', async () => {
    const replicas = [await replica(90, succeeds), await replica(7, succeeds)];
    expect(await send(replicas, 'ListChanges', { path: '/a' })).toMatchObject({ status: 200, replica: undefined });
    expect(replicas.map(callsTo)).toMatchObject([[], [{ body: { path: '/a', call: { credentials } } }]]);
  });

  test.each([
    ['ListChanges', {}, 'COMPACTED', fails(ErrorCode.COMPACTED)],
    ['Diff', {}, 'THROTTLEDOP', fails(ErrorCode.THROTTLEDOP)],
    ['ReadAt', {}, 'UNIMPLEMENTED', fails(ErrorCode.UNIMPLEMENTED)],
    ['Restore', { dryRun: true }, 'a disconnect', disconnects],
    ['Restore', {}, 'COMPACTED', fails(ErrorCode.COMPACTED)],
  ])('%s %j tries the next replica after %s', async (method, body, _, respond) => {
    expect(await send([await replica(1, respond), await replica(2, succeeds)], method, body)).toMatchObject({ status: 200 });
  });

  test.each([
    ['Restore', 'OUTCOMEUNKNOWN', disconnects],
    ['Restore', 'OUTCOMEUNKNOWN', notReady],
    ['ListChanges', 'NOAUTH', fails(ErrorCode.NOAUTH)],
  ])('%s is not repeated, and fails with %s', async (method, reason, respond) => {
    const other = await replica(2, succeeds);
    expect(reasonOf(await send([await replica(1, respond), other], method))).toBe(reason);
    expect(callsTo(other)).toEqual([]);
  });

  test('reports COMPACTED if no replica retains the moment, and mentions unavailable replicas', async () => {
    const responses = [fails(ErrorCode.UNIMPLEMENTED), disconnects, fails(ErrorCode.COMPACTED, 'too old')];
    const { text } = await send(await Promise.all(responses.map((respond, at) => replica(at, respond))), 'Diff');
    expect(JSON.parse(text)).toEqual({ code: 'out_of_range', message: 'COMPACTED: too old (a replica that is unavailable may retain it)' });
  });

  test('cancels a restore if the page disconnects', async () => {
    let restore: Reply | undefined;
    const restoring = await replica(1, (reply) => void (restore = reply).write({}));
    const reader = await openStream(await consoleFor([restoring]), 'HistoryService/Restore');
    const cancelled = new Promise((resolve) => restore?.once('cancelled', resolve));
    await reader?.cancel();
    await cancelled;
    expect(restore?.cancelled).toBe(true);
  });
});
