import { createMetrics } from '../telemetry';
import type { PeerSettings } from '../configuration/configuration';
import type { Tls } from '../configuration/tls';
import { SystemRandom } from '../process/random';
import { TestAuthority } from '../testing/certificates.testkit';
import { FakeEngine } from '../testing/fake-engine.testkit';
import { HoldingClock } from '../testing/holding-clock.testkit';
import { SilentLogger } from '../testing/silent-logger.testkit';
import { DialLog } from './dial-log';
import { PeerServer } from './peer-server';
import { GrpcPeerTransport } from './peer-transport';

const [ours, theirs] = [new TestAuthority('CN=Ours'), new TestAuthority('CN=Theirs')];
const valid = ours.issue('CN=replica');
const metrics = createMetrics(() => null);
afterAll(() => metrics.stop());

const settingsOf = (tls: Tls | null = null): PeerSettings => ({
  redialMsMax: 5,
  keepaliveMs: 5_000,
  keepaliveTimeoutMs: 5_000,
  backlogBytesMax: 1_000_000,
  tls,
});

interface Mistake {
  readonly dialerTls?: Tls;
  readonly listenerTls?: Tls;
  readonly listenerHello?: { readonly replica?: number; readonly cluster?: string };
  readonly isStopped?: boolean;
}

test.each<[string, Mistake, RegExp]>([
  ['a closed port', { isStopped: true }, /nothing listens.*ECONNREFUSED.*--peer-port/],
  ['another cluster name', { listenerHello: { cluster: 'other' } }, /rejects this replica.*cluster name mismatch.*same --cluster/],
  ['a duplicate ID', { listenerHello: { replica: 1 } }, /rejects this replica.*same replica ID \(1\).*own --replica/],
  ['TLS only on the dialer', { dialerTls: valid }, /this replica uses TLS, but the port does not.*on all replicas or on none/],
  ['TLS only on the listener', { listenerTls: valid }, /(requires|peer uses) TLS.*on all replicas or on none/],
  ['an unknown CA', { dialerTls: valid, listenerTls: theirs.issue('CN=replica', ours.cert) }, /failed verification.*--peer-tls-ca/],
  [
    'a CA that the peer lacks',
    { dialerTls: theirs.issue('CN=replica', ours.cert), listenerTls: valid },
    /does not accept this replica's cert/,
  ],
  [
    'a certificate for another name',
    { dialerTls: valid, listenerTls: ours.issue('CN=replica', ours.cert, {}, ['other']) },
    /ALTNAME_INVALID.*add 127.0.0.1 to the subject alternative names/,
  ],
])('%s is logged once, with its cause and remedy', async (_name, { dialerTls, listenerTls, listenerHello, isStopped }, expected) => {
  const hello = { replica: 1, cluster: 'grove', incarnation: '', featureLevel: 1, process: 'p' };
  const engine = new FakeEngine();
  const logger = new SilentLogger();
  const clock = new HoldingClock();
  clock.nowMs = () => 1_000 * engine.resets.length;
  const self = () => ({ ...hello, replica: 2, ...listenerHello });
  const server = new PeerServer(new FakeEngine(), self, settingsOf(listenerTls), 1_000, new SilentLogger(), metrics);
  const random = new SystemRandom();
  const transport = new GrpcPeerTransport(engine, () => hello, settingsOf(dialerTls), 1_000, clock, random, metrics, undefined, logger);
  try {
    const address = `127.0.0.1:${await server.listen('127.0.0.1', 0)}`;
    if (isStopped === true) server.close();
    transport.setPeers([{ id: 2, address }]);
    await engine.until(() => engine.resets.length >= 8);
    expect(logger.lines.map(({ message, fields }) => `${message} ${JSON.stringify(fields)}`)).toEqual([expect.stringMatching(expected)]);
  } finally {
    transport.close();
    server.close();
  }
});

test('a short outage is not logged, and a long one is logged every five minutes', () => {
  const logger = new SilentLogger();
  let seconds = 0;
  const log = new DialLog(2, 'host:7420', logger, { nowMs: () => 1_000 * seconds });
  const failUntil = (end: number): number => {
    for (; seconds < end; seconds += 1) log.onFailed({ cause: 'down', reason: '', remedy: '', mayPass: true });
    return logger.lines.length;
  };
  expect(failUntil(3)).toBe(0);
  log.onConnected(null);
  expect([6, 7, 306, 307].map(failUntil)).toEqual([0, 1, 1, 2]);
});

test("another replica at a peer's address is logged once", () => {
  const logger = new SilentLogger();
  const log = new DialLog(2, 'host:7420', logger, { nowMs: () => 0 });
  for (const listener of [undefined, 2, 3, 3]) log.onConnected(null, listener);
  expect(logger.lines).toMatchObject([{ fields: { peer: 2, reason: 'the process at this address has --replica 3' } }]);
});
