import { changeMembers, connect, listMembers } from '@grove/client';
import { FEATURE_LEVEL_NEWEST } from '@grove/tree';
import type { GroveCluster } from '../../cluster/grove-cluster';
import { RELEASES_FROM_LEVEL_4 } from '../release';
import { openRecording, RAISE, start, SUPERUSER_AUTH } from './recorded-cluster';
import { queryHistory } from './recorded-history';
import type { RecordedState } from './recorded-state';

const auth = [SUPERUSER_AUTH];

/** Asks each replica separately, because each has its own history. */
async function expectRecordedAnswers(cluster: GroveCluster, { history, clusterId }: RecordedState): Promise<void> {
  if (history === undefined) throw new Error('the recording has no history');
  for (const endpoint of cluster.endpoints()) {
    const client = await connect({ endpoints: [endpoint], auth });
    try {
      expect(client.clusterId).toBe(clusterId);
      expect(await queryHistory(client, history.moments)).toMatchObject(history.answers);
    } finally {
      await client.close();
    }
  }
}

test.each(RELEASES_FROM_LEVEL_4)(
  'the history stored by release $commit gives the recorded answers, before and after the feature level is raised',
  async ({ commit, featureLevel }) => {
    const { cluster, state } = await openRecording(commit, 'three.br', 3);
    await start(cluster);
    expect((await listMembers(cluster.endpoints(), { auth })).featureLevel).toBe(featureLevel);
    await expectRecordedAnswers(cluster, state);

    expect(await changeMembers(cluster.endpoints(), RAISE, { auth })).toMatchObject({ featureLevel: FEATURE_LEVEL_NEWEST });
    await cluster.killAll();
    await start(cluster);
    await expectRecordedAnswers(cluster, state);

    const client = await connect({ endpoints: cluster.endpoints(), auth });
    try {
      await client.history.restore('/past/deleted', state.history?.moments.earlier ?? 0);
      expect((await client.getData('/past/deleted/child', { consistency: 'linearizable' })).text).toBe('restorable');
      expect((await client.create('/past/job-', '', { sequential: true })).path).toBe('/past/job-0000005003');
    } finally {
      await client.close();
    }
  },
  180_000,
);
