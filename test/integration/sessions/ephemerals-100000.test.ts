import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { promisify } from 'node:util';
import { connect, type GroveClient, type SessionWatchEvent } from '@grove/typescript';
import type { GroveCluster } from '../../cluster/grove-cluster';
import { repositoryRoot } from '../../cluster/repository';
import { UnaryClient } from '../../cluster/unary-client';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

const EPHEMERALS = 100_000;
const PARTS = 10_000;
/** Number of calls to issue per event loop iteration. */
const CALLS_PER_TICK = 500;
/** Maximum CPU time of one event loop iteration on a replica, unless the machine is slow (see `stallLimitMs`). */
const STALL_MS_MAX = 250;
const SESSION_TIMEOUT_MS = 6_000;
const PROBE_EVERY_MS = 20;

interface Stall {
  readonly at: number;
  readonly ms: number;
  readonly waitedMs: number;
}

/**
 * Returns the stall limit for this machine. The deletion is atomic, so its duration depends on the CPU. On a slow CPU, a replica may stall
 * for as long as a fixed workload takes, which does not depend on Grove. Like the replicas, three processes run at once, and the slowest
 * counts.
 */
async function stallLimitMs(): Promise<number> {
  const args = [join(__dirname, 'reference-work.cjs')];
  const results = await Promise.all([1, 2, 3].map(() => promisify(execFile)(process.execPath, args)));
  return Math.max(STALL_MS_MAX, ...results.map(({ stdout }) => Number(stdout)));
}

const stallFile = (dataDir: string): string => `${dataDir}.stalls`;

/** Returns each replica's longest event loop stall after `since`, in milliseconds, excluding time spent waiting for a CPU. */
function longestStalls(cluster: GroveCluster, since: number): number[] {
  return cluster.ids.map((id) => {
    const file = stallFile(cluster.dataDirectory(id));
    // Reading the file throws if it is missing. That fails the test, because a missing file means that stalls were not monitored.
    const lines = readFileSync(file, 'utf8').trim().split('\n');
    const stalls = lines.filter((line) => line !== '').map((line) => JSON.parse(line) as Stall);
    return Math.max(0, ...stalls.filter(({ at }) => at >= since).map(({ ms, waitedMs }) => ms - waitedMs));
  });
}

/** Periodically writes and reads as an unrelated client. The returned function stops the probe and returns the longest latency in ms. */
function probe(client: GroveClient, path: string): () => Promise<number> {
  let running = true;
  let longestMs = 0;
  const loop = (async () => {
    while (running) {
      const sentAt = performance.now();
      await client.setData(path, Buffer.alloc(8));
      longestMs = Math.max(longestMs, performance.now() - sentAt);
      await new Promise((resolve) => setTimeout(resolve, PROBE_EVERY_MS));
    }
  })();
  return async () => {
    running = false;
    await loop;
    return longestMs;
  };
}

/** Clients that a failed test leaves open would keep jest from exiting. */
const cleanups: (() => unknown)[] = [];
afterEach(() => Promise.allSettled(cleanups.splice(0).map((cleanup) => Promise.resolve(cleanup()))), 30_000);

