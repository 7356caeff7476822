import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connectRecipes, type Recipes } from '@grove/typescript/recipes';
import { RUN_SOURCES } from '../../cluster/repository';
import type { GroveCluster } from '../../cluster/grove-cluster';
import { ServerProcess } from '../../cluster/server-process';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';
import { overlaps, tokensOutOfOrder, type HoldRecord, type RecipeRecord, type WrittenRecord } from './recipes-records';

/** For a longer manual run: `RECIPE_ROUNDS=50 npm run test:long -- test/integration/recipes/recipes-faults`. */
const ROUNDS = Number(process.env['RECIPE_ROUNDS'] ?? 4);
const SESSION_MS = 1_000;
/**
 * How long a fault suspends a process. This is long enough for any session to expire, even if its replica dies and the leader
 * changes.
 */
const STOPPED_MS = 3 * SESSION_MS;
const NAMES = ['a', 'b', 'c'];
const KEYS = ['x', 'y', 'z'];

const nowMs = (): number => Number(process.hrtime.bigint() / 1_000n) / 1_000;

const workerFile = join(__dirname, 'recipes-worker.ts');

/** Each function injects one fault and then repairs it. */
const faults: Readonly<Record<string, (cluster: GroveCluster, workers: readonly ServerProcess[], round: number) => Promise<void>>> = {
  'the leader is killed': async (cluster) => {
    const leader = await cluster.leader();
    await cluster.kill(leader);
    await sleep(500);
    cluster.startReplica(leader);
  },
  'a worker is suspended and resumed': async (_, workers, round) => {
    const worker = workers[Math.floor(round / 4) % workers.length];
    worker?.signal('SIGSTOP');
    await sleep(STOPPED_MS);
    worker?.signal('SIGCONT');
  },
  'a replica is suspended and resumed': async (cluster, _, round) => {
    const id = (Math.floor(round / 4) % 3) + 1;
    cluster.pause(id);
    await sleep(STOPPED_MS);
    cluster.resume(id);
  },
  'a worker is suspended while a replica is killed': async (cluster, workers, round) => {
    const worker = workers[(Math.floor(round / 4) + 1) % workers.length];
    worker?.signal('SIGSTOP');
    const follower = await cluster.follower();
    await cluster.kill(follower);
    await sleep(STOPPED_MS);
    cluster.startReplica(follower);
    worker?.signal('SIGCONT');
  },
};

test(
  `every recipe keeps its guarantees over ${ROUNDS} rounds of crashes and pauses`,
  async () => {
    await withCluster({ name: 'recipes', flags: { 'session-timeout-min-ms': 200 } }, async (cluster) => {
      const endpoints = cluster.endpoints();
      const grove = await connectRecipes({ endpoints });
      for (const key of KEYS) await grove.client.create(`/f/config/${key}`, '0', { parents: true });
      const logs = NAMES.map((name) => join(cluster.directory, `worker-${name}.log`));
      const workers = NAMES.map(
        (name, at) =>
          new ServerProcess({
            name: `worker ${name}`,
            file: process.execPath,
            args: [...RUN_SOURCES, workerFile, endpoints.join(','), name, String(SESSION_MS)],
            logFile: logs[at] ?? '',
          }),
      );
      const written = (): WrittenRecord[] => logs.flatMap((file) => (existsSync(file) ? recordsOf(readFileSync(file, 'utf8')) : []));
      const gates: { readonly createdMs: number; readonly removedMs: number }[] = [];
      let jobs = 0;
      let value = 0;
      try {
        for (let round = 0; round < ROUNDS; round++) {
          const [title = '', fault] = Object.entries(faults)[round % 4] ?? [];
          const driving = { on: true };
          const driver = (async () => {
            while (driving.on) {
              for (let n = 0; n < 5; n++) await grove.queue('/f/jobs').put(`${jobs++}`);
              value += 1;
              for (const key of KEYS) await grove.client.setData(`/f/config/${key}`, `${value}`);
              gates.push(await gate(grove));
              await sleep(50);
            }
          })();
          await sleep(300);
          await fault?.(cluster, workers, round);
          driving.on = false;
          await driver;
          await cluster.waitReady();
          await waitUntilSettled(`round ${round}: ${title}`, workers, written, value, jobs);
        }
        // Kill all workers, then check that no lock nodes remain. This covers both the nodes of the killed workers and those of attempts
        // that were abandoned earlier.
        for (const worker of workers) await worker.stop('SIGKILL', 5_000);
        const queues = ['lock', 'leader', 'rw', 'permits', 'together', 'impatient'];
        await until('the lock nodes of killed workers are removed', 20_000, async () => {
          const left = await Promise.all(queues.map(async (name) => (await grove.client.exists(`/f/${name}`))?.numChildren ?? 0));
          return left.every((count) => count === 0);
        });
        const records = written();
        verifyRecords(records, gates, jobs, await grove.counter('/f/count').value());
        if (ROUNDS > 10) console.log(summaryOf(records));
      } finally {
        for (const worker of workers) worker.signal('SIGKILL');
        await grove.close();
      }
    });
  },
  60_000 + ROUNDS * 30_000,
);

async function gate(grove: Recipes): Promise<{ createdMs: number; removedMs: number }> {
  const barrier = grove.barrier('/f/gate');
  await barrier.create();
  const createdMs = nowMs();
  await sleep(20);
  const removedMs = nowMs();
  await barrier.remove();
  return { createdMs, removedMs };
}

