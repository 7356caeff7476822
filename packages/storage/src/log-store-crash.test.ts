import { seededRandom } from '@grove/test-kit';
import type { Block, HardState, LogPosition } from '@grove/raft';
import { endOf, LOG_ORIGIN } from './block-codec';
import { blockKey } from './log-keys';
import type { LogStore } from './log-store';
import {
  beginOpen,
  blocksAfter,
  CLUSTER,
  LINEAGE,
  CONFIG,
  crash,
  finish,
  formattedMachine,
  makeMachine,
  open,
  tryOpen,
  type Formed,
  type Machine,
} from './log-store.testkit';

/** Expected contents of a data directory. */
interface Content {
  readonly start: LogPosition;
  readonly blocks: readonly Block[];
  readonly hardState: HardState;
  readonly damaged: boolean;
  readonly hasInitialConfig: boolean;
  readonly hasStartConfig: boolean;
}

interface Step {
  readonly name: string;
  readonly run: (store: LogStore, done: (error: Error | null) => void) => void;
  readonly after: (before: Content) => Content;
}

const LOG = blocksAfter(LOG_ORIGIN, 1, 6);
const CUT_AT = LOG[3] ?? never();
const BEFORE_CUT = LOG[2] ?? never();
const OTHER = blocksAfter(endOf(BEFORE_CUT), 3, 1, 90);
/** Blocks that are in the log when the log is replaced by a snapshot that conflicts with it. */
const BEHIND = blocksAfter(endOf(BEFORE_CUT), 3, 2, 50);
const SNAPSHOT: LogPosition = { index: BEFORE_CUT.lastIndex, term: 3, chain: 12345 };
const AFTER_SNAPSHOT = blocksAfter(SNAPSHOT, 3, 520);

function never(): never {
  throw new Error('no such block');
}

/** Returns steps that perform every kind of log write, in an order that is possible on a follower. */
const stepsWith = (last: readonly Block[], compactedTo: number): readonly Step[] => [
  {
    name: 'first configuration',
    run: (store, done) => store.saveInitialConfig(CONFIG, LINEAGE, null, done),
    after: (c) => ({ ...c, hasInitialConfig: true }),
  },
  {
    name: 'append two',
    run: (store, done) => store.persist(null, null, LOG.slice(0, 2), done),
    after: (c) => ({ ...c, blocks: LOG.slice(0, 2) }),
  },
  { name: 'append more', run: (store, done) => store.persist(null, null, LOG.slice(2), done), after: (c) => ({ ...c, blocks: LOG }) },
  {
    name: 'new term',
    run: (store, done) => store.persist({ term: 2, votedFor: null }, null, [], done),
    after: (c) => ({ ...c, hardState: { term: 2, votedFor: null } }),
  },
  {
    name: 'vote',
    run: (store, done) => store.persist({ term: 2, votedFor: 3 }, null, [], done),
    after: (c) => ({ ...c, hardState: { term: 2, votedFor: 3 } }),
  },
  {
    name: 'cut, term and a shorter log',
    run: (store, done) => store.persist({ term: 3, votedFor: null }, CUT_AT.firstIndex, OTHER, done),
    after: (c) => ({ ...c, blocks: [...LOG.slice(0, 3), ...OTHER], hardState: { term: 3, votedFor: null } }),
  },
  {
    name: 'compaction',
    run: (store, done) => store.compactTo(endOf(LOG[1] ?? never()), done),
    after: (c) => ({ ...c, start: endOf(LOG[1] ?? never()), blocks: c.blocks.slice(2) }),
  },
  {
    name: 'cut to nothing new',
    run: (store, done) => store.persist(null, OTHER[0]?.firstIndex ?? 0, [], done),
    after: (c) => ({ ...c, blocks: c.blocks.slice(0, 1) }),
  },
  // These blocks come after the snapshot index. If the reset did not delete them, they would be mistaken for blocks that follow the
  // snapshot.
  {
    name: 'append what a reset must drop',
    run: (store, done) => store.persist(null, null, BEHIND, done),
    after: (c) => ({ ...c, blocks: [...c.blocks, ...BEHIND] }),
  },
  {
    name: 'reset',
    run: (store, done) => store.resetTo(SNAPSHOT, CONFIG, done),
    after: (c) => ({ ...c, start: SNAPSHOT, blocks: [], hasStartConfig: true }),
  },
  {
    name: 'append after reset',
    run: (store, done) => store.persist(null, null, last, done),
    after: (c) => ({ ...c, blocks: last }),
  },
  { name: 'damage', run: (store, done) => store.markDamaged('for a test', done), after: (c) => ({ ...c, damaged: true }) },
  {
    name: 'compaction again',
    run: (store, done) => store.compactTo(endOf(last[compactedTo] ?? never()), done),
    after: (c) => ({ ...c, start: endOf(last[compactedTo] ?? never()), blocks: last.slice(compactedTo + 1) }),
  },
  { name: 'repair', run: (store, done) => store.markRepaired(done), after: (c) => ({ ...c, damaged: false }) },
];

