import { setTimeout as sleep } from 'node:timers/promises';
import { run, type Terminal } from '@grove/cli';
import { grove, groveProcess } from '../../cluster/grove-command';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

/** Longer than the TypeScript client's default limit for the first connection. */
const OUTAGE_MS = 11_000;

test('commands wait through an outage for as long as they were told to, and grove watch reports it', async () => {
  await withCluster({ name: 'cli-waiting', replicas: 1 }, async (cluster) => {
    const endpoints = cluster.endpoints();
    let [events, notes, progress] = ['', '', ''];
    const terminal: Terminal = {
      out: (text) => (events += String(text)),
      note: (line) => (notes += `${line}\n`),
      progress: (line) => (progress += line),
      isInteractive: false,
      readStdin: () => Promise.resolve(new Uint8Array(0)),
      interrupted: new Promise(() => undefined),
    };
    const watching = run(['--endpoints', endpoints.join(), '--timeout', '5m', '--hints', 'watch', '/a', '--count', '1'], {}, terminal);
    await until('the watch starts', 20_000, () => progress.includes('watching'));
    await cluster.kill(1);
    await until('the watch reports the outage', 20_000, () => notes !== '');

    const locks = [
      ['--timeout', '5m'],
      ['--wait', '5m'],
    ].map((limit) => groveProcess(endpoints, 'lock', '/lock', ...limit, '--', 'true'));
    const commands = [['put', '/a', 'x'], ['status'], ['member', 'list'], ['leader'], ['watch', '/later', '--count', '1']].map((args) =>
      grove(endpoints, '--timeout', '5m', '--hints', ...args),
    );
    // Without --timeout, a command that reports the current state does not wait.
    expect((await grove(endpoints, 'status')).code).toBe(1);
    await sleep(OUTAGE_MS);
    // The note names the last failure so far: the dropped connection, or an attempt to reconnect.
    expect(notes).toMatch(/^grove: lost contact with the cluster \(.*(ECONNREFUSED|Connection dropped).*\); retrying for up to 300 s.*\n$/);
    cluster.startReplica(1);

    const lateWatch = commands.pop();
    expect(await Promise.all([...locks, ...commands])).toMatchObject(Array.from({ length: 6 }, () => ({ code: 0 })));
    expect(await watching).toBe(0);
    expect(events).toContain('created  /a');
    expect(notes).toMatch(/\ngrove: reconnected[^\n]*\n$/);
    const result = await until('the second watch reports a change', 20_000, async () => {
      await grove(endpoints, 'put', '/later', 'x');
      return Promise.race([lateWatch, sleep(100, false as const)]);
    });
    expect(result).toMatchObject({ err: expect.stringMatching(/^grove: cannot reach the cluster .*\ngrove: connected\n$/) as string });
  });
}, 120_000);
