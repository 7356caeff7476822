import type { SnapshotMeta } from '@grove/raft';
import { CONFIG, finish, makeMachine, type Machine } from './log-store.testkit';
import { openChunk, sealChunk } from './snapshot-codec';
import { SnapshotStore } from './snapshot-store';

const metaAt = (index: number): SnapshotMeta => ({ index, term: 1, chain: index * 7, config: CONFIG });
const payload = (index: number, chunk: number): Uint8Array => Uint8Array.from({ length: 12 }, (_, i) => (index + chunk * 3 + i) & 0xff);
const digestOf = (index: number): string => `digest-${index}`;
const CHUNKS = 3;

type Done = (error: Error | null) => void;

function open(machine: Machine): SnapshotStore {
  let opened: SnapshotStore | null = null;
  const onError = (error: Error): void => {
    throw error;
  };
  SnapshotStore.open(machine.kv, { kept: 2, onError }, (error, store) => {
    if (error !== null) throw error;
    opened = store;
  });
  machine.queue.runAll();
  if (opened === null) throw new Error('open never called back');
  return opened;
}

/** Takes a local snapshot and calls `done` once it is acknowledged. */
function take(store: SnapshotStore, index: number, done: Done): void {
  const writer = store.begin(metaAt(index), digestOf(index));
  if (writer === null) throw new Error('already there');
  const next = (chunk: number): void => {
    const go: Done = (error) => {
      if (error !== null) throw error;
      if (chunk + 1 < CHUNKS) next(chunk + 1);
      else writer.finish((finishError) => done(finishError));
    };
    writer.add(payload(index, chunk));
    writer.write(go);
  };
  next(0);
}

/** Installs a snapshot chunk by chunk, as if received from a leader. */
function receive(store: SnapshotStore, index: number, done: Done): void {
  const next = (chunk: number): void => {
    if (chunk === CHUNKS) return store.finishReceive(index, (error) => done(error));
    const data = sealChunk(index, chunk, digestOf(index), payload(index, chunk));
    store.storeChunk(metaAt(index), chunk, CHUNKS, data, (error, ok) => {
      if (error !== null || !ok) throw error ?? new Error('a chunk was refused');
      next(chunk + 1);
    });
  };
  next(0);
}

/** Delivers one chunk as if from a leader, optionally corrupted in transit. */
function chunkOf(store: SnapshotStore, index: number, chunk: number, corrupted: boolean, done: (ok: boolean) => void): void {
  const data = sealChunk(index, chunk, digestOf(index), payload(index, chunk)).slice();
  if (corrupted) data[data.length - 5] = (data[data.length - 5] ?? 0) ^ 1;
  store.storeChunk(metaAt(index), chunk, CHUNKS, data, (error, ok) => {
    if (error !== null) throw error;
    done(ok);
  });
}

function expectOk(ok: boolean, expected: boolean): void {
  if (ok !== expected) throw new Error(`a chunk was ${ok ? 'taken' : 'refused'}`);
}

interface Step {
  readonly run: (store: SnapshotStore, done: Done) => void;
  /** Index of the newest snapshot after this step. */
  readonly newest: number;
  /** Index of a snapshot that must be gone after this step. */
  readonly gone?: number;
}

/** Steps that perform every kind of snapshot store operation, in an order that is possible on a replica. */
const STEPS: readonly Step[] = [
  { newest: 10, run: (store, done) => take(store, 10, done) },
  { newest: 20, run: (store, done) => take(store, 20, done) },
  // From this step on, each new snapshot causes the oldest snapshot to be pruned.
  { newest: 30, run: (store, done) => receive(store, 30, done) },
  { newest: 40, run: (store, done) => take(store, 40, done) },
  { newest: 50, run: (store, done) => receive(store, 50, done) },
  // A corrupted chunk aborts the transfer.
  {
    newest: 50,
    run: (store, done) =>
      chunkOf(store, 60, 0, false, (first) => {
        expectOk(first, true);
        chunkOf(store, 60, 1, true, (second) => {
          expectOk(second, false);
          done(null);
        });
      }),
  },
  // A transfer that is superseded by another.
  {
    newest: 70,
    run: (store, done) =>
      chunkOf(store, 65, 0, false, (ok) => {
        expectOk(ok, true);
        receive(store, 70, done);
      }),
  },
  // A local snapshot that is aborted halfway.
  {
    newest: 70,
    run: (store, done) => {
      const writer = store.begin(metaAt(80), digestOf(80));
      writer?.add(payload(80, 0));
      writer?.write((error) => {
        if (error !== null) throw error;
        writer.abort(done);
      });
    },
  },
  { newest: 50, gone: 70, run: (store, done) => store.discard(70, done) },
];

