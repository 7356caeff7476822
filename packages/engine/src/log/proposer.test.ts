import { EntryGroupBuilder } from '@grove/wire';
import { fakeContext } from '../testing/fake-context';
import { Proposer } from './proposer';

function group(origin: number, epoch: number, first: number, count: number): Uint8Array {
  const builder = new EntryGroupBuilder();
  for (let at = 0; at < count; at += 1) {
    builder.add(
      { kind: 0, sessionId: 0, generation: 0, sequence: 0, acknowledgedSequence: 0, refusalCode: 0 },
      new Uint8Array(100),
      0,
      100,
    );
  }
  return builder.take(origin, epoch, first);
}

interface State {
  undurable: number;
  uncommitted: boolean;
  unapplied: number;
  appliedNumber: number;
  leads: boolean;
  /** True if the leader's disk hangs. The followers then commit entries without the leader's own write. */
  diskHangs: boolean;
}

function createProposer(blockBytesMax = 1_000_000, waitingBytesMax = 1_000_000): { proposer: Proposer; blocks: number[]; state: State } {
  const blocks: number[] = [];
  const state = { undurable: 0, uncommitted: false, unapplied: 0, appliedNumber: 0, leads: true, diskHangs: false };
  const step = ({ count }: { count: number }): void => {
    blocks.push(count);
    state.undurable += 1;
  };
  const context = fakeContext({
    options: { blockBytesMax, maxWaitingBytes: waitingBytesMax },
    raft: {
      get canPropose() {
        return state.leads;
      },
      get undurableBlocks() {
        return state.undurable;
      },
      get lastIndex() {
        return state.uncommitted || (state.undurable > 0 && !state.diskHangs) ? 1 : 0;
      },
      commitIndex: 0,
      distances: { entriesBetween: () => 0 },
    },
    apply: {
      get heldBytes() {
        return state.unapplied;
      },
    },
    tree: { lastOriginNumber: () => state.appliedNumber },
    logClock: { canStamp: () => true, next: () => ({ timeMs: 1, clockOffsetMs: null }) },
    busy: { onStep: () => undefined },
    consensus: { step },
  });
  const proposer = new Proposer(context);
  return { proposer, blocks, state };
}

test('small groups wait until the previous block is committed, but a full block does not', () => {
  const { proposer, blocks, state } = createProposer(1_000);
  proposer.add(group(1, 1, 1, 1));
  proposer.pump();
  state.undurable = 0;
  state.uncommitted = true;
  proposer.add(group(1, 1, 2, 2));
  proposer.pump();
  proposer.add(group(2, 1, 1, 3));
  proposer.pump();
  expect(blocks).toEqual([1]);
  proposer.add(group(1, 1, 4, 7));
  proposer.pump();
  expect(blocks).toEqual([1, 5]);
  state.undurable = 0;
  proposer.pump();
  expect(blocks).toEqual([1, 5]);
  state.uncommitted = false;
  proposer.pump();
  expect(blocks).toEqual([1, 5, 7]);
});

test('batches all groups that arrive during a disk write into the next block', () => {
  const { proposer, blocks, state } = createProposer();
  proposer.add(group(1, 1, 1, 1));
  proposer.pump();
  proposer.add(group(1, 1, 2, 3));
  proposer.add(group(2, 1, 1, 4));
  proposer.pump();
  expect(blocks).toEqual([1]);
  state.undurable = 0;
  proposer.pump();
  expect(blocks).toEqual([1, 7]);
});

test("S24 keeps proposing while the leader's disk hangs and the followers commit", () => {
  const { proposer, blocks, state } = createProposer();
  state.diskHangs = true;
  for (const number of [1, 2, 3]) {
    proposer.add(group(2, 1, number, 1));
    proposer.pump();
  }
  expect(blocks).toEqual([1, 1, 1]);
});

test('limits the size of a block, but includes at least one group', () => {
  const { proposer, blocks, state } = createProposer(250);
  for (const first of [1, 3, 5]) proposer.add(group(1, 1, first, 2));
  for (let round = 0; round < 3; round += 1) {
    state.undurable = 0;
    proposer.pump();
  }
  expect(blocks).toEqual([2, 2, 2]);
});

test('drops duplicates and older epochs, and rejects a gap with the expected number', () => {
  const { proposer, blocks } = createProposer();
  expect(proposer.add(group(1, 5, 10, 2)).taken).toBe(true);
  expect(proposer.add(group(1, 5, 10, 2)).taken).toBe(true);
  expect(proposer.add(group(1, 5, 14, 1))).toEqual({ taken: false, expected: 12 });
  expect(proposer.add(group(1, 4, 12, 1)).taken).toBe(true);
  expect(proposer.add(group(1, 6, 1, 1)).taken).toBe(true);
  proposer.pump();
  expect(blocks).toEqual([3]);
});

test('accepts nothing if this replica is not the leader', () => {
  const { proposer, state } = createProposer();
  state.leads = false;
  expect(proposer.add(group(1, 1, 1, 1))).toEqual({ taken: false, expected: null });
});

test('limits the waiting groups, and accepts a rejected group once there is space', () => {
  const { proposer, blocks, state } = createProposer(1_000_000, 1_000);
  state.undurable = 1;
  const groups = Array.from({ length: 10 }, (_, at) => group(1, 1, 1 + 2 * at, 2));
  const size = groups[0]?.length ?? 0;
  const taken = groups.filter((bytes) => proposer.add(bytes).taken);
  expect(taken.length).toBe(Math.ceil(1_000 / size));
  expect(proposer.bytesWaiting).toBeLessThan(1_000 + size);
  state.undurable = 0;
  proposer.pump();
  expect(blocks).toEqual([2 * taken.length]);
  for (const bytes of groups) proposer.add(bytes);
  state.undurable = 0;
  proposer.pump();
  expect(blocks).toHaveLength(2);
  expect(proposer.bytesWaiting).toBe(0);
});

test('builds no block while too much of the log is unapplied', () => {
  const { proposer, blocks, state } = createProposer(1_000_000, 1_000);
  proposer.add(group(1, 1, 1, 1));
  state.unapplied = 1_000;
  proposer.pump();
  expect(blocks).toEqual([]);
  state.unapplied = 999;
  proposer.pump();
  expect(blocks).toEqual([1]);
});

test('accepts a group that follows a gap if an earlier leader committed the missing entries', () => {
  const { proposer, state } = createProposer();
  proposer.add(group(1, 1, 21, 2));
  expect(proposer.add(group(1, 1, 24, 3))).toEqual({ taken: false, expected: 23 });
  state.appliedNumber = 23;
  expect(proposer.add(group(1, 1, 24, 3))).toEqual({ taken: true });
  expect(proposer.add(group(1, 1, 28, 1))).toEqual({ taken: false, expected: 27 });
});
