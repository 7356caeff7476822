import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '@grove/typescript';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

const WAIT_MS = 20_000;

test('a write delayed by a suspended majority is logged with a latency breakdown and exported to the trace collector', async () => {
  const traces: string[] = [];
  const collector = createServer((request, response) => {
    request.on('data', (part) => traces.push(String(part)));
    request.on('end', () => response.end('{}'));
  });
  await new Promise<void>((resolve) => collector.listen(0, '127.0.0.1', resolve));
  const endpoint = `http://127.0.0.1:${(collector.address() as AddressInfo).port}`;
  // Long election timeouts keep the leader in place while the followers are suspended.
  const elections = { 'election-timeout-min-ms': 2_000, 'election-timeout-max-ms': 3_000 };
  const flags = { 'slow-request-ms': 200, 'otlp-endpoint': endpoint, ...elections };
  await withCluster({ name: 'slow', flags }, async (cluster) => {
    const leader = await cluster.leader();
    const client = await connect({ endpoints: [cluster.endpoint(leader)], sessionTimeoutMs: 30_000 });
    const followers = cluster.ids.filter((id) => id !== leader);
    for (const id of followers) cluster.pause(id);
    const write = client.create('/slow', '');
    // Start the delay only after the leader has been scheduled and has read its sockets.
    await cluster.status(leader);
    await sleep(300);
    for (const id of followers) cluster.resume(id);
    await write;
    const line = await until('the slow request is logged', WAIT_MS, () =>
      readFileSync(cluster.logFile(leader), 'utf8')
        .split('\n')
        .find((each) => each.includes('"slow request"') && each.includes('/slow')),
    );
    const slow = JSON.parse(line) as Readonly<Record<string, number | string>>;
    expect(slow).toMatchObject({ operation: 'create', path: '/slow', session: client.sessionId });
    expect(slow['client']).toMatch(/^127\.0\.0\.1:\d+$/);
    const parts = ['waitingMs', 'leaderMs', 'majorityMs', 'applyMs'].map((name) => Number(slow[name]));
    // Allow a small difference, because each component of the latency is rounded.
    expect(Math.abs(parts.reduce((sum, ms) => sum + ms, 0) - Number(slow['ms']))).toBeLessThanOrEqual(3);
    await until('the collector receives the trace', WAIT_MS, () => traces.join('').includes('"/slow"'));
    await client.close();
  });
  collector.close();
}, 60_000);
