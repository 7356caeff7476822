import { SeededRandom } from '@grove/test-kit';
import type { DiskPlan } from './environment/simulated-disk';
import type { NetworkPlan } from './environment/simulated-network';

/** Deliberate bugs, used to verify that the simulation detects them. */
export const PLANTED_FAULTS = [
  'vote-forgotten',
  'fsync-skipped',
  'older-term-committed',
  'answer-before-apply',
  'watch-event-dropped',
  'write-applied-twice',
  'request-id-forgotten',
  'heard-session-expired',
  'linearizable-read-stale',
  'snapshot-row-missed',
  'resume-skips-event',
  'unreadable-event-told',
  'quota-not-counted',
  'page-skips-child',
  'watch-filter-ignored',
  'removed-watch-fires',
  'read-only-write-accepted',
  'close-leaves-ephemerals',
  'digest-not-compared',
  'removed-origin-forgotten',
  'membership-told-early',
  'membership-changed-early',
  'joint-majority-forgotten',
  'stray-taken-in',
  'copy-counts',
  'journal-write-lost',
  'journal-not-replayed',
  'journal-begins-again-early',
  'own-clock-trusted',
  'history-not-synced',
  'purge-keeps-snapshots',
  'unsynced-block-announced',
  'read-index-below-announced',
  'early-commit-without-quorum',
  'early-commit-during-change',
  'early-commit-while-damaged',
  'early-commit-across-terms',
] as const;
export type PlantedFault = (typeof PLANTED_FAULTS)[number];

/** The kinds of fault injected during a run. */
export const FAULTS = [
  'crash',
  'crashInTurn',
  'crashLeader',
  'crashAll',
  'restartGracefully',
  'pauseShort',
  'pauseLong',
  'isolate',
  'blockOneWay',
  'bridge',
  'resetConnection',
  'blackHole',
  'diskHang',
  'diskSlow',
  'diskError',
  'diskFull',
  'corruptLog',
  'corruptSnapshot',
  'corruptWitness',
  'corruptJournal',
  'loseJournal',
  'tornBlock',
  'misdirectedRead',
  'wipe',
  'clientCut',
  'clientSilent',
  'clientBlackHole',
  'clientLeaves',
  'clientCloses',
  'memberDemoted',
  'memberRemoved',
  'memberAdded',
  'memberMoved',
  'strayStarted',
  'folderCopied',
  'membersSwapped',
] as const;
export type Fault = (typeof FAULTS)[number];

export interface ReplicaClockPlan {
  /** Speed of the replica's clock, in clock milliseconds per simulated millisecond. */
  readonly rate: number;
  /** Constant offset of the replica's wall clock. */
  readonly wallOffsetMs: number;
}

/** The parameters that a seed fixes before the run starts. All later choices come from random streams derived from the same seed. */
export interface SimulationPlan {
  readonly seed: number;
  readonly replicas: number;
  readonly clients: number;
  /** Number of unary callers. */
  readonly callers: number;
  readonly callMs: number;
  readonly watchers: number;
  /** Whether the limits on queues, backlogs and the watch history are small enough to be reached. */
  readonly smallBounds: boolean;
  /** Faults are injected until this time. After that, all faults are healed and the cluster must converge. */
  readonly faultsEndMs: number;
  /** Mean time between faults. */
  readonly faultEveryMs: number;
  /** Relative frequency of each kind of fault. 0 disables it. */
  readonly weights: Readonly<Record<Fault, number>>;
  /** Number of spare replicas that are not initial members and can be added later. */
  readonly latecomers: number;
  /**
   * Interval between restarts that switch a replica between the old and the new version, until the feature level is raised. Null if all
   * replicas start at the new version.
   */
  readonly upgradeEveryMs: number | null;
  /** Interval between membership requests from a second operator, or null to disable them. */
  readonly adminActionEveryMs: number | null;
  /** Probability that a replica crashes and restarts right after voting, which tests that its vote is durable. */
  readonly crashAfterVoteChance: number;
  readonly downMsMax: number;
  readonly network: NetworkPlan;
  readonly disk: DiskPlan;
  /** The replica whose wall clock jumps during the run, or null if no clock jumps. The clocks of all other replicas are correct. */
  readonly wrongClock: number | null;
  readonly clocks: readonly ReplicaClockPlan[];
  readonly snapshotEveryEntries: number;
  readonly logKeepEntries: number;
  readonly appendMessageBytesMax: number;
  readonly appendWindowBytes: number;
  readonly logCacheBytes: number;
  readonly blockBytesMax: number;
  readonly thinkMs: number;
  readonly pipelineMax: number;
  readonly heartbeatIntervalMs: number;
  readonly sessionTimeoutMs: number;
  /** Probability that a client allows reads from a replica that has no leader. */
  readonly readOnlyChance: number;
  /** Whether one replica's in-memory state is corrupted after the faults end, to test divergence detection. */
  readonly corruptsMemory: boolean;
  /** Whether the replicas record their history. */
  readonly recordsHistory: boolean;
  /** Mean time between purges, or null if there are none. */
  readonly purgeEveryMs: number | null;
  readonly planted: PlantedFault | null;
}

