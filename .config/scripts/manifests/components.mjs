// @ts-check
/** Builds each Kustomize component from the difference that a chart value makes. */
import { placeholderNamespace, render } from './render.mjs';
import { patchBetween } from './strategic-merge.mjs';

export const backupSettings = ['backup.enabled=true'];

/**
 * Components are compared with the backup enabled, so that they also patch its CronJob.
 * @type {Record<string, { setting: string, baseline?: string[] }>}
 */
const components = {
  zookeeper: { setting: 'zookeeper.enabled=true' },
  'backup-alert': { setting: 'settings.scheduled-backup-max-age-hours=26', baseline: [] },
  'service-account-tokens': { setting: 'serviceAccountTokens.enabled=true' },
  insecure: { setting: 'tls.mode=disabled' },
  tls: { setting: 'tls.mode=secrets,networkPolicy.enabled=false' },
  'cert-manager': { setting: 'tls.mode=cert-manager,networkPolicy.enabled=false' },
  monitoring: { setting: 'monitoring.enabled=true' },
  'network-policy': { setting: 'networkPolicy.enabled=true' },
};

/**
 * Returns the replacements that copy the namespace from the component's namespace.yaml into the certificates' DNS names.
 * @param {readonly import('./render.mjs').KubernetesObject[]} objects
 * @returns {object[]}
 */
function namespaceReplacements(objects) {
  const targets = objects.flatMap(({ kind, metadata, spec }) =>
    (spec?.dnsNames ?? []).flatMap((name, position) => {
      const index = name.split('.').indexOf(placeholderNamespace);
      const target = { select: { kind, name: metadata.name }, fieldPaths: [`spec.dnsNames.${position}`] };
      return index < 0 ? [] : [{ ...target, options: { delimiter: '.', index } }];
    }),
  );
  return targets.length === 0 ? [] : [{ source: { kind: 'ConfigMap', name: 'grove-namespace', fieldPath: 'data.namespace' }, targets }];
}

/**
 * Returns the name of the file that holds an object, or its patch. Scripts can apply these files directly, so the names must not change.
 * @param {import('./render.mjs').KubernetesObject} object
 * @returns {string}
 */
function fileOf({ kind, metadata, spec }) {
  if (kind === 'Issuer' || spec?.isCA === true) return 'authorities.yaml';
  if (kind === 'Certificate') return 'certificates.yaml';
  const suffix = metadata.name === 'grove-peers' ? '-peers' : '';
  return `${kind.replace(/(?<=.)[A-Z]/g, '-$&').toLowerCase()}${suffix}.yaml`;
}

/** @type {(settings: readonly string[]) => import('./render.mjs').KubernetesObject[]} */
const objectsOf = (settings) => render(settings).map(({ object }) => object);

/** @type {<T extends import('./render.mjs').KubernetesObject>(objects: readonly T[], object: T) => T | undefined} */
const counterpart = (objects, { kind, metadata }) => objects.find((each) => each.kind === kind && each.metadata.name === metadata.name);

/** @returns {Generator<[path: string, documents: object[]]>} */
export function* componentFiles() {
  for (const [name, { setting, baseline = backupSettings }] of Object.entries(components)) {
    const before = objectsOf(baseline);
    const after = objectsOf([...baseline, setting]);
    const added = [];
    const patches = [];
    for (const object of after) {
      const { apiVersion, kind, metadata } = object;
      const previous = counterpart(before, object);
      const patch = patchBetween(previous, object);
      if (previous === undefined) added.push(object);
      else if (patch !== undefined) {
        const path = fileOf(object);
        // A patch with a target is ignored if the target does not exist, as with the optional CronJob.
        patches.push({ path, target: { kind, name: metadata.name } });
        yield [`overlays/${name}/${path}`, [{ apiVersion, kind, metadata: { name: metadata.name }, ...patch }]];
      }
    }
    for (const { apiVersion, kind, metadata } of before.filter((object) => counterpart(after, object) === undefined)) {
      // The default NetworkPolicy stays for the component network-policy to patch. By itself, it selects no pod in other TLS modes.
      if (kind === 'NetworkPolicy') continue;
      const target = { kind, name: metadata.name };
      patches.push({ patch: JSON.stringify({ $patch: 'delete', apiVersion, kind, metadata: { name: metadata.name } }), target });
    }
    const files = [...new Set(added.map(fileOf))];
    for (const file of files) yield [`overlays/${name}/${file}`, added.filter((object) => fileOf(object) === file)];
    const replacements = namespaceReplacements(added);
    const resources = [...files, ...(replacements.length > 0 ? ['namespace.yaml'] : [])];
    const lists = Object.entries({ resources, patches, replacements }).filter(([, list]) => list.length > 0);
    const component = { apiVersion: 'kustomize.config.k8s.io/v1alpha1', kind: 'Component', ...Object.fromEntries(lists) };
    yield [`overlays/${name}/kustomization.yaml`, [component]];
  }
}
