import { connect as connectTcp } from 'node:net';
import { connect, type TLSSocket } from 'node:tls';
import { SessionResponseBuilder } from '@grove/wire';
import { TestConnection } from '@grove/zookeeper-wire/testing/test-connection';
import { readConfiguration } from '../configuration/configuration';
import { writeTempFiles, TestAuthority } from '../testing/certificates.testkit';
import { FakeEngine } from '../testing/fake-engine.testkit';
import { ZooKeeperServer } from './server';

const authority = new TestAuthority('CN=Clients');
const untrustedCa = new TestAuthority('CN=Untrusted');
const serverTls = authority.issue('CN=server', authority.cert);
const files = writeTempFiles({ 'server.pem': serverTls.cert, 'server.key': serverTls.key, 'clients.pem': authority.cert });
const { file } = files;
const sockets: TLSSocket[] = [];
let server: ZooKeeperServer;
let engine: FakeEngine;
const refused: string[] = [];
let port: number;

async function serve(...flags: string[]): Promise<void> {
  const tls = ['--client-tls-cert', file('server.pem'), '--client-tls-key', file('server.key'), '--client-tls-ca', file('clients.pem')];
  const args = ['--replica', '1', '--members', '1=127.0.0.1:7421', '--data-dir', 'unused', '--zookeeper', ...tls, ...flags];
  const result = readConfiguration(args, {}, '', '0');
  if (result.type !== 'configuration') throw new Error(JSON.stringify(result));
  engine = new FakeEngine();
  refused.length = 0;
  server = new ZooKeeperServer(engine, result.configuration, 7411, (reason) => refused.push(reason));
  port = await server.listen('127.0.0.1', 0);
}

/** Connects a client that presents a certificate for `subject`, or no certificate if `subject` is null. */
function dial(issuer: TestAuthority, subject: string | null): TestConnection {
  const own = subject === null ? null : issuer.issue(subject);
  const certificate = own === null ? {} : { cert: own.cert, key: own.key };
  const socket: TLSSocket = connect({ port, host: '127.0.0.1', rejectUnauthorized: false, ...certificate });
  sockets.push(socket);
  const client = new TestConnection((bytes) => socket.write(bytes));
  socket.on('data', (piece: Buffer) => client.take(piece));
  socket.on('error', () => undefined);
  socket.on('close', () => client.closed());
  return client;
}

afterEach(async () => {
  for (const socket of sockets.splice(0)) socket.destroy();
  await server.close(0);
});
afterAll(() => files.remove());

test.each([
  [
    'a trusted certificate authenticates its subject',
    authority,
    'O=Example,CN=alice',
    ['ip:127.0.0.1', 'x509:CN=alice,O=Example', expect.stringMatching(/^key:/) as string],
  ],
  ['an untrusted certificate is accepted without an identity', untrustedCa, 'CN=mallory', ['ip:127.0.0.1']],
  ['a certificate is optional', authority, null, ['ip:127.0.0.1']],
])('over TLS %s', async (_name, issuer, subject, identities) => {
  await serve();
  const client = dial(issuer, subject);
  const connected = client.connect();
  await engine.until(() => (engine.streams[0]?.frames.length ?? 0) > 0);
  const [stream] = engine.streams;
  expect(stream?.caller?.identities).toEqual(identities);
  const builder = new SessionResponseBuilder();
  const started = {
    sessionId: 7,
    sessionSecret: new Uint8Array(16),
    timeoutMs: 9_000,
    generation: 1,
    lastSequence: 0,
    zxid: 50,
    replica: 1,
  };
  builder.started(started);
  stream?.sink.send(builder.take());
  expect((await connected).sessionId).toBe(7n);
  const authReply = await client.request({ type: 'auth', scheme: 'x509', proof: new Uint8Array(0) });
  expect(authReply?.error).toBe(identities.length > 1 ? 0 : -115);
});

test('--client-tls-require rejects clients without a trusted certificate', async () => {
  await serve('--client-tls-require');
  for (const client of [dial(authority, null), dial(untrustedCa, 'CN=mallory')]) {
    await expect(client.connect()).rejects.toThrow('closed');
  }
  void dial(authority, 'CN=alice')
    .connect()
    .catch(() => undefined);
  await engine.until(() => engine.streams.length === 1);
  expect(server.refusedClients).toBe(2);
});

test('a TLS port rejects plaintext and times out a missing handshake', async () => {
  await serve('--session-timeout-min-ms', '100');
  for (const words of ['srvr', '', 'a longer request']) {
    const socket = connectTcp(port, '127.0.0.1', () => socket.write(words));
    let received = '';
    socket.on('data', (piece) => (received += piece.toString('latin1')));
    socket.on('error', () => undefined);
    await new Promise((resolve) => socket.once('close', resolve));
    expect(received).not.toContain('Zookeeper');
  }
  expect(engine.streams).toHaveLength(0);
  expect(refused).toEqual(['tls_abandoned', 'tls_abandoned', 'tls_handshake']);
  // The first two are health checks, which send less than a TLS record header.
  expect(server.refusedClients).toBe(1);
});
