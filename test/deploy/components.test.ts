import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { IStatefulSet } from 'kubernetes-models/apps/v1/StatefulSet';
import type { ICronJob } from 'kubernetes-models/batch/v1/CronJob';
import type { INetworkPolicy } from 'kubernetes-models/networking.k8s.io/v1/NetworkPolicy';
import type { IRoleBinding } from 'kubernetes-models/rbac.authorization.k8s.io/v1/RoleBinding';
import { repositoryRoot } from '../cluster/repository';
import { objectsFrom, ofKind, type KubernetesObject } from './chart';
import { isBuiltIn, schemaViolation } from './kubernetes-schema';

const directory = join(repositoryRoot, 'deploy', 'kubernetes');
const components = readdirSync(join(directory, 'overlays'));
const tlsModes = ['insecure', 'tls', 'cert-manager'];
const features = components.filter((name) => !tlsModes.includes(name));
const hasKubectl = spawnSync('kubectl', ['kustomize', '--help']).status === 0;

/** Returns the objects that `kubectl apply -k` creates with these components, with `prod` as the namespace for certificates. */
function rendered(enabled: readonly string[], hasBackup: boolean): KubernetesObject[] {
  const copy = mkdtempSync(join(tmpdir(), 'grove-manifests-'));
  const edit = (file: string, from: RegExp, to: string): void =>
    writeFileSync(join(copy, file), readFileSync(join(copy, file), 'utf8').replace(from, to));
  try {
    cpSync(directory, copy, { recursive: true });
    const list = enabled.map((name) => `overlays/${name}`).join();
    edit('kustomization.yaml', /^resources:/m, `components: [${list}]\nresources:${hasBackup ? '\n  - backup.yaml' : ''}`);
    edit('overlays/cert-manager/namespace.yaml', /namespace: default/, 'namespace: prod');
    return objectsFrom('kubectl', ['kustomize', copy]);
  } finally {
    rmSync(copy, { recursive: true });
  }
}

(hasKubectl ? describe : describe.skip)('the Kustomize components (need kubectl)', () => {
  it.each([...components.map((name) => [name]), ...tlsModes.map((mode) => [mode, ...features])])(
    '%s: renders valid objects, with and without backups',
    (...enabled) => {
      for (const hasBackup of [false, true]) {
        const objects = rendered(enabled, hasBackup);
        expect(objects.filter(isBuiltIn).flatMap((object) => schemaViolation({ file: enabled.join(), object }) ?? [])).toEqual([]);
        expect(objects).not.toEqual(rendered([], hasBackup));
      }
    },
  );

  it('keep the file names of the released components', () => {
    const released = {
      'cert-manager': ['authorities.yaml', 'certificates.yaml', 'service.yaml', 'stateful-set.yaml'],
      monitoring: ['prometheus-rule.yaml', 'service-monitor.yaml'],
      'network-policy': ['network-policy.yaml'],
    };
    for (const [name, files] of Object.entries(released)) {
      expect(readdirSync(join(directory, 'overlays', name))).toEqual(expect.arrayContaining(files));
    }
  });

  it('add to the environment of the replicas without replacing it', () => {
    const names = (enabled: readonly string[]): string[] =>
      ofKind<IStatefulSet>(rendered(enabled, false), 'StatefulSet')[0]?.spec?.template.spec?.containers[0]?.env?.map(({ name }) => name) ??
      [];
    const added = ['GROVE_ZOOKEEPER', 'GROVE_PEER_TLS_CA', 'GROVE_SUPERUSER_DIGEST', 'GROVE_TOKEN_KUBERNETES'];
    expect(names([...features, 'cert-manager'])).toEqual(expect.arrayContaining([...names([]), ...added]));
  });

  it('cert-manager: gives the backup the CA certificate, but no private key', () => {
    const pod = ofKind<ICronJob>(rendered(['cert-manager'], true), 'CronJob')[0]?.spec?.jobTemplate.spec?.template.spec;
    expect(pod?.containers[0]?.env).toContainEqual({ name: 'GROVE_TLS_CA', value: '/etc/grove/client-tls/ca.crt' });
    expect(pod?.volumes?.flatMap(({ secret }) => secret?.items ?? [])).toEqual([{ key: 'ca.crt', path: 'ca.crt' }]);
  });

  it('cert-manager: puts the configured namespace into the certificate, and keeps the released names', () => {
    const objects = rendered(['cert-manager'], false);
    const names = ofKind<{ spec: { dnsNames?: string[] } }>(objects, 'Certificate').flatMap(({ spec }) => spec.dnsNames ?? []);
    expect(names).toEqual(
      expect.arrayContaining(['grove.prod.svc', '*.grove-peers.prod.svc', 'localhost', 'grove', 'grove-8.grove-peers']),
    );
    expect(names.join()).not.toContain('default');
    expect(objects.map(({ metadata }) => metadata.name)).not.toContain('grove-namespace');
  });

  it.each(tlsModes)('%s: has the immutable fields of the released manifests, unlike the base, and leaves the Secrets alone', (mode) => {
    const immutable = (objects: readonly KubernetesObject[]): unknown[] => [
      ofKind<IStatefulSet>(objects, 'StatefulSet')[0]?.spec?.selector,
      ofKind<IRoleBinding>(objects, 'RoleBinding')[0]?.roleRef.name,
    ];
    const released = [{ matchLabels: { 'app.kubernetes.io/name': 'grove' } }, 'grove'];
    const objects = rendered([mode], false);
    expect(immutable(objects)).toEqual(released);
    expect(immutable(rendered([], false))).toEqual([
      expect.objectContaining({ matchExpressions: expect.anything() as unknown }),
      expect.stringContaining('insecure'),
    ]);
    const others = objects.filter(({ kind }) => ['Secret', 'Deployment', 'Role'].includes(kind));
    expect(others.map(({ kind, metadata }) => `${kind}/${metadata.name}`)).toEqual(['Role/grove']);
  });

  it.each([
    [[], true],
    [['insecure'], false],
    [['insecure', 'network-policy'], true],
    [['network-policy', 'tls'], true],
  ])('with %j, a NetworkPolicy selects the replicas: %s', (enabled, isSelected) => {
    const objects = rendered(enabled, false);
    const labels = ofKind<IStatefulSet>(objects, 'StatefulSet')[0]?.spec?.template.metadata?.labels ?? {};
    const selector = ofKind<INetworkPolicy>(objects, 'NetworkPolicy')[0]?.spec?.podSelector?.matchLabels ?? { absent: '' };
    expect(Object.entries(selector).every(([key, value]) => labels[key] === value)).toBe(isSelected);
  });
});
