import type { PeerEvents, Random } from '@grove/engine';
import { settingGroups } from '../configuration/settings';
import type { Core } from '../feature-hooks';
import type { Availability } from './availability';
import type { PeerHello } from './peer-protocol';
import { PeerServer } from './peer-server';
import { GrpcPeerTransport } from './peer-transport';

// The limit on peer messages must fit the largest log block (a batch of entries) with its framing, and the largest snapshot record. It
// follows from the maximum of --frame-max-bytes, not from this replica's value, because other replicas may accept larger writes.
const messageBytesMax = settingGroups['Sessions and client limits']['frame-max-bytes'].max + 16 * 1024 * 1024;

/** Connects the engine to the other replicas: the transport dials them, and the server accepts their streams. */
export class PeerNetwork {
  readonly transport: GrpcPeerTransport;
  private readonly events: PeerEvents;
  private engine: PeerEvents | null = null;
  private server: PeerServer | null = null;

  constructor(
    private readonly core: Core,
    random: Random,
    private readonly hello: () => PeerHello,
    private readonly availability: () => Availability,
  ) {
    const { configuration, clock, metrics, logger } = core;
    this.events = {
      onPeerHello: (from, dialler, onVerified) => this.engine?.onPeerHello(from, dialler, onVerified),
      onPeerMessage: (from, channel, bytes, incarnation, sender) => this.engine?.onPeerMessage(from, channel, bytes, incarnation, sender),
      onPeerConnected: (peer, channel, peerStatus) => this.engine?.onPeerConnected(peer, channel, peerStatus),
      onPeerReset: (peer, of) => {
        logger.log('debug', 'peer connection lost', { peer });
        this.engine?.onPeerReset(peer, of);
      },
    };
    this.transport = new GrpcPeerTransport(
      this.events,
      hello,
      configuration.peer,
      messageBytesMax,
      clock,
      random,
      metrics,
      (peer) => this.server?.peerReached(peer),
      logger,
      (peer) => this.server?.receivedBytes(peer) ?? 0,
    );
  }

  /** Sets the receiver of peer events. Must be called before the engine starts. */
  attach(engine: PeerEvents): void {
    this.engine = engine;
  }

  async listen(host: string, port: number): Promise<{ server: PeerServer; port: number }> {
    const { configuration, logger, metrics } = this.core;
    const self = (): PeerHello & { availability: Availability } => ({ ...this.hello(), availability: this.availability() });
    const peerDialled = (peer: number, process: string): void => this.transport.peerDialled(peer, process);
    this.server = new PeerServer(this.events, self, configuration.peer, messageBytesMax, logger, metrics, peerDialled);
    return { server: this.server, port: await this.server.listen(host, port) };
  }

  close(): void {
    this.transport.close();
    this.server?.close();
  }
}
