import { SeededRandom } from '@grove/test-kit';
import type { MembershipChange } from '@grove/wire';
import { EventQueue, Phase } from '../environment/event-queue';
import type { SimulatedReplica } from '../environment/simulated-replica';
import { Trace } from '../trace';
import { MembershipChanges } from './membership-changes';
import type { MembershipRequests } from './membership-requests';

test.each(['move', 'swap'] as const)('the operator corrects a stale address that blocks a %s', (change) => {
  const queue = new EventQueue();
  // A delayed request has set back the address of replica 3. The leader refuses every change.
  const members = [1, 2, 3].map((id) => ({ id, voter: true, incarnation: 'a', peerAddress: id === 3 ? 'stale' : `r${id}` }));
  const config = { members };
  const context = { raft: { config, configIndex: 1, commitIndex: 1 }, committedConfig: config, consensus: { step: () => undefined } };
  const replicas = members.map(({ id }) => ({
    id,
    peerAddress: `r${id}`,
    status: { term: 1, role: id === 1 ? 'leader' : 'follower' },
    process: { alive: true, pausedUntilMs: 0, run: (action: () => void) => action(), engine: { context } },
  })) as unknown as [SimulatedReplica, SimulatedReplica, SimulatedReplica];
  const requested: string[] = [];
  const requests = {
    mark: () => '',
    send: (_recipient: unknown, { joining }: MembershipChange, _mark: unknown, done: () => void) => {
      requested.push(...joining.map(({ replica, peerAddress }) => `${replica} at ${peerAddress}`));
      queue.after(10, null, Phase.io, done);
      return true;
    },
  } as unknown as MembershipRequests;
  const random = new SeededRandom(1);
  // The replica moves only after its new address is registered.
  random.chance = () => false;
  const operator = new MembershipChanges(queue, random, replicas, [], requests, new Trace(false, () => 0), () => undefined);
  expect(operator[change](replicas[1])).toBe(true);
  operator.watchAddresses();
  while (queue.step(1_000));
  expect(requested).toContain('3 at r3');
});
