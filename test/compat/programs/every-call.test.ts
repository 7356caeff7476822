import * as clientNow from '@grove/client';
import * as recipesNow from '@grove/recipes';
import { withCluster } from '../../cluster/with-cluster';
import { everyCall as everyCallOf1326590 } from '../1326590/every-call';
import { everyCall as everyCallOf626f32d8 } from '../626f32d8/every-call';
import { everyCall as everyCallOf8de901c } from '../8de901c/every-call';
import { everyCall as everyCallOfA8e2c236 } from '../a8e2c236/every-call';
import { everyCall as everyCallOfE8a65a00 } from '../e8a65a00/every-call';
import { RELEASES, releasedLibrary, type Library, type ReleasedCommit } from '../release';

const SUPERUSER = { user: 'admin', password: 'secret' };
const PROGRAMS = {
  '8de901c': everyCallOf8de901c,
  '1326590': everyCallOf1326590,
  a8e2c236: everyCallOfA8e2c236,
  '626f32d8': everyCallOf626f32d8,
  e8a65a00: everyCallOfE8a65a00,
} satisfies Record<ReleasedCommit, unknown>;

describe.each(RELEASES)('a program written for the client of release $commit', ({ commit }) => {
  it.each([
    ['on the newest client', (): Library => ({ ...clientNow, ...recipesNow })],
    ['on the released client', (): Library => releasedLibrary(commit)],
  ])(
    'runs unchanged %s',
    async (_, client) => {
      const flags = { 'superuser-digest': clientNow.digestIdentity(SUPERUSER.user, SUPERUSER.password).id };
      await withCluster({ name: 'every-call', stableLeader: true, replicas: 4, initialMemberCount: 3, flags }, async (cluster) => {
        await PROGRAMS[commit](client(), {
          endpoints: cluster.endpoints([1, 2, 3]),
          superuser: `${SUPERUSER.user}:${SUPERUSER.password}`,
          spare: { replica: 4, peerAddress: cluster.peerAddress(4), clientAddress: cluster.endpoint(4) },
        });
      });
    },
    120_000,
  );
});
