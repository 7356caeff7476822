import type { ClientConnection, ConnectionEvents } from '@grove/typescript/session';
import { clientDrainedBytes, type ClientSink, type SessionStream } from '@grove/engine';
import { transmit } from './bottleneck';
import type { ClientRoutes } from './client-routes';
import type { ClientService } from './client-services';
import { Phase, type EventOwner, type EventQueue } from './event-queue';
import type { SeededRandom } from '@grove/test-kit';
import type { ReplicaProcess, SimulatedReplica } from './simulated-replica';

/** Observes each frame on a client connection when it is sent or received. */
export interface LinkObserver {
  onServerSends?(replica: SimulatedReplica, process: ReplicaProcess, frame: Uint8Array): void;
  onServerReceives?(replica: SimulatedReplica, frame: Uint8Array): void;
  /** Reports the connection's backlog. `backlogBytes` is the number of bytes that the replica has sent and the client has not yet read. */
  onBacklog?(replica: SimulatedReplica, backlogBytes: number, frameBytes: number): void;
}

/** As in `services/replica`, the engine gets an empty frame at this interval while a large request arrives. */
const UPLOAD_PROGRESS_MS = 250;

/** A client's connection to one replica process. It preserves order in both directions until either side or the network closes it. */
export class ClientLink implements ClientConnection {
  private readonly process: ReplicaProcess | null;
  private stream: SessionStream | null = null;
  private closed = false;
  private lastToServerMs = 0;
  private lastToClientMs = 0;
  private bytesInFlight = 0;
  private hasProgress = false;
  /** When the incomplete request began to arrive or was last reported, or null between requests. */
  private uploadReportedAtMs: number | null = null;
  /** If the client sends a frame before this time, the frame is delayed until this time. */
  private toServerHeldUntilMs = 0;
  private toClientHeldUntilMs = 0;

  constructor(
    private readonly queue: EventQueue,
    private readonly random: SeededRandom,
    private readonly client: EventOwner & { readonly routes: ClientRoutes },
    readonly replica: SimulatedReplica,
    private readonly delayMsMax: number,
    service: ClientService,
    private readonly events: ConnectionEvents,
    private readonly observer: LinkObserver = {},
  ) {
    const process = replica.process;
    this.process = process;
    if (process === null || process.engine === null) {
      this.queue.after(this.delayMs(), this.client, Phase.io, () => this.closeAtClient('refused'));
      return;
    }
    this.toServer(() => {
      // Stands for the HTTP/2 handshake.
      this.hasProgress = true;
      if (process.engine !== null) this.stream = service(process.engine, this.sinkOf(process));
    });
  }

  /** Whether the replica process has exited. */
  get dead(): boolean {
    return this.process === null || !this.process.alive;
  }

  get isClosed(): boolean {
    return this.closed;
  }

  send(frame: Uint8Array): void {
    transmit(this.client.routes.uplink, this, frame.length, (_, isLast) => {
      this.toServer(() => {
        if (isLast) {
          this.uploadReportedAtMs = null;
          this.observer.onServerReceives?.(this.replica, frame);
          this.stream?.receive(frame);
        } else if (this.queue.nowMs - (this.uploadReportedAtMs ??= this.queue.nowMs) >= UPLOAD_PROGRESS_MS) {
          this.uploadReportedAtMs = this.queue.nowMs;
          this.stream?.receive(new Uint8Array(0));
        }
      });
    });
  }

  takeProgress(): boolean {
    const { hasProgress } = this;
    this.hasProgress = false;
    return hasProgress;
  }

  /** Closes the connection from the client side. The server notices after a delay. */
  close(): void {
    if (this.closed) return;
    this.closed = true;
    this.client.routes.uplink?.drop(this);
    this.client.routes.downlink?.drop(this);
    this.toServer(() => this.stream?.disconnected(), true);
  }

  /** Resets the connection. The client notices immediately, the server after a delay. */
  cut(): void {
    if (this.closed) return;
    this.close();
    this.events.onClosed('reset');
  }

  /** Silently stalls the connection for `durationMs`. Frames sent in the meantime arrive afterwards, in order. */
  hold(toServer: boolean, toClient: boolean, durationMs: number): void {
    const untilMs = this.queue.nowMs + durationMs;
    if (toServer) this.toServerHeldUntilMs = Math.max(this.toServerHeldUntilMs, untilMs);
    if (toClient) this.toClientHeldUntilMs = Math.max(this.toClientHeldUntilMs, untilMs);
  }

  get isHeld(): boolean {
    return Math.max(this.toServerHeldUntilMs, this.toClientHeldUntilMs) > this.queue.nowMs;
  }

  /** Notifies the client that the replica process has exited, as the kernel would. */
  serverGone(): void {
    this.client.routes.downlink?.drop(this);
    this.toClient(() => this.closeAtClient('the replica exited'));
  }

  private closeAtClient(reason: string): void {
    if (this.closed) return;
    this.closed = true;
    this.client.routes.uplink?.drop(this);
    this.events.onClosed(reason);
  }

  private toServer(action: () => void, evenIfClosed = false): void {
    if (this.process === null || (this.closed && !evenIfClosed)) return;
    this.lastToServerMs = Math.max(this.lastToServerMs, this.toServerHeldUntilMs, this.arrivalMs());
    this.queue.at(this.lastToServerMs, this.process, Phase.io, action);
  }

  private toClient(action: () => void): void {
    this.lastToClientMs = Math.max(this.lastToClientMs, this.toClientHeldUntilMs, this.arrivalMs());
    this.queue.at(this.lastToClientMs, this.client, Phase.io, action);
  }

  private sinkOf(process: ReplicaProcess): ClientSink {
    return {
      send: (frame) => {
        process.effect();
        this.observer.onServerSends?.(this.replica, process, frame);
        this.bytesInFlight += frame.length;
        this.observer.onBacklog?.(this.replica, this.bytesInFlight, frame.length);
        transmit(this.client.routes.downlink, this, frame.length, (bytes, isLast) =>
          this.toClient(() => this.onPacket(bytes, isLast ? frame : null)),
        );
      },
      backlogBytes: () => this.bytesInFlight,
      end: () => {
        process.effect();
        transmit(this.client.routes.downlink, this, 0, () => this.toClient(() => this.closeAtClient('closed by the replica')));
      },
    };
  }

  /** `frame` is the frame that this packet completes, if any. */
  private onPacket(bytes: number, frame: Uint8Array | null): void {
    const wasBacklogged = this.bytesInFlight >= clientDrainedBytes;
    this.bytesInFlight -= bytes;
    if (wasBacklogged && this.bytesInFlight < clientDrainedBytes) this.toServer(() => this.stream?.drained?.());
    this.hasProgress = frame === null;
    if (frame === null || this.closed) return;
    this.events.onFrame(frame);
  }

  private arrivalMs(): number {
    return Math.max(this.queue.nowMs, this.client.routes.blockedUntilMs(this.replica.id)) + this.delayMs();
  }

  private delayMs(): number {
    return this.random.between(0.05, this.delayMsMax);
  }
}
