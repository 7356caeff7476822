/**
 * Finds misspelt `GROVE_*` variables. Scripts also use the prefix for their own variables, so only near misses are reported.
 * The lists omit the prefix. Tests compare them with the settings and options of both programs.
 */
const PREFIX = 'GROVE_';

export const REPLICA_VARIABLES: readonly string[] = namesIn(`
  ALLOWED_HOSTS APPEND_MESSAGE_MAX_BYTES APPEND_WINDOW_BYTES AUDIT_LOG AUDIT_LOG_MAX_BYTES BACKUP_INTERVAL_MS BACKUP_RECIPIENTS
  BACKUP_RETENTION_MS BACKUP_S3_ENDPOINT BACKUP_S3_REGION BACKUP_URL BLOCK_MAX_BYTES BROWSER_ORIGINS CLIENTS_BACKLOG_MAX_BYTES
  CLIENT_ADDRESS_CONNECTIONS_MAX CLIENT_ALLOW_PLAINTEXT CLIENT_BACKLOG_MAX_BYTES CLIENT_CONNECTIONS_MAX
  CLIENT_CONNECTION_STREAMS_MAX CLIENT_KEEPALIVE_MS CLIENT_KEEPALIVE_TIMEOUT_MS CLIENT_PORT CLIENT_STREAMS_MAX CLIENT_TLS_CA
  CLIENT_TLS_CERT CLIENT_TLS_KEY CLIENT_TLS_REQUIRE CLIENT_WORKERS CLUSTER DATA_DIR DATA_MAX_BYTES DISK_RESERVE_BYTES
  ELECTION_TIMEOUT_MAX_MS ELECTION_TIMEOUT_MIN_MS FORM FOUR_LETTER_WORDS FRAME_MAX_BYTES HEARTBEAT_INTERVAL_MS
  HISTORY_DISK_MAX_BYTES HISTORY_MAX_BYTES HISTORY_QUERIES_MAX HISTORY_QUERY_MEMORY_BYTES HISTORY_RETENTION_MS HTTP_PORT
  IDENTITY_REQUESTS_MAX_PER_SECOND IDENTITY_SESSIONS_MAX IDENTITY_WINDOW_REQUESTS JOIN KERBEROS_AUTH_TO_LOCAL KERBEROS_KEYTAB
  KERBEROS_PRINCIPAL KERBEROS_REMOVE_HOST KERBEROS_REMOVE_REALM KERBEROS_SUPERUSERS KUBERNETES_ACCOUNT_DIR KUBERNETES_INTERVAL_MS
  KUBERNETES_SERVICE LAG_MAX_MS LISTEN_HOST LOG_CACHE_BYTES LOG_KEEP_ENTRIES LOG_LEVEL MEMBERS MEMORY_MAX_BYTES MULTI_MAX_PARTS
  OTLP_ENDPOINT OUTSTANDING_MAX_REQUESTS PATH_MAX_BYTES PEER_ALLOW_PLAINTEXT PEER_BACKLOG_MAX_BYTES PEER_KEEPALIVE_MS
  PEER_KEEPALIVE_TIMEOUT_MS PEER_PORT PEER_REDIAL_MAX_MS PEER_TLS_CA PEER_TLS_CERT PEER_TLS_KEY PENDING_MAX_BYTES PERSIST_STALL_MS
  PREFERRED_LEADERS PREVIOUS_MEMBERS QUICK_ELECTION_DELAY_MAX_MS REAP_INTERVAL_MS REPLICA SCHEDULED_BACKUP_MAX_AGE_HOURS
  SESSIONS_MAX SESSION_TIMEOUT_DEFAULT_MS SESSION_TIMEOUT_MAX_MS SESSION_TIMEOUT_MIN_MS SESSION_WATCHES_MAX SHUTDOWN_PAUSE_MS
  SHUTDOWN_QUORUM_WAIT_MS SHUTDOWN_TIMEOUT_MS SLOW_REQUEST_MS SNAPSHOTS_KEPT SNAPSHOT_EVERY_BYTES SNAPSHOT_EVERY_ENTRIES
  SUPERUSER_DIGEST SUPERUSER_X509 TOKEN_AUDIENCE TOKEN_GROUPS_CLAIM TOKEN_ISSUER TOKEN_KEYS TOKEN_KUBERNETES TOKEN_NAME_CLAIM
  VALUE_HISTORY_MAX_BYTES WAITING_MAX_BYTES WATCHES_MAX_BYTES ZOOKEEPER ZOOKEEPER_ADDRESS_CONNECTIONS_MAX ZOOKEEPER_ADMIN_PORT
  ZOOKEEPER_ALLOW_PLAINTEXT ZOOKEEPER_AWAIT_MIGRATION ZOOKEEPER_BUFFER_MAX_BYTES ZOOKEEPER_ENFORCE_QUOTA ZOOKEEPER_PORT
  ZOOKEEPER_RECONFIG ZOOKEEPER_REHEARSAL_PORT ZOOKEEPER_TLS_PORT
`);

