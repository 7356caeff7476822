import { Chaos, type ChaosResult, type ChaosSettings } from './testing/chaos';

const seeds = Number(process.env['GROVE_RAFT_SEEDS'] ?? 120);
const firstSeed = Number(process.env['GROVE_RAFT_SEED_FROM'] ?? 1);

function settings(seed: number): ChaosSettings {
  return { seed, voters: seed % 3 === 0 ? 5 : 3, durationMs: 2500 };
}

/** Returns the first violation caused by an injected bug, or null. */
function findViolation(injected: Partial<ChaosSettings>): string | null {
  for (let seed = 1; seed <= 300; seed++) {
    try {
      new Chaos({ ...settings(seed), ...injected }).run();
    } catch (error) {
      return error instanceof Error ? error.message : String(error);
    }
  }
  return null;
}

describe('a cluster under seeded random faults', () => {
  it('violates no Raft guarantee and recovers after the faults end', () => {
    const total: Record<string, number> = {};
    for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
      const result: ChaosResult = new Chaos(settings(seed)).run();
      for (const [name, count] of Object.entries<number>({ ...result })) total[name] = (total[name] ?? 0) + count;
    }
    // Every kind of event must have occurred at least once. Otherwise the run did not cover it.
    expect(Object.entries(total).filter(([, count]) => count === 0)).toEqual([]);
  });

  it('fails the checks if an injected bug reports unsynced writes as durable (§3.8)', () => {
    expect(findViolation({ skipSync: true })).toMatch(/lacks the committed|conflicting block|remove committed|stale read|matched/);
  });
});
