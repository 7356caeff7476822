import type { ClientPort, ClientPortSettings } from '../grpc/client-port';
import { ConnectFrontEnd, queueBytesMax } from '../json/connect-front-end';
import type { Core, ReplicaFeature, Servers } from '../feature-hooks';
import { withNodesApi } from './nodes-front-end';

/** The HTTP APIs on the client port: /v1/nodes, JSON, Connect and gRPC-Web. */
export class HttpFeature implements ReplicaFeature {
  private connect: ConnectFrontEnd | null = null;

  constructor(private readonly core: Core) {}

  serve({ clients }: Servers): void {
    const { configuration, logger } = this.core;
    this.connect = serveHttp(clients.port, configuration, (reason) =>
      logger.log('warn', 'the JSON conversion thread exited unexpectedly', { reason }),
    );
  }

  close(): void {
    this.connect?.close();
  }
}

/** Serves the HTTP APIs on the client port of the replica or of a worker process. */
export function serveHttp(
  port: ClientPort,
  { client, engine }: ClientPortSettings,
  onThreadLost: (reason: string) => void,
): ConnectFrontEnd {
  const connect = new ConnectFrontEnd(client.browserOrigins, onThreadLost, queueBytesMax(engine.maxDataBytes));
  port.serveNonGrpc(withNodesApi(client, engine.maxDataBytes, connect.take));
  return connect;
}
