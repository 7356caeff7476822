import { connect } from '@grove/client';
import { needing } from '../../clients/conformance/capabilities';
import { eventually, type Scenarios } from '../../clients/conformance/scenario';
import { describeScenarios } from '../../clients/conformance/scenario-runner';
import { clientNameScenarios } from '../../clients/conformance/scenarios/client-names';
import { lockScenarios } from '../../clients/conformance/scenarios/locks';
import { orderScenarios } from '../../clients/conformance/scenarios/order';
import { sessionScenarios } from '../../clients/conformance/scenarios/sessions';
import { treeScenarios } from '../../clients/conformance/scenarios/tree';
import { watchScenarios } from '../../clients/conformance/scenarios/watches';
import type { TestClusters } from '../../clients/conformance/test-clusters';
import { GroveCluster } from '../../cluster/grove-cluster';
import { ReleasedFile, releasedProgram, RELEASES_FROM_LEVEL_4 } from '../release';

jest.setTimeout(120_000);

/** Returns the scenarios whose titles contain the given phrases, one per phrase. */
function select(scenarios: Scenarios, ...phrases: readonly string[]): Scenarios {
  return Object.fromEntries(
    phrases.map((phrase) => {
      const entry = Object.entries(scenarios).find(([title]) => title.includes(phrase));
      if (entry === undefined) throw new Error(`no scenario has "${phrase}" in its title`);
      return entry;
    }),
  );
}

const table: Scenarios = {
  ...select(treeScenarios, 'put creates or updates'),
  ...select(orderScenarios, 'in call order', 'across a reconnect', 'as soon as the put returns'),
  ...select(watchScenarios, 'watches a znode or a subtree', 'also within a multi', 'a cache follows a subtree'),
  ...select(sessionScenarios, 'close deletes ephemeral znodes'),
  ...select(clientNameScenarios, 'connects with any name'),
  ...select(lockScenarios, 'granted in arrival order', 'an election has one leader'),

  // Release a8e2c236 sends no cursors on the Session stream, so a watch moves to the Watch RPC at its first event.
  'a watch that is only polled receives its events': needing('sessionStream', async ({ client, root: path }) => {
    const watch = await client.open('polledWatch', { path });
    await client.call('setData', { path, data: '1' });
    const received: string[] = [];
    const poll = async (): Promise<string[]> => {
      const { outcomes } = await client.call('pipeline', { operations: [{ op: 'exists', path }], watch: watch.id });
      received.push(...outcomes.flatMap(({ events = [] }) => events.map(({ data }) => data)));
      return received;
    };
    await eventually(poll, ['1'], 5_000);
  }),
};

/** Starts one released replica. The selected scenarios need neither the other clusters nor credentials. */
async function startReleased(commit: string): Promise<TestClusters> {
  const main = await GroveCluster.start({ name: `clients-${commit}`, replicas: 1, program: releasedProgram(commit, ReleasedFile.replica) });
  const admin = await connect({ endpoints: main.endpoints(), sessionTimeoutMs: 40_000 });
  const close = (): Promise<void> => admin.close().then(() => main.close());
  return { main, admin, close } as TestClusters;
}

describe.each(RELEASES_FROM_LEVEL_4)('the current clients with a replica of release $commit', ({ commit }) => {
  describeScenarios(table, () => startReleased(commit));
});
