import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { connectRecipes } from '@grove/typescript/recipes';
import { RUN_SOURCES } from '../../cluster/repository';
import { ServerProcess } from '../../cluster/server-process';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';
import type { HolderRecord } from './recipes-holder';

/** For a longer manual run: `RECIPE_ROUNDS=50 npm test -- test/integration/recipes/recipes-holder`. */
const ROUNDS = Number(process.env['RECIPE_ROUNDS'] ?? 2);
const SESSION_MS = 1_000;

const nowMs = (): number => Number(process.hrtime.bigint() / 1_000n) / 1_000;

test(
  `a suspended holder detects the loss of all its holds on the first check after resuming (${ROUNDS} rounds)`,
  async () => {
    await withCluster({ name: 'recipes-holder', replicas: 1, flags: { 'session-timeout-min-ms': 200 } }, async (cluster) => {
      const endpoints = cluster.endpoints();
      const next = await connectRecipes({ endpoints });
      const logFile = join(cluster.directory, 'holder.log');
      const holder = new ServerProcess({
        name: 'the holder',
        file: process.execPath,
        args: [...RUN_SOURCES, join(__dirname, 'recipes-holder.ts'), endpoints.join(','), String(SESSION_MS)],
        logFile,
      });
      const records = (): HolderRecord[] => {
        const text = readFileSync(logFile, 'utf8');
        const lines = text.slice(0, text.lastIndexOf('\n') + 1).split('\n');
        return lines.filter((line) => line.startsWith('{')).map((line) => JSON.parse(line) as HolderRecord);
      };
      try {
        await next.queue('/h/jobs').put('one');
        for (let round = 0; round < ROUNDS; round++) {
          await until('the holder has acquired everything', 20_000, () =>
            records().some((record) => record.round === round && record.lastHeldMs === null),
          );
          const takenMs: Record<string, number> = {};
          const taken = (name: string) => (): void => void (takenMs[name] = nowMs());
          const all = Promise.all([
            next.lock('/h/lock', taken('lock')),
            next.writeLock('/h/rw', taken('writer')),
            next.semaphore('/h/permits', 1, taken('permit')),
            next.elect('/h/leader', taken('leader')),
            next.once(`/h/once/${round}`, taken('once')),
            // The handler throws, so that the item stays in the queue for the next round.
            next
              .queue('/h/jobs')
              .take(() => {
                taken('item')();
                throw new Error('not done');
              })
              .catch(() => undefined),
          ]);
          holder.signal('SIGSTOP');
          await all;
          holder.signal('SIGCONT');
          const lost = await until('the holder detects the loss', 20_000, () =>
            records().find((record) => record.round === round && record.lastHeldMs !== null),
          );
          const names = ['item', 'leader', 'lock', 'once', 'permit', 'writer'];
          expect(Object.keys(takenMs).sort()).toEqual(names);
          const overlaps = names.map((name) => ({ name, ms: (lost.lastHeldMs?.[name] ?? Infinity) - (takenMs[name] ?? 0) }));
          expect(overlaps.filter(({ ms }) => ms >= 0)).toEqual([]);
        }
      } finally {
        holder.signal('SIGKILL');
        await next.close();
      }
    });
  },
  60_000 + ROUNDS * 20_000,
);
