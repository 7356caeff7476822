import type { ChannelCredentials, Client, ClientReadableStream, ServiceError } from '@grpc/grpc-js';
import {
  ErrorCode,
  clusterIdOf,
  decodeWatchResponse,
  encodeMessage,
  type Credential,
  type WatchEvent,
  type WatchEventType,
} from '@grove/wire';
import { onAbort } from './abort-listeners';
import { checkOptions } from './argument-checks';
import { isRenewable, type Auth } from './client-options';
import { checkEndpoints } from './cluster-check';
import { credentialsWithin } from './credential-deadline';
import { isPeerPort, watchForMistakes } from './endpoint-mistakes';
import { splitEndpoints, type Endpoints } from './endpoints';
import { asBuffer, identity, metadataFor, methods, openChannel, toGroveError } from './grpc-channel';
import type { StreamEvent } from './results';
import { GroveError, type Chroot } from './session';
import { ClusterMismatchError, pinnedCluster, type ExpectedCluster } from './session/cluster-mismatch-error';
import { withEventAccessors } from './session/data-accessors';
import { EndpointRotation } from './session/endpoint-rotation';
import { ForeignStreak } from './session/foreign-streak';
import { detachView, detachEvent } from './session/buffer-views';
import { TIMER_MS_MAX, nodeRandom } from './node-clock';
import { watchStreamTypes } from './option-types';
import { probe } from './silence-probe';
import { SilenceTimer } from './silence-timer';
import { SocketMeter } from './socket-meter';
import { channelCredentials, type TlsOptions } from './tls';
import { serverInfo } from './replica-calls';

/** Half of the 3 s of P13, because a replica can be behind for 1.45 s before it freezes. Replicas send at most two heartbeats per second. */
const SILENCE_MS_MAX = 1_500;
/** The delay before a refused stream is tried again. */
const REFUSED_RETRY_MS = 1_000;
const HEARTBEATS_PER_SILENCE = 3;
/** After a stream is lost, the next replica gets this share of the limit for its first byte. It may be the leader that caused the loss. */
const FIRST_BYTE_SHARE = 2 / 3;

/** Options for {@link watchStream}. */
export interface WatchStreamOptions {
  /** The `host:port` addresses of one or more replicas, tried in order. */
  readonly endpoints: Endpoints;
  /** The znode that paths are relative to, as for {@link connect}. Default: the suffix of the endpoints, or none. */
  readonly chroot?: string;
  /** The ID of the cluster to watch, a UUID. Replicas of other clusters are skipped. Default: the cluster that responds first. */
  readonly clusterId?: string | null;
  /** Also watch all descendants. Default: false. */
  readonly recursive?: boolean;
  /** Resume after this cursor, which comes from an earlier event or stream. Default: report changes from now on. */
  readonly startCursor?: Uint8Array;
  /** The event types to report. Default: all types that the watch supports. */
  readonly types?: readonly WatchEventType[];
  /** Start only after the replica has applied this zxid. Default: 0. */
  readonly minZxid?: number;
  /** Include the new data and Stat in events. Default: false. */
  readonly withData?: boolean;
  /** Include the previous data in events. Default: false. */
  readonly withPreviousData?: boolean;
  /** Credentials for the stream. The stream reports only changes to znodes that these credentials are allowed to read. Default: none. */
  readonly auth?: readonly Auth[];
  /** TLS settings. Default: plaintext. */
  readonly tls?: TlsOptions;
  /** grpc-js channel credentials, as an alternative to `tls`. */
  readonly credentials?: ChannelCredentials;
  /**
   * Fail over to another replica after this many milliseconds without receiving a byte. The replica sends three heartbeats per interval.
   * Default: 1,500.
   */
  readonly silenceMsMax?: number;
  /** Fail if no replica has been available for this many milliseconds. Default: retry forever. */
  readonly giveUpAfterMs?: number;
  /** Closes the stream. Iteration and `live` then reject with the signal's reason. */
  readonly signal?: AbortSignal;
}

/** Returns true for errors that are worth retrying on another replica. */
function isTransient(error: GroveError): boolean {
  const codes: readonly number[] = [
    ErrorCode.CONNECTIONLOSS,
    ErrorCode.OPERATIONTIMEOUT,
    ErrorCode.THROTTLEDOP,
    ErrorCode.OUTCOMEUNKNOWN,
    ErrorCode.NOTREADONLY,
  ];
  return codes.includes(error.code);
}

