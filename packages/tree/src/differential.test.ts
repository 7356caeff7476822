import { SeededRandom } from '@grove/test-kit';
import type { Acl, MultiPart, Operation, OperationResult } from '@grove/wire';
import { FEATURE_LEVEL_NEWEST } from './feature-level';
import { SnapshotFormat } from './snapshot/snapshot-format';
import { NO_DATA, ReferenceTree, type ReferenceWrite } from './testing/reference-tree';
import { TEST_LIMITS, TreeDriver, loadSnapshot } from './testing/tree-driver';
import type { Tree } from './tree';
import type { ReapableZnode, SnapshotCursor } from './types';

const SEEDS = 30;
const STEPS = 250;
const NAMES = ['a', 'b', 'cc', 'é', '/', '..', 's-'];
/**
 * Each seed uses one of three feature level modes in rotation: stay at the first level, start at the newest level, or raise the level
 * during the run.
 */
const LEVELS = ['first', 'newest', 'raised'] as const;
const levelOf = (seed: number): (typeof LEVELS)[number] => LEVELS[seed % LEVELS.length] ?? 'first';

const OPEN_ACL_ENTRY: Acl = { rights: 31, identity: { scheme: 'world', id: 'anyone' } };

/** Records the cases seen across all seeds, so that the test fails if the random generator stops producing some of them. */
const codesSeen = new Set<number>();
let reaped = 0;
let withoutData = 0;
const repeatsSeen = { answered: 0, forgotten: 0 };

/** A well-formed write. operations.test.ts covers malformed input. */
type WellFormedWrite = Omit<ReferenceWrite, 'requestId'> & { readonly operation: Operation };

const nodesOf = (result: OperationResult | null): unknown => (result?.type === 'getSubtree' ? result.nodes : null);

/** Compares the tree with the reference model after each entry. */
class Comparison {
  readonly random: SeededRandom;
  readonly driver = new TreeDriver();
  readonly reference = new ReferenceTree(TEST_LIMITS.maxDataBytes);
  readonly sessions: number[] = [];
  private readonly generations = new Map<number, number>();
  private readonly lastSequences = new Map<number, number>();
  private readonly writes: WellFormedWrite[] = [];
  private seenReapable: ReapableZnode[] = [];

  constructor(seed: number) {
    this.random = new SeededRandom(seed);
    if (levelOf(seed) === 'newest') this.raise();
  }

  raise(): void {
    this.driver.raiseFeatureLevel(FEATURE_LEVEL_NEWEST);
    this.reference.raiseFeatureLevel(this.driver.zxid, this.driver.timeMs, FEATURE_LEVEL_NEWEST);
  }

  step(): void {
    const { random, driver, reference } = this;
    const roll = random.below(100);
    if (roll < 4 || this.sessions.length === 0) {
      const id = driver.open();
      reference.open(id, driver.timeMs);
      this.sessions.push(id);
      this.generations.set(id, 1);
    } else if (roll < 7) {
      const id = random.pick(this.sessions);
      const applied = driver.attach(id);
      expect(applied.code).toBe(reference.sessions.has(id) ? 0 : -112);
      reference.attach(id);
      this.generations.set(id, (this.generations.get(id) ?? 0) + random.below(2));
    } else if (roll < 14) {
      if (random.below(2) === 0) {
        // This list of expired znodes may be stale, as a list sent by a former leader would be.
        driver.reap(this.seenReapable);
        reference.reap(driver.zxid, driver.timeMs, this.seenReapable);
        reaped += this.seenReapable.length;
      }
      if (random.below(10) === 0) driver.timeMs += 600_000;
      this.seenReapable = driver.reapable(1 + random.below(3));
      expect(this.seenReapable.map(({ path }) => path).sort()).toEqual(reference.reapable(driver.timeMs).sort());
    } else if (roll < 15) {
      const ids = [random.pick(this.sessions), random.pick(this.sessions)];
      // Sometimes use an outdated generation, to simulate a session that reconnected after the leader decided to expire it.
      const generations = ids.map((id) => (reference.sessions.get(id)?.generation ?? 1) - (random.below(3) === 0 ? 1 : 0));
      driver.expireAsOf(ids, generations);
      reference.expire(driver.zxid, driver.timeMs, ids, generations);
    } else {
      const write = roll < 21 && this.writes.length > 0 ? random.pick(this.writes) : this.newWrite();
      this.writes.push(write);
      const applied = driver.write(write.operation, write);
      const expected = reference.write(driver.zxid, driver.timeMs, write);
      expect(applied.answer === null ? null : { ...applied.answer, message: '' }).toEqual(
        expected === null ? null : { ...expected, message: '' },
      );
      expect(applied.code).toBe(expected?.code ?? 0);
      codesSeen.add(applied.code);
      if (applied.repeated) repeatsSeen[applied.answer === null ? 'forgotten' : 'answered'] += 1;
    }
  }

