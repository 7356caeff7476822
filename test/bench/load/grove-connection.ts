import { Connection as Http2Connection, type ByteCall, type CallEvents } from '@grove/http2';
import { BytesWriter, varintLength } from './bytes-writer';
import { dial, type Connect, type ConnectionEvents, type LoadConnection, type ZnodeSet } from './connection';
import type { ConnectionAuth } from './job';

/**
 * A minimal hand-written codec for the grove.v1 session stream, so that the load generator uses less CPU than the server. Each protobuf tag
 * is (field number << 3 | wire type), with the field numbers from proto/grove/v1/coordination.proto.
 */
const VARINT = 0;
const BYTES = 2;
export const SESSION_METHOD = '/grove.v1.CoordinationService/Session';
const SESSION_TIMEOUT_MS = 30_000;
const NONODE = -101;
const NODEEXISTS = -110;

const tag = (field: number, wireType: number): number => field * 8 + wireType;
const REQUEST_TAG = tag(3, BYTES);
const ACKNOWLEDGED_TAG = tag(4, VARINT);
const PING_TAG = tag(5, BYTES);
const ID_TAG = tag(1, VARINT);
const SEQUENCE_TAG = tag(2, VARINT);
const OPERATION_CREATE = 16;
const OPERATION_SET_DATA = 18;
const OPERATION_CLOSE = 20;
const OPERATION_ADD_AUTH = 24;
const OPERATION_EXISTS = 32;
const OPERATION_GET_DATA = 33;
const OPERATION_GET_CHILDREN = 34;
const ITEM_TAG = tag(1, BYTES);
const CLUSTER_ID_TAG = tag(15, BYTES);
const ITEM_STARTED = tag(1, BYTES);
const ITEM_RESPONSE = tag(2, BYTES);
const ITEM_EVENT = tag(3, BYTES);
const ITEM_ENDED = tag(6, BYTES);
const CODE_TAG = tag(3, VARINT);

/** HTTP/2 receive window. It has the same size as in packages/typescript. */
const RECEIVE_WINDOW_BYTES = 4 * 1024 * 1024;
const MESSAGE_BYTES_MAX = 2 ** 31 - 1;
const DAY_MS = 86_400_000;

/**
 * Opens a Grove session on its own connection. Uses Grove's HTTP/2 implementation, because grpc-js consumed half of the machine's CPU on 1
 * KiB reads.
 */
export const connectGrove: Connect = (endpoint, znodes, events, entry) =>
  new Promise((resolve, reject) => {
    let started = false;
    const onLost = (error: Error): void => {
      if (started) events.onLost(error);
      else reject(error);
    };
    const start = (): void => {
      started = true;
      resolve(connection);
    };
    const http2 = dialGrove(endpoint, entry, (reason) => connection.onEnd(new Error(`the connection to ${endpoint} closed: ${reason}`)));
    const connection: GroveConnection = new GroveConnection(
      http2,
      endpoint,
      znodes,
      {
        onResponses: (count, failures) => {
          if (started) events.onResponses(count, failures);
          else if (failures === 0) start();
        },
        onLost,
        onWatchEvents: (count) => events.onWatchEvents?.(count),
      },
      () => (entry?.password === undefined ? start() : connection.logIn(entry.password)),
    );
  });

export function dialGrove(endpoint: string, entry: ConnectionAuth | undefined, onClosed: (reason: string) => void): Http2Connection {
  return new Http2Connection(
    dial(endpoint, entry),
    'client',
    {
      receiveWindowBytes: RECEIVE_WINDOW_BYTES,
      messageBytesMax: MESSAGE_BYTES_MAX,
      preallocatedBytesMax: MESSAGE_BYTES_MAX,
      callsMax: 0,
      keepaliveMs: DAY_MS,
      keepaliveTimeoutMs: DAY_MS,
    },
    { onCall: () => ignoredCall, onClosed },
  );
}

/** No-op handlers for incoming calls. They are unused, because servers never initiate calls. */
const ignoredCall: CallEvents = {
  onHeaders: () => undefined,
  onMessage: () => undefined,
  onEnd: () => undefined,
  onLost: () => undefined,
};