/**
 * An async iterator that yields each change to a znode or subtree exactly once, in zxid order. If the replica fails, the stream resumes
 * from its cursor on another replica (P7). If the stream cannot resume, iteration throws a {@link GroveError}, such as COMPACTED when the
 * event history is no longer available.
 *
 * A slow consumer applies backpressure through HTTP/2 flow control, so events do not accumulate in the client.
 */
export class WatchStream implements AsyncIterableIterator<StreamEvent>, AsyncDisposable {
  /**
   * Called with the error of each failed connection that is retried, and with null when a replica serves the stream again.
   * @internal
   */
  onContact: (failure: GroveError | null) => void = () => undefined;
  private readonly chroot: Chroot | null;
  private readonly rotation: EndpointRotation;
  private readonly credentials: ChannelCredentials | undefined;
  private readonly silenceMsMax: number;
  private readonly foreignStreak: ForeignStreak;
  private cluster: ExpectedCluster | null;
  private channel: Client | null = null;
  private call: ClientReadableStream<Buffer> | null = null;
  private events: readonly WatchEvent[] = [];
  private nextEvent = 0;
  private currentCursor: Uint8Array;
  private currentZxid: number;
  private isLive = false;
  /** True once the server has accepted the current call's credentials. */
  private wasAdmitted = false;
  private failure: Error | null = null;
  private isFailureReported = false;
  private isDone = false;
  private readonly closing = new AbortController();
  private waiting: { resolve: (result: IteratorResult<StreamEvent, undefined>) => void; reject: (error: Error) => void } | null = null;
  private stopListening = (): void => undefined;
  private stopWatchingForMistakes = (): void => undefined;
  private lastError: GroveError | null = null;
  /** The number of consecutive calls that timed out before their first response. */
  private unansweredCalls = 0;
  private silence: SilenceTimer | null = null;
  private timer: NodeJS.Timeout | null = null;
  private unusableSinceMs = performance.now();
  private readonly liveWaiters: { resolve: () => void; reject: (error: Error) => void }[] = [];

  /** Starts watching `path` immediately. Equivalent to {@link watchStream}. */
  constructor(
    private readonly path: string,
    private readonly options: WatchStreamOptions,
  ) {
    checkOptions(options, watchStreamTypes);
    const { endpoints, chroot } = splitEndpoints(options.endpoints, options.chroot);
    this.chroot = chroot;
    this.rotation = new EndpointRotation(endpoints, false, nodeRandom, 50, 1_000);
    this.foreignStreak = new ForeignStreak(endpoints.length);
    this.cluster = pinnedCluster(options.clusterId);
    this.credentials = channelCredentials(options);
    this.silenceMsMax = Math.min(TIMER_MS_MAX, options.silenceMsMax ?? SILENCE_MS_MAX);
    this.currentCursor = options.startCursor ?? new Uint8Array(0);
    this.currentZxid = options.minZxid ?? 0;
    const { signal } = options;
    if (signal?.aborted === true) {
      this.abort(signal);
      return;
    }
    if (signal) this.stopListening = onAbort(signal, () => this.abort(signal));
    this.stopWatchingForMistakes = watchForMistakes(
      { endpoints, credentials: this.credentials },
      () => this.lastError !== null,
      (mistakes) => this.fail(new GroveError(this.lastError?.code ?? ErrorCode.CONNECTIONLOSS, path, mistakes)),
    );
    if (this.cluster !== null) this.dial();
    else {
      checkEndpoints(endpoints, this.credentials, null, (options.giveUpAfterMs ?? Infinity) / 4).then(
        () => {
          if (!this.isDone) this.dial();
        },
        (error: unknown) => {
          if (!this.isDone) this.fail(error instanceof GroveError ? error : new GroveError(ErrorCode.BADARGUMENTS, path, String(error)));
        },
      );
    }
  }

  /** The position after the last event returned. Pass it as `startCursor` to resume in a new stream. */
  get cursor(): Uint8Array {
    return this.currentCursor;
  }