export const CLI_VARIABLES: readonly string[] = [
  ...namesIn('AUTH AUTH_FILE CHROOT CLIENT_NAME CLUSTER_ID ENDPOINTS TLS_CA TLS_CERT TLS_KEY TLS_SERVER_NAME TOKEN_FILE'),
  ...namesIn('BACKUP_S3_ENDPOINT BACKUP_S3_REGION'),
  ...['FROM', 'TO'].flatMap((direction) =>
    namesIn(
      'AUTH AUTH_FILE SASL SASL_PASSWORD SASL_PASSWORD_FILE SASL_SERVICE SASL_USER TLS_CA TLS_CERT TLS_KEY TLS_SERVER_NAME',
      `${PREFIX}${direction}_`,
    ),
  ),
];

export interface IgnoredVariable {
  readonly variable: string;
  /** Never contains the value, which may be a secret. */
  readonly message: string;
}

/** Returns the variables that are near misses of a variable of `program`, unless that variable is set too. */
export function ignoredVariables(
  environment: Readonly<Record<string, string | undefined>>,
  program: 'grove' | 'grove-replica',
): IgnoredVariable[] {
  const known = program === 'grove' ? CLI_VARIABLES : REPLICA_VARIABLES;
  return Object.entries(environment).flatMap(([variable, value = '']) => {
    if (!/^gr/i.test(variable) || value === '' || known.includes(variable) || isServiceLink(variable, value)) return [];
    const name = variable.toUpperCase().replaceAll(/[-.]/g, '_');
    const intended = known.find((each) => isOneTypoApart(name, each) || wordsOf(name) === wordsOf(each));
    if (intended === undefined || environment[intended]) return [];
    return [{ variable, message: `ignoring the unknown environment variable ${variable}; did you mean ${intended}?` }];
  });
}

/** Returns true for the variables that Kubernetes injects for every Service in the namespace, such as `GROVE_PORT=tcp://10.0.0.1:7410`. */
export function isServiceLink(variable: string, value: string): boolean {
  if (variable.endsWith('_PORT') && /^(tcp|udp|sctp):\/\//.test(value)) return true;
  return /_(SERVICE_(HOST|PORT(_\w+)?)|PORT_\d+_(TCP|UDP|SCTP)(_ADDR|_PORT|_PROTO)?)$/.test(variable);
}

function namesIn(list: string, prefix = PREFIX): string[] {
  return list
    .trim()
    .split(/\s+/)
    .map((name) => prefix + name);
}

/** Returns the words of a name in a canonical order, without a unit of time or size. */
function wordsOf(name: string): string {
  return name
    .replace(/_(MS|SECONDS|HOURS|BYTES)$/, '')
    .split('_')
    .sort()
    .join();
}

/**
 * Returns true if at most one letter is added, omitted, replaced or swapped with its neighbor. Two letters often make another word, as in
 * ROOT and CHROOT, or HTTP_HOST and HTTP_PORT.
 */
function isOneTypoApart(one: string, other: string): boolean {
  let at = 0;
  while (at < one.length && one[at] === other[at]) at += 1;
  const isSameAfter = (skipped: number, otherSkipped: number): boolean => one.slice(at + skipped) === other.slice(at + otherSkipped);
  const isSwap = one[at] === other[at + 1] && one[at + 1] === other[at];
  return isSameAfter(1, 0) || isSameAfter(0, 1) || isSameAfter(1, 1) || (isSwap && isSameAfter(2, 2));
}
