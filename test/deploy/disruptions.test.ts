import { rmSync } from 'node:fs';
import { missingWrites } from '../cluster/acknowledged-writes';
import { newDataDirectory } from '../cluster/repository';
import { until } from '../cluster/until';
import { FakeStatefulSet } from './fake-stateful-set';
import { KubernetesApi } from './kubernetes-api';
import { ServiceLoad } from './service-load';
import { tuningEnvironment } from '../cluster/tuning';

const settings = {
  ...tuningEnvironment({ statefulSet: { intervalMs: 300 } }),
  GROVE_SHUTDOWN_PAUSE_MS: '1000',
  GROVE_SHUTDOWN_QUORUM_WAIT_MS: '600000',
};
const WITHIN_MS = 20_000;
const TEST_MS = 90_000;
const ordinals = [0, 1, 2];
const graceful = { code: 0, signal: null };

describe('pods that are replaced while DNS returns their previous addresses', () => {
  const directory = newDataDirectory('disruptions');
  const written = new Map<string, string>();
  let api: KubernetesApi;
  let set: FakeStatefulSet;
  let hasFailed = false;

  const allVote = (): Promise<boolean> =>
    until('three ready voters', WITHIN_MS, async () => {
      const statuses = await Promise.all(ordinals.map((ordinal) => set.status(ordinal)));
      return statuses.every(({ ready, members }) => ready && members.filter(({ voter }) => voter).length === 3);
    });

  beforeAll(async () => {
    api = await KubernetesApi.start({ replicas: 3, namespace: 'coordination' });
    set = new FakeStatefulSet(api, directory, 44, settings);
    await set.scale(3);
  }, TEST_MS);

  afterAll(async () => {
    await set.stop().finally(() => api.stop());
    if (!hasFailed) rmSync(directory, { recursive: true, force: true });
  });

  /** Runs a scenario, restores three voters, and checks that no acknowledged write was lost. */
  const scenario = (act: () => Promise<void>) => async (): Promise<void> => {
    const hadFailed = hasFailed;
    hasFailed = true;
    await act();
    for (const ordinal of ordinals) if (!set.running.has(ordinal)) set.startMoved(ordinal);
    await allVote();
    expect(await missingWrites(set.endpoint(0), written)).toEqual([]);
    expect(set.crashes).toEqual([]);
    for (const ordinal of ordinals) expect(set.log(ordinal)).not.toContain('member move');
    hasFailed = hadFailed;
  };

  const underLoad = async (name: string, act: (progress: () => Promise<unknown>) => Promise<unknown>): Promise<void> => {
    const load = new ServiceLoad(set, name, 2);
    const progress = (): Promise<unknown> => {
      const before = load.acknowledged.size;
      return until('writes succeed', WITHIN_MS, () => load.acknowledged.size > before + 20);
    };
    try {
      await progress();
      await act(progress);
      await progress();
    } finally {
      await load.stop();
    }
    expect(load.failures).toEqual([]);
    for (const [path, data] of load.acknowledged) written.set(path, data);
  };

  /** Sends SIGTERM to a pod, and returns once the pod has postponed its shutdown. */
  const postponed = async (ordinal: number): Promise<{ readonly ended: Promise<unknown> }> => {
    const { length } = set.log(ordinal);
    const ended = set.end(ordinal);
    await until('the shutdown is postponed', WITHIN_MS, () => set.log(ordinal).slice(length).includes('replica 1 is down'));
    return { ended };
  };

  const clientAddresses = async (): Promise<string[]> => (await set.status(0)).members.map(({ clientAddress }) => clientAddress);
  const qualified = ordinals.map((ordinal) => `grove-${ordinal}.grove-peers.coordination.svc:7410`);

  it('advertise client addresses with their namespace', async () => {
    expect(await clientAddresses()).toEqual(qualified);
  });

  it(
    'take turns without a failed request if all are deleted at once',
    scenario(() =>
      underLoad('all-at-once', async () => {
        const replaced = ordinals.map(async (ordinal) => {
          expect(await set.end(ordinal)).toEqual(graceful);
          set.startMoved(ordinal);
        });
        await Promise.all(replaced);
      }),
    ),
    TEST_MS,
  );

  it(
    'keep the quorum if a rollout deletes a pod while another is down',
    scenario(async () => {
      await set.end(0);
      await underLoad('rollout', async (progress) => {
        const { ended } = await postponed(2);
        await progress();
        expect(await set.isReady(2)).toBe(true);
        set.startMoved(0);
        expect(await ended).toEqual(graceful);
      });
    }),
    TEST_MS,
  );

  it.each<[string, () => unknown]>([
    ['a second signal', () => set.running.get(2)?.signal('SIGTERM')],
    ['a scale-down to zero', () => api.scale(0)],
    ['the deletion of the StatefulSet', () => api.delete()],
    ['the deletion of the namespace', () => (api.namespacePhase = 'Terminating')],
    ['the deletion of the account', () => (api.behavior = 'forbids')],
  ])(
    'stop waiting after %s',
    (_name, interrupt) =>
      scenario(async () => {
        await set.end(0, 'SIGKILL');
        const { ended } = await postponed(2);
        interrupt();
        expect(await ended).toEqual(graceful);
        // The last pod has no quorum to protect.
        api.behavior = 'answers';
        api.namespacePhase = 'Active';
        api.scale(3);
        expect(await set.end(1)).toEqual(graceful);
      })(),
    TEST_MS,
  );

  it(
    'admit the first pod again after it has lost its node and its volume',
    scenario(async () => {
      await set.end(0, 'SIGKILL');
      rmSync(set.volume(0), { recursive: true });
    }),
    TEST_MS,
  );

  it(
    'restore the namespace in their client addresses after a recovery',
    scenario(async () => {
      await Promise.all(ordinals.map((ordinal) => set.end(ordinal, 'SIGKILL')));
      expect(await set.recover(0)).toEqual(graceful);
      for (const ordinal of [1, 2]) rmSync(set.volume(ordinal), { recursive: true });
      for (const ordinal of ordinals) set.startMoved(ordinal);
      await until('the addresses are updated', WITHIN_MS, async () => (await clientAddresses()).join() === qualified.join());
    }),
    TEST_MS,
  );
});