const FIRST: Content = {
  start: LOG_ORIGIN,
  blocks: [],
  hardState: { term: 1, votedFor: 1 },
  damaged: false,
  hasInitialConfig: false,
  hasStartConfig: false,
};
interface Script {
  readonly steps: readonly Step[];
  /** Expected contents before the first step and after each step. */
  readonly contents: readonly Content[];
}

function script(steps: readonly Step[]): Script {
  return {
    steps,
    contents: steps.reduce<Content[]>((list, step) => [...list, step.after(list[list.length - 1] ?? FIRST)], [FIRST]),
  };
}

/** A sequence of test steps whose last compaction needs more than one deletion batch. */
const LONG = script(stepsWith(AFTER_SNAPSHOT, 515));
const SHORT = script(stepsWith(AFTER_SNAPSHOT.slice(0, 5), 2));

/** Runs the steps until `turns` callbacks have run. Each step waits for the previous one unless `pipelined` is set. */
function runFor(
  { steps }: Script,
  turns: number,
  pipelined: boolean,
  journaled: boolean,
): { machine: Machine; started: number; completed: number; ran: number } {
  const { store, ...machine } = formattedMachine(undefined, journaled);
  const progress = { started: 0, completed: 0 };
  const next = (): void => {
    const step = steps[progress.started];
    if (step === undefined) return;
    progress.started += 1;
    step.run(store, (error) => {
      if (error !== null) throw error;
      progress.completed += 1;
      if (!pipelined) next();
    });
    if (pipelined) next();
  };
  next();
  let ran = 0;
  while (ran < turns && machine.queue.runOne()) ran += 1;
  return { machine, ...progress, ran };
}

const KEEPS = ['none', 'all', 1] as const;
const FILE_KEEPS = ['none', 'all'] as const;
/** Every combination of whether unsynced writes survive a crash in the tail marker file and whether they survive in the journal. */
const OTHER_KEEPS = FILE_KEEPS.flatMap((tailMarker) => FILE_KEEPS.map((journal) => [tailMarker, journal] as const));

/**
 * The cases with a journal use the short sequence of steps. The long sequence only adds batched deletion, which does not involve the
 * journal.
 */
