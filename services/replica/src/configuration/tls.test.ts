import { Client, credentials, type ChannelCredentials, type ServiceError } from '@grpc/grpc-js';
import { createMetrics, type Metrics } from '../telemetry';
import { encodeResponse, encodeUnaryRequest } from '@grove/wire';
import { ClientServer } from '../grpc/client-server';
import { PeerServer } from '../peers/peer-server';
import { GrpcPeerTransport } from '../peers/peer-transport';
import { SystemClock } from '../process/clock';
import { SystemRandom } from '../process/random';
import { writeTempFiles, TestAuthority } from '../testing/certificates.testkit';
import { FakeEngine } from '../testing/fake-engine.testkit';
import { HoldingClock } from '../testing/holding-clock.testkit';
import { SilentLogger } from '../testing/silent-logger.testkit';
import { parseCommandLine } from './command-line';
import { readConfiguration, type Configuration } from './configuration';
import type { Tls } from './tls';

const clients = new TestAuthority('CN=Clients');
const peers = new TestAuthority('CN=Replicas');
/** A CA with the same name but a different key. */
const foreign = new TestAuthority('CN=Replicas');
const untrustedCa = new TestAuthority('CN=Untrusted');
const identity = (bytes: Buffer): Buffer => bytes;

const replicaTls = peers.issue('O=Grove,CN=replica-1');
const serverTls = peers.issue('CN=server', clients.cert);
const files = writeTempFiles({
  'server.pem': serverTls.cert,
  'server.key': serverTls.key,
  'clients.pem': clients.cert,
  'replica.pem': replicaTls.cert,
  'replica.key': replicaTls.key,
  'replicas.pem': peers.cert,
  'empty.pem': '',
  'broken.pem': '-----BEGIN CERTIFICATE-----\nTm90IGEgY2VydGlmaWNhdGU=\n-----END CERTIFICATE-----\n',
});
const { file } = files;
afterAll(() => files.remove());

const minimalArgs = ['--replica', '1', '--members', '1=127.0.0.1:7421', '--data-dir', 'unused'];
const clientTls = ['--client-tls-cert', file('server.pem'), '--client-tls-key', file('server.key')];
const clientCa = ['--client-tls-ca', file('clients.pem')];
const peerTls = ['--peer-tls-cert', file('replica.pem'), '--peer-tls-key', file('replica.key'), '--peer-tls-ca', file('replicas.pem')];

function accepted(args: readonly string[], environment: Record<string, string> = {}): Configuration {
  const result = readConfiguration([...minimalArgs, ...args], environment, '', '0');
  if (result.type !== 'configuration') throw new Error(JSON.stringify(result));
  return result.configuration;
}

