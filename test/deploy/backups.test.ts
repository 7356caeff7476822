import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { ICronJob } from 'kubernetes-models/batch/v1/CronJob';
import type { IPersistentVolumeClaim } from 'kubernetes-models/v1/PersistentVolumeClaim';
import { run } from '@grove/cli';
import { newDataDirectory, repositoryRoot } from '../cluster/repository';
import { schemaViolation, unknownFields } from './kubernetes-schema';
import { manifest, podsOf, readManifestsOf } from './manifests';

const set = manifest('StatefulSet', 'grove');
const pod = set.spec?.template.spec;
const [replica] = pod?.containers ?? [];

it('backup.yaml is valid', () => {
  const manifests = readManifestsOf('backup.yaml');
  expect(manifests.flatMap((one) => schemaViolation(one) ?? [])).toEqual([]);
  expect(unknownFields(manifests)).toEqual([]);
});

describe('the nightly backup', () => {
  const [claim, cronJob] = readManifestsOf('backup.yaml').map(({ object }) => object as unknown) as [IPersistentVolumeClaim, ICronJob];
  const jobPod = cronJob.spec?.jobTemplate.spec?.template.spec;
  const [container] = jobPod?.containers ?? [];

  it('runs a valid command that exists in the image', async () => {
    const { bin } = JSON.parse(readFileSync(join(repositoryRoot, 'package.json'), 'utf8')) as { readonly bin: Record<string, string> };
    expect(container?.command?.slice(0, 2)).toEqual(['tini', '--']);
    expect(Object.keys(bin)).toContain(container?.command?.[2]);
    const args = container?.args ?? [];
    expect(args[args.indexOf('--dir') + 1]).toBe(container?.volumeMounts?.[0]?.mountPath);
    const lines: string[] = [];
    const terminal = {
      out: () => undefined,
      note: (line: string) => void lines.push(line),
      progress: () => undefined,
      isInteractive: false,
      readStdin: () => Promise.resolve(new Uint8Array(0)),
      interrupted: new Promise<void>(() => undefined),
    };
    const directory = newDataDirectory('nightly-backup');
    // The command is expected to fail only when it tries to connect. Getting that far shows that its arguments are valid.
    const code = await run(
      args.map((arg) => (arg === '/backup' ? directory : arg)),
      { GROVE_ENDPOINTS: '127.0.0.1:1' },
      terminal,
    );
    rmSync(directory, { recursive: true });
    expect({ code, last: lines.pop() }).toEqual({ code: 1, last: expect.stringContaining('no replica delivered a snapshot') as string });
  });

  it('connects to all pods as the configured superuser, using valid settings', () => {
    const env = new Map(container?.env?.map((each) => [each.name, each]));
    expect(env.get('GROVE_ENDPOINTS')?.value).toBe(
      podsOf(set)
        .map(({ dnsName }) => `${dnsName}:7410`)
        .join(','),
    );
    const digest = replica?.env?.find(({ name }) => name === 'GROVE_SUPERUSER_DIGEST');
    expect(env.get('GROVE_AUTH')?.valueFrom?.secretKeyRef?.name).toBe(digest?.valueFrom?.secretKeyRef?.name);
    const sources = ['program.ts', 'commands/global-options.ts']
      .map((file) => readFileSync(join(repositoryRoot, 'services', 'cli', 'src', file), 'utf8'))
      .join('');
    for (const name of env.keys()) expect(sources).toContain(name);
  });

  it('mounts its volumes and uses the same security context as the replicas', () => {
    const volumes = jobPod?.volumes?.map(({ name }) => name);
    expect(container?.volumeMounts?.map(({ name }) => name)).toEqual(volumes);
    expect(jobPod?.volumes?.[0]?.persistentVolumeClaim?.claimName).toBe(claim.metadata?.name);
    expect(jobPod?.securityContext).toEqual(pod?.securityContext);
    expect(container?.securityContext).toEqual(replica?.securityContext);
    expect(cronJob.spec?.jobTemplate.spec?.template.metadata?.labels).not.toEqual(
      pod === undefined ? {} : set.spec?.template.metadata?.labels,
    );
  });
});
