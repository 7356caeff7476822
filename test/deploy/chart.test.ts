import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { checkServerIdentity, type PeerCertificate } from 'node:tls';
import type { IDeployment } from 'kubernetes-models/apps/v1/Deployment';
import type { IStatefulSet } from 'kubernetes-models/apps/v1/StatefulSet';
import type { ICronJob } from 'kubernetes-models/batch/v1/CronJob';
import type { INetworkPolicy } from 'kubernetes-models/networking.k8s.io/v1/NetworkPolicy';
import type { IPod } from 'kubernetes-models/v1/Pod';
import type { IPodSpec } from 'kubernetes-models/v1/PodSpec';
import type { ISecret } from 'kubernetes-models/v1/Secret';
import type { IService } from 'kubernetes-models/v1/Service';
import { parse } from 'yaml';
import { newDataDirectory, repositoryRoot } from '../cluster/repository';
import { chartDirectory, hasHelm, ofKind, renderChart, type KubernetesObject } from './chart';
import { isBuiltIn, schemaViolation, unknownFields } from './kubernetes-schema';

interface Certificate {
  readonly spec: {
    readonly secretName: string;
    readonly dnsNames?: readonly string[];
    readonly commonName?: string;
    readonly privateKey?: object;
  };
}

interface ServiceMonitor {
  readonly spec: {
    readonly selector: { readonly matchLabels: object };
    readonly endpoints: readonly { readonly relabelings: readonly { action: string; sourceLabels: string[]; regex: string }[] }[];
  };
}

const features = ['zookeeper', 'superuser', 'serviceAccountTokens', 'backup', 'monitoring', 'networkPolicy'].map(
  (feature) => `${feature}.enabled=true`,
);
const everything = [...features, 'tls.mode=cert-manager'];
/**
 * Sets of features in which every two features are both on, both off, and each on without the other. The indexes of any two features
 * differ in some bit, so one set per value of each bit separates them.
 */
const pairwiseFeatures = [
  [],
  features,
  ...Array.from({ length: Math.ceil(Math.log2(features.length)) }, (_, bit) => bit).flatMap((bit) =>
    [0, 1].map((value) => features.filter((_, index) => (index >> bit) % 2 === value)),
  ),
];
/** What replacing a secured ZooKeeper adds to `everything`. */
const replacement = [
  ...['zookeeper.tlsPort=2281', 'zookeeper.adminPort=8080', 'zookeeper.keytabSecret=keytab'],
  ...['tls.allowPlaintext.clients=true', 'tls.allowPlaintext.peers=true'],
  ...['migration.enabled=true', 'migration.statefulSet=zk', 'migration.volumes={data,log}'],
];

function podSpecs(objects: readonly KubernetesObject[]): IPodSpec[] {
  return [
    ...ofKind<IStatefulSet>(objects, 'StatefulSet').map(({ spec }) => spec?.template.spec),
    ...ofKind<ICronJob>(objects, 'CronJob').map(({ spec }) => spec?.jobTemplate.spec?.template.spec),
    ...ofKind<IPod>(objects, 'Pod').map(({ spec }) => spec),
  ].flatMap((spec) => spec ?? []);
}

function replicaEnv(objects: readonly KubernetesObject[]): Record<string, string | undefined> {
  return Object.fromEntries((podSpecs(objects)[0]?.containers[0]?.env ?? []).map(({ name, value }) => [name, value]));
}

/** Returns the certificates that the Deployment of tls.mode=auto issues, in cert-manager's format. */
function keptCertificates(objects: readonly KubernetesObject[]): Certificate[] {
  return (ofKind<IDeployment>(objects, 'Deployment')[0]?.spec?.template.spec?.containers[0]?.args ?? [])
    .map((arg) => JSON.parse(arg.replaceAll('$(NAMESPACE)', 'prod')) as { secret: string; names: string[] })
    .map(({ secret, names }) => ({ spec: { secretName: secret, dnsNames: names } }));
}

