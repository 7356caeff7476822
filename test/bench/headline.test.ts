import { headlineSuite, headlineTable } from './headline';
import { readOptions } from './options';

test('--quick defaults to the headline suite', () => {
  expect(readOptions(['--quick'])).toMatchObject({ suites: [['headline', headlineSuite]] });
});

test('the headline table shows throughput, single-write latency, and a dash for missing results', () => {
  const row = (workload: string, target: string, metric: string, median: number) => ({
    ...{ suite: 'headline', workload, target, metric, median, min: 0, max: 0 },
    unit: metric === 'throughput' ? 'op/s' : 'ms',
  });
  const table = headlineTable([
    row('read 100 B 30x100', 'grove', 'latency p50', 3),
    row('read 100 B 30x100', 'grove', 'throughput', 9_000),
    row('read 100 B 30x100', 'etcd', 'throughput', 800),
    row('write 100 B 1x1 at the leader', 'grove', 'throughput', 2_000),
    row('write 100 B 1x1 at the leader', 'grove', 'latency p50', 0.5),
  ]);
  expect(table.split('\n').map((line) => line.split(/ {2,}/))).toEqual([
    ['', 'grove', 'etcd'],
    ['read 100 B 30x100', '9,000 op/s', '800 op/s'],
    ['write 100 B 1x1 at the leader', '0.50 ms', '-'],
  ]);
});
