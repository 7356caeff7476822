import { connectRecipes, type Recipes } from '@grove/typescript/recipes';
import { until } from '../cluster/until';
import { withClusters } from './clusters';
import { cpuOf } from './measure';
import { Figures, type Suite } from './suite';
import type { RunningTarget } from './targets/target';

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
    await withClusters({ ...context, targets: ['grove'], start: { profileDirectory: context.profileDirectory } }, async ([target]) => {
      if (target === undefined) return;
      const clients: Recipes[] = [];
      try {
        while (clients.length < count) clients.push(await connectRecipes({ endpoints: [...target.endpoints] }));
        for (let round = 0; round < (context.rounds ?? ROUNDS); round += 1) {
          context.signal.throwIfAborted();
          const spentMs = await registerAll(target, clients, `/services/${round}`);
          for (const [metric, ms] of Object.entries(spentMs)) figures.record(`${count} instances`, 'grove', metric, 's', ms / 1_000);
        }
      } finally {
        await Promise.all(clients.map((client) => client.close()));
      }
    });
    return figures.rows();
  },
};

/** Returns the elapsed time and the CPU time until every client knows every instance, in milliseconds. */
async function registerAll(target: RunningTarget, clients: readonly Recipes[], path: string): Promise<Record<string, number>> {
  const followers = await Promise.all(clients.map((client) => client.discover(path)));
  const serverStartMs = cpuOf(target);
  const clientStart = process.cpuUsage();
  const startMs = performance.now();
  await Promise.all(clients.map((client, n) => client.register(path, `host-${n}:8080`)));
  await until('every client knows every instance', ROUND_MS_MAX, () =>
    followers.every(({ instances }) => instances.length === clients.length),
  );
  const time = performance.now() - startMs;
  const { user, system } = process.cpuUsage(clientStart);
  const serverMs = cpuOf(target) - serverStartMs;
  await Promise.all(followers.map((follower) => follower.close()));
  return { time, 'server cpu': serverMs, 'client cpu': (user + system) / 1_000 };
}