test.each([
  ['run sequentially', false, false],
  ['pipelined', true, false],
  ['run sequentially, with a journal', false, true],
  ['pipelined, with a journal', true, true],
])(
  'S01 S02 S12 S16 S17 power loss after any callback, with operations %s, keeps acknowledged writes intact and reports no corruption',
  (_, pipelined, journaled) => {
    const script = journaled ? SHORT : LONG;
    const turns = runFor(script, Infinity, pipelined, journaled).ran;
    expect(turns).toBeGreaterThan(4);
    for (let turn = 0; turn <= turns; turn++) {
      for (const keep of KEEPS) {
        for (const [tailMarkerKeep, journalKeep] of OTHER_KEEPS) {
          const { machine, started, completed } = runFor(script, turn, pipelined, journaled);
          crash(machine, keep, tailMarkerKeep, journalKeep);
          const at = `turn ${turn}, keep ${keep}/${tailMarkerKeep}/${journalKeep}, asked ${started}, answered ${completed}`;
          const opened = open(machine);
          expectOneOf(opened, script.contents.slice(completed, started + 1), at);
          // The recovered log accepts new writes.
          const more = blocksAfter(opened.store.logEnd, opened.hardState.term, 1, 7);
          finish(machine, (done) => opened.store.persist(null, null, more, done));
          crash(machine, 'none', 'none', 'none');
          const again = open(machine);
          expect(again).toMatchObject({ damaged: opened.damaged, bootCounter: opened.bootCounter + 1 });
          expect(sameBlocks(again.blocks, [...opened.blocks, ...more])).toBe(true);
        }
      }
    }
  },
);

test.each([
  ['', false],
  [', with a journal', true],
])('power loss after any callback of crash recovery%s leads to the same recovered state', (_, journaled) => {
  const turns = runFor(SHORT, Infinity, true, journaled).ran;
  for (let turn = 0; turn <= turns; turn++) {
    for (const keep of ['none', 'all'] as const) {
      for (let openTick = 0; ; openTick++) {
        const { machine, started, completed } = runFor(SHORT, turn, true, journaled);
        crash(machine, keep, keep, keep);
        beginOpen(machine, () => undefined);
        let ran = 0;
        while (ran < openTick && machine.queue.runOne()) ran += 1;
        crash(machine, openTick % 2 === 0 ? 'none' : 'all', openTick % 3 === 0 ? 'all' : 'none', openTick % 5 === 0 ? 'all' : 'none');
        expectOneOf(
          open(machine),
          SHORT.contents.slice(completed, started + 1),
          `turn ${turn}, keep ${keep}, turn ${openTick} of the start`,
        );
        if (ran < openTick) break;
      }
    }
  }
});

test.each([
  ['', false],
  [', with a journal', true],
])(
  'S23 power loss during a startup that detects corruption%s neither clears the corruption flag nor restores later blocks',
  (_, journaled) => {
    for (const keep of ['none', 'all'] as const) {
      for (const tailMarkerKeep of FILE_KEEPS) {
        for (let turn = 0; ; turn++) {
          const { store, ...machine } = formattedMachine(undefined, journaled);
          finish(machine, (done) => store.persist(null, null, LOG, done));
          crash(machine, 'all', 'all', 'all');
          const lost = blockKey(CUT_AT.firstIndex);
          machine.kv.dropRange(lost, blockKey(CUT_AT.firstIndex + 1));
          beginOpen(machine, () => undefined);
          let ran = 0;
          while (ran < turn && machine.queue.runOne()) ran += 1;
          crash(machine, keep, tailMarkerKeep, keep);
          const opened = open(machine);
          expect({ turn, damaged: opened.damaged, blocks: opened.blocks.length }).toEqual({ turn, damaged: true, blocks: 3 });
          if (ran < turn) break;
        }
      }
    }
  },
);

function expectOneOf(opened: Formed, candidates: readonly Content[], at: string): void {
  const found = candidates.find((content) => content.start.chain === opened.logStart.chain && sameBlocks(content.blocks, opened.blocks));
  const damages = candidates.map((content) => content.damaged);
  expect({ at, known: found !== undefined, damage: damages.includes(opened.damaged) ? null : opened.damage }).toEqual({
    at,
    known: true,
    damage: null,
  });
  // The tail marker file, which keeps a second copy of the vote, may contain an unacknowledged vote that the log does not have yet.
  expect(candidates.map((content) => content.hardState)).toContainEqual(opened.hardState);
  expect(candidates.map((content) => content.hasInitialConfig)).toContain(opened.initialConfig !== null);
  expect({ at, hasStartConfig: opened.startConfig !== null }).toEqual({ at, hasStartConfig: found?.hasStartConfig });
}

