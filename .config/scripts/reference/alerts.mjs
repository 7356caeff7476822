import { posix } from 'node:path';
import { parse } from 'yaml';
import { code, page, prose } from './markdown.mjs';

/**
 * @typedef {object} Rule
 * @property {string} alert
 * @property {string} expr
 * @property {string} [for]
 * @property {{ severity: string }} labels
 * @property {Record<string, string | undefined>} [annotations]
 */

const rulesFile = 'deploy/prometheus/rules.yaml';

/**
 * What the page shows in place of the templates that Prometheus expands.
 * @type {Record<string, string | undefined>}
 */
const placeholders = {
  '{{ $labels.instance }}': 'INSTANCE',
  '{{ $labels.operation }}': 'OPERATION',
  '{{ $labels.result }}': 'ERROR',
  '{{ $labels.certificate }}': 'client or peer',
  '{{ $labels.quota }}': 'NAME',
  '{{ $labels.resource }}': 'znodes or bytes',
  '{{ $value }}': 'N',
  '{{ $value | humanizePercentage }}': 'N%',
  '{{ $value | humanize1024 }}': 'N Mi',
  '{{ $value | humanizeDuration }}': 'DURATION',
};

/**
 * @param {unknown} _load
 * @param {(path: string) => string} read
 * @returns {string}
 */
export function alertsPage(_load, read) {
  /** @type {{ groups: { rules: Rule[] }[] }} */
  const { groups } = parse(read(rulesFile));
  return page(
    'Alerts',
    `These are the alerts in the [Prometheus rules](../../${rulesFile}). ` +
      '[Monitoring](../operations/monitoring.md#prometheus-and-grafana) explains how to load the rules.',
    groups.flatMap(({ rules }) => rules.map(section)),
  );
}

/** @type {(rule: Rule) => string} */
function section(rule) {
  const metrics = new Set(rule.expr.match(/\b(up|grove_\w+)\b/g)?.map((name) => name.replace(/_(bucket|count)$/, '')));
  const [description, remedy] = annotation(rule, 'description').split(' Remedy: ');
  if (!remedy) throw new Error(`${rulesFile}: ${rule.alert} has no remedy; end its description with "Remedy: ..."`);
  return [
    `## ${rule.alert}`,
    '',
    `${annotation(rule, 'summary')} ${description}`,
    '',
    `- **Remedy:** ${remedy}`,
    `- **Severity:** ${rule.labels.severity}${rule.for === undefined ? '' : `, after ${code(rule.for)}`}`,
    `- **Metrics:** ${[...metrics].map(code).join(', ')}`,
  ].join('\n');
}

/**
 * Returns an annotation as Markdown. Throws if it is missing, or has a template without a placeholder.
 * @param {Rule} rule
 * @param {string} key
 * @returns {string}
 */
function annotation({ alert, annotations }, key) {
  const text = annotations?.[key]?.trim();
  if (!text) throw new Error(`${rulesFile}: ${alert} has no ${key}; add it to the alert's annotations`);
  const expanded = text.replace(/\{\{.*?\}\}/g, (template) => {
    const placeholder = placeholders[template];
    if (placeholder === undefined) throw new Error(`${rulesFile}: ${alert} uses ${template}; add a placeholder for it to alerts.mjs`);
    return placeholder;
  });
  return prose(expanded)
    .replace(/`[^`]*`|--[a-z][a-z*-]*|\bgrove_\w+|\/readyz/g, (name) => (name.startsWith('`') ? name : code(name)))
    .replace(/\bdocs\/[\w/-]+\/([\w-]+)[.]md(#[\w-]+)?/g, (path, name) => `[${name}](${posix.relative('docs/reference', path)})`);
}
