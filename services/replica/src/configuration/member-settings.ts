/** Parses the settings that identify this replica and the other members. */
import { isIP } from 'node:net';
import type { EngineOptions } from '@grove/engine';
import type { Environment } from './command-line';
import { ConfigurationError } from './configuration-error';
import { optionsOf } from './setting-options';
import { environmentName, type SettingValues } from './settings';
import { splitList } from './split-list';
import { apiServerAddress, parsePodName, PODS_MAX, seedPods, type StatefulSet } from './stateful-set';
import { tuningOf } from './tuning';

type Members = EngineOptions['initialMembers'];

/** A member whose stored peer address is `from` is dialed at `to`. */
export interface Move {
  readonly id: number;
  readonly from: string;
  readonly to: string;
}

/**
 * Determines this replica's ID, the initial members, and whether the replica may bootstrap a cluster. `self` in the result is this
 * replica's entry in the member list.
 */
export function parseBootstrapSettings(
  values: SettingValues,
  statefulSet: StatefulSet | null,
  hostname: string,
): Pick<EngineOptions, 'replica' | 'initialMembers' | 'joinsOnly'> & { readonly self: Members[number] } {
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
  return { self, replica, initialMembers, joinsOnly };
}

export function parseStatefulSet(values: SettingValues, environment: Environment, hostname: string): StatefulSet | null {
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
    ...optionsOf(values, 'statefulSet'),
    ...tuningOf(environment, 'statefulSet'),
    service,
    forms: pod.ordinal === 0 && !values.join,
    peerPort: values['peer-port'],
    clientPort: values['client-port'],
    api: apiServerAddress(environment),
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
function parseMembers(list: string, flag: string): Members {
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

export function parseMoves(values: SettingValues, members: Members): { readonly moves?: readonly Move[] } {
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

export function parsePreferredLeaders(list: string): number[] {
  const ids = splitList(list);
  if (ids.every((id) => /^[1-9]$/.test(id)) && new Set(ids).size === ids.length) return ids.map(Number);
  throw new ConfigurationError(`--preferred-leaders must be a comma-separated list of distinct replica IDs from 1 to 9, not "${list}".`);
}
