import { createServer } from 'node:net';
import type { Configuration } from './configuration/configuration';
import { usableHost } from './configuration/listen-host';
import { listenOn } from './connections/listen-on';

/**
 * Rejects if a port that the replica binds at startup is unavailable. A new replica calls this before it stores anything, because it would
 * otherwise bootstrap a cluster with the wrong port, and exit before it has set the feature level and the cluster ID.
 */
export async function checkPorts({ listenHost, peerPort, clientPort, zooKeeper }: Configuration): Promise<void> {
  const host = await usableHost(listenHost);
  const zooKeeperPorts = zooKeeper.isOn && !zooKeeper.awaitsMigration ? [zooKeeper.port, zooKeeper.tlsPort, zooKeeper.adminPort] : [];
  for (const port of [peerPort, clientPort, ...zooKeeperPorts]) {
    if (port === null || port === 0) continue;
    const server = createServer((socket) => socket.destroy());
    await listenOn(server, host, port);
    await new Promise((closed) => server.close(closed));
  }
}
