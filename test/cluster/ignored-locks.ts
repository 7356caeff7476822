import type { GroveCluster } from './grove-cluster';
import { grove } from './grove-command';

/** Returns the cluster's total of `grove_ignored_locks_total` for one certainty. */
export async function ignoredLockCount(cluster: GroveCluster, certainty: 'confirmed' | 'possible'): Promise<number> {
  const series = new RegExp(`^grove_ignored_locks_total\\{.*certainty="${certainty}".*\\} (\\d+)$`, 'm');
  const pages = await Promise.all(cluster.ids.map(async (id) => (await fetch(cluster.httpUrl(id, '/metrics'))).text()));
  return pages.reduce((sum, page) => sum + Number(series.exec(page)?.[1]), 0);
}

/** Runs `grove check`, which must succeed, and returns its findings about ignored locks as "SEVERITY NAME PATH". */
export async function ignoredLockFindings(cluster: GroveCluster, ...args: readonly string[]): Promise<string[]> {
  const { code, out, err } = await grove(cluster.endpoints(), ...args, 'check', '--json');
  if (code !== 0) throw new Error(`grove check exited with code ${code}: ${out}${err}`);
  const { findings } = JSON.parse(out) as { findings: { severity: string; name: string; problem: string }[] };
  return findings
    .filter(({ name }) => name.startsWith('lock-'))
    .map(({ severity, name, problem }) => `${severity} ${name} ${/^on (\S+),/.exec(problem)?.[1]}`)
    .sort();
}

/** Returns the replicas' log entries about ignored locks. */
export function ignoredLockLog(cluster: GroveCluster): { level: string; path: string; cause: string; remedy: string }[] {
  const lines = cluster.ids.flatMap((id) => cluster.readLog(id).split('\n'));
  return lines.filter((line) => line.includes('ignored a lock')).map((line) => JSON.parse(line) as ReturnType<typeof ignoredLockLog>[0]);
}
