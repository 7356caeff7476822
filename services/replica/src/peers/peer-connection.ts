import { isIP, type Socket } from 'node:net';
import type { Clock, PeerChannel, PeerStatus, Random, TimerHandle } from '@grove/engine';
import { Connection, type Headers } from '@grove/http2';
import { addressDemoter } from '@grove/platform/name-cache';
import type { PeerSettings } from '../configuration/configuration';
import { WriteBacklog } from '../connections/write-backlog';
import { DialTrace, type DialFailure } from './dial-failure';
import { dialPeer, hostOf, onDialStep } from './dial-peer';
import {
  connectionOptions,
  ignoreCall,
  notCountedField,
  pathOfChannel,
  processField,
  parsePeerStatus,
  replicaField,
} from './peer-protocol';
import { PlaintextFallback, certificateErrorOf, withoutTls } from './plaintext-fallback';

/** Connection state notifications. */
export interface PeerConnectionEvents {
  /**
   * `tlsFailure` is the reason why the connection fell back to plaintext, or null if it did not. `listener` is the ID of the replica that
   * accepted the connection.
   */
  onUp(status: PeerStatus, tlsFailure: string | null, listener: number): void;
  /**
   * Called when an established connection breaks or a dial fails. `counted` is false if the connection was up but the peer did not
   * recognize this process as a member. `failure` is null if the connection was up.
   */
  onDown(counted: boolean, failure: DialFailure | null): void;
}

/** A TLS dial that failed and is being repeated in plaintext. */
interface FailedTls {
  readonly reason: string;
  readonly certificateError: string | null;
}

type State =
  /** The connection is not dialed again until `redial` is called. */
  | { readonly type: 'held' }
  | { readonly type: 'waiting'; readonly timer: TimerHandle }
  | {
      readonly type: 'dialling' | 'up';
      readonly socket: Socket;
      readonly connection: Connection;
      readonly backlog: WriteBacklog;
      readonly fallback: PlaintextFallback;
      readonly trace: DialTrace;
      readonly failedTls: FailedTls | null;
      readonly demoteAddress: () => void;
    }
  | { readonly type: 'closed' };

/**
 * Delays between successive connection attempts. After the last delay in the list, the configured maximum is used. Each delay is shortened
 * by random jitter. The control channel starts at the first delay, so it reconnects immediately. The other channels skip the shortest
 * delays.
 */
const redialDelaysMs = [0, 20, 50, 100, 200, 400, 800];
/** How long a dial may make no progress, for example because packets are dropped. A name lookup does not count. */
const dialTimeoutMs = 2_000;
/** The backlog may always hold this many of the largest messages, whose size depends on the settings of other replicas. */
const BACKLOG_MESSAGES_MIN = 4;

/**
 * An outgoing stream to one peer. The stream reconnects automatically.
 * Each dial resolves the hostname again and uses a dedicated TCP connection. The stream is up once the peer has accepted the hello message.
 * Messages sent while the stream is down are dropped.
 */
export class PeerConnection {
  private state: State;
  private failures = 0;
  /** The size of the largest message sent so far. */
  private largestBytes = 0;
  /** The peer's process ID on the latest established connection, or empty if the peer did not report one. */
  process = '';
  private status: PeerStatus = 'counts';
  /** The timer for the dial timeout, or null if no dial is in progress. */
  private dialTimer: TimerHandle = null;

  constructor(
    private readonly address: string,
    private readonly channel: PeerChannel,
    private readonly hello: () => Uint8Array,
    private readonly settings: PeerSettings,
    private readonly messageBytesMax: number,
    private readonly clock: Clock,
    private readonly random: Random,
    private readonly events: PeerConnectionEvents,
    /** Returns whether dialing is allowed now. If not, the connection stays down until `redial` is called. */
    private readonly mayDial: () => boolean,
  ) {
    this.state = this.scheduleDial(0);
  }

  get isUp(): boolean {
    return this.state.type === 'up';
  }

  /** True if the stream is up and the peer recognizes this process as a member. */
  get isCounted(): boolean {
    return this.isUp && this.status === 'counts';
  }

  /**
   * Sends a message. Returns false if the message was dropped. If the peer is not reading, the connection is closed to limit memory use.
   */
  send(bytes: Uint8Array, isFollowed = false): boolean {
    const state = this.state;
    if (state.type !== 'up') return false;
    this.largestBytes = Math.max(this.largestBytes, bytes.length);
    if (state.backlog.bytes > Math.max(this.settings.backlogBytesMax, BACKLOG_MESSAGES_MIN * this.largestBytes)) {
      this.lost(state.connection);
      return false;
    }
    // Flush immediately. The message already batches everything to be sent in this event loop iteration, so waiting would gain nothing.
    if (isFollowed) state.backlog.write(bytes);
    else state.connection.flush(() => state.backlog.write(bytes));
    return true;
  }

