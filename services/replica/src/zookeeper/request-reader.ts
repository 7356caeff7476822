import { ByteWriter, ErrorCode, SessionRequestBuilder } from '@grove/wire';
import { OpCode, REPLY_HEADER_BYTES, STAT_BYTES } from '@grove/zookeeper-wire';
import { inActiveScope } from '../connections/fault-scope';
import { CapacityWait } from './capacity-wait';
import type { ZooKeeperConnection } from './connection';
import { ReplySource } from './pending-replies';
import { RequestAdmission } from './request-admission';
import { countLocalRequest } from './request-counting';
import { RequestTranslation } from './request-translation';

/** Limit on the number of outstanding requests (like ZooKeeper's globalOutstandingLimit). Above the limit, the socket is not read. */
export const OUTSTANDING_MAX = 1_000;
/** Limit on the size of outstanding requests. One request is always admitted, whatever its size. */
const OUTSTANDING_BYTES_MAX = 4 * 1024 * 1024;
/**
 * Limit on the total size of unsent responses. Above the limit, no request is processed. The engine's own limits are not enough, because
 * they do not cover the responses that this front end generates itself.
 */
const UNREAD_BYTES_MAX = 1024 * 1024;
/** Estimated number of bytes by which a request grows when it is translated. Used for the initial buffer size. */
const REQUEST_GROWTH_BYTES = 32;
/** Size of a getData response, excluding the data. */
const GET_DATA_OVERHEAD_BYTES = REPLY_HEADER_BYTES + 4 + STAT_BYTES;

/** Passes a connection's requests to the engine, one frame per input chunk, as fast as flow control allows. */
export class RequestReader {
  readonly admission: RequestAdmission;
  readonly capacity: CapacityWait;
  /** True if flow control has stopped the processing of packets. */
  isBehind = false;
  /** True while an input chunk is being processed. Responses are flushed at the end. */
  isReading = false;
  /** True if no further request may be processed, because the replica is shutting down. */
  isDraining = false;
  /** True if `resume` is scheduled for a later event loop iteration. */
  private willResume = false;
  private readonly requests: RequestTranslation;

  constructor(private readonly connection: ZooKeeperConnection) {
    const { host, pending, caller } = connection;
    this.requests = new RequestTranslation(host.knowsClientBuffer ? host.responseBytesMax - GET_DATA_OVERHEAD_BYTES : undefined);
    this.admission = new RequestAdmission(this.requests, pending, caller, host);
    this.capacity = new CapacityWait(connection);
  }

  /** Processes packets until the input is exhausted or a flow control limit is reached. */
  read(): void {
    const { connection } = this;
    const { input } = connection;
    this.isReading = true;
    this.isBehind = false;
    if (connection.phase === 'new' && input.packets.next()) connection.handshake.onConnectRequest(input.packets);
    if (connection.acceptsRequests) this.readRequests();
    this.isReading = false;
    if (input.packets.failed) return this.onInvalidLength(input.packets.refusedLength);
    input.countMemory();
    connection.output.flush();
    this.updateFlowControl();
  }

  readonly resume = inActiveScope((): void => {
    this.willResume = false;
    if (this.connection.acceptsRequests) this.read();
  });

  /** Resumes processing once the outstanding requests have fallen to half of their limits, and ends a drain that is complete. */
  updateFlowControl(): void {
    const { connection } = this;
    const { pending, host, input, output } = connection;
    if (connection.isOver) return;
    if (this.isDraining && pending.length === 0 && !output.isUrgent) return connection.disconnectDeferred();
    const isBelowHalf = pending.length <= host.outstandingMax / 2 && pending.bytes <= OUTSTANDING_BYTES_MAX / 2;
    if (this.isBehind && isBelowHalf && !this.mustWait && !this.capacity.isWaiting && !this.willResume) {
      // The engine may be on the call stack, in the middle of processing a frame.
      this.willResume = true;
      setImmediate(this.resume);
    }
    input.updatePause(this.isBehind);
  }

  private get mustWait(): boolean {
    const { pending, host, output } = this.connection;
    const isFull = pending.length >= host.outstandingMax || pending.bytes >= OUTSTANDING_BYTES_MAX;
    return isFull || output.unsentBytes >= UNREAD_BYTES_MAX || this.admission.change !== null || this.isDraining;
  }

  private readRequests(): void {
    const { connection, requests, capacity, admission } = this;
    const { input, pending } = connection;
    const { packets } = input;
    let writer: ByteWriter | null = null;
    let pings = 0;
    let count = 0;
    let isMalformed = false;
    const nowMs = connection.host.nowMs();
    let mustWait = this.mustWait;
    while (!mustWait && (capacity.holdsRequest || input.nextPacket())) {
      const size = packets.end - packets.start;
      isMalformed = !requests.begin(packets.buffer, packets.start, packets.end);
      mustWait = !isMalformed && !connection.isReadOnly && admission.lacksCapacity;
      if (mustWait) {
        capacity.wait(nowMs);
        break;
      }
      if (capacity.holdsRequest) capacity.end();
      count += 1;
      if (isMalformed) break;
      if (requests.view.type === OpCode.ping) {
        pings += 1;
        continue;
      }
      writer ??= new ByteWriter(packets.leftBytes + size + REQUEST_GROWTH_BYTES * (1 + Math.floor(packets.leftBytes / 64)));
      isMalformed = !admission.admit(writer, size, nowMs, connection.isReadOnly, !connection.isReadOnly || connection.sessionId !== 0);
      if (isMalformed) break;
      if (pending.headSource() >= ReplySource.here) connection.replies.writeLocalReplies();
      if (connection.isOver) return;
      mustWait = this.mustWait;
    }
    this.isBehind = mustWait;
    connection.statistics.received(count, nowMs);
    // Combine the client's pings into a single ping to the engine.
    if (pings > 0 && writer === null) connection.stream?.receive(pingFrame(pings));
    else if (pings > 0) writer?.append(pingFrame(pings));
    if (writer !== null && writer.byteLength > 0) connection.stream?.receive(writer.view());
    // Disconnect after a malformed request. As in ZooKeeper, the requests before it are still executed, and any of their responses that are
    // ready are sent.
    if (!isMalformed) return;
    countLocalRequest(0, ErrorCode.MARSHALLINGERROR);
    connection.disconnect();
  }

  /** Ends the connection, because the stream cannot be parsed any further. */
  private onInvalidLength(length: number): void {
    const { connection } = this;
    if (connection.phase === 'new') return connection.handshake.onOtherProtocol(length);
    if (length > 0 && !connection.isOver) {
      connection.host.reportOversized?.(length, connection.socket.remoteAddress ?? '');
      countLocalRequest(0, ErrorCode.DATATOOLARGE);
    }
    connection.disconnect();
  }
}

/** Returns a ping for the engine. Its ID is the number of ping replies that the client expects. */
export function pingFrame(replies: number): Uint8Array {
  const ping = new SessionRequestBuilder();
  ping.ping(replies);
  return ping.take();
}
