import { connect, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import type { ConnectionAuth } from './job';

/** The znodes of a workload, fixed in advance so that requests can be pre-encoded. */
export interface ZnodeSet {
  readonly paths: readonly string[];
  readonly data: Buffer;
}

/**
 * Callbacks for the events of a connection. Responses arrive in request order, so the number of responses is enough to identify which
 * requests have completed.
 */
export interface ConnectionEvents {
  /** Called once per chunk of network input, with the number of responses and how many of them are errors. */
  onResponses(count: number, failures: number): void;
  /** Called if the connection closes unexpectedly. */
  onLost(error: Error): void;
  /** Called with the number of watch events received. */
  onWatchEvents?(count: number): void;
}

/**
 * A minimal session with one server. Every implementation buffers requests until `flush` and then sends them together. Creating a znode
 * that already exists, or watching a znode that does not exist, does not count as a failure.
 */
export interface LoadConnection {
  create(path: string, data: Buffer): void;
  /** Reads the data of the n-th znode of the set. */
  read(znode: number): void;
  /** Unconditionally sets the data of the n-th znode of the set. */
  write(znode: number): void;
  /** Lists the names of a znode's children. */
  list(path: string): void;
  /** Sets a one-shot exists watch. Undefined if the protocol has no such watch. */
  readonly watch?: (path: string) => void;
  /** Keeps the session alive; does not count as a request. Undefined if the protocol has no sessions. */
  readonly ping?: () => void;
  flush(): void;
  close(): Promise<void>;
  /** Closes the connection immediately, abandoning requests in flight. */
  drop(): void;
}

export type Connect = (endpoint: string, znodes: ZnodeSet, events: ConnectionEvents, entry?: ConnectionAuth) => Promise<LoadConnection>;

export function dial(endpoint: string, { ca, localAddress }: ConnectionAuth = {}): Socket {
  const colon = endpoint.lastIndexOf(':');
  const address = {
    host: endpoint.slice(0, colon),
    port: Number(endpoint.slice(colon + 1)),
    ...(localAddress !== undefined && { localAddress }),
  };
  return (ca === undefined ? connect(address) : connectTls({ ...address, ca })).setNoDelay();
}
