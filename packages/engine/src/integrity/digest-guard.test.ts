import { fakeContext } from '../testing/fake-context';
import { DigestGuard } from './digest-guard';
import { DigestSampler } from './digest-sampler';
import type { Divergence } from './divergence';

const NO_SAMPLES = { zxid: 0, digest: '', agreedZxid: 0, agreedDigest: '', wantedZxid: 0, changeCount: 0, agreedChangeCount: 0 };
const own = [
  { zxid: 1024, digest: 'aa' },
  { zxid: 2048, digest: 'bb' },
];

/** Creates replica 1, which has applied blocks with the digests in `own`, and records the mismatches that it reports. */
function guarded({ voters = [1, 2, 3], learners = [] as number[], leader = 1 } = {}) {
  const alarms: string[] = [];
  const outvoted: string[] = [];
  const tree = { appliedZxid: 0, digest: () => '', history: { nextPosition: 0 } };
  const log = (_level: string, _message: string, { peer, zxid, mine, theirs }: Record<string, string>) =>
    alarms.push(`${peer} at ${zxid}: ${mine}, ${theirs}`);
  const onOutvoted: Divergence['onOutvoted'] = (zxid, localDigest, peerDigest, lastMatchingZxid) =>
    void outvoted.push(`at ${zxid}: ${localDigest}, ${peerDigest}; sound ${lastMatchingZxid}`);
  const raft = { config: { members: [...voters, ...learners].map((id) => ({ id, voter: voters.includes(id), incarnation: 'a' })) } };
  const host = { log, observe: { digestDiffered: () => undefined } };
  const context = fakeContext({ tree, voters, raft, host, leader: { id: leader }, divergence: { onOutvoted } });
  const guard = new DigestGuard(context);
  const sampler = new DigestSampler(Object.assign(context, { digestGuard: guard }));
  const apply = (zxid: number, digest: string): void => {
    Object.assign(tree, { appliedZxid: zxid, digest: () => digest });
    guard.onBlockEnd();
  };
  const receive = (peer: number, zxid: number, digest: string): void =>
    sampler.onSamples(peer, { ...NO_SAMPLES, zxid, digest, source: guard.digestSources.sourceOf(peer) });
  const announce = (agreedZxid: number, agreedDigest: string): void =>
    sampler.onSamples(leader, { ...NO_SAMPLES, agreedZxid, agreedDigest, source: 0 });
  for (const { zxid, digest } of own) apply(zxid, digest);
  return { guard, sampler, alarms, outvoted, apply, receive, announce };
}

test('P11: reports a different digest at the same zxid once per peer and zxid', () => {
  const { receive, alarms } = guarded({ voters: [1, 2, 3, 4, 5] });
  for (const peer of [2, 2, 3]) receive(peer, 1024, 'cc');
  expect(alarms).toEqual(['2 at 1024: aa, cc', '3 at 1024: aa, cc']);
});

test('P11: reports nothing for equal digests or for zxids without a local digest', () => {
  const { receive, alarms, outvoted } = guarded();
  receive(2, 2048, 'bb');
  receive(2, 3072, 'cc');
  expect([alarms, outvoted]).toEqual([[], []]);
});

test('P11: a replica whose digest differs from the majority digest announced by the leader is outvoted, and reports its last matching zxid', () => {
  const { announce, outvoted } = guarded({ leader: 2 });
  announce(1024, 'aa');
  expect(outvoted).toEqual([]);
  announce(2048, 'xx');
  expect(outvoted).toEqual(['at 2048: bb, xx; sound 1024']);
});

test('P11: a leader is outvoted if its followers agree on another digest, even if they report at different times', () => {
  const { receive, outvoted } = guarded();
  receive(2, 1024, 'xx');
  receive(2, 2048, 'yy');
  expect(outvoted).toEqual([]);
  receive(3, 1024, 'xx');
  expect(outvoted).toEqual(['at 1024: aa, xx; sound 0']);
});

test('P11: a replica that never reaches the newest announced zxid is still outvoted', () => {
  const { sampler, announce, apply, outvoted } = guarded({ leader: 2 });
  for (const zxid of [3000, 4000]) {
    announce(zxid, 'xx');
    sampler.poll();
  }
  expect(outvoted).toEqual([]);
  apply(3000, 'cc');
  sampler.poll();
  expect(outvoted).toEqual(['at 3000: cc, xx; sound 0']);
});

test.each([
  ['a one-to-one split', [1, 2], [[2, 'xx']]],
  [
    'a two-to-two split',
    [1, 2, 3, 4],
    [
      [2, 'xx'],
      [3, 'xx'],
      [4, 'aa'],
    ],
  ],
  [
    'a three-way split',
    [1, 2, 3],
    [
      [2, 'xx'],
      [3, 'yy'],
    ],
  ],
  [
    'a mismatch with non-voters',
    [1, 2],
    [
      [3, 'xx'],
      [4, 'xx'],
    ],
  ],
] as const)('P11: %s is reported, but no replica is outvoted', (_, voters, others) => {
  const { sampler, receive, alarms, outvoted } = guarded({ voters: [...voters] });
  for (const [peer, digest] of others) receive(peer, 1024, digest);
  expect(alarms.length).toBeGreaterThan(0);
  expect(outvoted).toEqual([]);
  expect(sampler.agreed).toBeNull();
});

test('P11: a copy that has passed on a later state stays one source with its own copy, and cannot outvote their source', () => {
  const { guard, sampler, receive, announce } = guarded({ leader: 3 });
  for (const copy of [1, 2]) guard.digestSources.setSource(copy, 3);
  guard.onUnconfirmedSnapshot(2048);
  announce(1024, 'aa');
  receive(3, 2048, 'xx');
  receive(2, 2048, 'bb');
  expect([guard.matched, sampler.agreed]).toEqual([own[0], own[0]]);
});

test('P11: voters that are copies of one snapshot do not outvote a demoted replica, and need its confirmation', () => {
  const { guard, sampler, receive } = guarded({ voters: [1, 2], learners: [3] });
  guard.digestSources.setSource(2, 1);
  receive(2, 1024, 'aa');
  receive(3, 1024, 'xx');
  expect(sampler.agreed).toBeNull();
  for (const peer of [2, 3]) receive(peer, 2048, 'bb');
  expect(sampler.agreed).toEqual(own[1]);
});

describe('P11: a copy is an independent source only from its confirmation, because a wrong item may have been overwritten before it', () => {
  test("so a peer's earlier digests do not outvote a correct replica", () => {
    const { guard, receive, outvoted } = guarded();
    guard.digestSources.setSource(2, 3);
    for (const peer of [2, 3]) receive(peer, 1024, 'xx');
    for (const peer of [3, 2]) guard.addVote(peer, { zxid: 2048, digest: 'bb' });
    expect(guard.hasMajority({ zxid: 2048, digest: 'bb' })).toBe(true);
    expect([guard.hasMajority({ zxid: 1024, digest: 'xx' }), outvoted]).toEqual([false, []]);
  });

  test('so it stops reporting its earlier digests', () => {
    const { guard, announce } = guarded({ leader: 2 });
    guard.digestSources.setSource(1, 3);
    announce(2048, 'bb');
    expect([guard.source, guard.digestAt(1024), guard.digestAt(2048)]).toEqual([0, undefined, 'bb']);
  });
});
