import { isIP } from 'node:net';
import type { Clock, PeerChannel, PeerEvents, PeerIdentity, PeerStatus, PeerTransport, Random } from '@grove/engine';
import { refreshHost } from '@grove/platform/name-cache';
import type { ReplicaId } from '@grove/raft';
import type { Logger, Metrics } from '../telemetry';
import type { PeerSettings } from '../configuration/configuration';
import { DialLog } from './dial-log';
import { dialedAddress, hostOf } from './dial-peer';
import { identify } from './identify';
import { PeerConnection } from './peer-connection';
import { encodeHello, peerChannels, type PeerHello } from './peer-protocol';

interface Peer {
  readonly address: string;
  readonly connections: { readonly [Channel in PeerChannel]: PeerConnection };
}

/** Sends messages to the other replicas, over one connection per peer and channel. See DESIGN.md. */
export class GrpcPeerTransport implements PeerTransport {
  private readonly peers = new Map<ReplicaId, Peer>();
  /** The process that has most recently dialed this replica under each peer's ID. */
  private readonly dialers = new Map<ReplicaId, string>();

  /**
   * `messageBytesMax` is the maximum message size. `hello` is called on every dial to build the first message, which identifies this
   * replica.
   */
  constructor(
    private readonly events: PeerEvents,
    private readonly hello: () => PeerHello,
    private readonly settings: PeerSettings,
    private readonly messageBytesMax: number,
    private readonly clock: Clock,
    private readonly random: Random,
    private readonly metrics: Metrics,
    /** Called when the control connection to a peer is established. */
    private readonly onReached: (peer: ReplicaId) => void = () => undefined,
    private readonly logger: Pick<Logger, 'log'> = { log: () => undefined },
    /** Incoming streams end at the `PeerServer`, which counts their bytes. */
    readonly receivedBytes: (peer: ReplicaId) => number = () => 0,
  ) {}

  setPeers(peers: readonly { readonly id: ReplicaId; readonly address: string }[]): void {
    const desired = new Map(peers.map(({ id, address }) => [id, dialedAddress(this.settings, id, address)]));
    for (const [id, peer] of this.peers) {
      if (desired.get(id) !== peer.address) this.drop(id, peer);
    }
    for (const [id, address] of desired) {
      if (!this.peers.has(id)) this.peers.set(id, this.connect(id, address));
    }
  }

  send(to: ReplicaId, channel: PeerChannel, bytes: Uint8Array, isFollowed = false): void {
    const connection = this.peers.get(to)?.connections[channel];
    if (connection === undefined || !connection.send(bytes, isFollowed)) {
      this.metrics.peerMessagesDroppedTotal.add(channel);
      return;
    }
    this.metrics.peerMessagesSentTotal.add(channel);
    this.metrics.peerSentBytesTotal.add(channel, bytes.length);
  }

  /** Redials the control connection to a peer. The other channels reconnect once the control connection is up. */
  redial(to: ReplicaId): void {
    this.peers.get(to)?.connections.control.redial();
  }

  isUp(peer: ReplicaId): boolean {
    return this.peers.get(peer)?.connections.control.isUp ?? false;
  }

  identify(peer: ReplicaId, done: (peerIdentity: PeerIdentity | null) => void): void {
    const address = this.peers.get(peer)?.address;
    if (address === undefined) {
      done(null);
      return;
    }
    const call = (then: typeof done): void => identify(peer, address, this.hello(), this.settings, this.clock, (found) => then(found));
    const dialer = this.dialers.get(peer);
    call((found) => {
      const host = hostOf(address);
      if (found === null || found.process === dialer || isIP(host) !== 0) done(found);
      // The name may have moved to the dialer, which exits if it is reported as a copy. That verdict needs the result of the lookup.
      else void refreshHost(host).then(() => call(done));
    });
  }

  leave(id: ReplicaId, process: string): void {
    const peer = this.peers.get(id);
    if (peer === undefined || !peer.connections.control.isUp || peer.connections.control.process === process) return;
    this.drop(id, peer);
    this.peers.set(id, this.connect(id, peer.address));
  }

  /**
   * Resets the reconnect backoff for a peer that has just dialed this replica, because the incoming connection shows that the peer is
   * running.
   */
  peerDialled(from: ReplicaId, process = ''): void {
    this.dialers.set(from, process);
    this.peers.get(from)?.connections.control.resetBackoff();
  }

  close(): void {
    for (const [id, peer] of this.peers) this.drop(id, peer);
  }

  private drop(id: ReplicaId, peer: Peer): void {
    this.peers.delete(id);
    for (const channel of peerChannels) {
      if (peer.connections[channel].isUp) this.metrics.peerConnections.dec({ channel });
      peer.connections[channel].close();
    }
  }

  /**
   * Creates the connections to a peer, and dials the control channel first. If the control connection is refused, the other channels would
   * be refused too, and each attempt wastes milliseconds of CPU time that an election may need.
   */
  private connect(id: ReplicaId, address: string): Peer {
    const log = new DialLog(id, address, this.logger, this.clock);
    const open = (channel: PeerChannel): PeerConnection =>
      new PeerConnection(
        address,
        channel,
        () => encodeHello(this.hello()),
        this.settings,
        this.messageBytesMax,
        this.clock,
        this.random,
        {
          onUp: (peerStatus, tlsFailure, listener) => {
            if (channel === 'control') log.onConnected(tlsFailure, listener);
            this.metrics.peerConnections.inc({ channel });
            if (channel === 'control') dialOthers(peerStatus);
            this.events.onPeerConnected(id, channel, peerStatus);
          },
          onDown: (counted, failure) => {
            if (failure === null) this.metrics.peerConnections.dec({ channel });
            else if (channel === 'control') log.onFailed(failure);
            this.metrics.peerResetsTotal.add(channel);
            if (counted) this.events.onPeerReset(id);
          },
        },
        () => channel === 'control' || control.isCounted,
      );
    const dialOthers = (peerStatus: PeerStatus): void => {
      this.onReached(id);
      if (peerStatus !== 'counts') return;
      append.redial();
      snapshot.redial();
    };
    const control: PeerConnection = open('control');
    const append = open('append');
    const snapshot = open('snapshot');
    return { address, connections: { control, append, snapshot } };
  }
}
