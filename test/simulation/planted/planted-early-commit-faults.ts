import { raftModuleExporting } from './planted-membership-faults';

/** This file patches deliberate bugs into the compiled early commit rule, to verify that the simulation detects them. */

interface Leading {
  announcedIndex: number;
  readonly peers: ReadonlyMap<number, { awaitedIndex: number }>;
}

interface Core {
  readonly log: { readonly lastIndex: number };
  readonly following: { readonly leaderCommit: number; readonly leaderDurable: number; readonly matched: number };
  readonly leader: number | null;
  readonly isConfigPending: boolean;
  readonly nowMs: number;
  commitIndex: number;
  isQuorumOfThreeWith(peer: number): boolean;
  mayCommitEarlyWith(peer: number): boolean;
  readonly persists: { durableIndex: number };
}

type Announce = (core: Core, leading: Leading) => void;

function corePrototype(): Core {
  return (raftModuleExporting('core', 'Core').Core as { prototype: Core }).prototype;
}

function wrapAnnounce(wrap: (announce: Announce) => Announce): void {
  const earlyCommit = raftModuleExporting('early-commit', 'announceDurable');
  earlyCommit.announceDurable = wrap(earlyCommit.announceDurable as Announce);
}

/** Deliberate bug: the leader announces blocks that are not on its disk yet. */
export function announceUnsynced(): void {
  wrapAnnounce((announce) => (core, leading) => {
    const { durableIndex } = core.persists;
    core.persists.durableIndex = core.log.lastIndex;
    announce(core, leading);
    core.persists.durableIndex = durableIndex;
  });
}

/** Deliberate bug: the leader counts its own copy before its sync, and so applies a block that no quorum has stored. */
export function countUnsyncedCopy(): void {
  const commit = raftModuleExporting('commit', 'advanceCommit');
  const advance = commit.advanceCommit as (core: Core) => void;
  commit.advanceCommit = (core: Core): void => {
    const { durableIndex } = core.persists;
    core.persists.durableIndex = core.log.lastIndex;
    advance(core);
    core.persists.durableIndex = durableIndex;
  };
}

/** Deliberate bug: a read index covers only the leader's commit index. */
export function readBelowAnnounced(): void {
  wrapAnnounce((announce) => (core, leading) => {
    announce(core, leading);
    leading.announcedIndex = 0;
  });
}

/** The leader advances its commit index only every 30 ms. This is safe, and widens the window in which a follower is ahead of it. */
export function commitLate(): void {
  const commit = raftModuleExporting('commit', 'advanceCommit');
  const advance = commit.advanceCommit as (core: Core) => void;
  const advancedAtMs = new WeakMap<Core, number>();
  commit.advanceCommit = (core: Core): void => {
    if (core.nowMs - (advancedAtMs.get(core) ?? -Infinity) < 30) return;
    advancedAtMs.set(core, core.nowMs);
    advance(core);
  };
}

/** Deliberate bug: the leader and any one member count as a quorum. */
export function commitEarlyWithAnyone(): void {
  Object.defineProperty(corePrototype(), 'isQuorumOfThreeWith', { value: () => true });
}

export function commitEarlyDuringChange(): void {
  Object.defineProperty(corePrototype(), 'isConfigPending', { value: false });
}

/** Announces every block to every follower. This is safe, and reaches followers that serve no clients and leaders that are not ready. */
function announceToAll(): void {
  wrapAnnounce((announce) => (core, leading) => {
    for (const progress of leading.peers.values()) progress.awaitedIndex = core.log.lastIndex;
    announce(core, leading);
  });
}

/** Deliberate bug: a follower whose log is damaged counts itself toward the quorum. */
export function commitEarlyWhileDamaged(): void {
  announceToAll();
  corePrototype().mayCommitEarlyWith = function (this: Core, peer) {
    return this.isQuorumOfThreeWith(peer) && !this.isConfigPending;
  };
  // The early commit usually completes the repair in the same step, which hides it from the invariants. Delaying a repair is safe.
  const commit = raftModuleExporting('commit', 'checkLogRepaired');
  const checkLogRepaired = commit.checkLogRepaired as (core: Core) => void;
  commit.checkLogRepaired = (core: Core): void => {
    if (core.commitIndex <= core.following.leaderCommit) checkLogRepaired(core);
  };
}

/** Deliberate bug: a follower commits blocks of earlier terms by counting replicas. */
export function commitEarlyAcrossTerms(): void {
  announceToAll();
  raftModuleExporting('early-commit', 'commitEarly').commitEarly = (core: Core): void => {
    const index = Math.min(core.following.leaderDurable, core.following.matched, core.persists.durableIndex);
    if (index > core.commitIndex && core.leader !== null && core.mayCommitEarlyWith(core.leader)) core.commitIndex = index;
  };
}
