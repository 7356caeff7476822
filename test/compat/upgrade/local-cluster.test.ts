import { rmSync } from 'node:fs';
import { connect, digestIdentity, listMembers } from '@grove/typescript';
import { FEATURE_LEVEL_NEWEST } from '@grove/tree';
import { startReplica } from '@grove/local-cluster';
import { newDataDirectory } from '../../cluster/repository';
import { readRecording, SUPERUSER_AUTH } from '../data-directory/recorded-cluster';
import { SUPERUSER } from '../data-directory/recorded-state';
import { writeDirectory } from '../pack';
import { LATEST_COMMIT } from '../release';

const superuser = { 'superuser-digest': digestIdentity(SUPERUSER.user, SUPERUSER.password).id };

test.each([
  { commit: '8de901c', pack: 'alone.br', path: '/kinds/persistent', text: 'stays', settings: {}, auth: [] },
  { commit: '2c1565c1', pack: 'alone.br', path: '/kinds/persistent', text: 'stays', settings: {}, auth: [] },
  {
    commit: LATEST_COMMIT,
    pack: 'closed.br',
    path: '/secret',
    text: 'only for the superuser',
    settings: superuser,
    auth: [SUPERUSER_AUTH],
  },
])(
  'a local cluster raises the feature level of $pack of release $commit',
  async ({ commit, pack, path, text, settings, auth }) => {
    const dataDir = newDataDirectory('local-upgrade');
    writeDirectory(readRecording(commit, pack).files, dataDir);
    const cluster = await startReplica({ dataDir, settings });
    try {
      expect((await listMembers(cluster.endpoints, { auth })).featureLevel).toBe(FEATURE_LEVEL_NEWEST);
      await using client = await connect({ endpoints: cluster.endpoints, auth });
      expect((await client.getData(path)).text).toBe(text);
    } finally {
      await cluster.stop();
      rmSync(dataDir, { recursive: true });
    }
  },
  60_000,
);
