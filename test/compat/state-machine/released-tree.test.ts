import * as treeNow from '@grove/tree';
import type { ChangeRecord, Outcome, SnapshotCursor, Tree, TreeOptions } from '@grove/tree';
import * as wireNow from '@grove/wire';
import { SeededRandom } from '@grove/test-kit';
import { LATEST_LEVEL, ReleasedFile, releasedProgram } from '../release';
import { encodeBlock, withoutWording } from './entry-bytes';
import { RandomEntries, type RandomEntry } from './random-entries';

/** The state machine and log decoder of one version. */
interface Version {
  readonly tree: typeof treeNow;
  readonly wire: typeof wireNow;
}

/** The number of seeds for each feature level. */
const SEEDS = 20;
const STEPS = 400;
/** Tree limits, set low enough that the workload reaches them. */
const OPTIONS: TreeOptions = { maxDataBytes: 1500, maxMultiParts: 3, historyMaxBytes: 20_000 };

const CLUSTER_ID = '01234567-89ab-4def-8123-456789abcdef';

const now: Version = { tree: treeNow, wire: wireNow };
// eslint-disable-next-line @typescript-eslint/no-require-imports -- a program of its own, unpacked when it is needed
const latest = require(releasedProgram(ReleasedFile.stateMachine)) as Version;

/** One replica's tree. */
class Replica {
  tree: Tree;
  private readonly outcome: Outcome = { disposition: 'applied', code: 0, answer: new Uint8Array(0), repeated: false };

  constructor(private readonly version: Version) {
    this.tree = new version.tree.Tree(OPTIONS);
  }

  /** Applies a block (a batch of log entries) that contains a single entry, and returns all observable results. */
  apply(body: Uint8Array): { readonly code: number; readonly repeated: boolean } {
    const { tree, outcome } = this;
    let timeMs = 0;
    this.version.wire.visitBlockBody(new Uint8Array(body), 1, {
      onClockOffset: (offsetMs) => tree.setClockOffset(offsetMs),
      onTime: (blockTimeMs) => {
        timeMs = blockTimeMs;
      },
      onEntry: (origin, entry) => tree.apply(tree.appliedZxid + 1, timeMs, origin, entry, outcome),
    });
    const { disposition, code, repeated } = outcome;
    const response = tree.featureLevel >= treeNow.Feature.unstoredMessages ? withoutWording(outcome.answer) : outcome.answer;
    const results = {
      disposition,
      code,
      repeated,
      answer: Buffer.from(response).toString('latin1'),
      digest: tree.digest(),
      sessions: tree.takeSessionChanges(),
    };
    return results;
  }

  /** Takes a complete snapshot in one step. */
  snapshot(): Snapshot {
    const cursor = this.tree.beginSnapshot();
    const chunks: Uint8Array[] = [];
    for (let chunk = cursor.next(CHUNK_BYTES); chunk !== null; chunk = cursor.next(CHUNK_BYTES)) chunks.push(chunk);
    return { zxid: cursor.zxid, digest: cursor.digest, chunks };
  }

  load({ zxid, digest, chunks }: Snapshot): void {
    const loader = new this.version.tree.SnapshotLoader(OPTIONS);
    for (const chunk of chunks) loader.add(new Uint8Array(chunk));
    this.tree = loader.finish(zxid, digest);
  }

  history(): ChangeRecord[] {
    const { history } = this.tree;
    return Array.from({ length: history.nextPosition - history.oldestPosition }, (_, n) => history.at(history.oldestPosition + n));
  }
}

interface Snapshot {
  readonly zxid: number;
  readonly digest: string;
  readonly chunks: readonly Uint8Array[];
}

const CHUNK_BYTES = 700;

/** `context` is called only for the failure message. */
function expectSame(released: object, today: object, context: () => object): void {
  if (JSON.stringify(released) === JSON.stringify(today)) return;
  expect({ ...today, ...context() }).toEqual({ ...released, ...context() });
  throw new Error(`same values in a different order: ${JSON.stringify(released)} and ${JSON.stringify(today)}`);
}

function expectSameSnapshot(released: Snapshot, today: Snapshot, context: () => object): void {
  const isSame =
    released.zxid === today.zxid &&
    released.digest === today.digest &&
    released.chunks.length === today.chunks.length &&
    released.chunks.every((chunk, n) => Buffer.compare(chunk, today.chunks[n] ?? chunk) === 0);
  if (!isSame) expectSame(textOf(released), textOf(today), context);
}

function textOf({ chunks, ...otherFields }: Snapshot): object {
  return { ...otherFields, chunks: chunks.map((chunk) => Buffer.from(chunk).toString('latin1')) };
}

/** Describes an entry for failure messages. */
function describeEntry({ origin, entry }: RandomEntry): object {
  const operation = entry.kind === wireNow.EntryKind.command ? wireNow.decodeOperation(entry.operation) : null;
  return { origin, ...entry, operation: operation ?? Buffer.from(entry.operation).toString('hex') };
}

/** What the entries have covered at one feature level. The test fails if the generator stops producing a case. */
class Coverage {
  readonly codes = new Set<number>();
  readonly kinds = new Set<number>();
  readonly levels = new Set<number>();
  readonly importPhases = new Set<string>();
  hasPolicy = false;
  /** The feature levels at which a failed write was retried. */
  readonly retryLevels = new Set<number>();
}

