import type { PeerChannel, PeerEvents, PeerIdentity, PeerStatus, PeerTransport } from '@grove/engine';
import { transmit, type Bottleneck } from './bottleneck';
import { Phase, type EventOwner, type EventQueue, type SimulatedEvent } from './event-queue';
import type { SeededRandom } from '@grove/test-kit';

/** Network behaviour, chosen by the seed. Times are in milliseconds. */
export interface NetworkPlan {
  readonly delayMsMin: number;
  readonly delayMsMax: number;
  /** Probability that a message, and all later ones on its channel, is delayed by an extra `lateMs`. */
  readonly lateChance: number;
  readonly lateMs: number;
  /** Keepalive timeout: a connection that delivers nothing for this long is reset. */
  readonly keepaliveMs: number;
  readonly redialBackoffMs: number;
}

/** A process on the network. Each restart creates a new object. */
export interface NetworkProcess extends EventOwner {
  readonly id: number;
  /** The identity that the process presents to peers, if any. */
  readonly identity?: PeerIdentity;
  /** The listen address. If omitted, the process is reachable at any address. */
  readonly address?: string;
  /** Whether the process accepts connections. Defaults to true. */
  readonly isListening?: boolean;
  /** Whether the process runs on a separate machine. If so, network partitions that isolate its replica ID do not affect it. */
  readonly isOnSeparateMachine?: boolean;
  readonly peerEvents: PeerEvents | null;
}

export interface NetworkObserver {
  /** Called when a process sends a message. */
  onSend(from: number, to: number, channel: PeerChannel, bytes: Uint8Array): void;
  /** Called when a dial fails because no process of the replica listens at the dialed address. The next dial starts by `untilMs`. */
  onUnreachable?(from: number, to: number, untilMs: number): void;
}

const UNNAMED: PeerIdentity = { incarnation: '', process: '', dataDirProgress: null };
/**
 * These three times match `services/replica`. `IDENTIFY_MS` is the timeout for identifying a peer. `REFUSED_MS` is the delay before
 * identification is retried after a refused connection. `UNCOUNTED_MS` is the time after which the connection of an unverified peer is
 * closed.
 */
const IDENTIFY_MS = 1_000;
const REFUSED_MS = 100;
const UNCOUNTED_MS = 1_000;

export const CHANNELS: readonly PeerChannel[] = ['control', 'append', 'snapshot'];

/** A message, or a part of one that has passed a bottleneck. */
interface MessageInFlight {
  /** The complete message, or null if this is not its last part. */
  readonly bytes: Uint8Array | null;
  readonly partBytes: number;
  event: SimulatedEvent | null;
}

/** A connection from one replica to another for one channel. Messages flow only from the dialer to the listener. */
interface Connection {
  readonly from: NetworkProcess;
  readonly to: number;
  readonly channel: PeerChannel;
  /** The address being dialed. */
  readonly address: string;
  state: 'closed' | 'dialling' | 'open';
  /** The remote process, while the connection is open or the dialer is being verified. */
  peer: NetworkProcess | null;
  /** Whether the remote process has verified the dialer's identity. */
  peerStatus: PeerStatus;
  /** Number of dial attempts. Results of earlier attempts are ignored. */
  dials: number;
  lastArrivalMs: number;
  /** Messages sent but not yet delivered, in order. A message that a partition is holding back has no delivery event scheduled. */
  inFlight: MessageInFlight[];
  /** The time since which a partition has been holding back messages, or null if no messages are held back. */
  heldSinceMs: number | null;
  /** Whether the connection has been lost without either process noticing. */
  isLost: boolean;
  dial: SimulatedEvent | null;
  keepalive: SimulatedEvent | null;
}

/**
 * The simulated network between replicas. As the real transport guarantees, messages on one connection arrive in order or not at all, and
 * are never duplicated. Messages on different channels can overtake each other. A partition holds messages back in each direction
 * independently, as TCP does. When the partition heals, either the messages arrive late, or the connection is reset and they are lost.
 */
