import { createMetrics } from '../telemetry';
import type { Tls } from '../configuration/tls';
import { SystemRandom } from '../process/random';
import { TestAuthority } from '../testing/certificates.testkit';
import { FakeEngine } from '../testing/fake-engine.testkit';
import { HoldingClock } from '../testing/holding-clock.testkit';
import { SilentLogger } from '../testing/silent-logger.testkit';
import { PeerServer } from './peer-server';
import { GrpcPeerTransport } from './peer-transport';

const authority = new TestAuthority('CN=Replicas');
const settings = { redialMsMax: 20, keepaliveMs: 5_000, keepaliveTimeoutMs: 5_000, backlogBytesMax: 1_000_000 };
const helloOf = (replica: number) => ({ replica, cluster: 'grove', incarnation: '', featureLevel: 1, process: `p${replica}` });

test('an expired peer certificate is reported once, and the peer connects after renewal', async () => {
  const metrics = createMetrics(() => null);
  const shown: { tls: Tls } = { tls: authority.issue('CN=two', authority.cert, { until: new Date(Date.now() - 60_000) }) };
  const tls: Tls = {
    get cert() {
      return shown.tls.cert;
    },
    get key() {
      return shown.tls.key;
    },
    ca: authority.cert,
  };
  const engine = new FakeEngine();
  const server = new PeerServer(engine, () => helloOf(2), { ...settings, tls }, 1_000_000, new SilentLogger(), metrics);
  const logger = new SilentLogger();
  const transport = new GrpcPeerTransport(
    engine,
    () => helloOf(1),
    { ...settings, tls: authority.issue('CN=one') },
    1_000_000,
    new HoldingClock(),
    new SystemRandom(),
    metrics,
    () => undefined,
    logger,
  );
  try {
    transport.setPeers([{ id: 2, address: `127.0.0.1:${await server.listen('127.0.0.1', 0)}` }]);
    await engine.until(() => engine.resets.length >= 5);
    expect(logger.lines).toMatchObject([{ level: 'error', fields: { peer: 2, reason: 'CERT_HAS_EXPIRED' } }]);
    expect(engine.connected).toEqual([]);
    shown.tls = authority.issue('CN=two');
    await engine.until(() => engine.connected.length === 3);
    expect(logger.lines).toHaveLength(1);
  } finally {
    transport.close();
    server.close();
    metrics.stop();
  }
});