describe('TLS settings', () => {
  test('connections use plaintext by default', () => {
    expect(accepted([])).toMatchObject({ client: { tls: null, tlsRequire: false }, peer: { tls: null } });
  });

  test('certificates are read from the files named by flags and environment variables', () => {
    const both = accepted([...clientTls, ...clientCa, ...peerTls], { GROVE_CLIENT_TLS_REQUIRE: 'true' });
    expect(both.client).toMatchObject({ tls: { cert: serverTls.cert, key: serverTls.key, ca: clients.cert }, tlsRequire: true });
    expect(both.peer.tls).toMatchObject(replicaTls);
    expect(accepted([...clientTls, ...clientCa, '--client-tls-require']).client.tlsRequire).toBe(true);
    expect(accepted(clientTls, { GROVE_CLIENT_TLS_REQUIRE: 'false' }).client.tlsRequire).toBe(false);
  });

  test.each<[string, readonly string[], RegExp]>([
    ['a certificate without its key', clientTls.slice(0, 2), /--client-tls-cert and --client-tls-key must be set together/],
    ['a key without its certificate', clientTls.slice(2), /--client-tls-cert and --client-tls-key must be set together/],
    ['a CA without a certificate', clientCa, /--client-tls-ca requires --client-tls-cert/],
    ['--client-tls-require without a CA', [...clientTls, '--client-tls-require'], /--client-tls-require requires --client-tls-ca/],
    ['a superuser by certificate without a CA', [...clientTls, '--superuser-x509', 'CN=a'], /--superuser-x509 requires --client-tls-ca/],
    ['peers without a CA', peerTls.slice(0, 4), /--peer-tls-cert requires --peer-tls-ca/],
    ['a missing file', [...clientTls.slice(0, 3), '/nowhere/key'], /--client-tls-key: '\/nowhere\/key' cannot be read \(ENOENT\)/],
    ['the key of another certificate', [...clientTls.slice(0, 3), file('replica.key')], /does not match the certificate in/],
    [
      'a key file without a key',
      [...clientTls.slice(0, 3), file('server.pem')],
      /--client-tls-key: .* does not contain an unencrypted private key/,
    ],
    ['an empty certificate file', ['--client-tls-cert', file('empty.pem'), ...clientTls.slice(2)], /contains no PEM certificate/],
    ['a broken certificate', ['--client-tls-cert', file('broken.pem'), ...clientTls.slice(2)], /contains an invalid certificate/],
    [
      'a CA file without certificates',
      [...clientTls, '--client-tls-ca', file('server.key')],
      /--client-tls-ca: .* contains no PEM certificate/,
    ],
    ['a password as superuser', ['--superuser-digest', 'super:hunter2'], /^--superuser-digest must be USER:HASH/],
  ])('a one-line error without secrets is reported for %s', (_case, args, expected) => {
    const result = readConfiguration([...minimalArgs, ...args], {}, '', '0');
    if (result.type !== 'mistake') throw new Error(result.type);
    expect(result.message).toMatch(expected);
    expect(result.message).not.toMatch(/\n|hunter2|BEGIN/);
  });

  test.each([
    [['true', 'True', 'TRUE', 'yes', 'On', '1'], true],
    [['false', 'False', 'NO', 'off', '0'], false],
  ])('a boolean environment variable can be any of %j', (texts, insecure) => {
    for (const text of texts) expect(parseCommandLine([], { GROVE_INSECURE: text }, '0')).toMatchObject({ values: { insecure } });
  });

  test('a boolean environment variable must be true or false', () => {
    expect(readConfiguration(minimalArgs, { GROVE_CLIENT_TLS_REQUIRE: 'maybe' }, '', '0')).toMatchObject({
      type: 'mistake',
      message: expect.stringMatching(/^GROVE_CLIENT_TLS_REQUIRE='maybe' is invalid\. Expected true or false/) as unknown,
    });
  });
});

describe('client TLS', () => {
  const alice = clients.issue('C=DE,O=Example Org,CN=alice', peers.cert);
  let engine: FakeEngine;
  let metrics: Metrics;
  let server: ClientServer;
  let port: number;

  async function listen(args: readonly string[]): Promise<void> {
    engine = new FakeEngine();
    engine.answer = () => encodeResponse({ zxid: 77, code: 0, result: { type: 'sync' } });
    metrics = createMetrics(() => null);
    server = new ClientServer(engine, accepted(args), new SystemClock(), metrics);
    port = await server.port.listen('127.0.0.1', 0);
  }

  afterEach(async () => {
    metrics.stop();
    await server.close(0);
  });

  /**
   * Makes a call with the given credentials. Returns the caller identities that the engine received, or the gRPC status code if the call
   * failed.
   */
  function call(by: ChannelCredentials): Promise<readonly string[] | number> {
    const client = new Client(`localhost:${port}`, by);
    const request = Buffer.from(encodeUnaryRequest({ type: 'sync', path: '/' }, null));
    return new Promise((resolve) => {
      const done = (error: ServiceError | null): void => {
        client.close();
        resolve(error === null ? (engine.calls.at(-1)?.caller?.identities ?? []) : error.code);
      };
      client.makeUnaryRequest('/grove.v1.CoordinationService/Sync', identity, identity, request, { deadline: Date.now() + 10_000 }, done);
    });
  }

  const withCertificate = (tls: Tls): ChannelCredentials => credentials.createSsl(peers.cert, tls.key, tls.cert);
  const unavailable = 14;

  test('only a certificate signed by the client CA yields an x509 identity', async () => {
    await listen([...clientTls, ...clientCa]);
    expect(await call(withCertificate(alice))).toEqual([
      'ip:127.0.0.1',
      'x509:CN=alice,O=Example Org,C=DE',
      expect.stringMatching(/^key:/),
    ]);
    expect(await call(credentials.createSsl(peers.cert))).toEqual(['ip:127.0.0.1']);
    expect(await call(withCertificate(untrustedCa.issue('C=DE,O=Example Org,CN=alice')))).toEqual(['ip:127.0.0.1']);
    // Connect again: the identities must be the same, even if the second connection resumes the TLS session.
    expect(await call(withCertificate(alice))).toEqual([
      'ip:127.0.0.1',
      'x509:CN=alice,O=Example Org,C=DE',
      expect.stringMatching(/^key:/),
    ]);
  });

  test('--client-tls-require rejects a missing or untrusted certificate', async () => {
    await listen([...clientTls, ...clientCa, '--client-tls-require']);
    expect(await call(withCertificate(alice))).toContain('x509:CN=alice,O=Example Org,C=DE');
    expect(await call(credentials.createSsl(peers.cert))).toBe(unavailable);
    expect(await call(withCertificate(untrustedCa.issue('CN=alice')))).toBe(unavailable);
    expect(engine.calls).toHaveLength(1);
  });

  test('without a client CA, certificates are not requested and yield no identity', async () => {
    await listen(clientTls);
    expect(await call(withCertificate(alice))).toEqual(['ip:127.0.0.1']);
  });

  test('plaintext clients are rejected, and clients that do not trust the CA cannot connect', async () => {
    await listen(clientTls);
    expect(await call(credentials.createInsecure())).toBe(unavailable);
    expect(await call(credentials.createSsl(foreign.cert))).toBe(unavailable);
    expect(engine.calls).toHaveLength(0);
  });
});

