/** Internal tuning values, which are not settings. Those of the engine are in `defaultEngineOptions`. */
import type { EngineOptions } from '@grove/engine';
import type { Environment } from './command-line';

const CONSTANTS = {
  engine: {} as Partial<EngineOptions>,
  peer: {
    /** Maximum delay between attempts to reconnect. The first attempt is immediate. */
    redialMsMax: 1_000,
    keepaliveMs: 2_000,
    keepaliveTimeoutMs: 5_000,
    /** A connection is closed if its unsent data exceeds both this and 4 times its largest message. */
    backlogBytesMax: 64 * 1024 * 1024,
  },
  /** `connectionStreamsMax` limits the concurrent calls of a connection. Clients queue further calls. */
  client: { connectionStreamsMax: 10_000, keepaliveMs: 20_000, keepaliveTimeoutMs: 10_000 },
  /** `intervalMs` is the time between checks of the replica count. */
  statefulSet: { intervalMs: 3_000 },
};

export type Tuning<Section extends keyof typeof CONSTANTS> = Readonly<(typeof CONSTANTS)[Section]>;
export type TuningOverrides = { readonly [Section in keyof typeof CONSTANTS]?: Partial<Tuning<Section>> };

/** Returns the values of a section. Tests on real replicas override them with `GROVE_TEST_TUNING`, which holds `TuningOverrides` as JSON. */
export function tuningOf<Section extends keyof typeof CONSTANTS>(environment: Environment, section: Section): Tuning<Section> {
  const overrides = JSON.parse(environment['GROVE_TEST_TUNING'] || '{}') as TuningOverrides;
  return { ...CONSTANTS[section], ...overrides[section] };
}