export class SimulatedNetwork {
  /** The running processes. Several processes can have the same replica ID if one was started by mistake, but each has its own address. */
  private readonly processes = new Set<NetworkProcess>();
  private readonly connections = new Map<string, Connection>();
  /** The blocked directions, as `from>to`. Each maps to the number of faults that currently block it. */
  private readonly blocked = new Map<string, number>();
  /** The blocked directions that are black holes. A black hole drops messages without keepalives detecting the loss. */
  private readonly blackHoled = new Map<string, number>();
  /** The directions with limited bandwidth. Several directions can share one bottleneck. */
  private readonly bottlenecks = new Map<string, Bottleneck>();
  private readonly addedDelays = new Map<string, (nowMs: number) => number>();
  /** For each process and peer, the bytes received on the append and snapshot channels. */
  private readonly receivedBytes = new WeakMap<NetworkProcess, number[]>();
  /** For each process and peer, the time at which the lookup of the peer's name completes. */
  private readonly resolvedAtMs = new WeakMap<NetworkProcess, number[]>();
  /**
   * Each name lookup takes `durationMs`, but ends by `untilMs`. A process waits only for its first lookup of a name, and then reuses the
   * address.
   */
  slowLookups = { durationMs: 0, untilMs: 0 };

  constructor(
    readonly queue: EventQueue,
    private readonly random: SeededRandom,
    private readonly plan: NetworkPlan,
    private readonly observer: NetworkObserver,
  ) {}

  /** Registers a process that has started listening. */
  join(process: NetworkProcess): void {
    this.processes.add(process);
  }

  /** Removes a process that has exited. All of its connections are reset, and its last messages may be lost. */
  leave(process: NetworkProcess): void {
    this.processes.delete(process);
    for (const connection of this.connections.values()) {
      if (connection.from === process) {
        const peer = connection.peer;
        this.loseTail(connection, this.random.below(connection.inFlight.length + 1));
        this.forget(connection);
        this.connections.delete(connectionKey(process, connection.to, connection.channel));
        if (peer !== null && !this.isCut(process, connection.to)) this.notifyReset(peer, process.id, connection.lastArrivalMs, process);
      } else if (connection.peer === process) {
        this.loseTail(connection, 0);
        connection.state = 'closed';
        connection.peer = null;
        const from = connection.from;
        if (!this.isCut(from, process.id, true) && connection.peerStatus === 'counts') this.notifyReset(from, process.id);
        this.dialLater(connection, this.random.between(0.5, 1) * this.plan.redialBackoffMs);
      }
    }
  }

  /** Blocks all traffic from `from` to `to`. */
  block(from: number, to: number): void {
    const key = `${from}>${to}`;
    this.blocked.set(key, (this.blocked.get(key) ?? 0) + 1);
    for (const connection of this.connections.values()) {
      if (
        connection.from.id !== from ||
        connection.to !== to ||
        connection.state !== 'open' ||
        connection.from.isOnSeparateMachine === true
      )
        continue;
      for (const message of connection.inFlight) {
        if (message.event !== null) message.event.cancelled = true;
        message.event = null;
      }
      if (connection.inFlight.length > 0) this.hold(connection);
    }
  }

  unblock(from: number, to: number, everythingIsLost = false): void {
    const key = `${from}>${to}`;
    const left = (this.blocked.get(key) ?? 0) - 1;
    if (left > 0) {
      this.blocked.set(key, left);
      return;
    }
    this.blocked.delete(key);
    for (const connection of this.connections.values()) {
      if (connection.from.id !== from || connection.to !== to || connection.state !== 'open') continue;
      if (connection.heldSinceMs === null) continue;
      connection.heldSinceMs = null;
      if (connection.keepalive !== null) connection.keepalive.cancelled = true;
      connection.keepalive = null;
      if (everythingIsLost || this.random.chance(0.5)) this.reset(connection);
      else for (const message of connection.inFlight) this.deliverLater(connection, message);
    }
  }

