import { isIP } from 'node:net';
import { resolve } from 'node:path';
import type { EngineOptions } from '@grove/engine';
import { isDataDirectory } from './data-directory-warnings';
import type { SettingName, SettingValues } from './settings';

/** Settings that have an effect only together with one of the settings on the right. */
const DEPENDENCIES: readonly (readonly [dependents: RegExp, anyOf: readonly SettingName[]])[] = [
  [/^zookeeper-|^four-letter-words$/, ['zookeeper']],
  [/^token-(name|groups)-claim$/, ['token-issuer']],
  [/^token-audience$/, ['token-issuer', 'token-kubernetes']],
  [/^audit-log-/, ['audit-log']],
  [/^backup-(?!url)/, ['backup-url']],
  [/^kubernetes-account-dir$/, ['kubernetes-service', 'token-kubernetes']],
];

/** Describes the settings that are valid, but probably do not do what was meant. `given` lists the settings that the operator has set. */
export function settingWarnings(values: SettingValues, given: readonly SettingName[], engine: EngineOptions, listenHost: string): string[] {
  const isOn = (flag: SettingName): boolean => values[flag] !== false && values[flag] !== '';
  const warnings = given.filter(isOn).flatMap((flag) => {
    const [, anyOf] = DEPENDENCIES.find(([dependents]) => dependents.test(flag)) ?? [];
    if (anyOf === undefined || anyOf.some(isOn)) return [];
    const needed = anyOf.map((each) => `--${each}`).join(' or ');
    return [`--${flag} has no effect without ${needed}; set ${needed}, or remove --${flag}`];
  });
  if (/^(~|\$|--)/.test(values['data-dir']))
    warnings.push(`--data-dir is taken literally, so the data goes to ${resolve(values['data-dir'])}; write the full path`);
  if (values.members.split(',').length === 2 && !values.join && !isDataDirectory(values['data-dir']))
    warnings.push('--members lists 2 replicas, so the cluster loses quorum if either fails; list 3 to tolerate one failure');
  return values.members === '' ? warnings : [...warnings, ...addressWarnings(values, engine, listenHost)];
}

/** Describes the addresses in `--members` at which others probably cannot reach a replica. */
function* addressWarnings(values: SettingValues, { replica, initialMembers }: EngineOptions, listenHost: string): Iterable<string> {
  const sameList = 'Give all replicas the same --members; if the cluster has already formed, their logs then say how to store the change';
  const local = initialMembers.find(({ peerAddress }) => isLocal(peerAddress));
  const remote = initialMembers.find(({ peerAddress }) => !isLocal(peerAddress));
  if (local !== undefined && remote !== undefined)
    yield `--members lists replica ${local.id} at ${local.peerAddress}, which other machines cannot reach, and replica ${remote.id} at ${remote.peerAddress}. Unless they share a machine, each needs an address that the others can reach. ${sameList}`;
  const { peerAddress = '', clientAddress = '' } = initialMembers.find(({ id }) => id === replica) ?? {};
  const isLocalOnly = initialMembers.length === 1 && isLocal(peerAddress);
  if (!isLocalOnly && listensElsewhere(listenHost, peerAddress)) {
    const owner = initialMembers.find((member) => member.peerAddress === `${listenHost}:${values['peer-port']}`);
    const remedy = owner === undefined ? '' : `, or --replica to ${owner.id}, which is listed at ${owner.peerAddress}`;
    yield `this replica listens only on ${listenHost}, but --members lists it at ${peerAddress}. Unless that address leads here, set --listen-host to ${hostOf(peerAddress)} or 0.0.0.0${remedy}`;
  }
  const port = values['client-port'];
  // If the peer port differs too, the cause is another one, which `MemberAddresses` reports.
  if (port !== 0 && !clientAddress.endsWith(`:${port}`) && peerAddress.endsWith(`:${values['peer-port']}`))
    yield `--members advertises ${clientAddress} to clients (by default, the peer port minus 10), but --client-port is ${port}. Unless the port is deliberately mapped, listen on the advertised port, or list this replica as ${replica}=${peerAddress}/${clientAddress.replace(/\d+$/, String(port))}. ${sameList}`;
}

/** Returns true if a connection to `peerAddress` probably does not reach a listener on `listenHost`. */
function listensElsewhere(listenHost: string, peerAddress: string): boolean {
  if (!isSpecificIp(listenHost)) return false;
  const host = hostOf(peerAddress);
  if (isIP(host) !== 0) return isSpecificIp(host) && host !== listenHost;
  // A host name is not resolved here. Any name except localhost is assumed to have an address other than loopback.
  return isLocal(`${listenHost}:`) && !isLocal(peerAddress);
}

/** Returns true if HOST:PORT leads to the machine that dials it. */
function isLocal(address: string): boolean {
  return /^(localhost|127(\.\d+){3}|0\.0\.0\.0|\[::1?\]):/.test(address);
}

/** Returns true for an IP address that is not a wildcard. */
function isSpecificIp(host: string): boolean {
  return isIP(host) !== 0 && host !== '0.0.0.0' && host !== '::';
}

/** Returns the host of HOST:PORT, without the brackets of an IPv6 address. */
function hostOf(address: string): string {
  return address.replace(/^\[|\]?:\d+$/g, '');
}
