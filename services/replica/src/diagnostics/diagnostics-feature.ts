import { ErrorCode } from '@grove/wire';
import type { BackupFeature } from '../backup/backup-feature';
import { routes, whenPermitted } from '../grpc/unary-method';
import { dialedMembers } from '../peers/dial-peer';
import { callRelay } from '../peers/relay-call';
import type { Core, ReplicaFeature, Servers } from '../feature-hooks';
import type { ZooKeeperFeature } from '../zookeeper/zookeeper-feature';
import { DiagnosticsCollector } from './diagnostics-collector';
import { REQUEST_BYTES_MAX, Relay } from './relay';

/** Serves grove.v1.DiagnosticsService, and the requests that other members relay. */
export class DiagnosticsFeature implements ReplicaFeature {
  private collector: DiagnosticsCollector | null = null;

  constructor(
    private readonly core: Core,
    private readonly backups: BackupFeature,
    private readonly zooKeeper: ZooKeeperFeature,
  ) {}

  serve(servers: Servers): void {
    const { engine, clients, peers } = servers;
    const { diagnosis } = engine;
    const collector = new DiagnosticsCollector(this.core, engine, this.backups, this.zooKeeper);
    this.collector = collector;
    const relay = this.createRelay(servers);
    peers.serveRelay(relay.fromPeer);
    clients.addRoutes('grove.v1.DiagnosticsService', {
      ...routes({
        ListSessions: ({ call, ...query }, reply, caller) =>
          whenPermitted(engine, { ...call, caller }, 'listSessions', reply, (tenant) => reply.send(diagnosis.sessions(query, tenant))),
        ListTraffic: ({ call, limit }, reply, caller) =>
          whenPermitted(engine, { ...call, caller }, 'listTraffic', reply, (tenant) => reply.send(diagnosis.traffic(limit, tenant))),
        ListRules: ({ call }, reply, caller) =>
          whenPermitted(engine, { ...call, caller }, 'listRules', reply, (tenant) => reply.send({ rules: diagnosis.rules(tenant) })),
        Examine: ({ call, allowPartial }, reply, caller) =>
          whenPermitted(engine, { ...call, caller }, allowPartial ? 'examineOwn' : 'examine', reply, (tenant) => {
            collector
              .examine(tenant)
              .then(reply.send, (error: unknown) =>
                reply.failed({ code: ErrorCode.RUNTIMEINCONSISTENCY, message: `failed to collect diagnostics: ${String(error)}` }),
              );
          }),
        RecordBackup: ({ call }, reply, caller) =>
          whenPermitted(engine, { ...call, caller }, 'recordBackup', reply, () => {
            void Promise.resolve(this.backups.scheduled?.record()).then(() => reply.send({}));
          }),
      }),
      Relay: { handle: relay.fromClient, bytesMax: REQUEST_BYTES_MAX },
    });
  }

  beforeDrain(): void {
    this.collector?.stop();
  }

  private createRelay({ engine, clients }: Servers): Relay {
    const { configuration, clock } = this.core;
    return new Relay({
      replica: configuration.engine.replica,
      cluster: configuration.engine.clusterName,
      hasClientTls: configuration.client.tls !== null,
      hasPeerTls: configuration.peer.tls !== null,
      routes: clients.routes,
      incarnation: () => engine.incarnation,
      members: () => dialedMembers(configuration.peer, engine.status().config.members),
      callPeer: (address, request, timeoutMs, done, requiresTls) =>
        callRelay(address, request, timeoutMs, { ...configuration.peer, ...(requiresTls && { allowsPlaintext: false }) }, clock, done),
    });
  }
}