  /**
   * Resolves once the watch is established; every later change is reported. Rejects with a {@link GroveError} if the stream fails or is
   * closed first.
   */
  live(): Promise<void> {
    if (this.isLive) return Promise.resolve();
    if (this.failure !== null) return Promise.reject(this.failure);
    if (this.isDone) return Promise.reject(this.closedError());
    const live = new Promise<void>((resolve, reject) => this.liveWaiters.push({ resolve, reject }));
    // Mark the promise as handled. Otherwise a caller that abandons the promise and then closes the stream would get an unhandled
    // rejection.
    live.catch(() => undefined);
    return live;
  }

  /** Returns this stream, for use with `for await`. */
  [Symbol.asyncIterator](): this {
    return this;
  }

  /**
   * Returns the next event. Only one call may be pending at a time.
   * @throws {@link GroveError} COMPACTED, NOAUTH, AUTHFAILED, WRONGCLUSTER, or the last connection error after `giveUpAfterMs`. After
   * NOAUTH or AUTHFAILED, a further call tries to resume the stream where it stopped.
   */
  next(): Promise<IteratorResult<StreamEvent, undefined>> {
    const event = this.take();
    if (event !== null) return Promise.resolve({ value: event, done: false });
    if (this.isFailureReported) this.resumeIfRefused();
    if (this.failure !== null) {
      this.isFailureReported = true;
      return Promise.reject(this.failure);
    }
    if (this.isDone) return Promise.resolve({ value: undefined, done: true });
    if (this.waiting !== null) return Promise.reject(new Error('next() was called while a previous call was still pending'));
    return new Promise((resolve, reject) => (this.waiting = { resolve, reject }));
  }

  /** Closes the stream. */
  return(): Promise<IteratorResult<StreamEvent, undefined>> {
    this.isDone = true;
    this.stopListening();
    this.stopWatchingForMistakes();
    this.closing.abort();
    for (const waiter of this.liveWaiters.splice(0)) waiter.reject(this.closedError());
    this.events = [];
    this.nextEvent = 0;
    this.disconnect();
    this.waiting?.resolve({ value: undefined, done: true });
    this.waiting = null;
    return Promise.resolve({ value: undefined, done: true });
  }

