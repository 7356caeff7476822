import { Command, CommanderError, InvalidArgumentError, Option } from 'commander';
import { existsSync } from 'node:fs';
import { isIP } from 'node:net';
import { resolve } from 'node:path';
import { defaultEngineOptions, type EngineOptions } from '@grove/engine';
import type { LogLevelName } from '@grove/telemetry';
import { cleanSetting } from '@grove/wire';
import { isServiceLink } from '@grove/wire/dist/encoding/environment-variables';
import { auditSettings, tokenSettings, type AuditSettings, type TokenSettings } from './access';
import { backupSettings, type BackupSettings } from './backup-settings';
import { parseAllowedHosts } from './allowed-hosts';
import { parseOrigins } from './browser-origins';
import { ConfigurationError } from './configuration-error';
import { ANY_ADDRESS } from './listen-host';
import { kerberosSettings, type KerberosSettings } from './kerberos';
import { bufferLimit, dataBytesMax, processMemoryBytes } from './memory-limits';
import { apiServerAddress, seedPods, parsePodName, PODS_MAX, type StatefulSet } from './stateful-set';
import { environmentName, settingGroups, type Setting, type SettingValues } from './settings';
import { settingWarnings } from './setting-warnings';
import { withDerivedSizes } from './size-limits';
import { readTls, type Tls } from './tls';
import { validateTlsTransition, zooKeeperTlsPort } from './tls-transition';
import { numberHint, strayArgumentMessage, unknownOptionHint } from './usage-hints';
import { fourLetterWords } from './zookeeper-words';

/** The validated configuration of a replica. */
export interface Configuration {
  readonly engine: EngineOptions;
  readonly dataDir: string;
  /** The history on disk. A `queryMemoryBytes` of 0 stands for the default. */
  readonly history: {
    readonly retentionMs: number;
    readonly diskMaxBytes: number;
    readonly queriesMax: number;
    readonly queryMemoryBytes: number;
  };
  readonly logLevel: LogLevelName;
  /** URL of the OpenTelemetry collector, or null if tracing is disabled. */
  readonly otlpEndpoint: string | null;
  readonly listenHost: string;
  readonly clientPort: number;
  readonly peerPort: number;
  readonly httpPort: number;
  readonly zooKeeper: ZooKeeperSettings;
  /** Null unless a keytab is configured. */
  readonly kerberos: KerberosSettings | null;
  readonly tokens: TokenSettings;
  /** Audit log settings, or null if audit logging is disabled. */
  readonly audit: AuditSettings | null;
  readonly backup: BackupSettings;
  /** 0 if no scheduled backup is expected. */
  readonly scheduledBackupMaxAgeMs: number;
  readonly peer: PeerSettings;
  readonly client: ClientSettings;
  /** The Kubernetes StatefulSet whose replica count determines the membership, or null if the membership is only changed manually. */
  readonly statefulSet: StatefulSet | null;
  /**
   * How long a replica that is shutting down keeps serving after it begins to report that it is not ready. This time counts toward
   * `shutdownTimeoutMs`.
   */
  readonly shutdownPauseMs: number;
  readonly shutdownTimeoutMs: number;
  /** How long a shutdown may be postponed while the quorum depends on this replica. It does not count toward `shutdownTimeoutMs`. */
  readonly shutdownQuorumWaitMs: number;
}

export interface PeerSettings {
  readonly redialMsMax: number;
  readonly keepaliveMs: number;
  readonly keepaliveTimeoutMs: number;
  readonly backlogBytesMax: number;
  /** Mutual TLS settings for connections between replicas, or null if they are plaintext. */
  readonly tls: Tls | null;
  /** Whether plaintext connections are accepted, and dialed if TLS fails, although `tls` is set. Default: false. */
  readonly allowsPlaintext?: boolean;
  /** From `--previous-members`: a member whose stored peer address is `from` is dialed at `to`. */
  readonly moves?: readonly { readonly id: number; readonly from: string; readonly to: string }[];
  /** Resolves the hostnames of peers before DNS is tried. */
  readonly resolver?: PeerResolver;
}

export interface PeerResolver {
  /**
   * Returns the host's IP addresses, which are none if the host is known to be down, or null to use DNS. Never rejects. Calls `onOutdated`
   * if a better answer arrives later.
   */
  resolve(host: string, onOutdated: () => void): Promise<readonly string[] | null>;
}

