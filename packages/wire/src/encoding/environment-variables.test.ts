import { CLI_VARIABLES, REPLICA_VARIABLES, ignoredVariables } from './environment-variables';

test.each([
  ['grove-replica', 'GROVE_BACKUP_ULR', 'GROVE_BACKUP_URL'],
  ['grove-replica', 'GROVE_BACKUP_RETENTION', 'GROVE_BACKUP_RETENTION_MS'],
  ['grove-replica', 'GROVE_AUDITLOG', 'GROVE_AUDIT_LOG'],
  ['grove-replica', 'GROVE_MAX_SESSIONS', 'GROVE_SESSIONS_MAX'],
  ['grove-replica', 'GROOVE_AUDIT_LOG', 'GROVE_AUDIT_LOG'],
  ['grove-replica', 'grove_audit-log', 'GROVE_AUDIT_LOG'],
  ['grove', 'GROVE_ENDPOINT', 'GROVE_ENDPOINTS'],
  ['grove', 'GROVE_TLS_CRT', 'GROVE_TLS_CERT'],
] as const)('%s takes %s for %s', (program, variable, intended) => {
  expect(ignoredVariables({ [variable]: 'secret' }, program)).toEqual([
    { variable, message: `ignoring the unknown environment variable ${variable}; did you mean ${intended}?` },
  ]);
});

test.each(['grove', 'grove-replica'] as const)("%s accepts a script's own variables", (program) => {
  const names = `VERSION HOME DIR URL IMAGE BIN PATH PID LOG ROOT HOST PORT USER TOKEN TIMEOUT OUTPUT DATA JOB LOG_FILE BACKUP_DIR HTTP_HOST
    CLUSTER_NAME LOCK_PATH LOCK_ZNODE LOCK_NAME WATCH_PATH WATCH_EXISTS COMMAND`;
  expect(ignoredVariables(Object.fromEntries(names.split(/\s+/).map((name) => [`GROVE_${name}`, '1'])), program)).toEqual([]);
});

test('a near miss is accepted if the real variable is set, or belongs to the other program', () => {
  expect(ignoredVariables({ GROVE_ENDPOINT: 'a:1', GROVE_ENDPOINTS: 'a:1', GROVE_REPLICAS: '3' }, 'grove')).toEqual([]);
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
    GROVE_LOCK_TOKEN: '7',
    GROVE_TEST_SEED: '1',
    GROVE_EMPTY: '',
    GRPC_TRACE: 'a',
  };
  const known = [...CLI_VARIABLES, ...REPLICA_VARIABLES].map((name) => [name, 'a']);
  const variables = [...links, ...known, ...Object.entries({ ...others, GROUP: 'a', GROOVY_HOME: 'a' })];
  expect(variables.flatMap(([name = '', value]) => ignoredVariables({ [name]: value }, program))).toEqual([]);
});
