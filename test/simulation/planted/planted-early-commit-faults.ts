import { raftModuleExporting } from './planted-membership-faults';

/** This file patches deliberate bugs into the compiled early commit rule, to verify that the simulation detects them. */

interface Leading {
  announcedIndex: number;
}

interface Core {
  readonly log: { readonly lastIndex: number };
  readonly persists: { durableIndex: number };
}

type Announce = (core: Core, leading: Leading) => void;

function corePrototype(): Core {
  return (raftModuleExporting('core.js', 'Core').Core as { prototype: Core }).prototype;
}

function wrapAnnounce(wrap: (announce: Announce) => Announce): void {
  const earlyCommit = raftModuleExporting('early-commit.js', 'announceDurable');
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

/** Deliberate bug: a read index covers only the leader's commit index. */
export function readBelowAnnounced(): void {
  wrapAnnounce((announce) => (core, leading) => {
    announce(core, leading);
    leading.announcedIndex = 0;
  });
}

/** Deliberate bug: the leader and any one member count as a quorum. */
export function commitEarlyWithAnyone(): void {
  Object.defineProperty(corePrototype(), 'isQuorumOfThreeWith', { value: () => true });
}

export function commitEarlyDuringChange(): void {
  Object.defineProperty(corePrototype(), 'isConfigPending', { value: false });
}
