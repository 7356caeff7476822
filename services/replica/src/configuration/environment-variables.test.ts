import { readConfiguration } from './configuration';

const required = ['--replica', '1', '--members', '1=a:7420', '--data-dir', 'data'];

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

test.each([
  ['GROVE_CLIENT_TLS_REQUIRED', 'GROVE_CLIENT_TLS_REQUIRE'],
  ['GROVE_BAKCUP_URL', 'GROVE_BACKUP_URL'],
  ['GROVE_BACKUP_URI', 'GROVE_BACKUP_URL'],
  ['GROOVE_LOGLEVEL', 'GROVE_LOG_LEVEL'],
  ['grove_audit_log', 'GROVE_AUDIT_LOG'],
  ['GROVE_AUDIT_LOG_FILE', 'GROVE_AUDIT_LOG'],
  ['GROVE_MAX_MEMORY', 'GROVE_MEMORY_MAX_BYTES'],
])('the misspelled variable %s is rejected', (name, intended) => {
  const message = `${name} is not a setting; use ${intended}, or unset it.`;
  expect(readConfiguration(required, { [name]: 'secret' }, 'host', '0')).toEqual({ type: 'mistake', message });
});

test('a misspelled override of a specified setting is rejected', () => {
  const environment = { GROVE_LOG_LEVEL: 'info', GROVE_LOG_LEVLE: 'debug' };
  const message = 'GROVE_LOG_LEVLE is not a setting; use GROVE_LOG_LEVEL, or unset it.';
  expect(readConfiguration(required, environment, 'host', '0')).toEqual({ type: 'mistake', message });
});

test.each([
  ['clients', 'ENDPOINTS AUTH AUTH_FILE TOKEN_FILE CHROOT CLIENT_NAME CLUSTER_ID TLS_CA TLS_CERT TLS_KEY TLS_SERVER_NAME', 'x'],
  ['the CLI', 'FROM_AUTH FROM_TLS_CA TO_TLS_KEY LOCK_PATH LOCK_TOKEN WATCH_PATH', 'x'],
  ['scripts', 'HOME VERSION HTTP_HOST', 'x'],
  ['Services', 'PORT PEERS_PORT PORT_7410_TCP PEER_SERVICE_PORT', 'tcp://10.0.0.1:80'],
  ['an empty value', 'BACKUP_URI', ''],
])('variables are not taken for misspellings: %s', (_, names, value) => {
  const environment = Object.fromEntries(names.split(' ').map((name) => [`GROVE_${name}`, value]));
  expect(readConfiguration(required, environment, 'host', '0')).toMatchObject({ type: 'configuration' });
});