/** A run continues past `faultsEndMs` until at least this many entries are committed. */
export const ENTRIES_MIN = 500;
export const SIMULATED_MS_MIN = 30_000;

/** Probability that a seed includes membership changes. It is kept low, because data loss faults are disabled while a member is removed. */
const MEMBERSHIP_CHANGES_CHANCE = 0.2;
const MEMORY_CORRUPTED_CHANCE = 0.1;
const UPGRADES_CHANCE = 0.25;
const HISTORY_CHANCE = 0.75;
const PURGES_CHANCE = 0.25;

/** Range of the total request rate of all clients. Slightly more than half of the requests are writes. */
const REQUESTS_PER_SECOND = [26, 46] as const;

const WEIGHTS: Readonly<Record<Fault, number>> = {
  crash: 3,
  crashInTurn: 5,
  crashLeader: 2,
  crashAll: 0.7,
  restartGracefully: 1,
  pauseShort: 2,
  pauseLong: 1,
  isolate: 2,
  blockOneWay: 2,
  bridge: 0.7,
  resetConnection: 3,
  blackHole: 1,
  diskHang: 1,
  diskSlow: 0.7,
  diskError: 0.7,
  diskFull: 0.5,
  corruptLog: 0.5,
  corruptSnapshot: 0.5,
  corruptWitness: 0.4,
  corruptJournal: 0.8,
  loseJournal: 0.4,
  tornBlock: 0.5,
  misdirectedRead: 0.4,
  wipe: 0.7,
  clientCut: 3,
  clientSilent: 0.5,
  clientBlackHole: 1.5,
  clientLeaves: 0.3,
  clientCloses: 0.8,
  memberDemoted: 2,
  memberRemoved: 3,
  memberAdded: 6,
  memberMoved: 4,
  strayStarted: 4,
  folderCopied: 5,
  membersSwapped: 6,
};
const OF_THE_MEMBERS: readonly Fault[] = ['memberDemoted', 'memberRemoved', 'memberAdded', 'memberMoved', 'membersSwapped', 'strayStarted'];
/** The weights of the faults in these two sets are drawn from their own random streams rather than from the plan's main stream. */
const MEMBERSHIP_FAULTS: ReadonlySet<Fault> = new Set<Fault>(['memberAdded', 'memberMoved', 'strayStarted']);
const JOURNAL_FAULTS: ReadonlySet<Fault> = new Set<Fault>(['corruptJournal', 'loseJournal']);

const WRONG_CLOCK_CHANCE = 0.4;
/** Probability that a seed runs without a journal (write-ahead log), as Grove does on platforms other than Linux. */
const NO_JOURNAL_CHANCE = 0.1;
/** Range of the journal size, in pages. The journal is kept small, so that it wraps around often. */
const JOURNAL_PAGES = [8, 64] as const;