  /** Closes the stream, for `await using`. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.return();
  }

  private resumeIfRefused(): void {
    const {
      failure,
      options: { signal },
    } = this;
    const isRefused = failure instanceof GroveError && (failure.code === ErrorCode.NOAUTH || failure.code === ErrorCode.AUTHFAILED);
    if (!isRefused || this.isDone || !this.isLive || this.currentCursor.length === 0) return;
    if (signal?.aborted === true) {
      this.abort(signal);
      return;
    }
    if (signal) this.stopListening = onAbort(signal, () => this.abort(signal));
    this.failure = null;
    this.isFailureReported = false;
    this.unusableSinceMs = performance.now();
    this.timer = setTimeout(() => this.dial(), REFUSED_RETRY_MS);
  }

  private abort(signal: AbortSignal): void {
    this.fail(signal.reason as Error);
    void this.return();
  }

  private closedError(): GroveError {
    return new GroveError(ErrorCode.CONNECTIONLOSS, this.path, 'the stream was closed before it started');
  }

  private take(): StreamEvent | null {
    const event = this.events[this.nextEvent];
    if (event === undefined) return null;
    this.nextEvent++;
    detachEvent(event);
    if (event.cursor.length > 0) this.currentCursor = event.cursor;
    if (this.nextEvent === this.events.length) this.call?.resume();
    return withEventAccessors(event);
  }

  private dial(): void {
    const firstByteMs = this.silenceMsMax * (this.wasAdmitted ? FIRST_BYTE_SHARE : 1);
    this.wasAdmitted = false;
    const remainingMs = this.unusableSinceMs + (this.options.giveUpAfterMs ?? Infinity) - performance.now();
    credentialsWithin(this.options.auth, remainingMs, this.closing.signal)
      .then((credentials) => {
        if (!this.isDone && this.failure === null) this.open(credentials, firstByteMs);
      })
      .catch((error: unknown) => {
        // If the token source has worked before, treat its failure as transient.
        const code = this.isLive ? ErrorCode.CONNECTIONLOSS : ErrorCode.BADARGUMENTS;
        this.onLost(error instanceof GroveError ? error : new GroveError(code, this.path, String(error)));
      });
  }

  private open(credentials: readonly Credential[], firstByteMs: number): void {
    const endpoint = this.rotation.take();
    const target = { endpoint, cluster: this.cluster, chroot: this.chroot };
    const meter = new SocketMeter();
    const channel = openChannel(endpoint, this.credentials, meter);
    const request = encodeMessage('WatchRequest', {
      path: this.chroot?.toServer(this.path) ?? this.path,
      recursive: this.options.recursive ?? false,
      startCursor: this.currentCursor,
      types: this.options.types ?? [],
      withData: this.options.withData ?? false,
      withPreviousData: this.options.withPreviousData ?? false,
      bookmarkIntervalMs: Math.max(1, Math.floor(this.silenceMsMax / HEARTBEATS_PER_SILENCE)),
      call: { minZxid: this.currentZxid, credentials },
    });
    const call = channel.makeServerStreamRequest<Buffer, Buffer>(
      methods.watch,
      identity,
      identity,
      asBuffer(request),
      metadataFor(target),
      {},
    );
    this.channel = channel;
    this.call = call;
    call.on('data', (bytes: Buffer) => {
      meter.takeProgress();
      if (this.call === call) this.onResponse(bytes, endpoint);
    });
    call.on('error', (error: ServiceError) => {
      if (this.call === call) this.onLost(toGroveError(error, this.path, target));
    });
    call.on('end', () => {
      if (this.call === call) this.onLost(new GroveError(ErrorCode.CONNECTIONLOSS, this.path, `${endpoint} closed the stream`));
    });
    // A replica may be slow to start the stream because it checks a password, or because all replicas are busy.
    const mayStartSlowly = credentials.length > 0 || this.unansweredCalls >= this.rotation.size;
    let probedAtMs = performance.now();
    let hasSearched = false;
    const takeProgress = (silentMs: number): boolean => {
      const nowMs = performance.now();
      const hasReceived = meter.takeProgress();
      if (silentMs < this.silenceMsMax / 2) hasSearched = false;
      else if (!hasSearched) {
        hasSearched = true;
        this.searchSuccessor(endpoint, call);
      }
      if (this.wasAdmitted) {
        // While events are unconsumed, the call is paused because the consumer is slow, not because the replica is silent.
        if (!hasReceived && this.nextEvent === this.events.length) return false;
        this.unusableSinceMs = nowMs;
        return true;
      }
      const hasTime = nowMs - this.unusableSinceMs < (this.options.giveUpAfterMs ?? Infinity);
      if (mayStartSlowly && hasTime && nowMs - probedAtMs >= this.silenceMsMax / HEARTBEATS_PER_SILENCE) {
        probedAtMs = nowMs;
        probe({ ...target, channel, meter }, Math.min(this.silenceMsMax, SILENCE_MS_MAX));
      }
      return hasReceived;
    };
    const onSilent = (): void => {
      if (!this.wasAdmitted) this.unansweredCalls += 1;
      this.onLost(new GroveError(ErrorCode.CONNECTIONLOSS, this.path, `${endpoint} stopped responding`));
      // Closing the channel leaves a socket open if the replica has never responded on it.
      meter.destroySockets();
    };
    this.silence = new SilenceTimer(this.silenceMsMax, takeProgress, onSilent, firstByteMs);
  }

  /** If the cluster tolerates several failures, the next endpoint may be frozen too. Makes one that responds the next to be tried. */
  private searchSuccessor(endpoint: string, call: ClientReadableStream<Buffer>): void {
    const { rotation, credentials } = this;
    if (rotation.candidateCount === 1) return;
    const options = { timeoutMs: SILENCE_MS_MAX, signal: this.closing.signal, ...(credentials !== undefined && { credentials }) };
    const responses = Array.from({ length: rotation.candidateCount }, (_, index) => {
      const candidate = rotation.after(endpoint, index + 1);
      return serverInfo(candidate, options).then(() => candidate);
    });
    Promise.any(responses).then(
      (candidate) => this.call === call && rotation.prefer(candidate),
      () => undefined,
    );
  }