export interface ClientSettings {
  readonly connectionsMax: number;
  /** Maximum number of connections per client address, or 0 for no limit. */
  readonly addressConnectionsMax: number;
  readonly streamsMax: number;
  /** Maximum number of concurrent calls and streams per connection. */
  readonly connectionStreamsMax: number;
  /** Number of worker processes for client connections. With 0, the replica handles connections itself. */
  readonly workers: number;
  readonly keepaliveMs: number;
  readonly keepaliveTimeoutMs: number;
  /** TLS settings for client connections, or null if they are plaintext. */
  readonly tls: Tls | null;
  /** Whether the client port accepts plaintext connections although `tls` is set. */
  readonly allowsPlaintext: boolean;
  /** Whether TLS clients must present a certificate signed by the client CA. */
  readonly tlsRequire: boolean;
  /** Origins that may call the replica from a browser. */
  readonly browserOrigins: ReadonlySet<string>;
  /** Host names and `*.SUFFIX` wildcards that are exempt from the DNS rebinding check. */
  readonly allowedHosts: readonly string[];
}

export interface ZooKeeperSettings {
  /** Whether the ZooKeeper protocol is enabled. */
  readonly isOn: boolean;
  readonly port: number;
  /** Whether `port` accepts plaintext connections although client TLS is configured. */
  readonly allowsPlaintext: boolean;
  /** A second port that accepts only TLS, or null. */
  readonly tlsPort: number | null;
  /** The separate port for the AdminServer commands, or null if there is none. */
  readonly adminPort: number | null;
  /** The read-only port that is open during an import, or null if there is none. */
  readonly rehearsalPort: number | null;
  /** Whether the ports stay unbound until an import from ZooKeeper has finished. */
  readonly awaitsMigration: boolean;
  /** Maximum number of connections per client address, or 0 for no limit. */
  readonly addressConnectionsMax: number;
  readonly words: ReadonlySet<string>;
  /** Whether the superuser may change membership with `reconfig`. */
  readonly isReconfigOn: boolean;
  /** Whether writes from ZooKeeper clients that exceed a hard quota are rejected. If false, they only cause a warning. */
  readonly enforcesQuota: boolean;
  /** Maximum response size, in bytes. */
  readonly bufferBytesMax: number;
  /** True if `bufferBytesMax` was set explicitly, false if it is derived from `--client-backlog-max-bytes`. */
  readonly knowsClientBuffer: boolean;
}

/** The result of parsing flags and environment variables. */
export type ConfigurationResult =
  | { readonly type: 'configuration'; readonly configuration: Configuration; readonly warnings: readonly string[] }
  /** The output of `--help` or `--version`. */
  | { readonly type: 'text'; readonly text: string }
  /** A one-line error message. The process exits with code 2. */
  | { readonly type: 'mistake'; readonly message: string };

/** The default `jute.maxbuffer` of Java clients. */
const JUTE_BUFFER_BYTES = 1024 * 1024 - 1;
const BUFFER_BYTES_MIN = 64 * 1024;
/**
 * Space reserved in a client's backlog (its queue of unread responses), so that a maximum-size response fits even if earlier responses are
 * still unread.
 */
const BACKLOG_HEADROOM_BYTES = 2 * 1024 * 1024;

/** The value of each setting that is not specified, including the settings for which `--help` shows no default. */
const unset = Object.fromEntries(
  Object.values(settingGroups).flatMap((group) => Object.entries<Setting>(group).map(([flag, { initial }]) => [flag, initial])),
);

/** Removes line breaks from an error message. The message may quote user input that contains them. */
function toSingleLine(message: string): string {
  return message.replaceAll(/\s*[\r\n]+\s*/g, ' ');
}

function parseOtlpEndpoint(text: string): string | null {
  if (text === '') return null;
  const { protocol = '', username = '', password = '' } = URL.canParse(text) ? new URL(text) : {};
  if (/^https?:$/.test(protocol) && username === '' && password === '') return text;
  // Do not echo the value, because it may contain a password.
  throw new ConfigurationError('--otlp-endpoint must be a URL such as http://HOST:4318, without credentials.');
}

/**
 * Reads and validates the settings from flags and `GROVE_*` environment variables. Flags take precedence.
 * `args` excludes the Node.js executable and the script. `hostname` is used for `--replica hostname`. `memoryBytes` is the memory available
 * to this process.
 */
