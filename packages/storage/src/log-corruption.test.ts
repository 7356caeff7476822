import { endOf, LOG_ORIGIN } from './block-codec';
import { blockKey, BLOCKS_START } from './log-keys';
import { blocksAfter, finish, formattedMachine, makeMachine, tryOpen, type Machine } from './log-store.testkit';

/** Size of a simulated disk page, in bytes. One kind of corruption makes a whole page read back blank. */
const PAGE_BYTES = 16;

const FIRST = blocksAfter(LOG_ORIGIN, 1, 6);
/**
 * Log blocks from the leader of term 2. They overwrote the end of `FIRST` and were then truncated by the next leader. They have the same
 * lengths as the final blocks in `BLOCKS`.
 */
const BETWEEN = blocksAfter(endOf(FIRST[1] ?? never()), 2, 5, 70);
const BLOCKS = blocksAfter(endOf(FIRST[1] ?? never()), 3, 5, 40);

/**
 * Returns a data directory in which appends, a vote, a truncation and a compaction have been written. When it is reopened, it must be in
 * its last synced state.
 */
function written(): Machine {
  const { store, ...machine } = formattedMachine();
  finish(machine, (done) => store.persist(null, null, FIRST, done));
  finish(machine, (done) => store.persist({ term: 3, votedFor: 2 }, FIRST[2]?.firstIndex ?? 0, BLOCKS, done));
  finish(machine, (done) => store.compactTo(endOf(FIRST[1] ?? never()), done));
  machine.kv.crash('all');
  machine.tailMarker.crash('all');
  return machine;
}

function never(): never {
  throw new Error('no such block');
}

const INTACT = written();
const ROWS = INTACT.kv.dump();
const TAIL_MARKER = INTACT.tailMarker.content() ?? never();

/** Returns a fresh copy of the data directory that `written()` builds, without repeating the writes. */
function volume(): Machine {
  const machine = makeMachine();
  finish(machine, (done) =>
    machine.kv.batch(
      ROWS.map(({ key, value }) => ({ type: 'put', key, value })),
      true,
      done,
    ),
  );
  machine.tailMarker.replace(TAIL_MARKER);
  return machine;
}

const isBlock = (key: Uint8Array): boolean => key[0] === BLOCKS_START[0];

/**
 * Opens a corrupted data directory and checks that the outcome is one of these: the original state, a prefix of the log that is marked as
 * corrupted, or a refusal that gives a reason.
 */
function classify(machine: Machine, at: string): 'intact' | 'damaged' | 'refused' {
  const opened = tryOpen(machine);
  if (opened.kind === 'empty') throw new Error(`${at}: a used data directory was reported as empty`);
  if (opened.kind !== 'formed') {
    expect({ at, reason: opened.reason }).toEqual({ at, reason: expect.stringMatching(/./) as string });
    return 'refused';
  }
  expect({ at, vote: opened.hardState, incarnation: opened.incarnation }).toEqual({
    at,
    vote: { term: 3, votedFor: 2 },
    incarnation: 'one',
  });
  const chains = opened.blocks.map((block) => block.chain);
  if (opened.damaged) {
    // A corrupted log may contain a block that was truncated earlier. This is safe, because the leader's blocks replace that block before
    // this replica votes.
    const histories = [BLOCKS, BETWEEN, FIRST.slice(2)].map((blocks) => blocks.slice(0, chains.length).map((block) => block.chain));
    expect(histories).toContainEqual(chains);
    expect(opened.damage).not.toBe('');
    return 'damaged';
  }
  expect({ at, chains }).toEqual({ at, chains: BLOCKS.map((block) => block.chain) });
  return 'intact';
}

function put(machine: Machine, key: Uint8Array, value: Uint8Array): void {
  finish(machine, (done) => machine.kv.batch([{ type: 'put', key, value }], true, done));
}

