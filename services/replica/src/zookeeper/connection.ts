import type { Socket } from 'node:net';
import type { Caller, ClientSink, SessionStream } from '@grove/engine';
import type { ConnectionRefusal } from '../telemetry';
import { isMigrating } from '@grove/wire';
import { ConnectionInput } from './connection-input';
import { ConnectionOutput } from './connection-output';
import type { ConnectionServices } from './connection-services';
import { Handshake } from './handshake';
import { PendingReplies } from './pending-replies';
import { ReplyWriter } from './reply-writer';
import { RequestReader, pingFrame } from './request-reader';
import type { ConnectionStatistics } from './statistics';

/** Time allowed to deliver the remaining packets after a connection is ended. */
const END_GRACE_MS = 5_000;

/**
 * One ZooKeeper client connection: its phase, its engine stream and the ways in which it ends. Requests pass through `input` and `reader`
 * to the engine, and responses return through `replies` and `output`. These parts call each other through the connection.
 */
export class ZooKeeperConnection implements ClientSink {
  /** `new` lasts until the connect request, and `starting` until the connect response. */
  phase: 'new' | 'starting' | 'live' | 'ended' = 'new';
  stream: SessionStream | null = null;
  /** Grove's ID of the connection's session, or 0 if it has no session. */
  sessionId = 0;
  timeoutMs = 0;
  isReadOnly = false;
  readonly pending = new PendingReplies();
  readonly handshake = new Handshake(this);
  readonly input: ConnectionInput;
  readonly reader: RequestReader;
  readonly output: ConnectionOutput;
  readonly replies: ReplyWriter;
  private timer: NodeJS.Timeout | undefined = undefined;

  constructor(
    readonly socket: Socket,
    readonly caller: Caller,
    readonly host: ConnectionServices,
    readonly statistics: ConnectionStatistics,
  ) {
    this.input = new ConnectionInput(this);
    this.reader = new RequestReader(this);
    this.output = new ConnectionOutput(this);
    this.replies = new ReplyWriter(this, this.output.writer);
    this.destroyAfter(host.startMs);
    socket.on('data', (piece: Buffer) => this.input.onData(piece));
    socket.once('close', () => this.onSocketClosed());
  }

  /** Number of unanswered requests. */
  get outstanding(): number {
    return this.pending.length;
  }

  get isOver(): boolean {
    return this.phase === 'ended';
  }

  get acceptsRequests(): boolean {
    return this.phase === 'starting' || this.phase === 'live';
  }

  /** Replaces the connection's only timer, which is the deadline of its phase or, in the `live` phase, the pings of a reconfig. */
  setTimer(timer: NodeJS.Timeout | undefined): void {
    clearTimeout(this.timer);
    this.timer = timer?.unref();
  }

  /** Renews the session on the client's behalf. The client receives no reply. */
  ping(): void {
    this.stream?.receive(pingFrame(0));
  }

  send(frame: Uint8Array): void {
    if (this.isOver) return;
    // A migration has just begun or ended, and the port is about to close. Only a rehearsal may show a partial tree.
    if (isMigrating(this.host.engine.importPhase) !== this.host.isRehearsal) this.disconnectDeferred();
    else this.replies.onFrame(frame);
  }

  backlogBytes(): number {
    return this.output.unsentBytes;
  }

  backlogOfAllBytes(): number {
    return this.host.unwritten.bytes;
  }

  /** Closes the connection after the pending output has been sent. The engine is not notified. */
  end(): void {
    if (this.isOver) return;
    this.output.flushLast();
    this.stream = null;
    this.stop();
    this.socket.end();
    // Keep reading the socket and discard the input. Closing a socket that has unread input resets the connection, which would lose
    // responses in flight.
    this.input.updatePause(false);
    // A client that does not read would keep the socket open forever.
    this.destroyAfter(END_GRACE_MS);
  }

  /** Detaches from the engine, and closes the connection after the pending output has been sent. */
  disconnect(): void {
    this.output.flush();
    this.detach();
    this.end();
  }

  /** Like `disconnect`, but notifies the engine later, because it may be on the call stack. */
  disconnectDeferred(): void {
    const { stream } = this;
    this.end();
    if (stream !== null) setImmediate(() => stream.disconnected());
  }

  /** Destroys the connection immediately. Used only if no response has been sent yet. */
  refuse(reason: ConnectionRefusal): void {
    this.statistics.all.refused(reason);
    this.detach();
    this.phase = 'ended';
    this.socket.destroy();
  }

  /**
   * Stops processing requests, and closes the connection after those in progress are answered. A client retries every request that has no
   * reply, so each request must be either answered or never executed. Resolves after the client has closed its side too, because an exit
   * before that resets the connection and can lose replies.
   */
  async drain(): Promise<void> {
    if (this.stream === null) return;
    const closed = new Promise((resolve) => this.socket.once('close', resolve));
    this.reader.isDraining = true;
    // Held output would otherwise wait for the client's next ping, which is no longer read.
    if (this.output.awaitsConfirmation) this.ping();
    this.reader.resume();
    await closed;
  }

  private onSocketClosed(): void {
    this.detach();
    this.stop();
    this.output.backlog.release();
    this.host.closed(this);
  }

  private stop(): void {
    this.phase = 'ended';
    this.setTimer(undefined);
    this.reader.capacity.end();
    this.input.discard();
  }

  private destroyAfter(ms: number): void {
    this.setTimer(setTimeout(() => this.socket.destroy(), ms));
  }

  private detach(): void {
    const { stream } = this;
    this.stream = null;
    stream?.disconnected();
  }
}
