import type { EngineApi } from '@grove/engine';
import { PlaintextConnections } from '../connections/plaintext-connections';
import type { KerberosService } from '../kerberos/kerberos-service';
import type { Core } from '../feature-hooks';
import { AdminCommands } from './admin-commands';
import { adminServer } from './admin-http';
import { GatedPort, type SuspendableListener } from './gated-port';
import { MigrationGate } from './migration-gate';
import { ZooKeeperServer } from './server';

/** The listeners that stand in for a ZooKeeper server. They are bound only while the migration gate is open. */
export class ZooKeeperFrontEnd {
  readonly commands: AdminCommands;
  readonly server: ZooKeeperServer;
  readonly gate: MigrationGate;
  /** Null unless `--zookeeper-rehearsal-port` is set. */
  private readonly rehearsal: { readonly server: ZooKeeperServer; readonly port: number } | null = null;
  private readonly adminServer: SuspendableListener;
  private readonly ports: GatedPort[] = [];

  constructor(
    private readonly core: Core,
    private readonly engine: EngineApi,
    /** The gRPC client port. */
    clientPort: number,
    readonly kerberos: KerberosService | null,
  ) {
    const { configuration, metrics, logger } = core;
    const plaintext = new PlaintextConnections('zookeeper', metrics, logger);
    const refused = metrics.refusalCounter('zookeeper');
    this.server = new ZooKeeperServer(engine, configuration, clientPort, refused, plaintext, kerberos, logger);
    const { rehearsalPort: port } = configuration.zooKeeper;
    if (port !== null) {
      // A rehearsal's connections stay out of the series that describe the real clients.
      const counter = metrics.refusalCounter('zookeeper_rehearsal');
      this.rehearsal = { port, server: new ZooKeeperServer(engine, configuration, clientPort, counter, undefined, kerberos, logger, true) };
    }
    this.gate = new MigrationGate(engine, configuration.zooKeeper.awaitsMigration, logger);
    this.commands = new AdminCommands(this.server.facts, () => this.gate.isOpen);
    this.adminServer = adminServer(this.commands, metrics.refusalCounter('zookeeper_admin'));
  }

  /** The ports that should serve clients now, but are not bound. */
  get unboundPorts(): readonly number[] {
    return this.ports.filter(({ isUnbound }) => isUnbound).map(({ port }) => port);
  }

  /** Binds the ports now or after the migration. Returns the ZooKeeper port, which is the configured value until the port is bound. */
  async start(host: string): Promise<number> {
    const { configuration, logger } = this.core;
    const { zooKeeper } = configuration;
    const port = new GatedPort(this.server, host, zooKeeper.port, '--zookeeper-port', logger);
    const { ports } = this;
    ports.push(port);
    const tlsListener = this.server.secondListener();
    if (tlsListener !== null) ports.push(new GatedPort(tlsListener, host, zooKeeper.tlsPort ?? 0, '--zookeeper-tls-port', logger));
    if (zooKeeper.adminPort !== null)
      ports.push(new GatedPort(this.adminServer, host, zooKeeper.adminPort, '--zookeeper-admin-port', logger));
    const { rehearsal } = this;
    await this.gate.start(ports, rehearsal && new GatedPort(rehearsal.server, host, rehearsal.port, '--zookeeper-rehearsal-port', logger));
    this.engine.onImportPhaseChanged(() => this.gate.update());
    return port.port;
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
