import { readConfiguration } from '@grove/replica/internal/configuration/configuration';
import { withClaimDefaults } from './chart';
import { schemaViolation, unknownFields } from './kubernetes-schema';
import { insecure, manifest, podsOf, readManifests, type Manifest } from './manifests';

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

  const set = manifest('StatefulSet', 'grove');
  const peers = manifest('Service', 'grove-peers');
  const container = set.spec?.template.spec?.containers[0];

  it('publish DNS names for pods that are not ready, so that the cluster can bootstrap', () => {
    expect(peers.metadata?.name).toBe(set.spec?.serviceName);
    expect(peers.spec?.clusterIP).toBe('None');
    expect(peers.spec?.publishNotReadyAddresses).toBe(true);
    expect(set.spec?.podManagementPolicy).toBe('Parallel');
  });

  it('keep the immutable fields of the released StatefulSet', () => {
    expect(set.spec?.selector.matchLabels).toEqual({ 'app.kubernetes.io/name': 'grove' });
    expect(set.spec?.serviceName).toBe('grove-peers');
    expect(set.spec?.volumeClaimTemplates).toEqual([
      withClaimDefaults({
        metadata: { name: 'data' },
        spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '20Gi' } } },
      }),
    ]);
  });

  it('use selectors that match the pod labels', () => {
    const labels = { 'app.kubernetes.io/name': 'grove', 'app.kubernetes.io/instance': 'grove' };
    expect(set.spec?.template.metadata?.labels).toMatchObject(labels);
    expect(peers.spec?.selector).toEqual(labels);
    expect(manifest('Service', 'grove').spec?.selector).toEqual(labels);
    expect(manifest('PodDisruptionBudget', 'grove').spec?.selector?.matchLabels).toEqual(labels);
  });

  it('derive member addresses from the headless Service and replica IDs from the ordinals', () => {
    const found = podsOf(set)
      .map(insecure)
      .map(({ env, hostname }) => {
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

  it('allow the pods to access only their own objects, and not the CAs', () => {
    const { name } = set.metadata ?? {};
    const pod = set.spec?.template.spec;
    const binding = manifest('RoleBinding', 'grove');
    expect(pod).toMatchObject({
      serviceAccountName: manifest('ServiceAccount', 'grove').metadata?.name,
      automountServiceAccountToken: true,
    });
    expect(binding.subjects).toEqual([{ kind: 'ServiceAccount', name: pod?.serviceAccountName }]);
    expect(manifest('Role', binding.roleRef.name).rules).toEqual([
      { apiGroups: ['apps'], resources: ['statefulsets'], resourceNames: [name], verbs: ['get'] },
      { apiGroups: [''], resources: ['pods'], resourceNames: podsOf(set, 9).map(({ hostname }) => hostname), verbs: ['get'] },
      { apiGroups: [''], resources: ['namespaces'], verbs: ['get'] },
      { apiGroups: [''], resources: ['configmaps'], resourceNames: ['grove-bootstrap'], verbs: ['get', 'create', 'patch'] },
      { apiGroups: [''], resources: ['secrets'], resourceNames: ['grove-superuser'], verbs: ['get', 'create', 'patch'] },
    ]);
  });

  it("contain the CAs' Secret, so that it is not pruned, but no data of which the pods keep no copy", () => {
    const stores = manifests.map(({ object }) => object).filter(({ kind }) => ['Secret', 'ConfigMap'].includes(kind));
    expect(stores.map(({ metadata }) => metadata.name)).toEqual(['grove-authorities']);
  });

  it('allow enough time for a graceful shutdown', () => {
    const grace = set.spec?.template.spec?.terminationGracePeriodSeconds ?? 0;
    const env = podsOf(set)[0]?.env ?? {};
    expect(grace * 1_000).toBeGreaterThan(Number(env['GROVE_SHUTDOWN_QUORUM_WAIT_MS']) + Number(env['GROVE_SHUTDOWN_TIMEOUT_MS']));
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