/** The first five steps, which leave exactly two complete snapshots in the store. */
const TAKEN = STEPS.slice(0, 5);

/** Runs the steps until `turns` callbacks have run. */
function runFor(turns: number, steps = STEPS): { readonly machine: Machine; readonly acknowledged: number; readonly ran: number } {
  const machine = makeMachine();
  const store = open(machine);
  let acknowledged = 0;
  const next = (): void => {
    steps[acknowledged]?.run(store, (error) => {
      if (error !== null) throw error;
      acknowledged += 1;
      next();
    });
  };
  next();
  let ran = 0;
  while (ran < turns && machine.queue.runOne()) ran += 1;
  return { machine, acknowledged, ran };
}

/** Checks the contents of every listed snapshot and returns the indexes of the intact ones. */
function intactSnapshots(machine: Machine, store: SnapshotStore, at: string): number[] {
  return store.list().flatMap(({ meta, digest, chunks }) => {
    let valid = false;
    store.verify(meta.index, (error, right) => {
      if (error !== null) throw error;
      valid = right;
    });
    machine.queue.runAll();
    if (!valid) return [];
    expect({ at, digest, chunks, chain: meta.chain }).toEqual({ at, digest: digestOf(meta.index), chunks: CHUNKS, chain: meta.index * 7 });
    for (let chunk = 0; chunk < chunks; chunk++) {
      let stored = new Uint8Array(0) as Uint8Array;
      store.readChunk(meta.index, chunk, (_, bytes) => {
        stored = bytes ?? stored;
      });
      machine.queue.runAll();
      const opened = openChunk(stored, meta.index, chunk);
      expect({ at, payload: opened.ok ? opened.payload : opened.reason }).toEqual({ at, payload: payload(meta.index, chunk) });
    }
    return [meta.index];
  });
}

test('S04 S14 power loss at any callback of any operation keeps acknowledged snapshots intact and exposes no partial one', () => {
  const turns = runFor(Infinity).ran;
  expect(turns).toBeGreaterThan(30);
  for (let turn = 0; turn <= turns; turn++) {
    for (const keep of ['none', 1, 'all'] as const) {
      const { machine, acknowledged } = runFor(turn);
      machine.kv.crash(keep);
      const store = open(machine);
      const at = `turn ${turn}, keep ${keep}, ${acknowledged} acknowledged`;
      const intact = intactSnapshots(machine, store, at);
      // Every listed snapshot is complete.
      expect({ at, listed: store.list().map(({ meta }) => meta.index) }).toEqual({ at, listed: intact });
      const before = STEPS[acknowledged - 1]?.newest ?? 0;
      const newest = Math.min(before, STEPS[acknowledged]?.newest ?? before);
      expect({ at, newest: (intact[0] ?? 0) >= newest }).toEqual({ at, newest: true });
      for (const { gone } of STEPS.slice(0, acknowledged)) expect(intact).not.toContain(gone);
      // The store retains two snapshots, and may hold a third that has not been pruned yet. Leftovers from the crash are deleted.
      expect(intact.length).toBeLessThanOrEqual(3);
      finish(machine, (done) => take(store, 90, done));
      machine.kv.crash('none');
      expect(intactSnapshots(machine, open(machine), at)[0]).toBe(90);
    }
  }
});