export function readConfiguration(
  args: readonly string[],
  environment: Readonly<Record<string, string | undefined>>,
  hostname: string,
  version: string,
  memoryBytes = processMemoryBytes(),
): ConfigurationResult {
  let printed = '';
  const command = declareCommand(version, (text) => {
    printed += text;
  });
  // A message names the variable instead of the flag if that is what the operator has set.
  const asGiven = (message: string): string =>
    toSingleLine(message).replaceAll(/--([a-z0-9-]+)(?: \(GROVE_\w+\))?/g, (text, flag: string) =>
      command.getOptionValueSource(flag) === 'env' ? environmentName(flag) : text,
    );
  try {
    command.parse([...args], { from: 'user' });
    addEnvironment(command, environment);
    const isSet = (name: string): boolean => command.getOptionValueSource(name) !== 'default';
    const values = withDerivedSizes({ ...unset, ...command.opts<SettingValues>() }, isSet);
    const configuration = buildConfiguration(values, environment, hostname, memoryBytes);
    const given = (Object.keys(command.opts()) as (keyof SettingValues)[]).filter(isSet);
    const warnings = settingWarnings(values, given, configuration.engine, configuration.listenHost).map(asGiven);
    return { type: 'configuration', configuration, warnings };
  } catch (error) {
    if (error instanceof ConfigurationError) return { type: 'mistake', message: asGiven(error.message) };
    if (!(error instanceof CommanderError)) throw error;
    if (error.exitCode === 0) return { type: 'text', text: printed };
    return { type: 'mistake', message: toSingleLine(usageMessage(error, command, args)) };
  }
}

function usageMessage({ code, message }: CommanderError, command: Command, args: readonly string[]): string {
  if (code === 'commander.excessArguments') return strayArgumentMessage(command.args[0] ?? '', args);
  const option = /^error: unknown option '(.*)'/.exec(message)?.[1];
  const hint = option === undefined ? null : unknownOptionHint(option);
  return hint === null ? message.replace(/^error: /, '') : `unknown option '${option}'. ${hint}`;
}

function declareCommand(version: string, print: (text: string) => void): Command {
  const command = new Command('grove-replica')
    .description(
      'Runs one replica of a Grove cluster.\n\nEvery flag can also be set as an environment variable, such as GROVE_CLIENT_PORT for --client-port. Flags take precedence.',
    )
    .usage('--replica N --members LIST --data-dir DIR [options]')
    .version(version, '--version', 'Print the version.')
    .helpOption('--help', 'Print this help.')
    .configureOutput({ writeOut: print, writeErr: () => undefined })
    .configureHelp({ helpWidth: 110 })
    .allowExcessArguments(false)
    .exitOverride();
  for (const [title, settings] of Object.entries(settingGroups)) {
    for (const [flag, setting] of Object.entries<Setting>(settings)) {
      const option = new Option(`--${flag}${placeholderOf(setting)}`, setting.help).helpGroup(title);
      // Store each value under its flag name instead of Commander's camel-case name, so that error messages can use the key as the flag
      // name.
      option.attributeName = () => flag;
      // Show a default in `--help` only if the setting has a fixed default value. If a setting has no default or a computed default, its
      // help text already says so.
      if (setting.initial !== '' && setting.initial !== false) option.default(setting.initial);
      if (setting.kind !== 'switch') option.argParser((value) => parseValue(flag, setting, value));
      command.addOption(option);
    }
  }
  command.addHelpText('after', '\nExit codes: 0 graceful shutdown, 1 failure (see the log), 2 invalid configuration.\n');
  return command;
}

function placeholderOf(setting: Setting): string {
  if (setting.kind === 'switch') return '';
  return ` <${setting.kind === 'number' ? 'number' : setting.placeholder}>`;
}

/** Applies environment variables to the settings that no flag has set. */
function addEnvironment(command: Command, environment: Readonly<Record<string, string | undefined>>): void {
  for (const [flag, setting] of Object.values(settingGroups).flatMap((group) => Object.entries<Setting>(group))) {
    const envValue = cleanVariable(flag, setting, environment[environmentName(flag)] ?? '', command);
    // Treat an empty variable as unset, because a deployment manifest cannot omit a variable conditionally.
    if (envValue === '' || command.getOptionValueSource(flag) === 'cli') continue;
    // For a Service named grove-client, Kubernetes sets GROVE_CLIENT_PORT=tcp://HOST:PORT.
    if (isServiceLink(environmentName(flag), envValue)) continue;
    command.setOptionValueWithSource(flag, parseFromEnvironment(flag, setting, envValue), 'env');
  }
}

/** Removes the line ending, padding and quotes that an environment file leaves around a value, unless they can be part of the value. */
function cleanVariable(flag: string, setting: Setting, value: string, command: Command): string {
  const clean = cleanSetting(value);
  if (clean === value || setting.kind !== 'text') return clean;
  if (flag === 'superuser-x509') return value.replace(/[\r\n]+$/, '');
  // A blank list is the only way for a variable to disable all words.
  if (flag === 'four-letter-words' && clean === '') return ' ';
  const base = flag === 'audit-log' ? String(command.getOptionValue('data-dir')) : '';
  return ['FILE', 'DIR'].includes(setting.placeholder) && existsSync(resolve(base, value)) ? value : clean;
}