/** Yields every corrupted variant of a value. */
function* corruptions(value: Uint8Array): Generator<{ readonly name: string; readonly value: Uint8Array }> {
  for (let at = 0; at < value.length; at++) {
    const copy = value.slice();
    copy[at] = (copy[at] ?? 0) ^ (1 << (at % 8));
    yield { name: `byte ${at}`, value: copy };
    yield { name: `cut at ${at}`, value: value.slice(0, at) };
  }
  for (let at = 0; at < value.length; at += PAGE_BYTES) {
    const copy = value.slice();
    copy.fill(0, at, at + PAGE_BYTES);
    if (copy.some((byte, n) => byte !== value[n])) yield { name: `nothing from ${at}`, value: copy };
  }
  const longer = new Uint8Array(value.length + 3);
  longer.set(value);
  yield { name: 'longer', value: longer };
}

test('S23 corrupting any byte, length or page of any row yields the original state, reported corruption or a refusal', () => {
  const seen = new Map<string, number>();
  for (const row of ROWS) {
    for (const { name, value } of corruptions(row.value)) {
      const machine = volume();
      put(machine, row.key, value);
      const verdict = classify(machine, `row ${Buffer.from(row.key).toString('latin1')}, ${name}`);
      // Log blocks are stored only once, so any corruption of a block must be reported as damage.
      if (isBlock(row.key)) expect(verdict).toBe('damaged');
      seen.set(verdict, (seen.get(verdict) ?? 0) + 1);
    }
  }
  expect([...seen.keys()].sort()).toEqual(['damaged', 'intact', 'refused']);
});

test('S23 corrupting any byte, length or page of the tail marker yields reported corruption or a refusal', () => {
  for (const { name, value } of corruptions(TAIL_MARKER)) {
    const machine = volume();
    machine.tailMarker.replace(value);
    expect(classify(machine, `tail marker, ${name}`)).not.toBe('intact');
  }
});

test('S23 detects a misdirected write between any two rows', () => {
  for (const one of ROWS) {
    for (const other of ROWS) {
      if (one === other) continue;
      const machine = volume();
      // First overwrite one key's value with the other key's value, then swap the two values.
      put(machine, one.key, other.value);
      const over = classify(machine, `${Buffer.from(one.key).toString('latin1')} over`);
      const swapped = volume();
      put(swapped, one.key, other.value);
      put(swapped, other.key, one.value);
      const both = classify(swapped, `${Buffer.from(one.key).toString('latin1')} swapped`);
      if (isBlock(one.key)) expect([over, both]).not.toContain('intact');
    }
  }
});

test('S23 detects the loss of any range of blocks', () => {
  for (let from = 0; from < BLOCKS.length; from++) {
    for (let count = 1; from + count <= BLOCKS.length; count++) {
      const machine = volume();
      for (const block of BLOCKS.slice(from, from + count)) {
        finish(machine, (done) => machine.kv.batch([{ type: 'delete', key: blockKey(block.firstIndex) }], true, done));
      }
      expect(classify(machine, `${count} blocks from ${from}`)).toBe('damaged');
    }
  }
});

test('S23 a stale copy of any row or of the tail marker is never accepted as current', () => {
  const { store, ...machine } = formattedMachine();
  const old: { rows: typeof ROWS; tailMarker: Uint8Array }[] = [];
  const keep = (): void => {
    old.push({
      rows: machine.kv.dump().map((row) => ({ key: row.key, value: row.value.slice() })),
      tailMarker: machine.tailMarker.content() ?? never(),
    });
  };
  finish(machine, (done) => store.persist(null, null, FIRST, done));
  keep();
  finish(machine, (done) => store.persist({ term: 2, votedFor: null }, FIRST[2]?.firstIndex ?? 0, BETWEEN, done));
  keep();
  finish(machine, (done) => store.persist({ term: 3, votedFor: 2 }, FIRST[2]?.firstIndex ?? 0, BLOCKS.slice(0, 3), done));
  keep();
  for (const { rows, tailMarker } of old) {
    for (const row of rows) {
      const later = volume();
      if (!later.kv.dump().some((now) => Buffer.compare(now.key, row.key) === 0)) continue;
      put(later, row.key, row.value);
      classify(later, `an older ${Buffer.from(row.key).toString('latin1')}`);
    }
    const later = volume();
    later.tailMarker.replace(tailMarker);
    classify(later, 'an older tail marker');
  }
});
