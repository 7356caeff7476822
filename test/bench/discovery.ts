import { connectRecipes } from '@grove/recipes';
import type { Recipes } from '@grove/recipes';
import { until } from '../cluster/until';
import { withClusters } from './clusters';
import { Figures, type Suite } from './suite';

const CLIENTS = 1_000;
const QUICK_CLIENTS = 200;
const ROUNDS = 5;
const ROUND_MS_MAX = 120_000;

/** Each client has a session of its own, follows the service, and registers one instance of it. */
export const discoverySuite: Suite = {
  summary: '1,000 instances register at once while 1,000 TypeScript clients follow them',
  targets: ['grove'],
  async run(context) {
    const figures = new Figures('discovery', context.log);
    const count = context.quick ? QUICK_CLIENTS : CLIENTS;
    await withClusters({ ...context, targets: ['grove'], start: {} }, async ([target]) => {
      if (target === undefined) return;
      const clients: Recipes[] = [];
      try {
        while (clients.length < count) clients.push(await connectRecipes({ endpoints: [...target.endpoints] }));
        for (let round = 0; round < (context.rounds ?? ROUNDS); round += 1) {
          context.signal.throwIfAborted();
          const seconds = await registerAll(clients, `/services/${round}`);
          figures.record(`${count} instances`, 'grove', 'time', 's', seconds);
        }
      } finally {
        await Promise.all(clients.map((client) => client.close()));
      }
    });
    return figures.rows();
  },
};

/** Returns the seconds until every client knows every instance. */
async function registerAll(clients: readonly Recipes[], path: string): Promise<number> {
  const followers = await Promise.all(clients.map((client) => client.discover(path)));
  const startMs = performance.now();
  await Promise.all(clients.map((client, n) => client.register(path, `host-${n}:8080`)));
  await until('every client knows every instance', ROUND_MS_MAX, () =>
    followers.every(({ instances }) => instances.length === clients.length),
  );
  const seconds = (performance.now() - startMs) / 1_000;
  await Promise.all(followers.map((follower) => follower.close()));
  return seconds;
}
