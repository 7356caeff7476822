import {
  ErrorCode,
  GrpcTransport,
  SessionCore,
  defaultSessionOptions,
  nodeClock,
  nodeRandom,
  type Answer as WireResponse,
  type ClientTransport,
  type SessionOptions,
  type SessionWatchEvent,
} from '@grove/typescript';
import { encodeOperation } from '@grove/wire';
import { isWrite, type Operation, type OperationOf, type Outcome } from './checker/history';
import { asBytes, asText, textOf } from './checker/text';
import type { Zone } from './client-zones';
import type { Recorder } from './recorder';

export interface RecordedResponse {
  readonly code: number;
  readonly zxid: number;
  readonly outcome: Outcome;
}

export interface Freshness {
  readonly linearizable?: boolean;
  readonly minZxid?: number;
}

/** Options for unary calls. A session stream does not need them. */
export interface UnaryOptions extends Freshness {
  /** Attaches a request ID, so that the write is applied only once even if it is retried. */
  readonly once?: boolean;
  /** Credential (`user:password`) with which this call authenticates. */
  readonly as?: string;
}

/** A client whose calls and responses are recorded. */
export interface WorkloadClient {
  readonly number: number;
  readonly hasEnded: boolean;
  /** The highest zxid that the client has seen. */
  readonly lastZxid: number;
  /** Resolves once the client's session, if it uses one, has opened or has failed permanently. */
  opened(): Promise<void>;
  data(): string;
  call(operation: Operation, options?: UnaryOptions): Promise<RecordedResponse>;
  close(): Promise<void>;
  /** Simulates a client crash: sends nothing more and leaves the session to expire. */
  abandon(): void;
}

/**
 * A client library session that records each call, response, event and state change at the moment when the application would see it. The
 * session uses the library's callback-based core, whose callbacks run in stream order. The promise API would not preserve that order.
 */
export class RecordedClient implements WorkloadClient {
  readonly number: number;
  private readonly core: SessionCore;
  private nextId = 1;
  private unique = 1;
  private completed = 0;
  private isOpen = false;
  private readonly whenOpen: Promise<void>;

  constructor(
    endpoints: readonly string[],
    sessionTimeoutMs: number,
    private readonly recorder: Recorder,
    options: Partial<SessionOptions> = {},
    zone: Zone | null = null,
  ) {
    this.number = recorder.newClient();
    const grpc = new GrpcTransport(undefined);
    const transport: ClientTransport = {
      connect: (endpoint, events) => {
        // Record every connection attempt, because a SUSPENDED session can switch replicas without a state change.
        recorder.add({ type: 'state', client: this.number, state: 'dialling', endpoint });
        return grpc.connect(endpoint, events);
      },
    };
    const ports = { clock: zone?.clock ?? nodeClock, random: nodeRandom, transport };
    this.core = new SessionCore({ ...defaultSessionOptions, ...options, endpoints, sessionTimeoutMs }, ports);
    const onPause = (isPaused: boolean): void => recorder.add({ type: 'pause', client: this.number, isPaused });
    zone?.pauseListeners.add(onPause);
    if (zone?.isPaused === true) onPause(true);
    this.whenOpen = new Promise((resolve) => {
      this.core.onState((state) => {
        if (!this.isOpen && this.core.id !== 0) {
          this.isOpen = true;
          recorder.add({
            type: 'open',
            client: this.number,
            session: this.core.id,
            timeoutMs: this.core.timeoutMs,
            atMs: performance.now(),
          });
        }
        recorder.add({ type: 'state', client: this.number, state, endpoint: this.core.endpoint });
        if (this.hasEnded) zone?.pauseListeners.delete(onPause);
        if (this.isOpen || this.hasEnded || state === 'CONNECTED_READ_ONLY') resolve();
      });
    });
    this.core.start();
  }

  opened(): Promise<void> {
    return this.whenOpen;
  }

  get hasEnded(): boolean {
    return this.core.ending !== null;
  }

  /** Number of calls that are waiting for a response. */
  get waiting(): number {
    return this.nextId - 1 - this.completed;
  }