describe(`${EPHEMERALS} ephemeral znodes in one session`, () => {
  test('S36 closing or expiring a session deletes all its ephemeral znodes in one log entry without a long stall; watchers get each event once, and no other session expires', async () => {
    // The speed of a shared machine drifts, so it is measured before and after the test.
    const limitBeforeMs = await stallLimitMs();
    const allStalls: number[] = [];
    await withCluster(
      {
        name: 'ephemerals',
        nodeArgs: ['--require', join(repositoryRoot, 'test', 'cluster', 'loop-stalls.cjs')],
        envOf: (dataDir) => ({ GROVE_TEST_STALLS: stallFile(dataDir) }),
      },
      async (cluster) => {
        const lost: string[] = [];
        const joined = async (ids: readonly number[]): Promise<GroveClient> => {
          const client = await connect({ endpoints: cluster.endpoints(ids), sessionTimeoutMs: SESSION_TIMEOUT_MS });
          cleanups.push(() => client.close(0));
          client.onState((state) => {
            if (state === 'EXPIRED') lost.push('a session that was heard expired');
          });
          return client;
        };
        const [watcher, bystander] = await Promise.all([joined([2]), joined([3])]);
        await bystander.create('/bystander', Buffer.alloc(0));
        await bystander.create('/e', Buffer.alloc(0));
        await watcher.sync();
        let received: SessionWatchEvent[] = [];
        await watcher.addWatch('/e', (event) => received.push(event), { recursive: true });
        const parentEvents: SessionWatchEvent[] = [];
        await bystander.addWatch('/e', (event) => parentEvents.push(event), { types: ['childrenChanged'] });

        /** Runs one phase of the test and reports its measurements. */
        const phase = async (name: string, type: SessionWatchEvent['type'], body: () => Promise<number>): Promise<void> => {
          received = [];
          parentEvents.length = 0;
          const since = Date.now();
          const stopProbe = probe(bystander, '/bystander');
          cleanups.push(stopProbe);
          const startedAt = performance.now();
          const count = await body();
          await until('the watcher receives all events', 60_000, () => received.length >= count);
          const tookMs = performance.now() - startedAt;
          const waitMs = await stopProbe();
          expect(received).toHaveLength(count);
          expect(new Set(received.map(({ path }) => path)).size).toBe(count);
          expect(received.every((event, n) => event.type === type && event.zxid >= (received[n - 1]?.zxid ?? 0))).toBe(true);
          if (type === 'deleted') expect(new Set(received.map(({ zxid }) => zxid)).size).toBe(1);
          await until('the parent’s watcher receives as many events', 10_000, () => parentEvents.length >= count);
          const stalls = longestStalls(cluster, since);
          console.log(
            `${name}: ${tookMs.toFixed(0)} ms until the last event; longest event loop stalls ${stalls.map((ms) => ms.toFixed(0)).join(', ')} ms; a bystander’s write waited ${waitMs.toFixed(0)} ms at most`,
          );
          allStalls.push(...stalls);
        };

        const owner = await joined([1]);
        await phase('created one by one', 'created', async () => {
          const creates: Promise<unknown>[] = [];
          for (let n = 0; n < EPHEMERALS; n += 1) {
            creates.push(owner.create(`/e/n${n}`, Buffer.alloc(0), { ephemeral: true }));
            // Yield to the event loop, because all clients share this process and one long iteration would delay their pings.
            if (n % CALLS_PER_TICK === 0) await setImmediate();
          }
          await Promise.all(creates);
          return EPHEMERALS;
        });
        await phase('closed', 'deleted', async () => {
          await owner.close();
          return EPHEMERALS;
        });

        const unary = new UnaryClient(cluster.endpoint(1));
        cleanups.push(() => unary.close());
        const session = await unary.openSession(SESSION_TIMEOUT_MS);
        const call = { session_id: session.session_id, session_secret: session.session_secret };
        // Send keep-alives, because on a busy machine one transaction may take longer than the session timeout.
        const alive = setInterval(() => void unary.keepAlive(session).catch(() => undefined), SESSION_TIMEOUT_MS / 3).unref();
        await phase('created in transactions', 'created', async () => {
          for (let first = 0; first < EPHEMERALS; first += PARTS) {
            const parts = Array.from({ length: PARTS }, (_, n) => ({ create: { path: `/e/n${first + n}`, kind: 'NODE_KIND_EPHEMERAL' } }));
            await unary.call('Multi', { parts, call });
          }
          return EPHEMERALS;
        });
        clearInterval(alive);
        await phase('expired', 'deleted', () => Promise.resolve(EPHEMERALS));
        expect(lost).toEqual([]);
        unary.close();
        await Promise.all([watcher.close(), bystander.close()]);
        await cluster.waitSameDigest();
        for (const { znodes } of await cluster.statuses()) expect(znodes).toBeLessThan(10);
      },
    );
    expect(Math.max(...allStalls)).toBeLessThan(Math.max(limitBeforeMs, await stallLimitMs()));
  }, 120_000);
});
