import { createRequire } from 'node:module';
import type { Connect, ConnectionEvents, LoadConnection, ZnodeSet } from './connection';

/** A popular pure-JavaScript ZooKeeper client. It is not a dependency of this repository. */
const PACKAGE = 'node-zookeeper-client';

type Callback = (error: Error | null) => void;

/** The subset of the client's API that the generator uses. */
interface ZooKeeperClient {
  once(event: 'connected', listener: () => void): void;
  connect(): void;
  close(): void;
  create(path: string, data: Buffer, callback: Callback): void;
  getData(path: string, callback: Callback): void;
  setData(path: string, data: Buffer, version: number, callback: Callback): void;
  getChildren(path: string, callback: Callback): void;
}

const load = createRequire(__filename);

/** Returns the install command, or null if the client is installed. */
export function missingNodeClient(): string | null {
  try {
    load.resolve(PACKAGE);
    return null;
  } catch {
    return `npm install --no-save ${PACKAGE}`;
  }
}

/** Opens a session with node-zookeeper-client. */
export const connectZooKeeperNode: Connect = (endpoint, znodes, events) =>
  new Promise((resolve) => {
    const { createClient } = load(PACKAGE) as { readonly createClient: (endpoint: string, options: object) => ZooKeeperClient };
    const client = createClient(endpoint, { sessionTimeout: 30_000 });
    client.once('connected', () => resolve(new NodeClientConnection(client, znodes, events)));
    client.connect();
  });

class NodeClientConnection implements LoadConnection {
  private readonly onResponse: Callback;

  constructor(
    private readonly client: ZooKeeperClient,
    private readonly znodes: ZnodeSet,
    events: ConnectionEvents,
  ) {
    this.onResponse = (error) => events.onResponses(1, error === null ? 0 : 1);
  }

  create(path: string, data: Buffer): void {
    this.client.create(path, data, this.onResponse);
  }

  read(znode: number): void {
    this.client.getData(this.znodes.paths[znode] ?? '', this.onResponse);
  }

  write(znode: number): void {
    this.client.setData(this.znodes.paths[znode] ?? '', this.znodes.data, -1, this.onResponse);
  }

  list(path: string): void {
    this.client.getChildren(path, this.onResponse);
  }

  /** The client flushes automatically. */
  flush(): void {
    return undefined;
  }

  close(): Promise<void> {
    this.client.close();
    return Promise.resolve();
  }

  drop(): void {
    this.client.close();
  }
}
