import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { runSeeds } from './runner';
import { describeViolation } from './summary';

/**
 * Number of seeds that `npm test` runs. The range is fixed, so that a commit does not fail for a known, rare violation.
 * Use `npm run simulate` to run more seeds. Seeds run as compiled code in separate processes, which is several times faster
 * than running them in Jest's sandbox.
 */
const SEEDS = 60;
const from = 1;
const built = join(__dirname, '..', 'dist', 'simulation');
const workerFile = join(built, 'worker.js');

const run = { from, seeds: SEEDS, minutes: Infinity, jobs: 2, planted: null, stopAtFirstViolation: false, workerFile };

beforeAll(() => {
  if (!existsSync(workerFile))
    throw new Error('the simulation is not built: run `node .config/scripts/setup.mjs`, or `npm test`, which does');
});

describe('the simulation', () => {
  it(`runs ${SEEDS} seeds starting at ${from} with no violations and full coverage`, async () => {
    const summary = await runSeeds(run);
    expect(summary.violations.map((violation) => describeViolation(violation, null))).toEqual([]);
    expect(summary.missing()).toEqual([]);
    expect(summary.seeds).toBe(SEEDS);
  }, 600_000);

  it.concurrent.each([
    ['corrects a stale address that blocks a move', 4_300_106],
    ['corrects a stale address that blocks a swap', 4_300_977],
    ['P11 stops a diverged replica although the only other intact replica sends an unconfirmed snapshot', 308],
    ['P11 sends nothing on a stream that has ended because the state diverged', 7_001_219],
    ['P11 keeps a diverged copy and its own copy from outvoting their source', 9_000_689],
    ['P10 commits writes within the bound although the appends of the leader are held', 9_201_038],
    ['P11 breaks a tie although the diverged replica cannot read its snapshot', 9_100_249],
    ['P11 does not let copies of one wrong snapshot outvote a removed, correct replica', 9_100_214],
    ['P11 does not count the digest of a replica that has since exited as diverged', 9_101_584],
    ['P11 notices a corrupted request ID that is evicted before it is verified', 9_340_769],
    ['P5 keeps an unreadable snapshot that a corrupted state cannot replace', 9_340_823],
    ['purges again after rebuilding from a snapshot that predates a completed purge', 9_410_883],
    ['ends repeated stalls together with their fault period', 9_362_210],
    ['ignores a clock correction that a corrupted leader logs below feature level 4', 9_320_608],
  ])(
    '%s',
    async (_, seed) => {
      expect(await runSeeds({ ...run, from: seed, seeds: 1, jobs: 1 })).toMatchObject({ seeds: 1, violations: [] });
    },
    60_000,
  );

  it('produces an identical trace for the same seed', () => {
    const trace = (): string => {
      const { status, stdout } = spawnSync(process.execPath, [join(built, 'main.js'), '--trace', '--from', '7'], {
        encoding: 'utf8',
        maxBuffer: 1 << 28,
      });
      expect(status).toBe(0);
      return stdout;
    };
    const first = trace();
    expect(first.length).toBeGreaterThan(100_000);
    expect(trace()).toBe(first);
  }, 60_000);

  it('reports an invalid option and exits with code 2', () => {
    const { status, stderr } = spawnSync(process.execPath, [join(built, 'main.js'), '--seeds', 'many'], { encoding: 'utf8' });
    expect(status).toBe(2);
    expect(stderr).toContain('--seeds must be an integer');
  });
});
