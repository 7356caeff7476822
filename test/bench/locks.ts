import { connectRecipes, type Recipes } from '@grove/typescript/recipes';
import { withClusters } from './clusters';
import { Figures, type Suite } from './suite';

const WAITERS = 1_000;
const QUICK_WAITERS = 200;
const ROUNDS = 5;

/** Each waiter has a session of its own. All request the lock at once, and release it as soon as they get it. */
export const locksSuite: Suite = {
  summary: '1,000 sessions of the TypeScript client pass through one lock',
  targets: ['grove'],
  async run(context) {
    const figures = new Figures('locks', context.log);
    const count = context.quick ? QUICK_WAITERS : WAITERS;
    await withClusters({ ...context, targets: ['grove'], start: {} }, async ([target]) => {
      if (target === undefined) return;
      const waiters: Recipes[] = [];
      try {
        while (waiters.length < count) waiters.push(await connectRecipes({ endpoints: [...target.endpoints] }));
        for (let round = 0; round < (context.rounds ?? ROUNDS); round += 1) {
          const startMs = performance.now();
          await passThrough(waiters, context.signal);
          figures.record(`${count} waiters`, 'grove', 'time', 's', (performance.now() - startMs) / 1_000);
        }
      } finally {
        await Promise.all(waiters.map((waiter) => waiter.close()));
      }
    });
    return figures.rows();
  },
};

async function passThrough(waiters: readonly Recipes[], signal: AbortSignal): Promise<void> {
  let lastToken = 0;
  await Promise.all(
    waiters.map(async (waiter) => {
      const hold = await waiter.lock('/lock', { signal });
      if (hold.token <= lastToken) throw new Error(`the lock was granted with token ${hold.token} after token ${lastToken}`);
      lastToken = hold.token;
      await hold.release();
    }),
  );
}
