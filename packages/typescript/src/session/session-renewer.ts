import { encodeMessage, decodeMessage } from '@grove/wire';
import type { EndpointRotation } from './endpoint-rotation';
import type { LivenessLimits } from './liveness-limits';
import type { ClientClock, ClientConnection, ClientTransport } from './ports';

/** The session that a SessionRenewer keeps alive. */
export interface RenewedSession {
  readonly credentials: { readonly sessionId: number; readonly sessionSecret: Uint8Array };
  readonly cluster: { readonly clusterId: string } | null;
  /** Receives the response to a KeepAlive call that was sent at `sentAtMs`. */
  onRenewed(sentAtMs: number, confirmedMsAgo: number, endpoint: string): void;
}

/**
 * Renews a session with KeepAlive calls on a separate connection, while its stream cannot deliver confirmations in time. One call is in
 * flight at a time. A failed call never ends the session: only the stream reports that, after the responses that precede it.
 */
export class SessionRenewer {
  private connection: ClientConnection | null = null;
  private sentAtMs: number | null = null;
  private nextCallAtMs = -Infinity;
  /** When the connection was opened, last made progress toward its first response, or last returned a newer confirmation. */
  private progressAtMs = 0;
  /** The date of the latest confirmation on this connection; null before its first response. */
  private confirmedAtMs: number | null = null;
  private hasResponded = false;
  private failures = 0;

  constructor(
    private endpoint: string,
    private readonly session: RenewedSession,
    /** The endpoints to continue with after a failure, or null to call only `endpoint`. */
    private readonly rotation: EndpointRotation | null,
    private readonly limits: LivenessLimits,
    private readonly ports: { readonly clock: ClientClock; readonly transport: ClientTransport },
  ) {}

  /** The endpoint that has responded since the last `callAgain`, or null. */
  get responder(): string | null {
    return this.connection !== null && this.hasResponded ? this.endpoint : null;
  }

  /** Returns true if the endpoint has recently got the session confirmed, so it could reach a leader then. */
  isConfirming(nowMs: number): boolean {
    return this.confirmedAtMs !== null && nowMs - this.confirmedAtMs < this.limits.silenceMs;
  }

  /** Makes the next call due, to find out whether the replica is still running. */
  callAgain(): void {
    this.hasResponded = false;
    this.nextCallAtMs = -Infinity;
  }

  /** Sends a call if one is due. If `isLate`, a response may be waiting unread, so the connection does not time out. */
  poll(nowMs: number, isLate: boolean): void {
    if (this.confirmedAtMs === null && this.connection?.takeProgress?.() === true) this.progressAtMs = nowMs;
    if (this.connection !== null && !isLate && nowMs - this.progressAtMs >= this.limits.silenceMs) this.skipEndpoint();
    if (this.sentAtMs !== null || nowMs < this.nextCallAtMs) return;
    this.connection ??= this.open(nowMs);
    this.sentAtMs = nowMs;
    this.nextCallAtMs = nowMs + this.limits.confirmationMs / 2;
    this.connection?.send(encodeMessage('KeepAliveRequest', this.session.credentials));
  }

  close(): void {
    this.connection?.close();
    this.connection = null;
    this.sentAtMs = null;
  }

  private open(nowMs: number): ClientConnection | null {
    this.progressAtMs = nowMs;
    this.confirmedAtMs = null;
    this.hasResponded = false;
    const events = {
      onFrame: (response: Uint8Array): void => {
        if (this.connection === connection) this.onResponse(response);
      },
      onClosed: (): void => {
        if (this.connection === connection) this.skipEndpoint();
      },
    };
    const connection: ClientConnection | null =
      this.ports.transport.connectForKeepAlive?.(this.endpoint, events, this.session.cluster?.clusterId) ?? null;
    return connection;
  }

  private onResponse(bytes: Uint8Array): void {
    const { sentAtMs } = this;
    const response = decodeMessage('KeepAliveResponse', bytes);
    if (sentAtMs === null || response === null) {
      this.skipEndpoint();
      return;
    }
    this.sentAtMs = null;
    this.hasResponded = true;
    const confirmedAtMs = sentAtMs - response.confirmedMsAgo;
    // The first response may report old activity. After that, each must cover the activity that this connection has caused.
    if (this.confirmedAtMs === null || confirmedAtMs - this.confirmedAtMs >= this.limits.confirmationMs / 4) {
      this.progressAtMs = this.ports.clock.nowMs();
      this.confirmedAtMs = confirmedAtMs;
    }
    this.session.onRenewed(sentAtMs, response.confirmedMsAgo, this.endpoint);
  }

  /** Moves on to the next endpoint: at once, or after a pause if every endpoint has been tried. A fixed endpoint keeps its pace. */
  private skipEndpoint(): void {
    this.close();
    if (this.rotation === null) return;
    this.endpoint = this.rotation.after(this.endpoint);
    this.failures += 1;
    this.nextCallAtMs = this.ports.clock.nowMs() + (this.failures % this.rotation.size === 0 ? this.limits.silenceMs : 0);
  }
}
