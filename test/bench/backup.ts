import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { GroveCluster } from '../cluster/grove-cluster';
import { recover } from '../cluster/recover-command';
import { newDataDirectory, repositoryRoot } from '../cluster/repository';
import { processUsage } from '../cluster/server-process';
import { pause } from '../cluster/until';
import { withClusters } from './clusters';
import { resultOf, type GeneratorOptions } from './load/start-generator';
import { measure, prepare } from './measure';
import { Figures, type Suite } from './suite';
import type { RunningTarget } from './targets/target';
import { workload } from './workloads';

const ZNODES = 1_000_000;
const QUICK_ZNODES = 50_000;
const DATA_BYTES = 100;
const PER_PARENT = 1_000;
const WINDOW_MS = 4_000;
const USAGE_EVERY_MS = 50;

const PASSWORD = 'super:secret';
const SUPERUSER = `super:${createHash('sha1').update(PASSWORD).digest('base64')}`;

const LOAD = workload('write', DATA_BYTES, 0, { sessions: 30, outstanding: 10 });
const GROVE = join(repositoryRoot, 'services', 'cli', 'bin', 'grove.cjs');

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
          const felt = await measureClientImpact(target, generator, work);
          record(name, 'time', 's', felt.seconds);
          record(name, 'writes of the clients meanwhile', 'op/s', felt.throughput);
          record(name, 'their p99, worst window', 'ms', felt.p99Ms);
          record(name, 'longest time without an answer', 'ms', felt.longestGapMs);
        };
        const command = async (name: string, ...args: readonly string[]): Promise<void> => {
          await during(name, async () => {
            const { cpuMs, residentBytes } = await grove(['snapshot', ...args], endpoints);
            record(name, 'CPU of the command', 's', cpuMs / 1_000);
            record(name, 'memory of the command', 'MB', residentBytes / 1e6);
          });
        };
        await during('nothing else', () => pause(2 * WINDOW_MS));
        await command('save', 'save', file);
        record('save', 'size', 'MB', statSync(file).size / 1e6);
        await command('verify', 'verify', file);
        await command('restore into the running cluster', 'restore', file, '/fill', '/restored');
        await during('recover into a new cluster', () => recoverBeside(file));
      });
    } finally {
      rmSync(directory, { recursive: true, force: true });
    }
    return figures.rows();
  },
};

interface ClientImpact {
  readonly seconds: number;
  readonly throughput: number;
  readonly p99Ms: number;
  readonly longestGapMs: number;
}

/** Runs a write load while `work` runs, to measure the impact of `work` on clients. */
async function measureClientImpact(target: RunningTarget, generator: GeneratorOptions, work: () => Promise<void>): Promise<ClientImpact> {
  let isDone = false;
  const startMs = performance.now();
  let endMs = startMs;
  const working = work().finally(() => {
    isDone = true;
    endMs = performance.now();
  });
  let [operations, durationMs, p99Ms, longestGapMs] = [0, 0, 0, 0];
  do {
    const { load } = await measure(LOAD, target, { warmUpMs: 0, measureMs: WINDOW_MS }, generator);
    operations += load.operations;
    durationMs += load.durationMs;
    p99Ms = Math.max(p99Ms, load.p99Ms);
    longestGapMs = Math.max(longestGapMs, load.longestGapMs);
  } while (!isDone);
  await working;
  return { seconds: (endMs - startMs) / 1_000, throughput: (operations * 1_000) / durationMs, p99Ms, longestGapMs };
}

/** Recovers the backup into a new three-replica cluster and waits until it is ready. */
async function recoverBeside(file: string): Promise<void> {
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

interface Usage {
  readonly cpuMs: number;
  readonly residentBytes: number;
}

/** Runs a CLI command and measures its CPU and memory use. */
function grove(args: readonly string[], endpoints: readonly string[]): Promise<Usage> {
  return new Promise((resolve, reject) => {
    const env = { ...process.env, GROVE_ENDPOINTS: endpoints.join(','), GROVE_AUTH: `digest:${PASSWORD}` };
    const child = spawn(process.execPath, [GROVE, ...args], { stdio: ['ignore', 'ignore', 'pipe'], env });
    let output = '';
    let usage: Usage = { cpuMs: 0, residentBytes: 0 };
    const timer = setInterval(() => {
      const now = child.pid === undefined ? null : processUsage(child.pid);
      if (now !== null) usage = { cpuMs: now.cpuMs, residentBytes: Math.max(usage.residentBytes, now.residentBytes) };
    }, USAGE_EVERY_MS);
    child.stderr.setEncoding('utf8').on('data', (piece: string) => (output = (output + piece).slice(-2_000)));
    child.once('error', reject);
    child.once('close', (code) => {
      clearInterval(timer);
      if (code === 0) resolve(usage);
      else reject(new Error(`grove ${args.slice(0, 2).join(' ')} exited with ${code}: ${output}`));
    });
  });
}
