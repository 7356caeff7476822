import { isWildcard, memberAddresses } from '../config/member-address';
import type { JaasSection } from '../source/jaas-file';
import { assessPorts, type ServerLocation } from './assess-ports';
import { assessAcls, assessSasl } from './assess-security';
import type { Assessment } from './assessment';
import type { DataSurvey } from './data-survey';
import { FOUR_LETTER_WORDS, GroveLimit } from './grove-limits';
import { ServerSettings } from './server-settings';

const ZOOKEEPER_TICK_MS = 3_000;
const ZOOKEEPER_ADMIN_PORT = 8_080;

/** One server's settings. */
export interface ServerConfig extends ServerLocation {
  /** Its JVM properties and its zoo.cfg, which takes precedence. */
  readonly values: ReadonlyMap<string, string>;
  readonly hasZooCfg: boolean;
  /** Absent unless the process's JAAS file can be read. */
  readonly jaas?: JaasSection | undefined;
  /** True for ZooKeeper 3.4, which has no AdminServer and enables most four-letter words by default. */
  readonly isLegacy?: boolean;
}

/** Maps a server's settings to Grove's, and reports those that have no equivalent. */
export function assessConfig(config: ServerConfig, survey: DataSurvey, result: Assessment): void {
  const { values, hasZooCfg } = config;
  const settings = new ServerSettings(values, result);
  result.set('--zookeeper', null, "serve ZooKeeper's protocol");
  result.set('--zookeeper-await-migration', null, 'bind the ZooKeeper port only after the switch');
  assessPorts(settings, config, result);
  if (hasZooCfg) assessTimeouts(settings, result);
  assessLimits(settings, survey, result);
  assessMonitoring(settings, config, result);
  assessAcls(settings, survey, result);
  assessSasl(settings, config.jaas, survey, result);
  assessBehavior(settings, result);
  const unknown = settings.unknownKeys();
  if (unknown.length > 0) result.find('warning', 'unknown-keys', `These settings are unknown or have no equivalent: ${unknown.join(', ')}`);
}

function clampTimeout(ms: number): number {
  return Math.min(Math.max(ms, GroveLimit.timeoutMsMin), GroveLimit.timeoutMsMax);
}

function assessTimeouts(settings: ServerSettings, result: Assessment): void {
  const tickMs = settings.integer('tickTime') ?? ZOOKEEPER_TICK_MS;
  const bound = (flag: string, key: string, ticks: number, atLeast: number): number => {
    const configuredMs = settings.integer(key) ?? -1;
    const effectiveMs = configuredMs === -1 ? ticks * tickMs : configuredMs;
    const ms = Math.max(clampTimeout(effectiveMs), atLeast);
    if (ms !== effectiveMs)
      result.find('warning', 'session-timeouts', `${key} is ${effectiveMs} ms, and the closest value for Grove is ${ms} ms`);
    result.set(flag, ms, configuredMs === -1 ? `${ticks} × tickTime` : key);
    return ms;
  };
  const minMs = bound('--session-timeout-min-ms', 'minSessionTimeout', 2, 0);
  const maxMs = bound('--session-timeout-max-ms', 'maxSessionTimeout', 20, minMs);
  const defaultMs = Math.min(Math.max(GroveLimit.sessionTimeoutMsDefault, minMs), maxMs);
  if (defaultMs !== GroveLimit.sessionTimeoutMsDefault)
    result.set('--session-timeout-default-ms', defaultMs, 'must be within these bounds');
}

function assessLimits(settings: ServerSettings, { largest, hardQuotas }: DataSurvey, result: Assessment): void {
  const buffer = settings.integer('jute.maxbuffer') ?? 0;
  if (buffer > Math.max(GroveLimit.dataBytesDefault, largest.bytes))
    result.set('--data-max-bytes', Math.min(buffer, GroveLimit.dataBytesMax), 'jute.maxbuffer');
  if (buffer > GroveLimit.dataBytesMax)
    result.find('warning', 'data-size', `jute.maxbuffer is ${buffer}, and Grove's limit for a znode is ${GroveLimit.dataBytesMax} bytes`);
  const connections = settings.integer('maxClientCnxns') ?? 0;
  if (connections > 0)
    result.set('--zookeeper-address-connections-max', Math.min(connections, GroveLimit.addressConnectionsMax), 'maxClientCnxns');
  if ((settings.integer('maxCnxns') ?? 0) > 0)
    result.find('warning', 'unknown-keys', 'maxCnxns is not converted; see --client-connections-max');
  if (!settings.isOn('enforceQuota') && hardQuotas.count > 0) {
    result.set('--zookeeper-quota-warn-only', null, 'enforceQuota is off');
    result.find(
      'warning',
      'enforce-quota',
      `ZooKeeper does not enforce its hard quotas (${hardQuotas.text}), so clients may exceed them. After the switch, check \`grove quota list\`, and remove --zookeeper-quota-warn-only to enforce them`,
    );
  }
  if (settings.isOn('reconfigEnabled')) result.set('--zookeeper-reconfig', null, 'reconfigEnabled');
  const reapMs = settings.integer('znode.container.checkIntervalMs');
  if (reapMs !== undefined) result.set('--reap-interval-ms', clampTimeout(reapMs), 'znode.container.checkIntervalMs');
}

