import type { AccessPolicy } from '@grove/access-policy';
import type { Finding } from '../check/assessment';
import { neededValue, type ClientNeeds, type ServerNeeds } from './client-needs';
import { policyFindings } from './policy-findings';
import { ADDRESS_RULES, SETTING_RULES, type ReportedSettings } from './setting-rules';

const PORT_FLAGS = ['zookeeper-port', 'zookeeper-tls-port'] as const;

export interface ReplicaSettings {
  readonly endpoint: string;
  /** The hosts of the member's addresses. */
  readonly hosts: readonly string[];
  readonly settings: ReportedSettings;
}

/** The cluster that is to replace ZooKeeper. */
export interface Target {
  readonly replicas: readonly ReplicaSettings[];
  /** The members and endpoints whose settings could not be read. */
  readonly unread: readonly { readonly endpoint: string; readonly reason: string }[];
  readonly policy: AccessPolicy | null;
}

/** Compares the cluster with what ZooKeeper's clients need. A mismatch would otherwise show only after the switch. */
export function targetFindings(needs: ClientNeeds, { replicas, unread, policy }: Target): Finding[] {
  const findings = unread.map(({ endpoint, reason }) =>
    blocker('unchecked-replica', `${endpoint}: the settings cannot be read (${reason}); start that replica`),
  );
  const lacking = replicas.filter(({ settings }) => settings['zookeeper'] === undefined).map(({ endpoint }) => endpoint);
  if (lacking.length > 0) {
    const problem = "ZooKeeper's protocol is not enabled, so its clients could not reconnect";
    const message = `${lacking.join(', ')}: ${problem}; restart with --zookeeper and --zookeeper-await-migration`;
    findings.push(blocker('zookeeper-port', message));
  }
  const serving = replicas.filter(({ endpoint }) => !lacking.includes(endpoint));
  if (serving.length === 0) return findings;

  const { replaced, unserved } = pairByPorts(needs.servers, serving);
  // A replica that could not be read may have the missing port.
  for (const server of unserved.slice(unread.length)) findings.push(blocker('zookeeper-port', whyUnserved(server, serving)));
  findings.push(...settingFindings(needs, serving, replaced));
  const settings = serving.map((replica) => replica.settings);
  const connectionsMax = settings.reduce((sum, each) => sum + Number(each['client-connections-max']), 0);
  if (unread.length === 0 && connectionsMax < needs.data.sessions) {
    const problem = `ZooKeeper has ${needs.data.sessions} sessions, and the replicas accept ${connectionsMax} connections`;
    findings.push(blocker('client-limits', `${problem}; restart them with a higher --client-connections-max`));
  }
  return [...findings, ...policyFindings(needs, settings, policy)];
}

/** Gives each server its own replica with the same ports. If the server's host runs replicas, only those can take its clients. */
function pairByPorts(
  servers: readonly ServerNeeds[],
  replicas: readonly ReplicaSettings[],
): { readonly replaced: ReadonlyMap<ReplicaSettings, ServerNeeds>; readonly unserved: readonly ServerNeeds[] } {
  const replaced = new Map<ReplicaSettings, ServerNeeds>();
  const unserved: ServerNeeds[] = [];
  const onHostOf = ({ host }: ServerNeeds): ReplicaSettings[] => replicas.filter(({ hosts }) => hosts.includes(host?.toLowerCase() ?? ''));
  for (const server of servers.toSorted((one, other) => onHostOf(other).length - onHostOf(one).length)) {
    const ports = portsOf((flag) => neededValue(server, flag));
    const candidates = onHostOf(server).length > 0 ? onHostOf(server) : replicas;
    const replica = candidates.find(
      (each) => !replaced.has(each) && ports.length > 0 && ports.every((port) => portsOf((flag) => each.settings[flag]).includes(port)),
    );
    if (replica === undefined) unserved.push(server);
    else replaced.set(replica, server);
  }
  return { replaced, unserved };
}

/** Returns the ports in the form of a command line. */
function portsOf(valueOf: (flag: string) => string | undefined): string[] {
  return PORT_FLAGS.flatMap((flag) => (valueOf(flag) === undefined ? [] : [`--${flag} ${valueOf(flag) ?? ''}`]));
}

function whyUnserved(server: ServerNeeds, replicas: readonly ReplicaSettings[]): string {
  const ports = portsOf((flag) => neededValue(server, flag));
  if (ports.length === 0) return `the client port of ${server.label} is unknown, so its clients might not reach Grove; specify its zoo.cfg`;
  const actual = replicas.map(
    ({ endpoint, settings }) => `${endpoint} has ${PORT_FLAGS.flatMap((flag) => settings[flag] ?? []).join(' and ')}`,
  );
  return `no replica takes over the client port of ${server.label} (${actual.join(', ')}), so its clients could not reconnect; unless a proxy or a Service forwards that port, run a replica at its address with ${ports.join(' ')}`;
}

/** Compares each replica with the server that it replaces, or else with the first server. Replicas with the same problem share a finding. */
function settingFindings(
  needs: ClientNeeds,
  replicas: readonly ReplicaSettings[],
  replaced: ReadonlyMap<ReplicaSettings, ServerNeeds>,
): Finding[] {
  const [first] = needs.servers;
  if (first === undefined) return [];
  return [...ADDRESS_RULES, ...SETTING_RULES].flatMap((rule) => {
    const endpoints = new Map<string, string[]>();
    for (const replica of replicas) {
      if (ADDRESS_RULES.includes(rule) && !replaced.has(replica)) continue;
      const problem = rule.problem(replaced.get(replica) ?? first, replica.settings);
      if (problem !== null) endpoints.set(problem, [...(endpoints.get(problem) ?? []), replica.endpoint]);
    }
    const { severity = 'blocker', topic } = rule;
    return [...endpoints].map(([problem, names]) => ({ severity, topic, message: `${names.join(', ')}: ${problem}` }));
  });
}

function blocker(topic: string, message: string): Finding {
  return { severity: 'blocker', topic, message };
}
