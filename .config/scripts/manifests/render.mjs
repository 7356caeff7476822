// @ts-check
/** Renders the Helm chart as the source of the Kustomize manifests. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { parseAllDocuments } from 'yaml';
import { repositoryRoot } from '../setup.mjs';

/**
 * @typedef {{ name: string, namespace?: string, labels: Record<string, string>, annotations?: Record<string, string> }} Metadata
 * @typedef {{ dnsNames?: string[], isCA?: boolean, jobTemplate?: { metadata: Metadata }, groups?: { rules: { expr: string }[] }[] }} Spec
 * @typedef {{ apiVersion: string, kind: string, metadata: Metadata, spec?: Spec, subjects?: { namespace?: string }[] }} KubernetesObject
 * @typedef {{ template: string, object: KubernetesObject }} Rendered
 */

/** The namespace that appears in certificate names until a component replaces it. */
export const placeholderNamespace = 'default';

/** These values keep the immutable fields, the placement and the `job` label of the released manifests. */
const manifestValues = {
  manifestSelector: true,
  // The manifests have a fixed name.
  allowNewCluster: true,
  podAntiAffinity: 'required',
  resources: { requests: { cpu: '1', memory: '1Gi' }, limits: { memory: '2Gi' } },
  monitoring: { job: 'grove' },
};

/**
 * Removes the namespace, so that the manifests work in any namespace, and the metadata that only Helm uses.
 * @param {KubernetesObject} object
 * @returns {KubernetesObject}
 */
function withoutRelease(object) {
  delete object.metadata.namespace;
  delete object.metadata.annotations;
  delete object.metadata.labels['app.kubernetes.io/managed-by'];
  delete object.spec?.jobTemplate?.metadata.labels['app.kubernetes.io/managed-by'];
  for (const subject of object.subjects ?? []) delete subject.namespace;
  for (const rule of object.spec?.groups?.flatMap(({ rules }) => rules) ?? [])
    rule.expr = rule.expr.replace(`"namespace", "${placeholderNamespace}"`, '"namespace", ""');
  return object;
}

/**
 * @param {readonly string[]} settings Values in the form of `--set`.
 * @returns {Rendered[]}
 */
export function render(settings) {
  const chart = join(repositoryRoot, 'deploy', 'helm', 'grove');
  const options = ['--namespace', placeholderNamespace, '--skip-tests', '--values', '-', ...settings.flatMap((each) => ['--set', each])];
  const text = execFileSync('helm', ['template', 'grove', chart, ...options], { input: JSON.stringify(manifestValues), encoding: 'utf8' });
  return text
    .replaceAll('set-tls.mode=disabled', 'add-the-component-insecure')
    .split(/^---\n# Source: grove\/templates\//m)
    .slice(1)
    .flatMap((source) => {
      const template = source.slice(0, source.indexOf('\n'));
      return parseAllDocuments(source.slice(template.length)).map((document) => ({ template, object: withoutRelease(document.toJS()) }));
    });
}
