import { PodResolver } from '@grove/replica/internal/kubernetes/pod-resolver';
import { until } from '../cluster/until';
import { KubernetesApi, type ApiBehavior } from './kubernetes-api';

describe('resolving pods through the Kubernetes API', () => {
  const host = 'grove-1.grove-peers';
  let api: KubernetesApi;
  let resolver: PodResolver;
  let nowMs: number;

  beforeEach(async () => {
    api = await KubernetesApi.start({ replicas: 3 });
    api.podIps.set('grove-1', '127.0.0.2');
    nowMs = 0;
    resolver = new PodResolver(api.statefulSetOf(0), () => nowMs);
  });

  afterEach(() => api.stop());

  const resolve = (name = host): Promise<readonly string[] | null> => resolver.resolve(name, () => undefined);
  /** Repeats the lookup, because a slow machine can miss the time for which a lookup waits. */
  const resolvesTo = (expected: readonly string[]): Promise<boolean> =>
    until(`the addresses are [${expected.join()}]`, 5_000, async () => (await resolve())?.join() === expected.join());

  it('follows a pod through its replacement, with one request per 200 ms', async () => {
    await Promise.all([resolvesTo(['127.0.0.2']), resolve(), resolve()]);
    api.podIps.delete('grove-1');
    nowMs += 199;
    expect([await resolve(`${host}.default.svc.cluster.local`), api.podRequests]).toEqual([['127.0.0.2'], 1]);
    nowMs += 1;
    await resolvesTo([]);
    for (const address of [null, '127.0.0.3']) {
      api.podIps.set('grove-1', address);
      nowMs += 200;
      await resolvesTo(address === null ? [] : [address]);
    }
    expect(api.podRequests).toBe(4);
  });

  it.each(['elsewhere', 'grove-1.grove-peers.other.svc', 'grove-9.grove-peers'])('leaves %s to DNS', async (name) => {
    expect([await resolve(name), api.podRequests]).toEqual([null, 0]);
  });

  it.each<ApiBehavior>(['hangs', 'forbids', 'fails', 'garbage', 'another kind'])(
    'falls back to DNS and backs off if the API server behavior is "%s"',
    async (behavior) => {
      api.behavior = behavior;
      expect(await resolve()).toBeNull();
      await until('the request has arrived', 5_000, () => api.podRequests > 0);
      nowMs += 1_999;
      expect([await resolve(), api.podRequests]).toEqual([null, 1]);
    },
  );

  it('reports a late answer, and uses it while the API stays slow', async () => {
    api.podDelayMs = 400;
    let isOutdated = false;
    expect(await resolver.resolve(host, () => (isOutdated = true))).toBeNull();
    await until('the answer has arrived', 5_000, () => isOutdated);
    nowMs += 1_000;
    expect(await resolve()).toEqual(['127.0.0.2']);
  });
});
