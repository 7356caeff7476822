/** The interfaces that need no library: generated gRPC clients, JSON calls, and the HTTP API under /v1/nodes. */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect, type ClientHttp2Session, type ClientHttp2Stream, type IncomingHttpHeaders } from 'node:http2';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { Client, credentials, Metadata } from '@grpc/grpc-js';
import { loadSync, type ServiceDefinition } from '@grpc/proto-loader';
import { repositoryRoot } from '../../cluster/repository';
import { DATA, PERMITS, type Connection, type Interface } from './interfaces';
import { LOGIN, OPERATOR_LOGIN, type Stage } from './stage';

const authorization = (method: string): string => `Basic ${btoa(method.includes('Diagnostics') ? OPERATOR_LOGIN : LOGIN)}`;
/** Waiters repeat their call after at most this time. It is long, so that the cost of a case hardly depends on its duration. */
const LEASE = { timeoutMs: 40_000, waitMs: 20_000 };
const HOLD_KINDS = { exclusive: 'EXCLUSIVE', leader: 'EXCLUSIVE', read: 'READ', write: 'WRITE', semaphore: 'SEMAPHORE' };

/** The fields of all responses that are used here, in protobuf's JSON mapping. */
type Message = Partial<
  Record<'state' | 'token' | 'item' | 'group' | 'sessionId' | 'sessionSecret' | 'nextPageToken' | 'nextAfter', string>
> & {
  readonly remaining?: number;
  readonly events?: unknown[];
  readonly error?: unknown;
};
/** Calls a method such as `Recipe/Hold`, and yields its responses. */
type Transport = (method: string, request: object) => AsyncIterable<Message>;

function callsOver(transport: Transport, disconnect: () => void): Connection {
  const call = async (method: string, request: object): Promise<Message> => {
    let last: Message = {};
    for await (last of transport(method, request));
    return last;
  };
  const acquire = async (method: string, request: object): Promise<Message> => {
    let response: Message = {};
    while (response.state !== 'HOLD_STATE_HELD') {
      response = await call(method, { ...request, ...LEASE, token: response.token });
      if (response.state === 'HOLD_STATE_LOST') throw new Error(`${method} lost its lock node`);
    }
    return response;
  };
  const cleanUp: (() => Promise<unknown>)[] = [];
  let session: Promise<Message> | undefined;
  const inSession = async (): Promise<object> => {
    const { sessionId, sessionSecret } = await (session ??= call('Coordination/OpenSession', { timeoutMs: LEASE.timeoutMs }));
    return { sessionId, sessionSecret };
  };
  return {
    get: (path) => call('Coordination/GetData', { path }),
    create: (path) => call('Coordination/Create', { path, data: btoa(DATA) }),
    remove: (path) => call('Coordination/Delete', { path }),
    children: (path) => call('Coordination/GetChildren', { path }),
    subtree: async (path) => {
      let pageToken: string | undefined;
      do pageToken = (await call('Coordination/GetSubtree', { path, pageToken })).nextPageToken;
      while (pageToken !== undefined && pageToken !== '');
    },
    removeSubtree: (path) => call('Coordination/Delete', { path, subtree: true }),
    watch: (path) =>
      new Promise((started, failed) => {
        let count = 0;
        const follow = async (): Promise<void> => {
          for await (const { events = [] } of transport('Coordination/Watch', { path, withData: true })) {
            count += events.length;
            started(() => count);
          }
        };
        follow().catch(failed);
      }),
    hold: async (path, kind) => {
      const options = { semaphore: { permits: PERMITS }, leader: { election: true } }[kind as string];
      const request = { path, id: randomUUID(), kind: `HOLD_KIND_${HOLD_KINDS[kind]}`, ...options };
      const { token } = await acquire('Recipe/Hold', request);
      return () => call('Recipe/Hold', { ...request, token, release: true });
    },
    register: async (path) => {
      const request = { path, id: randomUUID(), kind: 'HOLD_KIND_INSTANCE', data: btoa(DATA) };
      const { token } = await acquire('Recipe/Hold', request);
      cleanUp.push(() => call('Recipe/Hold', { ...request, token, release: true }));
    },
    enterBarrier: async (path, members) => {
      const id = randomUUID();
      const { group } = await acquire('Recipe/EnterBarrier', { path, id, members });
      return async () => {
        while (((await call('Recipe/LeaveBarrier', { path, id, group, waitMs: LEASE.waitMs })).remaining ?? 0) > 0);
      };
    },
    putItem: (path) => call('Recipe/PutItem', { path, id: randomUUID(), data: btoa(DATA) }),
    takeItem: async (path) => {
      const id = randomUUID();
      const { token, item } = await acquire('Recipe/TakeItem', { path, id });
      return () => call('Recipe/CompleteItem', { path, id, token, item });
    },
    createEphemeral: async (path) => call('Coordination/Create', { path, kind: 'NODE_KIND_EPHEMERAL', call: await inSession() }),
    ephemerals: async (prefix) => call('Coordination/GetEphemerals', { prefix, call: await inSession() }),
    sessions: async () => {
      let afterSessionId = '0';
      do afterSessionId = (await call('Diagnostics/ListSessions', { afterSessionId })).nextAfter ?? '0';
      while (afterSessionId !== '0');
    },
    changes: (path) => call('History/ListChanges', { path, limit: 20 }),
    readAt: (path, zxid) => call('History/ReadAt', { path, at: { zxid }, depth: -1 }),
    diff: (path, zxid) => call('History/Diff', { path, recursive: true, from: { zxid } }),
    close: async () => {
      await Promise.all(cleanUp.map((each) => each()));
      if (session !== undefined) await call('Coordination/CloseSession', await inSession());
      disconnect();
    },
  };
}