  /** Creates a black hole between two replicas: messages are lost in both directions, and keepalives do not detect it. */
  swallow(a: number, b: number): void {
    for (const key of [`${a}>${b}`, `${b}>${a}`]) this.blackHoled.set(key, (this.blackHoled.get(key) ?? 0) + 1);
    this.block(a, b);
    this.block(b, a);
  }

  endSwallow(a: number, b: number): void {
    for (const key of [`${a}>${b}`, `${b}>${a}`]) {
      const count = (this.blackHoled.get(key) ?? 0) - 1;
      if (count > 0) this.blackHoled.set(key, count);
      else this.blackHoled.delete(key);
    }
    this.unblock(a, b, true);
    this.unblock(b, a, true);
  }

  /** Delays what `from` sends to `to` on this channel until `untilMs`. Keepalives do not detect the delay. */
  delay(from: number, to: number, channel: PeerChannel, untilMs: number): void {
    for (const connection of this.connections.values()) {
      const isAffected = connection.from.id === from && connection.to === to && connection.channel === channel;
      if (isAffected && connection.from.isOnSeparateMachine !== true)
        connection.lastArrivalMs = Math.max(connection.lastArrivalMs, untilMs);
    }
  }

  /** Delays every message from `from` to `to` by what `delayAt` returns for the time at which it is sent. Nothing is lost. */
  addDelay(from: number, to: number, delayAt: (nowMs: number) => number): void {
    this.addedDelays.set(`${from}>${to}`, delayAt);
  }

  /** Routes the traffic from `from` to `to` through a bottleneck, unless an earlier limit is still in effect. */
  limit(from: number, to: number, bottleneck: Bottleneck): void {
    const key = `${from}>${to}`;
    if (this.bottlenecks.get(key)?.isOver !== false) this.bottlenecks.set(key, bottleneck);
  }

  /** Silently loses one connection, as a firewall that forgets its state does. The dialer notices after `noticedAfterMs`, and redials. */
  loseConnection(from: number, to: number, channel: PeerChannel, noticedAfterMs: number): void {
    for (const connection of this.connections.values()) {
      const isAffected = connection.from.id === from && connection.to === to && connection.channel === channel;
      if (!isAffected || connection.state !== 'open') continue;
      this.loseTail(connection, 0);
      connection.isLost = true;
      const { dials } = connection;
      this.queue.after(noticedAfterMs, null, Phase.io, () => {
        if (connection.dials === dials && connection.state === 'open') this.reset(connection);
      });
    }
  }

  isBlocked(from: number, to: number): boolean {
    return this.blocked.has(`${from}>${to}`);
  }

  /** Whether traffic from the process `from` to replica `to` is blocked. If `back` is true, checks the reverse direction instead. */
  private isCut(from: NetworkProcess, to: number, back = false): boolean {
    return from.isOnSeparateMachine !== true && (back ? this.isBlocked(to, from.id) : this.isBlocked(from.id, to));
  }

  /** Resets a channel's connections between two replicas in both directions. A random suffix of the messages in flight is lost. */
  resetBetween(a: number, b: number, channel: PeerChannel): void {
    for (const [from, to] of [
      [a, b],
      [b, a],
    ] as const) {
      for (const connection of this.connections.values()) {
        const isBetween = connection.from.id === from && connection.to === to && connection.channel === channel;
        if (isBetween && connection.state === 'open') this.reset(connection);
      }
    }
  }

  portOf(process: NetworkProcess, effect: () => void): PeerTransport {
    return {
      setPeers: (peers) => {
        effect();
        this.setPeers(process, new Map(peers.map((peer) => [peer.id, peer.address])));
      },
      send: (to, channel, bytes) => {
        effect();
        this.send(process, to, channel, bytes);
      },
      redial: (to) => {
        effect();
        for (const channel of CHANNELS) {
          const connection = this.connections.get(connectionKey(process, to, channel));
          if (connection !== undefined && connection.state !== 'open') this.dialLater(connection, 0);
        }
      },
      identify: (peer, done) => {
        effect();
        this.identify(process, peer, done);
      },
      receivedBytes: (peer) => this.receivedBytes.get(process)?.[peer] ?? 0,
      leave: (to, peerIdentity) => {
        effect();
        for (const connection of this.connections.values()) {
          const isSameProcess = (connection.peer?.identity ?? UNNAMED).process === peerIdentity;
          if (connection.from === process && connection.to === to && connection.state === 'open' && !isSameProcess) this.hangUp(connection);
        }
      },
    };
  }

