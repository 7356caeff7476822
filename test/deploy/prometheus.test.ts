import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { newDataDirectory, repositoryRoot } from '../cluster/repository';
import { createMetrics, declareCertificateExpiry } from '@grove/replica/telemetry';
import { hasHelm, ofKind, renderChart } from './chart';

const directory = join(repositoryRoot, 'deploy', 'prometheus');
const promtool = (...args: string[]): { readonly status: number | null; readonly output: string } => {
  const { status, stdout, stderr } = spawnSync('promtool', args, { cwd: directory, encoding: 'utf8' });
  return { status, output: `${stdout}${stderr}` };
};
const withPromtool = spawnSync('promtool', ['--version']).status === 0 ? it : it.skip;

describe('the Prometheus configuration', () => {
  withPromtool.each(['prometheus.yaml', 'prometheus-local.yaml'])(
    '%s is a valid configuration, its rules included (needs promtool)',
    (file) => {
      expect(promtool('check', 'config', file)).toMatchObject({ status: 0 });
    },
  );

  withPromtool('the alerts fire when they should (needs promtool)', () => {
    expect(promtool('test', 'rules', 'rules-test.yaml')).toMatchObject({ status: 0 });
  });

  (hasHelm ? withPromtool : it.skip)(
    "the chart's alerts fire in the same cases, and keep the namespace (needs promtool and helm)",
    () => {
      const [rule] = ofKind<{ readonly spec: object }>(renderChart(['monitoring.enabled=true']), 'PrometheusRule');
      const cases = readFileSync(join(directory, 'rules-test.yaml'), 'utf8')
        .replaceAll('job="grove"', 'job="prod/grove", namespace="prod"')
        .replaceAll('job: grove', 'job: prod/grove, namespace: prod')
        // Without quotes, a series such as 0x10 would be parsed as a hexadecimal number.
        .replace(/values: (.*)/g, 'values: "$1"');
      const copy = newDataDirectory('chart-alerts');
      mkdirSync(copy, { recursive: true });
      writeFileSync(join(copy, 'rules.yaml'), JSON.stringify(rule?.spec));
      writeFileSync(join(copy, 'test.yaml'), JSON.stringify(parse(cases)));
      expect(promtool('test', 'rules', join(copy, 'test.yaml'))).toEqual({
        status: 0,
        output: expect.stringContaining('SUCCESS') as string,
      });
      rmSync(copy, { recursive: true });
    },
    60_000,
  );

  // A series maps a namespace to its values of `up`, one per minute.
  withPromtool.each<[string, Record<string, string>, string[]]>([
    ['one of two namespaces disappears', { dev: '1x9 stale', prod: '1x40' }, ['dev']],
    ['a cluster without a namespace goes down beside one with it', { '': '1x9 0x30', prod: '1x40' }, ['']],
  ])('GroveClusterDown names only clusters that are down if %s (needs promtool)', (_, series, down) => {
    const copy = newDataDirectory('namespace-alerts');
    const labelOf = (namespace: string): string => (namespace === '' ? '' : `, namespace="${namespace}"`);
    const firing = 'count by (job, namespace) (max_over_time(ALERTS{alertname="GroveClusterDown", alertstate="firing"}[30m]))';
    const scenario = {
      interval: '1m',
      input_series: Object.entries(series).map(([namespace, values]) => ({
        series: `up{job="grove", instance="grove-0"${labelOf(namespace)}}`,
        values,
      })),
      promql_expr_test: [
        {
          expr: firing,
          eval_time: '30m',
          exp_samples: down.map((namespace) => ({ labels: `{job="grove"${labelOf(namespace)}}`, value: 1 })),
        },
        { expr: 'ALERTS{alertname!~"GroveClusterDown|GroveReplicaDown"}', eval_time: '30m', exp_samples: [] },
      ],
    };
    writeFileSync(join(copy, 'test.yaml'), JSON.stringify({ rule_files: [join(directory, 'rules.yaml')], tests: [scenario] }));
    const result = promtool('test', 'rules', join(copy, 'test.yaml'));
    rmSync(copy, { recursive: true });
    expect(result).toEqual({ status: 0, output: expect.stringContaining('SUCCESS') as string });
  });

  it('the alerts use only exported metrics', () => {
    const metrics = createMetrics(() => null);
    declareCertificateExpiry(metrics.registry, () => []);
    const declared = metrics.registry.getMetricsAsArray().map(({ name }) => name);
    metrics.stop();
    const { groups } = parse(readFileSync(join(directory, 'rules.yaml'), 'utf8')) as { groups: { rules: { expr: string }[] }[] };
    const used = groups.flatMap(({ rules }) => rules.flatMap(({ expr }) => expr.match(/grove_[a-z0-9_]+/g) ?? []));
    const names = used.map((name) => name.replace(/_(bucket|sum|count)$/, ''));
    expect(names.length).toBeGreaterThan(5);
    expect(names.filter((name) => !declared.includes(name))).toEqual([]);
  });
});