export function planOf(seed: number, planted: PlantedFault | null = null): SimulationPlan {
  const random = new SeededRandom(seed, 1);
  const weights: Record<Fault, number> = { ...WEIGHTS };
  // The loop below uses these random streams to disable some faults for each seed, because one fault can mask a bug that another would
  // expose.
  const membershipRandom = new SeededRandom(seed, 3);
  const journalRandom = new SeededRandom(seed, 5);
  const ofVersions = new SeededRandom(seed, 6);
  const hasJournal = !journalRandom.chance(NO_JOURNAL_CHANCE) || planted?.startsWith('journal') === true;
  const journalPages = Math.floor(journalRandom.between(...JOURNAL_PAGES));
  const ofCopies = new SeededRandom(seed, 6);
  for (const fault of FAULTS) {
    if (fault === 'membersSwapped') continue;
    if (fault === 'folderCopied') {
      if (ofCopies.chance(0.3)) weights[fault] = 0;
      continue;
    }
    const from = MEMBERSHIP_FAULTS.has(fault) ? membershipRandom : JOURNAL_FAULTS.has(fault) ? journalRandom : random;
    if (from.chance(0.3)) weights[fault] = 0;
    else weights[fault] *= from.between(0.5, 2);
  }
  weights.crashInTurn = Math.max(weights.crashInTurn, 1);
  // Force membership changes for this deliberate bug. It is detectable only when several voters change at once, which happens in few
  // ordinary seeds.
  const needsJointChanges = planted === 'joint-majority-forgotten';
  const changesMembers = random.chance(MEMBERSHIP_CHANGES_CHANCE) || needsJointChanges;
  if (needsJointChanges) weights.membersSwapped *= 10;
  if (!changesMembers) for (const fault of OF_THE_MEMBERS) weights[fault] = 0;
  const replicas = random.chance(1 / 8) ? 5 : 3;
  const quick = random.chance(0.5);
  const smallMessages = random.chance(0.3);
  const clients = 3 + random.below(4);
  const pipelineMax = 1 + random.below(8);
  const callers = 1 + random.below(2);
  const ofClocks = new SeededRandom(seed, 8);
  const wrongClock = ofClocks.chance(WRONG_CLOCK_CHANCE) && !changesMembers ? 1 + ofClocks.below(replicas) : null;
  // Only the planted faults that concern the history or purges run with them, so that the others are found at known seeds.
  const ofHistory = new SeededRandom(seed, 10);
  const recordsHistory = planted === null ? ofHistory.chance(HISTORY_CHANCE) : planted === 'history-not-synced';
  const hasPurges = planted === null ? ofHistory.chance(PURGES_CHANCE) : planted === 'purge-keeps-snapshots';
  return {
    seed,
    replicas,
    clients,
    callers,
    callMs: callers * random.between(200, 400),
    watchers: 1 + random.below(2),
    smallBounds: random.chance(0.2),
    faultsEndMs: 27_000,
    faultEveryMs: random.between(500, 2_500),
    weights,
    latecomers: needsJointChanges ? 2 : changesMembers ? 1 + membershipRandom.below(2) : 0,
    upgradeEveryMs: ofVersions.chance(UPGRADES_CHANCE) && !changesMembers ? ofVersions.between(300, 2_500) : null,
    adminActionEveryMs: changesMembers ? membershipRandom.between(300, 2_000) : null,
    crashAfterVoteChance: random.chance(0.5) ? 0.3 : 0,
    downMsMax: random.chance(0.4) ? 8_000 : 2_000,
    network: {
      delayMsMin: 0.1,
      delayMsMax: quick ? 0.5 : random.between(1, 15),
      lateChance: random.chance(0.5) ? 0 : random.between(0, 0.02),
      lateMs: random.between(5, 150),
      keepaliveMs: random.between(1_000, 4_000),
      redialBackoffMs: random.between(20, 200),
    },
    disk: {
      writeMs: 0.05,
      syncMs: quick ? 0.3 : random.between(0.3, 6),
      readMs: 0.1,
      slowChance: random.chance(0.5) ? 0 : random.between(0, 0.02),
      slowMs: random.between(5, 100),
      syncsAreSkipped: planted === 'fsync-skipped',
      journalIsSkipped: planted === 'fsync-skipped' || planted === 'journal-write-lost',
      journalPages: hasJournal ? journalPages : null,
    },
    wrongClock,
    clocks: Array.from({ length: replicas }, () => ({
      rate: random.between(0.995, 1.005),
      wallOffsetMs: random.chance(0.2) && wrongClock === null ? random.between(-3_600_000, 3_600_000) : random.between(-50, 50),
    })),
    snapshotEveryEntries: random.chance(0.8) ? 30 + random.below(150) : 1_000_000,
    logKeepEntries: random.below(60),
    appendMessageBytesMax: smallMessages ? 400 : 64 * 1024,
    appendWindowBytes: smallMessages ? 2_000 : 256 * 1024,
    logCacheBytes: random.chance(0.5) ? 1_000 : 1024 * 1024,
    blockBytesMax: random.chance(0.3) ? 500 : 64 * 1024,
    thinkMs: (clients * (1 + pipelineMax) * 500) / random.between(...REQUESTS_PER_SECOND),
    pipelineMax,
    heartbeatIntervalMs: random.pick([50, 50, 80, 100]),
    sessionTimeoutMs: random.chance(0.7) ? 6_000 : 4_000,
    readOnlyChance: random.chance(0.6) ? 0.6 : 0,
    corruptsMemory: random.chance(MEMORY_CORRUPTED_CHANCE),
    recordsHistory,
    purgeEveryMs: hasPurges ? ofHistory.between(1_000, 8_000) : null,
    planted,
  };
}