  private identify(requester: NetworkProcess, id: number, done: (peerIdentity: PeerIdentity | null) => void): void {
    const lookupLeftMs = this.lookupLeftMs(requester, id);
    if (lookupLeftMs > 0) {
      this.queue.after(lookupLeftMs, requester, Phase.io, () => this.identify(requester, id, done));
      return;
    }
    let isDone = false;
    const finishAfter = (delayMs: number, peerIdentity: PeerIdentity | null): void => {
      this.queue.after(delayMs, requester, Phase.io, () => {
        if (isDone) return;
        isDone = true;
        done(peerIdentity);
      });
    };
    const address = this.connections.get(connectionKey(requester, id, 'control'))?.address;
    if (address === undefined) {
      finishAfter(0, null);
      return;
    }
    finishAfter(IDENTIFY_MS, null);
    if (this.isCut(requester, id) || this.isCut(requester, id, true)) return;
    const tryIdentify = (leftMs: number): void => {
      const listener = this.listeningAt(id, address);
      if (listener !== undefined) this.queue.after(0, listener, Phase.io, () => finishAfter(this.delayMs(), listener.identity ?? UNNAMED));
      else if (leftMs > 0) this.queue.after(leftMs, null, Phase.io, () => tryIdentify(0));
      else finishAfter(this.delayMs(), null);
    };
    this.queue.after(3 * this.delayMs(), null, Phase.io, () => tryIdentify(REFUSED_MS));
  }

  /** Starts the lookup of a peer's name if this is its first use, and returns the time until the address is known. */
  private lookupLeftMs(process: NetworkProcess, peer: number): number {
    const { nowMs } = this.queue;
    const { durationMs, untilMs } = this.slowLookups;
    const resolvedAtMs = (byPeer(this.resolvedAtMs, process)[peer] ??= Math.min(untilMs, nowMs + durationMs));
    return Math.max(0, resolvedAtMs - nowMs);
  }

  /** Closes the connection from the listener's side and redials, without reporting a reset to either process. */
  private hangUp(connection: Connection): void {
    this.loseTail(connection, 0);
    connection.peer = null;
    connection.heldSinceMs = null;
    if (connection.keepalive !== null) connection.keepalive.cancelled = true;
    connection.keepalive = null;
    this.dialLater(connection, 0);
  }

  private setPeers(process: NetworkProcess, peers: ReadonlyMap<number, string>): void {
    for (const [key, connection] of this.connections) {
      if (connection.from !== process || peers.get(connection.to) === connection.address) continue;
      this.loseTail(connection, 0);
      this.forget(connection);
      this.connections.delete(key);
    }
    for (const [to, address] of peers) {
      if (to === process.id) continue;
      for (const channel of CHANNELS) {
        const key = connectionKey(process, to, channel);
        if (this.connections.has(key)) continue;
        const connection: Connection = {
          from: process,
          to,
          channel,
          address,
          state: 'closed',
          peer: null,
          peerStatus: 'counts',
          dials: 0,
          lastArrivalMs: 0,
          inFlight: [],
          heldSinceMs: null,
          isLost: false,
          dial: null,
          keepalive: null,
        };
        this.connections.set(key, connection);
        this.dialLater(connection, 0);
      }
    }
  }

