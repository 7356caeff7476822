import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { INetworkPolicy } from 'kubernetes-models/networking.k8s.io/v1/NetworkPolicy';
import type { IService } from 'kubernetes-models/v1/Service';
import { parse, parseAllDocuments } from 'yaml';
import { newDataDirectory } from '../../cluster/repository';
import { AS_INSTALL, chartDirectory, hasHelm, objectsFrom, ofKind, withClaimDefaults, type KubernetesObject } from '../../deploy/chart';
import { LATEST_COMMIT, recordedFile, ReleasedFile, releasedProgram } from '../release';

/** The parts of a StatefulSet that Kubernetes refuses to change, besides its volume claim templates. */
const IMMUTABLE = ['selector', 'serviceName', 'podManagementPolicy'];
/** Fields with generated passwords, with text for people, or with an alert's query, which test/deploy checks by its results. */
const UNPINNED = /^(credential|digest|summary|description|expr)$/;
/** The name of a Job ends with a hash of its pod, which includes the image's version. */
const POD_HASH = /(?<=-backup-volume)-[\da-f]{6}$/;

/** Returns the name that identifies an item of a list, such as an object, a variable or an alert. */
function nameOf(item: unknown): string | undefined {
  const {
    kind = '',
    metadata,
    name,
    alert,
  } = (item ?? {}) as { kind?: string; metadata?: { name: string }; name?: string; alert?: string };
  const own = metadata?.name ?? name ?? alert;
  return own === undefined ? undefined : `${kind}/${own.replace(POD_HASH, '')}`;
}

/** Prepares rendered objects for a partial match: lists of named items become maps, so that a later chart may add items. */
function comparable(value: unknown, version: string): unknown {
  if (typeof value === 'string') return value.replace(`:${version}`, ':VERSION').replace(POD_HASH, '');
  if (typeof value !== 'object' || value === null) return value;
  if (!Array.isArray(value)) {
    return Object.fromEntries(
      Object.entries(value).map(([key, item]) => {
        if (key === 'volumeClaimTemplates')
          return [key, JSON.stringify((item as { metadata: object; spec: object }[]).map(withClaimDefaults))];
        if (IMMUTABLE.includes(key)) return [key, JSON.stringify(item)];
        return [key, UNPINNED.test(key) ? typeof item : comparable(item, version)];
      }),
    );
  }
  const names = value.map(nameOf);
  const items = value.map((item) => comparable(item, version));
  const isNamed = !names.includes(undefined) && new Set(names).size === names.length;
  return isNamed ? Object.fromEntries(names.map((name, n) => [name, items[n]])) : items;
}

/** Applies the changes that the release notes announce to the objects of the released chart. */
function withUpgradeSteps(released: KubernetesObject[]): KubernetesObject[] {
  const monitoring = '{"namespaceSelector":{"matchLabels":{"kubernetes.io/metadata.name":"monitoring"}}}';
  const prometheus = { key: 'app.kubernetes.io/name', operator: 'In', values: ['prometheus', 'prometheus-agent'] };
  const text = JSON.stringify(released.filter((object) => !['Secret', 'ConfigMap'].includes(object.kind) || 'data' in object))
    .replaceAll(/\\"authoritySecret\\":\\"([\w-]+)\\"/g, String.raw`\"authoritySecrets\":[\"$1\",\"$1-copy\"]`)
    .replaceAll(/"resourceNames":\["([\w-]+-authorities)",/g, '$&"$1-copy",')
    .replaceAll('["get","patch"]', '["get","create","patch"]')
    .replaceAll(/(\\?")localhost\1,(?=\1)/g, '$&$1grove.internal$1,')
    .replace(monitoring, `$&,${JSON.stringify({ namespaceSelector: {}, podSelector: { matchExpressions: [prometheus] } })}`);
  const objects = JSON.parse(text) as KubernetesObject[];
  if (ofKind<IService>(objects, 'Service').some(({ spec }) => spec?.type === 'NodePort'))
    delete ofKind<INetworkPolicy>(objects, 'NetworkPolicy')[0]?.spec?.ingress?.[0]?.from;
  for (const { spec } of ofKind<{ spec: { issuerRef: { name: string }; privateKey: object } }>(objects, 'Certificate'))
    if (spec.issuerRef.name === 'company') spec.privateKey = { rotationPolicy: 'Always' };
  return objects;
}

function render(chart: string, valuesFile: string, change = (objects: KubernetesObject[]) => objects): object {
  const { appVersion } = parse(readFileSync(join(chart, 'Chart.yaml'), 'utf8')) as { readonly appVersion: string };
  return comparable(
    change(objectsFrom('helm', ['template', 'grove', chart, AS_INSTALL, '--namespace', 'prod', '--values', valuesFile])),
    appVersion,
  ) as object;
}

(hasHelm ? describe : describe.skip)(`Helm values written for the latest release${hasHelm ? '' : ' (helm is not installed)'}`, () => {
  const documents = parseAllDocuments(readFileSync(recordedFile(LATEST_COMMIT, 'helm-values.yaml'), 'utf8'));

  test.each(documents.map((document, n) => [n + 1, String(document)] as const))(
    'render everything that the released chart rendered: installation %i',
    (_, values) => {
      const directory = newDataDirectory('helm-values');
      const file = join(directory, 'values.yaml');
      try {
        writeFileSync(file, values);
        const released = render(releasedProgram(ReleasedFile.chart), file, withUpgradeSteps);
        expect(Object.keys(released)).toContainEqual(expect.stringMatching(/^StatefulSet\//));
        expect(render(chartDirectory, file)).toMatchObject(released);
      } finally {
        rmSync(directory, { recursive: true });
      }
    },
    60_000,
  );
});