class GroveConnection implements LoadConnection {
  private readonly frame = new BytesWriter();
  private readonly reads: readonly Buffer[];
  private readonly writes: readonly Buffer[];
  private id = 0;
  private sequence = 0;
  /** Sequence numbers of the outstanding requests, in send order. The oldest is at index `pendingHead`. Reads have sequence number 0. */
  private pending: number[] = [];
  private pendingHead = 0;
  private acknowledged = 0;
  private acknowledgedSent = 0;
  private closing: (() => void) | null = null;
  private readonly call: ByteCall;
  private isOver = false;

  constructor(
    private readonly http2: Http2Connection,
    endpoint: string,
    znodes: ZnodeSet,
    private readonly events: ConnectionEvents,
    private readonly onStarted: () => void,
  ) {
    ({ reads: this.reads, writes: this.writes } = requestsOf(znodes));
    this.call = http2.call(SESSION_METHOD, endpoint, 'http', {
      // If the stream fails, the error is reported in the gRPC trailers, unless the connection itself failed.
      onHeaders: (headers) => {
        const status = headers.get('grpc-status') ?? '0';
        if (status !== '0') this.onEnd(new Error(`Grove ended the stream: ${status} ${headers.get('grpc-message') ?? ''}`));
      },
      onMessage: (frame) => this.onFrame(frame),
      onEnd: () => this.onEnd(new Error('Grove ended the stream')),
      onLost: () => this.onEnd(new Error('Grove reset the stream')),
    });
    this.call.sendMessage(message(1, varintField(1, SESSION_TIMEOUT_MS)));
  }

  logIn(password: string): void {
    this.request(message(OPERATION_ADD_AUTH, message(1, text(1, 'password'), text(2, password))), true);
    this.flush();
  }

  create(path: string, data: Buffer): void {
    this.request(message(OPERATION_CREATE, text(1, path), bytesField(2, data)), true);
  }

  read(znode: number): void {
    this.request(this.reads[znode], false);
  }

  write(znode: number): void {
    this.request(this.writes[znode], true);
  }

  list(path: string): void {
    this.request(message(OPERATION_GET_CHILDREN, text(1, path)), false);
  }

  watch(path: string): void {
    this.request(message(OPERATION_EXISTS, text(1, path), varintField(2, 1)), false);
  }

  ping(): void {
    this.frame.byte(PING_TAG);
    this.frame.varint(0);
  }

  flush(): void {
    if (this.frame.byteLength === 0) return;
    if (this.acknowledged > this.acknowledgedSent) {
      this.acknowledgedSent = this.acknowledged;
      this.frame.byte(ACKNOWLEDGED_TAG);
      this.frame.varint(this.acknowledged);
    }
    this.call.sendMessage(this.frame.take());
  }

  close(): Promise<void> {
    return new Promise((resolve) => {
      this.closing = resolve;
      this.request(message(OPERATION_CLOSE), true);
      this.flush();
    });
  }

  drop(): void {
    this.closing = () => undefined;
    this.http2.destroy();
  }

  private request(operationBytes: Buffer | undefined, isWrite: boolean): void {
    if (operationBytes === undefined) throw new RangeError('no such znode');
    const id = ++this.id;
    const sequence = isWrite ? ++this.sequence : 0;
    const sequenceLength = isWrite ? 1 + varintLength(sequence) : 0;
    const { frame } = this;
    frame.byte(REQUEST_TAG);
    frame.varint(1 + varintLength(id) + sequenceLength + operationBytes.length);
    frame.byte(ID_TAG);
    frame.varint(id);
    if (isWrite) {
      frame.byte(SEQUENCE_TAG);
      frame.varint(sequence);
    }
    frame.bytes(operationBytes);
    this.pending.push(sequence);
  }