function sameBlocks(a: readonly Block[], b: readonly Block[]): boolean {
  return a.length === b.length && a.every((block, i) => block.chain === b[i]?.chain);
}

test.each([
  ['the log', false, (machine: Machine, nth: number) => machine.kv.failWrite(nth, new Error('ENOSPC'))],
  ['the tail marker', false, (machine: Machine, nth: number) => machine.tailMarker.failWrite(nth, new Error('ENOSPC'))],
  ['the journaled log', true, (machine: Machine, nth: number) => machine.kv.failWrite(nth, new Error('ENOSPC'))],
  ['the journal', true, (machine: Machine, nth: number) => machine.journal?.failWrite(nth, new Error('ENOSPC'))],
])(
  'S08 a failed write to %s at any step is reported to the caller, stops acknowledgements and leaves the data intact',
  (_, journaled, fail) => {
    const stoppedAt = new Set<string>();
    for (let nth = 1; ; nth++) {
      const { store, ...machine } = formattedMachine(undefined, journaled);
      crash(machine, 'all', 'all', 'all');
      const unreportedErrors: Error[] = [];
      const opened = open(machine, (error) => unreportedErrors.push(error));
      expect(store.logEnd).toEqual(opened.store.logEnd);
      fail(machine, nth);
      let acknowledged = 0;
      const refused: string[] = [];
      for (const step of SHORT.steps) {
        let callbackCount = 0;
        step.run(opened.store, (error) => {
          callbackCount += 1;
          if (error !== null) refused.push(error.message);
          else if (refused.length + unreportedErrors.length === 0) acknowledged += 1;
          else throw new Error(`${step.name} was acknowledged after a failure`);
        });
        machine.queue.runAll();
        expect(callbackCount).toBeLessThanOrEqual(1);
        if (refused.length + unreportedErrors.length > 0) stoppedAt.add(step.name);
        if (refused.length + unreportedErrors.length > 0) break;
      }
      if (refused.length + unreportedErrors.length === 0) break;
      expect([...refused, ...unreportedErrors.map(({ message }) => message)]).toEqual(['ENOSPC']);
      crash(machine, 'none', 'none', 'none');
      const again = open(machine);
      expectOneOf(again, SHORT.contents.slice(acknowledged, acknowledged + 2), `write ${nth}`);
    }
    // Check that a failure was injected into each kind of write. A few steps are exempt: the initial configuration and compactions do not
    // write the tail marker file, and some batches are too large for the journal.
    expect(stoppedAt.size).toBeGreaterThanOrEqual(SHORT.steps.length - (journaled ? 6 : 3));
  },
);

test('a journal left by a killed replica is not replayed over writes of a version without a journal', () => {
  const { store, ...machine } = formattedMachine(undefined, true);
  finish(machine, (done) => store.persist(null, null, LOG, done));
  crash(machine, 'none', 'none', 'none');
  const without = open({ ...machine, journal: null });
  const more = blocksAfter(without.store.logEnd, 2, 1, 50);
  finish(machine, (done) => without.store.persist({ term: 2, votedFor: 3 }, null, more, done));
  crash(machine, 'all', 'all', 'all');
  const again = open(machine);
  expect({ damaged: again.damaged, hardState: again.hardState }).toEqual({ damaged: true, hardState: { term: 2, votedFor: 3 } });
  expect(sameBlocks(again.blocks, [...without.blocks, ...more])).toBe(true);
});

