import { ignoredVariables } from './environment-variables';

test.each([
  ['grove-replica', 'GROVE_BACKUP_ULR', 'GROVE_BACKUP_URL'],
  ['grove-replica', 'GROVE_BACKUP_DIR', 'GROVE_BACKUP_URL'],
  ['grove-replica', 'GROVE_BACKUP_RETENTION', 'GROVE_BACKUP_RETENTION_MS'],
  ['grove-replica', 'GROVE_S3_ENDPOINT', 'GROVE_BACKUP_S3_ENDPOINT'],
  ['grove-replica', 'GROVE_AUDITLOG', 'GROVE_AUDIT_LOG'],
  ['grove-replica', 'GROVE_AUDIT_LOG_FILE', 'GROVE_AUDIT_LOG'],
  ['grove-replica', 'GROVE_MAX_SESSIONS', 'GROVE_SESSIONS_MAX'],
  ['grove-replica', 'GROVE_CLUSTER_NAME', 'GROVE_CLUSTER'],
  ['grove-replica', 'GROVE_REPLICA_ID', 'GROVE_REPLICA'],
  ['grove-replica', 'GROOVE_AUDIT_LOG', 'GROVE_AUDIT_LOG'],
  ['grove-replica', 'grove_audit-log', 'GROVE_AUDIT_LOG'],
  ['grove', 'GROVE_AUDIT_LOG_FILE', 'GROVE_AUDIT_LOG'],
  ['grove', 'GROVE_TLS', 'the option --tls'],
  ['grove', 'GROVE_READ_ONLY', 'the option --read-only'],
  ['grove', 'GROVE_TIMEOUT', 'the option --timeout'],
  ['grove', 'GROVE_ENDPOINT', 'GROVE_ENDPOINTS'],
  ['grove', 'GROVE_TLS_CACERT', 'GROVE_TLS_CERT'],
  ['grove', 'GROVE_TOKEN', 'GROVE_TOKEN_FILE'],
] as const)('%s takes %s for %s', (program, variable, intended) => {
  expect(ignoredVariables({ [variable]: 'secret' }, program)).toEqual([
    { variable, message: `ignoring the unknown environment variable ${variable}; did you mean ${intended}?` },
  ]);
});

test.each(['GROVE_COLOUR', 'GROVE_PORT'])('%s is reported without a far-fetched suggestion', (variable) => {
  expect(ignoredVariables({ [variable]: '1' }, 'grove')[0]?.message).toMatch(/; remove it, or see grove --help$/);
});

test.each(['grove', 'grove-replica'] as const)("%s accepts the other program's variables, and those of Kubernetes", (program) => {
  const links = ['GROVE', 'GROVE_PEERS', 'GROVE_CLIENT'].flatMap((service): [string, string][] => [
    [`${service}_SERVICE_HOST`, '10.0.0.1'],
    [`${service}_SERVICE_PORT`, '7410'],
    [`${service}_SERVICE_PORT_ZOOKEEPER_TLS`, '2281'],
    [`${service}_PORT`, 'tcp://10.0.0.1:7410'],
    [`${service}_PORT_7410_TCP`, 'tcp://10.0.0.1:7410'],
    [`${service}_PORT_7410_TCP_ADDR`, '10.0.0.1'],
    [`${service}_PORT_7410_TCP_PORT`, '7410'],
    [`${service}_PORT_53_UDP_PROTO`, 'udp'],
  ]);
  const others = {
    GROVE_DATA_DIR: '/data',
    GROVE_AUTH: 'a',
    GROVE_LOCK_TOKEN: '7',
    GROVE_TEST_SEED: '1',
    GROVE_EMPTY: '',
    GRPC_TRACE: 'a',
  };
  expect(ignoredVariables({ ...Object.fromEntries(links), ...others, GROUP: 'a', GROOVY_HOME: 'a' }, program)).toEqual([]);
});
