/** The configuration of a replica, and how it is assembled. The `Options` of each section come from the rows in `settings.ts`. */
import { defaultEngineOptions, type EngineOptions } from '@grove/engine';
import { auditSettings, parseSuperuserDigest, tokenSettings, type AuditSettings, type TokenSettings } from './access';
import { parseAllowedHosts } from './allowed-hosts';
import { backupSettings, type BackupSettings } from './backup-settings';
import { parseOrigins } from './browser-origins';
import { parseCommandLine, type EarlyExit, type Environment } from './command-line';
import { rejectCommonPassword } from './guessable-password';
import { ConfigurationError } from './configuration-error';
import { validateNames, validatePorts, validateTimeouts, withDerivedHeartbeat } from './constraints';
import { kerberosSettings, type KerberosSettings } from './kerberos';
import { defaultListenHost, isLoopback } from './listen-host';
import { parseBootstrapSettings, parseMoves, parsePreferredLeaders, parseStatefulSet, type Move } from './member-settings';
import { withMemoryLimits } from './memory-limits';
import { processMemoryBytes } from './process-memory';
import { optionsOf, type Options } from './setting-options';
import { settingWarnings } from './setting-warnings';
import type { SettingValues } from './settings';
import { withDerivedSizes } from './size-limits';
import type { StatefulSet } from './stateful-set';
import type { Tls } from './tls';
import { rejectAuthorityKeys } from './tls-mistakes';
import { tlsSettings } from './tls-settings';
import { tuningOf, type Tuning } from './tuning';
import { zooKeeperSettings, type ZooKeeperSettings } from './zookeeper-settings';

/** The validated configuration of a replica. */
export interface Configuration extends Options<''> {
  readonly engine: EngineOptions;
  /** The history on disk. A `queryMemoryBytes` of 0 stands for the default. */
  readonly history: Options<'history'>;
  /** URL of the OpenTelemetry collector, or null if tracing is disabled. */
  readonly otlpEndpoint: string | null;
  readonly listenHost: string;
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
}

export interface PeerSettings extends Tuning<'peer'> {
  /** Mutual TLS settings for connections between replicas, or null if they are plaintext. */
  readonly tls: Tls | null;
  /** Whether plaintext connections are accepted, and dialed if TLS fails, although `tls` is set. Default: false. */
  readonly allowsPlaintext?: boolean;
  /** From `--previous-members`. */
  readonly moves?: readonly Move[];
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

export interface ClientSettings extends Options<'client'>, Tuning<'client'> {
  /** TLS settings for client connections, or null if they are plaintext. */
  readonly tls: Tls | null;
  /** Origins that may call the replica from a browser. */
  readonly browserOrigins: ReadonlySet<string>;
  /** Host names and `*.SUFFIX` wildcards that are exempt from the DNS rebinding check. */
  readonly allowedHosts: readonly string[];
}

/** The result of parsing flags and environment variables. */
export type ConfigurationResult =
  | { readonly type: 'configuration'; readonly configuration: Configuration; readonly warnings: readonly string[] }
  | EarlyExit;

/**
 * Reads and validates the settings from flags and `GROVE_*` environment variables. Flags take precedence.
 * `args` excludes the Node.js executable and the script. `hostname` is used for `--replica hostname`. `memoryBytes` is the memory available
 * to this process.
 */
export function readConfiguration(
  args: readonly string[],
  environment: Environment,
  hostname: string,
  version: string,
  memoryBytes = processMemoryBytes(),
): ConfigurationResult {
  const parsed = parseCommandLine(args, environment, version);
  if (parsed.type !== 'settings') return parsed;
  const { given, asGiven } = parsed;
  try {
    const values = withMemoryLimits(withDerivedSizes(withDerivedHeartbeat(parsed.values, given), given), memoryBytes);
    const configuration = buildConfiguration(values, environment, hostname);
    validateSecrets(configuration);
    const warnings = settingWarnings(values, given, configuration.engine, configuration.listenHost).map(asGiven);
    return { type: 'configuration', configuration, warnings };
  } catch (error) {
    if (!(error instanceof ConfigurationError)) throw error;
    return { type: 'mistake', message: asGiven(error.message) };
  }
}

/** Validates the constraints between settings and builds the configuration. Throws a ConfigurationError for the first violation. */
function buildConfiguration(values: SettingValues, environment: Environment, hostname: string): Configuration {
  const statefulSet = parseStatefulSet(values, environment, hostname);
  const { self, ...bootstrap } = parseBootstrapSettings(values, statefulSet, hostname);
  validateNames(values);
  validatePorts(values);
  const zooKeeper = zooKeeperSettings(values);
  validateTimeouts(values);
  const superuserDigest = parseSuperuserDigest(values['superuser-digest']);
  const tls = tlsSettings(values);
  const preferredLeaders = parsePreferredLeaders(values['preferred-leaders']);
  const moves = parseMoves(values, bootstrap.initialMembers);
  // This is not a setting, because only packages/local-cluster can promise that no replica runs another version.
  const isLocalCluster = environment['GROVE_LOCAL_CLUSTER'] === 'true';
  const engine = { ...defaultEngineOptions, isLocalCluster, ...optionsOf(values, 'engine'), ...tuningOf(environment, 'engine') };
  return {
    ...optionsOf(values, ''),
    engine: { ...engine, ...bootstrap, ...moves, preferredLeaders, superuserDigest, startsClosed: tls.client !== null && !values.form },
    history: optionsOf(values, 'history'),
    otlpEndpoint: parseOtlpEndpoint(values['otlp-endpoint']),
    listenHost: values['listen-host'] === '' ? defaultListenHost(self.peerAddress) : values['listen-host'],
    tokens: tokenSettings(values, environment),
    kerberos: kerberosSettings(values),
    audit: auditSettings(values),
    backup: backupSettings(values, environment),
    scheduledBackupMaxAgeMs: values['scheduled-backup-max-age-hours'] * 3_600_000,
    zooKeeper,
    peer: { ...optionsOf(values, 'peer'), ...tuningOf(environment, 'peer'), ...moves, tls: tls.peer },
    client: {
      ...optionsOf(values, 'client'),
      ...tuningOf(environment, 'client'),
      tls: tls.client,
      allowedHosts: parseAllowedHosts(values['allowed-hosts']),
      browserOrigins: parseOrigins(values['browser-origins']),
    },
    statefulSet,
  };
}

/** A trial on loopback may keep its CAs' keys at hand, and use the manual's placeholder. Without TLS, no password is secret. */
function validateSecrets({ listenHost, client, peer, engine }: Configuration): void {
  if (isLoopback(listenHost)) return;
  rejectAuthorityKeys([client, peer].flatMap(({ tls }) => tls?.origin?.files ?? []));
  if (client.tls !== null) rejectCommonPassword(engine.superuserDigest);
}

function parseOtlpEndpoint(text: string): string | null {
  if (text === '') return null;
  const { protocol = '', username = '', password = '' } = URL.canParse(text) ? new URL(text) : {};
  if (/^https?:$/.test(protocol) && username === '' && password === '') return text;
  // Do not echo the value, because it may contain a password.
  throw new ConfigurationError('--otlp-endpoint must be a URL such as http://HOST:4318, without credentials.');
}
