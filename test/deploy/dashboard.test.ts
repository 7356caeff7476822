import { spawnSync } from 'node:child_process';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from '@grove/typescript';
import { createMetrics } from '@grove/replica/telemetry';
import { WriteLoad } from '../cluster/acknowledged-writes';
import { newDataDirectory, repositoryRoot } from '../cluster/repository';
import { UnaryClient } from '../cluster/unary-client';
import { until } from '../cluster/until';
import { withCluster } from '../cluster/with-cluster';
import { PrometheusServer } from './prometheus-server';

interface Panel {
  readonly type: string;
  readonly title: string;
  readonly datasource?: object;
  readonly fieldConfig?: { readonly defaults: { readonly unit?: string } };
  readonly targets?: readonly { readonly datasource: object; readonly expr: string }[];
}

interface Dashboard {
  readonly templating: { readonly list: readonly { readonly name: string; readonly definition?: string }[] };
  readonly panels: readonly Panel[];
}

const text = readFileSync(join(repositoryRoot, 'deploy', 'grafana', 'grove.json'), 'utf8');
const { templating, panels } = JSON.parse(text) as Dashboard;
const drawn = panels.filter(({ type }) => type !== 'row');
const queries = drawn.flatMap(({ title, targets = [] }) => targets.map(({ expr }) => ({ title, expr })));
/** Requires Debian's `prometheus` package. */
const withPrometheus = spawnSync('prometheus', ['--version']).status === 0 ? test : test.skip;
const RESULTS_TIMEOUT_MS = 40_000;
const WATCHED_MS = 10_000;

test('the dashboard uses only exported metrics and the selected data source', () => {
  const metrics = createMetrics(() => null);
  const declared = metrics.registry.getMetricsAsArray().map(({ name }) => name);
  metrics.stop();
  const used = queries.flatMap(({ expr }) => expr.match(/\b(grove|process|nodejs)_[a-z0-9_]+/g) ?? []);
  expect(used.length).toBeGreaterThan(20);
  expect(used.filter((name) => !declared.includes(name.replace(/_bucket$/, '')))).toEqual([]);

  const chosen = { type: 'prometheus', uid: '${datasource}' };
  expect(new Set([...text.matchAll(/"uid": "(.*)"/g)].map(([, uid]) => uid))).toEqual(new Set([chosen.uid]));
  for (const { title, datasource, fieldConfig, targets } of drawn) {
    expect({ title, datasource, unit: fieldConfig?.defaults.unit }).toEqual({
      title,
      datasource: chosen,
      unit: expect.any(String) as string,
    });
    for (const target of targets ?? []) expect({ title, datasource: target.datasource }).toEqual({ title, datasource: chosen });
  }
});

withPrometheus(
  'every dashboard query returns data for a cluster under load (needs prometheus)',
  async () => {
    const backup = newDataDirectory('dashboard-backup');
    await withCluster({ name: 'dashboard', stableLeader: true, flags: { 'backup-url': backup } }, async (cluster) => {
      const targets = cluster.ids.map((id) => new URL(cluster.httpUrl(id, '/')).host);
      const prometheus = await PrometheusServer.start(join(cluster.directory, 'prometheus'), targets);
      try {
        const unary = new UnaryClient(cluster.endpoint(1));
        await unary.create('/load');
        const client = await connect({ endpoints: cluster.endpoints() });
        await client.setQuota('/load', { countHard: 1e9 });
        let events = 0;
        await client.addWatch('/load', () => events++, { recursive: true });
        const load = new WriteLoad({ endpoints: cluster.endpoints(), closed: cluster.closed, root: '/load', workers: 4, dataBytes: 100 });
        await until('changes are seen', WATCHED_MS, () => events > 0);

        const silent = async (): Promise<string[]> => {
          await unary.getData('/load');
          await expect(unary.getData('not a path')).rejects.toThrow('BADARGUMENTS');
          const results = await Promise.all(
            queries.map(async ({ title, expr }) => {
              const series = await prometheus.query(expr.replaceAll('$__rate_interval', '5s').replaceAll('$job', 'grove'));
              return series.some(({ value }) => Number.isFinite(Number(value[1]))) ? [] : [`${title}: ${expr}`];
            }),
          );
          return results.flat();
        };
        await until('every query has an answer', RESULTS_TIMEOUT_MS, async () => {
          const left = await silent();
          if (left.length > 0) throw new Error(left.join('\n'));
          return true;
        });
        const [, metric = '', label = ''] =
          /^label_values\((\w+), (\w+)\)$/.exec(templating.list.find(({ name }) => name === 'job')?.definition ?? '') ?? [];
        expect(await prometheus.ask(`label/${label}/values`, { 'match[]': metric })).toEqual(['grove']);
        await load.stop();
        await client.close();
        unary.close();
      } finally {
        await prometheus.stop();
      }
    });
    rmSync(backup, { recursive: true, force: true, maxRetries: 3 });
  },
  90_000,
);