describe('peer TLS', () => {
  const open: { close(): void }[] = [];
  afterEach(() => {
    for (const each of open.splice(0)) each.close();
  });

  function replica(id: number, tls: Tls | null): { engine: FakeEngine; transport: GrpcPeerTransport; server: PeerServer } {
    const engine = new FakeEngine();
    const metrics = createMetrics(() => null);
    const settings = { redialMsMax: 100, keepaliveMs: 5_000, keepaliveTimeoutMs: 5_000, backlogBytesMax: 8 * 1024 * 1024, tls };
    const hello = { replica: id, cluster: 'grove', incarnation: '', featureLevel: 1, process: `p${id}` };
    const transport = new GrpcPeerTransport(engine, () => hello, settings, 1_000_000, new HoldingClock(), new SystemRandom(), metrics);
    const server = new PeerServer(
      engine,
      () => hello,
      settings,
      1_000_000,
      new SilentLogger(),
      metrics,
      () => undefined,
    );
    open.push(transport, server, { close: () => metrics.stop() });
    return { engine, transport, server };
  }

  async function dialled(dialler: Tls | null, listener: Tls | null) {
    const a = replica(1, dialler);
    const b = replica(2, listener);
    const port = await b.server.listen('127.0.0.1', 0);
    a.transport.setPeers([{ id: 2, address: `127.0.0.1:${port}` }]);
    return { a, b };
  }

  test('replicas with certificates from the same CA connect', async () => {
    const { a, b } = await dialled(peers.issue('CN=replica-1'), peers.issue('CN=replica-2'));
    await a.engine.until(() => a.engine.connected.length === 3);
    a.transport.send(2, 'append', Uint8Array.of(1, 2));
    await b.engine.until(() => b.engine.peerMessages.length === 1);
    expect(b.engine.peerMessages[0]).toMatchObject({ from: 1, channel: 'append' });
  });

  test.each<[string, Tls | null, Tls | null]>([
    ['a dialer from an untrusted CA', foreign.issue('CN=replica-1', peers.cert), peers.issue('CN=replica-2')],
    ['a listener from an untrusted CA', peers.issue('CN=replica-1'), foreign.issue('CN=replica-2', peers.cert)],
    ['a dialer without a certificate', null, peers.issue('CN=replica-2')],
    ['a listener without a certificate', peers.issue('CN=replica-1'), null],
  ])('rejects %s on every attempt', async (_case, dialler, listener) => {
    const { a, b } = await dialled(dialler, listener);
    await a.engine.until(() => a.engine.resets.length >= 4);
    expect(a.engine.connected).toEqual([]);
    expect(b.engine.peerMessages).toEqual([]);
  });
});
