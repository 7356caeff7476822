import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { GroveCluster } from '../../cluster/grove-cluster';
import { REPLICA_PROGRAM, whyNotRunnable } from '../../cluster/replica-program';
import { freePorts } from '../../cluster/ports';
import { repositoryRoot } from '../../cluster/repository';
import { setSyncDelay, shimOf } from './shim';
import { SERVERS, hostOf, type Target, type TargetName, type TlsFiles } from './target';

const METRICS_MS = 2_000;
const EVENT_LOOP_METER = join(__dirname, 'event-loop-meter.cjs');

/** Grove with its defaults. */
export const grove: Target = groveBy('grove');

/** Grove accessed through its ZooKeeper protocol port. */
export const groveZooKeeper: Target = groveBy('grove-zookeeper');

export const BASELINE_CHECKOUT = process.env['GROVE_BENCH_BASELINE'] ?? '';
const BASELINE_PROGRAM = resolve(BASELINE_CHECKOUT, relative(repositoryRoot, REPLICA_PROGRAM));

/** Another checkout of Grove, for measuring the effect of a change. */
export const baseline: Target = {
  ...groveBy('baseline', BASELINE_PROGRAM),
  missing: () =>
    BASELINE_CHECKOUT !== '' && existsSync(BASELINE_PROGRAM)
      ? null
      : 'set GROVE_BENCH_BASELINE to another checkout of Grove, and run `node .config/scripts/setup.mjs` there',
};

export const baselineZooKeeper: Target = { ...groveBy('baseline-zookeeper', BASELINE_PROGRAM), missing: () => baseline.missing() };

export function tlsFlags({ cert, key }: TlsFiles): Record<string, string> {
  return { 'client-tls-cert': cert, 'client-tls-key': key, 'peer-tls-cert': cert, 'peer-tls-key': key, 'peer-tls-ca': cert };
}

function groveBy(name: TargetName, program = REPLICA_PROGRAM): Target {
  const protocol = name.endsWith('-zookeeper') ? 'grove-zookeeper' : 'grove';
  return {
    name,

    missing: whyNotRunnable,

    async start(options) {
      const { directory, profileDirectory, shim, snapshotEvery, tls, servers = SERVERS.length, uninstrumented = false } = options;
      const flags = { ...options.flags, ...(tls === undefined ? {} : tlsFlags(tls)) };
      const ports = protocol === 'grove' ? [] : await freePorts(SERVERS.length);
      const portOf = (id: number): Record<string, string> =>
        protocol === 'grove' ? {} : { GROVE_ZOOKEEPER: 'true', GROVE_ZOOKEEPER_PORT: String(ports[id - 1]) };
      const turns = join(directory, 'turns');
      const cluster = await GroveCluster.start({
        name: 'bench',
        directory,
        program,
        replicas: servers,
        ...(options.routePeers !== undefined && { routePeers: options.routePeers }),
        nodeArgs: [
          ...(uninstrumented ? [] : ['--require', EVENT_LOOP_METER]),
          ...(profileDirectory === undefined ? [] : ['--cpu-prof', `--cpu-prof-dir=${join(profileDirectory, 'replicas')}`]),
        ],
        flags: snapshotEvery === undefined ? flags : { ...flags, 'snapshot-every-entries': snapshotEvery },
        hostOf: (id) => hostOf(options, id - 1),
        envOf: (dataDir, id) => ({ ...shimOf(shim, dataDir), ...portOf(id), BENCH_TICKS_FILE: turns }),
      });
      const metrics = async (name: string): Promise<number[]> => {
        const texts = await Promise.all(
          cluster.ids
            .filter((id) => cluster.isRunning(id))
            .map(async (id) => (await fetch(cluster.httpUrl(id, '/metrics'), { signal: AbortSignal.timeout(METRICS_MS) })).text()),
        );
        return texts.map((text) => Number(new RegExp(`^${name} (.*)$`, 'm').exec(text)?.[1] ?? Number.NaN));
      };
      const watchTicks = (): (() => number[]) => {
        const toggle = (): void => cluster.pids.forEach((pid) => process.kill(pid, 'SIGUSR2'));
        writeFileSync(turns, '');
        toggle();
        return () => {
          toggle();
          return readFileSync(turns, 'utf8').split('\n').slice(0, -1).map(Number);
        };
      };
      return {
        name,
        protocol,
        endpoints:
          protocol === 'grove' ? cluster.endpoints() : SERVERS.map((server) => `${hostOf(options, server).address}:${ports[server]}`),
        nativeEndpoints: cluster.endpoints(),
        get pids() {
          return cluster.pids;
        },
        pidOf: (server) => cluster.pid(server + 1),
        leader: async () => (await cluster.leader()) - 1,
        term: async () => Math.max(...(await cluster.statuses()).map(({ term }) => term)),
        serves: async (server) => (await fetch(cluster.httpUrl(server + 1, '/readyz'), { signal: AbortSignal.timeout(METRICS_MS) })).ok,
        snapshots: async () => (await metrics('grove_snapshots_total')).reduce((sum, count) => sum + count, 0),
        loopStallMs: async () => Math.max(...(await metrics('grove_event_loop_lag_max_seconds'))) * 1000,
        watchTicks: uninstrumented ? undefined : watchTicks,
        kill: (server) => cluster.kill(server + 1),
        shutDown: async (server) => {
          await cluster.stopReplica(server + 1);
        },
        restart: (server) => cluster.startReplica(server + 1),
        signal: (server, signal) => (signal === 'SIGSTOP' ? cluster.pause(server + 1) : cluster.resume(server + 1)),
        delaySyncs: shim === undefined ? null : (server, ms) => setSyncDelay(cluster.dataDirectory(server + 1), ms),
        // Use a graceful shutdown, so that CPU profiles are written.
        stop: async () => {
          for (const id of cluster.ids) if (cluster.isRunning(id)) cluster.resume(id);
          await Promise.allSettled(cluster.ids.filter((id) => cluster.isRunning(id)).map((id) => cluster.stopReplica(id)));
          await cluster.close();
        },
      };
    },
  };
}
