import { defaultEngineOptions } from '@grove/engine';
import { SeededRandom } from '@grove/test-kit';
import { FEATURE_LEVEL_MIN, FEATURE_LEVEL_NEWEST } from '@grove/tree';
import type { DiskPlan } from './environment/simulated-disk';
import type { NetworkPlan } from './environment/simulated-network';
import { PRODUCTION_LIMITS, type FixedLimits } from './fixed-limits';
import { defaultTimeouts, type Timeouts } from './settings';

/** The planted faults that only the timeliness scenario detects. */
export const PLANTED_IN_TIMELINESS = [
  'apply-waits-for-disk',
  'lease-ignores-applied',
  'lease-dated-on-arrival',
  'zookeeper-client-evicted',
  'pong-behind-events',
  'cut-off-replica-kept',
] as const;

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
  'uncommitted-block-applied',
  'unsynced-block-announced',
  'read-index-below-announced',
  'early-commit-without-quorum',
  'early-commit-during-change',
  'early-commit-while-damaged',
  'early-commit-across-terms',
  'late-write-applied',
  'paused-write-refused',
  'confirmed-without-quorum',
  'silent-session-confirmed',
  'timeout-restarted',
  'backoff-forgotten',
  'state-not-verified',
  'snapshot-not-verified',
  'rejected-snapshot-resent',
  'snapshot-not-confirmed',
  'snapshot-not-audited',
  'copy-counts-as-source',
  'outvoted-data-deleted',
  ...PLANTED_IN_TIMELINESS,
] as const;
export type PlantedFault = (typeof PLANTED_FAULTS)[number];

