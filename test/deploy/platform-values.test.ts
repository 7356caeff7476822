import { spawnSync } from 'node:child_process';
import { cpSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { IStatefulSet } from 'kubernetes-models/apps/v1/StatefulSet';
import type { ICronJob } from 'kubernetes-models/batch/v1/CronJob';
import type { IJob } from 'kubernetes-models/batch/v1/Job';
import type { IPersistentVolumeClaim } from 'kubernetes-models/v1/PersistentVolumeClaim';
import type { IPodTemplateSpec } from 'kubernetes-models/v1/PodTemplateSpec';
import type { IService } from 'kubernetes-models/v1/Service';
import { newDataDirectory } from '../cluster/repository';
import { ReleasedFile, releasedProgram } from '../compat/release';
import { AS_INSTALL, chartDirectory, objectsFrom, ofKind, type KubernetesObject } from './chart';
import { isBuiltIn, schemaViolation } from './kubernetes-schema';

const networkPolicy = { enabled: true };
/** Enables every kind of pod, except that of tls.mode=auto. */
const allPods = {
  tls: { mode: 'secrets' },
  networkPolicy,
  backup: { enabled: true },
  zookeeper: { enabled: true },
  migration: { enabled: true, statefulSet: 'zk', replicaCount: 1 },
};
const digest = `sha256:${'a'.repeat(64)}`;

/** Returns the replicas' pod, and then the other pods. */
function pods(objects: readonly KubernetesObject[]): IPodTemplateSpec[] {
  return [
    ...ofKind<IStatefulSet>(objects, 'StatefulSet').map(({ spec }) => spec?.template),
    ...ofKind<ICronJob>(objects, 'CronJob').map(({ spec }) => spec?.jobTemplate.spec?.template),
    ...ofKind<IJob>(objects, 'Job').map(({ spec }) => spec?.template),
    ...ofKind<IPodTemplateSpec>(objects, 'Pod'),
  ].flatMap((pod) => pod ?? []);
}

const variable = (pod: IPodTemplateSpec | undefined, name: string) =>
  pod?.spec?.containers[0]?.env?.filter((each) => each.name === name).map(({ value }) => value);

const directory = newDataDirectory('platform-values');
const parent = join(directory, 'parent');
beforeAll(() => {
  cpSync(chartDirectory, join(parent, 'charts', 'grove'), { recursive: true });
  writeFileSync(join(parent, 'Chart.yaml'), JSON.stringify({ apiVersion: 'v2', name: 'parent', version: '1.0.0' }));
});
afterAll(() => rmSync(directory, { recursive: true }));

for (const helm of ['helm', 'helm3']) {
  const isInstalled = spawnSync(helm, ['version']).status === 0;

  function template(chart: string, values: object, options: readonly string[]): KubernetesObject[] {
    const objects = objectsFrom(helm, ['template', 'grove', chart, '--values', '-', ...options], JSON.stringify(values));
    expect(objects.filter(isBuiltIn).flatMap((object) => schemaViolation({ file: 'chart', object }) ?? [])).toEqual([]);
    return objects;
  }

  (isInstalled ? it : it.skip)(
    `renders the same with the defaults of the latest release, as after --reuse-values (needs ${helm})`,
    () => {
      const copy = join(directory, helm);
      cpSync(chartDirectory, copy, { recursive: true });
      cpSync(join(releasedProgram(ReleasedFile.chart), 'values.yaml'), join(copy, 'values.yaml'));
      const values = {
        ...allPods,
        tls: { mode: 'cert-manager' },
        networkPolicy: { enabled: true, scrapers: [{ podSelector: {} }] },
        monitoring: { enabled: true },
        superuser: { existingSecret: 'admin' },
      };
      expect(template(copy, values, [AS_INSTALL])).toEqual(template(chartDirectory, values, [AS_INSTALL]));
    },
    60_000,
  );

  (isInstalled ? it : it.skip)(`records each cluster's name in an immutable object, whatever its alias is (needs ${helm})`, () => {
    const copy = join(directory, `aliases-${helm}`);
    cpSync(parent, copy, { recursive: true });
    const records = (aliases: readonly string[], values = {}) => {
      const dependencies = aliases.map((alias) => ({ name: 'grove', version: '*', alias }));
      writeFileSync(join(copy, 'Chart.yaml'), JSON.stringify({ apiVersion: 'v2', name: 'parent', version: '1.0.0', dependencies }));
      return ofKind<KubernetesObject>(template(copy, values, []), 'Secret').filter((secret) => 'type' in secret);
    };
    const record = (...names: string[]) => [
      { metadata: { name: 'grove-name-cannot-change' }, type: `grove/${names.join()}`, data: { names: btoa(names.join(' ')) } },
    ];
    expect(records(['a'])).toMatchObject(record('grove-a'));
    expect(records(['b'], { b: { nameOverride: 'c' } })).toMatchObject(record('grove-c'));
    expect(records(['a', 'b'])).toMatchObject(record('grove-a', 'grove-b'));
    expect(records(['z', 'b'], { z: { fullnameOverride: 'grove-a' } })).toMatchObject(record('grove-a', 'grove-b'));
    expect(records(['a', 'b'], { a: { allowNewCluster: true } })).toMatchObject(record('grove-b'));
  });

  (isInstalled ? it : it.skip)(`leaves the user IDs to OpenShift if a parent chart's values.yaml says so (needs ${helm})`, () => {
    const copy = join(directory, `openshift-${helm}`);
    cpSync(parent, copy, { recursive: true });
    writeFileSync(join(copy, 'values.yaml'), JSON.stringify({ grove: { ...allPods, openShift: true } }));
    const contexts = pods(template(copy, {}, [AS_INSTALL])).map(({ spec }) => spec?.securityContext);
    expect(contexts).toMatchObject(Array(5).fill({ runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } }));
    expect(JSON.stringify(contexts)).not.toMatch(/"(runAsUser|runAsGroup|fsGroup)"/);
  });

  (isInstalled ? describe : describe.skip).each(['chart', 'subchart'])(`the %s (needs ${helm})`, (role) => {
    const render = ({ global = {}, ...values }: Record<string, unknown>, options = [AS_INSTALL]) =>
      role === 'chart' ? template(chartDirectory, { global, ...values }, options) : template(parent, { global, grove: values }, options);

    it.each(['auto', 'cert-manager'])('renders tls.mode=%s repeatably, without a password, a key or a test pod', (mode) => {
      const values = { backup: { enabled: true }, tls: { mode }, networkPolicy };
      const objects = render(values, []);
      expect(render(values, [])).toEqual(objects);
      expect(objects.filter(({ kind }) => ['Secret', 'ConfigMap'].includes(kind)).map(({ metadata }) => metadata.name)).toEqual([
        ...(mode === 'auto' ? ['grove-authorities'] : []),
        'grove-name-cannot-change',
      ]);
      expect(pods(objects)[0]?.spec?.initContainers).toMatchObject([{ name: 'check-name' }, { name: 'generate-password' }]);
      expect(ofKind(objects, 'Pod')).toEqual([]);
    });

    it('applies the shared values to every pod and object', () => {
      const objects = render({
        ...allPods,
        global: { imageRegistry: 'mirror.example', imagePullSecrets: ['a', { name: 'b' }] },
        image: { registry: 'other.example', digest },
        imagePullSecrets: [{ name: 'a' }],
        tls: { mode: 'cert-manager' },
        monitoring: { enabled: true, labels: { team: 'x' } },
        commonLabels: { team: 'x', 'app.kubernetes.io/instance': 'other' },
        commonAnnotations: { owner: 'y' },
        podLabels: { tier: '1', mesh: 'true' },
        podAnnotations: { note: '{{ text }}' },
        jobs: { podLabels: { mesh: 'false' } },
        containerSecurityContext: { readOnlyRootFilesystem: false, capabilities: { add: ['CHOWN'] } },
      });
      const common = { labels: { team: 'x', 'app.kubernetes.io/instance': 'grove' }, annotations: { owner: 'y' } };
      for (const { metadata } of [...objects, ...pods(objects)]) expect(metadata).toMatchObject(common);
      const container = {
        image: `mirror.example/grove@${digest}`,
        securityContext: {
          readOnlyRootFilesystem: false,
          allowPrivilegeEscalation: false,
          capabilities: { add: ['CHOWN'], drop: ['ALL'] },
        },
      };
      expect(pods(objects)).toMatchObject(
        ['true', 'false', 'false', 'false', 'false'].map((mesh) => ({
          metadata: { labels: { tier: '1', mesh }, annotations: { note: '{{ text }}' } },
          spec: { imagePullSecrets: [{ name: 'a' }, { name: 'b' }], containers: [container] },
        })),
      );
    });

    it.each([
      ['fast', '', 'fast'],
      ['fast', 'own', 'own'],
      ['fast', '-', ''],
      ['-', '', ''],
    ])('turns the global storage class %j and the own class %j into %j', (global, storageClass, expected) => {
      const objects = render({ global: { storageClass: global }, persistence: { storageClass }, backup: { enabled: true, storageClass } });
      const claims = [
        ofKind<IStatefulSet>(objects, 'StatefulSet')[0]?.spec?.volumeClaimTemplates?.[0],
        ...ofKind<IPersistentVolumeClaim>(objects, 'PersistentVolumeClaim'),
      ];
      expect(claims.map((claim) => claim?.spec?.storageClassName)).toEqual([expected, expected]);
    });

    it('restarts a replica after a memory resize by default', () => {
      const policyOf = (values: Record<string, unknown>) => pods(render(values))[0]?.spec?.containers[0]?.resizePolicy;
      expect(policyOf({ restartOnMemoryResize: false })).toBeUndefined();
      expect(policyOf({})).toEqual([{ resourceName: 'memory', restartPolicy: 'RestartContainer' }]);
    });

    it("combines the replicas' values with the chart's own", () => {
      const nodeAffinity = { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [] } };
      const objects = render({
        tls: { mode: 'disabled' },
        global: { imageRegistry: 'mirror.example' },
        image: { repository: 'own.example/grove', tag: 'v1' },
        serviceAccount: { name: 'account', annotations: { role: 'arn' } },
        service: { type: 'NodePort', port: 80, nodePorts: { grpc: 30410 }, annotations: { a: 'b' } },
        affinity: { nodeAffinity },
        podAntiAffinity: 'required',
        spreadAcrossZones: true,
        topologySpreadConstraints: [{ topologyKey: 'topology.kubernetes.io/zone', maxSkew: 2, whenUnsatisfiable: 'DoNotSchedule' }],
        initContainers: [{ name: 'first', image: 'a' }],
        sidecars: [{ name: 'beside', image: 'a' }],
        startupProbe: { failureThreshold: 900 },
        livenessProbe: { enabled: false },
        readinessProbe: { tcpSocket: { port: 'grpc' } },
        extraEnv: [{ name: 'GROVE_LOG_LEVEL', value: 'debug' }],
        allowedHosts: ['*.example.com'],
      });
      const [replica, testPod] = pods(objects);
      expect(replica?.spec).toMatchObject({
        serviceAccountName: 'account',
        affinity: {
          nodeAffinity,
          podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: 'kubernetes.io/hostname' }] },
        },
        topologySpreadConstraints: [{ maxSkew: 2, labelSelector: { matchLabels: replica?.metadata?.labels } }],
        initContainers: [{ name: 'first' }],
        containers: [
          { image: 'own.example/grove:v1', startupProbe: { failureThreshold: 900, httpGet: { path: '/livez' } } },
          { name: 'beside' },
        ],
      });
      for (const field of ['livenessProbe', 'readinessProbe.httpGet']) expect(replica?.spec?.containers[0]).not.toHaveProperty(field);
      expect(variable(replica, 'GROVE_LOG_LEVEL')).toEqual(['debug']);
      expect(variable(replica, 'GROVE_ALLOWED_HOSTS')?.[0]?.split(',')).toContain('*.example.com');
      expect(testPod?.spec?.affinity).toEqual({ nodeAffinity });
      expect(variable(testPod, 'GROVE_ENDPOINTS')).toEqual(['grove:80']);
      expect(ofKind(objects, 'ServiceAccount')).toMatchObject([{ metadata: { name: 'account', annotations: { role: 'arn' } } }]);
      expect(ofKind(objects, 'RoleBinding')).toMatchObject([{ subjects: [{ name: 'account' }] }]);
      expect(ofKind(objects, 'Service')[1]).toMatchObject({
        metadata: { annotations: { a: 'b' } },
        spec: { type: 'NodePort', ports: [{ port: 80, nodePort: 30410 }] },
      });
    });

    it.each([
      ['default', true],
      ['dev', false],
      ['qa', false],
    ])('allows the host grove.%s only if it cannot be a public name', (namespace, isAllowed) => {
      const hosts = variable(pods(render({}, ['--namespace', namespace]))[0], 'GROVE_ALLOWED_HOSTS')?.[0]?.split(',');
      expect(hosts?.includes(`grove.${namespace}`)).toBe(isAllowed);
    });

    it('omits the objects that the platform provides', () => {
      const objects = render(
        { serviceAccount: { create: false, name: 'own' }, rbac: { create: false }, podDisruptionBudget: { enabled: false } },
        [],
      );
      const kinds = ['NetworkPolicy', 'Secret', 'Service', 'Deployment', 'StatefulSet'];
      expect(new Set(objects.map(({ kind }) => kind))).toEqual(new Set(kinds));
      expect(ofKind(objects, 'Deployment')).toMatchObject([{ spec: { template: { spec: { serviceAccountName: 'own' } } } }]);
    });

    it.each([
      [{ mode: 'disabled' }, ['kubernetes.io/h2c', 'tcp', 'http', 'tcp']],
      [{}, ['https', 'tls', 'http', 'tls']],
      [{ mode: 'secrets', allowPlaintext: { clients: true, peers: true } }, ['https', 'tcp', 'http', 'tcp']],
    ])('declares the protocols of tls=%j', (tls, expected) => {
      const services = ofKind<IService>(render({ tls, networkPolicy, zookeeper: { enabled: true } }), 'Service');
      expect(services.map(({ spec }) => spec?.ports?.map(({ appProtocol }) => appProtocol))).toEqual([
        expected,
        [expected[0], expected[3]],
      ]);
    });

    it.each([
      [{ requireClientCertificates: true }, {}],
      [{}, { settings: { 'client-tls-require': true } }],
      [{}, { extraEnv: [{ name: 'GROVE_CLIENT_TLS_REQUIRE', value: 'true' }] }],
    ])("gives its commands a certificate from the clients' issuer with %j %j", (tls, values) => {
      const objects = render({
        ...values,
        backup: { enabled: true },
        networkPolicy,
        tls: { ...tls, mode: 'cert-manager', issuerRef: { name: 'company' } },
      });
      const certificates = ofKind<{ spec: { secretName: string; issuerRef: { name: string } } }>(objects, 'Certificate');
      expect(Object.fromEntries(certificates.map(({ spec }) => [spec.secretName, spec.issuerRef.name]))).toEqual({
        'grove-client-tls': 'company',
        'grove-cli-tls': 'company',
        'grove-peer-authority': 'grove-self-signed',
        'grove-peer-tls': 'grove-peers',
      });
      expect(pods(objects).flatMap((pod) => variable(pod, 'GROVE_TLS_CERT') ?? [])).toHaveLength(3);
    });

    it.each([
      [{}, '26'],
      [{ schedule: '0 3 * * 1-5' }, '170'],
      [{ schedule: '0 3 1 * *' }, '746'],
      [{ maxAgeHours: 0 }, '0'],
    ])('expects a backup with %j within %s hours', (backup, hours) => {
      expect(variable(pods(render({ backup: { enabled: true, ...backup } }))[0], 'GROVE_SCHEDULED_BACKUP_MAX_AGE_HOURS')).toEqual([hours]);
    });
  });
}
