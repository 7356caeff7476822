import { connect, type Socket } from 'node:net';
import { OperationField, SessionResponseBuilder, encodeResponse, visitSessionRequest, type OperationResult, type Stat } from '@grove/wire';
import { TestConnection } from '@grove/zookeeper-wire/testing/test-connection';
import { readConfiguration, type Configuration } from '../configuration/configuration';
import { FakeEngine, type FakeStream } from '../testing/fake-engine.testkit';
import { ZooKeeperServer } from './server';

/** Fixtures for tests that connect ZooKeeper clients over sockets to a server with a fake engine. */

export const SECRET = new Uint8Array(16).fill(7);
export const STARTED = {
  sessionId: 2 ** 40,
  sessionSecret: SECRET,
  timeoutMs: 9_000,
  generation: 1,
  lastSequence: 0,
  zxid: 50,
  replica: 1,
};
export const OPEN = [{ rights: 31, scheme: 'world', id: 'anyone' }];

export const STAT: Stat = {
  czxid: 1,
  mzxid: 2,
  pzxid: 3,
  ctimeMs: 4,
  mtimeMs: 5,
  version: 0,
  cversion: 0,
  aversion: 0,
  kind: 'persistent',
  ownerSessionId: 0,
  ttlMs: 0,
  dataLength: 4,
  numChildren: 0,
};

export let engine: FakeEngine;
export let server: ZooKeeperServer;
export let port: number;
export const sockets: Socket[] = [];
/** The reasons for which the current server rejected connections. */
export const refused: string[] = [];
/** The level, message and fields of each entry that the current server has logged. */
export const logged: unknown[] = [];

export function configured(...flags: string[]): Configuration {
  const members = '1=127.0.0.1:7421/127.0.0.1:7411,2=127.0.0.1:7422/127.0.0.1:7412';
  const result = readConfiguration(['--replica', '1', '--members', members, '--data-dir', '/d', '--zookeeper', ...flags], {}, '', '0');
  if (result.type !== 'configuration') throw new Error(result.type === 'mistake' ? result.message : 'help');
  return result.configuration;
}

export async function serve(...flags: string[]): Promise<void> {
  engine = new FakeEngine();
  refused.length = 0;
  logged.length = 0;
  const logger = { log: (...entry: unknown[]): void => void logged.push(entry) };
  server = new ZooKeeperServer(engine, configured(...flags), 7411, (reason) => refused.push(reason), undefined, null, logger);
  port = await server.listen('127.0.0.1', 0);
}

export interface Client extends TestConnection {
  readonly socket: Socket;
}

export async function dial(): Promise<Client> {
  const socket = connect(port, '127.0.0.1');
  sockets.push(socket);
  const client = Object.assign(new TestConnection((bytes) => socket.write(bytes)), { socket });
  socket.on('data', (piece: Buffer) => client.take(piece));
  socket.on('error', () => undefined);
  socket.on('close', () => client.closed());
  await new Promise((resolve) => socket.once('connect', resolve));
  return client;
}

/** Describes the requests that an engine stream has received. */
export function describeRequests(stream: FakeStream): string[] {
  const words: string[] = [];
  for (const frame of stream.frames) {
    visitSessionRequest(frame, {
      onOpen: (timeoutMs, readOnly) => words.push(`open ${timeoutMs} ${readOnly}`),
      onAttach: (id, secret, zxid, readOnly) => words.push(`attach ${id} ${Buffer.from(secret).toString('hex')} ${zxid} ${readOnly}`),
      onAcknowledged: (sequence) => words.push(`acknowledged ${sequence}`),
      onRequest: (_frame, { id, operationField }) => words.push(`${nameOf(operationField)} ${id}`),
      onPing: (id) => words.push(`ping ${id}`),
    });
  }
  return words;
}

export function nameOf(field: number): string {
  return Object.entries(OperationField).find(([, number]) => number === field)?.[0] ?? 'nothing';
}

export function sendFromEngine(stream: FakeStream, fill: (builder: SessionResponseBuilder) => void): void {
  const builder = new SessionResponseBuilder();
  fill(builder);
  stream.sink.send(builder.take());
}

export async function streamOf(index: number): Promise<FakeStream> {
  await engine.until(() => engine.streams.length > index && (engine.streams[index]?.frames.length ?? 0) > 0);
  const stream = engine.streams[index];
  if (stream === undefined) throw new Error('no stream');
  return stream;
}

/** Connects a client and starts its session. */
export async function connectWithSession(more: Partial<typeof STARTED> = {}): Promise<{ client: Client; stream: FakeStream }> {
  const client = await dial();
  const connected = client.connect();
  const stream = await streamOf(engine.streams.length);
  sendFromEngine(stream, (builder) => builder.started({ ...STARTED, ...more }));
  await connected;
  stream.frames.length = 0;
  return { client, stream };
}

export function answer(stream: FakeStream, id: number, zxid: number, code = 0, result?: OperationResult): void {
  sendFromEngine(stream, (builder) => builder.answer(id, encodeResponse({ zxid, code, ...(result !== undefined && { result }) })));
}

/** Starts a new server for each test in the file. */
export function serveEachTest(): void {
  beforeEach(() => serve());
  afterEach(async () => {
    for (const socket of sockets.splice(0)) socket.destroy();
    await server.close(0);
  });
}
