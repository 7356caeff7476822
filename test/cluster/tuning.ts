import type { TuningOverrides } from '@grove/replica/internal/configuration/tuning';

/** Returns the environment variable that overrides a replica's internal tuning values. */
export function tuningEnvironment(overrides: TuningOverrides): Record<string, string> {
  return { GROVE_TEST_TUNING: JSON.stringify(overrides) };
}
