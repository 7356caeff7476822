import { createServer, type Server } from 'node:net';
import { firstPortInUse, host, type ClusterLayout } from './addresses';
import { StartError } from './start-error';

/**
 * Base ports are chosen below the ephemeral port ranges of Linux and macOS, so that an outgoing connection cannot take the port of a
 * stopped replica.
 */
const basePortMin = 12_000;
const basePortMax = 32_000;
/** Size of one cluster's port range. */
const span = 50;
const attemptsMax = 100;

/**
 * A port range reserved for one cluster. Other test clusters avoid the range until it is released, even while the cluster's replicas are
 * stopped.
 */
export interface ClaimedPorts {
  readonly basePort: number;
  release(): void;
}

/** Finds and reserves a range of free ports. */
export async function claimFreePorts(replicas: number): Promise<ClaimedPorts> {
  for (let attempt = 0; attempt < attemptsMax; attempt++) {
    const basePort = basePortMin + span * Math.floor((Math.random() * (basePortMax - basePortMin)) / span);
    const claim = await claimPorts({ basePort, replicas }, true);
    if (claim !== null) return claim;
  }
  throw new StartError(`no free ports between ${basePortMin} and ${basePortMax} on ${host}; stop any clusters that are no longer needed`);
}

/**
 * Reserves a port range by listening on its base port. No replica uses the base port itself. Returns null if any port that the cluster
 * needs is in use.
 */
export async function claimPorts(shape: ClusterLayout, zooKeeper: boolean): Promise<ClaimedPorts | null> {
  const { basePort } = shape;
  const claim = await listen(basePort);
  if (claim === null) return null;
  // Unref the server that reserves the port range, so that it does not keep the process alive.
  claim.unref();
  if ((await firstPortInUse(shape, zooKeeper)) === null) return { basePort, release: () => claim.close() };
  claim.close();
  return null;
}

function listen(port: number): Promise<Server | null> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy());
    server.once('error', () => resolve(null));
    server.listen(port, host, () => resolve(server));
  });
}
