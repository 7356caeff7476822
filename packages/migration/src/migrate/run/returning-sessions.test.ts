import { ReturningSessions, type ListedSession } from './returning-sessions';
import { whyClientsAreLost } from './session-report';

const TIMEOUT_MS = 3_500;

/**
 * Each history is one session's state in the listings, which are a second apart: `w` waits for its client, `c` is connected, `d` was
 * connected, and `-` has ended.
 */
function follow(histories: readonly string[], firstMs = 0): ReturningSessions {
  const sessions = new ReturningSessions(Array<number>(histories.length).fill(TIMEOUT_MS), 0);
  for (let at = 0; at < (histories[0]?.length ?? 0); at += 1) {
    const listed = histories.flatMap((history, sessionId): ListedSession[] => {
      const connection = { protocol: history[at] === 'c' ? 'zookeeper' : '', address: history[at] === 'w' ? '' : '10.0.0.1' };
      return history[at] === '-' ? [] : [{ sessionId, timeoutMs: TIMEOUT_MS, ephemerals: 1, paths: [`/${sessionId}`], ...connection }];
    });
    sessions.update({ sessions: listed, startMs: firstMs + 1_000 * at, endMs: firstMs + 1_000 * at + 10 });
  }
  return sessions;
}

test.each([
  ['stays connected', 'wcc', 'returned'],
  ['returns and dies later', 'ccdddd-', 'returned'],
  ['is closed before the first listing', '-', 'returned'],
  ['is closed between two listings', 'ww-', 'returned'],
  ['returns late, and is closed', 'wwwc-', 'returned'],
  ['never returns', 'wwww-', 'expired'],
  ['is connected only until its login fails', 'wcddd-', 'expired'],
  ['keeps failing to log in', 'wdcdcd', 'pending'],
])('a session that %s (%s) counts as %s', (_name, history, outcome) => {
  expect(follow([history]).counts).toEqual({ sessions: 1, returned: 0, expired: 0, pending: 0, [outcome]: 1 });
});

test('a session that could have expired before the first listing does not count as returned', () => {
  expect(follow(['--', 'cc'], TIMEOUT_MS).counts).toMatchObject({ returned: 1, expired: 1 });
});

const [BACK, GONE] = ['wcccc', 'wwww-'];

test.each([
  ['all are back', [BACK], { refusedClients: 5, closedAddresses: ['zk1:2181'] }, null],
  ['the only client had died', [GONE], {}, null],
  ['a few clients had died, and the addresses have moved', [BACK, GONE, GONE], { closedAddresses: ['zk1:2181'] }, null],
  ['logins are refused', [BACK, GONE], { refusedClients: 1 }, 'refused 1 connection'],
  ['nothing listens at the old address', [GONE], { closedAddresses: ['zk1:2181'] }, 'at zk1:2181'],
  ['most lock holders are missing', [BACK, GONE, GONE, GONE], {}, '3 of the 4 owners'],
])('the evidence that clients are lost, if %s', (_name, histories, evidence, expected) => {
  const reason = whyClientsAreLost(follow(histories), { refusedClients: 0, closedAddresses: [], ...evidence });
  expect(reason).toEqual(expected === null ? null : expect.stringContaining(expected));
});
