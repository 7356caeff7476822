import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ErrorCode, GroveError, connect } from '@grove/typescript';
import { ServerProcess } from '../../cluster/server-process';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

test('S66: a lock holder suspended beyond its session timeout never works concurrently with the next holder', async () => {
  await withCluster({ name: 'stopped-client', replicas: 1 }, async (cluster) => {
    const endpoints = cluster.endpoints();
    const file = join(cluster.directory, 'states');
    // The holder may be stopped between a check and its line, so the order of the lines does not show when a check was made.
    const states = (sinceNs = 0n): string[] =>
      [...(existsSync(file) ? readFileSync(file, 'utf8') : '').matchAll(/^(\d+) (\w+)\n/gm)]
        .filter(([, atNs = '']) => BigInt(atNs) >= sinceNs)
        .map(([, , state = '']) => state);
    const holder = new ServerProcess({
      name: 'the lock holder',
      file: process.execPath,
      args: [join(__dirname, 'lock-holder.cjs'), endpoints.join(','), file],
      logFile: join(cluster.directory, 'lock-holder.log'),
    });
    const next = await connect({ endpoints });
    try {
      await until('the holder works', 20_000, () => states().includes('CONNECTED'));
      holder.signal('SIGSTOP');
      await until('the next client acquires the lock', 30_000, async () => {
        try {
          return await next.create('/lock', 'next', { ephemeral: true });
        } catch (error) {
          if (error instanceof GroveError && error.code === ErrorCode.NODEEXISTS) return null;
          throw error;
        }
      });
      const acquiredAtNs = process.hrtime.bigint();
      holder.signal('SIGCONT');
      await until('the holder detects that its session has expired', 20_000, () => states().includes('EXPIRED'));
      const after = new Set(states(acquiredAtNs));
      expect(after.has('CONNECTED')).toBe(false);
      expect([...after].every((state) => ['SUSPENDED', 'CONNECTING', 'EXPIRED'].includes(state))).toBe(true);
      await holder.ended;
    } finally {
      holder.signal('SIGKILL');
      await next.close();
    }
  });
}, 90_000);
