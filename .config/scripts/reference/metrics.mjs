import { code, page, table } from './markdown.mjs';

export async function metricsPage(load) {
  const { createMetrics, declareCertificateExpiry, declareHistoryUsage } = load('@grove/replica/telemetry');
  const metrics = createMetrics(() => null);
  declareCertificateExpiry(metrics.registry, () => []);
  declareHistoryUsage(metrics.registry, () => null);
  const families = await metrics.registry.getMetricsAsJSON();
  metrics.stop();
  const rows = families
    .filter(({ name }) => name.startsWith('grove_'))
    .sort((one, other) => (one.name < other.name ? -1 : 1))
    .map(({ name, type, help }) => [code(name), type, help]);
  return page(
    'Metrics',
    'Every replica serves these metrics at `/metrics` on its HTTP port, together with the standard `process_*` and `nodejs_*` metrics of ' +
      'prom-client. [Monitoring](../operations/monitoring.md) explains which ones to alert on.',
    [table(['Metric', 'Type', 'Description'], rows)],
  );
}
