import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import type { ImportRunStats } from './import-run';

const SEEDS = 6;

/** The simulation runs in a separate process, which is several times faster than running it in Jest's sandbox. */
test("an import equals its source, continues above ZooKeeper's zxids and keeps its sessions, despite crashes and partitions", () => {
  const program = join(__dirname, '..', '..', 'dist', 'simulation', 'scenarios', 'import-main.js');
  const lines = execFileSync(process.execPath, [program, '1', String(SEEDS)], { encoding: 'utf8' });
  const seen = lines
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as ImportRunStats);
  expect(seen).toHaveLength(SEEDS);
  for (const count of ['skips', 'skipsLost', 'retries', 'snapshotInstalls', 'sessions', 'frozenSessions'] as const) {
    expect(seen.reduce((sum, stats) => sum + stats[count], 0)).toBeGreaterThan(0);
  }
}, 120_000);