/** The kinds of fault injected during a run. */
export const FAULTS = [
  'crash',
  'crashInTick',
  'crashLeader',
  'crashAll',
  'restartGracefully',
  'pauseShort',
  'pauseLong',
  'pauseRepeatedly',
  'transferLeadership',
  'isolate',
  'blockOneWay',
  'bridge',
  'resetConnection',
  'blackHole',
  'holdMessages',
  'diskHang',
  'diskSlow',
  'diskError',
  'diskFull',
  'corruptLog',
  'corruptSnapshot',
  'corruptTailMarker',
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

export interface IdlePeriod {
  readonly fromMs: number;
  readonly untilMs: number;
}

export function isInIdlePeriod(idlePeriod: IdlePeriod | null, nowMs: number): boolean {
  return idlePeriod !== null && nowMs >= idlePeriod.fromMs && nowMs < idlePeriod.untilMs;
}

export interface FaultMix {
  /** Mean time between faults. */
  readonly faultEveryMs: number;
  /** Relative frequency of each kind of fault. 0 disables it. */
  readonly weights: Readonly<Record<Fault, number>>;
}

export interface LeaderChurnPlan {
  readonly cause: 'transfer' | 'stall' | 'crash';
  readonly everyMs: number;
}

/** The period in which a majority of the replicas is healthy, and must make progress although faults continue. */
export interface LivenessPlan {
  /** The faults of the other replicas, or null if all replicas are healthy. */
  readonly minorityFaults: FaultMix | null;
  readonly churn: LeaderChurnPlan | null;
  /** The timeout of the session that must expire. */
  readonly sessionTimeoutMs: number;
}

export interface UpgradePlan {
  /** The feature levels that the old and the new version support. */
  readonly from: number;
  readonly to: number;
  /** Mean interval between restarts that switch a replica between the two versions. */
  readonly everyMs: number;
}

/** The parameters that a seed fixes before the run starts. All later choices come from random streams derived from the same seed. */
export interface SimulationPlan extends FaultMix {
  readonly seed: number;
  readonly replicas: number;
  readonly clients: number;
  /** Number of unary callers. */
  readonly callers: number;
  readonly callMs: number;
  readonly watchers: number;
  /** Whether the limits on queues, backlogs and the watch history are small enough to be reached. */
  readonly smallBounds: boolean;
  /** Faults hit all replicas until this time. After that, they are healed and the cluster must recover. */
  readonly faultsEndMs: number;
  /** How long the cluster runs before the first fault, so that request IDs, history, snapshots and sessions already expire. */
  readonly agingMs: number;
  /** Probability that a fault is immediately followed by another. */
  readonly overlapChance: number;
  /** Probability that a fault lasts for up to 20 s instead of a few seconds. */
  readonly longFaultChance: number;
  readonly liveness: LivenessPlan | null;
  /** Number of spare replicas that are not initial members and can be added later. */
  readonly latecomers: number;
  /** Null if all replicas run the same version throughout. */
  readonly upgrade: UpgradePlan | null;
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
  readonly timeouts: Timeouts;
  /** The session timeout of each session client, followed by that of each unary caller. */
  readonly sessionTimeoutsMs: readonly number[];
  readonly preferredLeaders: readonly number[];
  readonly limits: FixedLimits;
  readonly historyMaxBytes: number;
  /** Number of writes of up to a megabyte. */
  readonly largeWrites: number;
  /** A period in which the clients send no requests, or null if there is none. */
  readonly idlePeriod: IdlePeriod | null;
  /** Probability that a client allows reads from a replica that has no leader. */
  readonly readOnlyChance: number;
  /** Whether the replicas' in-memory state is corrupted while the other faults are injected. */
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
const MEMORY_CORRUPTED_CHANCE = 0.3;
const UPGRADES_CHANCE = 0.25;
/** The lowest feature level at which the engine can emulate an older release, because the workload needs its features. */
const OLD_LEVEL_MIN = 5;
const LIVENESS_CHANCE = 0.5;
const HISTORY_CHANCE = 0.75;
const PURGES_CHANCE = 0.25;

/** Range of the total request rate of all clients. Slightly more than half of the requests are writes. */
const REQUESTS_PER_SECOND = [26, 46] as const;

const WEIGHTS: Readonly<Record<Fault, number>> = {
  crash: 3,
  crashInTick: 5,
  crashLeader: 2,
  crashAll: 0.7,
  restartGracefully: 1,
  pauseShort: 2,
  pauseLong: 1,
  pauseRepeatedly: 2.5,
  transferLeadership: 1.5,
  isolate: 4,
  blockOneWay: 2,
  bridge: 0.7,
  resetConnection: 3,
  blackHole: 1,
  holdMessages: 2,
  diskHang: 1,
  diskSlow: 0.7,
  diskError: 0.7,
  diskFull: 0.5,
  corruptLog: 0.5,
  corruptSnapshot: 0.5,
  corruptTailMarker: 0.4,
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
/** The faults that affect only one replica and its links. */
const OF_ONE_REPLICA: readonly Fault[] = [
  'crash',
  'crashInTick',
  'restartGracefully',
  'pauseShort',
  'pauseLong',
  'pauseRepeatedly',
  'isolate',
  'blockOneWay',
  'resetConnection',
  'blackHole',
  'holdMessages',
  'diskHang',
  'diskSlow',
  'diskError',
  'diskFull',
  'corruptLog',
  'wipe',
];

/** These planted faults show only in a scenario that few seeds draw. Their runs always include it, which keeps the tests short. */
const PLANTED_IN_MEMBERSHIP: readonly PlantedFault[] = [
  'removed-origin-forgotten',
  'membership-told-early',
  'membership-changed-early',
  'joint-majority-forgotten',
  'stray-taken-in',
  'early-commit-during-change',
];
/** For the same reason, runs with these planted faults inject the listed faults more often. */
const EXPOSING_FAULTS: Readonly<Partial<Record<PlantedFault, readonly Fault[]>>> = {
  'vote-forgotten': ['crashLeader', 'crashAll'],
  'removed-origin-forgotten': ['memberRemoved'],
  'joint-majority-forgotten': ['membersSwapped'],
  'stray-taken-in': ['strayStarted'],
  'early-commit-during-change': ['memberDemoted'],
  'early-commit-while-damaged': ['corruptLog', 'corruptTailMarker'],
  'journal-not-replayed': ['crashAll'],
};

const WRONG_CLOCK_CHANCE = 0.4;
/** Probability that a seed runs without a journal (write-ahead log), as Grove does on platforms other than Linux. */
const NO_JOURNAL_CHANCE = 0.1;
/** Range of the journal size, in pages. The journal is kept small, so that it wraps around often. */
const JOURNAL_PAGES = [8, 64] as const;

export function planOf(seed: number, planted: PlantedFault | null = null): SimulationPlan {
  const random = new SeededRandom(seed, 1);
  const weights: Record<Fault, number> = { ...WEIGHTS };
  const hasJournal = !random.chance(NO_JOURNAL_CHANCE) || planted?.startsWith('journal') === true;
  const journalPages = Math.floor(random.between(...JOURNAL_PAGES));
  // Each seed disables some faults, because one fault can mask a bug that another would expose.
  for (const fault of FAULTS) weights[fault] *= random.chance(0.3) ? 0 : random.between(0.5, 2);
  weights.crashInTick = Math.max(weights.crashInTick, 1);
  const needsJointChanges = planted === 'joint-majority-forgotten';
  const changesMembers = random.chance(MEMBERSHIP_CHANGES_CHANCE) || (planted !== null && PLANTED_IN_MEMBERSHIP.includes(planted));
  for (const fault of (planted === null ? undefined : EXPOSING_FAULTS[planted]) ?? []) weights[fault] = 8 * WEIGHTS[fault];
  if (!changesMembers) for (const fault of OF_THE_MEMBERS) weights[fault] = 0;
  const replicas = random.chance(1 / 8) ? 5 : 3;
  const quick = random.chance(0.5);
  const smallMessages = random.chance(0.3);
  const clients = 3 + random.below(4);
  const pipelineMax = 1 + random.below(8);
  const callers = 1 + random.below(2);
  const wrongClock = random.chance(WRONG_CLOCK_CHANCE) && !changesMembers ? 1 + random.below(replicas) : null;
  const recordsHistory = random.chance(HISTORY_CHANCE) || planted === 'history-not-synced';
  const hasPurges = random.chance(PURGES_CHANCE) || planted === 'purge-keeps-snapshots';
  const liveness = random.chance(LIVENESS_CHANCE) ? drawLiveness(random.fork()) : null;
  const hasOldData = random.chance(0.3);
  const sessionTimeoutMs = random.chance(0.5) ? 6_000 : 4_000;
  return {
    seed,
    replicas,
    clients,
    callers,
    callMs: callers * random.between(200, 400),
    watchers: 1 + random.below(2),
    smallBounds: random.chance(0.2),
    faultsEndMs: liveness === null ? 27_000 : 17_000,
    agingMs: 0,
    overlapChance: random.pick([0, 0.3, 0.5]),
    longFaultChance: random.pick([0, 0.05, 0.2]),
    liveness,
    faultEveryMs: random.between(500, 2_500),
    weights,
    latecomers: needsJointChanges ? 2 : changesMembers ? 1 + random.below(2) : 0,
    upgrade: random.chance(UPGRADES_CHANCE) && !changesMembers ? drawUpgrade(random, hasOldData) : null,
    adminActionEveryMs: changesMembers ? random.between(300, 2_000) : null,
    crashAfterVoteChance: random.chance(0.5) || planted === 'vote-forgotten' ? 0.3 : 0,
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
    timeouts: defaultTimeouts(random.pick([50, 50, 80, 100])),
    sessionTimeoutsMs: Array.from({ length: clients + callers }, () => sessionTimeoutMs),
    preferredLeaders: seed % 4 === 1 ? [2, 3] : [],
    limits: PRODUCTION_LIMITS,
    historyMaxBytes: defaultEngineOptions.historyMaxBytes,
    largeWrites: 0,
    idlePeriod: null,
    readOnlyChance: random.chance(0.6) ? 0.6 : 0,
    corruptsMemory: random.chance(MEMORY_CORRUPTED_CHANCE) || planted === 'copy-counts-as-source',
    recordsHistory,
    purgeEveryMs: hasPurges ? random.between(1_000, 8_000) : null,
    planted,
  };
}

/** Draws an upgrade of old data to this version, or a rolling upgrade from the previous level. */
function drawUpgrade(random: SeededRandom, hasOldData: boolean): UpgradePlan {
  const oldLevel = OLD_LEVEL_MIN + random.below(FEATURE_LEVEL_MIN - OLD_LEVEL_MIN);
  const everyMs = random.between(300, random.chance(0.8) ? 2_000 : 6_000);
  return hasOldData
    ? { from: oldLevel, to: FEATURE_LEVEL_NEWEST, everyMs }
    : { from: FEATURE_LEVEL_MIN, to: FEATURE_LEVEL_NEWEST, everyMs };
}

function drawLiveness(random: SeededRandom): LivenessPlan {
  // A few kinds of fault, repeated often, make a replica flap in the same way again and again.
  const kinds = Array.from({ length: 1 + random.below(4) }, () => random.pick(OF_ONE_REPLICA));
  const weights = { ...WEIGHTS };
  for (const fault of FAULTS) weights[fault] = kinds.includes(fault) ? 1 : 0;
  const cause = random.pick([null, null, null, null, 'transfer', 'transfer', 'stall', 'crash'] as const);
  return {
    // Stalls and crashes of each leader in turn leave no room for other faults, because a majority must be up at any time.
    minorityFaults: cause === 'stall' || cause === 'crash' ? null : { weights, faultEveryMs: random.between(200, 2_500) },
    churn: cause === null ? null : { cause, everyMs: random.between(600, 2_000) },
    sessionTimeoutMs: random.pick([1_000, 4_000, 4_000, 6_000]),
  };
}
