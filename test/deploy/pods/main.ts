import { join } from 'node:path';
import { FakeKubernetes, type ClusterOptions } from './fake-kubernetes';
import { ClientPod } from './client-pod';
import type { LoadReport } from './load-report';
import { scenarios, type ScenarioName } from './scenarios';

/** Sent to the parent process after each scenario. */
export interface ScenarioResult {
  readonly scenario: ScenarioName;
  readonly seconds: number;
  readonly loads: readonly LoadReport[];
  /** Problems recorded by the pods or by the scenario. */
  readonly problems: readonly string[];
}

export interface Plan extends ClusterOptions {
  readonly scenarios: readonly ScenarioName[];
}

/**
 * The endpoints of the Service and of the first three pods. A running cluster always has these pods, whether it has three or five replicas.
 */
const ENDPOINTS = ['grove', 'grove-0.grove-peers', 'grove-1.grove-peers', 'grove-2.grove-peers'].map((host) => `${host}:7410`);

/** Runs the scenarios of the plan. The process must have its own network namespace: `unshare --net node main.js PLAN`. */
async function main(plan: Plan): Promise<void> {
  const kubernetes = await FakeKubernetes.start(plan);
  let clients: ClientPod | null = null;
  for (const scenario of plan.scenarios) {
    const startedMs = performance.now();
    const problems: string[] = [];
    let loads: readonly LoadReport[] = [];
    try {
      if (clients === null) {
        await kubernetes.settled();
        clients = await ClientPod.start(kubernetes, join(__dirname, 'clients.js'), ENDPOINTS);
      }
      await clients.order('begin');
      await scenarios[scenario](kubernetes, clients);
      loads = await clients.report();
    } catch (error) {
      problems.push(error instanceof Error ? error.message : String(error));
    }
    problems.push(...kubernetes.takeProblems());
    const result: ScenarioResult = { scenario, seconds: Math.round((performance.now() - startedMs) / 1_000), loads, problems };
    process.send?.(result);
  }
  clients?.stop();
  await kubernetes.stop();
  process.exit();
}

process.on('disconnect', () => process.exit());
void main(JSON.parse(process.argv[2] ?? '') as Plan);