  expectSameState(tree: Tree): void {
    const { reference } = this;
    const reader = new TreeDriver(tree);
    expect(tree.znodeCount).toBe(reference.znodes.size);
    expect(tree.sessionCount).toBe(reference.sessions.size);
    for (const [path, znode] of reference.znodes) {
      const data = reader.read({ type: 'getData', path, watch: false });
      expect(data.result).toEqual({
        type: 'getData',
        data: Uint8Array.from(znode.data, (c) => c.charCodeAt(0)),
        stat: reference.stat(path),
        ...(znode.noData && { noData: true }),
      });
      if (znode.noData) withoutData += 1;
      expect(reader.read({ type: 'getAcl', path }).result).toEqual(reference.read({ type: 'getAcl', path }, 0).result);
      expect(childrenWithData(reader, path)).toEqual(reference.listing(path, 0, []).children.map((child) => [child.name, child.data]));
      const subtree = { type: 'getSubtree', path, maxDepth: this.random.below(3), withoutData: this.random.below(2) === 0 } as const;
      expect(nodesOf(reader.read(subtree).result)).toEqual(nodesOf(reference.read(subtree, 0).result));
      const children = reader.read({ type: 'getChildren', path, watch: false }).result;
      expect(children?.type === 'getChildren' ? children.children : null).toEqual(reference.children(path));
      const count = reader.read({ type: 'getAllChildrenNumber', path }).result;
      expect(count).toEqual({ type: 'getAllChildrenNumber', count: reference.descendants(path).length });
      expect(childrenByPages(reader, path, 1 + this.random.below(3))).toEqual(reference.children(path));
    }
    for (const sessionId of reference.sessions.keys()) {
      const { result } = reader.read({ type: 'getEphemerals', prefix: '' }, { sessionId, identities: [] });
      expect(result?.type === 'getEphemerals' ? result.paths.toSorted() : null).toEqual(reference.ephemerals(sessionId).sort());
    }
    expect(
      reader
        .reapable()
        .map(({ path }) => path)
        .sort(),
    ).toEqual(reference.reapable(reader.timeMs).sort());
    expect(reader.changes()).toEqual(reference.changes.map(({ zxid, ordinal, kind, path }) => ({ zxid, ordinal, kind, path })));
    expect(tree.recomputeDigest()).toBe(tree.digest());
  }

  private newWrite(): WellFormedWrite {
    const { random } = this;
    if (random.below(4) === 0) {
      return { sessionId: 0, generation: 0, sequence: 0, acknowledgedSequence: 0, operation: this.operation() };
    }
    const sessionId = random.pick(this.sessions);
    const last = this.lastSequences.get(sessionId) ?? 0;
    const sequence = random.below(10) === 0 ? 0 : last + 1 + (random.below(20) === 0 ? 1 : 0);
    if (sequence === last + 1) this.lastSequences.set(sessionId, sequence);
    return {
      sessionId,
      generation: random.below(8) === 0 ? 0 : (this.generations.get(sessionId) ?? 1),
      sequence,
      acknowledgedSequence: random.below(3) === 0 ? Math.max(0, last - random.below(5)) : 0,
      operation: this.operation(),
    };
  }

  private operation(): Operation {
    const { random } = this;
    const roll = random.below(100);
    if (roll < 1) return { type: 'close' };
    if (roll < 20) return { type: 'multi', parts: Array.from({ length: random.below(6) }, () => this.part(true)) };
    if (roll < 30) {
      const path = this.path(random.below(2) === 0);
      return { type: 'put', path, data: this.data().data, parents: random.below(2) === 0, ...this.expectedMzxid(path) };
    }
    const part = this.part(false);
    return part.type === 'create' || part.type === 'delete' || part.type === 'setData' ? part : { type: 'multi', parts: [part] };
  }

