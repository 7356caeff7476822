import { Registry } from 'prom-client';
import { SumCounter } from './sum-counter';

test('each scrape reports the running total, starting at 0', async () => {
  const registry = new Registry();
  const counter = new SumCounter({ name: 'things_total', help: 'Things.', registers: [registry] });
  expect(await registry.metrics()).toContain('things_total 0\n');
  counter.inc();
  counter.inc(4);
  expect(await registry.metrics()).toContain('things_total 5\n');
  counter.inc(2);
  expect(await registry.metrics()).toContain('things_total 7\n');
});
