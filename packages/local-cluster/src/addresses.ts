import { createServer } from 'node:net';

export const host = '127.0.0.1';

/**
 * The default base port, from which the ports of all replicas are derived. With this base port, replica 1 serves the ZooKeeper protocol on
 * the standard port, 2181. With any other base port, replica N serves that protocol on base port + 40 + N.
 */
export const defaultBasePort = 7400;
const zooKeeperBasePort = 2180;

/** Settings that are stored with a cluster's data and cannot change unless the data is deleted. */
export interface ClusterLayout {
  readonly replicas: number;
  readonly basePort: number;
}

export interface ReplicaPorts {
  readonly client: number;
  readonly peer: number;
  readonly http: number;
  readonly zooKeeper: number;
}

/** Returns the ports of a replica. */
export function portsOf(basePort: number, replica: number): ReplicaPorts {
  return {
    client: basePort + 10 + replica,
    peer: basePort + 20 + replica,
    http: basePort + 30 + replica,
    zooKeeper: (basePort === defaultBasePort ? zooKeeperBasePort : basePort + 40) + replica,
  };
}

/** Returns the replica numbers, starting at 1. */
export function replicaNumbers({ replicas }: ClusterLayout): readonly number[] {
  return Array.from({ length: replicas }, (_, index) => index + 1);
}

/** Returns the host:port address of every replica for one kind of port. */
export function addressesOf(shape: ClusterLayout, use: keyof ReplicaPorts): readonly string[] {
  return replicaNumbers(shape).map((replica) => `${host}:${portsOf(shape.basePort, replica)[use]}`);
}

/** Returns the value of `--members`: N=HOST:PEERPORT/HOST:CLIENTPORT,… */
export function membersOf(shape: ClusterLayout): string {
  const clients = addressesOf(shape, 'client');
  return addressesOf(shape, 'peer')
    .map((peer, index) => `${index + 1}=${peer}/${clients[index]}`)
    .join(',');
}

/** Returns the first of the cluster's ports that is in use, with its purpose, or null if all are free. */
export async function firstPortInUse(
  shape: ClusterLayout,
  zooKeeper: boolean,
): Promise<{ readonly port: number; readonly use: keyof ReplicaPorts } | null> {
  const uses: readonly (keyof ReplicaPorts)[] = zooKeeper ? ['client', 'peer', 'http', 'zooKeeper'] : ['client', 'peer', 'http'];
  for (const replica of replicaNumbers(shape)) {
    const ports = portsOf(shape.basePort, replica);
    for (const use of uses) if (!(await isFree(ports[use]))) return { port: ports[use], use };
  }
  return null;
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen(port, host, () => server.close(() => resolve(true)));
  });
}
