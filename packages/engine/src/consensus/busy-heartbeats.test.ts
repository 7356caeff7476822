import type { Role } from '@grove/raft';
import { fakeContext } from '../testing/fake-context';
import { BusyHeartbeats } from './busy-heartbeats';
import { decodeControlMessage } from './peer-codec';

const LARGE = 10 * 1024 * 1024;

function setUp(role: Role) {
  const state = { term: 3, role, leader: 1, nowMs: 0 };
  const sent: string[] = [];
  const send = (to: number, _channel: string, bytes: Uint8Array): void => {
    const decoded = decodeControlMessage(bytes);
    if (decoded?.kind === 'raft' && 'round' in decoded.message) sent.push(`${decoded.message.type} ${decoded.message.round} to ${to}`);
  };
  const busy = new BusyHeartbeats(
    fakeContext({
      raft: state,
      nowMs: () => state.nowMs,
      consensus: { stopped: false },
      digestSampler: { samples: () => undefined },
      transport: { send },
    }),
  );
  if (role === 'leader') busy.onSent(2, { type: 'heartbeat', term: 3, commitIndex: 5, round: 7 });
  else busy.onSent(1, { type: 'heartbeatReply', term: 3, round: 7 });
  state.nowMs = 110;
  return { state, sent, busy };
}

test.each([
  ['leader', 'heartbeat 7 to 2'],
  ['follower', 'heartbeatReply 7 to 1'],
] as const)('a %s repeats its last message once per interval, only after a large step', (role, repeated) => {
  const { state, sent, busy } = setUp(role);
  busy.onStep(1024 * 1024);
  busy.poll();
  expect(sent).toEqual([]);
  busy.onStep(LARGE);
  busy.poll();
  expect(sent).toEqual([repeated]);
  state.nowMs += 110;
  busy.poll();
  expect(sent).toEqual([repeated, repeated]);
});

test.each([
  ['leader', { role: 'follower' }],
  ['leader', { term: 4 }],
  ['follower', { leader: null }],
] as const)('a %s repeats nothing after the change %j', (role, change) => {
  const { state, sent, busy } = setUp(role);
  Object.assign(state, change);
  busy.onStep(LARGE);
  expect(sent).toEqual([]);
});
