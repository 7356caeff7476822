import type { EngineApi } from '@grove/engine';
import { podsAsMembers } from '@grove/replica/internal/configuration/stateful-set';
import { Initializer } from '@grove/replica/internal/kubernetes/initializer';
import { KubernetesApi } from './kubernetes-api';

describe("a pod's initializer", () => {
  const member = { lineage: { id: '', earlierIds: [] } };
  let api: KubernetesApi;
  beforeEach(async () => {
    api = await KubernetesApi.start({ replicas: 3 });
  });
  afterEach(() => api.stop());

  /** Runs a new process's first three checks. Returns the record at the time that it permitted a bootstrap, and what it logged. */
  async function start(state: Partial<EngineApi>, ordinal = 0): Promise<{ permittedWith: unknown; log: string }> {
    const result = { permittedWith: null as unknown, log: '' };
    const statefulSet = api.statefulSetOf(ordinal);
    const initialize = (): null => {
      result.permittedWith ??= api.record;
      return null;
    };
    const engine = { lineage: null, hasFoundCluster: false, incarnation: 'first', initialize, ...state } as EngineApi;
    const logger = { log: (_: string, message: string) => void (result.log += message), failure: () => undefined, writeLines: () => true };
    const initializer = new Initializer(statefulSet, logger, () => 0);
    for (let n = 0; n < 3; n++) await initializer.check(engine, () => Promise.resolve(podsAsMembers(statefulSet, 3)));
    return result;
  }

  it('records the bootstrap before it permits it, and permits it again only for the same data directory', async () => {
    for (let n = 0; n < 2; n++) expect(await start({})).toEqual({ permittedWith: { bootstrap: 'first' }, log: '' });
    expect(await start({ incarnation: 'second' })).toEqual({ permittedWith: null, log: expect.stringContaining('recover.sh') as string });
  });

  it.each([[null], [{}], [{ bootstrap: 'first' }]])(
    'turns the record %j into one that permits no bootstrap, as a member',
    async (record) => {
      api.record = record;
      await start(member, 2);
      expect(api.record).toEqual({ bootstrap: 'done' });
      expect((await start({})).permittedWith).toBeNull();
    },
  );

  it('does not bootstrap if it cannot create the record', async () => {
    api.mayCreateRecord = false;
    expect(await start({})).toEqual({ permittedWith: null, log: expect.stringContaining('ConfigMap grove-bootstrap') as string });
  });

  it.each([
    ['another pod than the first', {}, 1],
    ['a pod that has found a cluster', { hasFoundCluster: true }, 0],
  ])('does nothing in %s', async (_, state, ordinal) => {
    expect([await start(state, ordinal), api.record]).toEqual([{ permittedWith: null, log: '' }, null]);
  });
});
