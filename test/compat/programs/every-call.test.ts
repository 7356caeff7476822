import * as clientNow from '@grove/client';
import * as recipesNow from '@grove/recipes';
import { shareCluster } from '../../cluster/with-cluster';
import { everyCall as everyCallOf1326590 } from '../1326590/every-call';
import { everyCall as everyCallOf626f32d8 } from '../626f32d8/every-call';
import { everyCall as everyCallOf8de901c } from '../8de901c/every-call';
import { everyCall as everyCallOfA8e2c236 } from '../a8e2c236/every-call';
import { everyCall as everyCallOfE8a65a00 } from '../e8a65a00/every-call';
import { emptyTree } from '../empty-tree';
import { RELEASES, releasedLibrary, type Library, type ReleasedCommit } from '../release';

const SUPERUSER = { user: 'admin', password: 'secret' };
const PROGRAMS = {
  '8de901c': everyCallOf8de901c,
  '1326590': everyCallOf1326590,
  a8e2c236: everyCallOfA8e2c236,
  '626f32d8': everyCallOf626f32d8,
  e8a65a00: everyCallOfE8a65a00,
} satisfies Record<ReleasedCommit, unknown>;

// Each client has its own cluster, because some programs use fixed request IDs.
describe.each([
  ['the newest client', (): Library => ({ ...clientNow, ...recipesNow })],
  ['the released client', releasedLibrary],
])('on %s', (_, clientFor: (commit: string) => Library) => {
  const superuser = `${SUPERUSER.user}:${SUPERUSER.password}`;
  const flags = { 'superuser-digest': clientNow.digestIdentity(SUPERUSER.user, SUPERUSER.password).id };
  const withSharedCluster = shareCluster({ name: 'every-call', stableLeader: true, replicas: 4, initialMemberCount: 3, flags });

  test.each(RELEASES)(
    'a program written for release $commit runs unchanged',
    ({ commit }) =>
      withSharedCluster(async (cluster) => {
        const endpoints = cluster.endpoints([1, 2, 3]);
        await emptyTree(endpoints, { scheme: 'digest', credential: superuser });
        const spare = { replica: 4, peerAddress: cluster.peerAddress(4), clientAddress: cluster.endpoint(4) };
        await PROGRAMS[commit](clientFor(commit), { endpoints, superuser, spare });
      }),
    120_000,
  );
});
