import { Registry } from 'prom-client';
import { declareQuotas, type NamedQuota } from './quota-metrics';

const quota = (name: string, count: number, countHard: number, bytesSoft = -1): NamedQuota => ({
  ...{ name, path: '/secret', count, bytes: 7 },
  quota: { countHard, countSoft: -1, bytesHard: -1, bytesSoft },
});

async function seriesOf(...scrapes: NamedQuota[][]): Promise<string[]> {
  const registry = new Registry();
  let current: NamedQuota[] = [];
  let text = '';
  declareQuotas(registry, () => current);
  for (current of scrapes) text = await registry.metrics();
  return text.split('\n').filter((line) => line.startsWith('grove_'));
}

test('shows each name once, with its fullest quota, and neither paths nor removed quotas', async () => {
  expect(await seriesOf([quota('gone', 1, 1)], [quota('billing', 5, 10, 9), quota('', 50, 1_000), quota('/secret', 9, 10)])).toEqual([
    'grove_quota_used{quota="billing",resource="znodes"} 5',
    'grove_quota_used{quota="billing",resource="bytes"} 7',
    'grove_quota_used{quota="unnamed",resource="znodes"} 9',
    'grove_quota_used{quota="unnamed",resource="bytes"} 7',
    'grove_quota_limit{quota="billing",resource="znodes",kind="hard"} 10',
    'grove_quota_limit{quota="billing",resource="bytes",kind="soft"} 9',
    'grove_quota_limit{quota="unnamed",resource="znodes",kind="hard"} 10',
  ]);
});

test('the number of series is bounded, and a full quota beyond the bound is still shown', async () => {
  const series = await seriesOf([...Array.from({ length: 10_000 }, (_, n) => quota(`team${n}`, 1, 10)), quota('z', 10, 10)]);
  expect(series).toHaveLength(101 * 3);
  expect(series).toContain('grove_quota_used{quota="unnamed",resource="znodes"} 10');
});
