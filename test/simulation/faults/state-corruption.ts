import { memberContextOf } from '@grove/engine/testing/engine-context';
import { SeededRandom } from '@grove/test-kit';
import { Field, HASHED_START, NumberField, RowKind } from '@grove/tree/internal/memory/znode-columns';
import type { TreeState } from '@grove/tree/internal/state/tree-state';
import type { ClusterStatus } from '../cluster-status';
import { Phase } from '../environment/event-queue';
import { keyOf } from '../environment/simulated-disk';
import type { SimulatedReplica } from '../environment/simulated-replica';
import { treeOf, type SilentDivergence, type WatchedProcess } from '../invariants/silent-divergence';
import type { PlantedFault } from '../plan';
import { drawDurationMs, type FaultContext } from './fault-context';

const EVERY_MS = 3_000;
/** The first byte of the key of a snapshot chunk. */
const CHUNK_KEY = 0x63;

/** Corrupts one part of a state. Returns false if the state has no such part. */
type Corruption = (state: TreeState, random: SeededRandom) => boolean;

function pickFrom<T>(items: readonly T[], random: SeededRandom, change: (item: T) => void): boolean {
  if (items.length > 0) change(random.pick(items));
  return items.length > 0;
}

function flipBit(bytes: Uint8Array, start: number, length: number, random: SeededRandom): void {
  const at = start + random.below(length);
  bytes[at] = (bytes[at] ?? 0) ^ (1 << random.below(8));
}

function ofRow(change: (state: TreeState, row: number, random: SeededRandom) => void, field: number = Field.pathLength): Corruption {
  return (state, random) => {
    const { columns } = state.store;
    const rows = Array.from({ length: columns.rowLimit - 1 }, (_, at) => at + 1);
    const used = rows.filter((row) => columns.get(row, Field.kind) !== RowKind.free && columns.get(row, field) !== 0);
    return pickFrom(used, random, (row) => change(state, row, random));
  };
}

function ofBytes(referenceField: number, lengthField: number): Corruption {
  return ofRow(({ store: { arena, columns } }, row, random) => {
    const reference = columns.get(row, referenceField) >>> 0;
    flipBit(arena.bytesOf(reference), arena.offsetOf(reference), columns.get(row, lengthField), random);
  }, lengthField);
}

function flipField({ store: { columns } }: TreeState, row: number, random: SeededRandom): void {
  const field = random.chance(0.2) ? random.pick([Field.acl, Field.itemLow, Field.descendants]) : HASHED_START + random.below(12);
  columns.set(row, field, columns.get(row, field) ^ (1 << random.below(4)));
}

const CORRUPTIONS: Readonly<Record<string, Corruption>> = {
  value: ofBytes(Field.dataRef, Field.dataLength),
  path: ofBytes(Field.pathRef, Field.pathLength),
  'znode field': ofRow(flipField),
  'znode zxid, time or owner': ofRow(({ store: { columns } }, row, random) => {
    const field = random.pick(Object.values(NumberField));
    columns.setNumber(row, field, columns.getNumber(row, field) + 2 ** random.below(20));
  }),
  // The next write to the znode would hash the wrong field like this, after which only other replicas can tell.
  'version, rehashed': ofRow(({ store }, row) => {
    store.beginChange(row);
    store.columns.set(row, Field.version, store.columns.get(row, Field.version) ^ 64);
    store.endChange(row);
  }),
  'child link': ofRow(({ store }, row) => store.columns.set(row, Field.nextSibling, 0), Field.nextSibling),
  ACL: ofRow(({ store }, row, random) => {
    store.acls.bytes(store.columns.get(row, Field.acl), (bytes, start, end) => flipBit(bytes, start, end - start, random));
  }, Field.acl),
  session: ({ sessions }, random) =>
    pickFrom([...sessions.values()], random, (session) => {
      session[random.pick(['generation', 'lastSequence'] as const)] += 1;
    }),
  'session identity': ({ sessions }, random) =>
    pickFrom([...sessions.values()], random, (session) => {
      session.connectionIdentities = [...session.connectionIdentities, 'ip:10.9.9.9'];
    }),
  'stored response': ({ sessions }, random) =>
    pickFrom(
      [...sessions.values()].filter(({ answers }) => answers.find(answers.firstSequence) && answers.foundBytes.length > 0),
      random,
      ({ answers: { foundBytes } }) => flipBit(foundBytes, 0, foundBytes.length, random),
    ),
  'request ID': ({ requestIds }, random) =>
    pickFrom(requestIds.heldSegments(), random, (segment) => {
      const bytes = random.pick([segment.id(segment.count - 1), segment.answer(segment.count - 1)]);
      flipBit(bytes, 0, bytes.length, random);
    }),
  quota: ({ quotas }, random) =>
    pickFrom(quotas.sorted(), random, (quota) => {
      quota.limits = { ...quota.limits, countHard: quota.limits.countHard + 2 };
    }),
  'digest sum': ({ sum }) => {
    sum.low ^= 1;
    return true;
  },
  'feature level': (state) => {
    state.featureLevel += 1;
    return true;
  },
  'origin position': ({ origins }, random) => {
    const positions: [number, number, number][] = [];
    origins.forEach((...position) => positions.push(position));
    return pickFrom(positions, random, ([replica, epoch, number]) => origins.restore(replica, epoch, number + 1));
  },
};

/** These planted faults show only after a rare series of events. Their runs always corrupt this part, and pause another replica. */
const EXPOSING_PARTS: Readonly<Partial<Record<PlantedFault, string>>> = {
  'snapshot-not-verified': 'value',
  'copy-counts-as-source': 'version, rehashed',
};