/** Returns the references of the pods that lead nowhere. */
function brokenReferences(objects: readonly KubernetesObject[], existingSecrets: readonly string[]): string[] {
  const secrets = [
    ...existingSecrets,
    ...ofKind<ISecret>(objects, 'Secret').map(({ metadata }) => metadata?.name),
    ...[...ofKind<Certificate>(objects, 'Certificate'), ...keptCertificates(objects)].map(({ spec }) => spec.secretName),
  ];
  return podSpecs(objects).flatMap(({ volumes = [], containers: [container] }) => {
    const { env = [], volumeMounts = [] } = container ?? {};
    const used = [...volumes.map(({ secret }) => secret?.secretName), ...env.map(({ valueFrom }) => valueFrom?.secretKeyRef?.name)];
    const files = env.flatMap(({ value }) => (value?.startsWith('/') === true ? [value] : []));
    return [
      ...used.flatMap((secret) => (secret === undefined || secrets.includes(secret) ? [] : [secret])),
      ...files.filter((file) => !volumeMounts.some(({ mountPath }) => file.startsWith(`${mountPath}/`))),
      ...volumeMounts.map(({ name }) => name).filter((name) => name !== 'data' && !volumes.some((volume) => volume.name === name)),
    ];
  });
}

(hasHelm ? describe : describe.skip)('the chart (needs Helm)', () => {
  it.each([[[]], [['--values', join(chartDirectory, 'values-production.yaml')]], [['--set', everything.join()]]])(
    'passes `helm lint` with %j',
    (options) => {
      const { status, stdout } = spawnSync('helm', ['lint', '--strict', chartDirectory, ...options], { encoding: 'utf8' });
      expect({ status, stdout }).toMatchObject({ status: 0 });
    },
  );

  it('is the source of the current Kustomize manifests', () => {
    const generator = join(repositoryRoot, '.config', 'scripts', 'manifests', 'main.mjs');
    const { status, stderr } = spawnSync(process.execPath, [generator, '--check'], { encoding: 'utf8' });
    expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
  });

  it('has the version in package.json', () => {
    const { version } = JSON.parse(readFileSync(join(repositoryRoot, 'package.json'), 'utf8')) as { version: string };
    expect(parse(readFileSync(join(chartDirectory, 'Chart.yaml'), 'utf8'))).toMatchObject({ version, appVersion: version });
  });

  it('renders no unknown fields', () => {
    const placement = ['spreadAcrossZones=true', 'podAntiAffinity=required', 'nodeSelector.a=b', 'imagePullSecrets[0].name=a'];
    const others = ['priorityClassName=a', 'persistence.storageClass=a', 'podAnnotations.a=b'];
    const objects = renderChart([...everything, ...replacement, ...placement, ...others]);
    objects.push(...renderChart([...placement, ...others]));
    expect(unknownFields(objects.filter(isBuiltIn).map((object) => ({ file: 'chart', object })))).toEqual([]);
  }, 30_000);

  it.each(['auto', 'disabled', 'cert-manager', 'secrets'])(
    'renders consistent objects for every pair of features, with tls.mode=%s',
    (mode) => {
      for (const enabled of pairwiseFeatures) {
        const objects = renderChart(['networkPolicy.enabled=false', ...enabled, `tls.mode=${mode}`]);
        const faults = [
          ...objects.filter(isBuiltIn).flatMap((object) => schemaViolation({ file: 'chart', object }) ?? []),
          ...brokenReferences(objects, mode === 'secrets' ? ['grove-client-tls', 'grove-peer-tls'] : []),
        ];
        expect({ enabled, faults }).toEqual({ enabled, faults: [] });
      }
    },
    60_000,
  );

  it.each([
    ['', { tls: true, superuser: true, policy: true, insecure: false }],
    ['networkPolicy.enabled=false,tls.peers=false', { tls: true, superuser: true, policy: false, insecure: true }],
    ['tls.mode=secrets,networkPolicy.enabled=true', { tls: true, superuser: true, policy: true, insecure: false }],
    ['tls.mode=disabled', { tls: false, superuser: false, policy: false, insecure: true }],
  ])('with "%s" has %j', (setting, expected) => {
    const objects = renderChart([setting]);
    const env = replicaEnv(objects);
    const [tls, superuser, insecure] = ['CLIENT_TLS_CERT', 'SUPERUSER_DIGEST', 'INSECURE'].map((name) => `GROVE_${name}` in env);
    expect({ tls, superuser, insecure, policy: ofKind(objects, 'NetworkPolicy').length > 0 }).toEqual(expected);
  });

  it('configures continuous backup, with credentials only from a Secret', () => {
    const key = `age1${'q'.repeat(58)}`;
    const values = ['url=s3://backups/prod', 'endpoint=https://s3.example.com', 'credentialsSecret=s3', `recipients={${key},${key}}`];
    const objects = renderChart([...values, 'retentionDays=30'].map((value) => `continuousBackup.${value}`));
    expect(replicaEnv(objects)).toMatchObject({
      GROVE_BACKUP_URL: 's3://backups/prod',
      GROVE_BACKUP_S3_ENDPOINT: 'https://s3.example.com',
      GROVE_BACKUP_RECIPIENTS: `${key},${key}`,
      GROVE_BACKUP_RETENTION_MS: '2592000000',
    });
    expect(podSpecs(objects)[0]?.containers[0]?.env).toContainEqual({
      name: 'AWS_SECRET_ACCESS_KEY',
      valueFrom: { secretKeyRef: { name: 's3', key: 'AWS_SECRET_ACCESS_KEY' } },
    });
    expect(() => renderChart(['continuousBackup.credentialsSecret=s3'])).toThrow('Set continuousBackup.url');
    expect(() => renderChart(['continuousBackup.url=/var/lib/grove/backup'])).toThrow('is on the data volume');
    expect(() => renderChart(['continuousBackup.url=backups/prod'])).toThrow('schema');
  });

  it("exposes ZooKeeper's additional ports, and sets only settings that exist", () => {
    const objects = renderChart([...everything, ...replacement]);
    expect(objects.filter(isBuiltIn).flatMap((object) => schemaViolation({ file: 'chart', object }) ?? [])).toEqual([]);
    expect(brokenReferences(objects, ['keytab'])).toEqual([]);
    const expected = {
      GROVE_ZOOKEEPER_TLS_PORT: '2281',
      GROVE_ZOOKEEPER_ADMIN_PORT: '8080',
      GROVE_ZOOKEEPER_AWAIT_MIGRATION: 'true',
      GROVE_KERBEROS_KEYTAB: '/etc/grove/kerberos/keytab',
      GROVE_CLIENT_ALLOW_PLAINTEXT: 'true',
      GROVE_ZOOKEEPER_ALLOW_PLAINTEXT: 'true',
      GROVE_PEER_ALLOW_PLAINTEXT: 'true',
    };
    expect(replicaEnv(objects)).toMatchObject(expected);
    const settings = readFileSync(join(chartDirectory, 'files', 'settings.txt'), 'utf8').split('\n');
    for (const name of Object.keys(expected)) expect(settings).toContain(name.slice('GROVE_'.length).toLowerCase().replaceAll('_', '-'));
    const portLists = [
      ...ofKind<IService>(objects, 'Service').map(({ spec }) => spec?.ports?.map(({ port }) => port)),
      ofKind<INetworkPolicy>(objects, 'NetworkPolicy')[0]?.spec?.ingress?.[0]?.ports?.map(({ port }) => port),
    ];
    for (const ports of portLists) expect(ports).toEqual(expect.arrayContaining([2181, 2281, 8080]));
  });

  it("mounts each ZooKeeper server's volumes read-only, without changing their owner", () => {
    const pods = ofKind<IPod>(renderChart([...everything, ...replacement, 'migration.runAsUser=1000680000']), 'Pod');
    const readers = pods.filter(({ metadata }) => metadata?.name?.startsWith('grove-reader-'));
    expect(readers.map(({ spec }) => spec?.volumes?.map((volume) => volume.persistentVolumeClaim))).toEqual(
      [0, 1, 2].map((ordinal) => ['data', 'log'].map((name) => ({ claimName: `${name}-zk-${ordinal}`, readOnly: true }))),
    );
    for (const { spec } of readers) {
      expect(spec?.securityContext).toMatchObject({ runAsUser: 1000680000 });
      expect(spec?.securityContext).not.toHaveProperty('fsGroup');
    }
  });

  it.each([
    [[], true, 'requiredDuringSchedulingIgnoredDuringExecution'],
    [['migration.writable=true'], false, 'requiredDuringSchedulingIgnoredDuringExecution'],
    [['migration.writable=true', 'migration.affinity=preferred'], false, 'preferredDuringSchedulingIgnoredDuringExecution'],
  ])('gives the readers the access and the affinity of %j', (settings, readOnly, affinity) => {
    const pods = ofKind<IPod>(renderChart([...everything, ...replacement, ...settings]), 'Pod');
    const spec = pods.find(({ metadata }) => metadata?.name === 'grove-reader-1')?.spec;
    expect(spec?.containers[0]?.volumeMounts).toMatchObject([{ readOnly }, { readOnly }]);
    expect(spec?.volumes).toMatchObject([{ persistentVolumeClaim: { readOnly } }, { persistentVolumeClaim: { readOnly } }]);
    expect(Object.keys(spec?.affinity?.podAffinity ?? {})).toEqual([affinity]);
    expect(JSON.stringify(spec?.affinity?.podAffinity)).toContain('"zk-1"');
  });

  it('generates a superuser digest that matches the password', () => {
    const credentials = Array.from({ length: 5 }, () => {
      const { data = {} } = ofKind<ISecret>(renderChart(), 'Secret').find(({ metadata }) => metadata?.name === 'grove-superuser') ?? {};
      const [credential = '', digest] = ['credential', 'digest'].map((key) => Buffer.from(data[key] ?? '', 'base64').toString());
      expect(credential).toMatch(/^digest:admin:\w{32}$/);
      expect(digest).toBe(`admin:${createHash('sha1').update(credential.slice('digest:'.length)).digest('base64')}`);
      return credential;
    });
    expect(new Set(credentials).size).toBe(5);
  });

  it.each(['auto', 'cert-manager'])('requests certificates for every name that clients and peers use, with tls.mode=%s', (mode) => {
    const objects = renderChart([`tls.mode=${mode}`, 'networkPolicy.enabled=true']);
    const certificates = [...ofKind<Certificate>(objects, 'Certificate'), ...keptCertificates(objects)];
    const rejected = (secret: string, hosts: readonly string[]): string[] => {
      const names = certificates.find(({ spec }) => spec.secretName === secret)?.spec.dnsNames ?? [];
      const certificate = { subject: {}, subjectaltname: names.map((name) => `DNS:${name}`).join(', ') } as PeerCertificate;
      return hosts.filter((host) => checkServerIdentity(host, certificate) !== undefined);
    };
    const pods = Array.from({ length: 9 }, (_, ordinal) => `grove-${ordinal}.grove-peers`);
    const suffixes = ['', '.prod', '.prod.svc', '.prod.svc.cluster.local'];
    const clientHosts = ['grove', ...pods].flatMap((host) => suffixes.map((suffix) => host + suffix));
    expect(rejected('grove-client-tls', [...clientHosts, 'localhost', 'grove.internal', 'grove.other.svc'])).toEqual(['grove.other.svc']);
    expect(rejected('grove-peer-tls', pods)).toEqual([]);
  });

  it.each([
    ['', {}],
    ['tls.privateKey.algorithm=ECDSA,tls.privateKey.size=384', { algorithm: 'ECDSA', size: 384 }],
  ])('asks an existing issuer for common names, and with "%s" for the key %j', (setting, key) => {
    const objects = renderChart([...everything, 'tls.issuerRef.name=vault', 'tls.requireClientCertificates=true', setting]);
    const requests = ofKind<Certificate>(objects, 'Certificate').map(({ spec }) => [spec.secretName, [spec.commonName, spec.privateKey]]);
    expect(Object.fromEntries(requests)).toEqual({
      'grove-client-tls': ['grove', { ...key, rotationPolicy: 'Always' }],
      'grove-cli-tls': ['grove-cli', { ...key, rotationPolicy: 'Always' }],
      'grove-peer-tls': [undefined, { algorithm: 'ECDSA', size: 256, rotationPolicy: 'Always' }],
      'grove-peer-authority': ['grove replicas', { algorithm: 'ECDSA', size: 256, rotationPolicy: 'Never' }],
    });
  });

  it('leaves the CAs, the certificates and the bootstrap record out of the release, so that Helm cannot replace them', () => {
    const stores = renderChart().filter(({ kind }) => ['Secret', 'ConfigMap'].includes(kind));
    expect(stores).toMatchObject([{ metadata: { name: 'grove-superuser' }, data: { digest: expect.any(String) as string } }]);
  });

  it("never selects another release's pods, and shares no object name with it", () => {
    const [own, other] = [renderChart(everything), renderChart(everything, 'other')];
    const labels = ofKind<IStatefulSet>(other, 'StatefulSet')[0]?.spec?.template.metadata?.labels;
    for (const { spec } of ofKind<IService>(own, 'Service')) expect(labels).not.toMatchObject(spec?.selector ?? {});
    expect(labels).not.toMatchObject(ofKind<INetworkPolicy>(own, 'NetworkPolicy')[0]?.spec?.podSelector?.matchLabels ?? {});
    expect(new Set([...own, ...other].map(({ kind, metadata }) => `${kind}/${metadata.name}`)).size).toBe(own.length * 2);
    const jobs = JSON.stringify(ofKind(other, 'PrometheusRule')).match(/(?<=job=\\")[^\\]*/g);
    expect([...new Set(jobs)]).toEqual(['prod/other-grove']);
  });

  it('scrapes only its own headless Service, even if Argo CD has overwritten the instance label', () => {
    const [own = [], other = []] = ['grove', 'other'].map((release) => renderChart(['monitoring.enabled=true'], release));
    const [monitor] = ofKind<ServiceMonitor>(own, 'ServiceMonitor');
    const filters = monitor?.spec.endpoints[0]?.relabelings.filter(({ action }) => action === 'keep') ?? [];
    const matched = ofKind<IService>([...own, ...other], 'Service').filter(({ metadata }) => {
      const labels: Record<string, string | undefined> = {
        ...metadata?.labels,
        'app.kubernetes.io/instance': 'application',
        __meta_kubernetes_service_name: metadata?.name,
      };
      return (
        Object.entries(monitor?.spec.selector.matchLabels ?? {}).every(([key, value]) => labels[key] === value) &&
        filters.every(({ sourceLabels, regex }) => new RegExp(`^(?:${regex})$`).test(sourceLabels.map((key) => labels[key]).join(';')))
      );
    });
    expect(matched.map(({ metadata }) => metadata?.name)).toEqual(['grove-peers']);
  });

  const hex = 'a'.repeat(64);
  it.each([
    [`image.repository=host:5000/grove@sha256:${hex}`, `host:5000/grove@sha256:${hex}`],
    [`image.repository=grove:v1@sha256:${hex},image.tag=v2,image.digest=sha256:${hex}`, `grove:v1@sha256:${hex}`],
    [`image.repository=grove@sha256,image.tag=${hex}`, `grove@sha256:${hex}`],
    [`image.tag=sha256:${hex}`, `grove@sha256:${hex}`],
    ['image.repository=grove:v1', 'grove:v1'],
    ['image.repository=host:5000/grove,image.tag=v1', 'host:5000/grove:v1'],
  ])('names the image of %s', (setting, image) => {
    expect(podSpecs(renderChart([setting]))[0]?.containers[0]?.image).toBe(image);
  });

  it('has no NetworkPolicy rule without sources, which would allow everyone', () => {
    const objects = renderChart(['networkPolicy.enabled=true', 'networkPolicy.clients=null', 'networkPolicy.scrapers=null']);
    expect(ofKind<INetworkPolicy>(objects, 'NetworkPolicy')[0]?.spec?.ingress?.map(({ from }) => from?.length)).toEqual([1, 1]);
  });

  it.each([
    ['service.type=ClusterIP', []],
    ['service.type=NodePort', [7410, 2181]],
    ['service.type=LoadBalancer,networkPolicy.clients[0].podSelector.matchLabels.app=a', [7410, 2181]],
    ['service.type=LoadBalancer,networkPolicy.clients[0].ipBlock.cidr=10.0.0.0/8', []],
  ])('with %s, admits every source to the ports %j', (setting, expected) => {
    const rules = ofKind<INetworkPolicy>(renderChart([setting]), 'NetworkPolicy')[0]?.spec?.ingress ?? [];
    expect(rules).toHaveLength(3);
    expect(rules.flatMap(({ from, ports = [] }) => (from === undefined ? ports.map(({ port }) => port) : []))).toEqual(expected);
  });

  it('keeps names within the limits of Kubernetes for the longest release name', () => {
    const objects = renderChart(everything, 'a'.repeat(53));
    const tooLong = objects.filter(({ kind, metadata }) => metadata.name.length > (['StatefulSet', 'CronJob'].includes(kind) ? 52 : 63));
    expect(tooLong).toEqual([]);
  });

  it('passes settings on as text', () => {
    const env = replicaEnv(renderChart(['settings.sessions-max=2000000', 'settings.join=false', 'settings.cluster=$(HOME)']));
    expect(env).toMatchObject({ GROVE_SESSIONS_MAX: '2000000', GROVE_JOIN: 'false', GROVE_CLUSTER: '$$(HOME)' });
  });

  it.each([
    ['zookeper.enabled=true', /zookeper/],
    ['image.repository=grove:v1,image.tag=v2', /different tag/],
    [`image.repository=grove@sha256:${hex},image.digest=sha256:${'b'.repeat(64)}`, /different digest/],
    ['tls.mode=on', /cert-manager/],
    ['replicaCount=10', /replicaCount/],
    ['settings.log-levl=debug', /not a replica setting/],
    ['settings.client-port=1', /managed by the chart/],
    ['settings.log-level=loud', /log-level/],
    ['resources.limits.memory=512m', /memory/],
    ['zookeeper.adminPort=8080', /zookeeper.enabled=true/],
    ['zookeeper.enabled=true,zookeeper.adminPort=7430', /adminPort/],
    ['zookeeper.enabled=true,zookeeper.tlsPort=2281,tls.mode=disabled', /tls.mode/],
    ['zookeeper.enabled=true,migration.enabled=true,migration.statefulSet=zk', /tls.mode=disabled/],
    ['zookeeper.enabled=true,migration.enabled=true,migration.statefulSet=zk,tls.mode=disabled', /superuser.enabled=true/],
    ['zookeeper.enabled=true,migration.enabled=true,tls.mode=secrets', /migration.statefulSet/],
    ['tls.requireClientCertificates=true', /tls.mode/],
    ['settings.client-tls-require=true', /tls.mode/],
    ['tls.lifetimeMinutes=1', /lifetimeMinutes/],
    ['tls.mode=secrets,tls.requireClientCertificates=true', /tls.cliSecret/],
    ['tls.issuerRef.name=company', /tls.mode=cert-manager/],
    ['tls.privateKey.algorithm=RSA', /tls.issuerRef/],
    ['tls.mode=disabled,networkPolicy.enabled=true,service.type=NodePort', /add an ipBlock/],
    ['tls.mode=secrets', /Set networkPolicy.enabled/],
    ['tls.mode=cert-manager', /Set networkPolicy.enabled/],
    ['serviceAccount.create=false', /serviceAccount.name/],
    ['persistence.enabled=false', /lose acknowledged writes/],
    ['image.digest=abc', /digest/],
    ['livenessProbe.periodSecond=1', /periodSecond/],
    ['allowedHosts={https://example.com}', /allowedHosts/],
    ['fullnameOverride=1st', /starts with a letter/],
  ])('refuses %s', (setting, message) => {
    expect(() => renderChart([setting])).toThrow(message);
  });

  it('works as a subchart, also twice and under an alias', () => {
    const parent = newDataDirectory('parent-chart');
    try {
      const dependency = { name: 'grove', version: '*', repository: `file://${chartDirectory}` };
      const dependencies = [dependency, { ...dependency, alias: 'zookeeper', condition: 'zookeeper.enabled' }];
      mkdirSync(parent, { recursive: true });
      writeFileSync(join(parent, 'Chart.yaml'), JSON.stringify({ apiVersion: 'v2', name: 'parent', version: '1.0.0', dependencies }));
      expect(spawnSync('helm', ['dependency', 'update', '--skip-refresh', parent]).status).toBe(0);
      const settings = ['global.imageRegistry=a', 'zookeeper.enabled=true', 'zookeeper.zookeeper.enabled=true'];
      const services = ofKind<IService>(renderChart(settings, 'app', parent), 'Service').filter(({ spec }) => spec?.clusterIP !== 'None');
      expect(
        services.map(({ metadata, spec }) => [metadata?.name, spec?.selector?.['app.kubernetes.io/instance'], spec?.ports?.length]),
      ).toEqual([
        ['app-grove', 'app-grove', 1],
        ['app-zookeeper', 'app-zookeeper', 2],
      ]);
    } finally {
      rmSync(parent, { recursive: true });
    }
  });
});
