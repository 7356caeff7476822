import type { EngineApi, EngineOptions } from '@grove/engine';
import type { Logger, Metrics } from '@grove/telemetry';
import type { Configuration } from './configuration/configuration';
import { AddressLimit } from './connections/address-limit';
import { PlaintextConnections } from './connections/plaintext-connections';
import { DiagnosticsCollector, type Backups } from './diagnostics/diagnostics-collector';
import { diagnosticsMethods } from './diagnostics/diagnostics-methods';
import { relayMethods } from './diagnostics/relay-methods';
import { withScopedCallbacks } from './engine-boundary';
import { clientPort as inProcessClientPort } from './grpc/client-port';
import { ClientServer } from './grpc/client-server';
import type { HistoryService } from './history/history-service';
import { ConnectFrontEnd, queueBytesMax } from './json/connect-front-end';
import type { KerberosService } from './kerberos/kerberos-service';
import { withNodesApi } from './nodes-api/nodes-front-end';
import type { PeerServer } from './peers/peer-server';
import type { CertificateManager } from './process/certificates';
import type { SystemClock } from './process/clock';
import { takeRequestCounts } from './process/request-counts';
import { recipeMethods } from './recipes/recipe-methods';
import { version } from './version';
import { WorkerPool } from './workers/worker-pool';
import { ZooKeeperFrontEnd } from './zookeeper/front-end';

export interface ClientFrontEndDeps {
  readonly engine: EngineApi;
  readonly historyService: HistoryService;
  readonly peerServer: PeerServer;
  readonly certificates: CertificateManager;
  readonly backups: Backups;
  readonly clock: SystemClock;
  readonly metrics: Metrics;
  readonly logger: Logger;
  /** Called if the worker processes cannot serve clients. */
  readonly onFailure: (error: Error) => void;
}

/** Assembles the protocols that clients use: the gRPC services, the HTTP APIs on the same port, and the ZooKeeper protocol. */
export class ClientFrontEnds {
  readonly grpc: ClientServer;
  readonly connect: ConnectFrontEnd;
  readonly diagnostics: DiagnosticsCollector;
  /** Null until `startZooKeeper` is called. */
  zooKeeper: ZooKeeperFrontEnd | null = null;
  private readonly frontEndEngine: EngineApi;

  constructor(
    private readonly configuration: Configuration,
    options: EngineOptions,
    private readonly deps: ClientFrontEndDeps,
  ) {
    const { engine, historyService, peerServer, certificates, clock, metrics, logger } = deps;
    metrics.buildInfo.set({ version }, 1);
    metrics.requestsTotal.source = takeRequestCounts;
    const frontEndEngine = withScopedCallbacks(engine);
    this.frontEndEngine = frontEndEngine;
    const plaintextClients = new PlaintextConnections('client', metrics, logger);
    const refused = metrics.refusalCounter('client');
    const port =
      configuration.client.workers === 0
        ? inProcessClientPort(
            configuration,
            plaintextClients,
            refused,
            new AddressLimit(configuration.client.addressConnectionsMax, '--client-address-connections-max', logger),
          )
        : new WorkerPool(configuration, logger, deps.onFailure, plaintextClients, refused);
    this.grpc = new ClientServer(frontEndEngine, configuration, clock, metrics, port, logger);
    this.grpc.add('grove.v1.RecipeService', recipeMethods(engine, configuration.client.streamsMax, clock, metrics, logger));
    this.grpc.add('grove.v1.HistoryService', historyService.methods(frontEndEngine, clock, metrics));
    this.diagnostics = new DiagnosticsCollector(
      engine,
      configuration,
      metrics,
      () => certificates.ends(),
      () => this.zooKeeper,
      deps.backups,
    );
    this.grpc.add(
      'grove.v1.DiagnosticsService',
      diagnosticsMethods(engine.diagnosis, this.diagnostics, options.maxFrameBytes, clock, metrics),
    );
    this.grpc.add(
      'grove.v1.DiagnosticsService',
      relayMethods(frontEndEngine, configuration, this.diagnostics, historyService.infoHandler(frontEndEngine), peerServer, clock, metrics),
    );
    this.connect = new ConnectFrontEnd(
      configuration.client.browserOrigins,
      (reason) => logger.log('warn', 'the JSON conversion thread exited unexpectedly', { reason }),
      queueBytesMax(options.maxDataBytes),
    );
    this.grpc.serveNonGrpc(withNodesApi(configuration.client, configuration.engine.maxDataBytes, this.connect.take));
  }

  /** Starts the ZooKeeper front end, and returns its port. */
  startZooKeeper(host: string, clientPort: number, kerberos: KerberosService | null): Promise<number> {
    const { metrics, logger } = this.deps;
    this.zooKeeper = new ZooKeeperFrontEnd(
      this.frontEndEngine,
      this.configuration,
      clientPort,
      logger,
      metrics,
      new PlaintextConnections('zookeeper', metrics, logger),
      kerberos,
    );
    return this.zooKeeper.start(host);
  }
}