test('power loss at any callback of crash recovery keeps intact snapshots and exposes no partial one', () => {
  const turns = runFor(Infinity).ran;
  for (let turn = 0; turn <= turns; turn++) {
    for (let openTick = 0; ; openTick++) {
      const { machine, acknowledged } = runFor(turn);
      // Let all unsynced writes survive the crash. Losing some of them would be equivalent to crashing at an earlier point.
      machine.kv.crash('all');
      SnapshotStore.open(machine.kv, { kept: 2, onError: () => undefined }, () => undefined);
      let ran = 0;
      while (ran < openTick && machine.queue.runOne()) ran += 1;
      machine.kv.crash(openTick % 2 === 0 ? 'none' : 'all');
      const store = open(machine);
      const at = `turn ${turn}, turn ${openTick} of the start`;
      const intact = intactSnapshots(machine, store, at);
      expect({ at, listed: store.list().map(({ meta }) => meta.index) }).toEqual({ at, listed: intact });
      const before = STEPS[acknowledged - 1]?.newest ?? 0;
      expect({ at, newest: (intact[0] ?? 0) >= Math.min(before, STEPS[acknowledged]?.newest ?? before) }).toEqual({ at, newest: true });
      if (ran < openTick) break;
    }
  }
});

test('S14 S23 corrupting any byte or length of any row never yields a snapshot with different contents', () => {
  const { machine: intact } = runFor(Infinity, TAKEN);
  const rows = intact.kv.dump();
  expect(rows.length).toBeGreaterThan(1);
  for (const row of rows) {
    for (let offset = 0; offset < row.value.length; offset++) {
      const flipped = row.value.slice();
      flipped[offset] = (flipped[offset] ?? 0) ^ (1 << (offset % 8));
      for (const value of [flipped, row.value.slice(0, offset)]) {
        const machine = makeMachine();
        const ops = rows.map((other) => ({ type: 'put' as const, key: other.key, value: other === row ? value : other.value }));
        finish(machine, (done) => machine.kv.batch(ops, true, done));
        // One of the two snapshots is corrupted. The other stays intact and is never pruned.
        expect(intactSnapshots(machine, open(machine), `byte ${offset}`)).toHaveLength(1);
      }
    }
  }
});

test('S23 swapping any two rows never yields a different state', () => {
  const { machine: intact } = runFor(Infinity, TAKEN);
  const rows = intact.kv.dump();
  expect(rows.length).toBeGreaterThan(1);
  for (const one of rows) {
    for (const other of rows) {
      if (one === other) continue;
      const machine = makeMachine();
      const ops = rows.map(({ key, value }) => ({ type: 'put' as const, key, value: key === one.key ? other.value : value }));
      finish(machine, (done) => machine.kv.batch(ops, true, done));
      expect(intactSnapshots(machine, open(machine), 'misdirected').length).toBeLessThan(2);
    }
  }
});

test('S08 any failed write is reported to the caller, stops acknowledgements and leaves existing snapshots intact', () => {
  const writes = runFor(Infinity).machine.kv.writes;
  const stoppedAt = new Set<number>();
  for (let nth = 1; nth <= writes; nth++) {
    const machine = makeMachine();
    const errors: string[] = [];
    const recordError = (error: Error | null): boolean => {
      if (error !== null) errors.push(error.message);
      return error !== null;
    };
    let store: SnapshotStore | null = null;
    SnapshotStore.open(machine.kv, { kept: 2, onError: recordError }, (error, opened) => {
      if (!recordError(error)) store = opened;
    });
    machine.queue.runAll();
    if (store === null) throw new Error('nothing was written yet');
    machine.kv.failWrite(nth, new Error('ENOSPC'));
    let acknowledged = 0;
    for (const [number, step] of STEPS.entries()) {
      let result: Error | null | undefined;
      try {
        step.run(store, (error) => (result = error));
        machine.queue.runAll();
      } catch (error) {
        // If a chunk callback receives an error, the step throws that error instead of passing it to its own callback.
        result = error as Error;
      }
      if (result !== undefined && !recordError(result)) acknowledged += 1;
      if (errors.length > 0) stoppedAt.add(number);
      if (errors.length > 0) break;
    }
    expect([nth, errors]).toEqual([nth, ['ENOSPC']]);
    machine.kv.crash('none');
    const again = open(machine);
    const intact = intactSnapshots(machine, again, `write ${nth}`);
    expect(again.list().map(({ meta }) => meta.index)).toEqual(intact);
    // The failed step may still have taken effect.
    expect(STEPS.slice(Math.max(0, acknowledged - 1), acknowledged + 1).map(({ newest }) => newest)).toContain(
      intact[0] ?? STEPS[0]?.newest,
    );
  }
  expect([...stoppedAt]).toEqual([...STEPS.keys()]);
});
