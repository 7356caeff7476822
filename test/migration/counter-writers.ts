import assert from 'node:assert/strict';
import { connect as connectTcp } from 'node:net';
import { TestConnection } from '@grove/zookeeper-wire/testing/test-connection';
import { pause } from '../cluster/until';

const PATH = '/counter';
const OPEN = [{ rights: 31, scheme: 'world', id: 'anyone' }];
const WRITE_INTERVAL_MS = 10;
const RECONNECT_MS = 50;
const SILENCE_MS = 2_000;

export type System = 'ZooKeeper' | 'Grove';

interface Acknowledgement {
  readonly system: System;
  readonly sentMs: number;
  readonly receivedMs: number;
  readonly version: number;
  readonly zxid: number;
}

/**
 * Keeps writing one znode through every server of both systems. Each connection opens a new session that has seen no zxid, so nothing but
 * the migration keeps a system from accepting its writes.
 */
export class CounterWriters {
  private readonly acknowledgements: Acknowledgement[] = [];
  private readonly loops: Promise<void>[];
  private isStopped = false;

  constructor(endpoints: Readonly<Record<System, readonly string[]>>) {
    this.loops = (['ZooKeeper', 'Grove'] as const).flatMap((system) => endpoints[system].map((endpoint) => this.writeTo(system, endpoint)));
  }

  countOf(system: System, sentAfterMs = 0): number {
    return this.acknowledgements.filter((each) => each.system === system && each.sentMs > sentAfterMs).length;
  }

  /** Throws unless all acknowledged writes form one history. A lost write, or a write in a second copy, repeats a version. */
  check(): void {
    const ordered = this.acknowledgements.toSorted((one, other) => one.version - other.version);
    let latestSentMs = 0;
    for (const [at, write] of ordered.entries()) {
      const previous = ordered[at - 1];
      const text = `${JSON.stringify(write)} follows ${JSON.stringify(previous)}`;
      assert.ok(previous === undefined || previous.version < write.version, `a version was acknowledged twice: ${text}`);
      assert.ok(previous === undefined || previous.zxid < write.zxid, `the zxid did not grow: ${text}`);
      assert.ok(write.receivedMs >= latestSentMs, `a write was ordered after one that was sent later: ${text}`);
      latestSentMs = Math.max(latestSentMs, write.sentMs);
    }
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    await Promise.all(this.loops);
  }

  private async writeTo(system: System, endpoint: string): Promise<void> {
    while (!this.isStopped) {
      await this.writeInSession(system, endpoint).catch(() => undefined);
      await pause(RECONNECT_MS);
    }
  }

  private async writeInSession(system: System, endpoint: string): Promise<void> {
    const socket = connectTcp({ host: '127.0.0.1', port: Number(endpoint.split(':')[1]), timeout: SILENCE_MS });
    const client = new TestConnection((bytes) => socket.write(bytes));
    socket.on('data', (piece: Buffer) => client.take(piece));
    socket.on('timeout', () => socket.destroy());
    socket.on('error', () => undefined);
    const closed = new Promise<void>((resolve) => socket.on('close', resolve)).then(() => client.closed());
    const write = async (): Promise<void> => {
      await client.connect({ timeoutMs: 10_000 });
      await client.request({ type: 'create', path: PATH, data: Buffer.alloc(0), acl: OPEN, flags: 0 });
      while (!this.isStopped) {
        const sentMs = performance.now();
        const reply = await client.request({ type: 'setData', path: PATH, data: Buffer.from(system), version: -1 });
        if (reply?.result?.type !== 'setData') return;
        const { version, mzxid } = reply.result.stat;
        this.acknowledgements.push({ system, sentMs, receivedMs: performance.now(), version, zxid: mzxid });
        await pause(WRITE_INTERVAL_MS);
      }
    };
    await Promise.race([write(), closed]).finally(() => socket.destroy());
  }
}
