import { ClientAddresses } from '@grove/replica/internal/kubernetes/client-address';
import { MembershipReconciler } from '@grove/replica/internal/kubernetes/membership-reconciler';
import { PodVolume } from '@grove/replica/internal/kubernetes/pod-volume';
import type { Membership, MembershipChange } from '@grove/wire';
import { FakeEngine } from '@grove/replica/testing/fake-engine.testkit';
import { until } from '../cluster/until';
import { KubernetesApi } from './kubernetes-api';

const member = (replica: number, host = `grove-${replica - 1}.grove-peers`): Membership['members'][number] => ({
  replica,
  voter: true,
  incarnation: 'v',
  peerAddress: `${host}:7420`,
  clientAddress: `${host}:7410`,
});

describe('the membership reconciler on a leader', () => {
  let api: KubernetesApi;
  let reconciler: MembershipReconciler;
  let engine: FakeEngine;
  const running = new Set<number>();

  beforeEach(async () => {
    api = await KubernetesApi.start({ replicas: 3 });
    engine = new FakeEngine();
    engine.lineage = { id: '', earlierIds: [] };
    running.clear();
    const statefulSet = api.statefulSetOf(0);
    reconciler = new MembershipReconciler({
      statefulSet,
      clientAddresses: new ClientAddresses(statefulSet, 'default', null),
      volume: new PodVolume(api.accountDir),
      logger: { log: () => undefined, failure: () => undefined, writeLines: () => true },
      isReachable: (replica) => Promise.resolve(running.has(replica)),
      nowMs: () => performance.now(),
    });
  });

  afterEach(async () => {
    reconciler.stop();
    await api.stop();
  });

  /** Returns the first membership change requested, or null if there is none after a few polls. */
  const firstChange = async (members: readonly Membership['members'][number][]): Promise<MembershipChange | null> => {
    engine.membership = { ok: true, value: { members, version: 7, featureLevel: 2 } };
    reconciler.start(engine);
    const { requests } = api;
    const requestedChange = (): MembershipChange | null => engine.membershipCalls.find(({ change }) => change !== null)?.change ?? null;
    await until('it has looked', 10_000, () => requestedChange() !== null || api.requests > requests + 3);
    return requestedChange();
  };

  it('ignores manually added members, even if they use the ID of a pod', async () => {
    api.scale(5);
    for (const replica of [1, 2, 3, 5]) running.add(replica);
    expect(await firstChange([member(1), member(2), member(3), member(4, 'elsewhere'), member(8, 'machine8')])).toEqual({
      version: 7,
      joining: [{ replica: 5, peerAddress: 'grove-4.grove-peers:7420', clientAddress: 'grove-4.grove-peers.default.svc:7410' }],
      leaving: [],
      members: null,
    });
  });

  it('does not remove unreachable members that were added manually', async () => {
    for (const replica of [1, 2, 3]) running.add(replica);
    expect(await firstChange([member(1), member(2), member(3), member(4, 'elsewhere')])).toBeNull();
  });

  it('recognizes pods by their fully qualified names', async () => {
    for (const replica of [1, 2, 3]) running.add(replica);
    const members = [1, 2, 3, 4].map((replica) => member(replica, `grove-${replica - 1}.grove-peers.default.svc.cluster.local`));
    expect(await firstChange(members)).toMatchObject({ version: 7, joining: [], leaving: [4] });
  });

  it('adds the namespace to its own client address, and to no other', async () => {
    const members = [member(1), member(2), member(3)];
    engine.state = {
      ...engine.state,
      config: { members: members.map(({ replica, ...otherFields }) => ({ id: replica, ...otherFields })) },
    };
    expect(await firstChange(members)).toEqual({
      version: 7,
      joining: [{ replica: 1, peerAddress: 'grove-0.grove-peers:7420', clientAddress: 'grove-0.grove-peers.default.svc:7410' }],
      leaving: [],
      members: null,
    });
  });

  it.each(['deleted', 'stopped'])('changes nothing when the StatefulSet is %s', async (condition) => {
    running.add(1);
    if (condition === 'stopped') api.scale(0);
    else api.delete();
    expect(await firstChange([1, 2, 3].map((replica) => member(replica)))).toBeNull();
  });
});
