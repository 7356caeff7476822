import { createHash } from 'node:crypto';
import { changeMembers, connect, GroveError, listMembers, serverInfo } from '@grove/client';
import { Feature, FEATURE_LEVEL_NEWEST } from '@grove/tree';
import { grove } from '../../cluster/grove-command';
import { REPLICA_PROGRAM } from '../../cluster/replica-program';
import { until } from '../../cluster/until';
import { withCluster } from '../../cluster/with-cluster';
import { listAll } from '../data-directory/listing';
import { ReleasedFile, releasedProgram, type Release } from '../release';

const SUPERUSER = { scheme: 'digest', credential: 'super:secret' };
const superuserDigest = `super:${createHash('sha1').update(SUPERUSER.credential).digest('base64')}`;
const RAISE = { version: null, joining: [], leaving: [], members: null, featureLevel: -1 };
const ENDED_MS = 30_000;

/** Upgrades a cluster of the release, raises its feature level, and starts the release again on one of its data directories. */
export async function upgradeAndRaise({ commit, featureLevel }: Release): Promise<void> {
  const isOutdated = featureLevel < FEATURE_LEVEL_NEWEST;
  const released = releasedProgram(commit, ReleasedFile.replica);
  await withCluster({ name: `raise-${commit}`, program: released, flags: { 'superuser-digest': superuserDigest } }, async (cluster) => {
    const endpoints = cluster.endpoints();
    const client = await connect({ endpoints, sessionTimeoutMs: 30_000 });
    await client.create('/empty', new Uint8Array(0));
    const newest = async (id: number): Promise<void> => {
      if (cluster.isRunning(id)) await cluster.stopReplica(id);
      cluster.startReplica(id, REPLICA_PROGRAM);
      await cluster.waitReady([id]);
    };
    const asSuperuser = { auth: [SUPERUSER] };
    const levelBefore = (await listMembers(endpoints)).featureLevel;
    expect(levelBefore).toBeLessThanOrEqual(featureLevel);
    const clusterIds = async (): Promise<(string | undefined)[]> => [
      ...new Set(await Promise.all(endpoints.map(async (endpoint) => (await serverInfo(endpoint)).clusterId))),
    ];
    await newest(1);
    const tooEarly = changeMembers([cluster.endpoint(1)], RAISE, asSuperuser);
    if (isOutdated) await expect(tooEarly).rejects.toBeInstanceOf(GroveError);
    else expect(await tooEarly).toMatchObject({ featureLevel });
    const raiseAtOldReplica = () => grove([cluster.endpoint(2)], '--auth', `digest:${SUPERUSER.credential}`, 'member', 'raise');
    expect(await raiseAtOldReplica()).toMatchObject({ code: isOutdated ? 1 : 0 });
    await cluster.stopReplica(1);
    await cluster.waitReady([2, 3]);
    expect(await raiseAtOldReplica()).toMatchObject({ code: isOutdated ? 1 : 0 });
    for (const id of [1, 2, 3]) await newest(id);
    expect((await listMembers(endpoints)).featureLevel).toBe(levelBefore);
    expect(client.clusterId !== null).toBe(levelBefore >= Feature.clusterId);
    expect(await clusterIds()).toEqual([client.clusterId ?? undefined]);
    expect(await changeMembers(endpoints, RAISE, asSuperuser)).toMatchObject({ featureLevel: FEATURE_LEVEL_NEWEST });
    await client.create('/none', new Uint8Array(0));
    await cluster.waitSameDigest();
    const listing = await listAll(client);
    // The client learns a new cluster ID without reconnecting.
    expect(await clusterIds()).toEqual([client.clusterId]);

    await cluster.stopReplica(3);
    cluster.startReplica(3, released);
    if (isOutdated) {
      await until('the released replica exits', ENDED_MS, () => !cluster.isRunning(3));
      // This message comes from the released program, so the pattern must keep matching the released wording.
      expect(cluster.readLog(3)).toMatch(new RegExp(`(format version|feature level) ${FEATURE_LEVEL_NEWEST}, which this \\w+ does not`));
    } else await cluster.waitReady([3]);
    await newest(3);
    await client.close();
    // The digest cannot be compared with an earlier one, because an election or a moved session changes it.
    await cluster.waitSameDigest();
    const reader = await connect({ endpoints: [cluster.endpoint(3)] });
    expect(await listAll(reader)).toEqual(listing);
    await reader.close();
  });
}