function parseFromEnvironment(flag: string, setting: Setting, value: string): string | number | boolean {
  try {
    return parseValue(flag, setting, value);
  } catch (error) {
    if (!(error instanceof InvalidArgumentError)) throw error;
    throw new CommanderError(2, 'grove.environment', `${environmentName(flag)}='${value}' is invalid. ${error.message}`);
  }
}

function parseValue(flag: string, setting: Setting, value: string): string | number | boolean {
  if (setting.kind === 'switch') {
    if (value !== 'true' && value !== 'false') throw new InvalidArgumentError('Expected true or false.');
    return value === 'true';
  }
  if (setting.kind === 'text') {
    if (setting.choices !== undefined && !setting.choices.includes(value)) {
      throw new InvalidArgumentError(`Expected one of: ${setting.choices.join(', ')}.`);
    }
    return value;
  }
  const parsed = /^[0-9]{1,16}$/.test(value) ? Number(value) : NaN;
  if (!(parsed >= setting.min && parsed <= setting.max)) {
    throw new InvalidArgumentError(`Expected an integer from ${setting.min} to ${setting.max}.${numberHint(flag, value)}`);
  }
  return parsed;
}

/** Validates the constraints between settings and builds the configuration. Throws a ConfigurationError for the first violation. */
function buildConfiguration(
  values: SettingValues,
  environment: Readonly<Record<string, string | undefined>>,
  hostname: string,
  memoryBytes: number,
): Configuration {
  const statefulSet = parseStatefulSet(values, environment, hostname);
  const { self, ...bootstrap } = parseBootstrapSettings(values, statefulSet, hostname);
  validateNames(values);
  validatePorts(values);
  const zooKeeper = zooKeeperSettings(values);
  validateTimeouts(values);
  validateSuperuserDigest(values);
  const clientTls = readClientTls(values);
  const peerTls = readPeerTls(values);
  validateTlsTransition(values);
  return {
    engine: { ...engineOptions(values, bootstrap, memoryBytes), ...parseMoves(values, bootstrap.initialMembers) },
    dataDir: values['data-dir'],
    history: {
      retentionMs: values['history-retention-ms'],
      diskMaxBytes: values['history-disk-max-bytes'],
      queriesMax: values['history-queries-max'],
      queryMemoryBytes: values['history-query-memory-bytes'],
    },
    logLevel: values['log-level'] as LogLevelName,
    otlpEndpoint: parseOtlpEndpoint(values['otlp-endpoint']),
    listenHost: values['listen-host'] === '' ? defaultListenHost(self.peerAddress) : values['listen-host'],
    clientPort: values['client-port'],
    peerPort: values['peer-port'],
    httpPort: values['http-port'],
    tokens: tokenSettings(values, environment),
    kerberos: kerberosSettings(values),
    audit: auditSettings(values),
    backup: backupSettings(values, environment),
    scheduledBackupMaxAgeMs: values['scheduled-backup-max-age-hours'] * 3_600_000,
    zooKeeper,
    peer: { ...peerSettings(values, peerTls), ...parseMoves(values, bootstrap.initialMembers) },
    client: clientSettings(values, clientTls),
    statefulSet,
    shutdownPauseMs: values['shutdown-pause-ms'],
    shutdownTimeoutMs: values['shutdown-timeout-ms'],
    shutdownQuorumWaitMs: values['shutdown-quorum-wait-ms'],
  };
}

type BootstrapSettings = Pick<EngineOptions, 'replica' | 'initialMembers' | 'joinsOnly' | 'mayFormAlone'>;

/**
 * Determines this replica's ID, the initial members, and whether the replica may bootstrap a cluster. `self` in the result is this
 * replica's entry in the member list.
 */
