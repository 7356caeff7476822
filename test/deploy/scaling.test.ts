import { existsSync, readdirSync, rmSync } from 'node:fs';
import { missingWrites } from '../cluster/acknowledged-writes';
import { newDataDirectory } from '../cluster/repository';
import { until } from '../cluster/until';
import { FakeStatefulSet } from './fake-stateful-set';
import { KubernetesApi } from './kubernetes-api';
import { ServiceLoad } from './service-load';
import { tuningEnvironment } from '../cluster/tuning';

/** A short poll interval and shutdown pause, and a quorum wait that would outlast any test. All other settings come from the manifests. */
const quick = {
  ...tuningEnvironment({ statefulSet: { intervalMs: 300 } }),
  GROVE_SHUTDOWN_PAUSE_MS: '1000',
  GROVE_SHUTDOWN_QUORUM_WAIT_MS: '600000',
};
const WITHIN_MS = 20_000;

describe('kubectl scale', () => {
  const directory = newDataDirectory('scaling');
  let api: KubernetesApi;
  let set: FakeStatefulSet;
  const written = new Map<string, string>();
  let passed = 0;

  beforeAll(async () => {
    api = await KubernetesApi.start({ replicas: 3 });
    // Without permission to read pods, the replicas find each other through DNS.
    api.mayReadPods = false;
    set = new FakeStatefulSet(api, directory, 43, quick);
  });

  afterEach(() => {
    expect(set.crashes).toEqual([]);
    passed += 1;
  });

  afterAll(async () => {
    await set.stop().finally(() => api.stop());
    if (passed === 6) rmSync(directory, { recursive: true, force: true });
  });

  /** Waits until every replica reports exactly these members, all voting. */
  const voters = (count: number): Promise<boolean> =>
    until(`${count} voters`, WITHIN_MS, async () => {
      const expectedIds = Array.from({ length: count }, (_, ordinal) => ordinal + 1);
      const statuses = await Promise.all([...set.running.keys()].map((ordinal) => set.status(ordinal)));
      const found = statuses.map(({ members }) => members.map(({ id, voter }) => (voter ? id : -id)));
      if (found.some((ids) => ids.join() !== expectedIds.join())) throw new Error(JSON.stringify(found));
      return true;
    });

  const underLoad = async (name: string, act: () => Promise<void>): Promise<void> => {
    const load = new ServiceLoad(set, name, 4);
    await until('the load runs', WITHIN_MS, () => load.acknowledged.size > 20);
    await act();
    const before = load.acknowledged.size;
    await until('the load goes on', WITHIN_MS, () => load.acknowledged.size > before + 20);
    await load.stop();
    expect(load.failures).toEqual([]);
    for (const [path, data] of load.acknowledged) written.set(path, data);
  };

  it('bootstraps with the desired replica count once the API is available', async () => {
    api.behavior = 'forbids';
    set.start(0);
    await until('it says what is missing', WITHIN_MS, () => set.log(0).includes('access.yaml'));
    api.behavior = 'answers';
    await until('it waits for three', WITHIN_MS, () => api.record?.['bootstrap'] !== undefined);
    // Simulate a cluster in which the other pods cannot be scheduled, and scale down to the one running pod.
    await set.scale(1);
    await voters(1);
    await set.scale(3);
    await voters(3);
  }, 60_000);

  it('scales from three to five and back without failed requests', async () => {
    await underLoad('up-and-down', async () => {
      await set.scale(5);
      await voters(5);
      await set.scale(3);
      await voters(3);
    });
  }, 60_000);

  it('scales to zero and back without data loss', async () => {
    await set.scale(0);
    api.scale(1);
    set.start(0);
    await until('one of three says what it needs', WITHIN_MS, () => set.log(0).includes('kubectl scale statefulset grove --replicas=3'));
    await set.scale(3);
    await voters(3);
    expect(await missingWrites(set.endpoint(0), written)).toEqual([]);
  }, 60_000);

  it('keeps the membership and logs once if the API is unavailable or returns invalid data', async () => {
    for (const behavior of ['forbids', 'garbage', 'another kind', 'no replicas', 'fails', 'breaks'] as const) {
      api.behavior = behavior;
      const { requests } = api;
      if (behavior === 'breaks') continue;
      await until(`the leader has polled the API, ${behavior}`, WITHIN_MS, () => api.requests > requests + 1);
    }
    await voters(3);
    // A replica can restart without the Kubernetes API.
    await set.end(0);
    set.start(0);
    await set.waitReady(0);
    // Search the logs of all pods, because any pod may be the leader.
    const podThatLogged = (words: string): number | undefined => [0, 1, 2].find((ordinal) => set.log(ordinal).includes(words));
    const leader = await until('the problem is logged', WITHIN_MS, () => {
      const found = podThatLogged('ignores kubectl scale');
      return found === undefined ? null : { ordinal: found };
    });
    api.behavior = 'answers';
    await until('the recovery is logged', WITHIN_MS, () => podThatLogged('is reachable again') !== undefined);
    expect(set.log(leader.ordinal).split('ignores kubectl scale')).toHaveLength(2);
    await voters(3);
  }, 60_000);

  it('removes a voter whose node is lost during scale-down, and reuses both old volumes on scale-up', async () => {
    // Pod 3 left the cluster gracefully in an earlier test, and its volume still exists.
    expect(existsSync(set.volume(3))).toBe(true);
    await set.scale(5);
    await voters(5);
    expect(readdirSync(set.volume(3)).filter((name) => name.startsWith('removed-'))).toHaveLength(1);
    await set.end(4, 'SIGKILL');
    await set.scale(4);
    await voters(4);
    await set.scale(5);
    await voters(5);
    await underLoad('down-to-one', async () => {
      await set.scale(1);
      await voters(1);
    });
    expect(await missingWrites(set.endpoint(0), written)).toEqual([]);
  }, 60_000);

  it('starts no empty cluster after all volumes are lost, until the record is cleared', async () => {
    await set.end(0, 'SIGKILL');
    rmSync(set.volume(0), { recursive: true });
    const { length } = set.log(0);
    set.start(0);
    await until('it names the remedy', WITHIN_MS, () => set.log(0).slice(length).includes('recover.sh'));
    expect(await set.isReady(0)).toBe(false);
    api.record = {};
    await set.waitReady(0);
  }, 60_000);
});
