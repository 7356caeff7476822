import { defaultSessionOptions } from '@grove/typescript/session';
import { SeededRandom } from '@grove/test-kit';
import type { DiskPlan } from '../environment/simulated-disk';
import type { NetworkPlan } from '../environment/simulated-network';

/** Impairments of a minority of the replicas. The others remain a healthy majority, so P13 and P14 apply. */
const OF_A_MINORITY = [
  'hungDisk',
  'slowDisk',
  'slowPeerLink',
  'growingDelay',
  'lostConnection',
  'partition',
  'freeze',
  'starvation',
  'crash',
  'machineLoss',
  'slowLookups',
] as const;
/** Impairments of some clients' own links. P14 applies, and P13 applies to the other clients. */
const OF_CLIENTS = ['slowDownlink', 'slowUplink'] as const;
/** Impairments of all replicas alike. No replica is better than another, so clients must stay where they are. */
const OF_ALL = ['allDisksSlow', 'allDisksStall', 'allFreeze', 'allRestart', 'allLinksSlow', 'allLinksDown', 'largeWrite'] as const;

export const IMPAIRMENTS = [...OF_A_MINORITY, ...OF_CLIENTS, ...OF_ALL] as const;
export type Impairment = (typeof IMPAIRMENTS)[number];

/** The kinds with the most variants are listed again, so that they are drawn more often. */
const DRAWN: readonly Impairment[] = [
  ...IMPAIRMENTS,
  'hungDisk',
  'slowDisk',
  'slowPeerLink',
  'slowPeerLink',
  'lostConnection',
  'slowDownlink',
];

/** Impairments of a minority that leave its processes running, so that they can be combined with each other. */
const OF_RUNNING_REPLICAS: readonly Impairment[] = [
  'hungDisk',
  'slowDisk',
  'slowPeerLink',
  'growingDelay',
  'lostConnection',
  'partition',
  'starvation',
];

/** Impairments during which a replica keeps answering pings promptly until it sends its clients away. */
const BEFORE_A_FREEZE: readonly Impairment[] = ['hungDisk', 'slowDisk', 'lostConnection', 'partition'];

export const BYTES_PER_MS_AT_1_MBIT = 125;

/** The parameters that a seed fixes for its timeliness scenario. Replicas and clients have the default settings. */
export interface TimelinessPlan {
  readonly impairment: Impairment;
  /** Further impairments that begin at the same time: of the same minority, or of clients' links. */
  readonly overlapping: readonly Impairment[];
  /** If not null, the impaired replicas also freeze after this time, which may be just before they would send their clients away. */
  readonly freezeAfterMs: number | null;
  /** Whether an operator transfers the leadership during a fault of a disk. */
  readonly transfersLeadership: boolean;
  readonly scope: 'minority' | 'clients' | 'all';
  readonly replicas: number;
  readonly impairedReplicas: number;
  readonly impairsLeader: boolean;
  readonly durationMs: number;
  /** The bandwidth of the slow links. */
  readonly bytesPerMs: number;
  /** Interval between changes of the znode that the clients read and watch. */
  readonly tickEveryMs: number;
  /** Mean interval between the requests of a reader or writer. */
  readonly thinkMs: number;
  /** Whether the workload has writes besides those of the impairment. */
  readonly hasOtherWrites: boolean;
  readonly sessionTimeoutMs: number;
  /** Number of additional watchers at the impaired replica. */
  readonly crowd: number;
  readonly network: NetworkPlan;
  readonly disk: DiskPlan;
}

export function timelinessPlanOf(seed: number): TimelinessPlan {
  const plan = drawPlan(seed);
  const random = new SeededRandom(seed, 35);
  if (plan.impairment !== 'hungDisk' || random.chance(0.5)) return plan;
  // Clients must not notice a single short hang, which the draw alone rarely produces.
  const durationMs = random.between(2_000, 8_000);
  return { ...plan, durationMs, overlapping: [], freezeAfterMs: null, transfersLeadership: false, impairedReplicas: 1 };
}

function drawPlan(seed: number): TimelinessPlan {
  const random = new SeededRandom(seed, 30);
  const impairment = random.pick(DRAWN);
  const isIn = (kinds: readonly Impairment[]): boolean => kinds.includes(impairment);
  const scope = isIn(OF_A_MINORITY) ? 'minority' : isIn(OF_CLIENTS) ? 'clients' : 'all';
  const overlapRandom = new SeededRandom(seed, 32);
  const overlapping = scope === 'minority' && overlapRandom.chance(0.4) ? drawOverlapping(impairment, overlapRandom) : [];
  const freezeRandom = new SeededRandom(seed, 33);
  const mayFreeze = overlapping.length === 0 && isIn(BEFORE_A_FREEZE);
  const replicas = random.chance(overlapping.length > 0 ? 0.6 : 1 / 6) ? 5 : 3;
  const hasCrowd = random.chance(0.15) && scope === 'minority';
  // A crowd forms a backlog only if its attach requests arrive together.
  const isQuick = random.chance(0.5) || hasCrowd;
  return {
    impairment,
    overlapping,
    freezeAfterMs: mayFreeze && freezeRandom.chance(0.4) ? freezeRandom.between(300, 1_500) : null,
    transfersLeadership: freezeRandom.chance(0.4),
    scope,
    replicas,
    impairedReplicas: replicas === 5 && random.chance(overlapping.length > 0 ? 0.8 : 0.5) ? 2 : 1,
    impairsLeader: random.chance(0.4),
    durationMs: random.chance(0.7) ? random.between(11_000, 16_000) : random.between(2_000, 8_000),
    bytesPerMs: BYTES_PER_MS_AT_1_MBIT * random.pick([impairment === 'slowPeerLink' ? 0.1 : 1, 0.5, 1, 2]),
    tickEveryMs: hasCrowd ? 700 : random.pick([200, 200, 700, 4_000]),
    thinkMs: random.pick([200, 500, 2_000]),
    hasOtherWrites: impairment !== 'largeWrite' || seed % 2 === 0,
    sessionTimeoutMs: random.chance(0.8) ? defaultSessionOptions.sessionTimeoutMs : random.pick([15_000, 30_000]),
    crowd: hasCrowd ? 60 + random.below(40) : 0,
    network: {
      delayMsMin: 0.1,
      delayMsMax: isQuick ? 0.25 : random.between(1, 10),
      lateChance: 0,
      lateMs: 0,
      keepaliveMs: 7_000,
      redialBackoffMs: random.between(20, 200),
    },
    disk: {
      writeMs: 0.05,
      syncMs: isQuick ? 0.3 : random.between(0.3, 6),
      readMs: 0.1,
      slowChance: 0,
      slowMs: 0,
      syncsAreSkipped: false,
      journalIsSkipped: false,
      journalPages: random.chance(0.9) ? 64 : null,
    },
  };
}

function drawOverlapping(first: Impairment, random: SeededRandom): Impairment[] {
  const others = OF_RUNNING_REPLICAS.filter((kind) => kind !== first);
  const ofReplicas = OF_RUNNING_REPLICAS.includes(first) && random.chance(0.8) ? [random.pick(others)] : [];
  return ofReplicas.length === 0 || random.chance(0.4) ? [...ofReplicas, random.pick(OF_CLIENTS)] : ofReplicas;
}
