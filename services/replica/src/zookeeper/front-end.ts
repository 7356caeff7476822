import type { EngineApi } from '@grove/engine';
import type { Logger, Metrics } from '@grove/telemetry';
import type { Configuration } from '../configuration/configuration';
import type { PlaintextObserver } from '../connections/plaintext-connections';
import { IgnoredLocks } from '../diagnostics/ignored-locks';
import type { KerberosService } from '../kerberos/kerberos-service';
import { AdminCommands } from './admin-commands';
import { AdminServer } from './admin-http';
import { GatedPort } from './gated-port';
import { MigrationGate } from './migration-gate';
import { ZooKeeperServer } from './server';

/** The listeners that stand in for a ZooKeeper server. They are bound only while the migration gate is open. */
export class ZooKeeperFrontEnd {
  readonly commands: AdminCommands;
  readonly ignoredLocks: IgnoredLocks;
  private readonly server: ZooKeeperServer;
  /** Null unless `--zookeeper-rehearsal-port` is set. */
  private readonly rehearsal: { readonly server: ZooKeeperServer; readonly port: number } | null;
  private readonly adminServer: AdminServer;
  private readonly gate: MigrationGate;
  private readonly ports: GatedPort[] = [];

  constructor(
    private readonly engine: EngineApi,
    private readonly configuration: Configuration,
    /** The gRPC client port. */
    clientPort: number,
    private readonly logger: Pick<Logger, 'log'>,
    { refusalCounter, ignoredLocksTotal }: Metrics,
    plaintextObserver: PlaintextObserver,
    private readonly kerberos: KerberosService | null = null,
  ) {
    this.ignoredLocks = new IgnoredLocks(logger, ignoredLocksTotal);
    this.server = new ZooKeeperServer(
      engine,
      configuration,
      clientPort,
      refusalCounter('zookeeper'),
      plaintextObserver,
      kerberos,
      logger,
      false,
      this.ignoredLocks,
    );
    const { rehearsalPort: port } = configuration.zooKeeper;
    // A rehearsal's connections stay out of the series that describe the real clients.
    this.rehearsal =
      port === null
        ? null
        : {
            port,
            server: new ZooKeeperServer(
              engine,
              configuration,
              clientPort,
              refusalCounter('zookeeper_rehearsal'),
              undefined,
              kerberos,
              logger,
              true,
            ),
          };
    this.gate = new MigrationGate(engine, configuration.zooKeeper.awaitsMigration, logger);
    this.commands = new AdminCommands(this.server.facts, () => this.gate.isOpen);
    this.adminServer = new AdminServer(this.commands, refusalCounter('zookeeper_admin'));
  }

  /** The second, TLS-only port, or null if there is none. */
  get tlsPort(): number | null {
    return this.server.tlsPort;
  }

  /** The ports that should serve clients now, but are not bound. */
  get unboundPorts(): readonly number[] {
    return this.ports.filter(({ isUnbound }) => isUnbound).map(({ port }) => port);
  }

  get refusedClients(): number {
    return this.server.refusedClients;
  }

  get kerberosPrincipals(): readonly string[] {
    return this.kerberos?.principals ?? [];
  }

  /** Binds the ports now or after the migration. Returns the ZooKeeper port, which is the configured value until the port is bound. */
  async start(host: string): Promise<number> {
    const { zooKeeper } = this.configuration;
    const port = new GatedPort(this.server, host, zooKeeper.port, '--zookeeper-port', this.logger);
    const { ports } = this;
    ports.push(port);
    const tlsListener = this.server.secondListener();
    if (tlsListener !== null) ports.push(new GatedPort(tlsListener, host, zooKeeper.tlsPort ?? 0, '--zookeeper-tls-port', this.logger));
    if (zooKeeper.adminPort !== null)
      ports.push(new GatedPort(this.adminServer, host, zooKeeper.adminPort, '--zookeeper-admin-port', this.logger));
    const { rehearsal } = this;
    await this.gate.start(
      ports,
      rehearsal && new GatedPort(rehearsal.server, host, rehearsal.port, '--zookeeper-rehearsal-port', this.logger),
    );
    this.engine.onImportPhaseChanged(() => this.gate.update());
    return port.port;
  }

  /** Closes the ports if an import has begun. Must be called periodically. */
  poll(): void {
    this.gate.update();
  }

  /** Stops accepting connections, so that new clients go elsewhere. Existing connections are still served. */
  stopListening(): void {
    this.gate.stop();
    this.server.stopListening();
    this.rehearsal?.server.stopListening();
  }

  /** Waits up to `graceMs` for pending responses to be sent, and closes all connections. */
  close(graceMs: number): Promise<void> {
    this.gate.stop();
    this.adminServer.suspend();
    this.rehearsal?.server.suspend();
    return this.server.close(graceMs);
  }
}