function parseBootstrapSettings(
  values: SettingValues,
  statefulSet: StatefulSet | null,
  hostname: string,
): BootstrapSettings & { readonly self: EngineOptions['initialMembers'][number] } {
  const replica = statefulSet === null ? parseReplica(values.replica, hostname) : Math.min(statefulSet.ordinal + 1, PODS_MAX);
  const initialMembers = statefulSet === null ? parseMembers(values.members, '--members') : seedPods(statefulSet, replica);
  const self = initialMembers.find((member) => member.id === replica);
  if (self === undefined)
    throw new ConfigurationError(
      `--members must include this replica (${replica}). Add ${replica}=HOST:PEERPORT, or set --replica to one of the listed IDs.`,
    );
  if (values.join && initialMembers.length === 1) {
    throw new ConfigurationError(
      '--join requires --members to list at least one member of the existing cluster in addition to this replica.',
    );
  }
  if (values.join && values.form)
    throw new ConfigurationError(
      '--join and --form are mutually exclusive: --join joins an existing cluster, and --form bootstraps a new one.',
    );
  // In a StatefulSet, only the first pod may bootstrap the cluster, and the other pods only join. Otherwise, pods that read different
  // replica counts could bootstrap two separate clusters.
  const joinsOnly = values.join || statefulSet !== null;
  return { self, replica, initialMembers, joinsOnly, mayFormAlone: values.form };
}

function validateNames(values: SettingValues): void {
  if (values['data-dir'] === '')
    throw new ConfigurationError("--data-dir (GROVE_DATA_DIR) is required: set it to this replica's data directory.");
  if (/^[^:]*:\d+$|\]:\d+$|:\/\//.test(values['listen-host']))
    throw new ConfigurationError(
      `--listen-host '${values['listen-host']}' must be a host without a port or scheme, such as 0.0.0.0. Set the ports with --client-port, --peer-port and --http-port.`,
    );
  if (!/^[A-Za-z0-9._-]{1,64}$/.test(values.cluster))
    throw new ConfigurationError('--cluster must be 1 to 64 letters, digits, dots, dashes or underscores.');
}

function validatePorts(values: SettingValues): void {
  const ports = [values['client-port'], values['peer-port'], values['http-port']].filter((port) => port !== 0);
  if (new Set(ports).size !== ports.length)
    throw new ConfigurationError(
      `--client-port, --peer-port and --http-port must differ from each other, but are ${values['client-port']}, ${values['peer-port']} and ${values['http-port']}.`,
    );
  if (values.zookeeper && ports.includes(values['zookeeper-port']))
    throw new ConfigurationError('--zookeeper-port must differ from the other ports.');
  const taken = [...ports, values['zookeeper-port'], zooKeeperTlsPort(values)];
  for (const flag of ['zookeeper-admin-port', 'zookeeper-rehearsal-port'] as const) {
    if (values[flag] !== 0 && taken.includes(values[flag])) throw new ConfigurationError(`--${flag} must differ from the other ports.`);
    taken.push(values[flag]);
  }
}

function validateTimeouts(values: SettingValues): void {
  mustNotExceed(values, 'election-timeout-min-ms', 'election-timeout-max-ms');
  mustNotExceed(values, 'session-timeout-min-ms', 'session-timeout-default-ms');
  mustNotExceed(values, 'session-timeout-default-ms', 'session-timeout-max-ms');
  if (values['shutdown-pause-ms'] * 2 > values['shutdown-timeout-ms'])
    throw new ConfigurationError(
      '--shutdown-pause-ms must be at most half of --shutdown-timeout-ms, to leave time for a graceful shutdown.',
    );
  if (values['heartbeat-interval-ms'] * 3 > values['election-timeout-min-ms']) {
    throw new ConfigurationError(
      '--heartbeat-interval-ms must be at most a third of --election-timeout-min-ms, so that one lost heartbeat does not trigger an election.',
    );
  }
}

function validateSuperuserDigest(values: SettingValues): void {
  // Do not echo the value, because it may be a plaintext password entered by mistake.
  if (values['superuser-digest'] !== '' && !/^[^:]+:[A-Za-z0-9+/]{27}=$/.test(cleanSetting(values['superuser-digest']))) {
    throw new ConfigurationError(
      '--superuser-digest must be USER:HASH, where HASH is the base64-encoded SHA-1 of USER:PASSWORD (28 characters). Compute HASH with: printf %s USER:PASSWORD | openssl sha1 -binary | base64',
    );
  }
}

function readClientTls(values: SettingValues): Tls | null {
  const clientTls = readTls('client-tls', {
    cert: values['client-tls-cert'],
    key: values['client-tls-key'],
    ca: values['client-tls-ca'],
  });
  const clientCa = values['client-tls-ca'] !== '';
  if (values['client-tls-require'] && !clientCa) throw new ConfigurationError('--client-tls-require requires --client-tls-ca.');
  if (values['superuser-x509'] !== '' && !clientCa) throw new ConfigurationError('--superuser-x509 requires --client-tls-ca.');
  return clientTls;
}

