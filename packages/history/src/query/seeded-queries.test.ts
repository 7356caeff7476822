import { mayReceive, visibleDetails } from '@grove/engine/internal/watches/event-visibility';
import { eventTypeFor } from '@grove/engine/internal/watches/change-events';
import { SeededRandom } from '@grove/test-kit';
import { RequestedValues, WatchTable, type ChangeRecord, type EventTypeNumber } from '@grove/tree';
import { TreeDriver } from '@grove/tree/testing/tree-driver';
import { ByteWriter, END_OF_ZXID, ErrorCode, encodeCursor, writeWatchEvent, type Stat } from '@grove/wire';
import { POLICY_ACL, POLICY_PATH, encodePolicy, type AccessRule } from '@grove/access-policy';
import type { MissedWatch } from '../history-queries';
import { collect, MemoryHistory } from '../testing/memory-history';
import { applyRandomBlocks, CALLERS, randomPath } from '../testing/random-writes';
import { ReferenceHistory } from '../testing/reference-history';
import { compareQueries, seeds } from '../testing/reference-queries';

jest.setTimeout(60_000);

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');
/** Paths under /zookeeper have values that history queries withhold on purpose. */
const userPath = (random: SeededRandom): string => randomPath(random).replace(/^\/(zookeeper.*)?$/, '/ab');

function setRandomPolicy(history: MemoryHistory, random: SeededRandom): void {
  const rules = Array.from({ length: 5 }, (_, at): AccessRule => {
    const path = at === 0 && random.below(2) === 0 ? '/' : userPath(random);
    return {
      path,
      who: random.pick(['world:anyone', 'world:anyone', 'x509:CN=bob']),
      ...(at < 3 ? { allow: ['read'] } : { deny: ['read'] }),
    };
  });
  // The grants come first, because a new grant that a denial overrides is an error.
  for (const each of [rules.slice(0, 3), rules]) {
    const data = encodePolicy({ anonymous: true, users: [], roles: [{ name: 'admin', members: ['x509:CN=boss'] }], rules: each });
    history.write({ type: 'put', path: POLICY_PATH, data, acl: POLICY_ACL });
  }
}

test.each(seeds(2))('reads, diffs and lists of changes equal those of the reference tree: seed %i', async (seed) => {
  const random = new SeededRandom(seed);
  const history = new MemoryHistory();
  applyRandomBlocks(history, random, 100);
  const reference = new ReferenceHistory(history.blocks);
  const { queries } = history;
  let items = 0;
  for (const range of history.source().changes.ranges) {
    for (let round = 0; round < 30; round += 1) items += await compareQueries(queries, reference, range, history.zxid, random);
  }
  expect(items).toBeGreaterThan(100);
});

test.each(seeds(2))('under an access policy, a past state reveals what a live read did: seed %i', async (seed) => {
  const random = new SeededRandom(seed);
  const history = new MemoryHistory();
  applyRandomBlocks(history, random, 60);
  for (let round = 0; round < 25; round += 1) {
    setRandomPolicy(history, random);
    applyRandomBlocks(history, random, 2);
    const path = random.pick(['/', '/a', userPath(random)]);
    const identities = random.pick(CALLERS.slice(2));
    const at = { zxid: history.zxid };
    const live = new TreeDriver(history.tree).read({ type: 'getSubtree', path }, { sessionId: 0, identities });
    // The data of a live read is valid only until the next operation.
    const nodes = live.result?.type === 'getSubtree' ? live.result.nodes.map((node) => ({ ...node, data: node.data.slice() })) : [];
    applyRandomBlocks(history, random, 2);
    const past = collect(
      history.queries.readAt({ path, at, depth: -1, withoutData: false }, { ...history.context(identities), nowZxid: at.zxid }),
    );
    if (nodes.length === 0) {
      await expect(past).rejects.toMatchObject({ code: live.code === ErrorCode.OK ? ErrorCode.NONODE : live.code });
      continue;
    }
    const znodes = (await past).flatMap((response) => response.znodes);
    const lines = (list: readonly { path: string; data: Uint8Array; stat: Stat | null }[]): string[] =>
      list
        .filter((node) => !node.path.endsWith('/zookeeper_stats'))
        // If the policy hides children, history queries return czxid as pzxid.
        .map(({ path: name, data, stat }) => `${name} ${hex(data)} ${JSON.stringify({ ...stat, pzxid: 0 })}`)
        .sort();
    expect(lines(znodes)).toEqual(lines(nodes));
    const pzxids = new Map(nodes.map((node) => [node.path, node.stat?.pzxid]));
    for (const { path: name, stat } of znodes) expect([pzxids.get(name), stat?.czxid]).toContain(stat?.pzxid);
  }
});

