import type { ClusterMember, ReplicaStatus } from '@grove/wire';
import { overviewOf, type ProbedReplica, type ProbeFailure } from '@grove/diagnosis';
import { examination } from './examination.testkit';
import { memberState } from './member-state';

const member: ClusterMember = { replica: 2, voter: true, peerAddress: 'h:1', clientAddress: 'h:2', incarnation: 'i' };
const leader = responding({ replica: 1, role: 'leader' }, [1]);

function responding(changes: Partial<ReplicaStatus>, inStep: readonly number[] = []): ProbedReplica {
  const report = examination({ replica: 2, role: 'follower', leader: 1, ...changes }, { inStep });
  const { status } = report;
  return { endpoint: 'h:2', replica: status.replica, status, examination: report, silence: null, clockAheadMs: null };
}

function silent(kind: ProbeFailure['kind']): ProbedReplica {
  return { endpoint: 'h:2', replica: 2, status: null, examination: null, silence: { kind, reason: 'why' }, clockAheadMs: null };
}

test.each<[string, ProbedReplica, Partial<ClusterMember>]>([
  ['good: leader', leader, {}],
  ['plain: follower', responding({}), {}],
  ['problem: no leader', responding({ leader: 0, role: 'candidate' }), {}],
  ['plain: learner (catching up)', responding({ role: 'learner' }), {}],
  ['plain: observer (non-voting)', responding({ role: 'learner', observer: true }), {}],
  ['problem: not responding for 5 s', silent('hangs'), {}],
  ['problem: down for 5 s', silent('down'), {}],
  ['warning: never joined', silent('down'), { voter: false, incarnation: '' }],
])('%s', (expected, probed, changes) => {
  const poll = { atMs: 9_000, cluster: overviewOf([leader, probed]), missedSinceMs: new Map([[2, 4_000]]) };
  const { tone, text } = memberState(probed, { ...member, ...changes }, poll);
  expect(`${tone}: ${text}`).toBe(expected);
});

test('shows a replica as up if the leader reaches it but the console does not', () => {
  const poll = {
    atMs: 9_000,
    cluster: overviewOf([responding({ replica: 1, role: 'leader' }, [2]), silent('down')]),
    missedSinceMs: new Map([[2, null]]),
  };
  expect(memberState(silent('down'), member, poll)).toEqual({ tone: 'warning', text: 'up, but unreachable from the console' });
});
