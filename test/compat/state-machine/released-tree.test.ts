import * as treeNow from '@grove/tree';
import type { ChangeRecord, Outcome, SnapshotCursor, Tree, TreeOptions } from '@grove/tree';
import * as wireNow from '@grove/wire';
import { SeededRandom } from '@grove/test-kit';
import { RELEASES, ReleasedFile, releasedProgram } from '../release';
import { encodeBlock } from './entry-bytes';
import { RandomEntries, type RandomEntry } from './random-entries';

/** The state machine and log decoder of one version. */
interface Version {
  readonly tree: typeof treeNow;
  readonly wire: typeof wireNow;
}

/** Number of seeds for a release's highest feature level, and for each lower level. */
const SEEDS = { highest: 20, lower: 5 };
const STEPS = 400;
/** Tree limits, set low enough that the workload reaches them. */
const OPTIONS: TreeOptions = { maxDataBytes: 1500, maxMultiParts: 3, historyMaxBytes: 20_000 };

const CLUSTER_ID = '01234567-89ab-4def-8123-456789abcdef';

const now: Version = { tree: treeNow, wire: wireNow };

/** One replica's tree. */
class Replica {
  tree: Tree;
  private readonly outcome: Outcome = { disposition: 'applied', code: 0, answer: new Uint8Array(0), repeated: false };

  constructor(private readonly version: Version) {
    this.tree = new version.tree.Tree(OPTIONS);
  }

  /** Applies a block (a batch of log entries) that contains a single entry, and returns all observable results. */
  apply(body: Uint8Array): object {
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
    return {
      disposition,
      code,
      repeated,
      answer: Buffer.from(outcome.answer).toString('latin1'),
      digest: tree.digest(),
      // Releases before 0.2.0 do not notify the engine of logins. The notification is neither stored nor sent.
      sessions: tree.takeSessionChanges().filter(({ type }) => type !== 'authenticated'),
    };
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

function expectSame(released: object, today: object, context: object): void {
  if (JSON.stringify(released) === JSON.stringify(today)) return;
  expect({ ...today, ...context }).toEqual({ ...released, ...context });
  throw new Error(`same values in a different order: ${JSON.stringify(released)} and ${JSON.stringify(today)}`);
}

function textOf({ chunks, ...otherFields }: Snapshot): object {
  return { ...otherFields, chunks: chunks.map((chunk) => Buffer.from(chunk).toString('latin1')) };
}

/** Describes an entry for failure messages. */
function describeEntry({ origin, entry }: RandomEntry): object {
  const operation = entry.kind === wireNow.EntryKind.command ? wireNow.decodeOperation(entry.operation) : null;
  return { origin, ...entry, operation: operation ?? Buffer.from(entry.operation).toString('hex') };
}

describe.each(RELEASES)('the state machines of release $commit and of the current version', ({ commit, featureLevel: highest }) => {
  // eslint-disable-next-line @typescript-eslint/no-require-imports -- a program of its own, unpacked when it is needed
  const releasedModule = require(releasedProgram(commit, ReleasedFile.stateMachine)) as Version;
  // Track what the seeds cover, so that the test fails if the generator stops producing a case.
  const codesSeen = new Set<number>();
  const kindsSeen = new Set<number>();
  const levelsSeen = new Set<number>();
  let policiesSeen = 0;
  const importPhasesSeen = new Set<string>();
  const levels = [...Array(highest + 1).keys()];

  describe.each(levels)('at feature level %i', (featureLevel) => {
    it.each([...Array(featureLevel === highest ? SEEDS.highest : SEEDS.lower).keys()])(
      'produce the same results, digests and snapshots from the same entries: seed %i',
      (seed) => {
        const random = new SeededRandom(seed, featureLevel);
        const entries = new RandomEntries(random.fork(), featureLevel);
        const [released, today] = [new Replica(releasedModule), new Replica(now)];
        // The cursors of an incremental snapshot of each tree, which is read while entries are being applied. Null if no such snapshot is
        // in progress.
        let cursors: readonly [SnapshotCursor, SnapshotCursor] | null = null;
        for (let step = 0; step < STEPS; step++) {
          const chosen = entries.next(today.tree);
          const body = encodeBlock(chosen.timeMs, chosen.origin, chosen.entry, chosen.clockOffsetMs);
          const [expected, seen] = [released.apply(body), today.apply(body)];
          expectSame(expected, seen, { seed, step, entry: describeEntry(chosen) });
          codesSeen.add((expected as Outcome).code);
          kindsSeen.add(chosen.entry.kind);
          importPhasesSeen.add(today.tree.imports.phase);
          levelsSeen.add(today.tree.featureLevel);
          if (today.tree.callers.policy !== null) policiesSeen++;

          if (featureLevel >= treeNow.Feature.clusterId && today.tree.featureLevel === featureLevel && random.chance(0.01)) {
            // A cluster takes its ID from the log block that raises the level, which is not an entry.
            for (const { tree } of [released, today]) tree.applyLevel(tree.appliedZxid + 1, featureLevel, CLUSTER_ID);
          }

          if (cursors === null) {
            if (random.chance(0.2)) expectSame(textOf(released.snapshot()), textOf(today.snapshot()), { seed, step });
            if (random.chance(0.05)) cursors = [released.tree.beginSnapshot(), today.tree.beginSnapshot()];
          } else {
            const chunks = cursors.map((cursor) => cursor.next(300));
            expectSame({ chunk: textOfChunk(chunks[0]) }, { chunk: textOfChunk(chunks[1]) }, { seed, step });
            if (chunks[0] === null) cursors = null;
          }
          if (cursors === null && random.chance(0.02)) {
            // Each version continues from the other's snapshot, which simulates an upgrade and a rollback.
            const stored = [released.snapshot(), today.snapshot()] as const;
            released.load(stored[1]);
            today.load(stored[0]);
          }
        }
        expect(today.history()).toEqual(released.history());
        expect(today.tree.featureLevel).toBeLessThanOrEqual(featureLevel);
      },
    );
  });

  it('decode the same entries from a block with a corrupted body', () => {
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
      expectSame(readBy(releasedModule), readBy(now), { round });
    }
  });

  it('the generated entries covered every entry kind and the errors of every component', () => {
    expect([...kindsSeen]).toEqual(expect.arrayContaining(Object.values(releasedModule.wire.EntryKind)));
    expect([...codesSeen]).toEqual(
      expect.arrayContaining([-1005, -1003, -127, -125, -118, -114, -112, -111, -110, -103, -102, -101, -8, -6, -5, 0]),
    );
    expect([...levelsSeen].sort()).toEqual(levels);
    expect(importPhasesSeen.has('finished')).toBe(highest >= treeNow.Feature.zookeeperImport);
    expect(importPhasesSeen.has('exporting')).toBe(highest >= treeNow.Feature.zookeeperExport);
    expect(policiesSeen > 0).toBe(highest >= treeNow.Feature.accessPolicy);
  });
});

function textOfChunk(chunk: Uint8Array | null | undefined): string | null {
  return chunk === null || chunk === undefined ? null : Buffer.from(chunk).toString('latin1');
}
