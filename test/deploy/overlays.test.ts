import { spawnSync } from 'node:child_process';
import { appendFileSync, cpSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { IStatefulSet } from 'kubernetes-models/apps/v1/StatefulSet';
import type { INetworkPolicy } from 'kubernetes-models/networking.k8s.io/v1/NetworkPolicy';
import type { IService } from 'kubernetes-models/v1/Service';
import { parse, parseAllDocuments } from 'yaml';
import { repositoryRoot } from '../cluster/repository';
import { schemaViolation, unknownFields } from './kubernetes-schema';
import { manifest, readManifests, withOptions, type Manifest } from './manifests';

const directory = join(repositoryRoot, 'deploy', 'kubernetes');
const overlays = readdirSync(join(directory, 'overlays'));
/** Kinds that are built into Kubernetes. */
const ownKinds = new Set([...readManifests().map(({ object }) => object.kind), 'NetworkPolicy']);

/** Returns the objects that `kubectl apply -k` creates with these overlays enabled. */
function rendered(parts: readonly string[]): Manifest['object'][] {
  const copy = mkdtempSync(join(tmpdir(), 'grove-manifests-'));
  try {
    cpSync(directory, copy, { recursive: true });
    appendFileSync(join(copy, 'kustomization.yaml'), `components: [${parts.map((part) => `overlays/${part}`).join()}]\n`);
    const { status, stdout, stderr } = spawnSync('kubectl', ['kustomize', copy], { encoding: 'utf8' });
    if (status !== 0) throw new Error(stderr);
    return parseAllDocuments(stdout).map((document) => document.toJS() as Manifest['object']);
  } finally {
    rmSync(copy, { recursive: true });
  }
}

function ofKind<Kind>(objects: readonly Manifest['object'][], kind: string): Kind[] {
  return objects.filter((object) => object.kind === kind) as unknown as Kind[];
}

const hasKubectl = spawnSync('kubectl', ['kustomize', '--help']).status === 0;

(hasKubectl ? describe : describe.skip)('the overlays (need kubectl)', () => {
  it.each([...overlays.map((overlay) => [overlay]), overlays])('%s: renders valid objects', (...parts) => {
    const manifests = rendered(parts)
      .filter(({ kind }) => ownKinds.has(kind))
      .map((object) => ({ file: parts.join(), object }));
    expect(manifests.flatMap((one) => schemaViolation(one) ?? [])).toEqual([]);
    expect(unknownFields(manifests)).toEqual([]);
  });

  it('cert-manager: enables the optional TLS settings and creates their Secrets', () => {
    const objects = rendered(['cert-manager']);
    const [set] = ofKind<IStatefulSet>(objects, 'StatefulSet');
    const commented = readManifests(withOptions).find(({ object }) => object.kind === 'StatefulSet')?.object as unknown as IStatefulSet;
    const tlsOf = (each: IStatefulSet | undefined): unknown => {
      const pod = each?.spec?.template.spec;
      const [container] = pod?.containers ?? [];
      return {
        env: container?.env?.filter(({ name }) => name.includes('_TLS_')),
        mounts: container?.volumeMounts?.filter(({ name }) => name.endsWith('-tls')),
        // Do not compare the volume's file mode, because kubectl follows YAML 1.1 and parses 0440 as octal, unlike this test's YAML parser.
        volumes: pod?.volumes?.flatMap(({ name, secret }) => (secret === undefined ? [] : [[name, secret.secretName]])),
      };
    };
    expect(tlsOf(set)).toEqual(tlsOf(commented));
    const secretNames = ofKind<{ readonly spec: { readonly secretName: string } }>(objects, 'Certificate').map(
      ({ spec }) => spec.secretName,
    );
    for (const { secret } of set?.spec?.template.spec?.volumes ?? [])
      if (secret !== undefined) expect(secretNames).toContain(secret.secretName);
  });
});

describe('the overlay', () => {
  const part = (overlay: string, file: string): unknown => parse(readFileSync(join(directory, 'overlays', overlay, file), 'utf8'));
  const labels = manifest('StatefulSet', 'grove').spec?.template.metadata?.labels;

  it('network-policy: has rules for exactly the container ports', () => {
    const { spec } = part('network-policy', 'network-policy.yaml') as INetworkPolicy;
    const ports = manifest('StatefulSet', 'grove').spec?.template.spec?.containers[0]?.ports?.map(({ name }) => name);
    expect(spec?.podSelector?.matchLabels).toEqual(labels);
    expect(spec?.ingress?.flatMap((rule) => rule.ports?.map(({ port }) => port))).toEqual(ports);
    // Every ingress rule must list its sources, because a rule with an empty `from` allows all traffic.
    for (const { from } of spec?.ingress ?? []) expect(from).not.toHaveLength(0);
  });

  it('monitoring: matches the alerts in deploy/prometheus (update with `node deploy/kubernetes/overlays/monitoring/take-rules.mjs`)', () => {
    const rules = parse(readFileSync(join(repositoryRoot, 'deploy', 'prometheus', 'rules.yaml'), 'utf8')) as unknown;
    expect(part('monitoring', 'prometheus-rule.yaml')).toMatchObject({ spec: rules });
  });

  it('monitoring: selects one Service that exposes the port and includes unready pods', () => {
    interface ServiceMonitor {
      readonly spec: {
        readonly jobLabel: string;
        readonly selector: { readonly matchLabels: Readonly<Record<string, string>> };
        readonly endpoints: readonly { readonly port: string }[];
      };
    }
    const { spec } = part('monitoring', 'service-monitor.yaml') as ServiceMonitor;
    const services = ofKind<IService>(
      readManifests().map(({ object }) => object),
      'Service',
    );
    const found = services.filter(
      ({ metadata, spec: service }) =>
        Object.entries(spec.selector.matchLabels).every(([name, value]) => metadata?.labels?.[name] === value) &&
        service?.ports?.some(({ name }) => name === spec.endpoints[0]?.port) === true,
    );
    expect(found.map((service) => [service.metadata?.name, service.spec?.publishNotReadyAddresses])).toEqual([['grove-peers', true]]);
    // The alerting rules select metrics by this job name.
    expect(found[0]?.metadata?.labels?.[spec.jobLabel]).toBe('grove');
  });
});
