import { testSeed } from '@grove/test-kit';
import { Chaos, type ChaosResult, type ChaosSettings } from './testing/chaos';

const seeds = Number(process.env['GROVE_RAFT_SEEDS'] ?? 120);
const firstSeed = testSeed();

function settings(seed: number): ChaosSettings {
  return { seed, voters: seed % 3 === 0 ? 5 : 3, durationMs: 2500 };
}

/** Runs the chaos simulation with an injected bug. Returns the first violation that is detected, or null if there is none. */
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
  it(`violates no Raft guarantee and recovers after the faults end (seeds from ${firstSeed})`, () => {
    const total: Record<string, number> = {};
    for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
      const result: ChaosResult = new Chaos(settings(seed)).run();
      for (const [name, count] of Object.entries<number>({ ...result })) total[name] = (total[name] ?? 0) + count;
    }
    // Check that every kind of event occurred at least once. A count of zero would mean that the runs did not test that kind of event.
    expect(Object.entries(total).filter(([, count]) => count === 0)).toEqual([]);
  });

  it('fails the checks if an injected bug reports unsynced writes as durable (§3.8)', () => {
    expect(findViolation({ skipSync: true })).toMatch(/lacks the committed|conflicting block|remove committed|stale read|known to match/);
  });
});