/** Applies the entries of one seed to the current version and to the latest release, and compares them after each entry. */
function compare(featureLevel: number, seed: number, seen: Coverage): void {
  const random = new SeededRandom(seed, featureLevel);
  const entries = new RandomEntries(random.fork(), featureLevel);
  const today = new Replica(now);
  const released = new Replica(latest);
  const replicas = [today, released];
  // The cursors of an incremental snapshot of each replica, which is read while entries are being applied. Empty if no such snapshot is in
  // progress.
  let cursors: readonly SnapshotCursor[] = [];
  for (let step = 0; step < STEPS; step++) {
    const chosen = entries.next(today.tree);
    const context = (): object => ({ step, entry: describeEntry(chosen) });
    const body = encodeBlock(chosen.timeMs, chosen.origin, chosen.entry, chosen.clockOffsetMs);
    const results = today.apply(body);
    expectSame(released.apply(body), results, context);
    seen.codes.add(results.code);
    seen.kinds.add(chosen.entry.kind);
    seen.importPhases.add(today.tree.imports.phase);
    seen.levels.add(today.tree.featureLevel);
    seen.hasPolicy ||= today.tree.callers.policy !== null;
    if (results.repeated && results.code !== 0) seen.retryLevels.add(today.tree.featureLevel);

    if (featureLevel >= treeNow.Feature.clusterId && today.tree.featureLevel === featureLevel && random.chance(0.01)) {
      // A cluster takes its ID from the log block that raises the level, which is not an entry.
      for (const { tree } of replicas) tree.applyLevel(tree.appliedZxid + 1, featureLevel, CLUSTER_ID);
    }

    const sameSnapshot = (): Snapshot => {
      const snapshot = today.snapshot();
      expectSameSnapshot(released.snapshot(), snapshot, context);
      return snapshot;
    };
    if (cursors.length === 0) {
      if (random.chance(0.2)) sameSnapshot();
      if (random.chance(0.05)) cursors = replicas.map(({ tree }) => tree.beginSnapshot());
    } else {
      const [own, other] = cursors.map((cursor) => ({ chunk: textOfChunk(cursor.next(300)) }));
      expectSame(other ?? {}, own ?? {}, context);
      if (own?.chunk === null) cursors = [];
    }
    if (cursors.length === 0 && random.chance(0.02)) {
      // Both versions write the same snapshot, so continuing from it simulates both an upgrade and a rollback.
      const snapshot = sameSnapshot();
      for (const replica of replicas) replica.load(snapshot);
    }
  }
  expect(today.history()).toEqual(released.history());
  expect(today.tree.featureLevel).toBeLessThanOrEqual(featureLevel);
}

const upTo = (last: number): number[] => [...Array(last + 1).keys()];

describe.each(upTo(LATEST_LEVEL))('at feature level %i', (featureLevel) => {
  const seen = new Coverage();

  it.each(upTo(SEEDS - 1))(
    'the latest release and the current version produce the same results, digests and snapshots from the same entries: seed %i',
    (seed) => compare(featureLevel, seed, seen),
  );

  it('the entries covered every entry kind and the errors of every component', () => {
    expect([...seen.kinds]).toEqual(expect.arrayContaining(Object.values(latest.wire.EntryKind)));
    expect([...seen.codes]).toEqual(
      expect.arrayContaining([-1005, -1003, -127, -125, -118, -114, -112, -111, -110, -103, -102, -101, -8, -6, -5, 0]),
    );
    expect(seen.codes.has(wireNow.ErrorCode.LOCKEXPIRED)).toBe(featureLevel >= treeNow.Feature.lockSession);
    expect(seen.levels).toContain(featureLevel);
    expect(seen.retryLevels).toContain(featureLevel);
    expect(seen.importPhases.has('finished')).toBe(featureLevel >= treeNow.Feature.zookeeperImport);
    expect(seen.importPhases.has('exporting')).toBe(featureLevel >= treeNow.Feature.zookeeperExport);
    expect(seen.hasPolicy).toBe(featureLevel >= treeNow.Feature.accessPolicy);
  });
});

it('the latest release and the current version decode the same entries from a block with a corrupted body', () => {
  const random = new SeededRandom(1);
  const builder = new wireNow.EntryGroupBuilder();
  const fields = { kind: 0, sessionId: 300, generation: 1, acknowledgedSequence: 0, refusalCode: 0 };
  const groups = [1, 2, 3].map((replica) => {
    for (let sequence = 1; sequence <= replica; sequence++) builder.add({ ...fields, sequence }, random.bytes(4), 0, 4);
    return builder.take(replica, 7, 10);
  });
  for (let round = 0; round < 5_000; round++) {
    const body = wireNow.encodeBlockBody(random.below(3) * 1_000, groups);
    for (let n = random.below(3); n > 0; n--) body[random.below(body.length)] = random.below(256);
    const count = 1 + random.below(9);
    const readBy = ({ wire }: Version): unknown[] => {
      const seen: unknown[] = [];
      wire.visitBlockBody(body, count, {
        onTime: (timeMs) => seen.push(timeMs),
        onEntry: (origin, { kind, sessionId, sequence, operationStart, operationEnd }) =>
          seen.push([{ ...origin }, kind, sessionId, sequence, operationStart, operationEnd]),
      });
      return seen;
    };
    expectSame(readBy(latest), readBy(now), () => ({ round }));
  }
});

function textOfChunk(chunk: Uint8Array | null): string | null {
  return chunk === null ? null : Buffer.from(chunk).toString('latin1');
}