function readPeerTls(values: SettingValues): Tls | null {
  const peerTls = readTls('peer-tls', { cert: values['peer-tls-cert'], key: values['peer-tls-key'], ca: values['peer-tls-ca'] });
  if (peerTls !== null && peerTls.ca === null) {
    throw new ConfigurationError('--peer-tls-cert requires --peer-tls-ca, because replicas authenticate each other.');
  }
  return peerTls;
}

function readPreferredLeaders(list: string): number[] {
  const ids = splitList(list);
  if (ids.every((id) => /^[1-9]$/.test(id)) && new Set(ids).size === ids.length) return ids.map(Number);
  throw new ConfigurationError(`--preferred-leaders must be a comma-separated list of distinct replica IDs from 1 to 9, not "${list}".`);
}

function engineOptions(values: SettingValues, bootstrap: BootstrapSettings, memoryBytes: number): EngineOptions {
  return {
    ...bootstrap,
    featureLevel: defaultEngineOptions.featureLevel,
    clusterName: values.cluster,
    heartbeatIntervalMs: values['heartbeat-interval-ms'],
    electionTimeoutMsMin: values['election-timeout-min-ms'],
    electionTimeoutMsMax: values['election-timeout-max-ms'],
    quickElectionDelayMsMax: values['quick-election-delay-max-ms'],
    persistStallMs: values['persist-stall-ms'],
    lagMsMax: values['lag-max-ms'],
    preferredLeaders: readPreferredLeaders(values['preferred-leaders']),
    sessionTimeoutMsMin: values['session-timeout-min-ms'],
    sessionTimeoutMsMax: values['session-timeout-max-ms'],
    sessionTimeoutMsDefault: values['session-timeout-default-ms'],
    maxDataBytes: values['data-max-bytes'],
    maxFrameBytes: values['frame-max-bytes'],
    maxPathBytes: values['path-max-bytes'],
    maxMultiParts: values['multi-max-parts'],
    maxOutstandingRequests: values['outstanding-max-requests'],
    maxSessions: values['sessions-max'],
    identitySessionsMax: values['identity-sessions-max'],
    identityRateMax: values['identity-requests-max-per-second'],
    identityWindow: values['identity-window-requests'],
    maxWatchesPerSession: values['session-watches-max'],
    maxWatchBytes: values['watches-max-bytes'],
    maxPendingBytes: bufferLimit('pending-max-bytes', values, memoryBytes),
    diskReserveBytes: values['disk-reserve-bytes'],
    memoryMaxBytes: values['memory-max-bytes'] === 0 ? dataBytesMax(memoryBytes) : values['memory-max-bytes'],
    maxWaitingBytes: bufferLimit('waiting-max-bytes', values, memoryBytes),
    reapIntervalMs: values['reap-interval-ms'],
    superuserDigest: cleanSetting(values['superuser-digest']),
    superuserX509: values['superuser-x509'],
    maxClientBacklogBytes: values['client-backlog-max-bytes'],
    maxBacklogBytes: bufferLimit('clients-backlog-max-bytes', values, memoryBytes),
    snapshotEveryEntries: values['snapshot-every-entries'],
    slowRequestMs: values['slow-request-ms'],
    snapshotEveryBytes: bufferLimit('snapshot-every-bytes', values, memoryBytes),
    logKeepEntries: values['log-keep-entries'],
    snapshotsKept: values['snapshots-kept'],
    historyMaxBytes: values['history-max-bytes'],
    valueHistoryMaxBytes: values['value-history-max-bytes'],
    appendWindowBytes: values['append-window-bytes'],
    appendMessageBytesMax: values['append-message-max-bytes'],
    logCacheBytes: values['log-cache-bytes'],
    blockBytesMax: values['block-max-bytes'],
  };
}

function peerSettings(values: SettingValues, tls: Tls | null): PeerSettings {
  return {
    redialMsMax: values['peer-redial-max-ms'],
    keepaliveMs: values['peer-keepalive-ms'],
    keepaliveTimeoutMs: values['peer-keepalive-timeout-ms'],
    backlogBytesMax: values['peer-backlog-max-bytes'],
    tls,
    allowsPlaintext: values['peer-allow-plaintext'],
  };
}

function clientSettings(values: SettingValues, tls: Tls | null): ClientSettings {
  return {
    connectionsMax: values['client-connections-max'],
    addressConnectionsMax: values['client-address-connections-max'],
    streamsMax: values['client-streams-max'],
    workers: values['client-workers'],
    connectionStreamsMax: values['client-connection-streams-max'],
    keepaliveMs: values['client-keepalive-ms'],
    keepaliveTimeoutMs: values['client-keepalive-timeout-ms'],
    tls,
    allowsPlaintext: values['client-allow-plaintext'],
    tlsRequire: values['client-tls-require'],
    allowedHosts: parseAllowedHosts(values['allowed-hosts']),
    browserOrigins: parseOrigins(values['browser-origins']),
  };
}