  /** Dials immediately instead of waiting for the backoff. */
  redial(): void {
    const state = this.state;
    if ((state.type !== 'waiting' && state.type !== 'held') || !this.mayDial()) return;
    if (state.type === 'waiting') this.clock.clearTimer(state.timer);
    this.dial();
  }

  /**
   * Resets the backoff and dials immediately, because the peer is known to be alive. A dial that has no TCP connection yet is replaced,
   * because it may be waiting for a response from the peer's previous IP address.
   */
  resetBackoff(): void {
    const state = this.state;
    this.failures = 0;
    if (state.type === 'dialling' && state.socket.connecting) {
      this.state = { type: 'held' };
      this.discard(state.connection);
    }
    this.redial();
  }

  close(): void {
    const state = this.state;
    this.state = { type: 'closed' };
    if (state.type === 'waiting') this.clock.clearTimer(state.timer);
    if (state.type === 'dialling' || state.type === 'up') this.discard(state.connection);
  }

  private scheduleDial(delayMs: number): State {
    if (!this.mayDial()) return { type: 'held' };
    return { type: 'waiting', timer: this.clock.setTimer(delayMs, () => this.dialIfAllowed()) };
  }

  private dialIfAllowed(): void {
    if (this.mayDial()) this.dial();
    else this.state = { type: 'held' };
  }

  private dial(failedTls: FailedTls | null = null): void {
    const settings = failedTls === null ? this.settings : withoutTls(this.settings);
    const { tls } = settings;
    const socket = dialPeer(this.address, settings, true);
    const fallback = new PlaintextFallback(socket, settings);
    const host = hostOf(this.address);
    const trace = new DialTrace(socket, host);
    const connection: Connection = new Connection(socket, 'client', connectionOptions(this.settings, this.messageBytesMax, 0), {
      onCall: ignoreCall,
      onClosed: () => this.lost(connection),
    });
    const lost = (): void => this.lost(connection);
    const call = connection.call(pathOfChannel[this.channel], this.address, tls === null ? 'http' : 'https', {
      // A rejection is a trailers-only response, so its status is in the headers.
      onHeaders: (headers) => {
        if (headers.has('grpc-status') || headers.get(':status') !== '200') {
          trace.rejection = headers;
          lost();
        } else this.accepted(connection, headers);
      },
      onMessage: () => undefined,
      onEnd: lost,
      onLost: lost,
    });
    const backlog = new WriteBacklog({ write: (bytes, written) => call.sendMessage(bytes, written) });
    const state: State = {
      type: 'dialling',
      socket,
      connection,
      backlog,
      fallback,
      trace,
      failedTls,
      demoteAddress: addressDemoter(host, socket),
    };
    this.state = state;
    const restartTimer = (): void => {
      if (this.state !== state) return;
      this.clearDialTimer();
      this.dialTimer = this.clock.setTimer(dialTimeoutMs, () => this.lost(connection, true));
    };
    onDialStep(socket, restartTimer);
    if (isIP(host) !== 0) restartTimer();
    backlog.write(this.hello());
  }

  private accepted(connection: Connection, headers: Headers): void {
    const state = this.state;
    if (state.type !== 'dialling' || state.connection !== connection) return;
    this.clearDialTimer();
    this.failures = 0;
    this.state = { ...state, type: 'up' };
    this.process = headers.get(processField) ?? '';
    this.status = parsePeerStatus(headers.get(notCountedField));
    this.events.onUp(this.status, state.failedTls?.reason ?? null, Number(headers.get(replicaField)));
  }

  private lost(connection: Connection, hasTimedOut = false): void {
    const state = this.state;
    if ((state.type !== 'dialling' && state.type !== 'up') || state.connection !== connection) return;
    const certificateError = state.failedTls?.certificateError ?? certificateErrorOf(state.socket);
    if (state.fallback.reason !== null) {
      // The dial has not failed yet, so it is not reported: the engine would take the report as a sign that the peer has died.
      this.state = { type: 'held' };
      this.discard(connection);
      this.dial({ reason: state.fallback.reason, certificateError });
      return;
    }
    if (state.type === 'dialling') state.demoteAddress();
    const failure = state.type === 'up' ? null : state.trace.failure(certificateError, hasTimedOut);
    // If the peer has died, all its streams break one after another. All channels except the control channel therefore skip the shortest
    // redial delays, which leaves time to see whether the control stream breaks too.
    const skipped = this.channel === 'control' ? 0 : 2;
    const delayMs = redialDelaysMs[skipped + this.failures] ?? this.settings.redialMsMax;
    this.failures += 1;
    const jittered = Math.min(delayMs, this.settings.redialMsMax) * (0.5 + this.random.next() / 2);
    this.state = this.scheduleDial(jittered);
    this.discard(connection);
    this.events.onDown(state.type !== 'up' || this.status === 'counts', failure);
  }

  private discard(connection: Connection): void {
    this.clearDialTimer();
    connection.destroy();
  }

  private clearDialTimer(): void {
    if (this.dialTimer !== null) this.clock.clearTimer(this.dialTimer);
    this.dialTimer = null;
  }
}
