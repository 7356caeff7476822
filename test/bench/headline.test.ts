import { headlineSuite, headlineTable } from './headline';
import { readOptions } from './options';

test('--quick alone chooses the headline', () => {
  expect(readOptions(['--quick'])).toMatchObject({ suites: [['headline', headlineSuite]] });
});

test('the headline shows throughput under load, latency of a lone write, and a dash for what was not measured', () => {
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
