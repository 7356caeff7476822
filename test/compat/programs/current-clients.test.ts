import { connect, openAcl, ownAcl } from '@grove/typescript';
import { connectRecipes } from '@grove/typescript/recipes';
import { Driver } from '../../clients/conformance/driver';
import { driverPrograms, type DriverProgram } from '../../clients/conformance/driver-programs';
import type { Scenarios } from '../../clients/conformance/scenario';
import { describeScenarios } from '../../clients/conformance/scenario-runner';
import { clientNameScenarios } from '../../clients/conformance/scenarios/client-names';
import { lockScenarios } from '../../clients/conformance/scenarios/locks';
import { orderScenarios } from '../../clients/conformance/scenarios/order';
import { sessionScenarios } from '../../clients/conformance/scenarios/sessions';
import { treeScenarios } from '../../clients/conformance/scenarios/tree';
import { watchScenarios } from '../../clients/conformance/scenarios/watches';
import type { TestClusters } from '../../clients/conformance/test-clusters';
import { GroveCluster } from '../../cluster/grove-cluster';
import { grove } from '../../cluster/grove-command';
import { ReleasedFile, releasedProgram } from '../release';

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
};

/** Starts one released replica. The selected scenarios need neither the other clusters nor credentials. */
async function startReleased(): Promise<TestClusters> {
  const main = await GroveCluster.start({ name: 'current-clients', replicas: 1, program: releasedProgram(ReleasedFile.replica) });
  const admin = await connect({ endpoints: main.endpoints(), sessionTimeoutMs: 40_000 });
  const close = (): Promise<void> => admin.close().then(() => main.close());
  return { main, admin, close } as TestClusters;
}

const isTypeScript = ({ name }: DriverProgram): boolean => name === 'typescript';

describe('the current TypeScript client with a replica of the latest release', () => {
  describeScenarios(table, startReleased, driverPrograms().filter(isTypeScript));
});

test('P12 `grove rm -r` protects a lock that a replica of the latest release does not', async () => {
  const released = await startReleased();
  try {
    const { path } = await released.admin.create('/app/job/lock-', '', { parents: true, ephemeral: true, sequential: true });
    const removal = await grove(released.main.endpoints(), 'rm', '-r', '/app');
    expect(removal).toMatchObject({ code: 1, err: expect.stringContaining(`${path} is a live lock node`) as unknown });
    expect(await released.admin.exists(path)).not.toBeNull();
  } finally {
    await released.close();
  }
});

test('a replica of the latest release grants a private lock, but none whose options it would ignore', async () => {
  const released = await startReleased();
  try {
    const options = { endpoints: released.main.endpoints(), auth: [{ scheme: 'digest', credential: 'ann:secret' }] };
    await using plain = await connectRecipes(options);
    await using withAcl = await connectRecipes({ ...options, acl: openAcl });
    for (const lock of [() => plain.lock('/a', { naming: 'kazoo' }), () => withAcl.lock('/a')])
      await expect(lock()).rejects.toThrow(/UNIMPLEMENTED.*requires level 9.*grove member raise/);
    expect(await plain.client.exists('/a')).toBeNull();
    await plain.client.create('/private', '', { acl: ownAcl });
    await using hold = await plain.lock('/private');
    await expect(plain.lock('/private', { timeoutMs: 20 })).rejects.toThrow('timed out');
    await hold.release();
    expect(await plain.lock('/private', () => 'free', { timeoutMs: 0 })).toBe('free');
  } finally {
    await released.close();
  }
});

test('the other current clients refuse a replica of the latest release, and name the remedy', async () => {
  const released = await startReleased();
  try {
    for (const program of driverPrograms().filter((each) => !isTypeScript(each))) {
      const driver = new Driver(program);
      const connecting = driver.connect({ endpoints: released.main.endpoints() }).finally(() => driver.end());
      await expect(connecting).rejects.toThrow(/UNIMPLEMENTED.*requires level 9.*grove member raise/);
    }
  } finally {
    await released.close();
  }
});
