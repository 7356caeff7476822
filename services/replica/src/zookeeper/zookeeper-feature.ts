import { KerberosThread } from '../kerberos-thread';
import { openKerberos, type KerberosService } from '../kerberos/kerberos-service';
import type { Reply } from '../connections/http-listener';
import type { Core, ListeningPorts, ReplicaFeature, Servers } from '../feature-hooks';
import { commandReply } from './admin-http';
import { ZooKeeperFrontEnd } from './front-end';

/** ZooKeeper's protocol, its Kerberos logins and its AdminServer commands. */
export class ZooKeeperFeature implements ReplicaFeature {
  /** Null if the ZooKeeper protocol is disabled, and during startup. */
  frontEnd: ZooKeeperFrontEnd | null = null;
  private kerberos: KerberosService | null = null;

  constructor(private readonly core: Core) {}

  async beforeStores(): Promise<void> {
    const { configuration, logger } = this.core;
    if (configuration.kerberos !== null) this.kerberos = await openKerberos(configuration.kerberos, new KerberosThread(), logger);
  }

  /** A port that awaits a migration is reported with its configured number, although it is not bound yet. */
  async listen({ scopedEngine }: Servers, host: string, clientPort: number): Promise<ListeningPorts> {
    const { isOn, adminPort } = this.core.configuration.zooKeeper;
    if (isOn) this.frontEnd = new ZooKeeperFrontEnd(this.core, scopedEngine, clientPort, this.kerberos);
    const zooKeeperPort = (await this.frontEnd?.start(host)) ?? null;
    return { zooKeeperPort, zooKeeperAdminPort: adminPort, zooKeeperTlsPort: this.frontEnd?.server.tlsPort ?? null };
  }

  /** Closes the ports if an import has begun. */
  poll(): void {
    this.frontEnd?.gate.update();
  }

  async respondToHttp(path: string): Promise<Reply | null> {
    return this.core.configuration.zooKeeper.isOn ? commandReply(path, this.frontEnd?.commands ?? null) : null;
  }

  /** Stops accepting connections now, because ZooKeeper clients use no health check that would steer them away from this replica. */
  beforeDrain(): void {
    this.frontEnd?.stopListening();
  }

  async drain(msMax: number): Promise<void> {
    await this.frontEnd?.server.drain(msMax);
  }

  async closeConnections(graceMs: number): Promise<void> {
    await this.frontEnd?.close(graceMs);
  }
}
