import { readConfiguration } from './configuration';

const required = ['--replica', '1', '--members', '1=a:7420', '--data-dir', 'data'];

test.each([
  [['--block-max-bytes', '4096'], {}, '--block-max-bytes can no longer be set; remove it.'],
  [[], { GROVE_PEER_KEEPALIVE_MS: '500' }, 'GROVE_PEER_KEEPALIVE_MS can no longer be set; remove it.'],
  [['--log-cache-bytes=1'], { GROVE_BLOCK_MAX_BYTES: '1' }, '--log-cache-bytes, GROVE_BLOCK_MAX_BYTES can no longer be set; remove them.'],
])('a removed setting is rejected: %j %j', (args, environment, message) => {
  expect(readConfiguration([...required, ...args], environment, 'host', '0')).toEqual({ type: 'mistake', message });
});

test('an empty variable of a removed setting counts as unset', () => {
  expect(readConfiguration(required, { GROVE_BLOCK_MAX_BYTES: '' }, 'host', '0').type).toBe('configuration');
});

test('GROVE_TEST_TUNING overrides only the values that it names', () => {
  const environment = { GROVE_TEST_TUNING: JSON.stringify({ engine: { blockBytesMax: 4_096 }, peer: { keepaliveMs: 500 } }) };
  expect(readConfiguration(required, environment, 'host', '0')).toMatchObject({
    configuration: {
      engine: { blockBytesMax: 4_096 },
      peer: { keepaliveMs: 500, keepaliveTimeoutMs: 5_000 },
      client: { keepaliveMs: 20_000 },
    },
  });
});

test('the variables of Services named grove-client and grove-peer do not set the ports', () => {
  const links = { GROVE_CLIENT_PORT: 'tcp://10.0.0.1:80', GROVE_PEER_PORT: 'tcp://10.0.0.2:80' };
  const result = readConfiguration(required, links, 'host', '0');
  expect(result).toMatchObject({ configuration: { clientPort: 7410, peerPort: 7420 } });
});