  private onResponse(bytes: Buffer, endpoint: string): void {
    const clusterId = clusterIdOf(bytes);
    if (clusterId !== null) {
      this.cluster ??= { endpoint, clusterId };
      // A replica that was still catching up when the stream opened had no ID to compare, so the client must compare the IDs.
      if (this.cluster.clusterId !== clusterId) {
        this.onLost(new ClusterMismatchError(this.cluster, { endpoint, clusterId }));
        return;
      }
    }
    const response = decodeWatchResponse(bytes);
    if (response === null) {
      this.fail(new GroveError(ErrorCode.MARSHALLINGERROR, this.path, `${endpoint} sent a response that could not be decoded`));
      return;
    }
    this.rotation.succeeded();
    this.unansweredCalls = 0;
    this.foreignStreak.reset();
    this.unusableSinceMs = performance.now();
    this.silence?.restart();
    if (response.zxid > this.currentZxid) this.currentZxid = response.zxid;
    const events = this.chroot?.itemsToClient(response.events) ?? response.events;
    if (events.length === 0) {
      // A response without events only reports progress. Adopt its cursor only if all earlier events have been consumed.
      if (this.nextEvent === this.events.length) this.currentCursor = detachView(response.cursor);
    } else {
      // Append the new events to the unconsumed events, and pause the gRPC call until the application has consumed them all.
      this.events = [...this.events.slice(this.nextEvent), ...events];
      this.nextEvent = 0;
      this.call?.pause();
    }
    if (!this.wasAdmitted) {
      this.stopWatchingForMistakes();
      this.onContact(null);
    }
    this.isLive = true;
    this.wasAdmitted = true;
    for (const waiter of this.liveWaiters.splice(0)) waiter.resolve();
    this.resolvePendingNext();
  }

  private resolvePendingNext(): void {
    if (this.waiting === null) return;
    const event = this.take();
    if (event === null) return;
    const { resolve } = this.waiting;
    this.waiting = null;
    resolve({ value: event, done: false });
  }

  private onLost(error: GroveError): void {
    this.disconnect();
    if (this.isDone || this.failure !== null) return;
    // A login that has ended is repeated once. A rejected login is repeated only if the credentials can change.
    const mayLogIn =
      error.code === ErrorCode.AUTHFAILED && this.isLive && (this.wasAdmitted || this.options.auth?.some(isRenewable) === true);
    const isForeign = error.code === ErrorCode.WRONGCLUSTER;
    if (!isForeign) this.foreignStreak.reset();
    this.lastError = error;
    const mayRetry = isForeign
      ? !this.foreignStreak.record(performance.now(), this.silenceMsMax)
      : isTransient(error) || mayLogIn || (isPeerPort(error) && this.rotation.size > 1);
    if (!mayRetry || performance.now() - this.unusableSinceMs >= (this.options.giveUpAfterMs ?? Infinity)) {
      this.fail(error);
      return;
    }
    // Drop the unconsumed events. After reconnecting, the server sends them again, starting from the cursor.
    this.events = [];
    this.nextEvent = 0;
    if (!this.isLive && this.currentCursor.length === 0) {
      // The watch was never established, so no events can have been missed.
    } else if (this.currentCursor.length === 0) {
      this.fail(
        new GroveError(
          ErrorCode.COMPACTED,
          this.path,
          'the stream cannot be resumed because it was interrupted before it received a cursor',
        ),
      );
      return;
    }
    this.timer = setTimeout(() => this.dial(), this.rotation.failed());
    this.onContact(error);
  }

  private fail(error: Error): void {
    this.disconnect();
    this.stopListening();
    this.stopWatchingForMistakes();
    this.failure = error;
    this.isFailureReported = this.waiting !== null;
    for (const waiter of this.liveWaiters.splice(0)) waiter.reject(error);
    this.waiting?.reject(error);
    this.waiting = null;
  }

  private disconnect(): void {
    if (this.timer !== null) clearTimeout(this.timer);
    this.timer = null;
    this.silence?.stop();
    this.silence = null;
    const call = this.call;
    this.call = null;
    call?.cancel();
    this.channel?.close();
    this.channel = null;
  }
}

/**
 * Watches a znode or subtree without opening a session. See {@link WatchStream}.
 * @throws TypeError if an option or endpoint is malformed.
 */
export function watchStream(path: string, options: WatchStreamOptions): WatchStream {
  return new WatchStream(path, options);
}
