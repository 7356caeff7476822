import { digestFingerprint } from '@grove/wire';
import type { Finding } from '../check/assessment';
import { GroveLimit } from '../check/grove-limits';
import { isLoopback, isWildcard } from '../config/member-address';
import { neededValue, type ServerNeeds } from './client-needs';

/** ZooKeeper's default for maxClientCnxns. */
const ZOOKEEPER_ADDRESS_CONNECTIONS = 60;
const OTHER_NAMES = 'Kerberos clients would get other names than in ZooKeeper, and lose their permissions';

/** `Examination.settings` */
export type ReportedSettings = Readonly<Record<string, string>>;

/** Returns the cause and the remedy if the replica cannot stand in for the server, or null. */
type Problem = (server: ServerNeeds, replica: ReportedSettings) => string | null;

export interface SettingRule {
  readonly topic: string;
  /** Default: `blocker`. */
  readonly severity?: Finding['severity'];
  readonly problem: Problem;
}

/** The rules that apply only to a replica that takes over a server's address. */
export const ADDRESS_RULES: readonly SettingRule[] = [
  { topic: 'listen-host', problem: listenHost },
  { topic: 'kerberos', problem: servicePrincipal },
];

export const SETTING_RULES: readonly SettingRule[] = [
  { topic: 'await-migration', problem: present('zookeeper-await-migration', 'ZooKeeper clients could be served before the import') },
  { topic: 'client-tls', problem: present('client-tls-cert', "ZooKeeper's TLS clients could not connect") },
  { topic: 'client-tls', problem: plaintext },
  { topic: 'client-tls', problem: ifBoth('client-tls-cert', present('client-tls-ca', 'clients would lose their x509 identities')) },
  { topic: 'client-tls', problem: ifBoth('client-tls-cert', same('client-tls-require', 'the need for a client certificate differs')) },
  { topic: 'kerberos', problem: present('kerberos-keytab', "ZooKeeper's Kerberos clients could not log in") },
  { topic: 'kerberos', problem: ifKerberos(same('kerberos-remove-host', OTHER_NAMES)) },
  { topic: 'kerberos', problem: ifKerberos(same('kerberos-remove-realm', OTHER_NAMES)) },
  { topic: 'kerberos', problem: ifKerberos(nameRules) },
  { topic: 'superusers', problem: ifKerberos(kerberosSuperusers) },
  { topic: 'superusers', problem: superuserDigest },
  { topic: 'superusers', problem: ifNeeded('superuser-x509', "ZooKeeper's superuser would lose its permissions") },
  { topic: 'client-limits', problem: addressConnections },
  { topic: 'client-limits', problem: dataSize },
  { topic: 'enforce-quota', problem: same('zookeeper-quota-warn-only', 'quotas would be enforced differently than in ZooKeeper') },
  { topic: 'reconfig', severity: 'warning', problem: present('zookeeper-reconfig', 'reconfig requests would fail') },
  ...['session-timeout-min-ms', 'session-timeout-max-ms'].map((flag): SettingRule => ({
    topic: 'session-timeouts',
    severity: 'warning',
    problem: ifNeeded(flag, 'new sessions could get other timeouts than in ZooKeeper'),
  })),
];

/** The replica must have the flag if the server needs it, with any value. */
function present(flag: string, effect: string): Problem {
  return (server, replica) =>
    neededValue(server, flag) !== undefined && replica[flag] === undefined ? `${effect}; restart with --${flag}` : null;
}

/** The replica must have exactly the server's value, or lack the flag if the server does not need it. */
function same(flag: string, effect: string): Problem {
  return (server, replica) => {
    const needed = neededValue(server, flag);
    if (needed === replica[flag]) return null;
    return `${effect}; restart ${needed === undefined ? 'without' : 'with'} --${flag}${needed === undefined || needed === 'true' ? '' : ` ${needed}`}`;
  };
}

/** Like `same`, but any value is accepted if the server does not need the flag. */
function ifNeeded(flag: string, effect: string): Problem {
  return (server, replica) => (neededValue(server, flag) === undefined ? null : same(flag, effect)(server, replica));
}

function ifBoth(flag: string, problem: Problem): Problem {
  return (server, replica) => (neededValue(server, flag) !== undefined && replica[flag] !== undefined ? problem(server, replica) : null);
}

