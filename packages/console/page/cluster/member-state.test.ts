import type { ClusterMember, ReplicaStatus } from '@grove/wire';
import { overviewOf, type ProbedReplica, type ProbeFailure } from '@grove/diagnosis';
import { examinationOf } from './examination-json';
import { memberState } from './member-state';

const member: ClusterMember = { replica: 2, voter: true, peerAddress: 'h:1', clientAddress: 'h:2', incarnation: 'i' };
const leader = answers({ replica: 1, role: 'leader' }, [1]);

function answers(changes: Partial<ReplicaStatus>, inStep: readonly number[] = []): ProbedReplica {
  const empty = examinationOf({ inStep });
  const status = { ...empty.status, replica: 2, role: 'follower', leader: 1, ...changes } as const;
  return { endpoint: 'h:2', replica: status.replica, status, examination: { ...empty, status }, silence: null, clockAheadMs: null };
}

function silent(kind: ProbeFailure['kind']): ProbedReplica {
  return { endpoint: 'h:2', replica: 2, status: null, examination: null, silence: { kind, reason: 'why' }, clockAheadMs: null };
}

test.each<[string, ProbedReplica, Partial<ClusterMember>]>([
  ['good: leader', leader, {}],
  ['plain: follower', answers({}), {}],
  ['problem: no leader', answers({ leader: 0, role: 'candidate' }), {}],
  ['plain: learner (catching up)', answers({ role: 'learner' }), {}],
  ['plain: observer (non-voting)', answers({ role: 'learner', observer: true }), {}],
  ['problem: not responding for 5 s', silent('hangs'), {}],
  ['problem: down for 5 s', silent('down'), {}],
  ['warning: never joined', silent('down'), { voter: false, incarnation: '' }],
])('%s', (expected, asked, changes) => {
  const look = { atMs: 9_000, cluster: overviewOf([leader, asked]), missedSinceMs: new Map([[2, 4_000]]) };
  const { tone, text } = memberState(asked, { ...member, ...changes }, look);
  expect(`${tone}: ${text}`).toBe(expected);
});

test('shows a replica as up if the leader reaches it but the console does not', () => {
  const look = {
    atMs: 9_000,
    cluster: overviewOf([answers({ replica: 1, role: 'leader' }, [2]), silent('down')]),
    missedSinceMs: new Map([[2, null]]),
  };
  expect(memberState(silent('down'), member, look)).toEqual({ tone: 'warning', text: 'up, but unreachable from the console' });
});
