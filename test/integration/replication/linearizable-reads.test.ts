import { GroveError, connect, type GroveClient } from '@grove/typescript';
import { FaultProxy } from '../../cluster/fault-proxy';
import type { GroveCluster } from '../../cluster/grove-cluster';
import { CallError, UnaryClient } from '../../cluster/unary-client';
import { pause, until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

const ROUNDS = 4;
const READS_BEFORE = 20;
const READS_AFTER = 50;
const SESSION_TIMEOUT_MS = 20_000;
const CALL_MS = 20_000;

/** The value that a read returned, or the name of its error. */
type ReadResult = number | string;

describe('reads while the leader is suspended (SIGSTOP) and resumed', () => {
  test('S43 a linearizable read sees every previously acknowledged write, and local reads are monotonic within a session', async () => {
    await withCluster({ name: 'linearizable-reads' }, async (cluster) => {
      const writer = await connect({ endpoints: cluster.endpoints(), sessionTimeoutMs: SESSION_TIMEOUT_MS });
      await writer.create('/value', bytesOf(0));
      const local = await LocalReader.start(cluster);
      let value = 0;
      for (let round = 0; round < ROUNDS; round++) {
        const leader = await cluster.leader();
        // These clients use only the current leader, and connect before it is suspended.
        const old = new UnaryClient(cluster.endpoint(leader));
        const session = await connect({ endpoints: [cluster.endpoint(leader)], sessionTimeoutMs: SESSION_TIMEOUT_MS });
        await old.sync();
        await writer.setData('/value', bytesOf(++value));
        const beforeStop = value;

        cluster.pause(leader);
        local.move();
        // The suspended leader receives these reads when it resumes, while it still considers itself the leader.
        const early = Array.from({ length: READS_BEFORE }, () => [readUnary(old), readInSession(session)]).flat();
        // The other replicas elect a new leader, which acknowledges writes that the old leader has not seen.
        await writer.setData('/value', bytesOf(++value));
        await writer.setData('/value', bytesOf(++value));
        const floor = value;
        const late = Array.from({ length: READS_BEFORE }, () => [readUnary(old), readInSession(session)]).flat();
        // Let the reads reach the old leader's socket buffer before it resumes.
        await pause(50);
        cluster.resume(leader);
        for (let n = 0; n < READS_AFTER; n++) late.push(readUnary(old), readInSession(session));

        for (const seen of await Promise.all(early)) expectNotBefore(seen, beforeStop);
        const results = await Promise.all(late);
        for (const seen of results) expectNotBefore(seen, floor);
        expect(results.filter((seen) => typeof seen === 'number').length).toBeGreaterThan(READS_AFTER);
        await until('the resumed leader is a follower', 10_000, async () => (await cluster.status(leader)).role === 'follower');
        await cluster.waitReady();
        await session.close();
        old.close();
      }
      await until('local reads continue on another replica', 20_000, () => Promise.resolve(local.replicas.size > 1));
      await local.stop();
      expect(local.backwards).toEqual([]);
      expect(local.reads).toBeGreaterThan(ROUNDS * READS_AFTER);
      await writer.close();
      await cluster.waitSameDigest();
    });
  }, 120_000);
});

/** Asserts that a read did not return a value older than `floor`. A read that failed with an error is acceptable. */
function expectNotBefore(seen: ReadResult, floor: number): void {
  if (typeof seen === 'number') expect(seen).toBeGreaterThanOrEqual(floor);
  else expect(['OPERATIONTIMEOUT', 'CONNECTIONLOSS', 'NOTREADONLY', 'UNAVAILABLE']).toContain(seen);
}

async function readUnary(client: UnaryClient): Promise<ReadResult> {
  try {
    const call = { consistency: 'CONSISTENCY_LINEARIZABLE' } as const;
    return Number((await client.call<{ data: Buffer }>('GetData', { path: '/value', call }, CALL_MS)).data.toString());
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
    return error.reason === '' ? 'UNAVAILABLE' : error.reason;
  }
}

async function readInSession(client: GroveClient): Promise<ReadResult> {
  try {
    return numberOf((await client.getData('/value', { consistency: 'linearizable' })).data);
  } catch (error) {
    if (!(error instanceof GroveError)) throw error;
    return error.name;
  }
}

/** A session that continuously makes local reads while it is moved between replicas. */
class LocalReader {
  reads = 0;
  readonly backwards: string[] = [];
  readonly replicas = new Set<string>();
  private stopped = false;
  private last = { value: 0, zxid: 0 };
  private readonly loop: Promise<void>;

  private constructor(
    private readonly client: GroveClient,
    private readonly relays: readonly FaultProxy[],
    private readonly closed: AbortSignal,
  ) {
    this.loop = this.run();
    // `stop` awaits this promise later. The empty handler prevents an unhandled rejection in the meantime.
    this.loop.catch(() => undefined);
  }

  static async start(cluster: GroveCluster): Promise<LocalReader> {
    const relays = await Promise.all(cluster.endpoints().map((endpoint) => FaultProxy.start(endpoint)));
    // Clean up even if the test fails.
    cluster.closed.addEventListener('abort', () => {
      for (const relay of relays) void relay.close();
    });
    const client = await connect({ endpoints: relays.map(({ endpoint }) => endpoint), sessionTimeoutMs: SESSION_TIMEOUT_MS });
    await client.sync();
    return new LocalReader(client, relays, cluster.closed);
  }

  /** Disconnects the session from its current replica, and prevents it from reconnecting to that replica until `move` is called again. */
  move(): void {
    const { endpoint } = this.client;
    for (const relay of this.relays) relay.refuse(relay.endpoint === endpoint);
  }

  async stop(): Promise<void> {
    this.stopped = true;
    await this.loop;
    await this.client.close();
    await Promise.all(this.relays.map((relay) => relay.close()));
  }

  private async run(): Promise<void> {
    while (!this.stopped && !this.closed.aborted) {
      // Concurrent reads must complete in call order.
      const batch = Array.from({ length: 8 }, async () => {
        const { data, zxid } = await this.client.getData('/value');
        const seen = { value: numberOf(data), zxid };
        if (seen.value < this.last.value || seen.zxid < this.last.zxid) {
          this.backwards.push(`${JSON.stringify(seen)} after ${JSON.stringify(this.last)} at ${this.client.endpoint ?? '-'}`);
        }
        this.last = seen;
        this.reads++;
      });
      await Promise.all(batch);
      this.replicas.add(this.client.endpoint ?? '');
      await pause(2);
    }
  }
}

function bytesOf(value: number): Uint8Array {
  return Buffer.from(String(value));
}

function numberOf(data: Uint8Array): number {
  return Number(Buffer.from(data).toString());
}