test.each(seeds(2))('missed events equal those of the in-memory history: seed %i', async (seed) => {
  const random = new SeededRandom(seed);
  const history = new MemoryHistory();
  const { tree } = history;
  tree.keepValues();
  applyRandomBlocks(history, random, 120);
  let events = 0;
  for (let round = 0; round < 30; round += 1) {
    if (round >= 15) setRandomPolicy(history, random);
    const watches = Array.from({ length: random.pick([1, 1, 4]) }, (): MissedWatch => {
      const [path, recursive] = random.pick([['/', false] as const, [userPath(random), false] as const, ['/a', true] as const]);
      return {
        path,
        recursive,
        types: random.pick([0, 0, 2 * random.below(16)]),
        withData: random.chance(0.5),
        withPreviousData: random.chance(0.5),
      };
    });
    const start = tree.history.at(random.below(tree.history.nextPosition));
    const after = { zxid: start.zxid, ordinal: random.pick([start.ordinal, END_OF_ZXID]) };
    const reader = { sessionId: 0, identities: random.pick(CALLERS) };
    const expected: string[] = [];
    for (let position = tree.history.positionAfter(after.zxid, after.ordinal); position < tree.history.nextPosition; position += 1) {
      const change = tree.history.at(position);
      liveEvents(watches, change, (type, path, requestedValues) => {
        if (!mayReceive(tree, reader, change, type)) return;
        const writer = new ByteWriter(64);
        const cursor = encodeCursor(change.zxid, change.ordinal);
        writeWatchEvent(writer, type, path, change.zxid, {
          ...visibleDetails(tree, reader, position, change, type, requestedValues),
          cursor,
        });
        expected.push(hex(writer.view()));
      });
    }
    const context = history.context(reader.identities, random.pick([40_000, 1 << 28]));
    const responses = await collect(history.queries.missedEvents({ watches, after }, context));
    expect(responses.flatMap((response) => response.events.map(hex))).toEqual(expected);
    expect(responses.at(-1)?.position).toEqual({ zxid: history.zxid, ordinal: END_OF_ZXID });
    events += expected.length;
  }
  expect(events).toBeGreaterThan(20);
});

/** Matches a change as a Watch stream does if there is one watch, and otherwise as a session does. */
function liveEvents(
  watches: readonly MissedWatch[],
  change: ChangeRecord,
  emit: (type: EventTypeNumber, path: string, requestedValues: number) => void,
): void {
  const table = new WatchTable<null>();
  for (const watch of watches) {
    const kind = watch.recursive ? 'persistentRecursive' : 'persistent';
    const requestedValues = (watch.withData ? RequestedValues.data : 0) | (watch.withPreviousData ? RequestedValues.previousData : 0);
    const type = eventTypeFor(watch, change);
    if (watches.length > 1) table.add(kind, watch.path, null, watch);
    else if (type !== null && (watch.types === 0 || watch.types & (1 << type)))
      emit(type, watch.recursive ? change.path : watch.path, requestedValues);
  }
  table.onChange(change, (_watcher, type, path, requestedValues) => emit(type, path, requestedValues));
}