  private dialLater(connection: Connection, delayMs: number): void {
    if (connection.dial !== null) connection.dial.cancelled = true;
    connection.state = 'dialling';
    connection.isLost = false;
    connection.dials++;
    const startsInMs = Math.max(delayMs, this.lookupLeftMs(connection.from, connection.to));
    const roundTripMs = this.delayMs() + this.delayMs();
    connection.dial = this.queue.after(startsInMs + roundTripMs, null, Phase.io, () => {
      connection.dial = null;
      const { from, to } = connection;
      if (!from.alive) return;
      if (this.isCut(from, to) || this.isCut(from, to, true)) {
        // The link is cut, so the connection attempt times out. Retry after the backoff.
        this.dialLater(connection, this.plan.redialBackoffMs);
        return;
      }
      const peer = this.listeningAt(to, connection.address);
      if (peer === undefined) {
        this.notifyReset(from, to);
        const backoffMs = this.plan.redialBackoffMs * this.random.between(0.5, 1.5);
        this.dialLater(connection, backoffMs);
        if (from.isOnSeparateMachine !== true) this.observer.onUnreachable?.(from.id, to, this.queue.nowMs + backoffMs);
        return;
      }
      connection.peer = peer;
      const { dials } = connection;
      this.queue.after(0, peer, Phase.io, () => {
        // An incoming connection triggers an immediate redial in the opposite direction.
        for (const back of this.connections.values()) {
          if (back.from === peer && back.to === from.id && back.state !== 'open' && back.peer === null) this.dialLater(back, 0);
        }
        peer.peerEvents?.onPeerHello(from.id, from.identity ?? UNNAMED, (peerStatus) => {
          if (connection.dials === dials && connection.peer === peer && from.alive) this.onVerified(connection, peer, peerStatus);
        });
      });
    });
  }

  private onVerified(connection: Connection, peer: NetworkProcess, peerStatus: PeerStatus): void {
    const { from, to, channel, dials } = connection;
    connection.peerStatus = peerStatus;
    if (peerStatus === 'counts') {
      for (const other of this.connections.values()) {
        if (other.from.id === from.id && other.from !== from && other.peer === peer && other.state === 'open') this.hangUp(other);
      }
    } else {
      this.queue.after(UNCOUNTED_MS, null, Phase.io, () => {
        if (connection.dials === dials && connection.peer === peer && from.alive) this.hangUp(connection);
      });
      // A dialer whose identity is not verified may open only the control channel.
      if (channel !== 'control') return;
    }
    connection.state = 'open';
    this.queue.after(0, from, Phase.io, () => {
      if (connection.peer !== peer || connection.dials !== dials) return;
      // The dialer can now reach the peer. Reset any incoming connection from that peer that the dialer was unable to verify earlier, so
      // that verification is retried.
      for (const other of this.connections.values()) {
        if (other.from === peer && other.peer === from && other.peerStatus === 'unreached') this.hangUp(other);
      }
      from.peerEvents?.onPeerConnected(to, channel, peerStatus);
    });
  }

  private listeningAt(id: number, address: string): NetworkProcess | undefined {
    for (const process of this.processes) {
      if (process.id === id && process.alive && process.isListening !== false && (process.address ?? address) === address) return process;
    }
    return undefined;
  }

  private send(from: NetworkProcess, to: number, channel: PeerChannel, bytes: Uint8Array): void {
    const connection = this.connections.get(connectionKey(from, to, channel));
    if (connection === undefined || connection.from !== from || connection.state !== 'open') return;
    // Do not report messages from a cloned replica to the observer, which would attribute them to the real replica with the same ID.
    if (from.isOnSeparateMachine !== true) this.observer.onSend(from.id, to, channel, bytes);
    if (connection.isLost) return;
    transmit(this.bottleneckOf(connection), connection, bytes.length, (partBytes, isLast) => {
      const message: MessageInFlight = { bytes: isLast ? bytes : null, partBytes, event: null };
      connection.inFlight.push(message);
      if (this.isCut(from, to)) this.hold(connection);
      else this.deliverLater(connection, message);
    });
  }

  private bottleneckOf({ from, to }: Connection): Bottleneck | undefined {
    return this.bottlenecks.size === 0 ? undefined : this.bottlenecks.get(`${from.id}>${to}`);
  }