  private part(inMulti: boolean): MultiPart {
    const { random } = this;
    const roll = random.below(inMulti ? 110 : 85);
    const version = random.below(3) === 0 ? random.below(4) - 1 : null;
    if (roll < 40) {
      const kind = random.pick(['ephemeral', 'persistent', 'persistent', 'container', 'ttl'] as const);
      const parents = random.below(4) === 0;
      const path = this.path(false) + (parents ? random.pick(['', '/a', '/cc/b/é']) : '');
      // Occasionally use a TTL that is invalid for the kind of znode being created.
      const ttlMs = (kind === 'ttl') !== (random.below(40) === 0) ? random.pick([1, 30, 500, 2 ** 40 - 1]) : random.pick([0, 0, 2 ** 40]);
      const acl = random.below(20) === 0 ? { acl: [{ ...OPEN_ACL_ENTRY, rights: 0 }, OPEN_ACL_ENTRY] } : {};
      return {
        type: 'create',
        path,
        ...this.data(),
        kind,
        sequential: random.below(4) === 0,
        ttlMs,
        parents,
        ...acl,
        forRecipe: random.below(2) === 0,
      };
    }
    if (roll < 60) {
      const path = this.path(true);
      return { type: 'delete', path, version, subtree: random.below(5) === 0, ...this.expectedMzxid(path) };
    }
    if (roll < 85) return { type: 'setData', path: this.path(true), ...this.data(), version };
    if (roll < 95) return { type: 'check', path: this.path(true), version };
    if (roll < 100) return { type: 'checkNotExists', path: this.path(random.below(4) === 0) };
    return { type: random.pick(['exists', 'getData', 'getChildren'] as const), path: this.path(true) };
  }

  private expectedMzxid(path: string): { readonly expectedMzxid?: number } {
    const mzxid = this.reference.stat(path)?.mzxid ?? 1;
    return this.random.below(3) === 0 ? { expectedMzxid: this.random.pick([mzxid, mzxid, mzxid + 1, -1, -2]) } : {};
  }

  /**
   * Returns random znode data. Sometimes sets `noData` to request null data, and in rare cases sets `noData` together with non-empty bytes.
   */
  private data(): { readonly data: Uint8Array; readonly noData?: true } {
    const { random } = this;
    const length = random.pick([0, 1, 3, 4, 15, 16, 17, 100, 600, 999, 1000, 1001]);
    const data = new Uint8Array(length).fill(random.below(256));
    if (random.below(5) > 0) return { data };
    return { data: random.below(10) === 0 ? data : new Uint8Array(0), noData: true };
  }

  /** Returns a random path, usually an existing path or a child of an existing path. */
  private path(existing: boolean): string {
    const { random } = this;
    if (random.below(40) === 0) return random.pick(['', 'a', '/a//b', '/a/', '/a/.', '/\u0001', '/😀', '/zookeeper/config']);
    const parent = random.pick([...this.reference.znodes.keys()]);
    if (existing && random.below(6) > 0) return parent;
    return `${parent === '/' ? '' : parent}/${random.pick(NAMES)}`;
  }
}

