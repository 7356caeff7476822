import type { QuotaOverrun } from '@grove/tree';
import { fakeContext } from '../testing/fake-context';
import { TestClient, create } from '../testing/test-client';
import { TestCluster } from '../testing/test-cluster';
import { QuotaWarnings } from './quota-warnings';

test('logs once when a soft limit is exceeded and once when it no longer is', () => {
  let overruns: QuotaOverrun[] = [];
  const logged: string[] = [];
  const log = (_level: string, message: string, { path, of }: Record<string, string>) => logged.push(`${message}: ${of} ${path}`);
  const warnings = new QuotaWarnings(fakeContext({ tree: { quotaOverruns: () => overruns }, host: { log } }));
  warnings.poll(0);
  overruns = [{ path: '/a', isHard: false, of: 'count', used: 3, limit: 2 }];
  warnings.poll(5_000);
  expect(logged).toEqual([]);
  warnings.poll(10_000);
  warnings.poll(20_000);
  expect(logged).toEqual(['a soft quota is exceeded: count /a']);
  overruns = [];
  warnings.poll(30_000);
  warnings.poll(40_000);
  expect(logged).toEqual(['a soft quota is exceeded: count /a', 'a soft quota is no longer exceeded: count /a']);
});

test('the status of every replica counts the soft limits that are exceeded', () => {
  const cluster = TestCluster.started(3, {});
  const client = new TestClient(cluster).open(1);
  client.do(create('/a'));
  client.do({ type: 'setQuota', path: '/a', quota: { countHard: -1, countSoft: 1, bytesHard: -1, bytesSoft: -1 } });
  client.do(create('/a/b'));
  cluster.clock.until(() => cluster.replicas.every((replica) => replica.engine?.status().quotasExceeded === 1));
});
