import { execFile, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { RUN_SOURCES } from '../cluster/repository';
import { runSeeds, seedRange } from './runner';
import { describeViolation } from './summary';

/**
 * Number of seeds that CI runs. The range is fixed, so that a commit does not fail for a known, rare violation.
 * Use `npm run simulate` to run more seeds. Seeds run in separate processes, which is several times faster
 * than running them in Jest's sandbox.
 */
const SEEDS = 60;
const from = 1;
const MAIN = [...RUN_SOURCES, join(__dirname, 'main.ts')];

// CI runs this file at idle priority, so it can wait for a core for minutes.
jest.setTimeout(1_200_000);

test(`runs ${SEEDS} seeds starting at ${from} with no violations and full coverage`, async () => {
  const summary = await runSeeds('cluster', seedRange(from, SEEDS), { jobs: 2 });
  expect(summary.violations.map((violation) => describeViolation(violation, 'cluster', null))).toEqual([]);
  expect(summary.missing()).toEqual([]);
  expect(summary.seeds).toBe(SEEDS);
});

const expectNoViolation = async (_: string, seed: number): Promise<void> =>
  expect((await runSeeds('timeliness', [seed], { jobs: 1 })).violations).toEqual([]);

describe("P13: the delay of the leader's messages grows", () => {
  test.each([
    ["the leader's own clients do not wait until it learns of its successor", 2_008_145],
    ["a follower's late writes do not delay the detection", 2_084_529],
    ['a follower whose replies are far apart is asked to lead', 2_095_783],
    ['a leader that still commits is replaced if it cannot confirm sessions', 3_060_832],
  ])('%s', expectNoViolation);

  // Known faults: see "Known limits" in packages/engine/DESIGN.md. If an unrelated change makes one of them pass, find another seed.
  test.failing.each([
    ['a client that returns to a leader whose links have almost stopped is served within 3 s', 2_037_299],
    ['a client is served within 5 s if its follower fails while the leader is not yet slow enough to be replaced', 99_300_974],
  ])('%s', expectNoViolation);
});

// Known fault: the follower reports the heartbeat again when it returns, which restarts the timeout.
test.failing.each([["a dead client's session expires in time if its follower lost the confirmation of its last heartbeat", 5_180]])(
  '%s',
  expectNoViolation,
);

describe('the simulation', () => {
  it('produces an identical trace for the same seed', async () => {
    const trace = (): Promise<{ stdout: string }> =>
      promisify(execFile)(process.execPath, [...MAIN, '--trace', '--from', '7'], { maxBuffer: 1 << 28 });
    const [first, second] = await Promise.all([trace(), trace()]);
    expect(first.stdout.length).toBeGreaterThan(100_000);
    expect(second.stdout).toBe(first.stdout);
  });

  it.each([
    ['--seeds many', '--seeds must be an integer'],
    ['--scenario locks', '--scenario must be one of cluster, '],
    ['--scenario lock --plant vote-forgotten', '--plant must be one of deleted-lock-renewed'],
  ])('rejects %s with exit code 2', (args, message) => {
    const { status, stderr } = spawnSync(process.execPath, [...MAIN, ...args.split(' ')], { encoding: 'utf8' });
    expect(status).toBe(2);
    expect(stderr).toContain(message);
  });
});
