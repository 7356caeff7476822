import { EventEmitter } from 'node:events';
import { readFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import { TestClient, create } from '@grove/engine/testing/test-client';
import { TestCluster } from '@grove/engine/testing/test-cluster';
import { ZooKeeperConnection } from '@grove/replica/internal/zookeeper/connection';
import { ShownSessionIds } from '@grove/replica/internal/zookeeper/shown-session-ids';
import { ConnectionStatistics, ServerStatistics } from '@grove/replica/internal/zookeeper/statistics';
import {
  AddWatchMode,
  JuteReader,
  JuteWriter,
  OpCode,
  PacketStream,
  Xid,
  readConnectRequest,
  readConnectResponse,
  readReplyHeader,
  readRequest,
  readResult,
  writeConnectRequest,
  writeRequest,
} from '@grove/zookeeper-wire';
import { repositoryRoot } from '../cluster/repository';
import { expectThat, type Target } from './target';

const PACKET_BYTES_MAX = 64 * 1024;
const REPLY_HEADER_BYTES = 16;
const PASSWORD_BYTES = 16;

/** Returns packets captured from real ZooKeeper clients, without length prefixes. */
function captured(): readonly Uint8Array[] {
  const file = join(repositoryRoot, 'packages', 'zookeeper-wire', 'capture', 'packets-3.9.5.json');
  const { captures } = JSON.parse(readFileSync(file, 'utf8')) as {
    readonly captures: readonly { readonly packets: readonly { readonly from: string; readonly hex: string }[] }[];
  };
  return captures.flatMap(({ packets }) =>
    packets.filter(({ from }) => from === 'client').map(({ hex }) => new Uint8Array(Buffer.from(hex, 'hex'))),
  );
}

function packet(content: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(4 + content.length);
  new DataView(bytes.buffer).setInt32(0, content.length);
  bytes.set(content, 4);
  return bytes;
}

function connectPacket(): Uint8Array {
  const writer = new JuteWriter();
  const password = new Uint8Array(PASSWORD_BYTES);
  writeConnectRequest(writer, { protocolVersion: 0, lastZxidSeen: 0, timeoutMs: 10_000, sessionId: 0n, password, readOnly: false });
  return writer.take();
}

/** Returns a packet that writes to the root znode, which the test client watches. */
function changePacket(): Uint8Array {
  const writer = new JuteWriter();
  writeRequest(writer, 2, { type: 'setData', path: '/', data: new Uint8Array(1), version: -1 });
  return writer.take();
}

/**
 * A fake socket that checks the server's output: packets are complete, replies follow request order, and an event precedes any reply that
 * reflects its change.
 */
class FakeSocket extends EventEmitter {
  isOver = false;
  packets = 0;
  /** Simulates a client that has stopped reading. */
  isUnread = false;
  private readonly order = new ReplyOrder();
  private readonly replies = new PacketStream(16 * 1024 * 1024);
  private readonly arrived: Uint8Array[] = [];
  private unread: (() => void)[] = [];
  private isPaused = false;

  /** Delivers bytes from the client. */
  feed(bytes: Uint8Array): void {
    this.order.submit(bytes);
    this.arrived.push(Uint8Array.from(bytes));
    this.deliver();
  }

  private deliver(): void {
    while (!this.isPaused && !this.isOver) {
      const piece = this.arrived.shift();
      if (piece === undefined) return;
      this.emit('data', piece);
    }
  }

  /** Resumes reading and completes the pending writes. */
  readOn(): void {
    this.isUnread = false;
    const { unread } = this;
    this.unread = [];
    for (const written of unread) written();
  }

  get isAnswered(): boolean {
    return this.order.isAnswered;
  }

  write(bytes: Uint8Array, written: () => void): boolean {
    this.replies.push(bytes);
    while (this.replies.next()) {
      const { buffer, start, end } = this.replies;
      expectThat(end - start >= REPLY_HEADER_BYTES, 'a reply without a header');
      this.packets += 1;
      if (this.packets > 1) this.order.answer(readReplyHeader(new JuteReader(buffer, start, end)), end - start === REPLY_HEADER_BYTES);
    }
    expectThat(!this.replies.failed && this.replies.heldBytes === 0, 'the server wrote an incomplete or invalid packet');
    if (this.isUnread) this.unread.push(written);
    else written();
    return true;
  }

  end(): void {
    this.destroy();
  }

  destroy(): void {
    if (this.isOver) return;
    this.isOver = true;
    this.emit('close');
  }

  pause(): void {
    this.isPaused = true;
  }

  resume(): void {
    this.isPaused = false;
    this.deliver();
  }
}

/** Tracks one client's outstanding requests and the highest zxid in its replies. */
class ReplyOrder {
  private readonly requests = new PacketStream(PACKET_BYTES_MAX);
  private readonly pendingRequests: { readonly xid: number; readonly type: number }[] = [];
  private isConnected = false;
  private pings = 0;
  private shownZxid = 0;
  /**
   * Whether the order of replies is still checked. It becomes false after a malformed request, or after a request uses an xid reserved for
   * events or pings, which makes replies ambiguous.
   */
  private isChecked = true;

  submit(bytes: Uint8Array): void {
    this.requests.push(bytes);
    while (this.requests.next()) {
      const { buffer, start, end } = this.requests;
      if (!this.isConnected) {
        this.isConnected = true;
        continue;
      }
      const reader = new JuteReader(buffer, start, end);
      const request = { xid: reader.int32(), type: reader.int32() };
      // A malformed packet closes the connection, so later requests get no reply.
      if (reader.failed) this.isChecked = false;
      if (request.type === OpCode.ping) this.pings += 1;
      else this.pendingRequests.push(request);
      if (request.type !== OpCode.ping && (request.xid === Xid.ping || request.xid === Xid.notification)) this.isChecked = false;
    }
  }

  get isAnswered(): boolean {
    return !this.isChecked || this.requests.failed || this.pendingRequests.length + this.pings === 0;
  }

  answer({ xid, zxid }: { readonly xid: number; readonly zxid: number }, isBare: boolean): void {
    if (!this.isChecked) return;
    const [next] = this.pendingRequests;
    if (xid === Xid.notification) {
      // Events replayed by setWatches can have older zxids.
      const isMissed = next?.type === OpCode.setWatches || next?.type === OpCode.setWatches2;
      expectThat(isMissed || zxid > this.shownZxid, `an event with zxid ${zxid} arrived after a reply with zxid ${this.shownZxid}`);
      return;
    }
    this.shownZxid = Math.max(this.shownZxid, zxid);
    if (xid === Xid.ping) {
      this.pings -= 1;
      expectThat(isBare && this.pings >= 0, 'received a reply to a ping that was not sent');
      return;
    }
    expectThat(xid === next?.xid, `received a reply to ${xid}, expected ${next?.xid}`);
    this.pendingRequests.shift();
  }
}

/** Runs `run` with `setImmediate` scheduled on the cluster's virtual clock. */
function withVirtualImmediates(cluster: TestCluster, run: () => void): void {
  const real = globalThis.setImmediate;
  globalThis.setImmediate = ((fire: () => void) => cluster.clock.after(0, fire)) as unknown as typeof setImmediate;
  try {
    run();
  } finally {
    globalThis.setImmediate = real;
  }
}

/**
 * Fuzzes the ZooKeeper protocol listener, backed by a complete engine on virtual time. Inputs are sent both on an established session and
 * as the first bytes of a connection. Replies must be valid packets, and a valid request must succeed afterwards.
 */
export const zooKeeperTarget: Target = {
  name: 'zookeeper',
  inputs: 80,
  bases: () => [...captured(), connectPacket()],
  open: (random) => {
    const cluster = new TestCluster(1, { maxDataBytes: 4096 }, 1 + random.below(1000));
    cluster.start();
    cluster.untilReady();
    const { engine } = cluster.replica(1);
    if (engine === null) throw new Error('the engine is not running');
    const all = new ServerStatistics();
    const open = (): FakeSocket => {
      const wire = new FakeSocket();
      new ZooKeeperConnection(
        wire as unknown as Socket,
        { identities: ['ip:127.0.0.1'] },
        {
          engine,
          isRehearsal: false,
          sessionIds: new ShownSessionIds(engine),
          kerberos: null,
          packetBytesMax: PACKET_BYTES_MAX,
          outstandingMax: 4,
          startMs: 1_000,
          unwritten: { bytes: 0 },
          held: { bytes: 0 },
          heldBytesMax: 1024 * 1024,
          nowMs: () => cluster.clock.nowMs,
          configText: () => new Uint8Array(1),
          reconfigDistance: () => 0,
          responseBytesMax: 1024 * 1024 - 1,
          knowsClientBuffer: true,
          enforcesQuota: false,
          runFourLetterWord: () => null,
          closed: () => undefined,
        },
        new ConnectionStatistics(all, 0),
      );
      return wire;
    };
    const joined = (): FakeSocket => {
      const wire = open();
      wire.feed(connectPacket());
      for (let ms = 0; wire.packets === 0 && ms < 1_000; ms += 1) cluster.clock.run(1);
      expectThat(wire.packets === 1, 'no session was opened');
      // Watch every change, including this client's own.
      const watch = new JuteWriter();
      writeRequest(watch, 1, { type: 'addWatch', path: '/', mode: AddWatchMode.persistentRecursive });
      wire.feed(watch.take());
      return wire;
    };
    let wire = joined();
    return {
      take: (input) =>
        withVirtualImmediates(cluster, () => {
          readRequest(new JuteReader(input));
          readConnectRequest(new JuteReader(input));
          readConnectResponse(new JuteReader(input));
          for (let type = 0; type < 110; type += 1) readResult(new JuteReader(input), type);
          // Send the input on a new connection, either as the first packet or after a connect packet. In the second case, one chunk
          // contains the connect packet and one or more copies of the input.
          const first = open();
          const behind = Buffer.concat([connectPacket(), ...Array.from({ length: 1 + random.below(6) }, () => packet(input))]);
          first.feed([input, packet(input), behind][random.below(3)] ?? behind);
          if (wire.isOver) wire = joined();
          wire.isUnread = random.below(4) === 0;
          // Sometimes also write to a watched znode. The watch event must arrive before the reply to the write.
          if (random.below(2) === 0) wire.feed(changePacket());
          // Send the input with or without a length prefix, split into two chunks.
          const bytes = random.below(8) === 0 ? input : packet(input);
          const middle = random.below(bytes.length + 1);
          for (const piece of [bytes.subarray(0, middle), bytes.subarray(middle)]) if (!wire.isOver) wire.feed(piece);
          cluster.clock.run(3);
          first.destroy();
          wire.readOn();
          cluster.clock.run(3);
          expectThat(wire.isOver || wire.isAnswered, 'a request received no reply');
          cluster.assertHealthy();
        }),
      finish: () =>
        withVirtualImmediates(cluster, () => {
          wire.destroy();
          cluster.clock.run(30_000);
          cluster.assertHealthy();
          joined().destroy();
          const client = new TestClient(cluster).open(1);
          expectThat(client.do(create('/behaves-well')).code === 0, 'a valid request failed after fuzzing');
        }),
    };
  },
};
