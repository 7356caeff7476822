import { defaultEngineOptions } from '@grove/engine';
import { choice, engineNumber, file, number, text, toggle, type Setting } from './setting-kinds';

const day = 86_400_000;
const gibibyte = 1024 ** 3;

/**
 * All replica settings, keyed by flag name and grouped as in `--help`. The settings reference is generated from the help texts. Every
 * default is safe for production.
 */
export const settingGroups = {
  'Replica and cluster': {
    replica: text(
      { placeholder: 'N' },
      'ID of this replica, from 1 to 9, or "hostname" to derive the ID by adding 1 to the number at the end of the hostname (grove-0 is replica 1). Required unless --kubernetes-service is set.',
    ),
    members: text(
      { placeholder: 'LIST' },
      'Initial members of the cluster, including this replica, as a comma-separated list of N=HOST:PEERPORT[/HOST:CLIENTPORT], where N is the replica ID. If the client address is omitted, it has the same host, and its port is the peer port minus 10. To join an existing cluster, list its members and this replica. After bootstrap, the stored membership takes precedence: change it with `grove member`, or with --previous-members. Required unless --kubernetes-service is set.',
    ),
    'previous-members': text(
      { placeholder: 'LIST' },
      'The addresses that the cluster has stored (see `grove member list` or the log), after several members have moved to new addresses with their data. Set it on all replicas, including any that join before the move has finished. They then connect to the addresses in --members instead, and store them in the membership.',
    ),
    join: toggle({}, 'Only join an existing cluster, and refuse `grove init`. Requires another member in --members.'),
    form: toggle(
      { option: 'engine.form' },
      'For throwaway clusters: bootstrap a cluster without access control whenever all replicas in --members have empty data directories, instead of waiting for `grove init`. Beyond loopback, requires --insecure.',
    ),
    cluster: text(
      { option: 'engine.clusterName', initial: defaultEngineOptions.clusterName, placeholder: 'NAME' },
      'Name of the cluster. Peers with a different cluster name are rejected.',
    ),
    'data-dir': text({ option: 'dataDir', placeholder: 'DIR' }, 'Data directory of this replica. Required.'),
    'log-level': choice(
      { option: 'logLevel', initial: 'info', placeholder: 'LEVEL', choices: ['debug', 'info', 'warn', 'error'] },
      'Minimum log level: debug, info, warn or error.',
    ),
    'slow-request-ms': engineNumber(
      { option: 'slowRequestMs', min: 0, max: day },
      'Log a warning with a timing breakdown for requests that take longer than this, in milliseconds. 0 disables the slow request log.',
    ),
    'otlp-endpoint': text(
      { placeholder: 'URL' },
      'URL of an OpenTelemetry collector (OTLP over HTTP, such as http://HOST:4318) that receives traces of slow requests. If unset, no traces are exported.',
    ),
  },
  'Listeners and the ZooKeeper protocol': {
    'listen-host': text(
      { placeholder: 'HOST' },
      'Address to listen on. By default, the replica listens on 127.0.0.1 (or ::1) if its member address is a loopback address, and otherwise on all interfaces (::, or 0.0.0.0 on a system without IPv6).',
    ),
    insecure: toggle(
      { option: 'isInsecure' },
      'Listen beyond loopback without client and peer TLS. Anyone who can reach the ports can then read and change all data, and act as a replica.',
    ),
    'client-port': number(
      { option: 'clientPort', initial: 7410, min: 0, max: 65_535 },
      'Port for clients (gRPC, Connect and JSON over HTTP). 0 selects a free port.',
    ),
    'peer-port': number(
      { option: 'peerPort', initial: 7420, min: 0, max: 65_535 },
      'Port for traffic between replicas. 0 selects a free port.',
    ),
    'http-port': number(
      { option: 'httpPort', initial: 7430, min: 0, max: 65_535 },
      'Port for the HTTP endpoints /metrics, /livez, /readyz and /status. 0 selects a free port.',
    ),
    zookeeper: toggle(
      { option: 'zooKeeper.isOn' },
      'Serve the Apache ZooKeeper wire protocol on --zookeeper-port. If --client-tls-cert is set, that port accepts only TLS, unless --zookeeper-allow-plaintext is set.',
    ),
    'zookeeper-port': number(
      { option: 'zooKeeper.port', initial: 2181, min: 0, max: 65_535 },
      'Port for ZooKeeper clients. Used only with --zookeeper. 0 selects a free port.',
    ),
    'zookeeper-admin-port': number(
      { initial: 0, min: 0, max: 65_535 },
      "Additional port for ZooKeeper's AdminServer commands (admin.serverPort, usually 8080). Requires --zookeeper. 0 disables this port; --http-port serves /commands in any case.",
    ),
    'zookeeper-await-migration': toggle(
      { option: 'zooKeeper.awaitsMigration' },
      "Do not bind the ZooKeeper ports until `grove migrate run` has finished, so that the replica can share ZooKeeper's host and ports. Requires --zookeeper. May be left on after the migration.",
    ),
    'zookeeper-rehearsal-port': number(
      { initial: 0, min: 0, max: 65_535 },
      'Read-only port on which ZooKeeper clients can try their logins and reads during a migration. It is open only from the start of the import until the switch. Requires --zookeeper. 0 disables this port.',
    ),
    'zookeeper-address-connections-max': number(
      { option: 'zooKeeper.addressConnectionsMax', initial: 0, min: 0, max: 1_000_000 },
      "Maximum number of connections per client address on the ZooKeeper port (ZooKeeper's maxClientCnxns). 0 means no limit. Clients behind a proxy share one address.",
    ),
    'zookeeper-buffer-max-bytes': number(
      { initial: 0, min: 0, max: gibibyte },
      'The jute.maxbuffer value of your ZooKeeper clients, in bytes. Must be 0 or at least 65536. If nonzero, the replica rejects writes of data that the clients could not read back, and returns an error in place of any response larger than this size. If 0, responses are limited to --client-backlog-max-bytes minus 2 MiB.',
    ),
    'zookeeper-quota-warn-only': toggle(
      { option: 'zooKeeper.quotaWarnsOnly' },
      'Accept writes from ZooKeeper clients that exceed a hard quota, and log a warning, as ZooKeeper does without enforceQuota. Clients older than ZooKeeper 3.7 treat a quota error as fatal.',
    ),
    'zookeeper-reconfig': toggle(
      { option: 'zooKeeper.isReconfigOn' },
      "Allow the superuser to change membership with ZooKeeper's reconfig request (ZooKeeper's reconfigEnabled). Without this flag, reconfig fails with RECONFIGDISABLED.",
    ),
    'four-letter-words': text(
      { initial: 'srvr,isro', placeholder: 'LIST' },
      'Comma-separated four-letter-word commands to enable on the ZooKeeper port, or * for all. An empty list disables them. These commands require no authentication.',
    ),
  },
  Kerberos: {
    'kerberos-keytab': file(
      'Keytab with the keys of the service principal. Enables Kerberos (SASL GSSAPI) on the ZooKeeper port, and requires MIT Kerberos 1.18 or later. The file is read at every login, so it can be replaced without a restart.',
    ),
    'kerberos-principal': text(
      { placeholder: 'LIST' },
      "Comma-separated service principals to accept tickets for, such as zookeeper/HOST@REALM. By default, these are the keytab's zookeeper/* principals or, if it has none, those of its services other than host and HTTP.",
    ),
    'kerberos-auth-to-local': text(
      { initial: 'DEFAULT', placeholder: 'RULES' },
      "Rules that map the first component of a client's principal to a short name (ZooKeeper's zookeeper.security.auth_to_local). A principal to which no rule applies keeps its full name.",
    ),
    'kerberos-remove-host': toggle(
      { option: 'kerberos.removesHost' },
      "Omit the host from a Kerberos client's name (ZooKeeper's kerberos.removeHostFromPrincipal).",
    ),
    'kerberos-remove-realm': toggle(
      { option: 'kerberos.removesRealm' },
      "Omit the realm from a Kerberos client's name (ZooKeeper's kerberos.removeRealmFromPrincipal).",
    ),
    'kerberos-superusers': text(
      { placeholder: 'LIST' },
      "Comma-separated names, after mapping, of the Kerberos clients that bypass all permission checks (ZooKeeper's zookeeper.superUser).",
    ),
  },
  Kubernetes: {
    'kubernetes-service': text(
      { placeholder: 'NAME' },
      "Name of the StatefulSet's headless Service. Replaces --members and --replica: membership follows the StatefulSet's replica count. The pod needs an RBAC Role that allows it to read that count (see deploy/kubernetes/access.yaml). If the Role also allows reading the pods, peers find a restarted pod without waiting for DNS. If unset, membership must be changed manually.",
    ),
    'kubernetes-account-dir': text(
      { option: 'statefulSet.accountDir', initial: '/var/run/secrets/kubernetes.io/serviceaccount', placeholder: 'DIR' },
      "Directory that contains the pod's service account files: token, ca.crt and namespace.",
    ),
  },
  'Elections and replication': {
    'heartbeat-interval-ms': engineNumber(
      { option: 'heartbeatIntervalMs', min: 5, max: 60_000 },
      "Interval between the leader's heartbeats, in milliseconds. Must be at most a third of --election-timeout-min-ms; the default is lowered to that.",
    ),
    'election-timeout-min-ms': engineNumber(
      { option: 'electionTimeoutMsMin', min: 20, max: 600_000 },
      'Minimum time that a follower waits without a message from the leader before it starts an election, in milliseconds.',
    ),
    'election-timeout-max-ms': engineNumber(
      { option: 'electionTimeoutMsMax', min: 20, max: 600_000 },
      'Maximum time that a follower waits without a message from the leader before it starts an election, in milliseconds. Each timeout is chosen at random between --election-timeout-min-ms and this value.',
    ),
    'preferred-leaders': text(
      { placeholder: 'LIST' },
      'Comma-separated IDs of the replicas that should lead, most preferred first. The leader transfers leadership to a more preferred voter that has been healthy for 10 seconds.',
    ),
    'persist-stall-ms': engineNumber(
      { option: 'persistStallMs', min: 50, max: 600_000 },
      'Time after which a leader whose disk writes make no progress asks a follower with a working disk to take over, in milliseconds. It waits for at least 10 s while the followers commit without it. A write of more than 4 MiB gets 32 ms more per MiB.',
    ),
    'lag-max-ms': engineNumber(
      { option: 'lagMsMax', min: 100, max: 86_400_000 },
      'Time for which this replica may stay behind the cluster before its local reads wait and it sends its clients away, in milliseconds. Raise it on a remote observer. At least twice --election-timeout-max-ms applies.',
    ),
  },
  'Sessions and client limits': {
    'session-timeout-min-ms': engineNumber(
      { option: 'sessionTimeoutMsMin', min: 100, max: day },
      'Minimum session timeout, in milliseconds. Sessions shorter than 400 ms are often suspended, even in a healthy cluster.',
    ),
    'session-timeout-max-ms': engineNumber(
      { option: 'sessionTimeoutMsMax', min: 100, max: day },
      'Maximum session timeout, in milliseconds.',
    ),
    'session-timeout-default-ms': engineNumber(
      { option: 'sessionTimeoutMsDefault', min: 100, max: day },
      'Session timeout for clients that do not request one, in milliseconds.',
    ),
    'data-max-bytes': engineNumber(
      { option: 'maxDataBytes', min: 1, max: 64 * 1024 * 1024 },
      "Maximum size of a znode's data, in bytes (ZooKeeper's jute.maxbuffer). The defaults of the message and buffer limits grow with this value.",
    ),
    'frame-max-bytes': engineNumber(
      { option: 'maxFrameBytes', min: 65_536, max: 256 * 1024 * 1024 },
      'Maximum size of a message from a client, in bytes. Must exceed --data-max-bytes by at least 65536. If the default is too small for that, it becomes --data-max-bytes plus 1 MiB.',
    ),
    'path-max-bytes': engineNumber(
      { option: 'maxPathBytes', min: 256, max: 64 * 1024 * 1024 },
      'Maximum path length of a new znode, in UTF-8 bytes. Existing znodes with longer paths remain usable.',
    ),
    'multi-max-parts': engineNumber(
      { option: 'maxMultiParts', min: 1, max: 1_000_000 },
      'Maximum number of operations in a multi (transaction).',
    ),
    'outstanding-max-requests': engineNumber(
      { option: 'maxOutstandingRequests', min: 1, max: 10_000_000 },
      'Maximum number of outstanding requests per session.',
    ),
    'sessions-max': engineNumber(
      { option: 'maxSessions', min: 1, max: 10_000_000 },
      'Maximum number of sessions in the cluster. Further sessions are rejected with a retryable error (THROTTLEDOP).',
    ),
    'identity-sessions-max': engineNumber(
      { option: 'identitySessionsMax', min: 0, max: 10_000_000 },
      'Maximum number of sessions of one identity (user, token subject, certificate or else IP address) in the cluster. Further sessions are rejected with THROTTLEDOP. 0 means no limit.',
    ),
    'identity-requests-max-per-second': engineNumber(
      { option: 'identityRateMax', min: 0, max: 10_000_000 },
      'Maximum request rate of one identity on this replica. Further requests wait. Unary calls that would wait for more than a second are rejected with THROTTLEDOP. 0 means no limit.',
    ),
    'identity-window-requests': engineNumber(
      { option: 'identityWindow', min: 0, max: 10_000_000 },
      'Number of writes that one identity may have in flight on this replica, and of requests that it may start per event loop iteration. Further requests wait. The write window shrinks to an eighth while another identity sends occasional writes. 0 disables fair scheduling.',
    ),
    'session-watches-max': engineNumber(
      { option: 'maxWatchesPerSession', min: 1, max: 100_000_000 },
      'Maximum number of watches per session.',
    ),
    'watches-max-bytes': engineNumber(
      { option: 'maxWatchBytes', min: 0, max: 64 * gibibyte },
      'Memory limit for all watches, Watch and FollowHolders streams, and waiting lock, queue and barrier calls on this replica, in bytes. If 0, the limit is a quarter of the data memory limit (--memory-max-bytes), but at least 16 MiB and at most 1 GiB.',
    ),
    'pending-max-bytes': engineNumber(
      { option: 'maxPendingBytes', min: 1024 * 1024, max: 4 * gibibyte },
      "Maximum total size of writes from this replica's clients that are waiting for the leader, in bytes. Further writes are rejected with a retryable error (THROTTLEDOP). The default is capped at 1/8 of the headroom (see --memory-max-bytes), but is at least 4 times --data-max-bytes.",
    ),
    'waiting-max-bytes': engineNumber(
      { option: 'maxWaitingBytes', min: 1024 * 1024, max: 4 * gibibyte },
      'Maximum total size of writes that the leader queues for the log, in bytes. While the queue is over this limit, replicas hold their writes and resend them later. The default is capped at 1/16 of the headroom, but is at least 4 times --data-max-bytes.',
    ),
    'client-backlog-max-bytes': engineNumber(
      { option: 'maxClientBacklogBytes', min: 65_536, max: 4 * gibibyte },
      'Maximum total size of unread responses and events per client, in bytes. If a client exceeds this limit, the replica disconnects it. The default is at least 4 times --data-max-bytes.',
    ),
    'clients-backlog-max-bytes': engineNumber(
      { option: 'maxBacklogBytes', min: 1024 * 1024, max: 64 * gibibyte },
      'Maximum size of unread responses and events across all clients of this replica, in bytes. As the total approaches this limit, slow clients are disconnected sooner. The limit also applies to queued requests and unread Watch stream events. The default is capped at 1/10 of the headroom, but is at least 8 times --data-max-bytes.',
    ),
    'client-connections-max': number(
      { option: 'client.connectionsMax', initial: 50_000, min: 1, max: 10_000_000 },
      'Maximum number of client connections to this replica. Further connections are closed immediately.',
    ),
    'client-address-connections-max': number(
      { option: 'client.addressConnectionsMax', initial: 0, min: 0, max: 1_000_000 },
      'Maximum number of connections per client address on the client port. Further connections are closed immediately. 0 means no limit. Clients behind a proxy share one address.',
    ),
    'client-streams-max': number(
      { option: 'client.streamsMax', initial: 100_000, min: 1, max: 10_000_000 },
      'Maximum number of Session and Watch streams on this replica, and separately of FollowHolders streams. Further streams are rejected.',
    ),
    'client-workers': number(
      { option: 'client.workers', initial: 0, min: 0, max: 16 },
      'Number of worker processes that handle TLS and HTTP for the client port. Workers help if there are many busy connections and spare CPU cores. If 0, the replica process handles connections itself.',
    ),
  },
  TLS: {
    'client-tls-cert': file(
      'Server certificate chain for client connections (PEM). If set, plaintext clients are rejected, unless --client-allow-plaintext or --zookeeper-allow-plaintext is set. If unset, client traffic is not encrypted. Requires --client-tls-key.',
    ),
    'client-tls-key': file('Unencrypted private key for --client-tls-cert (PEM).'),
    'client-tls-ca': file(
      'CA bundle (PEM, root or intermediate) for verifying client certificates. A verified client gets the identity x509:SUBJECT. If unset, client certificates are not requested.',
    ),
    'client-tls-require': toggle(
      { option: 'client.tlsRequire' },
      'Reject clients that do not present a certificate signed by --client-tls-ca. Does not apply to plaintext connections, if they are allowed.',
    ),
    'client-allow-plaintext': toggle(
      { option: 'client.allowsPlaintext' },
      'Accept plaintext as well as TLS on --client-port, so that clients can move to TLS one at a time. Requires --client-tls-cert.',
    ),
    'zookeeper-allow-plaintext': toggle(
      { option: 'zooKeeper.allowsPlaintext' },
      "Accept plaintext as well as TLS on --zookeeper-port (ZooKeeper's client.portUnification). Requires --zookeeper and --client-tls-cert.",
    ),
    'zookeeper-tls-port': text(
      { placeholder: 'PORT' },
      "Second port for ZooKeeper clients, which accepts only TLS (ZooKeeper's secureClientPort). 0 selects a free port. Requires --zookeeper and --client-tls-cert. If unset, there is no second port.",
    ),
    'peer-tls-cert': file(
      "Certificate chain for mutual TLS between replicas (PEM). It must be valid for this replica's peer hostname, as both a server and a client certificate. If unset, peer traffic is not encrypted. Requires --peer-tls-key and --peer-tls-ca.",
    ),
    'peer-tls-key': file('Unencrypted private key for --peer-tls-cert (PEM).'),
    'peer-tls-ca': file(
      'CA bundle for verifying peer certificates (PEM). Peers without a valid certificate are rejected. Requires --peer-tls-cert and --peer-tls-key.',
    ),
    'peer-allow-plaintext': toggle(
      { option: 'peer.allowsPlaintext' },
      'Accept plaintext connections from other replicas, and connect to them in plaintext if TLS fails, so that peer TLS can be enabled or disabled by rolling restarts. Peers are not authenticated while this flag is set. Requires --peer-tls-cert.',
    ),
  },
  'Access control': {
    'superuser-digest': text(
      { placeholder: 'USER:HASH' },
      'Digest identity of a superuser, who bypasses all permission checks. HASH is the base64-encoded SHA-1 of USER:PASSWORD, as in digest ACLs. If unset, no password grants superuser access.',
    ),
    'superuser-x509': text(
      { option: 'engine.superuserX509', placeholder: 'SUBJECT' },
      'Client certificate subject (such as CN=name,O=organization) of a superuser, who bypasses all permission checks. Requires --client-tls-ca. If unset, no certificate grants superuser access.',
    ),
    'token-issuer': text(
      { placeholder: 'URL' },
      "Accept bearer tokens from this OpenID Connect issuer. Must exactly match the tokens' `iss` claim. If unset, OpenID Connect tokens are not accepted.",
    ),
    'token-keys': file(
      'JSON Web Key Set with the public keys of --token-issuer. The file is reloaded when it changes. If unset, the keys are fetched from the issuer.',
    ),
    'token-kubernetes': toggle({}, 'Accept projected service account tokens from the Kubernetes cluster in which the replica runs.'),
    'token-audience': text({ initial: 'grove', placeholder: 'NAME' }, 'Audience (`aud` claim) that bearer tokens must have.'),
    'token-name-claim': text(
      { option: 'oidc.nameClaim', initial: 'sub', placeholder: 'CLAIM' },
      'OpenID Connect token claim whose value becomes the identity oidc:NAME.',
    ),
    'token-groups-claim': text(
      { option: 'oidc.groupsClaim', initial: 'groups', placeholder: 'CLAIM' },
      'OpenID Connect token claim whose values become the identities group:NAME.',
    ),
    'audit-log': text(
      { placeholder: 'FILE' },
      'Write an audit log of changes and denied requests, as JSON lines, to this file (relative to --data-dir) or to `stdout`. If unset, audit logging is disabled.',
    ),
    'audit-log-max-bytes': number(
      { option: 'audit.bytesMax', initial: gibibyte, min: 100_000, max: 1024 * gibibyte },
      'Maximum total size of the --audit-log file and its nine rotated files, in bytes.',
    ),
    'allowed-hosts': text(
      { placeholder: 'LIST' },
      'Comma-separated host names (NAME or *.SUFFIX, on any port) under which HTTP clients may read /v1/nodes without TLS or through a proxy that terminates TLS. IP addresses and private names are always allowed. The check prevents DNS rebinding, so list only names whose DNS you control.',
    ),
    'browser-origins': text(
      { placeholder: 'LIST' },
      "Comma-separated origins (https://HOST or http://HOST:PORT) whose web pages may call the JSON API. A page acts with its visitor's permissions, so list only trusted origins. If unset, browser requests are rejected. Browsers cannot be used with --client-tls-require, because CORS preflight requests carry no certificate.",
    ),
  },
  'Container and TTL znodes': {
    'reap-interval-ms': engineNumber(
      { option: 'reapIntervalMs', min: 100, max: day },
      'Interval at which the cluster deletes empty container znodes, in milliseconds.',
    ),
  },
  'Storage and memory': {
    'snapshot-every-entries': engineNumber(
      { option: 'snapshotEveryEntries', min: 10, max: Number.MAX_SAFE_INTEGER },
      'Take a snapshot after this many log entries, unless --snapshot-every-bytes is reached first.',
    ),
    'snapshot-every-bytes': engineNumber(
      { option: 'snapshotEveryBytes', min: 65_536, max: Number.MAX_SAFE_INTEGER },
      'Take a snapshot after this many bytes have been written to the log, unless --snapshot-every-entries is reached first. The default is capped at 1/4 of the headroom.',
    ),
    'log-keep-entries': engineNumber(
      { option: 'logKeepEntries', min: 0, max: Number.MAX_SAFE_INTEGER },
      'Number of log entries to retain from before a snapshot, so that a lagging follower can catch up without a snapshot transfer. If 0, no extra entries are retained.',
    ),
    'snapshots-kept': engineNumber({ option: 'snapshotsKept', min: 1, max: 1_000 }, 'Number of valid snapshots to retain.'),
    'history-max-bytes': engineNumber(
      { option: 'historyMaxBytes', min: 65_536, max: 4 * gibibyte },
      'Size of the change history kept in memory for resuming watches, in bytes.',
    ),
    'value-history-max-bytes': engineNumber(
      { option: 'valueHistoryMaxBytes', min: 0, max: 4 * gibibyte },
      'Memory limit for the znode values stored in the change history, in bytes. The replica starts storing values only after a watch first requests them. If 0, no values are stored. The default is at least 8 times --data-max-bytes.',
    ),
    'disk-reserve-bytes': engineNumber(
      { option: 'diskReserveBytes', min: 0, max: Number.MAX_SAFE_INTEGER },
      'Free disk space to reserve in addition to the space for the next snapshot, in bytes. If fewer than a majority of replicas have this much free space, the cluster rejects writes that add data. 0 disables the check.',
    ),
    'memory-max-bytes': engineNumber(
      { option: 'memoryMaxBytes', min: 0, max: Number.MAX_SAFE_INTEGER },
      "Memory limit for the data, in bytes. At the limit, the cluster rejects writes that add data until some data is deleted. If 0, the limit is 65% of (available memory minus 200 MiB), but at least 16 MiB. The other 35% are the headroom for buffers. Available memory is the container's memory limit or, if there is none, half of the machine's memory. It never exceeds the limit of a parent cgroup.",
    ),
  },
  'History on disk': {
    'history-retention-ms': number(
      { option: 'history.retentionMs', initial: 3 * day, min: 0, max: Number.MAX_SAFE_INTEGER },
      'How long past changes, including deleted data, are kept on disk for queries and restores, in milliseconds. Time during which the replica is stopped does not count. 0 disables the history and deletes it.',
    ),
    'history-disk-max-bytes': number(
      { option: 'history.diskMaxBytes', initial: 2 * gibibyte, min: 1024 * 1024, max: Number.MAX_SAFE_INTEGER },
      'Disk space limit for the history, in bytes. The oldest history is deleted at the limit, and also if free disk space is low. Allow at least four times the size of a snapshot.',
    ),
    'history-queries-max': number(
      { option: 'history.queriesMax', initial: 16, min: 1, max: 1_000 },
      'Maximum number of concurrent history queries on this replica. If above 4, up to 12 slots are reserved for bypassing long queries.',
    ),
    'history-query-memory-bytes': number(
      { option: 'history.queryMemoryBytes', initial: 0, min: 0, max: Number.MAX_SAFE_INTEGER },
      'Memory limit for history queries, in bytes. If 0, the limit is 1/8 of (available memory minus 200 MiB), between 32 MiB and 1 GiB.',
    ),
  },
  'Scheduled backup': {
    'scheduled-backup-max-age-hours': number(
      { initial: 0, min: 0, max: 366 * 24 },
      'Maximum time without a successful `grove backup save --dir`, in hours. After that, `grove check` fails and an alert fires. If 0, no scheduled backup is expected.',
    ),
  },
  'Continuous backup': {
    'backup-url': text(
      { placeholder: 'URL' },
      'Directory or s3://BUCKET/PREFIX to which the leader continuously writes snapshots and the log. S3 credentials come from the standard AWS variables and files. Default: no continuous backup.',
    ),
    'backup-s3-endpoint': text(
      { placeholder: 'URL' },
      'URL of an S3-compatible server, such as https://s3.example.com. Default: AWS_ENDPOINT_URL, or Amazon S3.',
    ),
    'backup-s3-region': text({ placeholder: 'REGION' }, 'Region of the bucket. Default: AWS_REGION, or us-east-1.'),
    'backup-interval-ms': number(
      { option: 'backup.intervalMs', initial: 2_000, min: 100, max: 60_000 },
      'Interval between uploads of the log, in milliseconds. If all data directories are lost, the writes since the last upload are lost.',
    ),
    'backup-retention-ms': number(
      { option: 'backup.retentionMs', initial: 7 * day, min: 1_000, max: 3_650 * day },
      'How far into the past the backup stays recoverable, in milliseconds. The two newest snapshots and the log after them are always kept.',
    ),
    'backup-recipients': text(
      { placeholder: 'KEYS' },
      'Comma-separated age public keys (age1…) to encrypt the backup to. Default: no encryption.',
    ),
  },
  Shutdown: {
    'shutdown-quorum-wait-ms': number(
      { option: 'shutdownQuorumWaitMs', initial: 0, min: 0, max: day },
      'Maximum time to keep voting and serving after SIGTERM while the cluster would lose its quorum without this replica, because another voter is down, catching up or shutting down, in milliseconds. A second signal ends the wait. The wait does not count toward --shutdown-timeout-ms, so allow the sum of both before SIGKILL. 0 means no wait.',
    ),
    'shutdown-pause-ms': number(
      { option: 'shutdownPauseMs', initial: 0, min: 0, max: day },
      'Time to keep serving after SIGTERM, in milliseconds. During this delay, the replica reports that it is not ready, so that load balancers can redirect clients. The delay counts toward --shutdown-timeout-ms and must not exceed half of that timeout. 0 means no delay.',
    ),
    'shutdown-timeout-ms': number(
      { option: 'shutdownTimeoutMs', initial: 10_000, min: 100, max: day },
      'Time limit for a graceful shutdown after SIGTERM, in milliseconds. It includes --shutdown-pause-ms and the time to drain calls, transfer leadership and close storage.',
    ),
  },
} as const satisfies Readonly<Record<string, Readonly<Record<string, Setting>>>>;

type Groups = typeof settingGroups;
type UnionToIntersection<U> = (U extends unknown ? (arg: U) => void : never) extends (arg: infer I) => void ? I : never;
export type AllSettings = UnionToIntersection<Groups[keyof Groups]>;

export type SettingName = keyof AllSettings;
/** The parsed value of every setting. */
export type SettingValues = { readonly [Name in SettingName]: AllSettings[Name]['initial'] };

/** All settings by flag name, in the order of `--help`. */
export const settings: ReadonlyMap<string, Setting> = new Map(
  Object.values(settingGroups).flatMap((group) => Object.entries<Setting>(group)),
);

/** Returns the name of a setting's environment variable. */
export function environmentName(flag: string): string {
  return `GROVE_${flag.toUpperCase().replaceAll('-', '_')}`;
}