function ifKerberos(problem: Problem): Problem {
  return ifBoth('kerberos-keytab', problem);
}

function listenHost({ listenHost: needed }: ServerNeeds, { 'listen-host': actual = '' }: ReportedSettings): string | null {
  if (needed === null || needed === actual) return null;
  if (isLoopback(needed) && !isLoopback(actual))
    return `ZooKeeper accepts only local clients, and the replica listens on ${actual}; restart with --listen-host ${needed}, or block the port with a firewall`;
  if (isWildcard(actual) || (isLoopback(needed) && [needed, actual].includes('localhost'))) return null;
  return `ZooKeeper listens on ${needed || 'all interfaces'}, and the replica only on ${actual}, so some clients might not reach it; restart with --listen-host ${needed || '::'}`;
}

function plaintext(server: ServerNeeds, replica: ReportedSettings): string | null {
  if (replica['client-tls-cert'] === undefined) return null;
  const isNeeded = neededValue(server, 'client-tls-cert') === undefined || neededValue(server, 'zookeeper-allow-plaintext') !== undefined;
  if (isNeeded === (replica['zookeeper-allow-plaintext'] !== undefined)) return null;
  return isNeeded
    ? "ZooKeeper's plaintext clients could not connect; restart with --zookeeper-allow-plaintext"
    : 'ZooKeeper accepts only TLS, and the replica also accepts plaintext; restart without --zookeeper-allow-plaintext';
}

function servicePrincipal({ jaas }: ServerNeeds, { 'kerberos-principal': accepted }: ReportedSettings): string | null {
  if (jaas?.mechanism !== 'kerberos' || jaas.principal === null || accepted === undefined) return null;
  const { principal } = jaas;
  if (accepted.split(',').some((name) => name === principal || name.startsWith(`${principal}@`))) return null;
  return `clients have tickets for ${principal}, and the replica accepts only ${accepted}; restart with ZooKeeper's keytab and --kerberos-principal ${principal}`;
}

function nameRules(server: ServerNeeds, { 'kerberos-auth-to-local': actual = '' }: ReportedSettings): string | null {
  const needed = neededValue(server, 'kerberos-auth-to-local') ?? 'DEFAULT';
  const compact = (rules: string): string => rules.trim().replaceAll(/\s+(?=RULE:|DEFAULT)/g, '');
  return compact(needed) === compact(actual) ? null : `${OTHER_NAMES}; restart with --kerberos-auth-to-local '${needed}'`;
}

function kerberosSuperusers(server: ServerNeeds, { 'kerberos-superusers': actual = '' }: ReportedSettings): string | null {
  const needed = neededValue(server, 'kerberos-superusers');
  if (needed === undefined || needed.split(',').every((name) => actual.split(',').includes(name.trim()))) return null;
  return `ZooKeeper's superusers would lose their permissions; restart with --kerberos-superusers ${needed}`;
}

function superuserDigest(server: ServerNeeds, replica: ReportedSettings): string | null {
  const needed = neededValue(server, 'superuser-digest') ?? 'true';
  if (needed === 'true' || digestFingerprint(needed) === replica['superuser-digest']) return null;
  return "ZooKeeper's superuser would lose its permissions; restart with --superuser-digest set to ZooKeeper's superDigest";
}

function addressConnections({ values }: ServerNeeds, { 'zookeeper-address-connections-max': actual }: ReportedSettings): string | null {
  const needed = Number(values.get('maxClientCnxns') ?? ZOOKEEPER_ADDRESS_CONNECTIONS);
  if (actual === undefined || (needed > 0 && Number(actual) >= Math.min(needed, GroveLimit.addressConnectionsMax))) return null;
  return `the replica accepts fewer connections per address than ZooKeeper; restart with --zookeeper-address-connections-max ${needed}`;
}

function dataSize(server: ServerNeeds, { 'data-max-bytes': actual }: ReportedSettings): string | null {
  const needed = Number(neededValue(server, 'data-max-bytes') ?? 0);
  return Number(actual) < needed ? `writes that ZooKeeper accepts would be too large; restart with --data-max-bytes ${needed}` : null;
}
