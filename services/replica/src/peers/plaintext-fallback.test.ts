import { createServer, type AddressInfo } from 'node:net';
import { createMetrics } from '../telemetry';
import type { PeerSettings } from '../configuration/configuration';
import type { Tls } from '../configuration/tls';
import { SystemRandom } from '../process/random';
import { TestAuthority } from '../testing/certificates.testkit';
import { HoldingClock } from '../testing/holding-clock.testkit';
import { SilentLogger } from '../testing/silent-logger.testkit';
import { identify } from './identify';
import type { PeerHello } from './peer-protocol';
import { PeerServer } from './peer-server';
import { GrpcPeerTransport } from './peer-transport';
import { callRelay } from './relay-call';

const authority = new TestAuthority('CN=Replicas');
const trusted = authority.issue('CN=replica', authority.cert);
const untrusted = new TestAuthority('CN=Other').issue('CN=replica', authority.cert);
const clock = new HoldingClock();
const metrics = createMetrics(() => null);
const helloOf = (replica: number): PeerHello => ({
  replica,
  cluster: 'grove',
  incarnation: `own-${replica}`,
  featureLevel: 1,
  process: `p${replica}`,
});

function settingsOf(tls: Tls | null, allowsPlaintext: boolean): PeerSettings {
  return { redialMsMax: 1_000, keepaliveMs: 10_000, keepaliveTimeoutMs: 10_000, backlogBytesMax: 1_000_000, tls, allowsPlaintext };
}

const plaintext = settingsOf(null, false);
const both = settingsOf(trusted, true);
const tlsOnly = settingsOf(trusted, false);

afterAll(() => metrics.stop());

test.each<[string, PeerSettings, PeerSettings, 'tls' | 'plaintext' | 'unreachable', string | null]>([
  ['a replica without TLS reaches one that allows plaintext', plaintext, both, 'plaintext', null],
  ['a replica that allows plaintext reaches one without TLS', both, plaintext, 'plaintext', 'does not use TLS'],
  ['two replicas that allow plaintext use TLS', both, both, 'tls', null],
  ['a replica that allows plaintext reaches one that requires TLS', both, tlsOnly, 'tls', null],
  ["an untrusted listener's certificate causes a fallback", both, settingsOf(untrusted, true), 'plaintext', 'failed verification'],
  ["an untrusted dialer's certificate causes a fallback", settingsOf(untrusted, true), both, 'plaintext', 'does not trust'],
  ['a replica that requires TLS never dials in plaintext', tlsOnly, plaintext, 'unreachable', null],
  ['a replica that requires TLS refuses the fallback', settingsOf(untrusted, true), tlsOnly, 'unreachable', null],
])('%s', async (_name, dialer, listener, expected, reason) => {
  let firstEvent: (event: string) => void = () => undefined;
  const events = {
    onPeerHello: (_from: number, _dialer: unknown, verified: (status: 'counts') => void) => verified('counts'),
    onPeerMessage: () => undefined,
    onPeerConnected: () => firstEvent('connected'),
    onPeerReset: () => firstEvent('reset'),
  };
  const server = new PeerServer(
    { ...events, onPeerReset: () => undefined },
    () => helloOf(2),
    listener,
    10_000,
    new SilentLogger(),
    metrics,
  );
  server.serveRelay((_request, respond, _reject, isTls) => respond(Buffer.from(isTls ? 'tls' : 'plaintext')));
  const address = `127.0.0.1:${await server.listen('127.0.0.1', 0)}`;
  const logger = new SilentLogger();
  const transport = new GrpcPeerTransport(events, () => helloOf(1), dialer, 10_000, clock, new SystemRandom(), metrics, undefined, logger);
  try {
    transport.setPeers([{ id: 2, address }]);
    // A reset makes the engine suspect that the peer has died, so a successful fallback must not cause one.
    expect(await new Promise((resolve) => (firstEvent = resolve))).toBe(expected === 'unreachable' ? 'reset' : 'connected');
    const reasons = logger.lines.filter(({ message }) => message.includes('in plaintext')).map(({ fields }) => fields['reason']);
    expect(reasons).toEqual(reason === null ? [] : [expect.stringContaining(reason)]);
    const identity = await new Promise((resolve) => identify(2, address, helloOf(1), dialer, clock, resolve));
    expect(identity === null).toBe(expected === 'unreachable');
    const relayed = await new Promise((resolve) =>
      callRelay(address, Buffer.from('?'), 5_000, dialer, clock, (result) => resolve('kind' in result ? result.kind : String(result))),
    );
    expect(relayed).toBe(expected);
  } finally {
    transport.close();
    server.close();
  }
});

test('a peer that is slow to respond causes no fallback', async () => {
  let connections = 0;
  // The call times out only after the peer has accepted the connection.
  const held = new HoldingClock();
  held.holdFromMs = 0;
  const server = createServer((socket) => {
    connections += 1;
    held.holdFromMs = Infinity;
    socket.resume().on('error', () => undefined);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  expect(await new Promise((resolve) => callRelay(address, Buffer.from('?'), 200, both, held, resolve))).toMatchObject({
    kind: 'timeout',
  });
  await new Promise((resolve) => server.close(resolve));
  expect(connections).toBe(1);
});
