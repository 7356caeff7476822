import { readConnectResponse, writeConnectRequest, type ConnectRequest, type ConnectResponse } from '../connect';
import { JuteReader } from '../jute-reader';
import { JuteWriter } from '../jute-writer';
import { OpCode, Xid } from '../op-code';
import { PacketStream } from '../packet-stream';
import { readEvent, readReplyHeader, readResult, type ReplyHeader, type ZooKeeperResult } from '../reply';
import { writeRequest, type ZooKeeperRequest } from '../request';

export interface Reply extends ReplyHeader {
  /** The result of the request, or null if the request failed. */
  readonly result: ZooKeeperResult | null;
}

/** An event observed by the client. */
export type ClientEvent =
  | { readonly kind: 'connected'; readonly response: ConnectResponse }
  | { readonly kind: 'reply'; readonly reply: Reply }
  | { readonly kind: 'event'; readonly type: number; readonly path: string; readonly zxid: number }
  | { readonly kind: 'closed' };

const PACKET_BYTES_MAX = 16 * 1024 * 1024;
const CONNECT: ConnectRequest = {
  protocolVersion: 0,
  lastZxidSeen: 0,
  timeoutMs: 10_000,
  sessionId: 0n,
  password: new Uint8Array(16),
  readOnly: false,
};

/**
 * A ZooKeeper protocol client for tests that works over any transport. It sends requests and records everything that it receives, in order.
 */
export class TestConnection {
  readonly received: ClientEvent[] = [];
  private readonly packets = new PacketStream(PACKET_BYTES_MAX);
  private readonly types = new Map<number, number>();
  private readonly waiting = new Map<number, ((reply: Reply | null) => void)[]>();
  private readonly waiters: { readonly is: (received: ClientEvent) => boolean; readonly found: (received: ClientEvent) => void }[] = [];
  private nextXid = 1;
  private isConnected = false;

  constructor(private readonly send: (bytes: Uint8Array) => void) {}

  connect(request: Partial<ConnectRequest> = {}): Promise<ConnectResponse> {
    const writer = new JuteWriter();
    writeConnectRequest(writer, { ...CONNECT, ...request });
    this.send(writer.take());
    return this.until((received) => received.kind === 'connected').then((received) => {
      if (received.kind !== 'connected') throw new Error('the connection closed before the handshake completed');
      return received.response;
    });
  }

  /** Resolves to null if the connection closes before the reply arrives. */
  request(request: ZooKeeperRequest): Promise<Reply | null> {
    return this.requests([request])[0] ?? Promise.resolve(null);
  }

  /** Sends all the requests in a single write to the transport. */
  requests(requests: readonly ZooKeeperRequest[]): Promise<Reply | null>[] {
    const writer = new JuteWriter();
    const replies = requests.map((request) => {
      const xid = this.xidOf(request);
      this.types.set(xid, OpCode[request.type]);
      writeRequest(writer, xid, request);
      return new Promise<Reply | null>((resolve) => {
        this.waiting.set(xid, [...(this.waiting.get(xid) ?? []), resolve]);
      });
    });
    this.send(writer.take());
    return replies;
  }

  /**
   * Resolves to the first event, past or future, that satisfies the predicate `is`. Resolves to the `closed` event if the connection closes
   * first.
   */
  until(is: (received: ClientEvent) => boolean): Promise<ClientEvent> {
    const known = this.received.find((received) => is(received) || received.kind === 'closed');
    if (known !== undefined) return Promise.resolve(known);
    return new Promise((found) => this.waiters.push({ is, found }));
  }

  private xidOf(request: ZooKeeperRequest): number {
    if (request.type === 'ping') return Xid.ping;
    if (request.type === 'auth') return Xid.auth;
    if (request.type === 'setWatches' || request.type === 'setWatches2') return Xid.setWatches;
    return this.nextXid++;
  }

  /** Processes received bytes. */
  take(piece: Uint8Array): void {
    this.packets.push(piece);
    while (this.packets.next()) {
      const { buffer, start, end } = this.packets;
      this.packet(new JuteReader(buffer.slice(start, end)));
    }
  }

  closed(): void {
    this.record({ kind: 'closed' });
    for (const resolves of this.waiting.values()) for (const resolve of resolves) resolve(null);
    this.waiting.clear();
  }

  private packet(reader: JuteReader): void {
    if (!this.isConnected) {
      const response = readConnectResponse(reader);
      if (response === null) throw new Error('the first packet is not a connect response');
      this.isConnected = true;
      this.record({ kind: 'connected', response });
      return;
    }
    const header = readReplyHeader(reader);
    if (header.xid === Xid.notification) {
      this.record({ kind: 'event', ...readEvent(reader), zxid: header.zxid });
      return;
    }
    const result = header.error === 0 ? readResult(reader, this.types.get(header.xid) ?? 0) : null;
    if (header.error === 0 && result === null) throw new Error(`the reply to request ${header.xid} is malformed`);
    const reply = { ...header, result };
    this.record({ kind: 'reply', reply });
    this.waiting.get(header.xid)?.shift()?.(reply);
  }

  private record(received: ClientEvent): void {
    this.received.push(received);
    for (const [at, { is, found }] of [...this.waiters.entries()].reverse()) {
      if (!is(received) && received.kind !== 'closed') continue;
      this.waiters.splice(at, 1);
      found(received);
    }
  }
}
