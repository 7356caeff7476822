import { createMetrics } from '../telemetry';
import { SilentLogger } from '../testing/silent-logger.testkit';
import { ADDRESSES_MAX, PlaintextConnections } from './plaintext-connections';

test('every plaintext connection is counted, but the log names an address once per period, and a limited number of addresses', async () => {
  const metrics = createMetrics(() => null);
  metrics.stop();
  const logger = new SilentLogger();
  const log = jest.spyOn(logger, 'log');
  let nowMs = 0;
  const connections = new PlaintextConnections('client', metrics, logger, () => nowMs);
  connections.opened('10.0.0.1');
  connections.opened('10.0.0.1');
  connections.closed();
  expect(log.mock.calls).toEqual([['info', 'accepted a plaintext connection', { port: 'client', from: '10.0.0.1' }]]);
  const text = await metrics.registry.metrics();
  expect(text).toContain('grove_plaintext_connections{port="client"} 1\n');
  expect(text).toContain('grove_plaintext_connections_accepted_total{port="client"} 2\n');

  for (let n = 0; n < 2 * ADDRESSES_MAX; n++) connections.opened(`fd00::${n}`);
  expect(log).toHaveBeenCalledTimes(ADDRESSES_MAX);
  nowMs += 10 * 60_000;
  connections.opened('10.0.0.1');
  expect(log).toHaveBeenCalledTimes(ADDRESSES_MAX + 1);
});
