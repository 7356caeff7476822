import type { SeededRandom } from '@grove/test-kit';
import {
  EntryKind,
  encodeMessage,
  encodeOperation,
  type Acl,
  type CreateRequest,
  type DeleteRequest,
  type MultiPart,
  type Operation,
  type SetDataRequest,
} from '@grove/wire';
import { SUPERUSER, type MemoryHistory, type TestEntry } from './memory-history';

export const ANN: readonly string[] = ['digest:ann:c2VjcmV0', 'ip:10.0.0.1'];
export const BOB: readonly string[] = ['x509:CN=bob', 'ip:10.1.0.1'];
export const CALLERS: readonly (readonly string[])[] = [SUPERUSER, SUPERUSER, ANN, BOB, []];

/** `a` is a prefix of `ab`, which must not be mistaken for its descendant. */
const NAMES = ['a', 'a', 'ab', 'é'];
const ACLS: readonly (readonly Acl[])[] = [
  [{ rights: 31, identity: { scheme: 'world', id: 'anyone' } }],
  [{ rights: 31, identity: { scheme: 'auth', id: '' } }],
  [{ rights: 31, identity: { scheme: 'ip', id: '10.0.0.0/16' } }],
  [
    { rights: 30, identity: { scheme: 'world', id: 'anyone' } },
    { rights: 1, identity: { scheme: 'x509', id: 'CN=bob' } },
  ],
  [
    { rights: 15, identity: { scheme: 'world', id: 'anyone' } },
    { rights: 16, identity: { scheme: 'digest', id: 'ann:c2VjcmV0' } },
  ],
];

export function randomPath(random: SeededRandom): string {
  if (random.below(25) === 0) return random.pick(['/', '/zookeeper/quota/a', '/zookeeper/quota/a/zookeeper_limits']);
  return Array.from({ length: 1 + random.below(3) }, () => `/${random.pick(NAMES)}`).join('');
}

function randomData(random: SeededRandom): { readonly data: Uint8Array; readonly noData?: true } {
  if (random.below(6) === 0) return { data: new Uint8Array(0), noData: true };
  return { data: new Uint8Array(random.pick([0, 1, 1, 20, 900])).fill(random.below(3)) };
}

function randomChange(random: SeededRandom): CreateRequest | DeleteRequest | SetDataRequest {
  const path = randomPath(random);
  const roll = random.below(10);
  if (roll < 3) return { type: 'setData', path, ...randomData(random), version: null };
  if (roll < 5) return { type: 'delete', path, version: null, subtree: random.below(3) === 0 };
  const kind = random.pick(['persistent', 'persistent', 'persistent', 'ephemeral', 'container', 'ttl'] as const);
  const sequential = kind !== 'container' && random.below(4) === 0;
  return {
    type: 'create',
    path: sequential && path !== '/' && random.below(2) === 0 ? `${path}/` : path,
    ...randomData(random),
    kind,
    sequential,
    ttlMs: kind === 'ttl' ? random.pick([1, 50, 2 ** 39]) : 0,
    parents: random.below(3) > 0,
    forRecipe: random.below(2) === 0,
    ...(random.below(4) === 0 && { acl: random.pick(ACLS) }),
  };
}

/** Returns any kind of write. About half of them succeed. */
export function randomWrite(random: SeededRandom): Operation {
  const path = randomPath(random);
  const roll = random.below(100);
  if (roll < 8) return { type: 'setAcl', path, acl: random.pick(ACLS), aversion: null };
  if (roll < 16) return { type: 'put', path, data: randomData(random).data, parents: true };
  if (roll < 19) return { type: 'advanceSequence', path, next: random.below(40) };
  if (roll < 22) return { type: 'setQuota', path, quota: { countHard: -1, countSoft: random.below(100), bytesHard: -1, bytesSoft: -1 } };
  if (roll < 24) return { type: 'removeQuota', path };
  if (roll < 34) return { type: 'multi', parts: Array.from({ length: 2 + random.below(2) }, () => randomChange(random)) };
  if (roll >= 42) return randomChange(random);
  // Several changes to one znode within one zxid.
  const rewrite: MultiPart[] = [
    { type: 'exists', path },
    { type: 'setData', path, ...randomData(random), version: null },
    { type: 'delete', path, version: null, subtree: true },
    { type: 'create', path, ...randomData(random), kind: 'persistent', sequential: false },
    { type: 'create', path: `${path}/a`, ...randomData(random), kind: 'container', sequential: false },
    { type: 'setData', path, ...randomData(random), version: null },
  ];
  return { type: 'multi', parts: random.below(2) === 0 ? rewrite : rewrite.filter(({ type }) => type === 'setData') };
}

/** Applies random blocks of writes, session ends and reaping, with batches and snapshots at random points. */
export function applyRandomBlocks(history: MemoryHistory, random: SeededRandom, blocks: number): void {
  const sessions = [history.openSession(ANN), history.openSession(BOB)];
  const entry = (): TestEntry => {
    const roll = random.below(100);
    const sessionId = random.pick(sessions);
    if (roll < 1) return { kind: EntryKind.command, payload: encodeOperation({ type: 'close' }), sessionId };
    if (roll < 2)
      return {
        kind: EntryKind.sessionExpire,
        payload: encodeMessage('peer.SessionsExpired', { sessionIds: sessions, generations: [1, 1] }),
      };
    if (roll < 7)
      return { kind: EntryKind.reap, payload: encodeMessage('peer.ZnodesReaped', { znodes: history.tree.reapable(history.timeMs, 100) }) };
    const payload = encodeOperation(randomWrite(random));
    return { kind: EntryKind.command, payload, sessionId: random.below(3) === 0 ? 0 : sessionId, caller: random.pick(CALLERS) };
  };
  for (let block = 0; block < blocks; block += 1) {
    history.append(Array.from({ length: 1 + random.below(5) }, entry));
    for (const [at, id] of sessions.entries())
      if (history.tree.session(id) === undefined) sessions[at] = history.openSession(random.pick([ANN, BOB]));
    if (random.below(6) === 0) history.endBatch();
    if (random.below(25) === 0) history.snapshot(1 + random.below(2000));
  }
}