/** Waits until every recipe makes progress in every process, caches and instance lists are up to date, and all work is done. */
async function waitUntilSettled(
  description: string,
  workers: readonly ServerProcess[],
  written: () => WrittenRecord[],
  value: number,
  jobs: number,
): Promise<void> {
  const fromMs = nowMs();
  const missing = (): string[] => {
    const ended = workers.find(({ exitStatus }) => exitStatus !== null);
    if (ended !== undefined) throw new Error(`${description}: a worker exited: ${ended.logTail()}`);
    const records = written();
    const found: string[] = [];
    for (const by of NAMES) {
      const ownRecords = records.filter((record) => record.by === by);
      for (const kind of ['lock', 'leader', 'reader', 'writer', 'permit', 'member']) {
        if (!ownRecords.some((record) => record.type === 'hold' && record.kind === kind && record.beganMs > fromMs))
          found.push(`${by}: ${kind}`);
      }
      if (!ownRecords.some((record) => record.type === 'count' && record.outcome === 'counted' && record.atMs > fromMs))
        found.push(`${by}: count`);
      if (!ownRecords.some((record) => record.type === 'gate' && record.beganMs > fromMs)) found.push(`${by}: gate`);
      for (const key of KEYS) {
        const last = ownRecords.filter((record) => record.type === 'cache' && record.path === `/f/config/${key}`).at(-1);
        if (last?.type === 'cache' && last.value !== value) found.push(`${by}: ${key} is ${last.value}, not ${value}`);
      }
      const workersSeen = ownRecords.filter((record) => record.type === 'workers').at(-1);
      if (workersSeen?.type !== 'workers' || workersSeen.atMs < fromMs || [...workersSeen.names].sort().join() !== NAMES.join()) {
        found.push(`${by}: workers ${JSON.stringify(workersSeen)}`);
      }
    }
    const done = new Set(records.flatMap((record) => (record.type === 'done' ? [record.item] : [])));
    if (done.size < jobs) found.push(`${jobs - done.size} of ${jobs} jobs`);
    return found;
  };
  try {
    await until(description, 25_000, () => missing().length === 0);
  } catch (error) {
    throw new Error(`${description}: did not recover: ${missing().join('; ')}`, { cause: error });
  }
}

function verifyRecords(
  records: readonly WrittenRecord[],
  gates: readonly { createdMs: number; removedMs: number }[],
  jobs: number,
  counted: number,
): void {
  const of = <Type extends RecipeRecord['type']>(type: Type): (Extract<RecipeRecord, { type: Type }> & { by: string })[] =>
    records.filter((record): record is Extract<RecipeRecord, { type: Type }> & { by: string } => record.type === type);
  const holds = (...kinds: readonly HoldRecord['kind'][]): (HoldRecord & { by: string })[] =>
    of('hold').filter(({ kind }) => kinds.includes(kind));
  const always = (): boolean => true;

  for (const kind of ['lock', 'leader', 'impatient'] as const) {
    expect(overlaps(holds(kind), 1, always)).toEqual([]);
    expect(tokensOutOfOrder(holds(kind))).toEqual([]);
  }
  expect(overlaps(holds('reader', 'writer'), 1, (one, other) => one.kind === 'writer' || other.kind === 'writer')).toEqual([]);
  expect(overlaps(holds('permit'), 2, always)).toEqual([]);
  for (let item = 0; item < jobs; item++) expect(overlaps(holds(`item ${item}`), 1, always)).toEqual([]);

  const done = of('done').map(({ item }) => Number(item));
  expect(done.sort((one, other) => one - other)).toEqual(Array.from({ length: jobs }, (_, item) => item));

  const counts = of('count').map(({ outcome }) => outcome);
  const confirmed = counts.filter((outcome) => outcome === 'counted').length;
  expect(counted).toBeGreaterThanOrEqual(confirmed);
  // Allow one extra increment per process, because each process may have been killed before it recorded its last increment.
  expect(counted).toBeLessThanOrEqual(confirmed + counts.filter((outcome) => outcome === 'unknown').length + NAMES.length);

  expect(of('cache').filter(({ isOlder }) => isOlder)).toEqual([]);
  expect(of('workers').filter(({ names }) => names.length === 0)).toEqual([]);
  const winners = new Map<number, string>();
  for (const { round, winner } of of('once')) {
    expect(winner).toBe(winners.get(round) ?? winner);
    winners.set(round, winner);
  }
  const early = of('gate').filter(({ beganMs, throughMs }) =>
    gates.some(({ createdMs, removedMs }) => beganMs > createdMs && throughMs < removedMs),
  );
  expect(early).toEqual([]);
}

function recordsOf(text: string): WrittenRecord[] {
  // Drop any text after the last newline, because the last line may be incomplete.
  const lines = text.slice(0, text.lastIndexOf('\n') + 1).split('\n');
  return lines.filter((line) => line.startsWith('{"by"')).map((line) => JSON.parse(line) as WrittenRecord);
}

function summaryOf(records: readonly WrittenRecord[]): string {
  const counts = new Map<string, number>();
  for (const record of records) {
    const label = record.type === 'hold' ? `${record.kind.split(' ')[0]}${record.isLost ? ', lost' : ''}` : record.type;
    counts.set(label, (counts.get(label) ?? 0) + 1);
  }
  return [...counts].map(([label, count]) => `${label}: ${count}`).join('; ');
}
