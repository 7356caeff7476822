import type { MethodName } from '@grove/wire';
import type { CallCallback, ClientConnection, ConnectionEvents } from './session';

/** A connection that reports when its TCP handshake has completed. */
export interface DialingConnection extends ClientConnection {
  onceConnected(listener: () => void): void;
}

const HEDGE_AFTER_MS = 500;
const DIALS_MAX = 4;

/**
 * Dials one address again while earlier dials get no response, and uses the first that connects. A load balancer, such as a Kubernetes
 * Service, keeps routing some connections to a dead node for up to a minute. Waiting for each such attempt to time out could use up the
 * session timeout. Frames are sent only on the chosen connection, so the replicas never see a second attach request.
 */
export class HedgedConnection implements ClientConnection {
  /** The dials that are neither chosen nor abandoned. */
  private pending: DialingConnection[] = [];
  private chosen: ClientConnection | null = null;
  private readonly unsent: Uint8Array[] = [];
  private timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly open: (events: ConnectionEvents) => DialingConnection,
    private readonly events: ConnectionEvents,
  ) {
    this.dial();
  }

  send(frame: Uint8Array): void {
    if (this.chosen === null) this.unsent.push(frame);
    else this.chosen.send(frame);
  }

  call(method: MethodName, request: Uint8Array, done: CallCallback): () => void {
    return this.chosen?.call?.(method, request, done) ?? (() => undefined);
  }

  takeProgress(): boolean {
    return this.chosen?.takeProgress?.() ?? false;
  }

  close(): void {
    this.abandonPending();
    this.chosen?.close();
  }

  private dial(): void {
    const connection = this.open({
      onFrame: (frame) => this.events.onFrame(frame),
      onClosed: (reason, foreignClusterId) => {
        this.abandonPending();
        this.events.onClosed(reason, foreignClusterId);
      },
    });
    this.pending.push(connection);
    connection.onceConnected(() => this.choose(connection));
    if (this.pending.length < DIALS_MAX) this.timer = setTimeout(() => this.dial(), HEDGE_AFTER_MS);
  }

  private choose(connection: DialingConnection): void {
    if (!this.pending.includes(connection)) return;
    this.pending = this.pending.filter((each) => each !== connection);
    this.abandonPending();
    this.chosen = connection;
    for (const frame of this.unsent.splice(0)) connection.send(frame);
  }

  private abandonPending(): void {
    clearTimeout(this.timer);
    for (const connection of this.pending.splice(0)) connection.close();
  }
}
