import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { newDataDirectory } from '../cluster/repository';
import { until } from '../cluster/until';
import { etcd } from './targets/etcd';
import { baseline, baselineZooKeeper, grove, groveZooKeeper } from './targets/grove';
import { groveAccess } from './targets/grove-access';
import { groveQuotas } from './targets/grove-quotas';
import { SERVERS, type RunningTarget, type Target, type TargetName, type TargetOptions } from './targets/target';
import { withFiveServers, withFlags, withTls } from './targets/variants';
import { zookeeper } from './targets/zookeeper';

export const TARGETS: Readonly<Record<TargetName, Target>> = {
  grove,
  baseline,
  'grove-access': groveAccess,
  'grove-quotas': groveQuotas,
  'grove-no-history': withFlags('grove-no-history', grove, { 'history-retention-ms': '0' }),
  'grove-limits': withFlags('grove-limits', grove, { 'identity-requests-max-per-second': '10000', 'identity-sessions-max': '100' }),
  'grove-zookeeper': groveZooKeeper,
  'baseline-zookeeper': baselineZooKeeper,
  'grove-tls': withTls('grove-tls', grove),
  'grove-five': withFiveServers('grove-five', grove),
  zookeeper,
  'zookeeper-tls': withTls('zookeeper-tls', zookeeper),
  'zookeeper-five': withFiveServers('zookeeper-five', zookeeper),
  etcd,
  'etcd-tls': withTls('etcd-tls', etcd),
  'etcd-five': withFiveServers('etcd-five', etcd),
};

const SERVES_MS = 60_000;

/** Returns the installed targets and reports the missing ones. */
export function installed(names: readonly TargetName[], log: (line: string) => void): TargetName[] {
  return names.filter((name) => {
    const missing = TARGETS[name].missing();
    if (missing !== null) log(`${name}: SKIPPED: ${missing}`);
    return missing === null;
  });
}

export interface ClustersOptions {
  readonly targets: readonly TargetName[];
  readonly log: (line: string) => void;
  readonly failed: (line: string) => void;
  readonly signal: AbortSignal;
  readonly start?: Omit<TargetOptions, 'directory'>;
}

/** Runs `work` with a cluster per target, then always stops the servers and removes their data. */
export async function withClusters<T>(options: ClustersOptions, work: (running: readonly RunningTarget[]) => Promise<T>): Promise<T> {
  const { log, signal } = options;
  const directory = newDataDirectory('bench');
  const running: RunningTarget[] = [];
  try {
    for (const name of installed(options.targets, log)) {
      signal.throwIfAborted();
      log(`${name}: starting its servers`);
      const own = join(directory, name);
      mkdirSync(own);
      running.push(await TARGETS[name].start({ ...options.start, directory: own }));
    }
    if (running.length === 0) throw new Error('no target is installed');
    return await work(running);
  } finally {
    const stops = await Promise.allSettled(running.map((target) => target.stop()));
    rmSync(directory, { recursive: true, force: true });
    // A target fails to stop if a server has crashed, which makes the figures invalid.
    for (const stop of stops) if (stop.status === 'rejected') options.failed(String(stop.reason));
  }
}

/** Waits until every server is ready. */
export async function allServe(target: RunningTarget): Promise<void> {
  for (const server of SERVERS) await until(`server ${server + 1} of ${target.name} serves`, SERVES_MS, () => target.serves(server));
  await target.leader();
}

/** Returns the host:port of one of the target's servers. */
export function endpointOf(target: RunningTarget, server: number): string {
  const endpoint = target.endpoints[server];
  if (endpoint === undefined) throw new RangeError(`no server ${server}`);
  return endpoint;
}
