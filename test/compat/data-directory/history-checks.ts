/** Checks of the history in a recorded cluster. */
import { connect } from '@grove/typescript';
import type { GroveCluster } from '../../cluster/grove-cluster';
import { SUPERUSER_AUTH } from './recorded-cluster';
import { queryHistory } from './recorded-history';
import type { RecordedState } from './recorded-state';

const auth = [SUPERUSER_AUTH];

/** Asks each replica separately, because each has its own history. */
export async function expectRecordedAnswers(cluster: GroveCluster, { history, clusterId }: RecordedState): Promise<void> {
  if (history === undefined) throw new Error('the recording has no history');
  for (const endpoint of cluster.endpoints()) {
    await using client = await connect({ endpoints: [endpoint], auth });
    expect(client.clusterId).toBe(clusterId);
    expect(await queryHistory(client, history.moments)).toMatchObject(history.answers);
  }
}

/** Restores a deleted subtree. This changes the responses that `expectRecordedAnswers` checks. */
export async function expectPastRestorable(cluster: GroveCluster, { history }: RecordedState): Promise<void> {
  await using client = await connect({ endpoints: cluster.endpoints(), auth });
  await client.history.restore('/past/deleted', history?.moments.earlier ?? 0);
  expect((await client.getData('/past/deleted/child', { consistency: 'linearizable' })).text).toBe('restorable');
  expect((await client.create('/past/job-', '', { sequential: true })).path).toBe('/past/job-0000005003');
}
