import type { EngineOptions } from '@grove/engine';
import type { Environment } from './command-line';
import type { Options } from './setting-options';
import type { Tuning } from './tuning';

type MemberAddresses = EngineOptions['initialMembers'];

/** The StatefulSet that this replica belongs to, and how to query its replica count. */
export interface StatefulSet extends Options<'statefulSet'>, Tuning<'statefulSet'> {
  readonly name: string;
  /** This pod's ordinal. The replica ID is the ordinal plus one. */
  readonly ordinal: number;
  /** The headless Service that provides the pods' DNS names. */
  readonly service: string;
  /**
   * True if this pod is responsible for bootstrapping the cluster. The pod does so if the bootstrap record allows it, after all pods
   * have reported empty data directories.
   */
  readonly forms: boolean;
  readonly peerPort: number;
  readonly clientPort: number;
  readonly api: { readonly host: string; readonly port: number };
}

/** The in-cluster name of the Kubernetes API server. */
const API_SERVER_NAME = 'kubernetes.default.svc';
/** Maximum number of cluster members. Additional pods stay idle. */
export const PODS_MAX = 9;
/** Minimum number of pods that a joining replica contacts. If a cluster already exists, at least one of these pods is a member. */
const SEED_PODS_MIN = 3;

/** Parses a pod's hostname: `grove-2` is ordinal 2 of the StatefulSet `grove`. Returns null for other hostnames. */
export function parsePodName(hostname: string): Pick<StatefulSet, 'name' | 'ordinal'> | null {
  const match = /^([a-z0-9][a-z0-9.-]*)-([0-9]{1,4})$/.exec(hostname.split('.', 1)[0] ?? '');
  return match === null ? null : { name: match[1] ?? '', ordinal: Number(match[2]) };
}

/** Returns the API server's address from the environment variables that the kubelet sets. */
export function apiServerAddress(environment: Environment): StatefulSet['api'] {
  const port = Number(environment['KUBERNETES_SERVICE_PORT']);
  return { host: environment['KUBERNETES_SERVICE_HOST'] || API_SERVER_NAME, port: port > 0 && port <= 65_535 ? port : 443 };
}

/** Returns a pod's DNS name, relative to its namespace. */
export function podHost({ name, service }: StatefulSet, ordinal: number): string {
  return `${name}-${ordinal}.${service}`;
}

/** Returns true if a member is a pod of the StatefulSet. A manually added member can have a pod's replica ID but a different address. */
export function isPodAddress(statefulSet: StatefulSet, replica: number, peerAddress: string): boolean {
  const host = podHost(statefulSet, replica - 1);
  return peerAddress.startsWith(`${host}:`) || peerAddress.startsWith(`${host}.`);
}

/** Returns the member addresses of the first `count` pods, relative to their namespace. */
export function podsAsMembers(statefulSet: StatefulSet, count: number): MemberAddresses {
  const { peerPort, clientPort } = statefulSet;
  return Array.from({ length: Math.min(count, PODS_MAX) }, (_, ordinal) => {
    const host = podHost(statefulSet, ordinal);
    return { id: ordinal + 1, peerAddress: `${host}:${peerPort}`, clientAddress: `${host}:${clientPort}` };
  });
}

/** Returns the member addresses of this replica and of the pods that it contacts to join the cluster. */
export function seedPods(statefulSet: StatefulSet, replica: number): MemberAddresses {
  return podsAsMembers(statefulSet, Math.max(SEED_PODS_MIN, replica));
}