describe('the tree compared with the reference model', () => {
  it.each([...Array(SEEDS).keys()])('produces the same responses, changes and state: seed %i', (seed) => {
    const comparison = new Comparison(seed);
    for (let i = 0; i < STEPS; i += 1) {
      if (i === STEPS / 2 && levelOf(seed) === 'raised') comparison.raise();
      comparison.step();
    }
    comparison.expectSameState(comparison.driver.tree);
  });

  it('covered every error code and both kinds of duplicates', () => {
    expect([...codesSeen].sort((a, b) => a - b)).toEqual([-1005, -1003, -118, -114, -112, -111, -110, -108, -103, -102, -101, -8, -6, 0]);
    expect(repeatsSeen.answered).toBeGreaterThan(SEEDS);
    expect(repeatsSeen.forgotten).toBeGreaterThan(SEEDS / 2);
    expect(reaped).toBeGreaterThan(SEEDS);
    expect(withoutData).toBeGreaterThan(SEEDS);
  });

  it.each([...Array(SEEDS).keys()])(
    'S49 S60 a snapshot taken during writes captures its starting state and replays identically: seed %i',
    (seed) => {
      const comparison = new Comparison(1000 + seed);
      const { driver, random } = comparison;
      const before = 20 + random.below(200);
      for (let i = 0; i < before; i += 1) comparison.step();

      const cursor: SnapshotCursor = driver.tree.beginSnapshot();
      const format = driver.tree.featureLevel === 0 ? SnapshotFormat.first : SnapshotFormat.implicitContainers;
      const frozen = writeDuringSnapshot(driver.tree, cursor, comparison, levelOf(1000 + seed) === 'raised');
      expect(frozen.chunks[0]?.[1]).toBe(format);
      const tree = loadSnapshot(cursor, frozen.chunks);
      expect(cursor.preservedBytes).toBe(0);
      expect(tree.digest()).toBe(frozen.digest);
      expect(tree.recomputeDigest()).toBe(frozen.digest);
      expect(tree.appliedZxid).toBe(cursor.zxid);
      expect(new TreeDriver(tree).changes()).toEqual(frozen.changes);
      expect(tree.history.firstZxid).toBe(frozen.firstZxid);
      expect(describeSessions(tree)).toEqual(frozen.sessions);

      // Check that the tree loaded from the snapshot and the original tree return the same responses for all later entries.
      const replica = new TreeDriver(tree);
      for (const replay of frozen.replay) replay(replica);
      expect(tree.digest()).toBe(driver.tree.digest());
      expect(replica.changes()).toEqual(driver.changes());
    },
  );
});

function childrenByPages(reader: TreeDriver, path: string, pageSize: number): string[] {
  const names: string[] = [];
  let pageToken = new Uint8Array(0);
  do {
    const { result } = reader.read({ type: 'getChildren', path, watch: false, pageSize, pageToken });
    if (result?.type !== 'getChildren') throw new Error(`no page of ${path}`);
    names.push(...result.children);
    pageToken = new Uint8Array(result.nextPageToken ?? []);
  } while (pageToken.length > 0);
  return names;
}

/** Returns the children's names and data in the reference model's format. */
function childrenWithData(reader: TreeDriver, path: string): [string, string][] {
  const { result } = reader.read({ type: 'getChildren', path, watch: false, withData: true });
  if (result?.type !== 'getChildren') throw new Error(`no list of ${path}`);
  return (result.entries ?? []).map(({ name, data, noData }) => [name, noData === true ? NO_DATA : String.fromCharCode(...data)]);
}

function describeSessions(tree: Tree): unknown[] {
  const found: unknown[] = [];
  tree.forEachSession(({ id, timeoutMs, generation, lastSequence }) => found.push({ id, timeoutMs, generation, lastSequence }));
  return found;
}

/**
 * Keeps applying log entries while reading snapshot chunks. Records each entry so that the entry can be replayed on the tree that is loaded
 * from the snapshot.
 */
function writeDuringSnapshot(
  tree: Tree,
  cursor: SnapshotCursor,
  comparison: Comparison,
  isRaised: boolean,
): {
  chunks: Uint8Array[];
  digest: string;
  changes: unknown[];
  firstZxid: number;
  sessions: unknown[];
  replay: ((replica: TreeDriver) => void)[];
} {
  const { driver, random } = comparison;
  const frozen = {
    chunks: [] as Uint8Array[],
    digest: tree.digest(),
    changes: driver.changes(),
    firstZxid: tree.history.firstZxid,
    sessions: describeSessions(tree),
    replay: [] as ((replica: TreeDriver) => void)[],
  };
  const { apply } = tree;
  tree.apply = (zxid, timeMs, origin, entry, outcome) => {
    apply.call(tree, zxid, timeMs, origin, entry, outcome);
    const kept = { ...entry, buffer: new Uint8Array(entry.buffer) };
    const bytes = outcome.answer.slice();
    frozen.replay.push((replica) => {
      const again = { ...outcome, answer: new Uint8Array(0) };
      replica.tree.apply(zxid, timeMs, origin, kept, again);
      expect(again.answer.slice()).toEqual(bytes);
    });
  };
  for (let i = 0; i < 60; i += 1) {
    if (i === 30 && isRaised) comparison.raise();
    comparison.step();
    if (i === 0 || random.below(3) === 0) {
      const chunk = cursor.next(1 + random.below(400));
      if (chunk !== null) frozen.chunks.push(chunk);
    }
  }
  return frozen;
}
