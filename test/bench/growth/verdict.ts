export const GROWTH_MAX = 2.5;
/** A subtracted cost varies by this share from run to run, so a smaller remainder means nothing. */
const SUBTRACTED_NOISE = 0.2;

/** One metric of one run. */
export interface Sample {
  readonly total: number;
  readonly units: number;
  /** The smallest total that differs from noise. */
  readonly resolution: number;
}

/** The runs of one metric. The `fixed` runs have a negligible size, and there are none if the fixed cost is the subject. */
export type Runs = Record<'fixed' | 'usual' | 'large', Sample[]>;

/**
 * Returns the cost per unit at both sizes, without the fixed cost, and the factor between them. Each size counts with its cheapest run,
 * because a disturbance only adds cost. If `isPerItem`, the units of the fixed run are subtracted too.
 */
export function growthOf(runs: Runs, isPerItem: boolean): { usual: number; large: number; growth: number } {
  const cheapest = (samples: Sample[]): Sample =>
    samples.toSorted((one, other) => one.total / one.units - other.total / other.units)[0] ?? { total: 0, units: 0, resolution: 0 };
  const fixed = cheapest(runs.fixed);
  const perUnit = ({ total, units, resolution }: Sample): { cost: number; noise: number } => {
    const added = isPerItem ? units - fixed.units : units;
    return { cost: Math.max(0, total - fixed.total) / added, noise: (resolution + SUBTRACTED_NOISE * fixed.total) / added };
  };
  const [usual, large] = [perUnit(cheapest(runs.usual)), perUnit(cheapest(runs.large))];
  return { usual: usual.cost, large: large.cost, growth: large.cost / Math.max(usual.cost, usual.noise) };
}
