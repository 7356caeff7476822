import {
  BodyReader,
  MessageReader,
  ProtocolError,
  ReassemblyShare,
  type ByteCall,
  type CallEvents,
  type HeaderField,
  type Headers,
  type MessageEvents,
  type MessageFault,
  type ReassemblyBudget,
} from '@grove/http2';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { TLSSocket } from 'node:tls';
import { splitTarget } from './absolute-form';

export interface Http1CallOptions {
  readonly messageBytesMax: number;
  readonly preallocatedBytesMax: number;
  readonly unfinished?: ReassemblyBudget;
}

/** After a response has been completed, the connection is closed if the client reads none of the remaining data for this long. */
const UNREAD_MS_MAX = 30_000;
const PREFIX_BYTES = 5;

const noopEvents: CallEvents = { onMessage: () => undefined, onEnd: () => undefined, onLost: () => undefined };

/** Adapts an HTTP/1.1 request and response to the HTTP/2 call interface, so that the same handlers serve both protocols. */
export class Http1Call implements ByteCall, MessageEvents {
  private events = noopEvents;
  private reader: MessageReader | BodyReader;
  private body: BodyReader | null = null;
  private readonly unfinished: ReassemblyShare;
  private isFinished = false;
  private holds = 0;

  constructor(
    private readonly request: IncomingMessage,
    private readonly response: ServerResponse,
    { messageBytesMax, preallocatedBytesMax, unfinished }: Http1CallOptions,
  ) {
    this.unfinished = new ReassemblyShare(unfinished ?? null, () => this.hold());
    this.reader = new MessageReader(messageBytesMax, preallocatedBytesMax, this, this.unfinished);
  }

  /** Returns the request headers, including HTTP/2 pseudo-headers and `:version`, which is `1.0` or `1.1`. */
  headers(): Headers {
    const { method = '', url = '', httpVersion, headers, socket } = this.request;
    const { authority, path } = splitTarget(url);
    const fields = new Map([
      [':method', method],
      [':path', path],
      [':version', httpVersion],
      [':scheme', socket instanceof TLSSocket ? 'https' : 'http'],
      [':authority', authority ?? headers.host ?? ''],
    ]);
    for (const [name, value] of Object.entries(headers)) fields.set(name, Array.isArray(value) ? value.join(',') : (value ?? ''));
    return fields;
  }

  /** Starts delivering request events to `events`. */
  begin(events: CallEvents): void {
    this.events = events;
    this.request.on('data', (part: Buffer) => this.take(part));
    this.request.on('end', () => this.takeEnd());
    this.request.on('error', () => undefined);
    this.response.on('error', () => undefined);
    this.response.on('close', () => {
      this.request.socket.off('end', this.onInputClosed);
      this.reader.drop();
      if (this.isFinished) return;
      this.isFinished = true;
      this.events.onLost();
    });
  }

  takeBody(): void {
    this.body = new BodyReader(this.reader.bytesMax, this, this.unfinished);
    this.reader = this.body;
  }

  sendHeaders(fields: readonly HeaderField[]): void {
    if (this.isFinished || this.response.headersSent) return;
    const status = fields.find(({ name }) => name === ':status')?.value;
    const others = fields.filter(({ name }) => !name.startsWith(':')).map(({ name, value }) => [name, value]);
    this.response.writeHead(Number(status), Object.fromEntries(others) as Record<string, string>);
  }

  sendMessage(bytes: Uint8Array, written?: () => void): void {
    const prefix = Buffer.alloc(PREFIX_BYTES);
    prefix.writeUInt32BE(bytes.length, 1);
    this.sendBytes(Buffer.concat([prefix, bytes]), written);
  }

  sendBytes(bytes: Buffer, written?: () => void): void {
    if (!this.isFinished && !this.response.writableEnded) this.response.write(bytes, () => written?.());
  }

  end(trailers: readonly HeaderField[] = [], sent?: () => void): void {
    if (this.isFinished || this.response.writableEnded) return;
    this.sendHeaders(trailers);
    this.response.setTimeout(UNREAD_MS_MAX, () => this.request.socket.destroy());
    this.response.end(() => {
      if (this.isFinished) return;
      this.isFinished = true;
      sent?.();
    });
  }

  hold(): () => void {
    this.holds += 1;
    this.request.pause();
    let isHeld = true;
    return () => {
      if (!isHeld) return;
      isHeld = false;
      this.holds -= 1;
      if (this.holds === 0) this.request.resume();
    };
  }

  /** Has no effect after the headers were sent, because closing a connection without notice could lose the next response. */
  drainConnection(): void {
    this.response.shouldKeepAlive = false;
  }

  cancel(): void {
    this.isFinished = true;
    this.request.socket.destroy();
  }

  onMessage(message: Buffer, isCompressed: boolean): void {
    if (this.isFinished) return;
    if (!isCompressed) this.events.onMessage(message);
    else if (this.events.onCompressed !== undefined) this.events.onCompressed(message);
    else this.abort();
  }

  onFault(fault: MessageFault, bytes: number): void {
    if (this.isFinished) return;
    if (this.events.onFault !== undefined) this.events.onFault(fault, bytes);
    else this.abort();
  }

  private take(part: Buffer): void {
    try {
      this.reader.take(part);
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.abort();
    }
  }

  private takeEnd(): void {
    if (this.isFinished) return;
    if (this.reader.isWithinMessage) {
      this.reader.drop();
      this.onFault('cut off', 0);
    } else {
      this.body?.end();
      this.events.onEnd();
      if (this.request.socket.readableEnded) this.onInputClosed();
      else this.request.socket.once('end', this.onInputClosed);
    }
  }

  private readonly onInputClosed = (): void => {
    if (!this.isFinished) this.events.onInputClosed?.();
  };

  /** Destroys the connection. The resulting close event notifies the call's owner. */
  private abort(): void {
    this.request.socket.destroy();
  }
}
