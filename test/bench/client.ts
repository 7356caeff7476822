import { spawnSync } from 'node:child_process';
import { withClusters } from './clusters';
import type { Protocol } from './load/job';
import { missingNodeClient } from './load/zookeeper-node-connection';
import { measure, prepare } from './measure';
import { Figures, type Suite } from './suite';
import { workload } from './workloads';

const SECONDS = 3;
const ROUNDS = 3;
/** Time allowed for JIT compilation before the measurement starts. It matters mainly for the Java client. */
const WARM_UP_MS = 4_000;
const SHAPE = { sessions: 30, outstanding: 100 };
const WORKLOADS = [workload('read', 100, 1, SHAPE), workload('90/10', 100, 0.9, SHAPE), workload('write', 100, 0, SHAPE)];

interface MeasuredClient {
  readonly name: string;
  readonly protocol: Protocol;
  /** Returns installation instructions, or null if the client is installed. */
  readonly missing: () => string | null;
}

const present = (): null => null;
const missingJava = (): string | null => (spawnSync('javac', ['-version']).status === 0 ? null : 'install JDK 25');

/** The client libraries to measure against each target. */
const CLIENTS: Readonly<Record<'grove' | 'zookeeper', readonly MeasuredClient[]>> = {
  grove: [{ name: 'grove client', protocol: 'grove-client', missing: present }],
  zookeeper: [
    { name: 'zookeeper java', protocol: 'zookeeper-java', missing: missingJava },
    { name: 'zookeeper node', protocol: 'zookeeper-node', missing: missingNodeClient },
  ],
};

/** Measures client-side CPU per request, relative to the minimal load generator on the same servers. */
export const clientSuite: Suite = {
  summary: 'client CPU per request: the TypeScript client, ZooKeeper clients and the raw load generator',
  targets: ['grove', 'zookeeper'],
  run: (context) => {
    const { log } = context;
    const workloads = WORKLOADS.filter(({ name }) => name.includes(context.only));
    if (workloads.length === 0) throw new RangeError(`no workload's name contains "${context.only}"`);
    const generator = context.generator();
    const measureMs = (context.seconds ?? (context.quick ? 1 : SECONDS)) * 1000;
    const rounds = context.rounds ?? (context.quick ? 1 : ROUNDS);
    return withClusters({ ...context, start: {} }, async (running) => {
      const figures = new Figures('client', log);
      const lanes = running.flatMap((target) => {
        const clients = target.name === 'grove' || target.name === 'zookeeper' ? CLIENTS[target.name] : [];
        const found = clients.filter(({ name, missing }) => {
          const difference = missing();
          if (difference !== null) log(`${name}: SKIPPED: ${difference}`);
          return difference === null;
        });
        return [{ target, clients: found }];
      });
      for (const { target } of lanes) await prepare(target, 100, generator);
      for (const one of workloads) {
        for (let round = 1; round <= rounds; round++) {
          figures.round = round;
          for (const { target, clients } of lanes) {
            const cpuOf = async (name: string, protocol: Protocol): Promise<number> => {
              const { load } = await measure(one, target, { warmUpMs: WARM_UP_MS, measureMs, protocol }, generator);
              const cpuUs = (load.cpuMs * 1000) / load.operations;
              figures.record(one.name, name, 'client cpu', 'us/op', cpuUs);
              figures.note(one.name, name, 'throughput', 'op/s', (load.operations * 1000) / load.durationMs);
              figures.note(one.name, name, 'latency p50', 'ms', load.p50Ms);
              return cpuUs;
            };
            try {
              const rawUs = await cpuOf(`${target.name} raw`, target.protocol);
              for (const { name, protocol } of clients) {
                figures.note(one.name, name, 'raw cpu / its own', '%', (100 * rawUs) / (await cpuOf(name, protocol)));
              }
            } catch (error) {
              context.signal.throwIfAborted();
              context.failed(`${one.name}  ${target.name}  FAILED: ${error instanceof Error ? error.message : String(error)}`);
            }
          }
        }
      }
      return figures.rows(['client cpu', 'throughput'], 'grove client');
    });
  },
};