  private deliverLater(connection: Connection, message: MessageInFlight): void {
    const { peer } = connection;
    const lateMs = this.random.chance(this.plan.lateChance) ? this.random.next() * this.plan.lateMs : 0;
    const addedMs =
      this.addedDelays.size === 0 ? 0 : (this.addedDelays.get(`${connection.from.id}>${connection.to}`)?.(this.queue.nowMs) ?? 0);
    connection.lastArrivalMs = Math.max(connection.lastArrivalMs, this.queue.nowMs + this.delayMs() + lateMs + addedMs);
    const { inFlight } = connection;
    message.event = this.queue.at(connection.lastArrivalMs, peer, Phase.io, () => {
      inFlight.shift();
      if (peer !== null && connection.channel !== 'control') {
        const received = byPeer(this.receivedBytes, peer);
        received[connection.from.id] = (received[connection.from.id] ?? 0) + message.partBytes;
      }
      if (message.bytes === null) return;
      const { incarnation, process } = connection.from.identity ?? UNNAMED;
      peer?.peerEvents?.onPeerMessage(connection.from.id, connection.channel, message.bytes, incarnation, process);
    });
  }

  private hold(connection: Connection): void {
    if (connection.heldSinceMs !== null) return;
    connection.heldSinceMs = this.queue.nowMs;
    connection.keepalive = this.queue.after(this.plan.keepaliveMs, null, Phase.io, () => {
      connection.keepalive = null;
      if (connection.heldSinceMs === null || connection.state !== 'open') return;
      if (this.blackHoled.has(`${connection.from.id}>${connection.to}`)) {
        connection.heldSinceMs = null;
        this.hold(connection);
      } else {
        this.reset(connection);
      }
    });
  }

  private reset(connection: Connection): void {
    const { from, to, peer } = connection;
    this.loseTail(connection, this.random.below(connection.inFlight.length + 1));
    connection.state = 'closed';
    connection.peer = null;
    connection.heldSinceMs = null;
    if (connection.keepalive !== null) connection.keepalive.cancelled = true;
    connection.keepalive = null;
    if (connection.peerStatus === 'counts') this.notifyReset(from, to);
    if (peer !== null && !this.isCut(from, to)) this.notifyReset(peer, from.id, connection.lastArrivalMs, from);
    this.dialLater(connection, this.random.between(0.5, 1) * this.plan.redialBackoffMs);
  }

  /** Drops all but the first `kept` messages in flight. Messages held by a partition or a bottleneck are always dropped. */
  private loseTail(connection: Connection, kept: number): void {
    this.bottleneckOf(connection)?.drop(connection);
    for (const [position, message] of connection.inFlight.entries()) {
      if (position >= kept && message.event !== null) message.event.cancelled = true;
    }
    connection.inFlight = [];
  }

  private forget(connection: Connection): void {
    connection.state = 'closed';
    connection.peer = null;
    if (connection.dial !== null) connection.dial.cancelled = true;
    if (connection.keepalive !== null) connection.keepalive.cancelled = true;
  }

  /**
   * Notifies a process of a connection reset. The notification arrives no earlier than `notBeforeMs`, so that the process first reads the
   * messages already delivered. `of` is the process that dialed the connection.
   */
  private notifyReset(process: NetworkProcess, peer: number, notBeforeMs = 0, of?: NetworkProcess): void {
    const atMs = Math.max(notBeforeMs, this.queue.nowMs + this.delayMs());
    const identity = of === undefined ? undefined : (of.identity ?? UNNAMED);
    this.queue.at(atMs, process, Phase.io, () => process.peerEvents?.onPeerReset(peer, identity?.process));
  }

  private delayMs(): number {
    return this.random.between(this.plan.delayMsMin, this.plan.delayMsMax);
  }
}

function byPeer(values: WeakMap<NetworkProcess, number[]>, process: NetworkProcess): number[] {
  const found = values.getOrInsert(process, []);
  return found;
}

function connectionKey(from: NetworkProcess, to: number, channel: PeerChannel): string {
  return `${from.id}@${from.address ?? ''}>${to}/${channel}`;
}