/** Makes a process give up waiting for a majority after one distance between snapshots. The real 16 would outlast most runs. */
function shortenUnconfirmedLog({ engine }: WatchedProcess): void {
  const schedule = memberContextOf(engine).snapshotSchedule as unknown as {
    hasGrown(index: number, bytes: number, factor: number): boolean;
  };
  const hasGrown = schedule.hasGrown.bind(schedule);
  schedule.hasGrown = (index, bytes) => hasGrown(index, bytes, 1);
}

/** Makes every audit of a process pass, as it would if a bug in that replica repeated the fault during the replay. */
function repeatFaultInAudits(process: WatchedProcess): void {
  memberContextOf(process.engine).audit.begin = (request) => request.done('correct', 0);
  process.cannotAudit = true;
}

/**
 * Corrupts the memory of replicas at random times, whatever other faults are active. Only a minority of the replicas has a wrong state at
 * a time, as P11 assumes.
 */
export class StateCorruption {
  /** Whether a replica has read a corrupted snapshot chunk. */
  hasCorruptedChunk = false;
  private readonly chunkRandom: SeededRandom;

  constructor(
    private readonly context: FaultContext,
    private readonly cluster: ClusterStatus,
    private readonly divergence: SilentDivergence,
  ) {
    this.chunkRandom = new SeededRandom(context.plan.seed, 31);
  }

  start(afterMs: number, endMs: number): void {
    const { queue, random } = this.context;
    queue.after(afterMs + random.exponential(EVERY_MS), null, Phase.io, () => {
      if (queue.nowMs >= endMs) return;
      const strikesLeader = random.chance(0.5) || this.context.plan.planted === 'copy-counts-as-source';
      const replica = (strikesLeader ? this.cluster.leader() : null) ?? random.pick(this.context.replicas);
      queue.after(0, replica.process, Phase.io, () => {
        if (queue.nowMs < endMs) this.strike(replica, endMs);
      });
      this.start(0, endMs);
    });
  }

  private strike(replica: SimulatedReplica, endMs: number): void {
    const { context, divergence } = this;
    const { queue, random, replicas, trace } = context;
    const process = divergence.processOf(replica.id);
    const tree = process === undefined ? null : treeOf(process.engine);
    const wrong = replicas.filter(({ id }) => divergence.isWrong(id));
    // The tree of a process that has ended no longer counts as wrong, but may still hold invalid references.
    if (process === undefined || tree === null || process.wrongTree === tree || divergence.hasStoredWrongState) return;
    if (2 * (wrong.length + 1) >= replicas.length) return;
    // Favour the states that a replica cannot find by itself, because they last long enough to meet other faults.
    const exposing = context.plan.planted === null ? undefined : EXPOSING_PARTS[context.plan.planted];
    const part = exposing ?? random.pick(random.chance(0.4) ? ['version, rehashed', 'feature level'] : Object.keys(CORRUPTIONS));
    if (exposing === undefined && random.chance(0.3)) {
      for (const each of replicas.flatMap(({ id }) => divergence.processOf(id) ?? []))
        this.corruptNextChunk(each, () => each.engine.status().role === 'leader');
    } else if (CORRUPTIONS[part]?.((tree as unknown as { state: TreeState }).state, random) === true) {
      if (exposing !== undefined || random.chance(0.4)) shortenUnconfirmedLog(process);
      if (context.plan.planted === 'copy-counts-as-source') repeatFaultInAudits(process);
      else if (this.chunkRandom.chance(0.2)) this.corruptNextChunk(process, () => true);
      trace.add(`r${replica.id}`, `in-memory state corrupted: ${part}`);
      divergence.onCorrupted(process, tree, () => context.disturbed([replica.id], queue.nowMs + 1_000));
    }
    // A replica that is absent cannot break the tie, and later needs a snapshot.
    const absent = random.pick(replicas.filter((other) => other !== replica));
    if (exposing === undefined && !random.chance(0.5)) return;
    const pauseMs = Math.min(
      drawDurationMs(context, context.plan.planted === 'copy-counts-as-source' ? 6_000 : 500, 12_000),
      endMs - queue.nowMs,
    );
    trace.add(`r${absent.id}`, `paused for ${pauseMs.toFixed(0)} ms`);
    context.disturbed([absent.id], queue.nowMs + pauseMs);
    absent.pause(pauseMs);
  }

  /** Corrupts the cached copy of the next snapshot chunk that the process reads while `isDue`. Every later read returns that copy. */
  private corruptNextChunk(process: WatchedProcess, isDue: () => boolean): void {
    const { snapshots } = process.ports;
    const [get, batch] = [snapshots.get.bind(snapshots), snapshots.batch.bind(snapshots)];
    let corrupted: string | null = null;
    snapshots.batch = (ops, sync, done) => {
      if (ops.some(({ key }) => keyOf(key) === corrupted)) corrupted = '';
      batch(ops, sync, done);
    };
    snapshots.get = (key, done) => {
      if (corrupted === null && key[0] === CHUNK_KEY && isDue()) {
        corrupted = keyOf(key);
        this.hasCorruptedChunk = true;
        process.cannotAudit = true;
        this.context.trace.add(`r${process.id}`, 'cached snapshot chunk corrupted');
      }
      get(key, (error, value) =>
        done(error, keyOf(key) === corrupted ? (value?.map((byte, at) => (at === 0 ? byte ^ 1 : byte)) ?? null) : value),
      );
    };
  }
}
