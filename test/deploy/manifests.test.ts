import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { IStatefulSet } from 'kubernetes-models/apps/v1/StatefulSet';
import type { IService } from 'kubernetes-models/v1/Service';
import { readConfiguration } from '@grove/replica/dist/configuration/configuration';
import { repositoryRoot } from '../cluster/repository';
import { schemaViolation, unknownFields } from './kubernetes-schema';
import { manifest, podsOf, readManifests, withOptions, type Manifest } from './manifests';

describe('the manifests', () => {
  const manifests = readManifests();

  it.each(manifests.map((one) => [`${one.object.kind} ${one.object.metadata.name}`, one] as const))(
    '%s matches its schema',
    (_name, one) => {
      expect(schemaViolation(one)).toBeNull();
    },
  );

  it('contain no unknown fields', () => {
    expect(unknownFields(manifests)).toEqual([]);
  });

  it('fail validation with a wrong value, a missing name or a misspelled probe', () => {
    const broken = (change: (text: string) => string): Manifest[] =>
      manifests.map(({ file, object }) => ({ file, object: JSON.parse(change(JSON.stringify(object))) as Manifest['object'] }));
    const faults = (changed: Manifest[]): string[] => changed.flatMap((one) => schemaViolation(one) ?? []);
    expect(faults(broken((text) => text.replace('"replicas":3', '"replicas":"three"')))).toEqual([expect.stringContaining('replicas')]);
    expect(faults(broken((text) => text.replace('"name":"replica"', '"nom":"replica"')))).toEqual([
      expect.stringContaining('required property name'),
    ]);
    expect(unknownFields(broken((text) => text.replace('"readinessProbe":', '"readynessProbe":')))).toEqual([
      expect.stringContaining('readynessProbe'),
    ]);
  });

  it('include valid optional TLS settings that mount the files they refer to', () => {
    const optional = readManifests(withOptions);
    expect(optional.flatMap((one) => schemaViolation(one) ?? [])).toEqual([]);
    expect(unknownFields(optional)).toEqual([]);
    const set = optional.find(({ object }) => object.kind === 'StatefulSet')?.object as unknown as IStatefulSet;
    const [container] = set.spec?.template.spec?.containers ?? [];
    const settings = readFileSync(join(repositoryRoot, 'services', 'replica', 'src', 'configuration', 'settings.ts'), 'utf8');
    const tls = (container?.env ?? []).filter(({ name }) => /_TLS_|SUPERUSER/.test(name));
    expect(tls).toHaveLength(7);
    for (const { name, value } of tls) {
      expect(settings).toContain(`'${name.replace('GROVE_', '').toLowerCase().replaceAll('_', '-')}':`);
      const mount = container?.volumeMounts?.find(({ mountPath }) => value?.startsWith(`${mountPath}/`) === true);
      if (value !== undefined) expect(set.spec?.template.spec?.volumes?.map((volume) => volume.name)).toContain(mount?.name);
    }
    // TLS is disabled by default.
    expect(Object.keys(podsOf(manifest('StatefulSet', 'grove'))[0]?.env ?? {})).not.toContain(tls[0]?.name);
  });

  it('include an optional ZooKeeper port for the replica, the pod and both Services', () => {
    const optional = readManifests(withOptions).map(({ object }) => object);
    const ofKind = (kind: string): unknown[] => optional.filter((object) => object.kind === kind);
    const [set] = ofKind('StatefulSet') as IStatefulSet[];
    const [container] = set?.spec?.template.spec?.containers ?? [];
    const port = container?.ports?.find(({ name }) => name === 'zookeeper')?.containerPort;
    const env = Object.fromEntries(
      (container?.env ?? []).flatMap(({ name, value }) => (/_TLS_|SUPERUSER/.test(name) ? [] : [[name, value]])),
    );
    const read = (variables: NodeJS.ProcessEnv): unknown => {
      const result = readConfiguration([], variables, 'grove-0', '0');
      return result.type === 'configuration' ? result.configuration.zooKeeper : result;
    };
    expect(read(env)).toMatchObject({ isOn: true, port });
    const services = ofKind('Service') as IService[];
    expect(services.map(({ spec }) => spec?.ports?.find(({ targetPort }) => targetPort === 'zookeeper')?.port)).toEqual([port, port]);
    // The ZooKeeper port is disabled by default.
    expect(read(podsOf(manifest('StatefulSet', 'grove'))[0]?.env ?? {})).toMatchObject({ isOn: false });
    expect(JSON.stringify(readManifests())).not.toMatch(/zookeeper/i);
  });

  const set = manifest('StatefulSet', 'grove');
  const peers = manifest('Service', 'grove-peers');
  const container = set.spec?.template.spec?.containers[0];

  it('publish DNS names for pods that are not ready, so that the cluster can bootstrap', () => {
    expect(peers.metadata?.name).toBe(set.spec?.serviceName);
    expect(peers.spec?.clusterIP).toBe('None');
    expect(peers.spec?.publishNotReadyAddresses).toBe(true);
    expect(set.spec?.podManagementPolicy).toBe('Parallel');
  });

  it('use selectors that match the pod labels', () => {
    const labels = set.spec?.template.metadata?.labels;
    expect(set.spec?.selector.matchLabels).toEqual(labels);
    expect(peers.spec?.selector).toEqual(labels);
    expect(manifest('Service', 'grove').spec?.selector).toEqual(labels);
    expect(manifest('PodDisruptionBudget', 'grove').spec?.selector?.matchLabels).toEqual(labels);
  });

  it('derive member addresses from the headless Service and replica IDs from the ordinals', () => {
    const found = podsOf(set).map(({ env, hostname }) => {
      const result = readConfiguration([], env, hostname, '0');
      return result.type === 'configuration' ? result.configuration : result;
    });
    const members = podsOf(set).map(({ dnsName }, ordinal) => ({
      id: ordinal + 1,
      peerAddress: `${dnsName}:7420`,
      clientAddress: `${dnsName}:7410`,
    }));
    expect(found).toMatchObject(members.map(({ id }) => ({ engine: { replica: id, initialMembers: members }, listenHost: '::' })));
  });

  it('allow the pods to read only their own StatefulSet', () => {
    const { name } = set.metadata ?? {};
    const pod = set.spec?.template.spec;
    const binding = manifest('RoleBinding', 'grove');
    expect(pod).toMatchObject({
      serviceAccountName: manifest('ServiceAccount', 'grove').metadata?.name,
      automountServiceAccountToken: true,
    });
    expect(binding.subjects).toEqual([{ kind: 'ServiceAccount', name: pod?.serviceAccountName }]);
    expect(binding.roleRef).toMatchObject({ kind: 'Role', name: manifest('Role', 'grove').metadata?.name });
    expect(manifest('Role', 'grove').rules).toEqual([
      { apiGroups: ['apps'], resources: ['statefulsets'], resourceNames: [name], verbs: ['get'] },
    ]);
  });

  it('allow enough time for a graceful shutdown', () => {
    const grace = set.spec?.template.spec?.terminationGracePeriodSeconds ?? 0;
    expect(grace * 1_000).toBeGreaterThan(Number(podsOf(set)[0]?.env['GROVE_SHUTDOWN_TIMEOUT_MS']));
  });

  it('route Services and probes to ports that the container has', () => {
    const names = (container?.ports ?? []).map(({ name }) => name);
    const services = [peers, manifest('Service', 'grove')].flatMap((service) => service.spec?.ports ?? []);
    const probes = [container?.startupProbe, container?.livenessProbe, container?.readinessProbe].map((probe) => probe?.httpGet?.port);
    for (const port of [...services.map(({ targetPort }) => targetPort), ...probes]) expect(names).toContain(port);
  });

  it('keep the data on the claimed volume and the rest read-only', () => {
    const mount = container?.volumeMounts?.[0];
    expect(set.spec?.volumeClaimTemplates?.map(({ metadata }) => metadata?.name)).toEqual([mount?.name]);
    expect(podsOf(set)[0]?.env['GROVE_DATA_DIR']?.startsWith(`${mount?.mountPath ?? ''}/`)).toBe(true);
    expect(container?.securityContext?.readOnlyRootFilesystem).toBe(true);
    expect(set.spec?.template.spec?.securityContext?.runAsNonRoot).toBe(true);
  });
});