function assessMonitoring(
  settings: ServerSettings,
  { hasZooCfg, isLegacy = false, memberAddress = '' }: ServerConfig,
  result: Assessment,
): void {
  // A TLS port in the member line shows 3.10 or later, where the AdminServer is off by default.
  const enabled = settings.text('admin.enableServer') ?? (memberAddresses(memberAddress).secure === null ? undefined : 'false');
  const hasAdminServer = hasZooCfg && !isLegacy && enabled !== 'false';
  const byDefault = isLegacy ? FOUR_LETTER_WORDS.filter((word) => word !== 'wchc' && word !== 'wchp') : [];
  const listed =
    settings
      .text('4lw.commands.whitelist')
      ?.split(/\s*,\s*/)
      .filter((word) => word !== '') ?? byDefault;
  // Unlike ZooKeeper's, Grove's AdminServer returns all of `monitor` only if mntr is enabled.
  const words = hasAdminServer ? [...listed, 'mntr'] : listed;
  const supported = new Set(['srvr', 'isro', ...words.filter((word) => FOUR_LETTER_WORDS.includes(word))]);
  const reason = hasAdminServer ? "4lw.commands.whitelist, and mntr for the AdminServer's monitor" : '4lw.commands.whitelist';
  if (words.length > 0) result.set('--four-letter-words', words.includes('*') ? '*' : [...supported].join(','), reason);
  const missing = words.filter((word) => word !== '*' && !supported.has(word));
  if (missing.length > 0) result.find('warning', 'monitoring', `Grove does not have these four-letter words: ${missing.join(', ')}`);
  if (hasAdminServer) {
    const host = settings.text('admin.serverAddress') ?? '';
    if (isWildcard(host) || result.settings.some(({ flag, value }) => flag === '--listen-host' && value === host))
      result.set(
        '--zookeeper-admin-port',
        settings.integer('admin.serverPort') ?? ZOOKEEPER_ADMIN_PORT,
        `admin.serverPort${enabled === undefined ? '; omit it for ZooKeeper 3.10, whose AdminServer is off by default' : ''}`,
      );
    else
      result.find(
        'warning',
        'monitoring',
        `The AdminServer listens only on ${host}, so --zookeeper-admin-port is omitted. Grove serves /commands on --http-port, at the same address as its other ports`,
      );
    const features = ['admin.forceHttps', 'admin.portUnification', 'admin.snapshot.enabled', 'admin.restore.enabled'];
    const unsupported = features.filter((key) => settings.isOn(key));
    if ((settings.text('admin.commandURL') ?? '/commands') !== '/commands') unsupported.push('admin.commandURL');
    if (unsupported.length > 0)
      result.find(
        'warning',
        'monitoring',
        `Grove serves monitoring commands at /commands over plain HTTP, and ignores ${unsupported.join(', ')}`,
      );
  }
  if (settings.matching(/^metricsProvider\./).length > 0)
    result.find('warning', 'monitoring', "Grove serves Prometheus metrics on --http-port, with other names than ZooKeeper's");
  if (settings.isOn('audit.enable')) result.set('--audit-log', 'audit.log', 'audit.enable');
}

function assessBehavior(settings: ServerSettings, result: Assessment): void {
  if (settings.isOn('localSessionsEnabled'))
    result.blockLive(
      'local-sessions',
      "Local sessions are not in ZooKeeper's files, so they expire at the switch. Sessions that have created an ephemeral znode are global, and survive. Disable localSessionsEnabled with a rolling restart, or make sure that the clients replace an expired session",
    );
  if (settings.text('forceSync') === 'no')
    result.find(
      'warning',
      'force-sync',
      'With forceSync=no, the logs lack acknowledged writes if a host loses power, so stop only the ZooKeeper processes. Grove syncs every write, so its write latency depends on the disk',
    );
  if (settings.isOn('emulate353TTLNodes'))
    result.find(
      'blocker',
      'ttl-emulation',
      'emulate353TTLNodes changes how TTL znodes are stored, and TTL znodes written by ZooKeeper 3.5.3 cannot be converted. Delete or recreate them',
    );
}
