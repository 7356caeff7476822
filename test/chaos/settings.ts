import type { TuningOverrides } from '@grove/replica/internal/configuration/tuning';
import { SeededRandom } from '@grove/test-kit';
import { REQUEST_ID_KEPT_MS } from '@grove/tree';

/** The settings of one round. */
export interface Settings {
  readonly heartbeatMs: number;
  readonly electionMsMin: number;
  readonly electionMsMax: number;
  readonly persistStallMs: number;
  /** The session timeout of the workload clients. */
  readonly sessionTimeoutMs: number;
  readonly requestIdKeptMs: number;
  /** How long the load runs before the first fault, so that request IDs, history, snapshots and sessions already expire. */
  readonly agingMs: number;
  readonly hasLargeWrites: boolean;
  /** Further replica flags. */
  readonly flags: Readonly<Record<string, string | number>>;
  readonly tuning: TuningOverrides;
}

export const DEFAULT_SETTINGS: Settings = {
  heartbeatMs: 50,
  electionMsMin: 300,
  electionMsMax: 450,
  persistStallMs: 400,
  sessionTimeoutMs: 6_000,
  requestIdKeptMs: REQUEST_ID_KEPT_MS,
  agingMs: 0,
  hasLargeWrites: false,
  flags: {},
  tuning: {},
};

/** Besides the defaults: the longest heartbeat interval allowed, no randomness, and election timeouts longer than a session timeout. */
const ELECTIONS = [
  {},
  {},
  { heartbeatMs: 50, electionMsMin: 150, electionMsMax: 250 },
  { heartbeatMs: 200, electionMsMin: 600, electionMsMax: 600 },
  { heartbeatMs: 100, electionMsMin: 1_500, electionMsMax: 2_500 },
] as const;
const SHORT_RETENTION_MS = 6_000;
/** Twice the longest fault, so that no fault justifies the refusal of a write. */
export const AGED_RETENTION_MS = 30_000;
/** Keeps a peer connection open across a partition, so that its old messages arrive afterwards. */
export const LONG_KEEPALIVE_TIMEOUT_MS = 60_000;
const SETTINGS_STREAM = 1;

/** Draws a round's settings. The limits are small, so that a round includes snapshots, snapshot transfers and log truncation. */
export function drawSettings(seed: number, replicas: number): Settings {
  const random = new SeededRandom(seed, SETTINGS_STREAM);
  const retention = random.next();
  const isAged = retention >= 0.75;
  const requestIdKeptMs = retention < 0.4 ? SHORT_RETENTION_MS : isAged ? AGED_RETENTION_MS : REQUEST_ID_KEPT_MS;
  return {
    ...DEFAULT_SETTINGS,
    ...random.pick(ELECTIONS),
    persistStallMs: random.pick([200, 400, 400, 2_000]),
    sessionTimeoutMs: random.pick([1_000, 2_000, 4_000, 6_000]),
    requestIdKeptMs,
    agingMs: isAged ? AGED_RETENTION_MS + 2_000 : 0,
    hasLargeWrites: random.chance(0.3),
    flags: {
      'snapshot-every-entries': random.pick([300, 1_500]),
      'snapshot-every-bytes': 512 * 1024,
      'snapshots-kept': random.pick([1, 3]),
      'log-keep-entries': random.pick([0, 300, 20_000]),
      'client-workers': requestIdKeptMs === REQUEST_ID_KEPT_MS && random.chance(0.4) ? 1 : 0,
      ...(isAged && { 'history-retention-ms': 20_000 }),
      ...(random.chance(0.4) && { 'preferred-leaders': 1 + random.below(replicas) }),
    },
    tuning: {
      engine: {
        appendWindowBytes: random.pick([65_536, 16 * 1024 * 1024]),
        appendMessageBytesMax: 65_536,
        blockBytesMax: random.pick([4_096, 1024 * 1024]),
        quickElectionDelayMsMax: random.pick([0, 20]),
      },
      peer: { keepaliveMs: 500, keepaliveTimeoutMs: random.pick([1_000, 5_000, LONG_KEEPALIVE_TIMEOUT_MS]) },
    },
  };
}

export function describeSettings({ flags, tuning, ...others }: Settings): string {
  return Object.entries({ ...others, ...flags, tuning: JSON.stringify(tuning) })
    .map(([name, value]) => `${name}=${String(value)}`)
    .join(' ');
}