  get lastZxid(): number {
    return this.core.lastZxidSeen;
  }

  data(): string {
    return `${this.number}-${this.unique++}`;
  }

  call(operation: Operation, { linearizable = false, minZxid = 0 }: Freshness = {}): Promise<RecordedResponse> {
    const { recorder, core, number: client } = this;
    const id = this.nextId++;
    recorder.add({ type: 'call', client, id, operation, linearizable, minZxid, atMs: performance.now() });
    return new Promise((resolve) => {
      const onResponse = (response: WireResponse): void => {
        this.completed++;
        const recorded = { code: response.code, zxid: response.zxid, outcome: asText(response.result()) ?? {} };
        recorder.add({ type: 'answer', client, id, ...recorded, atMs: performance.now() });
        this.setWatch(operation, id, recorded.code);
        resolve(recorded);
      };
      if (operation.type === 'close') {
        // The library returns code 0 for a close even if the session had already ended, so a close must be recorded through `close()`.
        throw new Error('use close() to close a session');
      }
      core.submit(operation.type, isWrite(operation), encodeOperation(asBytes(operation)), linearizable ? 2 : 0, minZxid, onResponse);
    });
  }

  /** Closes the session. The close is recorded as a call without a response, because the library does not expose the zxid of the close. */
  close(): Promise<void> {
    const id = this.nextId++;
    this.recorder.add({
      type: 'call',
      client: this.number,
      id,
      operation: { type: 'close' },
      linearizable: false,
      minZxid: 0,
      atMs: performance.now(),
    });
    return new Promise((resolve) => {
      this.core.close(() => {
        this.completed++;
        resolve();
      });
    });
  }

  abandon(): void {
    this.core.abandon();
  }

  /** Registers a watch at the same point as the client library does: before the next message on the stream is processed. */
  private setWatch(operation: Operation, id: number, code: number): void {
    const { core, recorder, number: client } = this;
    const addWatchRequest = operation.type === 'addWatch' ? operation : null;
    const onEvent = (event: SessionWatchEvent): void => {
      const { type, path, zxid } = event;
      recorder.add({
        type: 'event',
        client,
        watch: id,
        event: type,
        path,
        zxid,
        ...(addWatchRequest !== null && dataOf(event, addWatchRequest)),
      });
    };
    if (addWatchRequest !== null && code === 0) {
      const { types, withData, withPreviousData } = addWatchRequest;
      core.watches.addPersistent(addWatchRequest.path, addWatchRequest.mode === 'persistentRecursive', {
        options: {
          ...(types !== undefined && { types }),
          ...(withData === true && { withData }),
          ...(withPreviousData === true && { withPreviousData }),
        },
        onEvent,
        onLost: () => recorder.add({ type: 'lost', client, watch: id }),
      });
    } else if (operation.type === 'removeWatches' && code === 0) core.watches.removePath(operation.path, operation.watcherType);
    else if ('watch' in operation && operation.watch) {
      if (operation.type === 'exists' && code === ErrorCode.NONODE) core.watches.addOneShot('exists', operation.path, onEvent);
      else if (code === 0) core.watches.addOneShot(operation.type === 'getChildren' ? 'child' : 'data', operation.path, onEvent);
    }
  }
}

/**
 * Returns only the event data that this watch requested. The event may carry more data, if another watch in the same session requested it.
 */
function dataOf(
  event: SessionWatchEvent,
  { withData, withPreviousData }: OperationOf<'addWatch'>,
): { data?: string | null; previousData?: string | null } {
  const { type, data, previousData, dataAbsent, previousDataAbsent } = event;
  const textOrNull = (bytes: Uint8Array | undefined, isAbsent: boolean | undefined): string | null =>
    isAbsent === true ? null : textOf(bytes ?? new Uint8Array(0));
  const isNew = type === 'created' || type === 'dataChanged';
  const isOld = type === 'deleted' || type === 'dataChanged';
  return {
    ...(withData === true && isNew && { data: textOrNull(data, dataAbsent) }),
    ...(withPreviousData === true && isOld && { previousData: textOrNull(previousData, previousDataAbsent) }),
  };
}
