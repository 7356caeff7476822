/** Checks of the settings that a range or a list of choices cannot express. Each throws a ConfigurationError for the first violation. */
import { ConfigurationError } from './configuration-error';
import type { SettingName, SettingValues } from './settings';

/** Rejects a setting that is turned on without the settings that it needs. The values '', 0 and false mean off. */
export function mustHave(values: SettingValues, flag: SettingName, ...required: readonly SettingName[]): void {
  const missing = required.find((name) => !values[name]);
  if (values[flag] && missing !== undefined) throw new ConfigurationError(`--${flag} requires --${missing}.`);
}

function mustNotExceed(values: SettingValues, low: keyof SettingValues, high: keyof SettingValues): void {
  if (values[low] > values[high]) throw new ConfigurationError(`--${low} (${values[low]}) must not exceed --${high} (${values[high]}).`);
}

export function validateNames(values: SettingValues): void {
  if (values['data-dir'] === '')
    throw new ConfigurationError("--data-dir (GROVE_DATA_DIR) is required: set it to this replica's data directory.");
  if (/^[^:]*:\d+$|\]:\d+$|:\/\//.test(values['listen-host']))
    throw new ConfigurationError(
      `--listen-host '${values['listen-host']}' must be a host without a port or scheme, such as 0.0.0.0. Set the ports with --client-port, --peer-port and --http-port.`,
    );
  if (!/^[A-Za-z0-9._-]{1,64}$/.test(values.cluster))
    throw new ConfigurationError('--cluster must be 1 to 64 letters, digits, dots, dashes or underscores.');
}

export function validatePorts(values: SettingValues): void {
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

/** Returns the value of `--zookeeper-tls-port`, or null if it is not set. */
export function zooKeeperTlsPort(values: SettingValues): number | null {
  const text = values['zookeeper-tls-port'];
  if (text === '') return null;
  const port = Number(text);
  if (!/^\d+$/.test(text) || port > 65_535) throw new ConfigurationError('--zookeeper-tls-port must be an integer from 0 to 65535.');
  if (port !== 0 && [values['client-port'], values['peer-port'], values['http-port'], values['zookeeper-port']].includes(port))
    throw new ConfigurationError('--zookeeper-tls-port must differ from the other ports.');
  return port;
}

/** Lowers the default heartbeat interval for a short election timeout. */
export function withDerivedHeartbeat(values: SettingValues, given: readonly SettingName[]): SettingValues {
  if (given.includes('heartbeat-interval-ms')) return values;
  const intervalMs = Math.min(values['heartbeat-interval-ms'], Math.floor(values['election-timeout-min-ms'] / 3));
  return { ...values, 'heartbeat-interval-ms': intervalMs };
}

export function validateTimeouts(values: SettingValues): void {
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
