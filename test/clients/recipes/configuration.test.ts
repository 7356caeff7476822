import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { connect } from '@grove/client';
import { pause, until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';
import { languages, type Programs } from './programs';

/** Time limit for a program to see the latest configuration: 10 s to fail over from a hung replica, plus a margin for a busy machine. */
const CURRENT_WITHIN_MS = 15_000;

const found = languages();
const run = found.length === 0 ? describe.skip : describe;

run(`configuration that is always current, from generated stubs (${found.map(([name]) => name).join(', ')})`, () => {
  test('readers never see an inconsistent or older configuration while replicas are killed or hang', async () => {
    await withCluster({ name: 'configuration' }, async (cluster) => {
      const client = await connect({ endpoints: cluster.endpoints() });
      for (const path of ['/config', '/config/color', '/config/size']) await client.create(path, '0');
      const readers = found.map(([name, { config }]) => new Reader(name, config, cluster.endpoints(), cluster.closed));
      let written = 0;
      const write = async (times: number): Promise<void> => {
        for (let at = 0; at < times; at += 1) {
          written += 1;
          // Set both znodes to the same value in one transaction. A reader that sees two different values has made an inconsistent read.
          const data = String(written);
          await client.multi(['color', 'size'].map((name) => ({ type: 'setData' as const, path: `/config/${name}`, data, version: null })));
          await pause(5);
        }
      };
      const allCurrent = (): Promise<boolean> =>
        until(`value ${written}`, CURRENT_WITHIN_MS, () =>
          readers.every((reader) => reader.faults.length > 0 || reader.newest === written),
        );
      await allCurrent();
      for (const id of cluster.ids) {
        await cluster.kill(id);
        await write(50);
        await allCurrent();
        cluster.startReplica(id);
        await cluster.waitReady();
      }
      for (const id of cluster.ids) {
        cluster.pause(id);
        await write(50);
        await allCurrent();
        cluster.resume(id);
        await cluster.waitReady();
      }
      await client.close();
      expect(readers.flatMap((reader) => reader.faults)).toEqual([]);
      for (const reader of readers) expect(reader.changes).toBeGreaterThan(cluster.ids.length);
    });
  }, 180_000);
});

/** A program that prints `color=N size=N` at each change. */
class Reader {
  newest = -1;
  changes = 0;
  readonly faults: string[] = [];

  constructor(name: string, { file, args, env }: Programs['config'], endpoints: readonly string[], closed: AbortSignal) {
    const child = spawn(file, [...args, endpoints.join(',')], { env: { ...process.env, ...env }, stdio: ['ignore', 'pipe', 'pipe'] });
    closed.addEventListener('abort', () => child.kill('SIGKILL'));
    child.stderr.setEncoding('utf8').on('data', (output: string) => this.faults.push(`${name}: ${output}`));
    createInterface({ input: child.stdout }).on('line', (line) => {
      const [, color, size] = /^color=(\d+) size=(\d+)$/.exec(line) ?? [];
      if (color === undefined || color !== size || Number(color) < this.newest) this.faults.push(`${name}: ${line} after ${this.newest}`);
      this.newest = Number(color);
      this.changes += 1;
    });
  }
}