  private onFrame(frame: Buffer): void {
    let responses = 0;
    let failures = 0;
    let watchEvents = 0;
    const reader = new FrameReader(frame);
    // The cluster ID precedes the items in the first frame. Its tag and its length take one byte each.
    if (frame[0] === CLUSTER_ID_TAG) reader.at = 2 + (frame[1] ?? 0);
    while (reader.more) {
      if (reader.varint() !== ITEM_TAG) throw new Error('a server frame contains an unexpected field; expected only items');
      const itemEnd = reader.varint() + reader.at;
      const kind = reader.varint();
      reader.varint();
      if (kind === ITEM_RESPONSE) {
        const code = reader.responseCode(itemEnd);
        responses++;
        if (code !== 0 && code !== NODEEXISTS && code !== NONODE) failures++;
        this.acknowledge();
      } else if (kind === ITEM_STARTED) {
        this.onStarted();
      } else if (kind === ITEM_EVENT) {
        watchEvents++;
      } else if (kind === ITEM_ENDED && this.closing === null) {
        this.onEnd(new Error(`Grove ended the session: ${frame.toString('latin1', reader.at, itemEnd)}`));
      }
      reader.at = itemEnd;
    }
    if (watchEvents > 0) this.events.onWatchEvents?.(watchEvents);
    if (responses > 0 && this.closing === null) this.events.onResponses(responses, failures);
  }

  private acknowledge(): void {
    const sequence = this.pending[this.pendingHead++] ?? 0;
    if (sequence > 0) this.acknowledged = sequence;
    // Compact the queue once half of it is consumed.
    if (this.pendingHead > 1024 && this.pendingHead * 2 > this.pending.length) {
      this.pending = this.pending.slice(this.pendingHead);
      this.pendingHead = 0;
    }
  }

  onEnd(error: Error): void {
    if (this.isOver) return;
    this.isOver = true;
    if (this.closing === null) this.events.onLost(error);
    this.http2.destroy();
    this.closing?.();
  }
}

interface Requests {
  readonly reads: readonly Buffer[];
  readonly writes: readonly Buffer[];
}

/** Cache of encoded requests, shared by all sessions. */
const requests = new WeakMap<ZnodeSet, Requests>();

function requestsOf(znodes: ZnodeSet): Requests {
  const known = requests.get(znodes);
  if (known !== undefined) return known;
  const encoded = {
    reads: znodes.paths.map((path) => message(OPERATION_GET_DATA, text(1, path))),
    writes: znodes.paths.map((path) => message(OPERATION_SET_DATA, text(1, path), bytesField(2, znodes.data))),
  };
  requests.set(znodes, encoded);
  return encoded;
}

/** Decodes only the SessionResponse fields that the generator needs. */
class FrameReader {
  at = 0;

  constructor(private readonly frame: Buffer) {}

  get more(): boolean {
    return this.at < this.frame.length;
  }

  varint(): number {
    let value = 0;
    let scale = 1;
    for (;;) {
      const byte = this.frame[this.at++];
      if (byte === undefined) throw new RangeError('truncated varint in a server frame');
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) return value;
      scale *= 0x80;
    }
  }

  /**
   * Returns the status code of the `Answer` message at the current position. Assumes that the message's fields are encoded in order of
   * field number.
   */
  responseCode(end: number): number {
    while (this.at < end) {
      const field = this.varint();
      if (field === CODE_TAG) {
        // A negative enum is a ten-byte two's complement varint. Only the low 32 bits matter.
        const start = this.at;
        const value = this.varint();
        return this.at - start < 10 ? value : this.negativeInt32(start);
      }
      if (field % 8 !== VARINT) return 0;
      this.varint();
    }
    return 0;
  }

  private negativeInt32(start: number): number {
    let value = 0;
    for (let n = 0; n < 5; n++) value |= ((this.frame[start + n] ?? 0) & 0x7f) << (7 * n);
    return value;
  }
}

function varintField(field: number, value: number): Buffer {
  const out = new BytesWriter();
  out.varint(tag(field, VARINT));
  out.varint(value);
  return out.take();
}

function bytesField(field: number, bytes: Buffer): Buffer {
  const out = new BytesWriter();
  out.varint(tag(field, BYTES));
  out.varint(bytes.length);
  out.bytes(bytes);
  return out.take();
}

function text(field: number, value: string): Buffer {
  return bytesField(field, Buffer.from(value));
}

function message(field: number, ...fields: readonly Buffer[]): Buffer {
  return bytesField(field, Buffer.concat(fields));
}
