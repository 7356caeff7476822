import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { recordBackup, relayedCalls, type Finding } from '@grove/typescript';
import type { GroveCluster } from '../../cluster/grove-cluster';
import { grove, type CommandResult } from '../../cluster/grove-command';
import { superuser } from '../../cluster/superuser';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';

/** Returns the exit code of `grove check`, followed by the names of its findings about backups. */
async function check(cluster: GroveCluster): Promise<readonly (number | string | null)[]> {
  const { code, out } = await grove(cluster.endpoints(), ...superuser.args, 'check', '--json');
  const { findings } = JSON.parse(out) as { findings: readonly Finding[] };
  return [code, ...findings.map(({ name }) => name).filter((name) => name.includes('backup'))];
}

async function metrics(cluster: GroveCluster, id: number): Promise<string> {
  return (await fetch(cluster.httpUrl(id, '/metrics'))).text();
}

test('an overdue scheduled backup fails grove check until a backup succeeds', async () => {
  const flags = { ...superuser.flags, 'scheduled-backup-max-age-hours': 26 };
  await withCluster({ name: 'scheduled-backup', stableLeader: true, flags }, async (cluster) => {
    const save = (...args: readonly string[]): Promise<CommandResult> => grove([cluster.endpoint(1)], 'backup', 'save', ...args);
    const scheduled = ['--dir', join(cluster.directory, 'backups'), '--keep', '2'];
    await grove(cluster.endpoints(), 'create', '/app');
    expect(await check(cluster)).toEqual([0]);

    // One replica has waited for 27 hours, and the others are like replacements.
    const follower = await cluster.follower();
    await cluster.kill(follower);
    const waited = { ageMs: 27 * 3_600_000, runningMs: 0, isRecorded: false, savedMs: Date.now() };
    writeFileSync(join(cluster.dataDirectory(follower), 'scheduled-backup.json'), JSON.stringify(waited));
    cluster.startReplica(follower);
    await cluster.waitReady();
    expect(await metrics(cluster, follower)).toMatch(/^grove_scheduled_backup_age_seconds\{recorded="false"\} 97\d{3}\b/m);
    expect(await metrics(cluster, follower)).toContain('grove_scheduled_backup_max_age_seconds 93600\n');

    expect((await save(...scheduled, '--auth', 'digest:super:outdated')).code).toBe(1);
    expect((await save(join(cluster.directory, 'manual.backup'), ...superuser.args)).code).toBe(0);
    await expect(recordBackup(cluster.endpoint(1))).rejects.toThrow('NOAUTH');
    await expect(relayedCalls(cluster.endpoint(1), 2).recordBackup()).rejects.toThrow('NOAUTH');
    expect(await check(cluster)).toEqual([1, 'scheduled-backup-overdue']);

    expect(await save(...scheduled, ...superuser.args)).toMatchObject({ code: 0, err: '' });
    expect(await check(cluster)).toEqual([0]);
    await cluster.kill(follower);
    cluster.startReplica(follower);
    await cluster.waitReady();
    for (const id of cluster.ids) {
      const series = (await metrics(cluster, id)).match(/^grove_scheduled_backup_age_seconds.*/gm);
      expect(series).toEqual([expect.stringMatching(/\{recorded="true"\} \d{1,2}\b/)]);
    }
  });
}, 60_000);

test('a continuous backup that the leader does not run or cannot write fails grove check', async () => {
  await withCluster({ name: 'stopped-backup', stableLeader: true, flags: superuser.flags }, async (cluster) => {
    const notDirectory = join(cluster.directory, 'file');
    writeFileSync(notDirectory, '');
    const follower = await cluster.follower();
    await cluster.kill(follower);
    cluster.startReplica(follower, undefined, { ...superuser.flags, 'backup-url': join(notDirectory, 'backup') });
    await cluster.waitReady();
    expect(await check(cluster)).toEqual([1, 'backup-not-configured']);
    expect(await metrics(cluster, follower)).toContain('grove_backup_enabled 1\n');

    await relayedCalls(cluster.endpoint(1), await cluster.leader()).transferLeadership(follower, { auth: superuser.auth });
    await until('the failure is reported', 20_000, async () => (await check(cluster)).includes('backup-stale'));
    expect(await check(cluster)).toEqual([1, 'backup-stale', 'backup-not-configured']);
  });
}, 60_000);
