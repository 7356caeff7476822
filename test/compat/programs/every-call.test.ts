import * as clientNow from '@grove/typescript';
import * as recipesNow from '@grove/typescript/recipes';
import { shareCluster } from '../../cluster/with-cluster';
import { everyCall as chroots } from '../380f627a/typescript/chroots';
import { everyCall as client } from '../380f627a/typescript/client';
import { everyCall as guards } from '../380f627a/typescript/guards';
import { everyCall as history } from '../380f627a/typescript/history';
import { everyCall as recipes } from '../380f627a/typescript/recipes';
import { everyCall as retries } from '../380f627a/typescript/retries';
import { emptyTree } from '../empty-tree';
import { releasedLibrary, type Library } from '../release';

const SUPERUSER = { user: 'admin', password: 'secret' };
const PROGRAMS = { client, recipes, history, retries, chroots, guards };

// Each client has its own cluster, because some programs use fixed request IDs.
describe.each([
  ['the newest client', (): Library => ({ ...clientNow, ...recipesNow })],
  ['the released client', releasedLibrary],
])('on %s', (_, library: () => Library) => {
  const superuser = `${SUPERUSER.user}:${SUPERUSER.password}`;
  const flags = { 'superuser-digest': clientNow.digestIdentity(SUPERUSER.user, SUPERUSER.password).id };
  const withSharedCluster = shareCluster({ name: 'every-call', stableLeader: true, replicas: 4, initialMemberCount: 3, flags });

  test.each(Object.entries(PROGRAMS))(
    'a program written for the latest release runs unchanged: %s',
    (_name, program) =>
      withSharedCluster(async (cluster) => {
        const endpoints = cluster.endpoints([1, 2, 3]);
        await emptyTree(endpoints, { scheme: 'digest', credential: superuser });
        const spare = { replica: 4, peerAddress: cluster.peerAddress(4), clientAddress: cluster.endpoint(4) };
        await program(library(), { endpoints, superuser, spare });
      }),
    120_000,
  );
});
