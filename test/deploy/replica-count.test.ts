import { rmSync, writeFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { ReplicaCounter } from '@grove/replica/internal/kubernetes/replica-count';
import { KubernetesApi, type ApiBehavior } from './kubernetes-api';

const hasIpv6 = Object.values(networkInterfaces())
  .flat()
  .some((found) => found?.address === '::1');
if (!hasIpv6) process.stderr.write('left out: an API on IPv6: this machine has no ::1\n');

describe.each(hasIpv6 ? ['127.0.0.1', '::1'] : ['127.0.0.1'])('the replica count from an API server at %s', (host) => {
  let api: KubernetesApi;
  let counter: ReplicaCounter;

  beforeEach(async () => {
    api = await KubernetesApi.start({ replicas: 3, host });
    counter = new ReplicaCounter(api.statefulSetOf(0));
  });

  afterEach(() => api.stop());

  it('follows kubectl scale and distinguishes a deleted StatefulSet from zero replicas', async () => {
    expect(await counter.fetch()).toEqual({ type: 'wanted', replicas: 3 });
    api.scale(0);
    expect(await counter.fetch()).toEqual({ type: 'wanted', replicas: 0 });
    api.delete();
    expect(await counter.fetch()).toEqual({ type: 'deleted' });
    api.scale(5);
    expect(await counter.fetch()).toEqual({ type: 'wanted', replicas: 5 });
  });

  it.each<[ApiBehavior, string]>([
    ['hangs', 'timed out after'],
    ['breaks', 'is unreachable'],
    ['forbids', 'access.yaml'],
    ['fails', 'returned HTTP status 500: etcdserver'],
    ['garbage', 'does not describe the StatefulSet grove'],
    ['another kind', 'does not describe the StatefulSet grove'],
    ['no replicas', 'does not describe the StatefulSet grove'],
  ])(
    'is unknown if the API server behavior is "%s"',
    async (behavior, words) => {
      api.behavior = behavior;
      expect(await counter.fetch()).toEqual({
        type: 'unknown',
        problem: expect.stringContaining(words) as string,
        ...(behavior === 'forbids' && { isDenied: true }),
      });
      api.behavior = 'answers';
      expect(await counter.fetch()).toEqual({ type: 'wanted', replicas: 3 });
    },
    20_000,
  );

  it.each([
    [host, 'wanted'],
    ['another.example', 'unknown'],
  ])('from a server whose certificate has only the name %s is %s', async (name, type) => {
    const named = await KubernetesApi.start({ replicas: 3, host, names: [name] });
    const count = await new ReplicaCounter(named.statefulSetOf(0)).fetch();
    await named.stop();
    expect(count.type).toBe(type);
  });

  it('is unknown without a service account or with an untrusted server certificate', async () => {
    writeFileSync(join(api.accountDir, 'ca.crt'), 'none');
    expect(await counter.fetch()).toMatchObject({ type: 'unknown', problem: expect.stringContaining('is unreachable') as string });
    rmSync(join(api.accountDir, 'token'));
    expect(await counter.fetch()).toMatchObject({
      type: 'unknown',
      problem: expect.stringContaining('automountServiceAccountToken') as string,
    });
  });
});
