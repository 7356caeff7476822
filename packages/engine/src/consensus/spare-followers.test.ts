import { fakeContext } from '../testing/fake-context';
import { NOTICE_DELAY_MS_MAX } from './commit-notices';
import type { Consensus } from './consensus';
import { SpareFollowers } from './spare-followers';

/** Creates a leader that has sent one write to both followers. Follower 3 acknowledged the write before follower 2. */
function leader(urgentFollowers: readonly number[] = []) {
  const raft = { term: 1, commitIndex: 0, lastIndex: 0, isQuorumWith: (peers: readonly number[]) => peers.length > 0 };
  const clock = { nowMs: () => Date.now(), setTimer: (ms: number, fire: () => void) => setTimeout(fire, ms), clearTimer: () => undefined };
  const sent: string[] = [];
  const notices = { mayWait: (follower: number) => !urgentFollowers.includes(follower) };
  const sendAppend: Consensus['sendAppend'] = (to, { blocks, commitIndex }) =>
    void sent.push(`${to} gets ${blocks.map(({ lastIndex }) => lastIndex).join()} commit ${commitIndex}`);
  const spares = new SpareFollowers(fakeContext({ raft, clock, notices, consensus: { sendAppend } }));
  const write = (entries = 1): string[] => {
    const prev = { index: raft.lastIndex, term: 1, chain: 0 };
    const index = (raft.lastIndex += entries);
    const block = { type: 'entries', term: 1, firstIndex: prev.index + 1, lastIndex: index, chain: 0, bytes: new Uint8Array(100) } as const;
    for (const to of [2, 3]) spares.take(to, { type: 'append', term: 1, prev, commitIndex: raft.commitIndex, blocks: [block] });
    for (const from of [3, 2])
      spares.onMessage(from, { type: 'appendReply', term: 1, accepted: true, index, hintTerm: 1, hintChain: 0, refusedIndex: 0 });
    raft.commitIndex = index;
    return sent.splice(0);
  };
  expect(write()).toHaveLength(2);
  return { spares, sent, write };
}

beforeEach(() => jest.useFakeTimers());
afterEach(() => jest.useRealTimers());

test('sends back-to-back single writes immediately to the fastest follower and batched to the other, and to both after a pause', () => {
  const { write, sent } = leader();
  expect([write(), write()]).toEqual([['3 gets 2 commit 1'], ['3 gets 3 commit 2']]);
  jest.advanceTimersByTime(NOTICE_DELAY_MS_MAX);
  expect(sent.splice(0)).toEqual(['2 gets 2,3 commit 3']);
  expect(write()).toEqual(['2 gets 4 commit 3', '3 gets 4 commit 3']);
});

test('never delays appends to a follower with waiting clients', () => {
  expect(leader([2]).write()).toEqual(['2 gets 2 commit 1']);
  expect(leader([2, 3]).write()).toHaveLength(2);
});

test('sends a block with several entries to all followers, after any delayed blocks', () => {
  const { write } = leader();
  write();
  expect(write(2)).toEqual(['2 gets 2 commit 2', '2 gets 4 commit 2', '3 gets 4 commit 2']);
});

test("a linearizable read releases its follower's delayed blocks immediately", () => {
  const { write, spares, sent } = leader();
  write();
  spares.onMessage(2, { type: 'readIndex', term: 1, token: 1 });
  expect(sent.splice(0)).toEqual(['2 gets 2 commit 2']);
  expect(write()).toEqual(['2 gets 3 commit 2']);
});