function zooKeeperSettings(values: SettingValues): ZooKeeperSettings {
  const bufferBytesMax = values['zookeeper-buffer-max-bytes'];
  if (bufferBytesMax !== 0 && bufferBytesMax < BUFFER_BYTES_MIN)
    throw new ConfigurationError(`--zookeeper-buffer-max-bytes must be 0 or at least ${BUFFER_BYTES_MIN}.`);
  if (bufferBytesMax > JUTE_BUFFER_BYTES && bufferBytesMax + BACKLOG_HEADROOM_BYTES > values['client-backlog-max-bytes'])
    throw new ConfigurationError('--zookeeper-buffer-max-bytes must be at least 2 MiB below --client-backlog-max-bytes.');
  const adminPort = values['zookeeper-admin-port'] === 0 ? null : values['zookeeper-admin-port'];
  for (const flag of ['zookeeper-await-migration', 'zookeeper-admin-port', 'zookeeper-rehearsal-port'] as const)
    if (!values.zookeeper && values[flag]) throw new ConfigurationError(`--${flag} requires --zookeeper.`);
  return {
    isOn: values.zookeeper,
    port: values['zookeeper-port'],
    allowsPlaintext: values['zookeeper-allow-plaintext'],
    tlsPort: zooKeeperTlsPort(values),
    adminPort,
    rehearsalPort: values['zookeeper-rehearsal-port'] === 0 ? null : values['zookeeper-rehearsal-port'],
    awaitsMigration: values['zookeeper-await-migration'],
    addressConnectionsMax: values['zookeeper-address-connections-max'],
    words: parseWords(values['four-letter-words']),
    isReconfigOn: values['zookeeper-reconfig'],
    enforcesQuota: values['zookeeper-enforce-quota'],
    bufferBytesMax:
      bufferBytesMax > 0 ? bufferBytesMax : Math.max(JUTE_BUFFER_BYTES, values['client-backlog-max-bytes'] - BACKLOG_HEADROOM_BYTES),
    knowsClientBuffer: bufferBytesMax > 0,
  };
}

/** Splits a comma-separated list, ignoring empty entries and whitespace around entries. */
function splitList(list: string): string[] {
  return list.split(',').flatMap((item) => item.trim() || []);
}

function parseWords(list: string): ReadonlySet<string> {
  const words = splitList(list);
  if (words.includes('*')) return new Set(fourLetterWords);
  if (words.some((word) => !fourLetterWords.includes(word)))
    throw new ConfigurationError(`--four-letter-words must be * or a comma-separated subset of: ${fourLetterWords.join(', ')}.`);
  return new Set(words);
}

function mustNotExceed(values: SettingValues, low: keyof SettingValues, high: keyof SettingValues): void {
  if (values[low] > values[high]) throw new ConfigurationError(`--${low} (${values[low]}) must not exceed --${high} (${values[high]}).`);
}

function parseStatefulSet(
  values: SettingValues,
  environment: Readonly<Record<string, string | undefined>>,
  hostname: string,
): StatefulSet | null {
  const service = values['kubernetes-service'];
  if (service === '') return null;
  if (!/^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/.test(service))
    throw new ConfigurationError(`--kubernetes-service '${service}' is not a valid Service name; set it to the StatefulSet's serviceName.`);
  if (values.members !== '')
    throw new ConfigurationError(
      '--kubernetes-service and --members are mutually exclusive, because the members are the pods of the StatefulSet. Remove GROVE_MEMBERS from the manifest.',
    );
  if (values.replica !== '' && values.replica !== 'hostname')
    throw new ConfigurationError("--kubernetes-service derives the replica ID from the pod's name; remove --replica.");
  if (values.form) throw new ConfigurationError('--kubernetes-service and --form are mutually exclusive.');
  const pod = parsePodName(hostname);
  if (pod === null)
    throw new ConfigurationError(`--kubernetes-service: the hostname '${hostname}' is not a StatefulSet pod name (NAME-ORDINAL).`);
  if (values['client-port'] === 0 || values['peer-port'] === 0)
    throw new ConfigurationError(
      '--client-port and --peer-port must not be 0 with --kubernetes-service, because all pods must use the same ports.',
    );
  return {
    ...pod,
    service,
    forms: pod.ordinal === 0 && !values.join,
    peerPort: values['peer-port'],
    clientPort: values['client-port'],
    api: apiServerAddress(environment),
    accountDir: values['kubernetes-account-dir'],
    intervalMs: values['kubernetes-interval-ms'],
  };
}

