import { fork, type ChildProcess } from 'node:child_process';
import { loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '@grove/typescript';
import { startCluster } from '@grove/local-cluster';
import { connectRecipes } from '@grove/typescript/recipes';

/**
 * Measures how long a change takes to reach caches in other processes. Each cache has its own session. Every key is written once (200 times
 * if there is only one key), with the send time as its value.
 *
 * Usage: node .config/scripts/run.mjs test/integration/recipes/recipes-spread.ts [PROCESSES CACHES_EACH KEYS CHANGES_PER_S]
 */
const nowMs = (): number => Number(process.hrtime.bigint() / 1_000n) / 1_000;

async function watch(endpoints: readonly string[], count: number, keys: number): Promise<void> {
  const latencies: number[] = [];
  const beganMs = nowMs();
  const caches = await Promise.all(Array.from({ length: count }, async () => (await connectRecipes({ endpoints })).cache('/spread')));
  const loadMs = nowMs() - beganMs;
  for (const cache of caches) {
    if (cache.size !== keys + 1) throw new Error(`a cache has ${cache.size} znodes, expected ${keys + 1}`);
    cache.onChange(({ znode }) => latencies.push(nowMs() - Number(znode?.text)));
  }
  process.on('message', () => process.send?.({ latencies }));
  process.send?.({ loadMs });
}

function nextMessage<T>(child: ChildProcess): Promise<T> {
  return new Promise((resolve, reject) => {
    child.once('message', (message) => resolve(message as T));
    child.once('exit', (code) => reject(new Error(`a child process exited with code ${code}`)));
  });
}

async function measure(processes: number, each: number, keys: number, perSecond: number): Promise<void> {
  const grove = await startCluster();
  const client = await connect({ endpoints: grove.endpoints });
  await client.create('/spread', '0');
  await Promise.all(Array.from({ length: keys }, (_, key) => client.create(`/spread/${key}`, '0')));
  const children: ChildProcess[] = [];
  try {
    const loads: number[] = [];
    // Start a few processes at a time, because startup contention is not what is being measured.
    while (children.length < processes) {
      const next = Array.from({ length: Math.min(4, processes - children.length) }, () =>
        fork(__filename, ['watch', grove.endpoints.join(','), `${each}`, `${keys}`]),
      );
      children.push(...next);
      for (const { loadMs } of await Promise.all(next.map((child) => nextMessage<{ loadMs: number }>(child)))) loads.push(loadMs);
    }
    const changes = keys === 1 ? 200 : keys;
    const beganMs = nowMs();
    for (let n = 0; n < changes; n++) {
      await sleep(beganMs + (n * 1_000) / perSecond - nowMs());
      void client.setData(`/spread/${n % keys}`, `${nowMs()}`);
    }
    await client.sync();
    await sleep(2_000);
    const responses = children.map((child) => nextMessage<{ latencies: number[] }>(child));
    for (const child of children) child.send('report');
    const latencies = (await Promise.all(responses)).flatMap((response) => response.latencies).sort((one, other) => one - other);
    const at = (part: number): string => (latencies[Math.min(latencies.length - 1, Math.floor(latencies.length * part))] ?? NaN).toFixed(1);
    console.log(
      `${processes * each} caches in ${processes} processes, ${keys} keys, ${changes} changes at ${perSecond}/s: ${latencies.length} of ${
        changes * processes * each
      } seen; median ${at(0.5)} ms, 99 % ${at(0.99)} ms, worst ${at(1)} ms; connected and loaded in ${Math.max(...loads).toFixed(0)} ms at most; load ${loadavg()[0]?.toFixed(0)}`,
    );
  } finally {
    for (const child of children) child.kill('SIGKILL');
    await client.close();
    await grove.stop();
  }
}

const [first, ...otherArgs] = process.argv.slice(2);
if (first === 'watch') void watch((otherArgs[0] ?? '').split(','), Number(otherArgs[1]), Number(otherArgs[2]));
else {
  const [processes = 20, each = 1, keys = 1, perSecond = 20] = process.argv.slice(2).map(Number);
  void measure(processes, each, keys, perSecond);
}
