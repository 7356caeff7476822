import type { SeedTask } from './scenario';
import { runTask, SCENARIOS, type ScenarioName } from './scenario-table';

/** A worker process of runner.ts. Its argument names the scenario, and each message assigns one seed. */
const scenario = SCENARIOS[process.argv[2] as ScenarioName].load();

async function serve(task: SeedTask): Promise<void> {
  const loaded = await scenario;
  // If a run waits for a promise that nothing will resolve, the process exits instead of hanging.
  process.channel?.unref();
  const outcome = await runTask(loaded, task);
  process.channel?.ref();
  // Ignore send errors, because the parent may have exited.
  process.send?.(outcome, () => undefined);
}

process.on('message', (task: SeedTask) => void serve(task));