function parseReplica(value: string, hostname: string): number {
  if (value === '') throw new ConfigurationError('--replica (GROVE_REPLICA) is required: set it to the ID of this replica, from 1 to 9.');
  let number = /^[0-9]$/.test(value) ? Number(value) : 0;
  if (value === 'hostname') {
    const ordinal = /-([0-9]{1,2})$/.exec(hostname)?.[1];
    if (ordinal === undefined)
      throw new ConfigurationError(`--replica hostname: the hostname '${hostname}' does not end in a dash and a number.`);
    number = Number(ordinal) + 1;
  }
  if (number < 1 || number > 9)
    throw new ConfigurationError(`--replica '${value}' is invalid: expected a number from 1 to 9, or "hostname".`);
  return number;
}

/** Parses a member list such as `1=host:7420/host:7410,2=…`. */
function parseMembers(list: string, flag: string): EngineOptions['initialMembers'] {
  const items = splitList(list);
  if (items.length === 0)
    throw new ConfigurationError(
      `${flag} (${environmentName(flag.slice(2))}) is required: set it to a comma-separated list of N=HOST:PEERPORT[/HOST:CLIENTPORT], where N is a replica ID.`,
    );
  const members = items.map((item) => {
    const match = /^([1-9])=([^/,]+)(?:\/([^/,]+))?$/.exec(item);
    const peer = parseAddress(match?.[2]);
    const client = match?.[3] === undefined ? peer && { host: peer.host, port: peer.port - 10 } : parseAddress(match[3]);
    if (match === null || !peer || !client || client.port < 1) {
      if (/[=/][^[/]*::|[=/](?:[0-9a-f]{1,4}:){7}/i.test(item))
        throw new ConfigurationError(`${flag}: '${item}' is invalid; put an IPv6 address in brackets, as in 1=[::1]:7420.`);
      throw new ConfigurationError(
        `${flag}: '${item}' is invalid; expected N=HOST:PEERPORT[/HOST:CLIENTPORT], where N is a replica ID from 1 to 9. A port is at most 65535. Example: 1=host1:7420,2=host2:7420,3=host3:7420, without a scheme or an election port.`,
      );
    }
    return { id: Number(match[1]), peerAddress: `${peer.host}:${peer.port}`, clientAddress: `${client.host}:${client.port}` };
  });
  for (const [index, member] of members.entries()) {
    if (members.findIndex((other) => other.id === member.id) !== index)
      throw new ConfigurationError(`${flag} lists replica ${member.id} twice. Give each replica its own ID.`);
    if (members.findIndex((other) => other.peerAddress === member.peerAddress) !== index) {
      throw new ConfigurationError(`${flag} assigns ${member.peerAddress} to two replicas. Give each replica its own host or port.`);
    }
  }
  return members;
}

function parseMoves(values: SettingValues, members: EngineOptions['initialMembers']): Pick<PeerSettings, 'moves'> {
  if (values['previous-members'] === '') return {};
  if (values.members === '') throw new ConfigurationError('--previous-members requires --members, with the new addresses.');
  const moves = parseMembers(values['previous-members'], '--previous-members').map(({ id, peerAddress: from }) => {
    const to = members.find((member) => member.id === id)?.peerAddress;
    if (to === undefined)
      throw new ConfigurationError(`--previous-members lists replica ${id}, so --members must have its current address.`);
    return { id, from, to };
  });
  return { moves };
}

/** Parses HOST:PORT. An IPv6 host must be in brackets. Returns null if the address is invalid. */
function parseAddress(text: string | undefined): { readonly host: string; readonly port: number } | null {
  const match = /^(\[[0-9a-fA-F:.]+\]|[A-Za-z0-9._-]+):([0-9]{1,5})$/.exec(text ?? '');
  const host = match?.[1];
  const port = Number(match?.[2]);
  if (host === undefined || !(port >= 1 && port <= 65_535)) return null;
  if (host.startsWith('[') && isIP(host.slice(1, -1)) !== 6) return null;
  return { host, port };
}

function defaultListenHost(ownAddress: string): string {
  const host = ownAddress.slice(0, ownAddress.lastIndexOf(':'));
  if (host === '[::1]') return '::1';
  return host === 'localhost' || host.startsWith('127.') ? '127.0.0.1' : ANY_ADDRESS;
}
