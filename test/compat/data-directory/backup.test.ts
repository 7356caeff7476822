import { join } from 'node:path';
import { digestIdentity } from '@grove/typescript';
import { grove } from '../../cluster/grove-command';
import { NO_REAPER } from '../../cluster/replica-program';
import { recover } from '../../cluster/recover-command';
import { shareCluster } from '../../cluster/with-cluster';
import { emptyTree } from '../empty-tree';
import { writeDirectory } from '../pack';
import { RELEASES } from '../release';
import { Login } from './access-policy';
import { BACKUP_FILE, SUPERUSER } from './recorded-state';
import { listAll, persistentContents, type Listing } from './listing';
import { connectAs, openRecording, readRecording, start, SUPERUSER_AUTH } from './recorded-cluster';

const AS_SUPERUSER = ['--auth', `${SUPERUSER_AUTH.scheme}:${SUPERUSER_AUTH.credential}`];
const withReplica = shareCluster({
  name: 'compat-restore',
  replicas: 1,
  // The reaper would remove the restored znodes that have expired.
  nodeArgs: NO_REAPER,
  flags: { 'superuser-digest': digestIdentity(SUPERUSER.user, SUPERUSER.password).id },
});

/**
 * Returns the properties that a restore preserves, for the znodes at and below `root`. A restore assigns new versions and zxids, and omits
 * ephemeral znodes.
 */
function restorable({ znodes }: Listing, root: string): unknown {
  return Object.entries(znodes)
    .filter(([path, { stat }]) => `${path}/`.startsWith(`${root}/`) && stat['kind'] !== 'ephemeral')
    .map(([path, { data, noData, acl, stat }]) => ({ path, data, noData, acl, kind: stat['kind'], ttlMs: stat['ttlMs'] }));
}

describe.each(RELEASES.filter(({ featureLevel }) => featureLevel >= 3))('a backup written by release $commit', ({ commit }) => {
  test(
    'can be inspected, and its subtrees restored into another cluster',
    () =>
      withReplica(async (cluster) => {
        const { files, state } = readRecording(commit, 'backup.br');
        writeDirectory(files, join(cluster.directory, commit));
        const file = join(cluster.directory, commit, BACKUP_FILE);
        await emptyTree(cluster.endpoints(), SUPERUSER_AUTH);
        const run = (...args: readonly string[]): ReturnType<typeof grove> => grove(cluster.endpoints(), ...AS_SUPERUSER, ...args);

        const summary = await run('backup', 'inspect', file, '--json');
        expect(summary.code).toBe(0);
        expect(JSON.parse(summary.out)).toMatchObject({ znodes: Object.keys(state.listing.znodes).length });
        expect(await run('backup', 'inspect', file, '/recipes/counter', '--data')).toMatchObject({ code: 0, out: '41' });

        const roots = ['/kinds', '/data', '/lists', '/recipes'];
        for (const root of roots) expect(await run('backup', 'restore', file, root)).toMatchObject({ code: 0 });
        const restored = await listAll(await connectAs(cluster, SUPERUSER_AUTH));
        for (const root of roots) expect(restorable(restored, root)).toEqual(restorable(state.listing, root));
      }),
    120_000,
  );

  test('recovers a cluster with its znodes, quotas and access policy', async () => {
    const { cluster, state } = await openRecording(commit, 'backup.br', 1);
    expect(await recover(cluster, 1, '--from', join(cluster.directory, BACKUP_FILE))).toMatchObject({ code: 0 });
    await start(cluster);
    const recovered = await listAll(await connectAs(cluster, SUPERUSER_AUTH));
    expect(persistentContents(recovered)).toEqual(persistentContents(state.listing));
    expect(Object.values(recovered.znodes).filter(({ stat }) => stat['kind'] === 'ephemeral')).toEqual([]);
    expect(recovered.quotas).toEqual(state.listing.quotas);
    const bob = await connectAs(cluster, Login.bob);
    await bob.getData('/billing');
    await expect(bob.getData('/billing/keys')).rejects.toMatchObject({ name: 'NOAUTH' });
  }, 120_000);
});
