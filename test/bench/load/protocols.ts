import { connectGroveClient } from './client-connection';
import type { Connect, ConnectionEvents, LoadConnection, ZnodeSet } from './connection';
import { connectGrove } from './grove-connection';
import type { Destination, Protocol } from './job';
import { connectEtcd, connectGroveUnary } from './unary-connection';
import { connectZooKeeper } from './zookeeper-connection';
import { connectZooKeeperNode } from './zookeeper-node-connection';

/** The connect function for each protocol. The Java client is omitted because it has its own load generator. */
const CONNECT: Readonly<Record<Exclude<Protocol, 'zookeeper-java'>, Connect>> = {
  grove: connectGrove,
  'grove-unary': connectGroveUnary,
  'grove-zookeeper': connectZooKeeper,
  zookeeper: connectZooKeeper,
  etcd: connectEtcd,
  'grove-client': connectGroveClient,
  'zookeeper-node': connectZooKeeperNode,
};

const isUnary = (protocol: Protocol): boolean => protocol === 'etcd' || protocol === 'grove-unary';

/** Opens the n-th session, assigning endpoints round-robin. */
export function connectTo(
  { protocol, endpoints, entry }: Destination,
  n: number,
  znodes: ZnodeSet,
  events: ConnectionEvents,
): Promise<LoadConnection> {
  const endpoint = endpoints[n % endpoints.length];
  if (endpoint === undefined) throw new Error('no endpoints');
  if (protocol === 'zookeeper-java') throw new Error('the Java generator supports only run jobs');
  return CONNECT[protocol](endpoint, znodes, events, entry);
}

/**
 * Returns the number of lanes (LoadConnections) to open, and the number of outstanding requests per lane. Unary calls can complete out of
 * order, so each concurrent unary call gets its own lane.
 */
export function lanesOf(
  protocol: Protocol,
  sessions: number,
  outstanding: number,
): { readonly count: number; readonly outstanding: number } {
  return isUnary(protocol) ? { count: sessions * outstanding, outstanding: 1 } : { count: sessions, outstanding };
}
