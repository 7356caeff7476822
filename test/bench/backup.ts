import { rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { GroveCluster } from '../cluster/grove-cluster';
import { recover } from '../cluster/recover-command';
import { newDataDirectory } from '../cluster/repository';
import { pause } from '../cluster/until';
import { measureClientImpact } from './client-impact';
import { withClusters } from './clusters';
import { SUPERUSER, grove } from './grove-command';
import { resultOf } from './load/start-generator';
import { prepare } from './measure';
import { Figures, type Suite } from './suite';

const ZNODES = 1_000_000;
const QUICK_ZNODES = 50_000;
const DATA_BYTES = 100;
const PER_PARENT = 1_000;
const WINDOW_MS = 4_000;

/** Measures the duration of saving and restoring a large tree, and the impact on clients that keep writing. */
export const backupSuite: Suite = {
  summary: 'back up and restore 1,000,000 znodes under write load: duration, size and client impact',
  targets: ['grove'],
  async run(context) {
    const figures = new Figures('backup', context.log);
    const generator = context.generator();
    const znodes = context.quick ? QUICK_ZNODES : ZNODES;
    const record = (workload: string, metric: string, unit: string, value: number): void =>
      figures.record(workload, 'grove', metric, unit, value);
    const directory = newDataDirectory('bench-backup');
    const file = join(directory, 'saved.backup');
    try {
      await withClusters({ ...context, targets: ['grove'], start: { flags: { 'superuser-digest': SUPERUSER } } }, async ([target]) => {
        if (target === undefined) return;
        const { endpoints } = target;
        await prepare(target, DATA_BYTES, generator);
        const fillOptions = { protocol: 'grove', endpoints, root: '/fill', perParent: PER_PARENT, dataBytes: DATA_BYTES } as const;
        await resultOf('filled', { type: 'fill', ...fillOptions, from: 0, to: znodes }, generator);

        const during = async (name: string, work: () => Promise<void>): Promise<void> => {
          const impact = await measureClientImpact(target, generator, WINDOW_MS, work);
          record(name, 'time', 's', impact.seconds);
          record(name, 'writes of the clients meanwhile', 'op/s', impact.throughput);
          record(name, 'their p99, worst window', 'ms', impact.p99Ms);
          record(name, 'longest time without an answer', 'ms', impact.longestGapMs);
        };
        const command = async (name: string, ...args: readonly string[]): Promise<void> => {
          await during(name, async () => {
            const { cpuMs, residentBytes } = await grove(['backup', ...args], endpoints);
            record(name, 'CPU of the command', 's', cpuMs / 1_000);
            record(name, 'memory of the command', 'MB', residentBytes / 1e6);
          });
        };
        await during('nothing else', () => pause(2 * WINDOW_MS));
        await command('save', 'save', file);
        record('save', 'size', 'MB', statSync(file).size / 1e6);
        await command('verify', 'verify', file);
        await command('restore into the running cluster', 'restore', file, '/fill', '/restored');
        await during('recover into a new cluster', () => recoverIntoNewCluster(file));
      });
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
    return figures.rows();
  },
};

/** Recovers the backup into a new three-replica cluster and waits until it is ready. */
async function recoverIntoNewCluster(file: string): Promise<void> {
  const fresh = await GroveCluster.make({ name: 'bench-recovered' });
  try {
    rmSync(fresh.dataDirectory(1), { recursive: true, force: true });
    const { code, output } = await recover(fresh, 1, '--from', file);
    if (code !== 0) throw new Error(`the recover command exited with code ${code}: ${output}`);
    fresh.startAll();
    await fresh.waitReady(undefined, 120_000);
  } finally {
    await fresh.close();
  }
}