export function grpc({ network, caFile }: Stage): Interface {
  const files = ['recipe', 'history', 'diagnostics'].map((name) => `grove/v1/${name}.proto`);
  const services = loadSync(files, { includeDirs: [join(repositoryRoot, 'proto')], longs: String, enums: String, bytes: String });
  const open = (): Promise<Connection> => {
    const client = new Client(network.endpoints[0] ?? '', credentials.createSsl(readFileSync(caFile)), {
      'grpc.ssl_target_name_override': 'localhost',
    });
    const running = new Set<{ cancel(): void }>();
    const transport: Transport = (name, request) => {
      const [service, method = ''] = name.split('/');
      const definition = (services[`grove.v1.${service}Service`] as ServiceDefinition)[method];
      if (definition === undefined) throw new Error(`unknown method ${name}`);
      // On the wire, a unary call is a stream with one response.
      const { path, requestSerialize, responseDeserialize } = definition;
      const metadata = Metadata.fromHttp2Headers({ authorization: authorization(name) });
      const stream = client.makeServerStreamRequest(path, requestSerialize, responseDeserialize, request, metadata);
      running.add(stream.on('status', () => running.delete(stream)));
      return stream;
    };
    const disconnect = (): void => {
      for (const stream of running) stream.cancel();
      client.close();
    };
    return Promise.resolve(callsOver(transport, disconnect));
  };
  return { name: 'grpc', open };
}

async function dial({ network, caFile }: Stage): Promise<ClientHttp2Session> {
  const session = connect(`https://${network.endpoints[0]}`, {
    ca: readFileSync(caFile),
    servername: 'localhost',
    maxSessionMemory: 1_000,
  });
  await once(session, 'remoteSettings');
  return session;
}

async function send(session: ClientHttp2Session, method: string, path: string, headers = {}, body?: string) {
  const stream: ClientHttp2Stream = session.request({ ':method': method, ':path': path, authorization: authorization(path), ...headers });
  if (body !== undefined) stream.end(body);
  const [response] = (await once(stream, 'response')) as [IncomingHttpHeaders];
  if (Number(response[':status']) >= 400) throw new Error(`${method} ${path}: ${await text(stream)}`);
  return { stream, etag: response.etag };
}

export function json(stage: Stage): Interface {
  const open = async (): Promise<Connection> => {
    const session = await dial(stage);
    async function* transport(name: string, request: object): AsyncIterable<Message> {
      const path = `/grove.v1.${name.replace('/', 'Service/')}`;
      const { stream } = await send(session, 'POST', path, { 'content-type': 'application/json' }, JSON.stringify(request));
      for await (const line of createInterface({ input: stream })) {
        const message = JSON.parse(line) as Message;
        if (message.error !== undefined) throw new Error(`${name}: ${line}`);
        yield message;
      }
    }
    return callsOver(transport, () => session.destroy());
  };
  return { name: 'json', open };
}

export function http(stage: Stage): Interface {
  const open = async (): Promise<Connection> => {
    const session = await dial(stage);
    const request = async (method: string, path: string, headers = {}, body?: string): Promise<string | undefined> => {
      const { stream, etag } = await send(session, method, `/v1/nodes${path}`, headers, body);
      await text(stream);
      return etag;
    };
    return {
      get: (path) => request('GET', path),
      create: (path) => request('PUT', path, {}, DATA),
      remove: (path) => request('DELETE', path),
      children: (path) => request('GET', `${path}?children`),
      subtree: (path) => request('GET', `${path}?recursive&format=json`),
      removeSubtree: (path) => request('DELETE', `${path}?recursive`),
      watch: async (path) => {
        let [etag, count] = [await request('GET', path), 0];
        const follow = async (): Promise<void> => {
          for (; ; count++) etag = await request('GET', `${path}?wait=10m`, { 'if-none-match': etag });
        };
        // The loop ends with the connection. After any other failure, the case misses its events.
        follow().catch(() => undefined);
        return () => count;
      },
      close: () => session.destroy(),
    };
  };
  return { name: 'http', open };
}
