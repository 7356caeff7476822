import { PacketStream } from '@grove/zookeeper-wire';
import type { ZooKeeperConnection } from './connection';

/** While a client reads slowly, up to this much of its input is buffered unprocessed, so that its pings still renew its session. */
const READ_AHEAD_BYTES_MAX = 1024 * 1024;
/** The minimum size that a buffered chunk counts as, which covers its object. */
const CHUNK_BYTES_MIN = 256;
/** Input that is not processed yet renews the session at most this often. */
const RENEWAL_INTERVAL_MS = 250;
/** Unprocessed input up to this size is always accepted, even if all connections together have exceeded their memory limit. */
const ALLOWANCE_BYTES = 64 * 1024;

/** Buffers a connection's unprocessed input, limits its memory, and pauses the socket. */
export class ConnectionInput {
  readonly packets: PacketStream;
  /** The chunks that arrived while earlier packets were waiting, oldest first. */
  private readonly readAhead: Uint8Array[] = [];
  private readAheadBytes = 0;
  /** This connection's share of `host.held`. */
  private heldBytes = 0;
  private renewedAtMs = -Infinity;
  private isPaused = false;

  constructor(private readonly connection: ZooKeeperConnection) {
    this.packets = new PacketStream(connection.host.packetBytesMax);
  }

  onData(piece: Uint8Array): void {
    const { reader, isOver, statistics } = this.connection;
    // Ignore all input after an invalid packet length. A four-letter-word command looks like an invalid length, and further input must not
    // run the command again.
    if (isOver || this.packets.failed) return;
    statistics.all.bytesReceived += piece.length;
    if (reader.isBehind) {
      this.readAhead.push(piece);
      this.readAheadBytes += Math.max(CHUNK_BYTES_MIN, piece.length);
      this.countMemory();
      reader.updateFlowControl();
    } else {
      this.packets.push(piece);
      reader.read();
    }
    if (reader.isBehind || this.packets.heldBytes > 0) this.renewSession();
  }

  /** Advances `packets` to the next complete packet. Returns false if there is none. */
  nextPacket(): boolean {
    while (!this.packets.next()) {
      const piece = this.packets.failed ? undefined : this.readAhead.shift();
      if (piece === undefined) return false;
      this.readAheadBytes -= Math.max(CHUNK_BYTES_MIN, piece.length);
      this.packets.push(piece);
    }
    return true;
  }

  /** Counts the unprocessed input against the memory limit that all connections share, and disconnects if the limit is exceeded. */
  countMemory(): void {
    const { packets, connection } = this;
    const { host, reader, isOver } = connection;
    const bytes = isOver ? 0 : packets.heldBytes + this.readAheadBytes + (reader.capacity.holdsRequest ? packets.end - packets.start : 0);
    host.held.bytes += bytes - this.heldBytes;
    this.heldBytes = bytes;
    if (bytes > ALLOWANCE_BYTES && host.held.bytes > host.heldBytesMax) connection.disconnect();
  }

  /** Pauses the socket while packets wait to be processed, unless the client is slow to read and there is memory for reading ahead. */
  updatePause(isBehind: boolean): void {
    const { socket, host, output } = this.connection;
    const mayReadAhead = output.backlog.bytes > 0 && this.readAheadBytes < READ_AHEAD_BYTES_MAX && host.held.bytes < host.heldBytesMax / 2;
    const mustPause = isBehind && !mayReadAhead;
    if (mustPause === this.isPaused) return;
    this.isPaused = mustPause;
    if (mustPause) socket.pause();
    else socket.resume();
  }

  /** Releases the buffers of a connection that has ended. */
  discard(): void {
    this.packets.abort();
    this.readAhead.length = 0;
    this.countMemory();
  }

  /** Reports the client as alive, although its pings wait behind other input. */
  private renewSession(): void {
    const { host, phase, stream } = this.connection;
    const nowMs = host.nowMs();
    if (phase !== 'live' || nowMs - this.renewedAtMs < RENEWAL_INTERVAL_MS) return;
    this.renewedAtMs = nowMs;
    stream?.receive(new Uint8Array(0));
  }
}