test('skipping fsync loses acknowledged writes, and the tail marker detects the loss', () => {
  const { store, ...machine } = formattedMachine();
  machine.kv.skipSync = true;
  finish(machine, (done) => store.persist(null, null, LOG, done));
  machine.kv.crash('none');
  machine.tailMarker.crash('all');
  expect(open(machine)).toMatchObject({ blocks: [], damaged: true });
});

test.each([
  ['a new data directory', false, false],
  ['a data directory whose term was lost', true, false],
  ['a new data directory with a journal', false, true],
  ['a journaled data directory whose term was lost', true, true],
])('formatting %s either completes or can be repeated after a power loss at any callback', (_, replacing, journaled) => {
  for (let turn = 0; ; turn++) {
    for (const keep of KEEPS) {
      for (const tailMarkerKeep of FILE_KEEPS) {
        const machine = replacing ? withoutIdentity(journaled) : makeMachine(undefined, journaled);
        const opened = tryOpen(machine);
        if (opened.kind !== (replacing ? 'termLost' : 'empty')) throw new Error(opened.kind);
        let acknowledged = false;
        opened.store.format('new', CLUSTER, () => (acknowledged = true));
        for (let n = 0; n < turn; n++) machine.queue.runOne();
        crash(machine, keep, tailMarkerKeep, tailMarkerKeep);
        const again = tryOpen(machine);
        if (acknowledged) {
          expect(again).toMatchObject({ kind: 'formed', incarnation: 'new', replaced: replacing, blocks: [], damaged: false });
          if (keep === 1 && tailMarkerKeep === 'all') return;
        } else if (again.kind !== 'formed') {
          // A previously used data directory is never reported as empty.
          expect(again.kind).toBe(replacing ? 'termLost' : 'empty');
        } else expect(again).toMatchObject({ incarnation: 'new', replaced: replacing });
      }
    }
  }
});

function withoutIdentity(journaled: boolean): Machine {
  const { store, ...machine } = formattedMachine(undefined, journaled);
  finish(machine, (done) => store.persist(null, null, LOG, done));
  machine.kv.dropRange(Uint8Array.of(0x6d), Uint8Array.of(0x6e));
  return machine;
}

test.each([
  ['', false],
  [', with a journal', true],
])('repeated random crashes%s lose no acknowledged block and no vote', (_, journaled) => {
  for (let seed = 1; seed <= 12; seed++) {
    const random = seededRandom(seed);
    const machine = makeMachine(random, journaled);
    const empty = tryOpen(machine);
    if (empty.kind !== 'empty') throw new Error(empty.kind);
    finish(machine, (done) => empty.store.format('one', CLUSTER, done));
    let acknowledged: readonly number[] = [];
    let term = 0;
    for (let boot = 0; boot < 12; boot++) {
      const { store, damage, blocks, hardState } = open(machine);
      expect({ seed, boot, damage }).toEqual({ seed, boot, damage: null });
      const chains = blocks.map((block) => block.chain);
      expect({ seed, boot, chains: chains.slice(0, acknowledged.length) }).toEqual({ seed, boot, chains: acknowledged });
      expect(hardState.term).toBeGreaterThanOrEqual(term);
      acknowledged = chains;
      for (let n = 0; n < 30; n++) {
        const next = store.hardState.term + (random() < 0.2 ? 1 : 0);
        const hard = next > store.hardState.term || next === 0 ? { term: Math.max(1, next), votedFor: random() < 0.5 ? 1 : null } : null;
        // This loop only appends and never truncates, so the acknowledged blocks from earlier iterations must always remain.
        const added = blocksAfter(store.logEnd, Math.max(1, next), 1 + Math.floor(random() * 3), n);
        const from = store.blockCount;
        store.persist(hard, null, added, () => {
          acknowledged = [...acknowledged.slice(0, from), ...added.map((block) => block.chain)];
          term = Math.max(term, hard?.term ?? 0);
        });
        for (let k = Math.floor(random() * 4); k > 0; k--) machine.queue.runOne();
      }
      crash(machine);
    }
  }
});
