import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { ReplicaStatus } from '../cluster/grove-cluster';
import { newDataDirectory, repositoryRoot } from '../cluster/repository';
import { UnaryClient } from '../cluster/unary-client';
import { until } from '../cluster/until';
import { FakeStatefulSet, livenessPath, readinessPath, statefulSet } from './fake-stateful-set';
import { KubernetesApi } from './kubernetes-api';

describe('three replicas with the environment from the manifests', () => {
  const directory = newDataDirectory('pods');
  const ordinals = [0, 1, 2];
  let api: KubernetesApi;
  let set: FakeStatefulSet;
  let passed = false;

  beforeAll(async () => {
    api = await KubernetesApi.start({ replicas: ordinals.length });
    set = new FakeStatefulSet(api, directory, 42);
    await set.scale(ordinals.length);
  }, 60_000);

  afterAll(async () => {
    await set.stop().finally(() => api.stop());
    if (passed) rmSync(directory, { recursive: true, force: true });
  });

  it('use their ordinal plus one as the replica ID and pass the probes', async () => {
    for (const ordinal of ordinals) {
      const status: ReplicaStatus = await set.status(ordinal);
      expect(status.replica).toBe(ordinal + 1);
      expect((await fetch(set.url(ordinal, livenessPath))).status).toBe(200);
    }
  });

  it('replicate a write to another pod', async () => {
    const [writer, reader] = [new UnaryClient(set.endpoint(0)), new UnaryClient(set.endpoint(2))];
    try {
      const written = await writer.create('/from-a-pod', Buffer.from('hello'));
      const read = await reader.getData('/from-a-pod', { min_zxid: written.zxid });
      expect(read.data.toString()).toBe('hello');
    } finally {
      for (const client of [writer, reader]) client.close();
    }
  });

  it('do not admit a tenth pod, which keeps running and reports the reason', async () => {
    set.start(9);
    const response = await until('it answers', 10_000, () => fetch(set.url(9, readinessPath)));
    expect({ code: response.status, text: await response.text() }).toEqual({
      code: 503,
      text: expect.stringContaining('kubectl scale statefulset grove --replicas=9') as string,
    });
    expect((await fetch(set.url(9, livenessPath))).status).toBe(200);
    expect(await set.end(9)).toEqual({ code: 0, signal: null });
  });

  it('shut down gracefully on SIGTERM and keep their data across a restart', async () => {
    api.scale(0);
    expect(await Promise.all(ordinals.map((ordinal) => set.end(ordinal)))).toEqual(ordinals.map(() => ({ code: 0, signal: null })));
    await set.scale(ordinals.length);
    const client = new UnaryClient(set.endpoint(0));
    try {
      expect((await client.getData('/from-a-pod', { consistency: 'CONSISTENCY_LINEARIZABLE' })).data.toString()).toBe('hello');
    } finally {
      client.close();
    }
    passed = true;
  }, 120_000);
});

describe('the image', () => {
  const dockerfile = readFileSync(join(repositoryRoot, 'deploy', 'Dockerfile'), 'utf8');

  it('uses the same malloc settings as npm start and the tests', () => {
    const files = ['deploy/Dockerfile', 'packages/local-cluster/src/replica-process.ts', 'test/cluster/grove-cluster.ts'];
    const set = files.map((file) => /MALLOC_ARENA_MAX\W+(\d+)/.exec(readFileSync(join(repositoryRoot, file), 'utf8'))?.[1]);
    expect(set).toEqual(['2', '2', '2']);
  });

  it('runs the package binary with the user and ports from the manifests', () => {
    const { bin } = JSON.parse(readFileSync(join(repositoryRoot, 'package.json'), 'utf8')) as { readonly bin: Record<string, string> };
    const [, program = ''] = /^ENTRYPOINT \["tini", "--", "([^"]+)"\]$/m.exec(dockerfile) ?? [];
    expect(Object.keys(bin)).toContain(program);
    const security = statefulSet.spec?.template.spec?.securityContext;
    expect(dockerfile).toContain(`USER ${security?.runAsUser ?? ''}:${security?.runAsGroup ?? ''}`);
    const ports = (statefulSet.spec?.template.spec?.containers[0]?.ports ?? []).map(({ containerPort }) => containerPort);
    expect(dockerfile).toContain(`EXPOSE ${ports.join(' ')}`);
    expect(dockerfile).toContain(`VOLUME ${statefulSet.spec?.template.spec?.containers[0]?.volumeMounts?.[0]?.mountPath ?? ''}`);
  });
});
