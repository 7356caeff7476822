import type { Message } from '@grove/raft';
import { CommitNotices, NOTICE_DELAY_MS_MAX, isCommitNotice } from './commit-notices';

type Heartbeat = Extract<Message, { type: 'heartbeat' }>;
type Append = Extract<Message, { type: 'append' }>;

const notice = (commitIndex: number, term = 2): Heartbeat => ({ type: 'heartbeat', term, commitIndex, round: 0 });
const append = (commitIndex: number, term = 2): Append => ({
  type: 'append',
  term,
  prev: { index: 0, term: 0, chain: 0 },
  commitIndex,
  blocks: [],
});

/** Returns the commit notices sent at the end of a tick at `nowMs`, and the time when the next notice is due. */
function endOfTick(notices: CommitNotices, nowMs = 0): { sent: [number, number][]; dueMs: number | null } {
  const sent: [number, number][] = [];
  const dueMs = notices.takeDue(nowMs, (to, { commitIndex }) => sent.push([to, commitIndex]));
  return { sent, dueMs };
}

const taken = (notices: CommitNotices, nowMs = 0): [number, number][] => endOfTick(notices, nowMs).sent;

test('only a heartbeat with round 0 is a commit notice', () => {
  expect(isCommitNotice(notice(1))).toBe(true);
  expect(isCommitNotice({ ...notice(1), round: 3 })).toBe(false);
  expect(isCommitNotice(append(1))).toBe(false);
});

test('sends each follower only the newest commit index of a tick', () => {
  const notices = new CommitNotices();
  notices.add(2, notice(5), 0);
  notices.add(3, notice(5), 0);
  notices.add(2, notice(7), 0);
  expect(notices.isWaiting).toBe(true);
  expect(taken(notices)).toEqual([
    [2, 7],
    [3, 5],
  ]);
  expect(notices.isWaiting).toBe(false);
  expect(taken(notices)).toEqual([]);
});

test('an append makes a pending commit notice unnecessary only if it carries at least the same commit index', () => {
  const notices = new CommitNotices();
  notices.add(2, notice(7), 0);
  notices.add(3, notice(7), 0);
  notices.carriedBy(2, append(6));
  notices.carriedBy(2, append(9, 1));
  expect(taken(notices)).toEqual([
    [2, 7],
    [3, 7],
  ]);
  notices.add(2, notice(7), 0);
  notices.add(3, notice(7), 0);
  notices.carriedBy(2, append(7));
  expect(taken(notices)).toEqual([[3, 7]]);
});

describe('a follower with no waiting clients', () => {
  test('learns of a commit with the next append or after a short delay', () => {
    const notices = new CommitNotices();
    notices.onReport(2, true);
    notices.add(2, notice(7), 100);
    notices.add(3, notice(7), 100);
    expect(endOfTick(notices, 100)).toEqual({ sent: [[3, 7]], dueMs: 100 + NOTICE_DELAY_MS_MAX });
    // No new notice was added, so no flush is needed.
    expect(notices.isWaiting).toBe(false);
    // A later commit does not extend the delay.
    notices.add(2, notice(8), 103);
    expect(endOfTick(notices, 103)).toEqual({ sent: [], dueMs: 100 + NOTICE_DELAY_MS_MAX });
    expect(endOfTick(notices, 100 + NOTICE_DELAY_MS_MAX)).toEqual({ sent: [[2, 8]], dueMs: null });
    notices.add(2, notice(9), 200);
    notices.carriedBy(2, append(9));
    expect(endOfTick(notices, 300)).toEqual({ sent: [], dueMs: null });
  });

  test('is notified immediately after it forwards a write or reports a watch', () => {
    const notices = new CommitNotices();
    notices.onReport(2, true);
    notices.onForwarded(2, 1_000);
    notices.add(2, notice(7), 1_999);
    expect(taken(notices, 1_999)).toEqual([[2, 7]]);
    notices.add(2, notice(8), 2_000);
    expect(taken(notices, 2_000)).toEqual([]);
    notices.onReport(2, false);
    expect(taken(notices, 2_000)).toEqual([[2, 8]]);
  });

  test('is notified immediately when it requests a read index', () => {
    const notices = new CommitNotices();
    notices.onReport(2, true);
    notices.add(2, notice(7), 0);
    expect(notices.takeFor(2)).toEqual(notice(7));
    expect(notices.takeFor(2)).toBeUndefined();
    expect(endOfTick(notices, 100)).toEqual({ sent: [], dueMs: null });
  });

  test('is notified immediately again after a leader change', () => {
    const notices = new CommitNotices();
    notices.onReport(2, true);
    notices.clear();
    notices.add(2, notice(7), 0);
    expect(taken(notices)).toEqual([[2, 7]]);
  });
});
